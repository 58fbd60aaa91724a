#!/bin/sh
# Prints the path of mdBook, which builds the site. The first call installs it into a cache outside
# the work tree. Without micromamba, the program on the PATH is used.
set -eu

version=0.5.2
dir="${ACQUAINT_TEST_SDK_DIR:-$HOME/.cache/acquaint/sdk}/mdbook-$version"
if [ ! -x "$dir/bin/mdbook" ] && command -v micromamba >/dev/null 2>&1; then
    micromamba create --yes --quiet --prefix "$dir" --channel conda-forge "mdbook=$version" >&2
fi
PATH="$dir/bin:$PATH"
command -v mdbook || {
    echo "site: cannot find mdBook: install micromamba, or put mdbook $version on the PATH" >&2
    exit 1
}
