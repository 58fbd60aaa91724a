#!/bin/sh
# Builds the image without testing it. Its program stays in $CARGO_TARGET_DIR/image.
set -eu

cd "$(dirname "$0")"
# shellcheck source=tests/containers/engine.sh
. ./engine.sh
private sh image.sh "$work" "$tools" ""
