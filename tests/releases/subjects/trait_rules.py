"""Traits whose rules choose a value other than the newest."""

from collections.abc import Iterator

from answers import question
from messages import message, send
from node import Json, Node

EXPORTED = ['"level":"from-the-crm"']


def states(user: str, day: int, **traits: Json) -> Json:
    return message("identify", f"{user}-{day}", day, userId=user, traits=traits)


def write(node: Node, name: str) -> None:
    user = f"{name}-rita"
    first = states(user, 2, level="from-the-crm", first_campaign="spring")
    send(node, "key-of-crm", first, states(user, 3, level=""))
    send(node, "key-of-backend", states(user, 4, level="outranked", first_campaign="summer"))


def reads(name: str) -> Iterator[Json]:
    profile = f"GET /v1/profiles/user_id:{name}-rita"
    chosen = ['"level": "from-the-crm"', '"first_campaign": "spring"']
    yield question(f"{profile}?fields=traits", mentions=chosen)
    yield question(f"{profile}?fields=traits&verbose=true", mentions=["traitRules", "oldest"])
    yield question(f"{profile}/traits/level/history", mentions=["from-the-crm"])


def writes(name: str) -> Iterator[Json]:
    """The stored rollup still ranks its values."""
    user = f"{name}-rita"
    batch = [states(user, 5, level="outranked"), states(user, 1, first_campaign="winter")]
    sent = {"body": {"batch": batch}, "key": "key-of-backend"}
    yield question("POST /v1/batch", f"further traits of {user}", **sent)
    chosen = ['"level": "from-the-crm"', '"first_campaign": "winter"']
    route = f"GET /v1/profiles/user_id:{user}?fields=traits"
    yield question(route, f"{user} after these traits", mentions=chosen)
