#!/bin/sh
# Builds the program of a release or an image: DIRECTORY/release/acquaint.
#
#   sh deploy/release/build.sh DIRECTORY
#
# RocksDB is compiled into the program, whichever library .cargo/config.toml names. The result
# contains no path of the builder and no time of the build.
set -eu

mkdir -p "${1:?the target directory}"
target="$(cd "$1" && pwd)"
cd "$(dirname "$0")/../.."

: "${ACQUAINT_COMMIT:=$(git describe --always --dirty --abbrev=12 --exclude='*' || echo unknown)}"
export ACQUAINT_COMMIT
# Not the time of the commit: the crate cc compiles RocksDB again whenever this value changes.
export SOURCE_DATE_EPOCH=0

rust="" c=""
for map in "$PWD=/source" "${CARGO_HOME:-$HOME/.cargo}=/cargo" "$target=/target"; do
    rust="$rust --remap-path-prefix=$map"
    c="$c -ffile-prefix-map=$map"
done
checksums="$(sh deploy/release/checksum-flags.sh)"
# The allocator refuses to start on larger pages than it was built for. Arm kernels have up to
# 64 KiB.
if [ "$(uname -m)" = aarch64 ]; then export JEMALLOC_SYS_WITH_LG_PAGE=16; fi

ROCKSDB_COMPILE=1 RUSTFLAGS="$rust" CFLAGS="$c" CXXFLAGS="$c $checksums" \
    "${CARGO:-cargo}" build --release --locked --bin acquaint --target-dir "$target"
