#!/bin/sh
# Installs the driver of the browser and the accessibility checker for the tests of the console,
# into a cache outside the work tree. The checker has one version, because a new one has new rules.
set -eu

dir="${ACQUAINT_TEST_SDK_DIR:-$HOME/.cache/acquaint/sdk}/console"
packages="playwright-core@1 axe-core@4.14"

[ "$(cat "$dir/installed" 2>/dev/null)" != "$packages" ] || exit 0
mkdir -p "$dir"
# Word splitting is intended: these are several packages.
# shellcheck disable=SC2086
npm install --silent --no-audit --no-fund --prefix "$dir" $packages
echo "$packages" >"$dir/installed"
