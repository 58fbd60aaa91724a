"""The writes that make the data of a sample, in three runs of a node."""

import hmac
import shutil
import threading
import time
from http.server import BaseHTTPRequestHandler, HTTPServer

import backup
import subjects
from answers import is_complete
from messages import SIGNED, consent, fact, login, message, order, person, send, tool, track
from node import Json, Node, free_address, until

PROOF_OF_ADA = hmac.new(b"identity-secret-of-the-sample-0001", b"ada", "sha256").hexdigest()
# Without this flag, the node of a replay sends nothing to the recorded address.
WEBHOOKS = ["--set", "changes.private_webhooks=true"]
CONTACTS = """Name,Email,Newsletter
Ida,ida@example.com,yes
Jon,jon@example.com,no
Cleo,cleo@example.com,yes
"""


def every_section(node: Node) -> None:
    cards = [{"type": "loyalty_id", "id": "card-kx"}, {"type": "crm_id", "id": "C-1"}]
    ada = login("ada", phone="(205) 522-8041", birthday="1985-03-04", city="Köln")
    mail = {"channel": "email", "traits": {"email": "ada@example.com"}}
    send(
        node,
        "key-of-backend",
        {**ada, "anonymousId": "ada-browser", "context": {"externalIds": cards}},
        consent("ada-consent", 2, "ada", "email_marketing", True),
        order("ada-order", 3, "ada", card="card-kx"),
        track("ada-refund", 4, "ada", "Order Refunded", total=10, currency="EUR"),
        track("ada-survey", 5, "ada", "Survey Answered", survey="nps", score=9),
        track("ada-chat", 6, "ada", "Chat Ended", text="The kettle leaks", sentiment=-0.4),
        message("group", "ada-group", 7, userId="ada", groupId="acme", traits={"plan": "gold"}),
        message("alias", "ada-alias", 8, userId="ada", previousId="ada-before"),
        message(
            "screen", "ada-app", 9, userId="ada", name="Home", context={"device": {"id": "d-1"}}
        ),
        message("track", "ada-mail", 9, anonymousId="reader", event="Email Opened", context=mail),
        # A rollup with an overflow row.
        login("max", **{f"note{number}": "long " * 100 for number in range(10)}),
    )
    proven = {"context": {"identityHash": PROOF_OF_ADA}}
    send(
        node,
        "key-of-web",
        message("page", "ada-page", 10, anonymousId="ada-browser", name="Product help"),
        order("ada-web-order", 3, "ada"),
        {**consent("ada-proven", 11, "ada", "sms", True), **proven},
        message("identify", "claim", 12, userId="ada", traits={"email": "max@example.com"}),
    )
    flawed = [{"type": "track", "event": "Lost"}, track("flawed", 2, "max", "Call", sentiment=5)]
    node.ok("POST /v1/batch", {"batch": flawed}, "key-of-backend")


def consents(node: Node, user: str) -> None:
    def one(number: int, day: int, purpose: str, granted: bool, **more: Json) -> Json:
        return consent(f"{user}-{number}", day, user, purpose, granted, **more)

    send(
        node,
        "key-of-backend",
        login(user),
        one(1, 2, "tie_grant_last", False),
        one(2, 2, "tie_grant_last", True),
        one(3, 2, "tie_refusal_last", True),
        one(4, 2, "tie_refusal_last", False),
        one(5, 3, "expired", True, expires_at="2026-05-20T00:00:00Z"),
        one(6, 3, "expiring", True, expires_at="2027-05-20T00:00:00Z"),
        one(7, 4, "email_marketing", True),
        one(8, 5, "email_marketing", False),
        one(9, 5, "newsletter", False),
        one(10, 5, "clamped", False),
        {**one(11, 4, "clamped", True), "timestamp": "2030-01-01T00:00:00Z"},
        one(12, 5, "late", False),
        {**one(13, 4, "late", True), "sentAt": "2026-05-04T10:00:10Z"},
    )
    send(node, "key-of-web", one(14, 6, "email_marketing", True))
    node.ok(f"PUT /v1/profiles/user_id:{user}/consents/calls", {"granted": False})


def preferences(node: Node, user: str) -> None:
    stated = [
        {"topic": "Contact Channel", "value": "phone"},
        {"topic": "contact_channel", "value": "chat"},
        {"topic": "hobby", "value": "chess", "several": True},
        {"topic": "hobby", "value": "rowing", "several": True},
        {"topic": "hobby", "value": "golf", "several": True},
        {"topic": "hobby", "value": "golf", "several": True, "removed": True},
        {"topic": "diet", "value": "vegan"},
        {"topic": "diet", "value": "no nuts", "several": True},
        {"topic": "size", "value": 42, "scope": "Shoes"},
        {"topic": "season", "value": "spring", "expires_at": "2026-05-20T00:00:00Z"},
        {"topic": "colour", "value": "green", "several": True},
    ]
    events = [
        track(f"{user}-{day}", day, user, "Preference Stated", **properties)
        for day, properties in enumerate(stated, 2)
    ]
    guess = track(f"{user}-guess", 2, user, "Preference Inferred", topic="tea", value="black")
    send(node, "key-of-backend", login(user), guess, *events)
    node.ok(f"DELETE /v1/profiles/user_id:{user}/preferences/colour")


