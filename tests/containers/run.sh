#!/bin/sh
# `make containers`: builds the image with Podman, runs one node and the compose file, and installs
# the chart on a real API server.
#
#   sh tests/containers/run.sh [PROGRAM [PART_OF_A_NAME]]
#
# With an empty PROGRAM, the image compiles its own. The tests have a private network, so no image,
# container or cluster of this machine is used.
set -eu

program="${1:+$(realpath --canonicalize-existing "$1")}"
cd "$(dirname "$0")"
# shellcheck source=tests/containers/engine.sh
. ./engine.sh

packages="kubernetes-server=1.34.3 kubernetes-client=1.34.3 etcd=3.4.16"
packages="$packages kubernetes-helm=4.2.0 docker-compose=5.5.1"
if [ "$(cat "$tools/conda/installed" 2>/dev/null)" != "$packages" ]; then
    rm -rf "$tools/conda"
    # shellcheck disable=SC2086
    micromamba create --yes --quiet --prefix "$tools/conda" --channel conda-forge $packages
    echo "$packages" >"$tools/conda/installed"
fi

private sh image.sh "$work" "$tools" "$program"

export PYTHONPATH=../deploy ACQUAINT_TEST_BIN="$work/acquaint"
# With an empty /run, Podman starts nothing through the systemd of this machine. The shell remains
# process 1, and collects the processes that have ended.
private --net sh -ec 'mount -t tmpfs tmpfs /run; ip link set lo up; "$@"; exit' sh \
    /usr/bin/python3 -B -m unittest --verbose -k "${2:-test}" test_engine test_kubernetes
