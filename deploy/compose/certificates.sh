#!/bin/sh
# Creates the authority once, and issues a new certificate for each named node at every run. Running
# nodes use the new files within ten seconds.
set -eu

[ -f /authority/ca.crt ] || acquaint cert create-ca --dir /authority --overwrite

# publish FILE TARGET: replaces the target as a whole, for the user of the nodes.
publish() {
    rm -f "$2.new"
    cp "/authority/$1" "$2.new"
    chown acquaint:acquaint "$2.new"
    mv -f "$2.new" "$2"
}

publish ca.crt /tls/public/ca.crt
for node in "$@"; do
    acquaint cert create-node "$node" "$node" localhost 127.0.0.1 --dir /authority --overwrite
    publish ca.crt "/tls/$node/ca.crt"
    publish "$node.crt" "/tls/$node/tls.crt"
    publish "$node.key" "/tls/$node/tls.key"
    rm "/authority/$node.key"
done
