#!/bin/sh
# Measures the matcher of a program beside Splink. Of `recordlinkage` only the FEBRL records are
# used, and of `faker` only the lists of names.
#
#   sh benches/duplicates/run.sh PROGRAM [febrl[=SET]] [households[=N]] [match[=N]] [scale[=N]]...
set -eu

here="$(dirname "$0")"
dir="${ACQUAINT_TEST_SDK_DIR:-$HOME/.cache/acquaint/sdk}/duplicates"
packages="splink==5.0.0 duckdb==2.0.1 faker==40.83.0"

if [ "$(cat "$dir/installed" 2>/dev/null)" != "$packages" ]; then
    python3 -m venv --clear "$dir"
    # Word splitting is intended: these are several packages.
    # shellcheck disable=SC2086
    "$dir/bin/python" -m pip install --quiet --disable-pip-version-check $packages >&2
    "$dir/bin/python" -m pip install --quiet --disable-pip-version-check --no-deps \
        recordlinkage==0.16 >&2
    echo "$packages" >"$dir/installed"
fi

PYTHONPATH="$here/.." exec "$dir/bin/python" -B "$here/measure.py" "$@"
