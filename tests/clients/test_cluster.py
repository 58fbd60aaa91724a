"""The cache beside strong reads, on three nodes that `tests/tests/clients.rs` has started.

`ACQUAINT_TEST_NODES` has the URL and process id of each, as JSON. The last test kills the first.
"""

import json
import os
import signal
import time
import unittest
import urllib.error
import urllib.request
import uuid
from collections.abc import Callable
from datetime import UTC, datetime, timedelta
from pathlib import Path
from typing import Any

from cache_process import CacheProcess, Json, until

URLS, PIDS = map(list, zip(*json.loads(os.environ["ACQUAINT_TEST_NODES"]), strict=True))
TOKEN = os.environ["ACQUAINT_TOKEN"]
PUBLIC_KEY = os.environ["ACQUAINT_TEST_PUBLIC_KEY"]
OPENER = urllib.request.build_opener(urllib.request.ProxyHandler({}))
PARTS = {"segments": True, "computed": ["clicks"]}
EMPTY = {"preferences": [], "consents": [], "defaults": {}, "pending": False}
EMPTY |= {"segments": [], "computed": {}}


def call(method: str, path: str, body: Json | None = None, token: str | None = TOKEN) -> Any:
    """A request to the last node, which is repeated during an election. `None` is a 404."""
    headers = {"content-type": "application/json"}
    headers |= {"authorization": f"Bearer {token}"} if token else {}
    data = None if body is None else json.dumps(body).encode()
    request = urllib.request.Request(f"{URLS[-1]}/v1/{path}", data, headers, method=method)

    def attempt() -> list[Any]:
        try:
            with OPENER.open(request, timeout=60) as response:
                return [json.loads(response.read() or "null")]
        except urllib.error.HTTPError as error:
            text = error.read()
            if error.code == 503:
                return []
            assert b"profile_not_found" in text, f"{method} {path}: {text!r}"
            return [None]

    return until(f"{method} {path}", attempt)[0]


def send(kind: str, user: str, **members: object) -> None:
    message = {"type": kind, "userId": user, "messageId": uuid.uuid4().hex, **members}
    [verdict] = call("POST", "batch", {"batch": [message]})["verdicts"]
    assert verdict["verdict"] != "rejected", verdict


def click(user: str) -> None:
    send("track", user, event="Banner Clicked")


def clicks(body: Json) -> int:
    return int(body["computed"].get("clicks") or 0)


def has_stopped(pid: int) -> bool:
    """A signal stops the threads of a process only when each of them runs again."""
    states = (task.read_text().rpartition(")")[2].split()[0] for task in Path(f"/proc/{pid}/task").glob("*/stat"))
    try:
        return all(state == "T" for state in states)
    except OSError:
        return False


def setUpModule() -> None:
    call("PUT", "computed-traits/clicks", {"of": {"did": "Banner Clicked"}, "op": "count"})
    call("PUT", "computed-traits/unread", {"of": {"did": "Page Viewed"}, "op": "count"})
    call("PUT", "segments/clickers", {"when": {"did": "Banner Clicked"}})
    call("PUT", "segments/pro", {"when": {"group": "plan", "is": "pro"}})


class Scenario(unittest.TestCase):
    def start(self, *users: str, **options: object) -> None:
        """Creates customers, and a cache that has them."""
        self.cache = self.enterContext(CacheProcess(URLS, TOKEN, **PARTS, **options))
        for user in users:
            send("identify", user)
        self.cache.follow_keys(*(f"user_id:{user}" for user in users))

    def check(self, user: str, holds: Callable[[Json], object]) -> None:
        """Waits for a hit that equals a strong read, and that has a property."""
        key = user if ":" in user else f"user_id:{user}"
        path = f"profiles/{key}/preferences?segments=true&computed=clicks&consistency=strong"
        seen: list[Json] = []

        def agrees() -> bool:
            fresh = EMPTY | (call("GET", path) or {})
            answer = self.cache.get(key)
            seen[:] = fresh, answer
            return answer["source"] == "cache" and answer["body"] == fresh and bool(holds(fresh))

        try:
            until(f"a current hit for {key}", agrees)
        except AssertionError as error:
            self.fail(f"{error}: {seen}")


