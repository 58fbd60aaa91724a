"""Steps that name only their order or ticket. One arrives before its thing, and one has none."""

from collections.abc import Iterator

from answers import question
from messages import login, message, order, send, track
from node import Json, Node

EXPORTED = ["north-parcel", "south-parcel", "north-unplaced", "south-unplaced"]


def step(name: str, day: int, event: str, **properties: Json) -> Json:
    return message("track", name, day, event=event, properties=properties)


def write(node: Node, name: str) -> None:
    user = f"{name}-stan"
    placed, ticket = f"{user}-order", f"{user}-ticket"
    send(
        node,
        "key-of-backend",
        step(f"{user}-ships", 3, "Order Shipped", order_id=placed, tracking_number=f"{name}-parcel"),
        login(user),
        order(placed, 2, user),
        step(f"{user}-refund", 4, "Order Refunded", order_id=placed, total=9.9, currency="EUR"),
        track(ticket, 5, user, "Ticket Opened", ticket_id=ticket, subject="A bent pole"),
        step(f"{user}-solved", 6, "Ticket Solved", ticket_id=ticket),
        step(f"{user}-early", 8, "Order Cancelled", order_id=f"{name}-unplaced"),
    )


def reads(name: str) -> Iterator[Json]:
    profile = f"GET /v1/profiles/user_id:{name}-stan"
    yield question(profile, mentions=["49.9"])
    yield question(f"{profile}/orders", mentions=[f"{name}-parcel", "9.9"])
    yield question(f"{profile}/matters", mentions=["A bent pole", "2026-05-06"])


def writes(name: str) -> Iterator[Json]:
    """A stored step reaches the customer who places its order later."""
    user = f"{name}-stan"
    sent = {"body": {"batch": [order(f"{name}-unplaced", 7, user)]}, "key": "key-of-backend"}
    yield question("POST /v1/batch", f"the late order of {user}", **sent)
    route = f"GET /v1/profiles/user_id:{user}/orders"
    yield question(route, f"{user} after the late order", mentions=["cancelled"])
