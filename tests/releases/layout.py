"""The cluster of a sample: three nodes, with each anchors group on two of them."""

import socket
import tempfile
from collections.abc import Iterator, Sequence
from contextlib import ExitStack, contextmanager
from pathlib import Path

from answers import CLOCK, derived, question
from messages import login, order, send
from node import Json, Node, archive, extract, until

ZONES = ["a", "b", "c"]
FILES = [f"{zone}/{name}" for zone in ZONES for name in ["acquaint.toml", "data"]]
RECORDED = "2026-06-01T08:00:00Z"
USERS = [f"shopper-{number}" for number in range(12)]
# The registry stores the peer addresses, so a replay cannot choose free ones.
CONFIG = """data_dir = "data"
anchors_groups = 3
cache_bytes = 16777216
disk_free_bytes_min = 67108864

[cluster]
peer_listen = "127.97.0.{number}:17400"
zone = "{zone}"
capacity_bytes = 1000000000000

[[workspace]]
name = "shop"
write_key = [{{ name = "backend", key = "key-of-backend", trust = "server" }}]

[[workspace.token]]
name = "admin"
token = "token-of-admin"
scopes = ["profiles:read", "facts:read", "export", "admin", "cluster:admin"]
"""
EXPORT = "GET /v1/export?consistency=strong"


@contextmanager
def peer_addresses() -> Iterator[None]:
    """Waits until no other replay in this network namespace uses the peer addresses."""
    with socket.socket(socket.AF_UNIX) as lock:

        def is_locked() -> bool:
            try:
                lock.bind("\0acquaint-sample-cluster")
            except OSError:
                return False
            return True

        until("free peer addresses", is_locked)
        yield


@contextmanager
def running(
    program: Path, folder: Path, clock: str, zones: Sequence[str] = ZONES
) -> Iterator[list[Node]]:
    nodes = [Node(program, folder / zone) for zone in zones]
    with peer_addresses(), ExitStack() as stack:
        for node in nodes:
            stack.enter_context(node.running(clock, health="live"))
        yield nodes


def apply(node: Node, replicas: int) -> None:
    node.command("cluster", "layout", "plan", "--replicas", str(replicas))
    node.command("cluster", "layout", "apply", "--yes")


def held(node: Node) -> list[str]:
    """The anchors groups of which a node has a state."""
    groups = [one for one in node.ok("GET /v1/cluster")["groups"] if one.get("applied") is not None]
    return sorted(one["group"] for one in groups if one["group"].startswith("anchors"))


def configure(folder: Path, more: str = "") -> None:
    for number, zone in enumerate(ZONES, 1):
        (folder / zone).mkdir()
        config = CONFIG.format(number=number, zone=zone)
        (folder / zone / "acquaint.toml").write_text(config + more)


def form(nodes: list[Node]) -> None:
    first = nodes[0]
    first.command("cluster", "init")
    until("a ready node", first.is_ready)
    for node in nodes[1:]:
        node.command("cluster", "join", "--member", f"http://{first.address}")


def place(nodes: list[Node], replicas: int) -> None:
    """Gives each of the three anchors groups this many replicas, and so each node as many groups."""
    apply(nodes[0], replicas)
    until("moved groups", lambda: all(len(held(node)) == replicas for node in nodes))


def converter(program: Path, folder: Path) -> Node:
    """The program in the folder above those of the nodes."""
    above = Node(program, folder)
    above.set_clock(CLOCK)
    above.environment["ACQUAINT_CONFIG"] = f"{ZONES[0]}/acquaint.toml"
    return above


def directories(zones: Sequence[str] = ZONES) -> list[str]:
    return [f"{zone}/data" for zone in zones]


@contextmanager
def ready(program: Path, folder: Path, zones: Sequence[str] = ZONES) -> Iterator[list[Node]]:
    with running(program, folder, CLOCK, zones) as nodes:
        for node in nodes:
            until("a ready node", node.is_ready)
            node.settle()
        yield nodes


def record(program: Path, sample: Path) -> None:
    with tempfile.TemporaryDirectory() as scratch:
        folder = Path(scratch)
        configure(folder)
        with running(program, folder, RECORDED) as nodes:
            first = nodes[0]
            form(nodes)
            send(first, "key-of-backend", *map(login, USERS))
            place(nodes, 2)
            first.ok("PUT /v1/segments/buyers", {"when": {"did": "Order Completed"}})
            send(nodes[1], "key-of-backend", *(order(f"{one}-1", 2, one) for one in USERS[::2]))
            changes = "GET /v1/segments/changes?cursor=start"
            until("transitions", lambda: len(first.ok(changes)["changes"]) == len(USERS[::2]))
            for node in nodes:
                node.settle()
        archive(folder, FILES, sample / "cluster.tar.gz")


@contextmanager
def unpacked(program: Path, sample: Path) -> Iterator[list[Node]]:
    with tempfile.TemporaryDirectory() as folder:
        extract(sample / "cluster.tar.gz", Path(folder))
        converter(program, Path(folder)).command("convert", *directories())
        with ready(program, Path(folder)) as nodes:
            yield nodes


def questions() -> Iterator[Json]:
    """Every node lacks a group, and still answers for all customers."""
    lookup = {"keys": [f"user_id:{user}" for user in USERS], "fields": ["traits", "orders"]}
    for node, zone in enumerate(ZONES):
        asked = [
            question("GET /v1/cluster/layout", "layout", ignored=["bytes"], mentions=["anchors-2"]),
            question("POST /v1/profiles/lookup?consistency=strong", "lookup", body=lookup),
            derived("segments/buyers/members", "members", mentions=[USERS[0]]),
        ]
        yield from ({**one, "name": f"{one['name']} in {zone}", "node": node} for one in asked)
    yield question(EXPORT, "export of the cluster", node=0)
    batch = {"batch": [order(f"{user}-1", 2, user) for user in USERS]}
    sent = {"body": batch, "key": "key-of-backend", "mentions": ["accepted", "duplicate"]}
    yield question("POST /v1/batch", "batch of the cluster", node=1, **sent)
    route = "POST /v1/profiles/lookup?consistency=strong"
    yield question(route, "lookup after the batch", body=lookup, node=2)


def change(nodes: list[Node]) -> Iterator[str]:
    """The problems with the groups that the nodes hold, and with a move to a third replica."""
    groups = nodes[0].ok("GET /v1/cluster/layout")["current"]["groups"]
    for node in nodes:
        number = node.ok("GET /v1/cluster")["node"]
        names = [one["group"] for one in groups if number in one["voters"]]
        if held(node) != sorted(name for name in names if name.startswith("anchors")):
            yield f"node {number} holds {held(node)}, and the layout gives it {names}"
    before = nodes[0].ok(EXPORT)
    place(nodes, 3)
    for zone, node in zip(ZONES, nodes, strict=True):
        if node.ok(EXPORT) != before:
            yield f"the export in {zone} differs after a new layout"
    nodes[0].command("cluster", "compare")
