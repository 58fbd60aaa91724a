#!/usr/bin/env python3
"""A test of every method with a running node. It leaves two customers behind.

    ACQUAINT_URL=http://127.0.0.1:8080 python3 tests/live.py

`ACQUAINT_TOKEN` and `ACQUAINT_WRITE_KEY` are necessary if the node has access keys. The token needs
the scopes `ingest`, `profiles:read`, `export` and `admin`. The test uses an installed package if
there is one.
"""

import os
import sys
import uuid
from datetime import date, datetime, timezone
from pathlib import Path

# Behind the installed packages, so that a wheel can be tested.
sys.path.append(str(Path(__file__).resolve().parent.parent))

from acquaint import AcquaintError, Client, parse_time  # noqa: E402

url = os.environ.get("ACQUAINT_URL", "http://127.0.0.1:8080")
client = Client(
    url,
    token=os.environ.get("ACQUAINT_TOKEN"),
    write_key=os.environ.get("ACQUAINT_WRITE_KEY"),
)
name = uuid.uuid4().hex[:12]
email = f"email:ada-{name}@example.com"


def expect(condition, subject, found):
    if not condition:
        raise SystemExit(f"live.py: {subject}: {found}")
    print(f"ok  {subject}")


def values(topic, **options):
    found = client.preferences(email, topic, **options)["preferences"]
    return sorted(preference["value"] for preference in found)


def code(request):
    """The error code of a request that must fail."""
    try:
        return request()
    except AcquaintError as error:
        return error.code


traits = {"firstName": "Ada", "lastName": name, "email": email.partition(":")[2]}
sent = client.identify(f"ada-{name}", traits)
expect(sent["verdicts"][0]["verdict"] == "accepted", "identify", sent)
profile = client.lookup(email, fields=["traits", "seen"], after=sent["position"])
expect(profile["traits"]["firstName"] == "Ada", "lookup after the position of the write", profile)

sent = client.track(f"ada-{name}", "Article Read", {"title": "Notes on the engine"})
timeline = client.timeline(email, limit=1, event="Article Read", after=sent["position"])
expect(timeline["interactions"][0]["event"] == "Article Read", "track and timeline", timeline)
[hit] = client.timeline(email, q="Which engines?")["hits"]
expect(hit["passage"]["matched"] == ["title"], "timeline with a question", hit)
[change] = client.trait_history(email, "firstName")["history"]
expect(change["value"] == "Ada", "trait_history", change)
earlier = client.lookup(email, as_of="2020-01-01T00:00:00Z")
expect(earlier["traits"] == {}, "lookup at an earlier time", earlier)
profile = client.lookup(email, interactions=5)
expect(len(profile["interactions"]) == 2, "lookup with interactions", profile)

stated = client.set_preference(email, "size", "42", scope="shoes")
found = values("size", scope=["shoes", "acme"], after=stated["position"])
expect(found == ["42"], "set_preference and preferences", found)
[found] = client.lookup_many([email], topic=["size", "diet"], scope="hats")["answers"]
expect(found["profile"]["preferences"] == [], "lookup_many in another scope", found)
client.remove_preference(email, "size", scope="shoes")
found = values("size")
expect(found == [], "remove_preference", found)

for hobby in ("chess", "sailing", "weaving"):
    client.set_preference(email, "hobby", hobby, several=True)
found = values("hobby")
expect(found == ["chess", "sailing", "weaving"], "several values of a topic", found)
client.remove_preference(email, "hobby", value="chess")
found = values("hobby")
expect(found == ["sailing", "weaving"], "remove_preference of one value", found)

client.set_consent(email, "email_marketing", True)
consents = client.preferences(email)["consents"]
expect([consent["granted"] for consent in consents] == [True], "set_consent", consents)

context = client.context(email, budget=200, topic="sailing")
expect("sailing" in context["text"] and context["tokens"] <= 200, "context", context)
context = client.context(email, budget=200, format="json")
expect(context["facts"] and context["tokens"] <= 200, "context as a list", context)

# The index is a moment behind. Until then a search finds other customers named Ada.
customers = client.search(f"ada {name}", limit=5, after=sent["position"])["customers"]
expect(customers and customers[0]["id"] == profile["id"], "search", customers)

twice = {"name": "Edith Sorley", "birthday": "1961-02-23", "national_id": f"1{name}"}
for copy in "ab":
    position = client.identify(user_id=f"{copy}-{name}", traits=twice)["position"]
