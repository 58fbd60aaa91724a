#!/bin/sh
# `make containers`: builds the image with Podman, runs one node and the compose file, and installs
# the chart on a real API server. It needs root on Debian, and no registry of images.
#
#   sh tests/containers/run.sh [PROGRAM [PART_OF_A_NAME | --image-only]]
#
# With an empty PROGRAM, the image compiles its own. The engine has a temporary store, and the tests
# have a private network, so no image, container or cluster of this machine is used.
set -eu

program="${1:+$(realpath --canonicalize-existing "$1")}"
cd "$(dirname "$0")"
export ACQUAINT_TEST_SDK_DIR="${ACQUAINT_TEST_SDK_DIR:-$HOME/.cache/acquaint/sdk}"
tools="$ACQUAINT_TEST_SDK_DIR/containers"
export PATH="$tools/conda/bin:$PATH:/usr/sbin:/sbin"

if [ "$(id -u)" != 0 ] || [ ! -f /etc/debian_version ] || ! command -v micromamba >/dev/null; then
    echo "containers: needs Debian, root and micromamba" \
        >>"${ACQUAINT_TEST_SKIPS_FILE:-/dev/stderr}"
    # Only `make test-all` and `make test-long` may skip it.
    test -n "${ACQUAINT_TEST_SKIPS_FILE:-}"
    exit
fi

sh ../../deploy/install-tools.sh image
packages="kubernetes-server=1.34.3 kubernetes-client=1.34.3 etcd=3.4.16"
packages="$packages kubernetes-helm=4.2.0 docker-compose=5.5.1"
if [ "$(cat "$tools/conda/installed" 2>/dev/null)" != "$packages" ]; then
    rm -rf "$tools/conda"
    # shellcheck disable=SC2086
    micromamba create --yes --quiet --prefix "$tools/conda" --channel conda-forge $packages
    echo "$packages" >"$tools/conda/installed"
fi

work="$(mktemp -d)"
trap 'rm -rf "$work"' EXIT
trap 'exit 130' INT TERM
export CONTAINERS_CONF="$work/containers.conf" CONTAINERS_STORAGE_CONF="$work/storage.conf"
# Podman's default limits can exceed those of this machine.
cat >"$CONTAINERS_CONF" <<END
[containers]
default_ulimits = ["nofile=4096:4096", "nproc=4096:4096"]
log_driver = "k8s-file"

[engine]
runtime = "runc"
cgroup_manager = "cgroupfs"
events_logger = "file"
lock_type = "file"
tmp_dir = "$work/engine"

[network]
network_backend = "netavark"
network_config_dir = "$work/networks"
END
cat >"$CONTAINERS_STORAGE_CONF" <<END
[storage]
driver = "overlay"
graphroot = "$work/store"
runroot = "$work/run"
END

# Every mount and process ends with its namespaces.
private() {
    unshare --mount --pid --mount-proc --kill-child "$@"
}

private sh image.sh "$work" "$tools" "$program"
[ "${2:-}" != --image-only ] || exit 0

export PYTHONPATH=../deploy ACQUAINT_TEST_BIN="$work/acquaint"
# With an empty /run, Podman starts nothing through the systemd of this machine. The shell remains
# process 1, and collects the processes that have ended.
private --net sh -ec 'mount -t tmpfs tmpfs /run; ip link set lo up; "$@"; exit' sh \
    /usr/bin/python3 -B -m unittest --verbose -k "${2:-test}" test_engine test_kubernetes
