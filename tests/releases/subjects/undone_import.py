"""Two runs of an import. One is taken back and leaves its refusal, and the replay undoes the other."""

from collections.abc import Iterator

from answers import gone, question
from messages import consent, login, order
from node import Json, Node

EXPORTED = ["north_leaflets", "south_leaflets"]


def run(name: str, number: int) -> str:
    """The id of a run has 12 hexadecimal digits."""
    return f"{name.encode().hex()[:10]:0<10}{number:02x}"


def lines(user: str) -> list[Json]:
    return [login(user), order(f"{user}-order", 2, user)]


def write(node: Node, name: str) -> None:
    uwe = f"{name}-uwe"
    refusal = consent(f"{uwe}-refusal", 3, uwe, f"{name}_leaflets", False)
    batches = [[*lines(f"{name}-una"), *lines(uwe), refusal], lines(f"{name}-udo")]
    for number, batch in enumerate(batches, 1):
        route = f"POST /v1/batch?import_run={run(name, number)}"
        if not node.ok(route, {"batch": batch}, "key-of-backend")["marked"]:
            raise RuntimeError(f"{route}: the messages have no mark")
    node.command("import", "--undo", run(name, 1))


def reads(name: str) -> Iterator[Json]:
    yield gone(f"{name}-una")
    kept = [f"{name}_leaflets", '"granted": false']
    yield question(f"GET /v1/profiles/user_id:{name}-uwe", mentions=kept)
    yield question(f"GET /v1/profiles/user_id:{name}-udo", mentions=["Order Completed"])


def writes(name: str) -> Iterator[Json]:
    """Deleted lines are no duplicates, and stored ones still have the mark of their run."""
    yield question(f"GET /v1/imports/{run(name, 1)}/refusals", mentions=[f"{name}_leaflets"])
    sent = {"body": {"batch": lines(f"{name}-una")}, "key": "key-of-backend"}
    yield question("POST /v1/batch", f"the lines of {name}-una", mentions=["accepted"], **sent)
    yield question(f"POST /v1/imports/{run(name, 2)}/undo", body={}, mentions=['"messages": 2'])
    yield gone(f"{name}-udo")
