"""Checks what a conversion owes old data under the new defaults, on a sample of its own.

Usage: owed.py PROGRAM             converts the sample, imports its export, and checks both
       owed.py --record PROGRAM    records the sample with the program of 0.3.0
"""

import json
import shutil
import sys
import tempfile
from collections import Counter
from collections.abc import Iterator
from pathlib import Path

from answers import is_complete
from messages import consent, login, message, send
from node import HERE, Json, Node, archive, extract, until
from unapplied import hold_back_state

SAMPLE = HERE / "owed/sample.tar.gz"
RECORDED_AT = "2026-05-20T12:00:00Z"
# After a longer pause, a node would delay its triggers until it accepts its clock.
CLOCK = "2026-05-20T13:00:00Z"
PURPOSE = "email_marketing"
CONFIG = """
data_dir = "data"
anchors_groups = 2

[[workspace]]
name = "shop"
secret = "00112233445566778899aabbccddeeff00112233445566778899aabbccddeeff"
identity_rules = "identity.toml"
write_key = [
    { name = "web", key = "key-of-web", trust = "public" },
    { name = "backend", key = "key-of-backend", trust = "server" },
]

[[workspace.token]]
name = "admin"
token = "token-of-admin"
scopes = ["ingest", "profiles:read", "export", "restore", "admin", "erase", "keys:admin"]

[[workspace.token]]
name = "desk"
token = "token-of-desk"
scopes = ["profiles:read"]
"""
# More than one page of the customers of an address.
CROWD = [f"crowd-{number}" for number in range(40)]
# With several homes, either login of one has given the profile its id.
HOMES = ["a", "b", "c", "d"]
OFFICE_OPT_OUT = {
    "messageId": "office-out",
    "type": "track",
    "event": "Consent Updated",
    "channel": "email",
    "time": "2026-05-04T10:00:00.000Z",
    "identifiers": ["email:office@example.com"],
    "properties": {"purpose": PURPOSE, "granted": False},
    "source": "backend",
    "trust": "server",
}


def gold(user: str, day: int = 2, tier: str = "gold", **traits: Json) -> list[Json]:
    """A customer with a tier and a grant."""
    traits = {"tier": tier, **traits}
    identify = message("identify", f"{user}-tier", day, userId=user, traits=traits)
    return [identify, consent(f"{user}-grant", 2, user, PURPOSE, True)]


def write_customers(node: Node) -> None:
    for year, user in enumerate(CROWD, 1950):
        traits = {"email": "office@example.com", "birthday": f"{year}-01-{year % 20 + 2:02}"}
        send(node, "key-of-backend", *gold(user, **traits))
    for home in HOMES:
        # Algorithm 1 gives a login without a name to one of two people at a mailbox.
        flat = f"flat-{home}@example.com"
        for name in ["Ida", "Ole"]:
            user = f"{home}-{name.lower()}"
            grant = consent(f"{user}-sms", 1, user, "sms", True)
            send(node, "key-of-backend", login(user, firstName=name, email=flat), grant)
        stop = consent(f"{home}-stop", 5, f"{home}-nameless", "sms", False)
        send(node, "key-of-backend", *gold(f"{home}-nameless", email=flat), stop)
        # It takes a mistyped name for another person.
        own = f"kat-{home}@example.com"
        send(node, "key-of-backend", *gold(f"{home}-kat", firstName="Katharina", email=own))
        slip = gold(f"{home}-slip", 3, "silver", firstName="Kathraina", email=own)
        send(node, "key-of-backend", *slip)
    send(node, "key-of-backend", *gold("stays"), *gold("paula"), login("rolf"), login("zoe"))
    page_out = {**consent("paula-out", 5, "paula", PURPOSE, False), "anonymousId": "tab"}
    page_in = {**consent("rolf-in", 5, "rolf", PURPOSE, True), "anonymousId": "stranger"}
    send(node, "key-of-backend", message("page", "seen", 1, anonymousId="stranger"))
    send(node, "key-of-web", page_out, page_in)


