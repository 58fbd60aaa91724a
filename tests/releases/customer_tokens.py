"""Tokens for one customer. The store has nothing of them, so a sample keeps the tokens themselves."""

from collections.abc import Iterator

from answers import question
from node import Json, Node

CUSTOMER = "user_id:emil"


def issue(node: Node) -> Json:
    """They live for an hour, so the node needs the clock of the replays."""

    def token(parent: str, *scopes: str) -> str:
        request = {"customer": CUSTOMER, "scopes": scopes, "seconds": 3600}
        return node.ok("POST /v1/customer-tokens", request, f"token-of-{parent}")["token"]

    return {
        "writer": token("agent", "profiles:read", "ingest"),
        "masked": token("masked", "profiles:masked"),
    }


def questions(tokens: Json) -> Iterator[Json]:
    def asked(route: str, holder: str, word: str, **more: Json) -> Json:
        name = f"{route} as the customer: {holder}"
        return question(route, name, key=tokens[holder], mentions=[word], **more)

    own = "GET /v1/profiles/me?fields=identifiers,preferences"
    yield asked(own, "writer", "emil@example.com")
    yield asked(own, "masked", "e***@example.com")
    yield asked("GET /v1/profiles/me/timeline", "writer", "Order Completed")
    yield asked("GET /v1/profiles/user_id:ada", "writer", "forbidden")
    stated = {"body": {"value": "green"}, "ignored": ["messageId"]}
    yield asked("PUT /v1/profiles/me/preferences/tea", "writer", "effective", **stated)
    yield asked("PUT /v1/profiles/me/preferences/tea", "masked", "forbidden", **stated)