def notes(node: Node, user: str) -> None:
    send(node, "key-of-backend", login(user, preferences={"size": "s"}))
    key, address = f"user_id:{user}", f"email:{user}@example.com"
    tool(node, "set_preference", customer=key, topic="size", value="m", stated=True)
    tool(node, "set_preference", customer=address, topic="Contact Channel", value="chat")
    for event, text in [("Promise Made", "a call about the lamp"), ("Order Completed", "a bulb")]:
        tool(
            node, "record_interaction", customer=key, event=event, channel="chat", text=text, id="1"
        )


def devices(node: Node) -> None:
    """A laptop that is handed on, a phone and an address of two, and a kiosk."""
    laptop = [
        message("identify", f"{name}-{day}", day, anonymousId="laptop", traits=person(name))
        for name, days in [("greta", [1, 2, 3]), ("hugo", [20, 21, 22])]
        for day in days
    ]
    views = [message("page", f"laptop-{day}", day, anonymousId="laptop") for day in [2, 21]]
    couple = [
        login(name, phone="+12055550123", email="home@example.com") for name in ["kim", "leo"]
    ]
    kiosk = [
        message("page", f"kiosk-{number}", 5, userId=f"visitor-{number}", anonymousId="kiosk")
        for number in range(12)
    ]
    call = message(
        "page", "call", 2, anonymousId="kim-tab", context={"traits": {"phone": "+12055550123"}}
    )
    tab = message("page", "kim-tab", 2, userId="kim", anonymousId="kim-tab")
    send(node, "key-of-backend", *laptop, *views, *couple, *kiosk, call, tab)
    greta = node.ok("GET /v1/profiles/email:greta@example.com")["id"]
    node.ok(f"PUT /v1/profiles/{greta}/consents/ads", {"granted": False})


def facts(node: Node) -> Json:
    send(node, "key-of-backend", *map(login, ["nia", "olga", "pia", "quinn", "rosa"]))
    send(node, "key-of-till", login("sam", preferences={"bag": "paper"}), order("sam-1", 2, "sam"))
    node.ok(f"DELETE /v1/facts/{fact(node, 'block', key='user_id:nia')}")
    return {
        "must_link": fact(node, "must_link", a="user_id:nia", b="email:jon@example.com"),
        "never_link": fact(node, "never_link", a="user_id:olga", b="email:olga@example.com"),
        "block": fact(node, "block", key="email:pia@example.com"),
        "split": fact(node, "split", key="email:quinn@example.com"),
        "revoke_message": fact(node, "revoke_message", key="user_id:rosa", message="rosa"),
        "revoke": fact(node, "revoke", source="till"),
    }


def imported(node: Node) -> None:
    (node.folder / "contacts.csv").write_text(CONTACTS)
    targets = ["Name=traits.firstName", "Email=traits.email", "Newsletter=consent.newsletter"]
    node.command("import", "contacts.csv", *(f"--map={target}" for target in targets))


def other_workspaces(node: Node) -> None:
    send(node, "key-of-outlet", order("outlet-1", 2, "ada"), login("bob"))
    note = {"event": "Order Completed", "channel": "chat", "text": "ordered by phone"}
    tool(node, "record_interaction", "token-of-outlet", customer="user_id:bob", **note)
    send(node, "key-of-market", order("market-1", 2, "ada"))
    send(node, "token-of-market", order("market-2", 2, "ada"))


def tokens(node: Node, name: str) -> Json:
    """A token before and after its rotation, and a revoked one."""
    reader = {"kind": "token", "scopes": ["profiles:read"]}
    secrets = {
        f"{name} replaced": node.ok("POST /v1/keys", {**reader, "name": name})["secret"],
        f"{name} valid": node.ok(f"POST /v1/keys/{name}", {"overlapSeconds": 0})["secret"],
        f"{name} revoked": node.ok("POST /v1/keys", {**reader, "name": f"{name}-2"})["secret"],
    }
    node.ok(f"DELETE /v1/keys/{name}-2")
    return secrets


def new_rules(node: Node) -> None:
    rules = (node.folder / "identity.toml").read_text()
    node.ok("POST /v1/identity/rules", {"rules": rules, **SIGNED})
    until("built rules", lambda: node.ok("GET /v1/identity/rules")["building"]["ready"])
    node.ok("POST /v1/identity/rules/2/switch")


