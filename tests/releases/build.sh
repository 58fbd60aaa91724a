#!/bin/sh
# Builds the program of a commit as TARGET_DIR/releases/COMMIT/acquaint, unless it is there.
#
#   sh tests/releases/build.sh TARGET_DIR COMMIT
set -eu

mkdir -p "${1:?the target directory of cargo}/releases"
releases="$(realpath "$1/releases")"
commit="${2:?a commit}"
folder="$releases/$commit"
[ ! -x "$folder/acquaint" ] || exit 0

fail() {
    echo "cannot build $commit: $1; or give its program as RELEASED=PATH" >&2
    exit 1
}

rocksdb_version() {
    grep -A 1 '^name = "librocksdb-sys"' "$1"
}

git cat-file -e "$commit^{commit}" 2>/dev/null || fail "it needs a clone that has this commit"
mkdir -p "$folder/source"
# The releases share their dependencies in one target directory. With the times of the commit, cargo
# would take the crates of another release for current.
git archive "$commit" | tar -x -m -C "$folder/source"
# The build links the RocksDB that `make tools` has installed.
[ "$(rocksdb_version Cargo.lock)" = "$(rocksdb_version "$folder/source/Cargo.lock")" ] ||
    fail "it needs another version of RocksDB"
# The program serves a few tests, so it is built as fast as possible.
export CARGO_INCREMENTAL=0 CARGO_PROFILE_DEV_OPT_LEVEL=0 CARGO_PROFILE_DEV_DEBUG=false
export CARGO_PROFILE_DEV_LTO=off CARGO_PROFILE_DEV_CODEGEN_UNITS=1
"${CARGO:-cargo}" build --locked --bin acquaint \
    --manifest-path "$folder/source/Cargo.toml" --target-dir "$releases/target"
mv "$releases/target/debug/acquaint" "$folder/acquaint"
rm -rf "$folder/source"
