"""The traits under every kind of rule equal SQL over an export: today, and at an earlier time."""

import itertools
import json
import os
import random
import unittest
from datetime import datetime, timedelta

import duckdb
from node import ADMIN, Json, until
from shop import new_shop

SEED = int(os.environ.get("SEED") or 1)
NOW = datetime.fromisoformat("2024-02-29T12:30:00Z")
EARLIER = "2024-02-15T00:00:00Z"
ORDERS = [[], ["backend"], ["web", "admin", "backend"]]
KINDS = itertools.product(ORDERS, ["newest", "oldest"], [False, True])
RULES = [(f"t{number}", *kind) for number, kind in enumerate(KINDS)]
VALUES = ["a", "a", "b", "c", 0, False, None, " ", [], {}]
CHOSEN = """
WITH statements AS (
    SELECT i->>'profileId' p, (i->>'sequence')::UBIGINT m, rules.*,
        epoch_ms((i->>'time')::TIMESTAMPTZ) t,
        (i->>'trust') = 'public' is_public, list_position(sources, i->>'source') place,
        (i->'traits'->trait)::TEXT v, (i->>'receivedOn')::DATE received
    FROM (SELECT json->'interaction' i FROM read_ndjson_objects($export)), rules
    WHERE list_contains(json_keys(i->'traits'), trait))
SELECT p, trait, v FROM statements
WHERE t <= epoch_ms($time::TIMESTAMPTZ) AND v <> '" "'
    AND NOT (ignore_empty AND v IN ('null', '[]', '{}'))
    AND NOT (is_public AND received > left($time, 10)::DATE)
QUALIFY v <> 'null' AND 1 = row_number() OVER (PARTITION BY p, trait
    ORDER BY is_public, place NULLS LAST, if(keep = 'oldest', (t, m), NULL), t DESC, m DESC)
"""


class TraitRules(unittest.TestCase):
    def setUp(self) -> None:
        self.shop, self.random = self.enterContext(new_shop()), random.Random(SEED)
        self.sql = duckdb.connect(config={"threads": 1})
        self.sql.execute(
            "CREATE TABLE rules(trait TEXT, sources TEXT[], keep TEXT, ignore_empty BOOL)"
        )
        self.sql.executemany("INSERT INTO rules VALUES (?, ?, ?, ?)", RULES)

    def statement(self) -> Json:
        pick = self.random.choice
        return {
            "type": "identify",
            "userId": f"customer-{pick(range(6))}",
            "messageId": f"m{self.random.getrandbits(40)}",
            "timestamp": (NOW - timedelta(days=pick(range(1, 30)))).isoformat(),
            "traits": {name: pick(VALUES) for name, *_ in self.random.sample(RULES, 4)},
        }

    def send(self) -> None:
        for key in ["key-of-web", "key-of-backend", ADMIN]:
            self.shop.send([self.statement() for _ in range(25)], key)

    def expected(self, time: str) -> dict[str, Json]:
        self.shop.settle()
        export = self.shop.folder / "export.ndjson"
        export.write_text("\n".join(map(json.dumps, self.shop.ok("GET /v1/export"))))
        profiles: dict[str, Json] = {}
        rows = self.sql.execute(CHOSEN, {"export": str(export), "time": time}).fetchall()
        for key, name, value in rows:
            profiles.setdefault(key, {})[name] = json.loads(value)
        return profiles

    def found(self, keys: Json, query: str = "") -> dict[str, Json]:
        return {key: self.shop.ok(f"GET /v1/profiles/{key}{query}")["traits"] for key in keys}

    def check(self, customers: int) -> None:
        earlier, today = self.expected(EARLIER), self.expected(NOW.isoformat())
        self.assertEqual(len(today), customers)
        self.assertEqual(self.found(today), today)
        self.assertEqual(self.found(earlier, f"?as_of={EARLIER}"), earlier)
        for key, (name, *_) in itertools.product(today, RULES):
            history = self.shop.ok(f"GET /v1/profiles/{key}/traits/{name}/history")["history"]
            self.assertEqual(history[0]["value"] if history else None, today[key].get(name))
        members = self.shop.built("/v1/segments/ruled/members", consistency="strong")["members"]
        expected = {key for key, traits in today.items() if traits.get("t3") == "a"}
        self.assertEqual({one["id"] for one in members}, expected)

    def test_stored_and_late_statements_with_a_merge_and_its_undoing(self) -> None:
        shop = self.shop
        with shop.running(NOW.isoformat()):
            shop.ok("PUT /v1/segments/ruled", {"when": {"trait": "t3", "is": "a"}})
            self.send()
            refolded = self.expected(NOW.isoformat())
            self.assertNotEqual(self.found(refolded), refolded)
        with (shop.folder / "acquaint.toml").open("a") as file:
            for name, sources, keep, ignore_empty in RULES:
                file.write(f"[workspace.trait_rules.{name}]\nsources = {sources}\n")
                file.write(f"keep = '{keep}'\nignore_empty = {json.dumps(ignore_empty)}\n")
        with shop.running((NOW + timedelta(hours=1)).isoformat()):
            until("the refold", lambda: self.found(refolded) == refolded)
            self.check(6)
            self.send()
            link = {"kind": "must_link", "a": "user_id:customer-0", "b": "user_id:customer-1"}
            fact = shop.ok("POST /v1/facts", {**link, "author": "test", "reason": "a test"})
            self.check(5)
            shop.ok(f"DELETE /v1/facts/{fact['id']}")
            self.check(6)
