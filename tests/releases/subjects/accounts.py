"""A company with two members and a former one, and a household."""

from collections.abc import Iterator

from answers import derived, question
from messages import login, message, order, send, track
from node import Json, Node

EXPORTED = ["north-works", "south-home", "Account Removed User"]


def joins(user: str, day: int, account: str, **traits: Json) -> Json:
    return message(
        "group", f"{user}-{account}-{day}", day, userId=user, groupId=account, traits=traits
    )


def write(node: Node, name: str) -> None:
    ann, ben, cem = users = [f"{name}-{one}" for one in ["ann", "ben", "cem"]]
    works, home = f"{name}-works", f"{name}-home"
    send(
        node,
        "key-of-backend",
        *map(login, users),
        joins(ann, 2, works, name="Works", plan="free"),
        joins(ben, 3, works, plan=f"{name}-enterprise"),
        joins(cem, 4, works, seats=12),
        track(f"{cem}-leaves", 5, cem, "Account Removed User", group_id=works),
        joins(ann, 6, home, kind="household"),
        joins(cem, 6, home),
        track(f"{ben}-ticket", 7, ben, "Ticket Opened", ticket_id="T-9", subject="API outage"),
        order(f"{ben}-order", 8, ben),
    )
    node.ok(
        f"PUT /v1/segments/{name}_staff", {"when": {"group": "plan", "is": f"{name}-enterprise"}}
    )


def reads(name: str) -> Iterator[Json]:
    words = [f"{name}-enterprise", '"memberCount": 2', '"seats": 12', "API outage", "49.9"]
    yield derived(f"accounts/{name}-works", mentions=words)
    yield derived(f"accounts?q={name}&kind=household", mentions=[f"{name}-home"])
    both = [f"{name}-works", f"{name}-home", "API outage"]
    yield derived(f"profiles/user_id:{name}-ann?fields=accounts", mentions=both)


def writes(name: str) -> Iterator[Json]:
    yield derived(f"segments/{name}_staff/members", mentions=[f"{name}-ann", f"{name}-ben"])
    sent = {"body": {"batch": [joins(f"{name}-cem", 9, f"{name}-works")]}, "key": "key-of-backend"}
    yield question("POST /v1/batch", f"a member returns to {name}-works", **sent)
    three = ['"memberCount": 3']
    yield derived(f"accounts/{name}-works", f"{name}-works after the return", mentions=three)
