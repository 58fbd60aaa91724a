"""The rules of the cache, with scripted nodes.

ACQUAINT_TEST_CLIENT=typescript python3 -m unittest test_rules      in this directory
"""

import time
import unittest
from datetime import UTC, datetime, timedelta

from cache_process import LANGUAGE, UNFOLLOWED_SECONDS, CacheProcess, until
from scripted_node import ScriptedNode, failure

EMPTY = {"preferences": [], "consents": [], "defaults": {}, "pending": False}
READS_MAX = 32


def in_seconds(seconds: float) -> str:
    later = datetime.now(UTC) + timedelta(seconds=seconds)
    return later.isoformat(timespec="milliseconds").replace("+00:00", "Z")


class Rules(unittest.TestCase):
    def setUp(self) -> None:
        self.node = self.enterContext(ScriptedNode())

    def start(self, *others: ScriptedNode, **options: object) -> None:
        urls = [node.url for node in (self.node, *others)]
        self.cache = self.enterContext(CacheProcess(urls, "token", **options))
        if not self.node.feed_reply:
            self.node.until_followed()

    def check(self, key: str, source: str, error: str | None = None) -> None:
        answer = self.cache.get(key)
        self.assertEqual((answer["source"], answer["error"]), (source, error), key)

    def until_reads(self, count: int) -> None:
        until(f"read {count}", lambda: len(self.node.reads) >= count)

    def until_feed_error(self, code: str | None) -> None:
        until(f"the error {code}", lambda: self.cache.call("status")["feedError"] == code)

    def test_requests_have_the_options_and_the_position_of_the_feed(self) -> None:
        self.start(computed=["a", "b"], segments=True, topic="size", proof=True, purpose="web")
        self.node.publish("updated", ["pf_bob"], ["pf_bob"])
        self.check("ada", "store")
        both = {"purpose": "web", "max_staleness": "500"}
        read = {"computed": "a,b", "segments": "true", "topic": "size", "proof": "true"}
        self.assertEqual(self.node.reads, [{**both, **read, "after": "p1"}])
        poll = {"derived": "segments,computed", "cursor": "1", "wait": "1", "limit": "1000"}
        self.assertEqual(self.node.polls[-1], {**both, **poll})

    def test_the_feed_is_derived_without_segments_and_computed_traits(self) -> None:
        self.start(computed=[])
        self.assertEqual(self.cache.get("ada")["body"], {**EMPTY, "id": "pf_ada"})
        self.assertNotIn("computed", self.node.reads[0])
        self.assertEqual(self.node.polls[-1]["derived"], "computed")

    def test_a_change_evicts_its_old_and_new_ids(self) -> None:
        self.start()
        self.cache.call("get", ["ada", "bob", "eve"])
        self.node.publish("merged", ["pf_ada"], ["pf_bob"])
        for key, source in {"ada": "store", "bob": "store", "eve": "cache"}.items():
            self.check(key, source)
        self.node.publish("everything", [], [])
        self.assertEqual(self.cache.call("status")["size"], 0)

    def test_a_lost_cursor_evicts_all(self) -> None:
        self.start()
        for status, code in [(410, "cursor_expired"), (400, "invalid_token")]:
            self.check(code, "store")
            self.node.feed_reply = failure(status, code)
            until("a new start", lambda: "cursor" not in self.node.polls[-1])
            self.assertEqual(self.cache.call("status"), {"size": 0, "feedError": code})
            self.node.feed_reply = None
            self.node.until_followed()

    def test_the_least_recently_used_entry_goes(self) -> None:
        self.start(maxEntries=2)
        for key in ["ada", "bob", "ada", "eve"]:
            self.cache.get(key)
        self.assertEqual(self.cache.call("status")["size"], 2)
        self.check("ada", "cache")
        self.check("bob", "store")

    def test_answers_that_the_feed_cannot_name_live_for_a_second(self) -> None:
        self.start(segments=True, computed=True)
        self.check("known", "store")
        self.node.members = {"pending": True}
        self.check("pending", "store")
        self.node.members = {"id": None, "segments": None, "ownMessagesOnly": True}
        self.assertEqual(self.cache.get("claimed")["body"]["segments"], [])
        self.node.read_reply = failure(404, "profile_not_found")
        self.assertEqual(self.cache.get("new")["body"], {**EMPTY, "segments": [], "computed": {}})
        time.sleep(UNFOLLOWED_SECONDS)
        for key in ["pending", "claimed", "new"]:
            self.check(key, "store")
        self.check("known", "cache")

    def test_a_token_without_the_scope_is_reported_and_still_reads(self) -> None:
        self.node.feed_reply = failure(403, "forbidden")
        self.start()
        self.until_feed_error("forbidden")
        until("a hit", lambda: self.cache.get("ada")["source"] == "cache")
        time.sleep(UNFOLLOWED_SECONDS)
        self.check("ada", "store")
        self.node.feed_reply = None
        self.until_feed_error(None)

    def test_only_a_current_feed_keeps_an_entry(self) -> None:
        self.start(maxStaleness=3_000)
        self.check("ada", "store")
        self.node.read_reply = failure(503, "unavailable")
        time.sleep(3)
        until("a hit", lambda: self.cache.get("ada")["source"] == "cache")
        self.node.is_behind, polls = True, len(self.node.polls)
        time.sleep(3)
        self.check("ada", "default", "unavailable")
        self.assertLess(len(self.node.polls) - polls, 100, "empty pages have a pause")

    def test_an_expired_entry_is_not_served_while_the_store_is_down(self) -> None:
        self.start(default={"defaults": {"size": "M"}})
        self.node.members = {"validUntil": in_seconds(1)}
        self.check("ada", "store")
        self.node.read_reply = failure(503, "unavailable")
        time.sleep(1)
        for _ in range(2):
            answer = self.cache.get("ada")
            self.assertEqual(answer["body"], {**EMPTY, "defaults": {"size": "M"}})
            self.assertEqual((answer["source"], answer["error"]), ("default", "unavailable"))

    def test_a_late_read_is_shared_and_fills_the_cache(self) -> None:
        self.start(deadline=50)
        self.node.gate.clear()
        answers = self.cache.call("get", ["ada"] * 5)
        self.assertEqual({answer["error"] for answer in answers}, {"deadline_exceeded"})
        self.node.gate.set()
        until("an entry", lambda: self.cache.call("status")["size"])
        self.check("ada", "cache")
        self.assertEqual(len(self.node.reads), 1)

    def test_an_overtaken_read_is_neither_shared_nor_stored(self) -> None:
        self.start(deadline=50)
        overtakers = {
            "ada": lambda: self.node.publish("updated", ["pf_ada"], ["pf_ada"]),
            "bob": lambda: self.node.publish("everything", [], []),
            "eve": lambda: self.cache.call("forget", "eve"),
        }
        for key, overtake in overtakers.items():
            self.node.gate.clear()
            self.node.read_reply, self.node.reads = None, []
            self.cache.get(key)
            self.until_reads(1)
            overtake()
            self.node.gate.set()
            self.node.read_reply = failure(409, "newer")
            time.sleep(0.2)
            self.assertEqual(self.cache.call("status")["size"], 0, key)

            self.node.gate.clear()
            self.cache.get(key)
            self.until_reads(2)
            overtake()
            self.cache.get(key)
            self.until_reads(3)
            self.node.gate.set()
            until("the end of the reads", lambda key=key: self.cache.get(key)["error"] == "newer")

    def test_reads_in_flight_are_bounded(self) -> None:
        self.start(deadline=50)
        self.node.gate.clear()
        answers = self.cache.call("get", [f"key-{number}" for number in range(2 * READS_MAX)])
        self.assertEqual({answer["error"] for answer in answers}, {"deadline_exceeded"})
        self.until_reads(READS_MAX)
        self.assertEqual(len(self.node.reads), READS_MAX)
        self.node.gate.set()
        until("a free slot", lambda: self.cache.get("ada")["source"] != "default")

    def test_a_burst_waits_for_free_slots(self) -> None:
        self.start()
        answers = self.cache.call("get", [f"key-{number}" for number in range(3 * READS_MAX)])
        self.assertEqual({answer["source"] for answer in answers}, {"store"})

    def test_a_failed_node_is_left_but_a_refusal_is_final(self) -> None:
        other = self.enterContext(ScriptedNode())
        self.start(other)
        self.node.read_reply = failure(409, "shared")
        self.check("ada", "default", "shared")
        self.node.read_reply = (200, "the page of a proxy")
        self.check("ada", "store")
        other.until_followed()
        other.read_reply = failure(503, "unavailable")
        self.check("bob", "default", "invalid_response")

    def test_a_node_that_misses_a_deadline_is_left(self) -> None:
        other = self.enterContext(ScriptedNode())
        self.start(other, deadline=50)
        self.node.gate.clear()
        self.check("ada", "default", "deadline_exceeded")
        other.until_followed()
        until("the answer of the next node", lambda: self.cache.get("ada")["source"] != "default")

    def test_a_closed_cache_polls_no_more(self) -> None:
        self.start()
        self.cache.call("close")
        time.sleep(0.5)
        polls = len(self.node.polls)
        self.check("ada", "store")
        time.sleep(0.5)
        self.assertEqual(len(self.node.polls), polls)

    @unittest.skipUnless(LANGUAGE == "python", "only Python forks")
    def test_a_forked_process_follows_the_feed(self) -> None:
        self.start()
        self.check("ada", "store")
        self.cache.call("fork")
        self.check("ada", "store")
        self.cache.follow_keys("ada")
        self.node.changes.append({"kind": "gone", "old": ["pf_ada"], "new": []})
        until("an eviction", lambda: self.cache.call("status")["size"] == 0)
