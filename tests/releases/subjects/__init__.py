"""The subjects of a sample that are written twice, each time for customers of their own.

The first time, the node applies the writes. The second time, they stay in the logs, and a backup
has them after its base. Each module has:

- `write(node, name)`, whose customers have names that begin with `name`;
- `reads(name)`, the questions whose answers also survive an export;
- `writes(name)`, the questions that change the data, or that only the original node can answer;
- `EXPORTED`, the words by which an export shows the subject.
"""

from collections.abc import Iterator

from node import Json, Node

from subjects import (
    accounts,
    annotator,
    computed,
    connectors,
    list_snapshot,
    opt_outs,
    steps,
    trait_rules,
    undone_import,
)

APPLIED, UNAPPLIED = NAMES = ["north", "south"]
MODULES = [
    accounts,
    annotator,
    computed,
    connectors,
    list_snapshot,
    opt_outs,
    steps,
    trait_rules,
    undone_import,
]
EXPORTED = [word for module in MODULES for word in module.EXPORTED]


def write(node: Node, name: str) -> None:
    for module in MODULES:
        module.write(node, name)


def reads(names: list[str] = NAMES) -> Iterator[Json]:
    for name in names:
        for module in MODULES:
            yield from module.reads(name)


def writes() -> Iterator[Json]:
    for name in NAMES:
        for module in MODULES:
            yield from module.writes(name)


def earlier_point() -> Iterator[Json]:
    for one in reads([APPLIED]):
        yield {**one, "name": f"{one['name']} at the earlier point"}


def after_import() -> Iterator[Json]:
    """An export has no definitions of computed traits, so they are stated again."""
    for name in NAMES:
        yield from computed.definitions(name)
    yield from reads()
