"""The requests whose answers a sample records. A replay reads them from the sample."""

from collections.abc import Iterator

import customer_tokens
import subjects
from answers import CLOCK, derived, gone, question
from history import PROOF_OF_ADA, to_erase
from messages import consent, login, order, track
from node import Json, rpc

ADA = "GET /v1/profiles/user_id:ada"
KEYS = [
    "email:Ada@Example.com",
    "crm_id:C-1",
    "user_id:cleo",
    "user_id:emil",
    "email:greta@example.com",
    "email:hugo@example.com",
    "anonymous_id:laptop",
    "anonymous_id:kiosk",
    "email:home@example.com",
    "phone:%2B12055550123",
    "email:pia@example.com",
    "email:ida@example.com",
    "email:unknown@example.com",
    "no-key",
]
READS = [
    "profiles/user_id:ada?verbose=true&interactions=3",
    "profiles/user_id:ada?purpose=analytics",
    "profiles/user_id:ada/identifiers",
    "profiles/user_id:ada/graph",
    "profiles/user_id:ada/timeline",
    "profiles/user_id:ada/timeline?event=Order%20Completed",
    "profiles/user_id:xena/timeline",
    "profiles/email:hugo@example.com/timeline",
    "profiles/user_id:dora/preferences",
    "profiles/user_id:dora/preferences?scope=Shoes",
    "profiles/user_id:dora/preferences?topic=Contact%20Channel",
    "profiles/user_id:vera/preferences",
    "profiles/user_id:will/preferences",
    "explain?a=email:ada@example.com&b=loyalty_id:card-kx",
    "explain?a=user_id:kim&b=user_id:leo",
    "facts",
    "identity/rules",
    "identity/candidates",
    "identity/hubs",
    "identity/doctor",
    "sources",
    "keys",
    "privacy",
    "cluster/workspaces",
    f"audit?action=state_fact&to={CLOCK}",
    f"audit?customer=user_id:olga&to={CLOCK}",
]
STORIES = [
    "profiles/user_id:tess/orders",
    "profiles/user_id:tess/matters",
    "profiles/user_id:tess/conversations",
    "profiles/user_id:tess?fields=story,segments,measures,stage,emotion",
    "profiles/user_id:tess/segments/gold/explain",
    "experience",
]
DERIVED = [
    "segments",
    "segments/buyers/members",
    "segments/promise_overdue/members",
    "segments/buyers/persona",
    "measures",
    "measures/nps?by=touchpoint",
    "measures/nps/customers?class=detractor",
    "journey",
    "comments",
]
CALLS = [
    ("customer_context", {"customer": "user_id:emil"}, "lamp"),
    ("find_customer", {"query": "greta"}, "Greta"),
    ("customer_timeline", {"customer": "user_id:ada", "event": "Chat Ended"}, "kettle"),
    ("explain_identity", {"a": "user_id:ada", "b": "crm_id:C-1"}, "C-1"),
]


def questions(issued: Json) -> Iterator[Json]:
    yield from reads(issued)
    yield from callers(issued)
    yield from agents(issued)
    yield from experience(issued)
    yield from subjects.reads()
    yield from erasures()
    yield from merges(issued)
    yield from writes(issued)
    yield from subjects.writes()
    yield from customer_tokens.questions(issued["customer tokens"])


def experience(issued: Json) -> Iterator[Json]:
    yield from (question(f"GET /v1/{path}") for path in STORIES)
    yield from map(derived, DERIVED)
    yield derived("segments/gold/members", mentions=["tess", "vera"])
    changes = "segments/changes?segment=gold&cursor="
    yield derived(f"{changes}start", "transitions", mentions=["entered", "exited", "identity"])
    yield derived(f"{changes}{issued['transitions']}", "issued cursor of transitions")
    # Erasures and undone imports have removed these members.
    yield derived("segments/changes?segment=buyers&fired=true&cursor=start", mentions=["exited"])


def erasures() -> Iterator[Json]:
    """Erased people stay gone when their messages arrive again, also under other ids."""
    # A receipt may gain members, which changes its signature. Its exceptions are wording.
    receipt = {"ignored": ["signature", "exceptions"]}
    # The last erasure waits for a backup, which the node of a replay does not write.
    words = ["completed", "in_progress", "suppress"]
    yield question("GET /v1/erasures", awaited=True, mentions=words, **receipt)
    for user in ["ulla", "zoe"]:
        yield gone(user)
        again = [*to_erase(user), order(f"{user}-2", 3, user)]
        sent = {"body": {"batch": again}, "key": "key-of-backend", "mentions": ["erased"]}
        yield question("POST /v1/batch", f"messages of {user}", **sent)
        yield gone(user, f"{user} after these messages")
    later = [{"type": "page", "messageId": f"{u}-back", "userId": u} for u in ["ulla", "zoe"]]
    sent = {"body": {"batch": later}, "key": "key-of-backend", "mentions": ["accepted", "erased"]}
    yield question("POST /v1/batch", "forgotten and suppressed people return", **sent)
    yield question("DELETE /v1/erasures/ticket-2/suppression", **receipt)
    yield question("GET /v1/retention", key="token-of-market")
    old = {**track("market-4", 1, "ada", "Called"), "timestamp": "2024-01-01T10:00:00Z"}
    sent = {"body": {"batch": [old]}, "key": "key-of-market", "mentions": ["expired"]}
    yield question("POST /v1/batch", "an expired message", **sent)


