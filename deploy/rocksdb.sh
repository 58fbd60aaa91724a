#!/bin/sh
# Compiles RocksDB once for this user, so that every build can link it.
#
# RocksDB takes a quarter of an hour on two cores. Cargo would compile it for each profile, for each
# target directory and for each clone. This script compiles it once into
# ~/.cache/acquaint/rocksdb/<version>. It writes .cargo/config.toml, which names this library to
# cargo, editors and make. It is idempotent. A build without this file compiles RocksDB itself.
#
#   sh deploy/rocksdb.sh                        compiles RocksDB, unless the library is there
#   ROCKSDB=conda-forge sh deploy/rocksdb.sh    installs the build of conda-forge with micromamba
#
# The build of conda-forge takes seconds. It is a shared library, so programs run on this machine
# only: use it for development and tests. It stays in use until RocksDB is compiled, which
# ROCKSDB=compiled does.
set -eu

cd "$(dirname "$0")/.."
# Without the prefix ACQUAINT_: a node reads such variables as settings, and refuses unknown ones.
cache="${TOOLS_CACHE:-$HOME/.cache/acquaint}"
target="${CARGO_TARGET_DIR:-$cache/target}"
cargo="${CARGO:-cargo}"
config=.cargo/config.toml
header="# Written by \`make tools\` (deploy/rocksdb.sh); not under version control."

version="$(sed -n '/^name = "librocksdb-sys"$/{n;s/^version = "\(.*\)"$/\1/p;}' Cargo.lock)"
if [ -z "$version" ]; then
    echo "rocksdb: cannot read the version of librocksdb-sys from Cargo.lock" >&2
    exit 1
fi

# Prints every half minute how many of the 385 files are compiled: cargo prints nothing until the
# end. The loop ends with this script, also after Ctrl-C.
progress() {
    while sleep "${PROGRESS_SECONDS:-30}" >/dev/null 2>&1 && kill -0 $$ 2>/dev/null; do
        compiled="$(find "$building" -name '*.o' 2>/dev/null | wc -l)"
        minutes=$((($(date +%s) - begun) / 60))
        echo "rocksdb: $((compiled)) of about 385 files compiled after $minutes min"
    done
}

machine="$(uname -m)"
# A library with other compressions does not link, so its name depends on the features.
features="$(sed -n 's/^rocksdb = .*features = \[\(.*\)\].*/\1/p' Cargo.toml | tr -dc 'a-z0-9,-' | tr ',' '-')"
library="$cache/rocksdb/$version-$machine-$features"

# The shared library of the same version of the engine.
engine="${version#*+}"
shared="$cache/rocksdb/conda-forge-$engine-$machine"
if [ "${ROCKSDB:-}" = conda-forge ] && ! [ -f "$library/librocksdb.a" ] && ! [ -d "$shared" ]; then
    echo "rocksdb: installing $engine from conda-forge"
    if micromamba create --yes --quiet --prefix "$shared.new" --channel conda-forge "rocksdb=$engine"; then
        mv "$shared.new" "$shared"
    else
        echo "rocksdb: conda-forge has no $engine for $machine, or micromamba is missing" >&2
        rm -rf "$shared.new"
    fi
fi

is_shared=no
if [ -f "$library/librocksdb.a" ]; then
    :
elif [ -d "$shared" ] && [ "${ROCKSDB:-}" != compiled ]; then
    is_shared=yes
else
    echo "rocksdb: compiling $version once for all builds (a quarter of an hour on two cores)"
    building="$library.building"
    checksums="$(sh deploy/release/checksum-flags.sh)"
    begun="$(date +%s)"
    mkdir -p "$library"
    progress &
    reporter=$!
    trap 'kill "$reporter" 2>/dev/null || true' EXIT
    CXXFLAGS="${CXXFLAGS:-} $checksums" ROCKSDB_COMPILE=1 \
        "$cargo" build --release --locked --package librocksdb-sys --target-dir "$building"
    kill "$reporter" 2>/dev/null || true
    trap - EXIT
    # Moved, not copied, so that a run that is cut short leaves no half of a library.
    mv "$building"/release/build/librocksdb-sys-*/out/librocksdb.a "$library/librocksdb.a"
    rm -rf "$building"
fi

if [ -f "$config" ] && ! grep -qF "$header" "$config"; then
    echo "rocksdb: $config is yours and stays as it is; set ROCKSDB_LIB_DIR=$library and ROCKSDB_STATIC=1 there"
    exit 0
fi
mkdir -p "${config%/*}"
if [ "$is_shared" = yes ]; then
    # The examples in the documentation are programs, too.
    flags="[\"-C\", \"link-arg=-Wl,-rpath,$shared/lib\"]"
    build="target-dir = \"$target\"
rustflags = $flags
rustdocflags = $flags"
    link="ROCKSDB_LIB_DIR = \"$shared/lib\""
else
    build="target-dir = \"$target\""
    link="ROCKSDB_LIB_DIR = \"$library\"
ROCKSDB_STATIC = \"1\""
fi
new="$(
    cat <<END
$header

[build]
$build

[env]
$link
END
)"
# Written only when it differs: cargo rebuilds what depends on it when it changes.
[ -f "$config" ] && [ "$(cat "$config")" = "$new" ] || printf '%s\n' "$new" >"$config"
