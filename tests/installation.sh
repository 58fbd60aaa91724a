#!/bin/sh
# Installs the latest commit with `cargo install --git`, packages this program with `make release`,
# and runs both outside the checkout. It takes one fully optimised build, with RocksDB.
#
#   sh tests/installation.sh [PROGRAM]    with a built program, it tries only the archive
set -eu

root="$(cd "$(dirname "$0")/.." && pwd)"
program="${1:+$(realpath "$1")}"
if [ "$(uname)" != Linux ] || { [ -z "$program" ] && [ ! -e "$root/.git" ]; }; then
    echo "installation: needs Linux and a clone" | tee -a "${ACQUAINT_TEST_SKIPS_FILE:-/dev/null}"
    exit 0
fi
unset MAKEFLAGS MAKELEVEL MFLAGS ROCKSDB_LIB_DIR ROCKSDB_STATIC
work="$(mktemp -d)"
trap 'rm -rf "$work"' EXIT
trap 'exit 1' INT TERM
cd "$work"

demo() {
    DEMO_EXIT=1 "$1" demo --port 0 --customers 100 --interactions 3000 >"$work/demo.log"
    grep -q pf_ "$work/demo.log"
    echo "installation: $1 shows a profile"
}

if [ -z "$program" ]; then
    # Cargo cannot fetch from a shallow clone, so the commit gets a repository of its own.
    git init --quiet source
    git -C "$root" archive HEAD | tar -x -C source
    git -C source add --force .
    git -C source -c user.name=test -c user.email=test@example.com commit --quiet --no-gpg-sign -m test
    # RocksDB must compile and link. Optimising it would double its time, and test nothing of ours.
    CXXFLAGS="${CXXFLAGS:-} -O0" "${CARGO:-cargo}" install --locked --git "file://$work/source" acquaint-cli --root "$work" \
        --target-dir "${CARGO_TARGET_DIR:-$work}/installed"
    program="$work/bin/acquaint"
    demo "$program"
fi

# It refuses a program that needs a library of this machine.
make -C "$root" release BINARY="$program" DIST="$work/dist"
name="$(ls dist)"
(cd "dist/$name" && sha256sum --check --quiet SHA256SUMS)
tar -xf "dist/$name/$name.tar.gz"
cd "$name"
./acquaint config check --config config/acquaint.toml >/dev/null
demo ./acquaint
