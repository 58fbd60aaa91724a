#!/bin/sh
# The checks of the repository. A failed part does not stop the others, so one run reports every
# problem; the exit code is then 1. Only failed checks of text or a failed build end the run early.
#
#   sh tests/run.sh test      `make test`: text, build, lints, tests
#   sh tests/run.sh long      `make test-long`: text, build, all tests at full size, the long runs
#   sh tests/run.sh all       `make test-all`: both
#   sh tests/run.sh verify    `make verify`: text, lints, documentation of the crates
# shellcheck disable=SC2086
set -u

cd "$(dirname "$0")/.." || exit 1
mode="${1:-test}"
case "$mode" in
test | long | all | verify) ;;
*)
    echo "unknown mode '$mode': expected test, long, all or verify" >&2
    exit 2
    ;;
esac
cargo="${CARGO:-cargo}"
# The flags of the Makefile, whose builds this run continues. Word splitting is intended.
develop="--locked --no-default-features"
export CARGO_TARGET_DIR="${CARGO_TARGET_DIR:-$HOME/.cache/acquaint/target}"
export ACQUAINT_TEST_SDK_DIR="${ACQUAINT_TEST_SDK_DIR:-$HOME/.cache/acquaint/sdk}"
export CARGO_TERM_COLOR="${CARGO_TERM_COLOR:-never}"

scratch="$(mktemp -d)"
trap 'cat "$scratch"/*.pid 2>/dev/null | xargs kill 2>/dev/null; rm -rf "$scratch"' EXIT
trap 'exit 130' INT TERM
export ACQUAINT_TEST_SKIPS_FILE="$scratch/skips"
: >"$ACQUAINT_TEST_SKIPS_FILE"
: >"$scratch/summary"
: >"$scratch/failures"
failed=0
begun="$(date +%s)"

# part NAME COMMAND...: runs the command, and records its time and result for the summary.
part() {
    name="$1"
    shift
    echo
    echo "== $name"
    start="$(date +%s)"
    if "$@"; then word=ok; else word=FAILED; failed=$((failed + 1)); fi
    echo "$name $word $(($(date +%s) - start))" >>"$scratch/summary"
    [ "$word" = ok ]
}

# begin NAME COMMAND...: runs the command beside the following parts. `part NAME end NAME` waits for
# it, and prints its output.
begin() {
    job="$scratch/$1"
    shift
    "$@" >"$job.log" 2>&1 &
    echo $! >"$job.pid"
}

end() {
    wait "$(cat "$scratch/$1.pid")"
    code=$?
    rm "$scratch/$1.pid"
    cat "$scratch/$1.log"
    return $code
}

has_short_runs() { [ "$mode" != long ]; }
has_long_runs() { [ "$mode" = long ] || [ "$mode" = all ]; }

if has_long_runs; then
    members="--workspace"
    export ACQUAINT_TEST_SIZE=full
else
    # `acquaint-features` requests the features of this package too, so no library differs.
    members="--workspace --exclude acquaint-benches"
fi

tools() {
    sh deploy/install-tools.sh build || return
    [ "$mode" = verify ] || sh deploy/install-tools.sh test || return
    sh deploy/install-tools.sh sdk
}

structure() {
    (cd tests && python3 -B -m unittest --quiet test_structure && python3 -B structure.py)
}

has_nextest() {
    "$cargo" nextest --version >/dev/null 2>&1
}

# With the list of the programs, nextest needs no lock on the target directory, which clippy holds.
build() {
    "$cargo" build $develop $members --bins --tests || return
    ! has_nextest || "$cargo" nextest list $develop $members --list-type binaries-only \
        --message-format json >"$scratch/programs"
}

# Clippy takes the processor time that the other parts leave while they wait.
lints() {
    exec nice -n 19 "$cargo" clippy $develop --workspace --all-targets -- -D warnings
}

# nextest does not run the examples in the documentation. Few libraries have some, and rustdoc would
# compile each of the others.
examples() {
    packages="$(python3 -B tests/examples.py)" || return
    "$cargo" test $develop --package acquaint-features $packages --doc --no-fail-fast --quiet
}

docs() {
    RUSTDOCFLAGS="-D warnings" "$cargo" doc $develop --workspace --no-deps --quiet
}

# Also writes the time of each test, and the list of slow and failed tests for the summary. The long
# runs repeat the short tests, because any of them may have a full size.
tests() {
    if ! has_nextest; then
        long="$(sed -n 's/^  - test(\(.*\))$/--skip \1/p' .config/nextest.toml)"
        ! has_long_runs || long=""
        "$cargo" test $develop $members --no-fail-fast --tests -- --test-threads=4 $long
        return
    fi
    report=target/nextest/default/junit.xml
    if has_long_runs; then
        set -- --ignore-default-filter
        times=target/test-times-long.tsv seconds_max=""
    else
        times=target/test-times.tsv seconds_max=60
    fi
    rm -f "$report" "$times"
    "$cargo" nextest run --binaries-metadata "$scratch/programs" "$@"
    code=$?
    # There is no report if nextest cannot start.
    [ ! -f "$report" ] || python3 tests/failures.py "$report" "$times" $seconds_max >"$scratch/failures"
    return $code
}

# An SDK that cannot be installed is no failure here. Its tests skip themselves, and `skips` decides
# whether they may.
sdks() {
    if has_long_runs; then which=all; else which="test"; fi
    sh deploy/install-tools.sh sdk && sh tests/sdk/install.sh "$which" || echo "sdks: not all could be installed"
}

# The client libraries of the project. Their tests use the built packages.
clients() {
    sh deploy/clients.sh || echo "clients: not all could be built"
}

