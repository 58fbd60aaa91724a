"""The messages of a sample, and the requests that store them."""

from node import Json, Node, rpc

SIGNED = {"author": "ops", "reason": "a sample"}


def message(kind: str, name: str, day: int, /, **members: Json) -> Json:
    return {"type": kind, "messageId": name, "timestamp": f"2026-05-{day:02}T10:00:00Z", **members}


def track(name: str, day: int, user: str, event: str, **properties: Json) -> Json:
    return message("track", name, day, userId=user, event=event, properties=properties)


def consent(name: str, day: int, user: str, purpose: str, granted: bool, **more: Json) -> Json:
    return track(name, day, user, "Consent Updated", purpose=purpose, granted=granted, **more)


def order(name: str, day: int, user: str, **more: Json) -> Json:
    return track(
        name, day, user, "Order Completed", order_id=name, revenue=49.9, currency="EUR", **more
    )


def person(name: str, **traits: Json) -> Json:
    return {"firstName": name.title(), "email": f"{name}@example.com", **traits}


def login(name: str, **traits: Json) -> Json:
    return message("identify", name, 1, userId=name, traits=person(name, **traits))


def send(node: Node, key: str, *messages: Json) -> str:
    report = node.ok("POST /v1/batch", {"batch": messages}, key)
    if any(one["verdict"] != "accepted" or "detail" in one for one in report["verdicts"]):
        raise RuntimeError(report)
    return report["position"]


def tool(node: Node, name: str, key: str = "token-of-agent", **arguments: Json) -> None:
    result = node.ok("POST /mcp", rpc("tools/call", name=name, arguments=arguments), key)["result"]
    if result["isError"]:
        raise RuntimeError(result)


def fact(node: Node, kind: str, **members: str) -> str:
    return node.ok("POST /v1/facts", {"kind": kind, **members, **SIGNED})["id"]
