#!/bin/sh
# The membership of nodes in containers; `acquaint-member` in the image. Every command can be
# interrupted and repeated.
#
#   acquaint-member form URL...     makes these nodes the members of one cluster, and exits
#
# In a pod of the Helm chart, for the node at ACQUAINT_URL:
#
#   acquaint-member serve           starts the node when its certificate is there
#   acquaint-member idle            runs no node, so that a command can use its data directory
#   acquaint-member sidecar         copies its certificate, joins it, and ends the drain of `drain`;
#                                   in the first pod, it also applies the first layout
#   acquaint-member drain SECONDS   drains it until its next start; takes at least SECONDS
set -u

settings=/etc/acquaint/config
nodes_file=$settings/nodes
token_file=/etc/acquaint/secrets/membership-token
all_certificates=/etc/acquaint/certificates
own_certificate=/etc/acquaint/tls
# `drain` writes the first file, and the next start renames it. A drain by an operator has no file,
# so it outlasts restarts.
drained=/var/lib/acquaint/drained
restarted=/var/lib/acquaint/restarted

logged=""
# log TEXT: prints a line, unless it repeats the previous one.
log() {
    [ "$1" = "$logged" ] || echo "acquaint-member: $1" >&2
    logged="$1"
}

# read_status URL: sets `status`, the node's `id`, and its own `entry` in the list of nodes. It
# fails without a response. The exit code of the command is of no use: it is 1 for a new node, too.
read_status() {
    response="$(timeout 5 acquaint cluster status --no-wait --json --url "$1" 2>&1)"
    status="$(printf '%s' "$response" | sed -z 's/[[:space:]]//g')"
    id="$(printf '%s' "$status" | sed -n 's/^[^[]*"node":\([0-9]*\).*/\1/p')"
    entry="$(printf '%s' "$status" |
        sed -n "s/.*{\"node\":$id,\([^{}]*\"draining\"[^{}]*\)}.*/\1/p")"
    has "$status" '"formed":'
}

has() {
    case "$1" in *"$2"*) ;; *) return 1 ;; esac
}
is_formed() { has "$status" '"formed":true'; }
is_ready() { has "$status" '"ready":true'; }
is_voter() { has "$entry" '"role":"voter"'; }
has_layout() { has "$status" '"layout":'; }
# A node that is configured as a read replica stays a learner, and so does a new one under a layout.
has_joined() {
    is_voter || { is_ready && { has_layout || has "${status%%\"nodes\":*}" '"readReplica":true'; }; }
}

# make_member NODE URL...: one attempt to make NODE a member of the cluster of the URLs.
#
# Only the first node forms a cluster, and only if all nodes report that they belong to none. A node
# without a response may hold the data, so a lost disk never leads to a second cluster.
make_member() {
    node="$1"
    shift
    read_status "$node" || { log "waiting for $node: $response"; return 1; }
    is_voter && return 0
    member="" obstacle="" is_earlier=yes
    is_formed && obstacle="a ready member"
    for other in "$@"; do
        if [ "$other" = "$node" ]; then
            is_earlier=""
        elif ! read_status "$other"; then
            obstacle="$other: $response"
        elif is_voter && is_ready; then
            member="${member:-$other}"
        elif [ -n "$is_earlier" ] && ! has_joined; then
            # A group changes one member at a time.
            log "waiting for $other to join"
            return 1
        elif is_formed; then
            obstacle="a ready member"
        fi
    done
    if [ -n "$member" ]; then
        timeout 600 acquaint cluster join --url "$node" --member "$member"
    elif [ -z "$obstacle" ] && [ "$node" = "${1:-}" ]; then
        acquaint cluster init --url "$node" >/dev/null && log "$node has formed the cluster"
    else
        log "waiting for ${obstacle:-a ready member}"
        return 1
    fi
}

# has_other_token URL: whether the node serves, and refuses our token. Its cluster was then formed
# with another token, or has replaced it, and that must not fail a start.
has_other_token() {
    ! read_status "$1" && has "$response" ACQUAINT_TOKEN &&
        timeout 5 acquaint status --url "$1" >/dev/null 2>&1 &&
        log "$1 is ready, but refuses the token"
}

