"""The annotations of a new text and of a stored one. Only this customer consents to them."""

import json
from collections.abc import Iterator

from answers import derived, question
from messages import consent, login, send, track
from node import Json, Node, until

SOURCE = "model:stand-in"
EXPORTED = [SOURCE]


def chat(user: str, day: int) -> Json:
    said = {"conversation_id": f"{user}-{day}", "message_body": "Late again. I am done."}
    return track(f"{user}-chat-{day}", day, user, "Live Chat Message Sent", **said)


def write(node: Node, name: str) -> None:
    def wait_for(annotations: int) -> None:
        route = f"GET /v1/profiles/user_id:{user}/timeline"
        until("an annotation", lambda: json.dumps(node.ok(route)).count(SOURCE) == annotations)

    user = f"{name}-ines"
    granted = consent(f"{user}-consent", 1, user, "text_analysis", True)
    # The worker itself sends only the texts of the last seven days.
    send(node, "key-of-backend", login(user), granted, chat(user, 2), chat(user, 30))
    wait_for(1)
    node.ok("POST /v1/annotation/history", {})
    wait_for(2)
    until("the end of the history", lambda: not node.ok("GET /v1/annotation")["history"]["running"])


def reads(name: str) -> Iterator[Json]:
    profile = f"profiles/user_id:{name}-ines"
    yield question(f"GET /v1/{profile}/timeline", mentions=[SOURCE, "angry", "leaving"])
    yield question(f"GET /v1/{profile}/conversations", mentions=["inferred", "delivery"])
    yield derived(f"{profile}?fields=emotion,measures", mentions=["inferred", "angry"])


def writes(name: str) -> Iterator[Json]:
    """The worker goes on from its stored position."""
    user = f"{name}-ines"
    sent = {"body": {"batch": [chat(user, 31)]}, "key": "key-of-backend", "mentions": ["accepted"]}
    yield question("POST /v1/batch", f"a new text of {user}", **sent)
    latest = f"GET /v1/profiles/user_id:{user}/timeline?from=2026-05-31T00:00:00Z"
    yield question(latest, f"the new annotation of {user}", awaited=True, mentions=[SOURCE])
