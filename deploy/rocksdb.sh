#!/bin/sh
# Provides RocksDB once for this user, in ~/.cache/acquaint/rocksdb. Cargo would compile it for each
# profile, for each target directory and for each clone. The script is idempotent.
#
#   sh deploy/rocksdb.sh               provides the library for development
#   sh deploy/rocksdb.sh COMMAND...    runs a build with the fully optimised, static library
#
# The library for development is the package of conda-forge where micromamba is installed. It is a
# shared library, so its programs run on this machine only. Elsewhere, or with ROCKSDB=compiled, it
# is the optimised library, too, which then stays in use. The script writes .cargo/config.toml,
# which names this library to cargo and editors. A build without this file compiles RocksDB itself.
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

case "${ROCKSDB:-}" in
"" | compiled | conda-forge) ;;
*)
    echo "rocksdb: unknown ROCKSDB '$ROCKSDB': expected compiled or conda-forge" >&2
    exit 2
    ;;
esac

# Prints every half minute how many of the 385 files are compiled: cargo prints nothing until the
# end. The loop ends with this script, also after Ctrl-C.
progress() {
    while sleep 30 >/dev/null 2>&1 && kill -0 $$ 2>/dev/null; do
        compiled="$(find "$building" -name '*.o' 2>/dev/null | wc -l)"
        minutes=$((($(date +%s) - begun) / 60))
        echo "rocksdb: $((compiled)) of about 385 files compiled after $minutes min"
    done
}

machine="$(uname -m)"
# A library with other compressions does not link, so its name depends on the features.
features="$(sed -n 's/^rocksdb = .*features = \[\(.*\)\].*/\1/p' Cargo.toml | tr -dc 'a-z0-9,-' | tr ',' '-')"
library="$cache/rocksdb/$version-$machine-$features"

# Compiles $library, unless it is there.
compile() {
    [ ! -f "$library/librocksdb.a" ] || return 0
    echo "rocksdb: compiling $version once for all builds"
    building="$library.building"
    checksums="$(sh deploy/release/checksum-flags.sh)"
    begun="$(date +%s)"
    mkdir -p "$library"
    progress &
    reporter=$!
    trap 'kill "$reporter" 2>/dev/null || true' EXIT
    env CXXFLAGS="${CXXFLAGS:-} $checksums" ROCKSDB_COMPILE=1 \
        "$cargo" build --release --locked --package librocksdb-sys --target-dir "$building"
    kill "$reporter" 2>/dev/null || true
    trap - EXIT
    # Moved, not copied, so that a run that is cut short leaves no half of a library.
    mv "$building"/*/build/librocksdb-sys/*/out/librocksdb.a "$library/librocksdb.a"
    rm -rf "$building"
}

if [ $# -gt 0 ]; then
    compile
    # These variables replace the settings of .cargo/config.toml, also an empty RUSTFLAGS.
    exec env ROCKSDB_LIB_DIR="$library" ROCKSDB_STATIC=1 RUSTFLAGS="${RUSTFLAGS:-}" "$@"
fi

# The shared library of the same version of the engine.
engine="${version#*+}"
shared="$cache/rocksdb/conda-forge-$engine-$machine"
is_shared=no
if [ "${ROCKSDB:-}" != compiled ] && ! [ -f "$library/for-development" ]; then
    if ! [ -d "$shared" ] && command -v micromamba >/dev/null 2>&1; then
        echo "rocksdb: installing $engine from conda-forge"
        if micromamba create --yes --quiet --prefix "$shared.new" --channel conda-forge "rocksdb=$engine"; then
            mv "$shared.new" "$shared"
        else
            echo "rocksdb: cannot install $engine for $machine from conda-forge" >&2
            rm -rf "$shared.new"
        fi
    fi
    [ ! -d "$shared" ] || is_shared=yes
fi
if [ "$is_shared" = no ]; then
    compile
    touch "$library/for-development"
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
