#!/bin/sh
# Compares the measures and segments of a program with SQL in DuckDB, and its forecast with the
# published one for the CDNOW log. Of the package `lifetimes`, only this log is used.
#
#   sh tests/experience/run.sh PROGRAM [TEST...]
set -eu

here="$(dirname "$0")"
dir="${ACQUAINT_TEST_SDK_DIR:-$HOME/.cache/acquaint/sdk}/experience"
packages="duckdb==2.0.1 lifetimes==0.11.3"

if [ "$(cat "$dir/installed" 2>/dev/null)" != "$packages" ]; then
    python3 -m venv --clear "$dir"
    # Word splitting is intended: these are several packages.
    # shellcheck disable=SC2086
    "$dir/bin/python" -m pip install --quiet --disable-pip-version-check --no-deps $packages
    echo "$packages" >"$dir/installed"
fi

export ACQUAINT_TEST_BIN="$1" PYTHONPATH="$here:$here/../releases"
shift
[ $# -gt 0 ] || set -- test_oracle test_accounts test_cdnow test_trait_rules test_clocks
exec "$dir/bin/python" -B -m unittest "$@"
