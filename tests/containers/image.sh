#!/bin/sh
# Builds acquaint:local with `make image`, for run.sh. In place of the image `rust`, the base is
# Debian from debootstrap with the Rust toolchain of this machine.
#
#   sh image.sh WORK CACHE PROGRAM
#
# A PROGRAM replaces only `cargo build`; every instruction of the container file runs. With an empty
# one, $CARGO_TARGET_DIR/image keeps the compiler's cache, and the program for `make release`.
set -eu

work="$1" base="$2/bookworm.tar" program="$3"
cd "$(dirname "$0")"

if [ ! -f "$base" ]; then
    echo "containers: creating the base image"
    mkdir -p "${base%/*}"
    debootstrap --variant=buildd --include=ca-certificates,pkg-config bookworm "$work/base" \
        >"$work/base.log" || { tail "$work/base.log" >&2; exit 1; }
    tar --create --one-file-system --exclude='*.deb' --file "$base.new" --directory "$work/base" .
    mv "$base.new" "$base"
    rm -rf --one-file-system "$work/base"
fi

flags="--network host --pull-never --layers=false --volume $(rustc --print sysroot):/opt/rust:ro"
# Cargo trusts the authorities of this machine. They are not in the image.
flags="$flags --volume ${SSL_CERT_FILE:-/etc/ssl/certs/ca-certificates.crt}:/opt/authorities:ro"
# The build gets a control group of its own, in which `nice` has no effect on other processes.
[ "$(nice)" -le 0 ] || flags="$flags --cpu-shares 20"
if [ -n "$program" ]; then
    cargo=/opt/given-cargo cache="$work/cache"
    flags="$flags --volume $PWD/given-cargo.sh:$cargo:ro --volume $program:/opt/acquaint:ro"
    # A development build has a shared RocksDB.
    libraries="$(readelf --dynamic "$program" | sed -n 's/.*(RUNPATH).*\[\(.*\)\]/\1/p')"
    [ -z "$libraries" ] || flags="$flags --volume $libraries:$libraries:ro"
else
    cargo=cargo cache="${CARGO_TARGET_DIR:-$HOME/.cache/acquaint/target}/image"
fi

podman import --quiet --change "ENV CARGO=$cargo" \
    --change "ENV CARGO_HOME=/usr/local/cargo" --change "ENV CARGO_HTTP_CAINFO=/opt/authorities" \
    --change "ENV PATH=/opt/rust/bin:/usr/sbin:/usr/bin:/sbin:/bin" "$base" localhost/base
# Podman keeps the cache mounts below TMPDIR.
mkdir -p "$cache"
TMPDIR="$cache" make -C ../.. image ENGINE=podman IMAGE=acquaint:local BASE=localhost/base \
    IMAGE_FLAGS="$flags"

ln -f "$cache"/buildah-cache*/*/release/acquaint "$cache/acquaint"
ln -s "$cache/acquaint" "$work/acquaint"
[ -n "$program" ] || echo "containers: for the archive: make release BINARY=$cache/acquaint"
