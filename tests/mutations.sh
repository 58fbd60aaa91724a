#!/bin/sh
# `make mutations`: inserts known bugs, one at a time, and reports which test
# detects each. The run fails if no test detects a bug, if a test fails without
# the bug, or if a patch no longer applies or compiles.
#
#   sh tests/mutations.sh [NUMBER...]     all, or those with these numbers
#
# A file in tests/mutations has a description of the bug (`what:`), the arguments
# of `cargo test` for the tests that must detect it (`test:`), and the patch.
# The bugs are inserted into a copy of the work tree with its own build directory,
# so that a broken program is never in the place of a good one.
set -u

cd "$(dirname "$0")/.." || exit 1
root="$(pwd)"
cargo="${CARGO:-cargo}"
good_target="${CARGO_TARGET_DIR:-$HOME/.cache/acquaint/target}"
work="${ACQUAINT_TEST_MUTATIONS_DIR:-$HOME/.cache/acquaint/mutations}"
tree="$work/tree"
export CARGO_TARGET_DIR="$work/target"
export CARGO_TERM_COLOR=never
# Some bugs show only in a few of the seeds or rounds.
export ACQUAINT_TEST_SIZE=full
log="$work/log"

mkdir -p "$tree" || exit 1
if [ ! -d "$CARGO_TARGET_DIR" ] && [ -d "$good_target/debug" ]; then
    # Reuses the compiled dependencies.
    mkdir -p "$CARGO_TARGET_DIR"
    cp -a "$good_target/debug" "$CARGO_TARGET_DIR" || exit 1
fi
rm -rf "$tree"
mkdir -p "$tree"
git ls-files -z | xargs -0 cp --parents --preserve=timestamps -t "$tree" || exit 1

# It has the library of RocksDB.
if [ -f .cargo/config.toml ]; then
    cp --parents .cargo/config.toml "$tree" || exit 1
fi

field() { sed -n "s/^$2: //p" "$1" | head -1; }

# build COMMAND ARGUMENTS...: a command of cargo. With `acquaint-features`, packages that are built
# one by one share the compiled libraries.
build() {
    command="$1"
    shift
    (cd "$tree" && "$cargo" "$command" --locked --no-default-features --package acquaint-features "$@") >>"$log" 2>&1
}

# tests FILE: builds and runs the tests of a bug. 0: passed, 1: failed, 2: not built.
tests() {
    # shellcheck disable=SC2046 # the arguments are words
    set -- $(field "$1" test)
    case "$*" in
    # This test starts the program.
    *power_loss*) build build --package acquaint-cli --bin acquaint || return 2 ;;
    esac
    build test --no-run "$@" || return 2
    (cd "$tree" && timeout 900 "$cargo" test --locked --no-default-features --package acquaint-features "$@") >"$work/output" 2>&1
    ended=$?
    cat "$work/output" >>"$log"
    if [ "$ended" -eq 0 ]; then
        grep -q '^test .* \.\.\. ok' "$work/output" || return 2
        return 0
    fi
    return 1
}

chosen() {
    [ "$#" -eq 1 ] && return 0
    number="$(basename "$1" | cut -d- -f1)"
    shift
    for wanted in "$@"; do
        [ "$number" = "$(printf %02d "$wanted")" ] && return 0
    done
    return 1
}

: >"$log"
missed=0
count=0
miss() { echo "   $1"; missed=$((missed + 1)); }

# All tests must pass without a bug. This comes first, so that it takes only one build.
for file in "$root"/tests/mutations/*.patch; do
    [ "$#" -gt 0 ] && ! chosen "$file" "$@" && continue
    count=$((count + 1))
    echo "== without a bug: $(field "$file" test)" | tee -a "$log"
    tests "$file"
    case $? in
    0) echo "   passed" ;;
    1) miss "failed: see $log" ;;
    2) miss "cannot be run: see $log" ;;
    esac
done
for file in "$root"/tests/mutations/*.patch; do
    [ "$#" -gt 0 ] && ! chosen "$file" "$@" && continue
    echo "== $(basename "$file" .patch): $(field "$file" what)" | tee -a "$log"
    if ! patch -d "$tree" -p1 -s <"$file" >>"$log" 2>&1; then
        miss "the patch no longer applies"
    else
        tests "$file"
        case $? in
        0) miss "NOT DETECTED by $(field "$file" test)" ;;
        1) echo "   detected by $(grep -o '^test .* \.\.\. FAILED' "$work/output" | head -1 | cut -d' ' -f2)" ;;
        2) miss "the patch no longer compiles: see $log" ;;
        esac
    fi
    # Restores the good files with a new time, so that they are built again.
    sed -n 's,^+++ b/,,p' "$file" | while IFS= read -r changed; do
        cp "$root/$changed" "$tree/$changed"
    done
done
if [ "$missed" -eq 0 ]; then
    echo "mutations: all $count bugs were detected, and their tests pass without them"
    exit 0
fi
echo "mutations: $missed failures for $count bugs"
exit 1
