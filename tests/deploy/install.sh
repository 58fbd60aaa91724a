#!/bin/sh
# Installs the tools that check deploy/ into a cache outside the work tree, each in one version. A
# failed installation does not stop the others; the tests that need it are skipped.
set -u

dir="${ACQUAINT_TEST_SDK_DIR:-$HOME/.cache/acquaint/sdk}/deploy"
mkdir -p "$dir"

# Without micromamba, the tests use the programs on the PATH.
from_conda() {
    command -v micromamba >/dev/null 2>&1 &&
        micromamba create --yes --quiet --prefix "$dir/conda" --channel conda-forge "$@"
}

from_pip() {
    python3 -m venv "$dir/pip" &&
        "$dir/pip/bin/python" -m pip install --quiet --disable-pip-version-check --no-compile "$@"
}

from_npm() {
    npm install --silent --no-audit --no-fund --ignore-scripts --prefix "$dir/npm" "$@"
}

# provide SOURCE PACKAGE...
provide() {
    source="$1"
    shift
    [ "$(cat "$dir/$source/installed" 2>/dev/null)" != "$*" ] || return 0
    rm -rf "${dir:?}/$source"
    if "from_$source" "$@"; then
        echo "$*" >"$dir/$source/installed"
    else
        echo "deploy: cannot install $*" >&2
    fi
}

provide conda kubernetes-helm=4.2.0 docker-compose=5.5.1 shellcheck=0.11.0 actionlint=1.7.12 &
provide pip kubernetes-validate==1.37.0 cyclonedx-python-lib==11.14.0 cryptography==51.0.1 &
provide npm dockerfile-utils@0.16.3 @kubernetes-models/cert-manager@6.0.0 \
    @kubernetes-models/prometheus-operator@6.0.0 &
wait
