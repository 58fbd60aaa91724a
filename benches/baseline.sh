#!/bin/sh
# Builds the program for measuring of a commit, unless it is there, and prints its path.
#
#   sh benches/baseline.sh COMMIT
#
# It shares the libraries of `make measured`. The commit must have another version than the work
# tree, or the two would replace each other's crates.
set -eu

cd "$(dirname "$0")/.."
target="${CARGO_TARGET_DIR:-$HOME/.cache/acquaint/target}"
commit="${1:?a commit}"
folder="$target/baseline/$commit"
program="$folder/measure/acquaint"

fail() {
    echo "cannot build the baseline $commit: $1" >&2
    exit 1
}

if [ ! -x "$program" ]; then
    git cat-file -e "$commit^{commit}" 2>/dev/null || fail "it needs a clone that has this commit"
    [ "$(git show "$commit:Cargo.toml" | grep '^version = ')" != "$(grep '^version = ' Cargo.toml)" ] ||
        fail "it has the version of the work tree"
    mkdir -p "$folder/source" "$folder/measure"
    # With the times of the commit, cargo would take the crates of an earlier one for current.
    git archive "$commit" | tar -x -m -C "$folder/source"
    "${CARGO:-cargo}" build --locked --profile measure --workspace --bin acquaint \
        --manifest-path "$folder/source/Cargo.toml" --target-dir "$target"
    mv "$target/measure/acquaint" "$program"
    rm -rf "$folder/source"
fi
echo "$program"
