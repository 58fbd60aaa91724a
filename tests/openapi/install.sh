#!/bin/sh
# Installs the tools that read the OpenAPI document in tests, into a cache outside the work tree: a
# validator, two client generators, and the driver of the browser, which are updated once a week;
# and schemathesis in one version, because a new one makes other requests.
set -eu

dir="${ACQUAINT_TEST_SDK_DIR:-$HOME/.cache/acquaint/sdk}/openapi"
mkdir -p "$dir"

schemathesis=4.32.5
if [ "$(cat "$dir/schemathesis/version" 2>/dev/null)" != "$schemathesis" ]; then
    python3 -m venv --clear "$dir/schemathesis"
    "$dir/schemathesis/bin/python" -m pip install --quiet --disable-pip-version-check \
        "schemathesis==$schemathesis" hypothesis==6.179.0
    echo "$schemathesis" >"$dir/schemathesis/version"
fi

[ -z "$(find "$dir/installed" -mtime -7 2>/dev/null)" ] || exit 0

[ -x "$dir/python/bin/python" ] || python3 -m venv "$dir/python"
"$dir/python/bin/python" -m pip install --quiet --disable-pip-version-check --upgrade \
    openapi-spec-validator openapi-python-client ruff
# The generator does not work with a later TypeScript.
npm install --silent --no-audit --no-fund --prefix "$dir" openapi-typescript@7 typescript@5 playwright-core@1
touch "$dir/installed"
