"""Two runs of a snapshot. The second changes a value, empties a cell, and lacks a row."""

from collections.abc import Iterator

from answers import question
from node import Json, Node

EXPORTED = ["importSnapshot", "north-members", "south-members"]
TARGETS = ["Id=userId", "Plan=traits.plan", "Club=traits.club", "Newsletter=consent.newsletter"]
RUNS = [
    ["lia,silver,chess,yes", "lou,gold,rowing,no", "lev,gold,golf,yes"],
    ["lia,platinum,,yes", "lou,gold,rowing,no"],
]


def write(node: Node, name: str) -> None:
    flags = [f"--snapshot={name}-members", *(f"--map={target}" for target in TARGETS)]
    for rows in RUNS:
        lines = ["Id,Plan,Club,Newsletter", *(f"{name}-{row}" for row in rows)]
        (node.folder / "members.csv").write_text("\n".join(lines))
        node.command("import", "members.csv", *flags)


def reads(name: str) -> Iterator[Json]:
    yield question(f"GET /v1/profiles/user_id:{name}-lia", mentions=["platinum"])
    yield question(f"GET /v1/profiles/user_id:{name}-lou", mentions=['"granted": false'])
    yield question(f"GET /v1/profiles/user_id:{name}-lev", mentions=['"granted": true'])


def writes(name: str) -> Iterator[Json]:
    """The state with which the next run compares its file."""
    yield question(f"GET /v1/import-snapshots/{name}-members", mentions=["platinum", "golf"])
