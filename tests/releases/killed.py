"""Three nodes under a layout that are killed during writes, and the check that nothing is lost.

Usage: killed.py PROGRAM NAME

This adds such clusters to the sample of a release, with the messages that they have acknowledged.
"""

import http.client
import itertools
import json
import sys
import tempfile
from collections.abc import Iterator
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

import layout
from messages import consent, message
from node import HERE, Json, Node, archive, until

# With two replicas, no node has all groups. With three, one node is behind in each.
REPLICAS = [2, 3]
ACKNOWLEDGED = "acknowledged.json"
# The customers that are acknowledged before the first kill, and between it and the others.
CUSTOMERS = 30


def visit(user: str) -> list[Json]:
    """A page in a browser, a login there, and an opt-out: two anchors, mostly in two groups."""
    browser = f"browser-of-{user}"
    return [
        message("page", f"{user}-page", 1, anonymousId=browser, name="Home"),
        message("identify", f"{user}-login", 2, anonymousId=browser, userId=user),
        consent(f"{user}-opt-out", 3, user, "ads", False),
    ]


def write(program: Path, folder: Path, replicas: int) -> None:
    """Leaves a killed cluster in a folder. The first node dies before the others."""
    users: list[str] = []
    positions: list[str] = []

    def send_until_killed(node: Node, name: str) -> None:
        for number in itertools.count():
            user = f"{name}-{number}"
            try:
                status, report = node.request(
                    "POST /v1/batch", {"batch": visit(user)}, "key-of-backend"
                )
            except (OSError, http.client.HTTPException):
                return
            if status == 200 and all(one["verdict"] == "accepted" for one in report["verdicts"]):
                users.append(user)
                positions.append(report["position"])

    layout.configure(folder, "[ingest]\nwait_ms_max = 500\n")
    with ThreadPoolExecutor(6) as pool, layout.running(program, folder, layout.RECORDED) as nodes:
        layout.form(nodes)
        layout.place(nodes, replicas)
        cursor = nodes[1].ok("GET /v1/changes")["cursor"]
        for number, node in enumerate(nodes * 2):
            pool.submit(send_until_killed, node, f"writer{number}")
        until("writes", lambda: len(users) >= CUSTOMERS)
        nodes[0].process.kill()
        # With two replicas, two of the groups have no majority any more.
        goal = len(users) + (CUSTOMERS if replicas == 3 else 0)
        until("writes without a node", lambda: len(users) >= goal)
        for node in nodes:
            node.process.kill()
    acknowledged = {"users": users, "position": positions[-1], "cursor": cursor}
    (folder / ACKNOWLEDGED).write_text(json.dumps(acknowledged))


def losses(node: Node, folder: Path) -> Iterator[str]:
    """The acknowledged writes that a node lacks or has twice."""
    users = json.loads((folder / ACKNOWLEDGED).read_text())["users"]
    lines = node.ok(layout.EXPORT)
    stored = [line["interaction"]["messageId"] for line in lines if "interaction" in line]
    for user in users:
        for one in visit(user):
            if (count := stored.count(one["messageId"])) != 1:
                yield f"{one['messageId']} is stored {count} times"
        _, profile = node.request(f"GET /v1/profiles/anonymous_id:browser-of-{user}")
        consents = [(one["purpose"], one["granted"]) for one in profile.get("consents", [])]
        if consents != [("ads", False)]:
            yield f"the browser of {user} does not lead to the opt-out: {profile}"


def main(program: Path, name: str) -> None:
    for replicas in REPLICAS:
        path = HERE / name / f"killed-{replicas}.tar.gz"
        if path.exists():
            sys.exit(f"cannot record: {path} exists, and a sample never changes")
        with tempfile.TemporaryDirectory() as folder:
            write(program, Path(folder), replicas)
            archive(Path(folder), [*layout.FILES, ACKNOWLEDGED], path)


if __name__ == "__main__":
    if len(sys.argv) != 3:
        sys.exit(__doc__)
    main(Path(sys.argv[1]), sys.argv[2])
