# shellcheck shell=sh
# Sets Podman up with a temporary store in $work, for the scripts that include this file. It needs
# root on Debian, and no registry of images. They run in this folder.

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
