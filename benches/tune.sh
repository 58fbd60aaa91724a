#!/bin/sh
# Builds optimised programs that follow an edit quickly, into TARGET_DIR/tune.
#
#   sh benches/tune.sh PROGRAM...
#
# This is the profile `measure` with other settings for our crates alone. A profile of its own would
# compile every library again, and so would a setting for "*", which also reaches their macros.
set -eu

cd "$(dirname "$0")/.."
target="${CARGO_TARGET_DIR:-$HOME/.cache/acquaint/target}"
settings="$target/tune/settings.toml"
# No benchmark spends its time in these crates.
cold="acquaint-cli acquaint-config acquaint-console acquaint-mcp"

mkdir -p "$target/tune"
{
    echo "[profile.measure.package]"
    for crate in acquaint-benches acquaint-cli $(sed -n 's/^\(acquaint-[a-z-]*\) = { path = .*/\1/p' Cargo.toml); do
        echo "$crate.incremental = true"
        echo "$crate.codegen-units = 256"
    done
    for crate in $cold; do
        echo "$crate.opt-level = 0"
    done
} >"$settings"

# Word splitting is intended: these are several flags.
# shellcheck disable=SC2046
"${CARGO:-cargo}" build --locked --profile measure --config "$settings" --target-dir "$target" \
    --workspace $(printf -- '--bin %s ' "$@")
# Moved, so that nothing takes them for programs of `make measured`, which links its own again.
for program in "$@"; do
    rm -f "$target/tune/$program"
    mv "$target/measure/$program" "$target/tune/$program"
    echo "built $target/tune/$program"
done