def connector_lines() -> Iterator[Json]:
    """Messages as the presets of 0.3.0 stored them."""

    def line(name: str, vendor_id: str, *more: str, **members: Json) -> Json:
        return {
            "messageId": name,
            "type": "track" if "event" in members else "identify",
            "channel": "server",
            "time": "2026-05-03T10:00:00.000Z",
            "identifiers": [*more, f"vendor_id:{vendor_id}"],
            "context": {"externalIds": [{"type": "vendor_id", "id": vendor_id}]},
            "source": name.split(":")[0],
            "trust": "server",
            **members,
        }

    rolf = "email:rolf@example.com"
    yield line("chat:customer:1", "chatwoot:1", rolf, traits={"email": "rolf@example.com"})
    refund = {"order_id": "#1", "refund_id": "part", "refund_amount": 5, "products": []}
    noted = {**refund, "currency": "EUR", "reason": "a cheat"}
    yield line("store:refund:1:5", "shopify:1", rolf, event="Order Refunded", properties=noted)
    yield line("desk:customer:1", "zendesk:1", rolf, traits={"email": "rolf@example.com"})
    private = {"ticket_id": "7", "subject": "Watch this fraud", "from": "agent"}
    yield line("desk:1", "zendesk:1", event="Ticket Opened", properties=private)


def transitions(node: Node, cursor: str) -> Json:
    """The transitions after a cursor, once the segments have followed all changes."""
    route = "GET /v1/segments?consistency=strong"
    until("built segments", lambda: is_complete(*node.request(route)))
    return node.ok(f"GET /v1/segments/changes?cursor={cursor}&segment=gold&limit=1000")


def profile(node: Node, user: str) -> Json:
    return node.ok(f"GET /v1/profiles/user_id:{user}")


def granted(node: Node, users: list[str], purpose: str) -> list[str]:
    def has_granted(user: str) -> bool:
        consents = profile(node, user)["consents"]
        return any(one["purpose"] == purpose and one["granted"] for one in consents)

    return [user for user in users if has_granted(user)]


def record(program: Path, folder: Path) -> None:
    (folder / "acquaint.toml").write_text(CONFIG)
    (folder / "identity.toml").write_text("algorithm = 1\n")
    node = Node(program, folder)
    with node.running(RECORDED_AT):
        # The messages are older than the clock, and fire only with `backfill`.
        trigger = {"purpose": PURPOSE, "backfill": True}
        condition = {"trait": "tier", "is": "gold"}
        node.ok("PUT /v1/segments/gold", {"when": condition, "trigger": trigger})
        transitions(node, "start")
        write_customers(node)
        node.ok("POST /v1/batch", {"batch": [{"interaction": one} for one in connector_lines()]})
        node.settle()
        users = [*CROWD, "stays", "paula"]
        users += [f"{home}-{name}" for home in HOMES for name in ["nameless", "kat"]]
        ids = {user: profile(node, user)["id"] for user in users}

        def have_fired() -> bool:
            fired = {one["profileId"] for one in transitions(node, "start")["changes"] if one["fired"]}
            return fired == set(ids.values())

        until("an entry of each", have_fired)
        # As a line of an export, this opt-out gets no copies.
        node.ok("POST /v1/batch", {"batch": [{"interaction": OFFICE_OPT_OUT}]})
        node.settle()
        people = [f"{home}-{name}" for home in HOMES for name in ["ida", "ole"]]
        refusing = sorted(set(people) - set(granted(node, people, "sms")))
        for _ in range(2):
            printed = node.command("key", "rotate", "desk", "--overlap", "0s")
        secret = next(word for word in printed.split() if word.startswith("acqt_"))
        cursor = transitions(node, "start")["cursor"]
        facts = {"ids": ids, "refusing": refusing, "secret": secret, "cursor": cursor}
        (folder / "recorded.json").write_text(json.dumps(facts))
        assert granted(node, CROWD, PURPOSE) == CROWD and len(refusing) == len(HOMES), facts
        node.command("export", "--output", "export.ndjson")
    with node.running("2026-05-20T12:30:00Z", "--set", "experience.enabled=false"):
        # No evaluator sees this customer, and the sample has her only as log entries.
        send(node, "key-of-backend", *gold("late"))
        # The node is killed while this erasure is pending.
        receipt = node.ok("PUT /v1/erasures/ticket", {"keys": ["user_id:zoe"], "mode": "suppress"})
        assert receipt["status"] == "pending", receipt
    hold_back_state(folder / "data", is_behind=True)
    SAMPLE.parent.mkdir(exist_ok=True)
    names = ["acquaint.toml", "data", "export.ndjson", "recorded.json"]
    archive(folder, names, SAMPLE)


