"""Every measure and every kind of condition equals SQL over an export.

Percentiles and intervals have a tolerance. All other values agree to the last digit.
"""

import itertools
import json
import os
import unittest
from datetime import datetime, timedelta
from decimal import Decimal

from computed import COMPUTED
from node import Json
from population import INTERVALS, MEASURES, OF_CUSTOMERS, PERCENTILES, UNITS, figures
from segments import SEGMENTS, members
from shop import Shop, new_shop
from stream import Stream
from tables import load_tables

SEED = int(os.environ.get("SEED") or 1)
START = datetime.fromisoformat("2024-02-29T12:30:00Z")
# Its clocks change on 5 November 2023, and between the second and the third start.
ZONE = "America/New_York"
CUSTOMERS, BROWSERS = 60, 5
SIGNED = {"author": "test", "reason": "a test"}


class Oracle(unittest.TestCase):
    maxDiff = 2_000

    def setUp(self) -> None:
        self.shop: Shop = self.enterContext(new_shop())
        # The segments and measures that had something to compare.
        self.tried: set[str] = set()
        self.zone = "UTC"

    def load(self, now: datetime) -> None:
        self.now = now
        self.sql = load_tables(self.shop, self.shop.export(), now, self.zone, "customers.sql")
        [(self.today,)] = self.sql.execute("SELECT today()").fetchall()

    def rows(self, sql: str) -> dict[str, list[Json]]:
        """The other columns of a result by the first one."""
        rows = self.sql.execute(sql).fetchall()
        return {
            key: [float(one) if isinstance(one, Decimal) else one for one in rest]
            for key, *rest in rows
        }

    def check_measure(self, name: str, sql: str, far: int, near: int, **query: Json) -> None:
        for end, days in [("from", far), ("to", near)]:
            query[end] = self.today - timedelta(days=days)
        with self.subTest(name, now=self.now.isoformat(), **query):
            body = self.shop.built(f"/v1/measures/{name}", **query, **UNITS.get(name, {}))
            self.assertEqual(body["timeZone"], self.zone)
            parts = {one.get("key", ""): one for one in [body, *body.get("groups", [])]}
            parts["previous"] = body["previous"]
            found = {
                key: [one["value"], one["n"], one.get("customers")]
                for key, one in parts.items()
                if one["value"] or one["n"] or one.get("customers")
            }
            rows, expected = self.rows(sql), {}
            for key, (value, n, customers, *_) in rows.items():
                given = parts.get(key, {}).get("value") or 0
                is_near = name in PERCENTILES and value - 0.05 <= given <= value * 1.016 + 0.05
                expected[key] = [given if is_near else value, n, customers]
            if "previous" in expected:
                expected["previous"][2] = None
            self.tried.update([name] if "" in found else [])
            self.assert_same(found, {key: row for key, row in expected.items() if any(row)})
            for key in found:
                self.check_interval(name, parts[key], rows[key][3:])

    def assert_same(self, found: Json, expected: Json) -> None:
        pairs = {key: (found.get(key), expected.get(key)) for key in sorted(found | expected)}
        self.assertFalse({key: pair for key, pair in pairs.items() if pair[0] != pair[1]})

    def check_interval(self, name: str, body: Json, sums: list[float]) -> None:
        ends = INTERVALS[name](body["n"], *sums) if name in INTERVALS and body["n"] else None
        self.assertEqual("interval" in body, ends is not None, body)
        step = 0.001 if name in ("sentiment", "peak_end") else 0.1
        for end, value in zip(["low", "high"], ends or [], strict=False):
            self.assertAlmostEqual(body["interval"][end], value, delta=step, msg=body)

    def check_population(self, groupings: list[str], far: int, near: int, segment: Json) -> None:
        self.sql.execute(f"CREATE TABLE chosen AS {members(segment)}")
        for name, by in itertools.product(MEASURES, groupings):
            if name not in OF_CUSTOMERS or by not in ("day", "week", "month"):
                sql = figures(name, by, far, near, "FROM chosen")
                self.check_measure(name, sql, far, near, by=by, segment=segment)
        self.check_stages("stages", "", far, near, segment)
        self.check_stages("main_stages", ".main", far, near, segment)

    def check_stages(self, table: str, ending: str, far: int, near: int, segment: Json) -> None:
        known = f"""FROM {table} JOIN chosen USING (p)
            JOIN (VALUES ({near}), ({far + 1})) ends(d) ON ago(t) >= d"""
        for name, rows in [
            ("stages", f"arg_max(stage, t) k {known} GROUP BY p, d"),
            ("transitions", f"previous || '>' || stage k {known} AND ago(t) <= d + {far - near}"),
        ]:
            sql = f"""SELECT key, count(*), count(*), count(DISTINCT p)
                FROM (SELECT p, unnest(if(d = {near}, ['', k], ['previous'])) AS key
                      FROM (SELECT p, d, {rows}) WHERE k IS NOT NULL) GROUP BY key"""
            self.check_measure(name + ending, sql, far, near, by="stage", segment=segment)

    def check_new_zone(self) -> None:
        """The time zone applies to the stored history, in summer and in winter."""
        self.zone = ZONE
        self.shop.ok("PUT /v1/experience/settings", {"time_zone": ZONE})
        self.load(self.now)
        for name, by in [("touches", "day"), ("revenue", "month"), ("revenue.net", "month")]:
            self.check_measure(name, figures(name, by, 364, 0, members(None)), 364, 0, by=by)

    def check_segments(self) -> None:
        everybody = self.rows(members(None))
        for name, (definition, _) in SEGMENTS.items():
            with self.subTest(name, now=self.now.isoformat(), definition=definition):
                body = self.shop.built(f"/v1/segments/{name}/members", limit=1_000)
                expected = set(self.rows(members(name)))
                self.tried.update([name] if 0 < len(expected) < len(everybody) else [])
                self.assertEqual({one["id"] for one in body["members"]}, expected)
                self.assertEqual(body["total"], len(expected))

    def check_customers(self) -> None:
        names = self.sql.table("customers").columns[1:]
        when = {"any": [{"seen": True}, *({"measure": name, "exists": True} for name in names)]}
        self.shop.ok("PUT /v1/segments/measured", {"when": when})
        stages = self.rows("SELECT p, arg_max(stage, t), iso(max(t)) FROM stages GROUP BY p")
        for key, values in self.rows("FROM customers").items():
            leaves = self.shop.ok(f"GET /v1/profiles/{key}/segments/measured/explain")["conditions"]
            found = {one["condition"]["measure"]: one["value"] for one in leaves[1:]}
            profile = self.shop.ok(f"GET /v1/profiles/{key}?fields=measures,stage")
            with self.subTest(key, now=self.now.isoformat()):
                self.assert_same(found, dict(zip(names, values, strict=True)))
                self.assertEqual([profile["stage"]["name"], profile["stage"]["since"]], stages[key])
                self.assertEqual(profile["measures"].get("risk", {}).get("score"), found["risk"])

    def check_computed(self) -> None:
        columns = ", ".join(sql for _, sql in COMPUTED.values())
        for key, values in self.rows(f"SELECT p, {columns} FROM customers c").items():
            found = self.shop.ok(f"GET /v1/profiles/{key}/preferences?computed=true")["computed"]
            self.tried.update(name for name, value in found.items() if value)
            with self.subTest(key, now=self.now.isoformat()):
                self.assert_same(found, dict(zip(COMPUTED, values, strict=True)))

    def check_trend(self) -> None:
        """Without a period, each of the last 400 days has the rate of all orders until it."""
        body = self.shop.built("/v1/measures/repeat_purchase_rate", by="day")
        expected = self.rows("""SELECT (today() - d::INT)::TEXT, count_if(n > 1), count(*)
            FROM (SELECT d, p, count(*) n FROM range(400) r(d), orders
                  WHERE ago(t) >= d GROUP BY ALL) GROUP BY d""")
        self.assertEqual({one["key"]: [one["num"], one["n"]] for one in body["groups"]}, expected)
        self.assertTrue(body["truncated"])

    def check_context(self) -> None:
        rows = self.rows("""SELECT p, arg_max(stage, t), max(risk) r
            FROM customers JOIN stages USING (p) JOIN (FROM messages SELECT p GROUP BY p
                HAVING count(*) < 64) USING (p) GROUP BY p ORDER BY r DESC LIMIT 3""")
        for key, (stage, risk) in rows.items():
            text = self.shop.ok(f"GET /v1/profiles/{key}/context?budget=4000")["text"]
            self.assertIn(f"- journey stage {stage}; risk of leaving {risk} of 100: ", text)
            self.assertRegex(text, r"- views: \d+ \(computed\)")
            self.assertNotIn("sum revenue", text)

    def check(self, now: datetime, by: list[str], far: int, near: int, segment: Json) -> None:
        self.load(now)
        self.check_segments()
        self.check_population(by, far, near, segment)
        self.check_customers()
        self.check_computed()

    def test_a_stream_with_late_messages_merges_and_a_moving_clock(self) -> None:
        shop, stream = self.shop, Stream(SEED, CUSTOMERS, BROWSERS, START)
        with shop.running(START.isoformat()):
            for name, (definition, _) in COMPUTED.items():
                shop.ok(f"PUT /v1/computed-traits/{name}", definition)
            for name, (definition, _) in SEGMENTS.items():
                # The stock segments begin with stored history, and the others follow messages.
                if name == "two_bad":
                    shop.send(stream.public, "key-of-web")
                    shop.send(stream.messages[::2])
                shop.ok(f"PUT /v1/segments/{name}", definition)
            shop.send(stream.messages)
            self.check(START, ["day", "agent", "touchpoint"], 119, 0, None)
            self.check_trend()
            self.check_context()
            self.check_new_zone()
            names = {one["name"] for one in shop.ok("GET /v1/measures")["measures"]}
        # Each start follows a SIGKILL. The results of most customers change only by their timers.
        with shop.running((now := START + timedelta(days=9, hours=12)).isoformat()):
            pairs = [
                (f"user_id:customer-{n}", f"user_id:customer-{n + 1}") for n in range(0, 16, 2)
            ]
            links = [{"kind": "must_link", "a": a, "b": b, **SIGNED} for a, b in pairs]
            facts = [shop.ok("POST /v1/facts", link) for link in links]
            self.check(now, ["week", "nps_class"], 64, 12, "s0")
            self.assertEqual(len(self.rows(members(None))), CUSTOMERS + BROWSERS - 8)
        with shop.running((now := START + timedelta(days=40)).isoformat()):
            for fact in facts[:6]:
                shop.ok(f"DELETE /v1/facts/{fact['id']}")
            self.check(now, ["channel", "month"], 69, 0, None)
            self.assertEqual(len(self.rows(members(None))), CUSTOMERS + BROWSERS - 2)
        self.assertEqual(self.tried, names | SEGMENTS.keys() | COMPUTED.keys())

    def test_the_surveys_and_orders_of_the_sample(self) -> None:
        with self.shop.running(START.isoformat()):
            sample = self.shop.command(
                "generate", "--customers", "60", "--until", START.isoformat()
            )
            self.shop.send([json.loads(line) for line in sample.splitlines()])
            self.load(START)
            names = {"nps", "csat", "ces", "sentiment", "orders", "repeat_purchase_rate"}
            for name in sorted(names):
                sql = figures(name, "channel", 364, 0, members(None))
                self.check_measure(name, sql, 364, 0, by="channel")
        self.assertEqual(self.tried, names)
