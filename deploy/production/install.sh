#!/bin/sh
# Copies the folder of each node to its host with ssh, and runs the script in it there. It stops at
# the first host that fails, and can be repeated.
#
#   sh install.sh [USER]    USER is root, or can use sudo without a password
set -eu

cd "$(dirname "$0")"
# The host expands these variables. As root, tar restores the modes of the archive, so the files get
# a folder inside the private one. With `o`, they belong to the user who unpacks them.
# shellcheck disable=SC2016
remote='folder="$(mktemp -d)" && trap "rm -rf \"$folder\"" EXIT &&
    mkdir "$folder/node" && tar -xof - -C "$folder/node" && sh "$folder/node/install.sh"'

while read -r name host; do
    echo "installing $name on $host"
    # shellcheck disable=SC2029
    tar -cf - -C "nodes/$name" . | ssh "${1:+$1@}$host" "sh -c '$remote'" || {
        echo "cannot install $name on $host: remove the cause above, and repeat this command" >&2
        exit 1
    }
done <hosts
echo "all nodes are running"