matches = client.match(twice, limit=2, after=position)["matches"]
expect([name in one["profile"]["key"] for one in matches] == [True, True], "match", matches)
pairs = client.duplicates(above=0.9, limit=1000)["pairs"]
expect(name in str(pairs) and name in str(client.preview_duplicates()), "duplicates", pairs)
run = client.merge_duplicates(accept=["suffixes"])
merges = client.merges(limit=1)["merges"]
expect(len(merges) == 1, "merges", merges)
expect(client.undo_merge_run(run["run"])["undone"] == len(run["merged"]), "bulk merge", run)

client.track(f"ada-{name}", "Order Completed", {"order_id": "A/1", "total": 20, "currency": "EUR"})
client.track(f"ada-{name}", "Order Shipped", {"order_id": "A/1", "tracking_number": "PX7"})
found = client.orders(email, id="A/1", state="shipped")["orders"]
parcel = {"number": "PX7", "state": "shipped"}
expect([order["parcels"] for order in found] == [[parcel]], "orders", found)
tally = client.orders(email, from_=date(2020, 1, 1), tally=True)["tally"]
expect(tally["kinds"][0]["totals"] == {"EUR": "20.00"}, "tally", tally)
context = client.context(email, to=date(2001, 1, 1))
expect("to 2001-01-01: no match" in context["text"], "context of a period", context)
with Client(url, token=client.create_customer_token(email, seconds=60)["token"]) as own:
    expect(own.orders("me")["total"] == 1, "token for one customer", own.orders("me"))
client.record(email, "Call Ended", {"text": "Asked for the parcel"}, channel="phone")
found = client.conversations(email, limit=1)["conversations"]
expect(found[0]["words"][0]["text"] == "Asked for the parcel", "conversations", found)
made = client.record(email, "Promise Made", {"what": "Call back", "due_at": "2020-01-31"})
found = client.matters(email, state="overdue", after=made["position"])["matters"]
expect([matter["id"] for matter in found] == [made["matterId"]], "record and matters", found)
client.close_matter(email, "promise", made["matterId"], "Called")
found = client.matters(email, state="closed")["matters"]
expect([matter["update"] for matter in found] == ["Called"], "close_matter", found)

found = code(lambda: client.lookup(f"email:unknown-{name}@example.com"))
expect(found == "profile_not_found", "the error of an unknown customer", found)
found = code(lambda: client.track(f"ada-{name}"))
expect(found == "invalid_message", "the error of a track message without an event", found)

then = datetime(2025, 3, 1, 12, tzinfo=timezone.utc)
page = {"type": "page", "userId": f"bob-{name}", "timestamp": then}
sent = client.batch([page] * 1_001 + [{"type": "page"}])
found = [verdict["verdict"] for verdict in sent["verdicts"]]
expect(found == ["accepted"] * 1_001 + ["rejected"], "batch", found)
keys = [f"user_id:unknown-{name}"] * 1_000 + [f"user_id:bob-{name}"]
*unknown, last = client.lookup_many(keys, "seen", after=sent["position"])["answers"]
seen = last["profile"]["seen"]
found = (unknown[999]["error"]["code"], seen["interactions"], parse_time(seen["last"]))
expect(found == ("profile_not_found", 1_001, then), "lookup_many and times", found)
found = [client.timeline(last["key"], 1, from_=then) for _ in range(2)]
expect(found[0] == found[1] and found[1]["interactions"], "an unchanged response", found)

when = {"trait": "lastName", "is": name}
answer = {"survey": "nps", "score": 3, "text": "Too slow"}
client.track(f"ada-{name}", "Survey Answered", answer)
cursor = client.transitions()["cursor"]
found = client.put_segment(name, when, says="One customer", trigger={"backfill": True})
expect(found["when"] == when, "put_segment", found)
found = {"changes": [], "cursor": cursor}
for _ in range(30):
    if not found["changes"]:
        found = client.transitions(cursor=found["cursor"], segment=name, fired=True, wait=2)
expect([one["profileId"] for one in found["changes"]] == [profile["id"]], "transitions", found)
for subject, found in {
    "segments": next(one for one in client.segments()["segments"] if one["name"] == name),
    "segment": client.segment(name),
    "preview_segment": client.preview_segment(when),
    "members": client.members(name, limit=1),
    "persona": client.persona(name),
    "measure_ranking": client.measure_ranking("nps", "lowest", segment=name),
    "measure_customers": client.measure_customers("nps", segment=name, class_="detractor"),
}.items():
    expect(found["total"] == 1, subject, found)
