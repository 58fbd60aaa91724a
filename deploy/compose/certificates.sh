#!/bin/sh
# Creates the authority, the key of the backup and the secrets once, and issues a new certificate for
# each named node at every run. Running nodes use the new files within ten seconds.
set -eu

[ -f /authority/ca.crt ] || acquaint cert create-ca --dir /authority --overwrite
[ -f /authority/backup.key ] || acquaint backup key /authority/backup.key

# publish FILE TARGET [OWNER]: replaces the target as a whole, by default for the user of the nodes.
publish() {
    rm -f "$2.new"
    cp "/authority/$1" "$2.new"
    chown "${3:-acquaint:acquaint}" "$2.new"
    mv -f "$2.new" "$2"
}

# secret NAME VALUE: keeps the value if there is one, or else the earlier secret, or else a new one.
secret() {
    if [ -n "$2" ]; then
        (umask 077 && printf '%s\n' "$2" >"/authority/$1")
    elif [ ! -f "/authority/$1" ]; then
        # The image has no other source of random text.
        acquaint backup key "/authority/$1" >/dev/null
    fi
}

secret token "${TOKEN:-}"
secret write-key "${WRITE_KEY:-}"
secret grafana-password "${GRAFANA_PASSWORD:-}"
publish token /secrets/acquaint/token
publish write-key /secrets/acquaint/write-key
# The user of Grafana's image.
publish grafana-password /secrets/grafana/password 472
publish ca.crt /tls/public/ca.crt
for node in "$@"; do
    acquaint cert create-node "$node" "$node" localhost 127.0.0.1 --dir /authority --overwrite
    publish ca.crt "/tls/$node/ca.crt"
    publish backup.key "/tls/$node/backup.key"
    publish "$node.crt" "/tls/$node/tls.crt"
    publish "$node.key" "/tls/$node/tls.key"
    rm "/authority/$node.key"
done
