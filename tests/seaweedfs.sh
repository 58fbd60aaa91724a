#!/bin/sh
# Prints the path of SeaweedFS, the S3 server of the backup tests. The first call installs it into a
# cache outside the work tree. Without micromamba, the program on the PATH is used.
set -eu

version=4.18
dir="${ACQUAINT_TEST_SDK_DIR:-$HOME/.cache/acquaint/sdk}/seaweedfs-$version"
if [ ! -x "$dir/bin/weed" ] && command -v micromamba >/dev/null 2>&1; then
    micromamba create --yes --quiet --prefix "$dir" --channel conda-forge "seaweedfs=$version" >&2
fi
PATH="$dir/bin:$PATH"
command -v weed
