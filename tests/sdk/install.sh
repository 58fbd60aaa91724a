#!/bin/sh
# Installs the official tracking SDKs, which tests use as clients, into a cache
# outside the work tree: an old Python release that is still in use, the newest
# one, and the newest one for Node.js, each newest one with the library for webhooks.
# The official clients of agents are beside them.
# Newest releases are updated once a day.
#
#   sh tests/sdk/install.sh [test]    with `test`, only those that `make test` needs
set -eu

dir="${ACQUAINT_TEST_SDK_DIR:-$HOME/.cache/acquaint/sdk}"
mkdir -p "$dir"

# fresh NAME: succeeds if NAME was installed within the last day.
fresh() { [ -n "$(find "$dir/$1.installed" -mtime -1 2>/dev/null)" ]; }

# python NAME REQUIREMENT
python_sdk() {
    [ -x "$dir/$1/bin/python" ] || python3 -m venv "$dir/$1"
    "$dir/$1/bin/python" -m pip install --quiet --disable-pip-version-check --upgrade "$2"
    touch "$dir/$1.installed"
}

fresh python-newest || python_sdk python-newest 'segment-analytics-python'
if ! fresh node-newest; then
    mkdir -p "$dir/node-newest"
    npm install --silent --no-audit --no-fund --prefix "$dir/node-newest" '@segment/analytics-node@latest'
    touch "$dir/node-newest.installed"
fi
# The libraries that verify webhooks.
if ! fresh webhooks; then
    "$dir/python-newest/bin/python" -m pip install --quiet --disable-pip-version-check --upgrade standardwebhooks
    npm install --silent --no-audit --no-fund --prefix "$dir/node-newest" 'standardwebhooks@latest'
    touch "$dir/webhooks.installed"
fi
# The SDKs of RudderStack, and an OAuth issuer.
if ! fresh vendors; then
    python_sdk rudder-python rudder-sdk-python
    mkdir -p "$dir/vendors"
    npm install --silent --no-audit --no-fund --ignore-scripts --prefix "$dir/vendors" \
        '@rudderstack/rudder-sdk-node@3' '@rudderstack/analytics-js@3' 'oidc-provider@9'
    touch "$dir/vendors.installed"
fi
# The libraries that sign the webhooks of other systems.
if ! fresh signers; then
    "$dir/python-newest/bin/python" -m pip install --quiet --disable-pip-version-check --upgrade \
        --no-compile stripe twilio cryptography
    touch "$dir/signers.installed"
fi
# The clients of agents: of the newest protocol, and of the one with `initialize`.
if ! fresh mcp; then
    mkdir -p "$dir/mcp-node"
    npm install --silent --no-audit --no-fund --prefix "$dir/mcp-node" \
        '@modelcontextprotocol/client@latest' '@modelcontextprotocol/sdk@latest'
    touch "$dir/mcp.installed"
fi

if [ "${1:-}" != test ] && ! fresh mcp-conformance; then
    [ -f "$dir/python-2.3.4.installed" ] || python_sdk python-2.3.4 'segment-analytics-python==2.3.4'
    python_sdk mcp-python-newest mcp
    python_sdk mcp-python-1 'mcp<2'
    mkdir -p "$dir/mcp-conformance"
    npm install --silent --no-audit --no-fund --prefix "$dir/mcp-conformance" \
        '@modelcontextprotocol/conformance@0.2.0-alpha.12'
    touch "$dir/mcp-conformance.installed"
fi

for name in python-2.3.4 python-newest; do
    [ -f "$dir/$name.installed" ] || continue
    "$dir/$name/bin/python" -c 'from segment.analytics.version import VERSION; print("sdk: segment-analytics-python", VERSION)'
done
node -p '"sdk: @segment/analytics-node " + require(process.argv[1]).version' \
    "$dir/node-newest/node_modules/@segment/analytics-node/package.json"