def check_messages(node: Node) -> None:
    """What holds after a conversion, and after the import of the export."""
    assert granted(node, [*CROWD, "stays", "paula", "rolf"], PURPOSE) == ["stays"]
    lines = [line["interaction"] for line in node.ok("GET /v1/export") if "interaction" in line]
    by_id = {line["messageId"]: line for line in lines}
    assert by_id["chat:customer:1"]["context"]["typedByVisitor"] is True
    assert "typedByVisitor" not in by_id["desk:customer:1"]["context"]
    assert by_id["store:refund:1:5"]["properties"]["internal_reason"] == "a cheat"
    assert profile(node, CROWD[0])["seen"]["interactions"] == 2
    route = "GET /v1/profiles/user_id:rolf/timeline"
    request = {"customer": "user_id:rolf", "scopes": ["profiles:read"]}
    token = node.ok("POST /v1/customer-tokens", request)["token"]
    for words in ["a cheat", "this fraud"]:
        assert words in json.dumps(node.ok(route)), words
        assert words not in json.dumps(node.ok(route, key=token)), words


def check_triggers(node: Node, recorded: Json) -> None:
    ids = recorded["ids"]
    changed = [user for user in ids if profile(node, user)["id"] != ids[user]]
    assert {user.split("-")[1] for user in changed} == {"nameless", "kat"}, changed
    # A login without a name that has kept the id of its profile is still in the audience.
    leaving = {*CROWD, "paula", *changed, *(f"{home}-kat" for home in HOMES)}
    owed = Counter((ids[user], "exited") for user in leaving)

    def fired() -> Counter[tuple[str, str]]:
        changes = transitions(node, recorded["cursor"])["changes"]
        return Counter((one["profileId"], one["kind"]) for one in changes if one["fired"])

    until("every exit", lambda: fired().total() >= owed.total())
    assert fired() == owed, (fired() - owed, owed - fired())
    changes = transitions(node, recorded["cursor"])["changes"]
    late_id = profile(node, "late")["id"]
    late = [one for one in changes if one.get("profileId") == late_id]
    assert [(one["kind"], one["fired"]) for one in late] == [("entered", False)], late


def check_report(node: Node, recorded: Json) -> None:
    folder = node.folder / "data/conversion-report"
    lines = [line.split("\t") for line in (folder / "profiles.tsv").read_text().splitlines()[1:]]
    counts = Counter(kind for _, kind, _, _ in lines)
    assert counts["grant_ended"] >= len(CROWD) + 1 and counts["grant_of_browser"] == 1, counts
    assert counts["regrouped"] >= 2 * len(HOMES) and counts["claims_left_out"] >= 1, counts
    assert ["shop", "grant_ended", recorded["ids"]["paula"], PURPOSE] in lines
    report = (folder / "report.txt").read_text()
    for kind, count in counts.items():
        assert f": {count} ({kind})" in report, report
    assert "Erasures that still remove or search messages: 1" in report, report


def check(program: Path, folder: Path) -> None:
    extract(SAMPLE, folder)
    (folder / "identity.toml").write_text("")
    recorded = json.loads((folder / "recorded.json").read_text())
    node = Node(program, folder)
    with node.running(CLOCK):
        check_messages(node)
        assert granted(node, recorded["refusing"], "sms") == []
        check_triggers(node, recorded)
        check_report(node, recorded)
        route = "GET /v1/profiles/user_id:rolf"
        secrets = ["token-of-desk", recorded["secret"]]
        assert [node.request(route, key=secret)[0] for secret in secrets] == [401, 200]
        until("the erasure", lambda: node.ok("GET /v1/erasures/ticket")["status"] != "pending")
        assert "zoe" not in node.command("export")
    shutil.rmtree(folder / "data")
    with node.running(CLOCK):
        node.command("import", "export.ndjson")
        node.settle()
        check_messages(node)
    print("the conversion gives old data what it owes")


if __name__ == "__main__":
    with tempfile.TemporaryDirectory() as scratch:
        match sys.argv[1:]:
            case ["--record", program]:
                record(Path(program), Path(scratch))
            case [program]:
                check(Path(program), Path(scratch))
            case _:
                sys.exit(__doc__)
