#!/bin/sh
# `make fuzz`: runs all fuzz targets, each for an equal part of the time on all cores, and prints a
# table. A crash is printed with its seed and its input.
#
#   MINUTES=10      the time for all targets together
#   TARGET=frames   only the targets whose tests have such a name
#   SEED=n          the first seed, to repeat a crash; by default each run has new ones
set -eu

cd "$(dirname "$0")/.."
cargo="${CARGO:-cargo}"
minutes="${MINUTES:-10}"
seed="${SEED:-$(date +%s)000000000}"
table="$(mktemp)"
trap 'rm -f "$table"' EXIT

# The crates with targets use the runner.
packages="$(grep -l '^acquaint-fuzz.workspace' crates/*/Cargo.toml crates/*/*/Cargo.toml |
    sed 's|^.*/\(.*\)/Cargo.toml$|--package acquaint-\1|')"

# Word splitting is intended: one argument per package.
# shellcheck disable=SC2086
targets() {
    "$cargo" test --locked --no-default-features --no-fail-fast --package acquaint-features $packages --tests -- \
        "fuzz::${TARGET:-}" "$@"
}

count="$(targets --list | grep -c ': test$')" || {
    echo "fuzz: no target is named '${TARGET:-}'" >&2
    exit 2
}
seconds=$((minutes * 60 / count))
echo "fuzz: $count targets, $seconds s each, first seed $seed"
status=0
ACQUAINT_TEST_FUZZ_SECONDS="$seconds" ACQUAINT_TEST_FUZZ_SEED="$seed" ACQUAINT_TEST_FUZZ_TABLE="$table" \
    targets --test-threads=1 || status=1

awk -F '\t' 'BEGIN { printf "\n%-20s %15s %10s %8s\n", "target", "executions", "accepted", "crashes" }
    { printf "%-20s %15d %9.1f%% %8d\n", $1, $2, 100 * $3 / $2, $4; all += $2; crashes += $4 }
    END { printf "%-20s %15d %10s %8d\n", "all", all, "", crashes }' "$table"
exit $status