form() {
    for url in "$@"; do
        until make_member "$url" "$@" || has_other_token "$url"; do sleep 1; done
    done
    log "all $# nodes have joined"
}

# Kubernetes replaces the file when the secret changes.
read_token() {
    ACQUAINT_TOKEN="$(cat "$token_file")"
    export ACQUAINT_TOKEN
}

# All pods of a StatefulSet mount the same secrets, and a mount of one folder of them would miss
# renewals. With this copy the node can read only its own key. `serve` waits for the last file.
copy_certificate() {
    for file in ca.crt tls.crt tls.key; do
        from="$all_certificates/$POD_NAME/$file"
        [ -s "$from" ] || { log "waiting for $file in the secret $POD_NAME-tls"; return 1; }
        cmp -s "$from" "$own_certificate/$file" && continue
        (umask 077 && cat "$from" >"$own_certificate/new") || return 1
        mv "$own_certificate/new" "$own_certificate/$file"
    done
}

end_drain() {
    read_token
    read_status "$ACQUAINT_URL" || { log "waiting to end the drain: $response"; return 1; }
    is_ready && timeout 20 acquaint cluster drain "$id" --off && rm "$restarted"
}

# One attempt to apply the layout of the chart, when all nodes have joined a cluster without one.
first_layout() {
    [ -s "$settings/layout-replicas" ] && read_token || return 1
    urls="$(cat "$nodes_file")"
    for url in $urls; do
        read_status "$url" && is_ready && has_joined || return 1
        has_layout && return 0
    done
    acquaint cluster layout plan --replicas "$(cat "$settings/layout-replicas")" >/dev/null &&
        acquaint cluster layout apply --yes && return 0
    # Each refusal is a record in the audit log.
    sleep 30
    return 1
}

sidecar() {
    until copy_certificate; do sleep 1; done
    while sleep 5; do copy_certificate; done &
    # Each refused admission is a record in the audit log, so later attempts are slower.
    attempts=0
    # shellcheck disable=SC2046
    until read_token && make_member "$ACQUAINT_URL" $(cat "$nodes_file"); do
        attempts=$((attempts + 1))
        sleep $((attempts < 60 ? 1 : 15))
    done
    log "$ACQUAINT_URL has joined"
    if [ "${POD_NAME##*-}" = 0 ]; then
        until first_layout; do sleep 5; done &
    fi
    while :; do
        [ ! -e "$restarted" ] || end_drain
        sleep 2
    done
}

serve() {
    until [ -s "$own_certificate/tls.key" ]; do sleep 0.2; done
    [ ! -e "$drained" ] || mv "$drained" "$restarted"
    zone="$(cat "$settings/$POD_NAME.zone" 2>/dev/null || echo "${POD_ZONE:-}")"
    [ -z "$zone" ] || export ACQUAINT_CLUSTER__ZONE="${ACQUAINT_CLUSTER__ZONE:-$zone}"
    [ ! -e "$settings/$POD_NAME.read-replica" ] || export ACQUAINT_CLUSTER__READ_REPLICA=true
    exec acquaint serve "$@"
}

idle() {
    while sleep 1; do :; done
}

# A failure is harmless: on SIGTERM the node transfers its leaderships, too.
drain() {
    sleep "${1:-0}" &
    read_token
    if read_status "$ACQUAINT_URL" && is_ready && has "$entry" '"draining":false'; then
        echo "$id" >"$drained" && timeout 20 acquaint cluster drain "$id"
    fi
    wait
}

# The first process of a container ignores signals without a handler. A shell runs the handler only
# between commands and in `wait`.
trap 'exit 143' TERM INT
case "${1:-}" in
form | idle | sidecar)
    "$@" &
    wait $!
    ;;
serve | drain) "$@" ;;
*)
    echo "acquaint-member: unknown command '${1:-}': expected form, serve, idle, sidecar or drain" >&2
    exit 2
    ;;
esac