found = client.members_csv(name)
expect(found.splitlines()[1].startswith(profile["id"]), "members_csv", found)
found = client.explain_membership(email, name)
expect(found["member"] and found["conditions"][0]["value"] == name, "explain_membership", found)
found = client.preferences(email, segments=True)
expect(name in found["segments"], "preferences with segments", found)
found = client.measure("nps", segment=name, from_="2020-01-01", by="day")
expect((found["value"], len(found["groups"])) == (-100, 1), "measure", found)
found = {one["name"]: one["value"] for one in client.measures(segment=name)["measures"]}
expect(found["aov"] == 20, "measures", found)
found = client.catalog()["names"]
expect(any(one["kind"] == "event" for one in found), "catalog", found)
found = client.journey(segment=name)["stages"]
expect(sum(stage["customers"] for stage in found) == 1, "journey", found)
found = client.comments(segment=name)["comments"]
expect([one["text"] for one in found] == ["Too slow"], "comments", found)
found = client.queues("detractors")["entries"]
expect(profile["id"] in [one["customer"]["id"] for one in found], "queues", found)
expect(client.opt_outs(limit=0)["entries"] == [], "opt_outs", None)
found = code(lambda: client.test_webhook("wh_0")), code(lambda: client.webhook_deliveries("wh_0"))
expect(set(found) == {"webhook_not_found"}, "test_webhook and webhook_deliveries", found)
joined = client.batch([{"type": "group", "userId": f"ada-{name}", "groupId": f"org/{name}"}])
found = client.accounts(name, kind="company", after=joined["position"])["accounts"]
expect([one["id"] for one in found] == [f"org/{name}"], "accounts", found)
found = client.account(f"org/{name}", open=False)
expect(found["members"][0]["id"] == profile["id"], "account", found)
found = client.experience()["settings"]
expect(client.set_experience(found)["settings"] == found, "experience and set_experience", found)
found = code(lambda: client.fit_forecast(until="1999-01-01"))
expect(found == "invalid_request", "fit_forecast without orders", found)
client.delete_segment(name)
found = code(lambda: client.subscribe_webhook(url, name))
expect(found == "segment_not_found", "subscribe_webhook after delete_segment", found)

stored = client.put_computed_trait(name, {"of": {"did": "Survey Answered"}, "op": "count"})
expect(stored == client.computed_trait(name), "computed_trait", stored)
expect(stored in client.computed_traits()["traits"], "computed_traits", stored)
found = client.preferences(email, computed=True)
expect(found["computed"][name] == 1, "preferences with computed traits", found)
found = client.lookup(email, fields=[f"computed.{name}"], proof=True)
expect((found["computed"], found["link"]) == ({name: 1}, "server"), "lookup with proof", found)
[found] = client.lookup_many([email], proof=True)["answers"]
expect(found["profile"]["id"] == profile["id"], "lookup_many with proof", found)
for read in (client.context, client.timeline, client.orders, client.matters, client.conversations):
    expect(read(email, proof=True), f"{read.__name__} with proof", None)
client.delete_computed_trait(name)

held = client.export_subject(email)
expect(held["profile"]["id"] == profile["id"], "export_subject", held)
found = client.export_subject_page(email, inferred=True)
expect("<bdi>Too slow</bdi>" in found, "export_subject_page", found)
found = client.wrong_merge(email)["customers"]
expect(found[0]["profileId"] == profile["id"], "wrong_merge", found)
found = client.preview_erasure(email)["counts"]
expect(found["interactions"] == len(held["interactions"]), "preview_erasure", found)
receipt = client.erase([email], mode="suppress", wait=True)
expect(code(lambda: client.lookup(email)) == "profile_not_found", "erase", receipt)
found = client.erasures(limit=1)["erasures"]
expect(found[0]["id"] == receipt["id"], "erasures", found)
client.lift_suppression(receipt["id"])
found = client.erasure(receipt["id"])
expect("lifted" in found, "lift_suppression and erasure", found)
found = client.preview_annotation_history()
expect(found["withheld"] == 0, "preview_annotation_history", found)
found = client.cancel_annotation_history()
expect(found == client.annotation() and "model" not in found, "annotation", found)
found = client.preview_retention({"interactionsDays": 36_500})
expect(found["counts"]["removed"] == 0, "preview_retention", found)
found = client.undo_import("5c1d0e7a92b4", dry_run=True)
expect(found["messages"] == 0, "undo_import", found)
found = client.import_runs()
expect(all(run["messages"] > 0 for run in found["runs"]), "import_runs", found)
found = client.kept_refusals("5c1d0e7a92b4")
expect(found["refusals"] == [], "kept_refusals", found)
found = client.retention()["policy"]
expect(client.set_retention(found)["policy"] == found, "retention and set_retention", found)