def merges(issued: Json) -> Iterator[Json]:
    robert = "GET /v1/profiles/user_id:robert?fields=identifiers,orders"
    yield question("GET /v1/duplicates/runs", mentions=[issued["run"]])
    yield question(robert, "merged by the run", mentions=["bob"])
    yield question(f"DELETE /v1/duplicates/runs/{issued['run']}", "undo the run")
    yield question(robert, "robert after the undo")
    yield question(robert.replace("robert", "bob"), "bob after the undo")
    yield derived("duplicates", "pairs after the undo", ignored=["score", "weight"])


def earlier_point() -> Iterator[Json]:
    """A restore to the time between the last two runs has the later erasure, and no later data."""
    yield question("GET /v1/profiles/user_id:tess", "tess at the earlier point", mentions=["gold"])
    yield from (gone(user, f"{user} at the earlier point") for user in ["ulla", "zoe", "vera"])
    yield from subjects.earlier_point()


def reads(issued: Json) -> Iterator[Json]:
    yield from (question(f"GET /v1/profiles/{key}") for key in KEYS)
    yield from (question(f"GET /v1/{path}") for path in READS)
    for words in ["kettle", "xena", "hobby:chess", "season:spring"]:
        yield question(f"GET /v1/search?q={words}&consistency=strong", ignored=["score"])
    lookup = {"keys": [issued["id"], "user_id:unknown"], "fields": ["traits"]}
    yield question("POST /v1/profiles/lookup", body=lookup)
    yield question("GET /v1/webhooks")
    yield question("GET /v1/annotation", ignored=["lagSeconds"], mentions=["stand-in"])
    yield question("GET /v1/profiles/user_id:fay", mentions=["profile_not_found"])
    yield question("GET /v1/profiles/email:flat@example.com", mentions=["identifier_shared"])
    yield question(f"GET /v1/webhooks/{issued['webhook']}/dead-letters", "dead letters")
    yield question(f"GET /v1/changes?limit=1000&cursor={issued['cursor']}", "issued cursor")
    yield question(f"{ADA}/timeline?limit=2&page={issued['page']}", "issued page")
    yield question(f"{ADA}?fields=seen&after={issued['position']}", "issued position")


def callers(issued: Json) -> Iterator[Json]:
    for name, token in {**issued["tokens"], "previous": "token-of-agent-before"}.items():
        yield question(f"{ADA}?fields=kinds", f"token {name}", key=token)
    for name in ["masked", "mailer", "outlet", "market"]:
        yield question(f"{ADA}?interactions=20", f"profile for {name}", key=f"token-of-{name}")
    for name in ["mailer", "outlet", "market", "agent"]:
        yield question("GET /v1/export", f"export for {name}", key=f"token-of-{name}")
    proof = {"acquaint-user": "ada", "acquaint-identity-hash": PROOF_OF_ADA}
    yield question("GET /v1/preference-center", key="key-of-web-before", headers=proof)


def agents(issued: Json) -> Iterator[Json]:
    def call(name: str, body: Json, word: str) -> Json:
        more = {"key": "token-of-agent", "ignored": ["text"], "mentions": [word]}
        return question("POST /mcp", name, body=body, **more)

    yield question(f"{ADA}/context?budget=8000", ignored=["text"], mentions=["Ada", "kettle"])
    changed = ("what_changed", {"customer": "user_id:emil", "since": issued["asOf"]}, "49.9")
    for name, arguments, word in [*CALLS, changed]:
        yield call(name, rpc("tools/call", name=name, arguments=arguments), word)
    yield call("resource", rpc("resources/read", uri="customer://user_id:ada"), "Ada")
    prompt = rpc("prompts/get", name="greeting", arguments={"customer": "user_id:ada"})
    yield call("prompt", prompt, "Ada")


def writes(issued: Json) -> Iterator[Json]:
    """Retries stay duplicates, stored rollups take further messages, and facts can be undone."""
    batch = [
        login("cleo"),
        consent("vera-8", 5, "vera", "email_marketing", False),
        consent("ada-refusal", 30, "ada", "email_marketing", False),
        order("ada-next", 30, "ada"),
        {**login("max", note0="short"), "messageId": "max-2"},
    ]
    yield question("POST /v1/batch", body={"batch": batch}, key="key-of-backend")
    put = "PUT /v1/profiles/user_id:max"
    yield question(f"{put}/consents/ads", body={"granted": False}, ignored=["messageId"])
    yield question(f"{put}/preferences/size", body={"value": "l"}, ignored=["messageId"])
    for kind, fact in issued["facts"].items():
        yield question(f"DELETE /v1/facts/{fact}", f"undo {kind}")
    for user in ["ada", "max", "nia", "olga", "pia", "quinn", "rosa", "sam"]:
        yield question(f"GET /v1/profiles/user_id:{user}", f"{user} after the writes")