class Changes(Scenario):
    def test_clicks_colleagues_and_definitions(self) -> None:
        for user in ["ann", "bob"]:
            send("group", user, groupId="acme", traits={"plan": "free"})
        self.start("ann", "other")
        self.check("ann", lambda body: not {"clickers", "pro"} & {*body["segments"]})
        click("ann")
        self.check("ann", lambda body: "clickers" in body["segments"] and clicks(body) == 1)
        send("group", "bob", groupId="acme", traits={"plan": "pro"})
        self.check("ann", lambda body: "pro" in body["segments"])
        self.assertEqual(self.cache.get("user_id:other")["source"], "cache")
        call("PUT", "segments/pro", {"when": {"group": "plan", "is": "enterprise"}})
        self.check("ann", lambda body: "pro" not in body["segments"])

    def test_a_merge_and_an_unmerge(self) -> None:
        click("cy")
        self.start("cy", "dee")
        pair = {"kind": "must_link", "a": "user_id:cy", "b": "user_id:dee"}
        fact = call("POST", "facts", {**pair, "author": "test", "reason": "one person"})
        for user in ["cy", "dee"]:
            self.check(user, lambda body: clicks(body) == 1 and not body["pending"])
        self.cache.follow_keys("user_id:cy", "user_id:dee")
        call("DELETE", f"facts/{fact['id']}")
        self.check("dee", lambda body: clicks(body) == 0)
        self.check("cy", lambda body: clicks(body) == 1)

    def test_a_refusal_an_expiry_and_an_erasure(self) -> None:
        self.start("eve")
        call("PUT", "profiles/user_id:eve/consents/email_marketing", {"granted": True})
        self.check("eve", lambda body: [one["granted"] for one in body["consents"]] == [True])
        call("PUT", "profiles/user_id:eve/consents/email_marketing", {"granted": False})
        self.check("eve", lambda body: [one["granted"] for one in body["consents"]] == [False])

        def expires_in_the_cache() -> bool:
            end = datetime.now(UTC) + timedelta(seconds=2)
            stated = {"value": "42", "expiresAt": end.isoformat(timespec="milliseconds")}
            call("PUT", "profiles/user_id:eve/preferences/size", stated)
            was_hit = False
            while datetime.now(UTC) < end:
                answer = self.cache.get("user_id:eve")
                was_hit |= answer["source"] == "cache" and bool(answer["body"]["preferences"])
                time.sleep(0.03)
            self.assertEqual(self.cache.get("user_id:eve")["body"]["preferences"], [])
            return was_hit

        until("a hit before the expiry", expires_in_the_cache)
        self.check("eve", lambda body: body["consents"] and not body["preferences"])
        call("PUT", f"erasures/{uuid.uuid4()}", {"keys": ["user_id:eve"]})
        self.check("eve", lambda body: body == EMPTY)

    def test_a_refusal_of_the_purpose_ends_the_answers(self) -> None:
        policy = '[purpose.web]\nconsent = "web"\nfields = ["preferences", "interactions"]\n'
        call("PUT", "privacy", {"policy": policy})
        send("identify", "lu")
        call("PUT", "profiles/user_id:lu/preferences/size", {"value": "42"})
        call("PUT", "profiles/user_id:lu/consents/web", {"granted": True})
        self.start("lu", purpose="web")
        self.assertTrue(self.cache.get("user_id:lu")["body"]["preferences"])
        call("PUT", "profiles/user_id:lu/consents/web", {"granted": False})
        until("the refusal", lambda: not self.cache.get("user_id:lu")["body"]["preferences"])

    def test_a_first_visit_an_own_write_and_the_bound(self) -> None:
        self.start("fay", maxEntries=3)
        answer = self.cache.get("anonymous_id:new")
        self.assertEqual((answer["body"], answer["source"]), (EMPTY, "store"))
        send("identify", "fay", anonymousId="new")
        self.check("anonymous_id:new", lambda body: body.get("link") == "server")
        for count in range(1, 6):
            click("fay")
            self.cache.call("forget", "user_id:fay")
            self.assertEqual(clicks(self.cache.get("user_id:fay")["body"]), count)
        self.cache.call("get", [f"anonymous_id:{number}" for number in range(10)])
        self.assertEqual(self.cache.call("status"), {"size": 3, "feedError": None})

    def test_proof_hides_the_customer_from_a_claimed_browser(self) -> None:
        click("gil")
        self.start("gil", proof=True)
        claim = {"writeKey": PUBLIC_KEY, "userId": "gil", "anonymousId": "claimed"}
        call("POST", "identify", claim, token=None)
        key = "anonymous_id:claimed"
        self.assertEqual(call("GET", f"profiles/{key}?consistency=strong")["link"], "claimed")
        self.cache.call("forget", key)
        body = self.cache.get(key)["body"]
        self.assertEqual(body, EMPTY | {"link": "claimed", "ownMessagesOnly": True})
        query = {"computed": ["clicks"], "proof": True}
        self.assertTrue(self.cache.call("preferences", key, query)["ownMessagesOnly"])
        body = self.cache.call("preferences", "user_id:gil", query)
        self.assertEqual(body["computed"], {"clicks": 1})

    def test_pages_follow_each_other(self) -> None:
        self.start("hal")
        query = {"derived": ["segments"], "wait": 1}
        cursor = self.cache.call("changes", query)["cursor"]
        click("hal")
        customer = call("GET", "profiles/user_id:hal")["id"]

        def is_named() -> bool:
            nonlocal cursor
            pages = self.cache.call("follow", 2, {**query, "cursor": cursor})
            self.assertFalse(pages[0]["changes"] and pages[0] == pages[1], "the cursor moves on")
            cursor = pages[1]["cursor"]
            changes = [one for page in pages for one in page["changes"] if customer in one["new"]]
            return any("segments" in change.get("sections", ()) for change in changes)

        until("a change of the segments", is_named)


class Faults(Scenario):
    def test_1_stopped_nodes_give_the_default(self) -> None:
        self.start("ida", maxStaleness=3_000, deadline=200, default={"segments": ["everyone"]})
        for pid in PIDS:
            os.kill(pid, signal.SIGSTOP)
        try:
            until("the stop of all nodes", lambda: all(map(has_stopped, PIDS)))
            unknown = self.cache.get("user_id:stranger")
            time.sleep(3)
            outlived = self.cache.get("user_id:ida")
        finally:
            for pid in PIDS:
                os.kill(pid, signal.SIGCONT)
        for answer in [unknown, outlived]:
            self.assertEqual(answer["body"], EMPTY | {"segments": ["everyone"]})
            self.assertEqual((answer["source"], answer["error"]), ("default", "deadline_exceeded"))
        click("ida")
        self.check("ida", lambda body: clicks(body) == 1)

    def test_2_the_followed_node_is_lost(self) -> None:
        self.start("jo", "kim")
        os.kill(PIDS[0], signal.SIGKILL)
        click("jo")
        self.check("jo", lambda body: clicks(body) == 1)
        self.assertEqual(self.cache.get("user_id:kim")["source"], "cache")
