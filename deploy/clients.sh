#!/bin/sh
# Builds the client libraries: the wheel of `acquaint` for Python and the tarball of
# `@acquaint/client` for Node.js.
#
#   sh deploy/clients.sh [DIRECTORY]    writes both into target/clients, or into DIRECTORY
#
# The build tools are in a cache outside the work tree, so only the first run needs a network.
set -eu

cd "$(dirname "$0")/.."
out="${1:-target/clients}"
tools="${TOOLS_CACHE:-$HOME/.cache/acquaint}/clients"
mkdir -p "$out" "$tools"
out="$(cd "$out" && pwd)"

if [ ! -f "$tools/python.installed" ]; then
    python3 -m venv "$tools/python"
    "$tools/python/bin/python" -m pip install --quiet --disable-pip-version-check 'hatchling>=1.27'
    touch "$tools/python.installed"
fi

# provide FOLDER PACKAGE
provide() {
    [ "$(cat "$tools/$1.installed" 2>/dev/null)" != "$2" ] || return 0
    mkdir -p "$tools/$1"
    npm install --silent --no-audit --no-fund --prefix "$tools/$1" "$2"
    echo "$2" >"$tools/$1.installed"
}

# Another version of the generator may write other models. It uses TypeScript 5 as a library, so the
# compiler has a folder of its own.
provide node openapi-typescript@7.13.0
provide compiler typescript@7.1

# Files of an earlier version would be installed beside the new ones.
rm -f "$out"/acquaint-*.whl "$out"/acquaint-client-*.tgz
"$tools/python/bin/python" -m pip wheel --quiet --disable-pip-version-check --no-deps \
    --no-build-isolation --wheel-dir "$out" crates/client/python

rm -rf crates/client/typescript/dist
"$tools/compiler/node_modules/.bin/tsc" --project crates/client/typescript
(cd crates/client/typescript && npm pack --silent --pack-destination "$out" >/dev/null)

for file in "$out"/acquaint-*.whl "$out"/acquaint-client-*.tgz; do
    echo "clients: built $file"
done
