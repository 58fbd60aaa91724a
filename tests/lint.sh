#!/bin/sh
# Runs ruff on the Python files, and mypy and tsc on the source of the clients. It installs them
# into a cache outside the work tree, each in one version, because a new one has new rules.
set -eu

cd "$(dirname "$0")/.."
dir="${ACQUAINT_TEST_SDK_DIR:-$HOME/.cache/acquaint/sdk}/lint"
python="mypy==2.5.0 ruff==0.17.8"
node="typescript@7.1"

if [ "$(cat "$dir/installed" 2>/dev/null)" != "$python $node" ]; then
    python3 -m venv --clear "$dir"
    # Word splitting is intended: these are several packages.
    # shellcheck disable=SC2086
    "$dir/bin/python" -m pip install --quiet --disable-pip-version-check --no-compile $python
    npm install --silent --no-audit --no-fund --prefix "$dir" "$node"
    echo "$python $node" >"$dir/installed"
fi

failed=0
"$dir/bin/ruff" check --no-cache . || failed=1
(cd crates/client/python && "$dir/bin/mypy" --cache-dir "$dir/mypy-cache") || failed=1
"$dir/node_modules/.bin/tsc" --noEmit --project crates/client/typescript || failed=1
exit "$failed"
