#!/bin/sh
# Installs the latest commit with `cargo install --git`, packages a fully optimised program with
# `make release`, and runs the demo of both outside the checkout.
#
#   sh tests/installation.sh            packages the installed program
#   sh tests/installation.sh PROGRAM    packages this one, and installs without optimisation
set -eu

root="$(cd "$(dirname "$0")/.." && pwd)"
program="${1:+$(realpath "$1")}"
if [ "$(uname)" != Linux ] || [ ! -e "$root/.git" ]; then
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

# Cargo cannot fetch from a shallow clone, so the commit gets a repository of its own.
git init --quiet source
git -C "$root" archive HEAD | tar -x -C source
git -C source add --force .
git -C source -c user.name=test -c user.email=test@example.com commit --quiet --no-gpg-sign -m test
if [ -n "$program" ]; then
    export CARGO_PROFILE_RELEASE_OPT_LEVEL=0 CARGO_PROFILE_RELEASE_LTO=off CARGO_PROFILE_RELEASE_DEBUG=false
fi
# Cargo takes the files of a git checkout as unchanged, and would install the crates of an earlier
# run. The libraries stay.
target="${CARGO_TARGET_DIR:-$work}/installed"
[ ! -d "$target" ] ||
    "${CARGO:-cargo}" clean --locked --release --workspace --manifest-path source/Cargo.toml --target-dir "$target"
# RocksDB must compile and link. Optimising it would double its time, and test nothing of ours.
CXXFLAGS="${CXXFLAGS:-} -O0" "${CARGO:-cargo}" install --locked --git "file://$work/source" acquaint-cli --root "$work" \
    --target-dir "$target"
demo "$work/bin/acquaint"
: "${program:=$work/bin/acquaint}"

# It refuses a program that needs a library of this machine.
make -C "$root" release BINARY="$program" DIST="$work/dist"
name="$(ls dist)"
(cd "dist/$name" && sha256sum --check --quiet SHA256SUMS)
tar -xf "dist/$name/$name.tar.gz"
cd "$name"
./acquaint config check --config config/acquaint.toml >/dev/null
demo ./acquaint
