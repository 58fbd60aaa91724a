"""A start with a wrong clock leaves members, triggers and the audit log as they were."""

import unittest
from datetime import datetime, timedelta

from node import Json, until
from shop import Shop, new_shop

NOW = datetime.fromisoformat("2024-02-29T12:30:00Z")
SEGMENTS = {"recent": "did", "silent": "did_not"}


def call(user: str, time: datetime) -> Json:
    return {"type": "track", "event": "Called", "userId": user, "timestamp": time.isoformat()}


def sizes(shop: Shop) -> list[int]:
    return [shop.built(f"/v1/segments/{name}/members")["total"] for name in SEGMENTS]


def fired(shop: Shop) -> list[str]:
    changes = shop.ok("GET /v1/segments/changes?cursor=start&fired=true")["changes"]
    return [f"{one['kind']} {one['segment']} {one['cause']}" for one in changes]


def definitions_in_audit_log(shop: Shop) -> int:
    definitions = [one for one in shop.ok("GET /v1/audit") if one["action"] == "put_segment"]
    return sum(one["object"] in SEGMENTS for one in definitions)


class Clocks(unittest.TestCase):
    def setUp(self) -> None:
        self.shop = shop = self.enterContext(new_shop())
        with shop.running(NOW.isoformat()):
            for name, kind in SEGMENTS.items():
                shop.ok(f"PUT /v1/segments/{name}", {"when": {kind: "Called", "within": "30d"}})
            shop.send([call("ada", NOW - timedelta(days=1)), call("bob", NOW - timedelta(days=60))])
            self.assertEqual((sizes(shop), fired(shop)), ([1, 1], []))

    def test_a_clock_that_returns(self) -> None:
        shop = self.shop
        for days, meanwhile in [(400, [1, 1]), (40, [0, 2]), (-400, [2, 0])]:
            with shop.running((NOW + timedelta(days=days)).isoformat()):
                self.assertIn("the clock of this node has jumped", shop.command("status"))
                self.assertEqual((sizes(shop), fired(shop)), (meanwhile, []), days)
                shop.ok("PUT /v1/segments/other", {"when": {"did": "Called"}})
            with shop.running((NOW + timedelta(minutes=5)).isoformat()):
                self.assertEqual((sizes(shop), fired(shop)), ([1, 1], []), days)
                self.assertEqual(definitions_in_audit_log(shop), 2, days)
        with shop.running((now := NOW + timedelta(minutes=6)).isoformat()):
            shop.send([call("cy", now)])
            until("the trigger", lambda: "entered recent message" in fired(shop))

    def test_triggers_follow_a_confirmed_stop(self) -> None:
        shop = self.shop
        (shop.folder / "data/clock").unlink()
        with shop.running((NOW + timedelta(days=40)).isoformat()):
            expected = ["entered silent time", "exited recent time"]
            until("the triggers", lambda: sorted(fired(shop)) == expected)