def story(node: Node) -> None:
    """Orders, matters and conversations, which are also the input of measures."""
    kettle = {"name": "Kettle", "category": "kitchen", "price": 40, "quantity": 2}
    late = {"survey": "nps", "score": 3, "touchpoint": "delivery", "text": "A week late"}
    events: list[tuple[str, Json]] = [
        ("Order Completed", {"order_id": "A-17", "revenue": 80, "products": [kettle]}),
        ("Order Shipped", {"order_id": "A-17", "tracking_number": "JD0146", "carrier": "DHL"}),
        ("Booking Confirmed", {"order_id": "B-1", "fare": 120}),
        ("Order Cancelled", {"order_id": "B-1"}),
        ("Ticket Opened", {"ticket_id": "T-1", "topic": "delivery"}),
        ("Promise Made", {"what": "send a new lid", "due_at": "2026-05-20"}),
        ("Live Chat Message Sent", {"conversation_id": "c-1", "message_body": "Where is it?"}),
        ("Survey Answered", late),
    ]
    messages = [
        track(f"tess-{day}", day, "tess", event, currency="EUR", **properties)
        for day, (event, properties) in enumerate(events, 2)
    ]
    send(node, "key-of-backend", login("tess"), *messages)


def tier(node: Node, user: str, value: str) -> None:
    """A message of the present, whose transitions fire."""
    change = {"type": "identify", "userId": user, "traits": {"tier": value}}
    send(node, "key-of-backend", {**change, "messageId": f"{user}-{value}"})


def wait_for_transitions(node: Node, segment: str, count: int) -> Json:
    route = f"GET /v1/segments/changes?cursor=start&segment={segment}"
    until(f"{count} transitions of {segment}", lambda: len(node.ok(route)["changes"]) >= count)
    return node.ok(route)["cursor"]


def segments(node: Node, receiver: str) -> Json:
    """Members of a trait, of a window and of a stock segment, with entries and an exit."""
    gold = {"when": {"trait": "tier", "is": "gold"}, "trigger": {"once": True}}
    node.ok("PUT /v1/segments/gold", {**gold, "says": "Gold customers"})
    node.ok("PUT /v1/segments/buyers", {"when": {"did": "Order Completed", "within": "90d"}})
    node.ok("PUT /v1/segments/promise_overdue", {"enabled": True})
    stages = [{"name": "visitor", "when": {"seen": True}}]
    stages += [{"name": "buyer", "when": {"did": "Order Completed"}}]
    node.ok("PUT /v1/experience/settings", {"stage": stages})
    node.ok("POST /v1/webhooks", {"url": receiver, "segments": ["gold"]})
    until("built segments", lambda: is_complete(*node.request("GET /v1/segments")))
    for count, user in enumerate(["tess", "cleo", "ulla", "zoe"], 1):
        tier(node, user, "gold")
        cursor = wait_for_transitions(node, "gold", count)
    tier(node, "cleo", "silver")
    wait_for_transitions(node, "gold", 5)
    return cursor


def merge_run(node: Node) -> str:
    """Two people with two logins each, and no common identifier."""
    holt = {"lastName": "Holt", "birthday": "1961-02-23", "street": "12 Elm Street"}
    lind = {"lastName": "Lindqvist", "birthday": "1978-11-05", "street": "7 Birch Road"}
    people = {
        "robert": {"firstName": "Robert", "city": "Ithaca", **holt},
        "bob": {"rufname": "Bob", "city": "Ithaca", **holt},
        "margaret": {"firstName": "Margaret", "city": "Duluth", **lind},
        "peggy": {"firstName": "Margaret", "city": "Duluth", **lind},
    }
    for user, traits in people.items():
        known = message("identify", user, 1, userId=user, traits=traits)
        send(node, "key-of-backend", known, order(f"{user}-1", 2, user))
    route = "GET /v1/duplicates?consistency=strong"
    until("two pairs", lambda: len(node.request(route)[1].get("pairs", [])) >= 2)
    return node.ok("POST /v1/duplicates/runs", {"above": 0.9})["run"]


def to_erase(user: str) -> list[Json]:
    return [login(user), order(f"{user}-1", 2, user)]


def erase(node: Node, user: str, number: int, mode: str) -> None:
    route = f"/v1/erasures/ticket-{number}"
    node.ok(f"PUT {route}", {"keys": [f"user_id:{user}"], "mode": mode})
    until(f"the erasure of {user}", lambda: node.ok(f"GET {route}")["status"] != "pending")


def safeguard(node: Node) -> None:
    """The mailbox of two people stays shared after the erasure of one."""
    flat = [login(name, email="flat@example.com") for name in ["fay", "gil"]]
    send(node, "key-of-backend", *flat)
    erase(node, "fay", 3, "forget")


