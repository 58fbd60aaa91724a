"""Opt-outs by a shared address, before and after its customers, and the statements of pages."""

from collections.abc import Iterator

from answers import question
from messages import consent, login, message, send
from node import Json, Node

EXPORTED = ["north-early@example.com", "south-late@example.com", "north-claimant"]
PURPOSE = "email_marketing"
USERS = ["early-ida", "early-ole", "late-ida", "late-ole", "paula", "rolf"]


def decision(name: str, day: int, granted: bool, **members: Json) -> Json:
    stated = {"event": "Consent Updated", "properties": {"purpose": PURPOSE, "granted": granted}}
    return message("track", name, day, **stated, **members)


def opt_out(home: str) -> Json:
    context = {"traits": {"email": f"{home}@example.com"}}
    return decision(f"{home}-out", 4, False, anonymousId=f"{home}-mailer", context=context)


def couple(home: str) -> Iterator[Json]:
    for first_name in ["Ida", "Ole"]:
        user = f"{home}-{first_name.lower()}"
        yield login(user, firstName=first_name, email=f"{home}@example.com")
        yield consent(f"{user}-grant", 2, user, PURPOSE, True)


def write(node: Node, name: str) -> None:
    early, late, paula, rolf = (f"{name}-{one}" for one in ["early", "late", "paula", "rolf"])
    send(node, "key-of-backend", opt_out(early))
    send(node, "key-of-backend", *couple(early), *couple(late), login(paula), login(rolf))
    send(node, "key-of-backend", opt_out(late), consent(f"{paula}-in", 2, paula, PURPOSE, True))
    send(
        node,
        "key-of-web",
        decision(f"{paula}-out", 5, False, userId=paula, anonymousId=f"{paula}-tab"),
        decision(f"{rolf}-in", 5, True, userId=rolf, anonymousId=f"{name}-claimant"),
    )


def reads(name: str) -> Iterator[Json]:
    for user in USERS:
        yield question(f"GET /v1/profiles/user_id:{name}-{user}/preferences")


def writes(name: str) -> Iterator[Json]:
    yield question(f"GET /v1/profiles/user_id:{name}-late-ida/timeline", mentions=[PURPOSE])
    claimant = f"GET /v1/profiles/anonymous_id:{name}-claimant"
    yield question(claimant, mentions=['"link": "claimed"'])
    yield question(f"{claimant}?proof=true", mentions=["ownMessagesOnly"])
