#!/bin/sh
# Tests annotation with llama.cpp on loopback and a small open model. The first run installs both
# into a cache outside the work tree. Without micromamba, `llama-server` must be on the PATH.
#
#   sh tests/annotation/run.sh PROGRAM                    tests the protocol
#   sh tests/annotation/run.sh PROGRAM Tweets.csv COUNT   scores a sample of the airline tweets
#
# MODEL selects another model of the SmolLM2 family.
set -eu

here="$(dirname "$0")"
dir="${ACQUAINT_TEST_SDK_DIR:-$HOME/.cache/acquaint/sdk}/annotation"
model="${MODEL:-HuggingFaceTB/SmolLM2-135M-Instruct}"
weights="$dir/${model##*/}.gguf"
version=9222
server="$dir/llama-$version"

if [ ! -x "$server/bin/llama-server" ] && command -v micromamba >/dev/null 2>&1; then
    micromamba create --yes --quiet --prefix "$server" --channel conda-forge "llama.cpp=$version=cpu*"
fi
if ! llama="$(PATH="$server/bin:$PATH" command -v llama-server)"; then
    echo "annotation: needs micromamba or llama-server" >>"${ACQUAINT_TEST_SKIPS_FILE:-/dev/stderr}"
    # Only `make test-all` and `make test-long` may skip it.
    test -n "${ACQUAINT_TEST_SKIPS_FILE:-}"
    exit
fi
if [ ! -f "$weights" ]; then
    python3 -m venv "$dir/python"
    "$dir/python/bin/python" -m pip install --quiet --disable-pip-version-check --no-compile \
        gguf==0.19.0 huggingface_hub==2.9.0
    "$dir/python/bin/python" -B "$here/convert.py" "$model" "$weights"
fi

PYTHONPATH="$here/../../benches:$here/../releases" exec python3 -B "$here/real_model.py" "$llama" "$weights" "$@"