def retention(node: Node) -> None:
    """The sweep removes an old page, and reduces an old refusal."""
    old = {"timestamp": "2024-01-01T10:00:00Z"}
    page = message("page", "market-page", 1, userId="ada", **old)
    send(node, "key-of-market", page, {**consent("market-3", 1, "ada", "ads", False), **old})
    node.ok("PUT /v1/retention", {"interactionsDays": 365}, "token-of-market")

    def is_swept() -> bool:
        state = node.ok("GET /v1/retention", key="token-of-market")
        return state["counts"]["removed"] and not state["sweeping"]

    until("a sweep", is_swept)


class Receiver(BaseHTTPRequestHandler):
    """The address of the webhook."""

    status = 500

    def do_POST(self) -> None:
        self.rfile.read(int(self.headers["content-length"]))
        self.send_response_only(self.status)
        self.end_headers()


def write(node: Node) -> Json:
    """Writes everything. Returns the ids, tokens and export that the node has issued."""
    receiver = HTTPServer(("127.0.0.1", 0), Receiver)
    threading.Thread(target=receiver.serve_forever, daemon=True).start()
    issued = {}
    with node.running("2026-06-01T08:00:00Z", *WEBHOOKS):
        url = f"http://127.0.0.1:{receiver.server_port}/"
        issued["webhook"] = node.ok("POST /v1/webhooks", {"url": url})["webhook"]["id"]
        every_section(node)
        new_rules(node)
        consents(node, "cleo")
        preferences(node, "dora")
        notes(node, "emil")
        devices(node)
        imported(node)
        other_workspaces(node)
        story(node)
        send(node, "key-of-backend", *to_erase("ulla"), *to_erase("zoe"))
        issued["transitions"] = segments(node, url)
        issued["run"] = merge_run(node)
        retention(node)
        subjects.write(node, subjects.APPLIED)
        safeguard(node)
        erase(node, "ulla", 1, "forget")
        node.command("erasures", "scrub", "--wait")
        issued["tokens"] = tokens(node, "desk")
        issued["cursor"] = node.ok("GET /v1/changes")["cursor"]
        issued["facts"] = facts(node)
        issued["page"] = node.ok("GET /v1/profiles/user_id:ada/timeline?limit=2")["next"]
        issued["asOf"] = node.ok("GET /v1/profiles/user_id:emil/context")["asOf"]
        issued["id"] = node.ok("GET /v1/profiles/user_id:ada")["id"]
        wait_for_workers()
    # After twelve hours of failures, a message becomes a dead letter. With a peer address, the node
    # stores its row as a member.
    node.command("backup", "key", backup.KEY)
    member = ["--set", f"cluster.peer_listen={free_address()}"]
    with node.running("2026-06-01T21:00:00Z", *WEBHOOKS, *member, *backup.FLAGS):
        letters = f"GET /v1/webhooks/{issued['webhook']}/dead-letters"
        until("a dead letter", lambda: node.ok(letters)["deadLetters"])
        wait_for_workers()
        backup.wait_for_point(node)
    Receiver.status = 204
    # Derived data must not be ahead of the state, which stays behind in this run.
    results = node.folder / "data/experience"
    earlier_results = shutil.copytree(results, node.folder / "experience")
    flags = [*WEBHOOKS, *backup.FLAGS, "--set", "search.enabled=false"]
    with node.running("2026-06-02T08:00:00Z", *flags):
        # More work than one command may do. No later entry is applied in the sample.
        visits = [
            message("page", f"uma-{n}", 3, userId="uma", anonymousId=f"tab-{n}") for n in range(60)
        ]
        send(node, "key-of-backend", login("uma"), *visits)
        consents(node, "vera")
        preferences(node, "will")
        notes(node, "xena")
        send(node, "key-of-outlet", login("carl"))
        subjects.write(node, subjects.UNAPPLIED)
        erase(node, "zoe", 2, "suppress")
        tier(node, "vera", "gold")
        issued["position"] = send(
            node, "key-of-backend", login("yuri"), order("emil-1", 30, "emil")
        )
        fact(node, "revoke_message", key="user_id:yuri", message="yuri")
        node.command("identity", "rebuild")
        issued["tokens"] |= tokens(node, "shift")
        policy = node.ok("GET /v1/privacy")["policy"]
        node.ok(
            "PUT /v1/privacy", {"policy": policy + '[purpose.analytics]\nfields = ["orders"]\n'}
        )
        node.settle()
        issued["export"] = node.command("export")
        wait_for_workers()
        backup.wait_for_point(node)
    shutil.rmtree(results)
    shutil.move(earlier_results, results)
    return issued


def wait_for_workers() -> None:
    """A node stores the counts of its sources every five seconds, and its other records sooner."""
    time.sleep(7)
