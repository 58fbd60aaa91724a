"""Questions, their answers in a form that two runs share, and differences from recorded ones."""

import json
import re
import tomllib
from collections.abc import Iterator

from node import ADMIN, Json, Node, until

# The clock of a node that answers. All data of a sample is older.
CLOCK = "2026-06-02T12:00:00Z"
TIME_OF_THE_RUN = re.compile(r"2026-06-02T12:[\d:.]+Z")
# Members that must be present, with any value.
OPAQUE = {"asOf", "cursor", "lastUsed", "next", "position", "requestId", "storedBytes", "tokens"}
WORDING = {"advice", "detail", "question", "summary"}
ANY = "<any>"
ABSENT = "<absent>"


def question(route: str, name: str = "", **more: Json) -> Json:
    """`ignored` names members with any value, and `mentions` words that the body must contain.

    A read with `derived` waits for the background work behind it, and one with `awaited` for its
    words.
    """
    return {"name": name or route, "route": route, **more}


def derived(path: str, name: str = "", **more: Json) -> Json:
    route = f"GET /v1/{path}{'&' if '?' in path else '?'}consistency=strong"
    return question(route, name, derived=True, **more)


def gone(user: str, name: str = "") -> Json:
    route = f"GET /v1/profiles/email:{user}@example.com"
    return question(route, name, mentions=["profile_not_found"])


def ask(node: Node, question: Json) -> Json:
    def mentions(body: Json) -> dict[str, bool]:
        return {word: word in json.dumps(body) for word in question["mentions"]}

    route = question["route"]
    key = question.get("key", ADMIN)
    request = (route, question.get("body"), key, question.get("headers"))
    if question.get("derived"):
        until(f"a complete answer to {route}", lambda: is_complete(*node.request(*request)))
    if question.get("awaited"):
        until(f"the words of {route}", lambda: all(mentions(node.request(*request)[1]).values()))
    status, body = node.request(*request)
    answer = {"status": status}
    if "mentions" in question:
        answer["mentions"] = mentions(body)
    if route.startswith("GET /v1/export") and status == 200:
        body = by_name(body)
    if not route.startswith("GET"):
        node.settle()
    return {**answer, "body": stable(body, OPAQUE | WORDING | set(question.get("ignored", [])))}


def is_complete(status: int, body: Json) -> bool:
    """Whether the background work behind a read has ended."""
    if status == 503 or '"building"' in json.dumps(body):
        return False
    # Without a scrub, the step `files` of a receipt stays open.
    steps = [one[step] for one in body.get("erasures", []) for step in ["answers", "backups"]]
    return all("done" in step for step in steps)


def wait_for_sweeps(node: Node) -> None:
    """Waits until the stored interactions of every workspace are read by the present rules."""
    node.settle()
    config = tomllib.loads((node.folder / "acquaint.toml").read_text())
    keys = [workspace["token"][0]["token"] for workspace in config["workspace"]]

    def is_swept(key: str) -> bool:
        status, body = node.request("GET /v1/measures/orders?consistency=strong", key=key)
        return status == 200 and is_complete(status, body)

    until("the end of the sweeps", lambda: all(map(is_swept, keys)))


def by_name(export: list[Json]) -> Json:
    """The lines of an export by id, so that one difference does not shift the others."""
    lines = {}
    for line in export:
        kind = next(name for name in line if name != "withheld")
        name = f"{kind} {line[kind].get('messageId') or line[kind].get('id')}"
        while name in lines:
            name += "+"
        lines[name] = line
    return {"lines": len(export), **lines}


def stable(value: Json, ignored: set[str]) -> Json:
    if isinstance(value, dict):
        # The message beside a code is for people.
        here = ignored | {"message"} if "code" in value else ignored
        return {name: ANY if name in here else stable(one, ignored) for name, one in value.items()}
    if isinstance(value, list):
        return [stable(item, ignored) for item in value]
    return TIME_OF_THE_RUN.sub("<now>", value) if isinstance(value, str) else value


def differences(was: Json, now: Json, at: str = "") -> Iterator[Json]:
    """The places at which `now` does not keep `was`. An added member is no difference.

    For a list of another length, `was` has the items that are gone, and `now` the new ones.
    """
    if isinstance(was, dict) and isinstance(now, dict):
        for name, value in was.items():
            yield from differences(value, now.get(name, ABSENT), f"{at}/{name}")
    elif isinstance(was, list) and isinstance(now, list):
        if len(was) == len(now):
            for number, item in enumerate(was):
                yield from differences(item, now[number], f"{at}/{number}")
            return
        gone, new = [], list(now)
        for item in was:
            kept = next((number for number, one in enumerate(new) if keeps(item, one)), None)
            if kept is None:
                gone.append(item)
            else:
                del new[kept]
        yield {"at": at, "was": gone, "now": new}
    elif was != now or isinstance(was, bool) != isinstance(now, bool):
        yield {"at": at, "was": was, "now": now}


def keeps(was: Json, now: Json) -> bool:
    return next(differences(was, now), None) is None


def unexplained(found: list[Json], corrections: list[Json]) -> Iterator[str]:
    """The differences without a correction, and the corrections without a difference or reason."""
    left = list(found)
    for correction in corrections:
        if not correction["reason"].strip():
            yield f"correction without a reason: {json.dumps(correction)}"
        for answer in correction["answers"]:
            expected = {
                "answer": answer,
                **{name: correction[name] for name in ["at", "was", "now"]},
            }
            others = [one for one in left if not keeps(expected, one)]
            if len(others) == len(left):
                yield f"correction that does not hold: {json.dumps(expected)}"
            left = others
    entries: dict[str, Json] = {}
    for one in left:
        change = {name: one[name] for name in ["at", "was", "now"]}
        entry = entries.setdefault(json.dumps(change), {"reason": "", "answers": [], **change})
        entry["answers"].append(one["answer"])
    yield from map(json.dumps, entries.values())
