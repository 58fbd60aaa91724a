#!/bin/sh
# Installs the missing tools for a purpose. It is idempotent: if nothing is missing, it prints one
# line and changes nothing. It installs packages on Debian and its derivatives. Elsewhere, and
# without the permission to install, it lists the missing tools and exits with 1.
#
#   sh deploy/install-tools.sh build    compiler, make, libclang (RocksDB's bindings), curl
#   sh deploy/install-tools.sh test     jq, with which a test compares the mappings
#   sh deploy/install-tools.sh sdk      python3 with venv, Node.js 26 or later, npm
#   sh deploy/install-tools.sh openapi  the same, and Chromium
#   sh deploy/install-tools.sh pictures pngquant and the font for the pictures of the console
#   sh deploy/install-tools.sh faults   ip and nft (network partitions)
#   sh deploy/install-tools.sh observe  Prometheus, not started as a service
#   sh deploy/install-tools.sh deploy   the same, python3, node, systemd-analyze, strace, ip
#   sh deploy/install-tools.sh image    Podman with its network, debootstrap, python3
#   sh deploy/install-tools.sh bench    PostgreSQL, Redis and etcd, not started as services
set -eu

purpose="${1:-build}"
packages=""

want() { packages="$packages $1"; }
have() { command -v "$1" >/dev/null 2>&1; }

# bindgen loads libclang at build time (a shared object, not a program) and reads its headers, which
# Debian's runtime package does not contain.
have_libclang() {
    [ -n "${LIBCLANG_PATH:-}" ] && return 0
    have clang && return 0
    ls /usr/lib/llvm-*/lib/libclang*.so* >/dev/null 2>&1 &&
        ls /usr/lib/llvm-*/lib/clang/*/include/stddef.h >/dev/null 2>&1
}

node_is_recent() {
    have node && [ "$(node -p 'process.versions.node.split(".")[0]')" -ge 26 ]
}

# The benchmarks start these servers themselves, so the packages must not run them as services.
# During the installation no service can start and no database cluster is created; afterwards the
# new services are disabled. Servers that were installed before are not changed.
policy=/usr/sbin/policy-rc.d
no_cluster=/etc/postgresql-common/createcluster.d/acquaint-bench.conf
policy_is_ours=""

without_services() {
    if ! [ -e "$policy" ]; then
        printf '#!/bin/sh\nexit 101\n' | $as_root tee "$policy" >/dev/null
        $as_root chmod 755 "$policy"
        policy_is_ours=yes
    fi
    $as_root mkdir -p "${no_cluster%/*}"
    echo "create_main_cluster = false" | $as_root tee "$no_cluster" >/dev/null
    trap with_services EXIT
}

with_services() {
    trap - EXIT
    [ -z "$policy_is_ours" ] || $as_root rm -f "$policy"
    $as_root rm -f "$no_cluster"
    have systemctl || return 0
    for package in $packages; do
        case "$package" in
        postgresql) service=postgresql ;;
        redis-server) service=redis-server ;;
        etcd-server) service=etcd ;;
        prometheus) service=prometheus ;;
        *) continue ;;
        esac
        $as_root systemctl disable "$service" >/dev/null 2>&1 ||
            echo "install-tools: cannot disable the service $service" >&2
    done
}

case "$purpose" in
build)
    have cc && have c++ || want build-essential
    have make || want make
    have curl || want curl
    have_libclang || want libclang-dev
    ;;
test)
    have jq || want jq
    ;;
sdk)
    have python3 && python3 -c 'import venv, ensurepip' >/dev/null 2>&1 || want "python3 python3-venv"
    have npm || want npm
    have node || want nodejs
    ;;
openapi)
    have python3 && python3 -c 'import venv, ensurepip' >/dev/null 2>&1 || want "python3 python3-venv"
    have npm || want npm
    have node || want nodejs
    have chromium || have google-chrome || want chromium
    ;;
pictures)
    have pngquant || want pngquant
    fc-list -q Inter || want fonts-inter
    ;;
observe)
    have promtool || want prometheus
    ;;
deploy)
    python3 -c 'import venv, ensurepip' >/dev/null 2>&1 || want "python3 python3-venv"
    have npm || want npm
    have prometheus || want prometheus
    have systemd-analyze || want systemd
    have strace || want strace
    have ip || want iproute2
    have pgrep || want procps
    ;;
image)
    /usr/bin/python3 -c 'import yaml' 2>/dev/null || want python3-yaml
    have openssl || want openssl
    have readelf || want binutils
    have podman || want podman
    have runc || want runc
    have debootstrap || want debootstrap
    have iptables || want iptables
    have ip || want iproute2
    [ -x /usr/lib/podman/aardvark-dns ] || want "netavark aardvark-dns"
    ;;
faults)
    have ip || want iproute2
    have nft || want nftables
    ;;
bench)
    ls /usr/lib/postgresql/*/bin/postgres >/dev/null 2>&1 || have postgres || want postgresql
    have redis-server || want redis-server
    have etcd || want etcd-server
    ;;
*)
    echo "install-tools: unknown purpose '$purpose' (build, test, sdk, openapi, pictures, observe, deploy, image, faults, bench)" >&2
    exit 2
    ;;
esac

if [ -n "$packages" ]; then
    if ! have apt-get; then
        echo "install-tools: missing, by their Debian names:$packages" >&2
        echo "install-tools: there is no apt-get here; install them with this system's package manager" >&2
        exit 1
    fi
    as_root=""
    if [ "$(id -u)" -ne 0 ]; then
        if ! have sudo; then
            echo "install-tools: missing:$packages" >&2
            echo "install-tools: run as root: apt-get install$packages" >&2
            exit 1
        fi
        as_root="sudo"
    fi
    echo "install-tools: installing$packages"
    $as_root apt-get update -qq
    case "$purpose" in bench | observe | deploy) without_services ;; esac
    # Word splitting is intended: one argument per package.
    # shellcheck disable=SC2086
    $as_root env DEBIAN_FRONTEND=noninteractive apt-get install -y -qq --no-install-recommends $packages >/dev/null
    case "$purpose" in bench | observe | deploy) with_services ;; esac
fi

if [ "$purpose" = build ] && ! have cargo; then
    echo "install-tools: no Rust toolchain (cargo) found" >&2
    echo "install-tools: install Rust 1.100 or later from https://rustup.rs, open a new shell and try again" >&2
    exit 1
fi
if [ "$purpose" = sdk ] && ! node_is_recent; then
    echo "install-tools: the clients and their tests need Node.js 26 or later from https://nodejs.org; this is $(node --version 2>/dev/null || echo none)" >&2
    exit 1
fi
echo "install-tools: everything for '$purpose' is here"
