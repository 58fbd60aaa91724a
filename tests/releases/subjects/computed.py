"""Computed traits of events and of orders, and a segment that reads one."""

from collections.abc import Iterator

from answers import derived, question
from messages import login, order, send, track
from node import Json, Node

EXPORTED = ["north-tents", "south-tents"]


def definitions(name: str) -> Iterator[Json]:
    viewed = {"of": {"did": "Product Viewed", "within": "90d"}, "property": "category"}
    orders = {"did": "Order Completed", "where": {"currency": "EUR"}}
    traits = {
        "top": {**viewed, "op": "most_frequent", "says": "Top category", "context": True},
        "recent": {**viewed, "op": "recent", "limit": 2},
        "spent": {"of": orders, "op": "sum", "property": "revenue"},
    }
    for trait, definition in traits.items():
        yield question(f"PUT /v1/computed-traits/{name}_{trait}", body=definition)


def view(user: str, day: int, category: str) -> Json:
    return track(f"{user}-view-{day}", day, user, "Product Viewed", category=category)


def write(node: Node, name: str) -> None:
    user, tents = f"{name}-cora", f"{name}-tents"
    views = [view(user, day, one) for day, one in enumerate([tents, tents, "maps", "stoves"], 2)]
    orders = [order(f"{user}-order-{day}", day, user) for day in [6, 7]]
    send(node, "key-of-backend", login(user), *views, *orders)
    for one in definitions(name):
        node.ok(one["route"], one["body"])
    node.ok(f"PUT /v1/segments/{name}_campers", {"when": {"computed": f"{name}_top", "is": tents}})


def reads(name: str) -> Iterator[Json]:
    values = [f'"{name}_top": "{name}-tents"', '["stoves", "maps"]', f'"{name}_spent": 99.8']
    yield question(f"GET /v1/profiles/user_id:{name}-cora?fields=computed", mentions=values)
    yield question(f"GET /v1/computed-traits/{name}_top", mentions=["most_frequent"])


def writes(name: str) -> Iterator[Json]:
    user = f"{name}-cora"
    yield derived(f"segments/{name}_campers/members", mentions=[user])
    sent = {"body": {"batch": [view(user, 8, "maps")]}, "key": "key-of-backend"}
    yield question("POST /v1/batch", f"a further view of {user}", **sent)
    route = f"GET /v1/profiles/user_id:{user}?fields=computed"
    yield question(route, f"{user} after the view", mentions=[f'"{name}_top": "maps"'])