# The same for the readers of the OpenAPI document.
openapi() {
    sh deploy/install-tools.sh openapi && sh tests/openapi/install.sh || echo "openapi: not all could be installed"
}

# The same for the driver of the browser that tests the console.
console() {
    sh deploy/install-tools.sh openapi && sh tests/console/install.sh || echo "console: not all could be installed"
}

# The same for Prometheus, which runs the alerts and the queries of the dashboards.
observe() {
    sh deploy/install-tools.sh observe || echo "observe: Prometheus could not be installed"
}

# The same for the tools that inject faults into clusters.
faults() {
    sh deploy/install-tools.sh faults || echo "faults: not all could be installed"
}

# The same for the servers that the benchmarks compare with.
peers() {
    sh deploy/install-tools.sh bench || echo "peers: not all could be installed"
}

# The installers of system packages, of which only one can run at a time.
packages() {
    sdks
    console
    faults
    if has_long_runs; then
        openapi
        observe
        peers
    fi
}

# The data and answers of earlier releases. Their nodes get a shifted clock, which needs Linux.
releases() {
    if [ "$(uname)" != Linux ]; then
        echo "releases: the replay needs Linux" >>"$ACQUAINT_TEST_SKIPS_FILE"
        return
    fi
    python3 -B -m unittest discover --quiet -s tests/releases &&
        python3 -B tests/releases/replay.py "$CARGO_TARGET_DIR/debug/acquaint" &&
        python3 -B tests/releases/owed.py "$CARGO_TARGET_DIR/debug/acquaint" &&
        python3 -B tests/releases/conversion.py "$CARGO_TARGET_DIR/debug/acquaint"
}

# Measures and segments against DuckDB and the CDNOW log. These nodes have a shifted clock too.
measures() {
    if [ "$(uname)" != Linux ]; then
        echo "measures: the shifted clock needs Linux" >>"$ACQUAINT_TEST_SKIPS_FILE"
        return
    fi
    sh tests/experience/run.sh "$CARGO_TARGET_DIR/debug/acquaint"
}

# docs/operating/production.md, the files of `cluster setup`, and the errors of connections.
production() {
    ACQUAINT_TEST_PROGRAM="$CARGO_TARGET_DIR/debug/acquaint" \
        python3 -B -m unittest discover --quiet -s tests/production
}

# The one fully optimised build. It takes the processor time that the other parts leave.
optimised="$CARGO_TARGET_DIR/image/acquaint"
image() {
    rm -f "$optimised"
    exec nice -n 19 sh tests/containers/build.sh
}

# Each skipped test has written a line `name: reason`. In CI, tests/allowed-skips.txt has to list
# it; elsewhere the line is only printed.
skips() {
    bad=0
    sort -u "$ACQUAINT_TEST_SKIPS_FILE" >"$scratch/skipped"
    while IFS= read -r line; do
        echo "SKIP $line"
        if [ -n "${CI:-}" ] && ! grep -q "^${line%%:*}:" tests/allowed-skips.txt; then
            echo "     not in tests/allowed-skips.txt, so CI must run it"
            bad=1
        fi
    done <"$scratch/skipped"
    return $bad
}

finish() {
    echo
    awk '{ printf "  %-16s %-7s %5d s\n", $1, $2, $3 }' "$scratch/summary"
    cat "$scratch/failures"
    skipped="$(sort -u "$ACQUAINT_TEST_SKIPS_FILE" | wc -l | tr -d ' ')"
    parts="$(wc -l <"$scratch/summary" | tr -d ' ')"
    seconds=$(($(date +%s) - begun))
    if [ "$failed" -eq 0 ]; then
        echo "acquaint: all $parts parts passed, $skipped tests skipped, in $seconds s"
        exit 0
    fi
    echo "acquaint: $failed of $parts parts FAILED, $skipped tests skipped, in $seconds s"
    exit 1
}

part tools tools || finish
part format "$cargo" fmt --all --check
part structure structure
part style python3 -B tests/style.py --check
part scripts sh tests/lint.sh
[ "$failed" -eq 0 ] || finish

part rocksdb sh deploy/rocksdb.sh || finish
if [ "$mode" != verify ]; then
    # They mostly wait for the network.
    begin packages packages
    begin clients clients
    part build build || finish
fi
! has_short_runs || begin lints lints
# Licences, banned crates and sources of the dependencies. `make deny` installs cargo-deny, which
# takes minutes, and CI runs it as a job of its own; here the check runs only where cargo-deny is
# installed.
if "$cargo" deny --version >/dev/null 2>&1; then
    part deny "$cargo" deny --locked check licenses bans sources
fi
if [ "$mode" = verify ]; then
    part lints end lints
    part docs docs
    finish
fi

part packages end packages
part clients end clients
! has_long_runs || begin image image
if has_short_runs; then
    part releases releases
    part measures measures
    part presets python3 -B tests/presets/run.py "$CARGO_TARGET_DIR/debug/acquaint"
fi
part tests tests
if has_short_runs; then
    part newcomer sh tests/newcomer.sh "$CARGO_TARGET_DIR/debug/acquaint"
    part production production
    part lints end lints
    part examples examples
fi
if has_long_runs; then
    part docs docs
    part site make site
    part deploy sh tests/deploy/run.sh "$CARGO_TARGET_DIR/debug/acquaint"
    part annotation sh tests/annotation/run.sh "$CARGO_TARGET_DIR/debug/acquaint"
    part upgrade make upgrade
    part image end image
    if [ -f "$optimised" ]; then
        part containers sh tests/containers/run.sh "$optimised"
        part install sh tests/installation.sh "$optimised"
    else
        # Where no image can be built, the installation compiles the optimised program.
        part install sh tests/installation.sh
    fi
fi
part skips skips
finish
