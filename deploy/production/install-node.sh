#!/bin/sh
# Installs the node of this folder as a service of this machine, and starts it. It replaces no file,
# and can be repeated.
set -eu

[ "$(id -u)" = 0 ] || exec sudo sh "$0"
cd "$(dirname "$0")"

fail() {
    echo "cannot install the node: $1" >&2
    exit 1
}

# add FILE TARGET: copies a file that everybody may read, unless the target exists.
add() {
    [ -e "$2" ] || install -D -m 644 "$1" "$2"
}

[ -x /usr/local/bin/acquaint ] || fail "/usr/local/bin/acquaint is missing: install the program first"
if [ -e /etc/acquaint ]; then
    # Only an earlier run of this script leaves the same key.
    cmp -s node.key /etc/acquaint/node.key ||
        fail "/etc/acquaint exists, and does not have the key of this node: move it away"
elif [ -e /var/lib/acquaint/data ]; then
    fail "/var/lib/acquaint/data exists, and a new node needs an empty data directory: move it away"
fi

add sysusers.conf /etc/sysusers.d/acquaint.conf
systemd-sysusers /etc/sysusers.d/acquaint.conf
if [ -f backup-directory ]; then
    # The directory is not created here: without its share, each host would get a backup of its own.
    backup="$(cat backup-directory)"
    runuser -u acquaint -- test -d "$backup" -a -w "$backup" ||
        fail "the user acquaint ($(id -u acquaint)) cannot write to $backup: mount the share, and give it to this user"
    add backup.conf /etc/systemd/system/acquaint.service.d/backup.conf
fi

if [ ! -e /etc/acquaint ]; then
    # The folder appears as a whole, so an interrupted run leaves nothing that stops the next one.
    new="$(mktemp -d /etc/acquaint.XXXXXX)"
    install -m 644 acquaint.toml ca.crt node.crt "$new"
    install -m 600 node.key backup.key token write-key "$new"
    chown acquaint:acquaint "$new/node.key" "$new/backup.key" "$new/token" "$new/write-key"
    [ ! -f environment ] || install -m 600 environment "$new"
    chmod 755 "$new"
    mv "$new" /etc/acquaint
fi
add acquaint.service /etc/systemd/system/acquaint.service
systemctl daemon-reload
systemctl enable --now acquaint
