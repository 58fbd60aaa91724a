#!/bin/sh
# `make graphs`: runs random scripts against the properties of the identity engine,
# on all processors. A failing script is reduced and printed with the command that
# repeats it. The other properties still run.
#
#   GRAPHS=n             scripts in all, 100,000 by default
#   GRAPHS_FROM=n        the first seed; other seeds give other scripts
#   GRAPHS_ONLY=text     only properties whose name contains the text
set -u

cd "$(dirname "$0")/.." || exit 1
graphs="${GRAPHS:-100000}"
cargo="${CARGO:-cargo}"
run="$cargo test --profile measure --locked --package acquaint-features --package acquaint-identity --lib"

tests="$($run -- --list)" || exit 1
properties="$(echo "$tests" | sed -n 's/^\(tests::graphs::.*\): test$/\1/p' |
    grep -v -e '::found::' |
    grep -e "${GRAPHS_ONLY:-}")"
count="$(echo "$properties" | wc -l)"
export ACQUAINT_TEST_GRAPHS="$(((graphs + count - 1) / count))"
export ACQUAINT_TEST_GRAPHS_FROM="${GRAPHS_FROM:-0}"

failed=0
for property in $properties; do
    $run "$property" -- --exact --nocapture || failed=$((failed + 1))
done
echo "graphs: $ACQUAINT_TEST_GRAPHS for each of $count properties, from seed $ACQUAINT_TEST_GRAPHS_FROM; $failed failed"
[ "$failed" -eq 0 ]
