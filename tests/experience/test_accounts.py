"""Accounts equal SQL over an export: members, traits, orders, NPS, matters and conditions."""

import json
import os
import random
import unittest
from datetime import datetime, timedelta
from decimal import Decimal

from node import Json
from shop import Shop, new_shop
from stream import Stream
from tables import load_tables

SEED = int(os.environ.get("SEED") or 1)
START = datetime.fromisoformat("2024-02-29T12:30:00Z")
CUSTOMERS = 60
ACCOUNTS = [f"account-{number}" for number in range(6)]
PLANS = ["gold", "free"]
TRAITS = {"plan": PLANS, "seats": [1, 2, None], "site": [{"a": 1}, {"b": [2]}]}
NPS = ["promoters", "passives", "detractors", "score"]


def statements(sender: str, count: int) -> list[Json]:
    """Joins and removals. They have few different times, so that many are tied."""
    chance, messages = random.Random(f"{SEED} {sender}"), []
    for number in range(count):
        account = chance.choice(ACCOUNTS)
        message = {
            "userId": f"customer-{chance.randrange(CUSTOMERS)}",
            "messageId": f"{sender}-{number}",
            "timestamp": (START - timedelta(days=chance.choice([1, 2, 40, 500]))).isoformat(),
        }
        if chance.randrange(3):
            names = chance.sample(sorted(TRAITS), chance.randrange(3))
            traits = {name: chance.choice(TRAITS[name]) for name in names}
            message |= {"type": "group", "groupId": account, "traits": traits}
        else:
            places = [{"properties": {name: account}} for name in ["group_id", "account_id"]]
            message |= chance.choice([*places, {"context": {"groupId": account}}, {}])
            message |= {"type": "track", "event": "Account Removed User"}
        messages.append(message)
    return messages


class Accounts(unittest.TestCase):
    def setUp(self) -> None:
        self.shop: Shop = self.enterContext(new_shop())

    def pages(self, path: str, name: str, **query: object) -> list[Json]:
        entries, page = [], None
        while True:
            body = self.shop.built(path, consistency="strong", limit=4, page=page, **query)
            entries += body[name]
            if not (page := body.get("next")):
                return entries

    def assert_rows(self, found: list[tuple[Json, ...]], sql: str) -> None:
        with self.subTest(sql):
            self.assertCountEqual(found, self.sql.execute(sql).fetchall())
            self.assertTrue(found)

    def check_accounts(self) -> None:
        counts, traits, orders, scores = [], [], [], []
        for account in self.pages("/v1/accounts", "accounts"):
            key = account["id"]
            if account["memberCount"]:
                counts.append((key, account["memberCount"], account["openMatters"]))
            for name, value in account["traits"].items():
                text = json.dumps(value, separators=(",", ":"))
                traits.append((key, name, text, account["origins"][name]["time"]))
            for currency, money in account["orders"].items():
                sums = (money["orders"], Decimal(money["revenue"]), Decimal(money["refunded"]))
                if any(sums):
                    orders.append((key, currency, *sums))
            if "nps" in account:
                scores.append((key, *(account["nps"][name] for name in NPS)))
        self.assert_rows(
            counts,
            """SELECT account, count(*), (SELECT count(*) FROM open_matters WHERE account = m.account)
            FROM memberships m GROUP BY account""",
        )
        self.assert_rows(traits, "SELECT account, name, newest, iso(stated) FROM account_traits")
        self.assert_rows(orders, "FROM account_orders")
        self.assert_rows(scores, "FROM account_nps")

    def check_members(self) -> None:
        members, matters = [], []
        for key in ACCOUNTS:
            path = f"/v1/accounts/{key}"
            members += [(key, one["id"], one["since"]) for one in self.pages(path, "members")]
            for one in self.pages(path, "members", open="true"):
                matters += [(key, one["id"], matter["overdue"]) for matter in one["openMatters"]]
        self.assert_rows(members, "SELECT account, p, iso(since) FROM memberships")
        self.assert_rows(
            matters,
            "SELECT account, p, overdue FROM memberships JOIN open_matters USING (account, p)",
        )

    def check_customers(self) -> None:
        own, segments = [], []
        for (key,) in self.sql.execute("SELECT DISTINCT p FROM messages").fetchall():
            profile = self.shop.built(f"/v1/profiles/{key}", fields="accounts")
            own += [(account["id"], key) for account in profile["accounts"]]
        self.assert_rows(own, "SELECT account, p FROM memberships")
        for plan in PLANS:
            members = self.pages(f"/v1/segments/{plan}/members", "members")
            segments += [(plan, one["id"]) for one in members]
        self.assert_rows(
            segments,
            """SELECT DISTINCT newest->>'$', p FROM memberships JOIN account_traits USING (account)
            WHERE name = 'plan'""",
        )

    def check(self, now: datetime) -> None:
        lines = self.shop.export()
        trusted = [one for one in lines if one.get("interaction", {}).get("trust") == "server"]
        self.sql = load_tables(self.shop, trusted, now, "UTC", "accounts.sql")
        with self.subTest(now=now.isoformat(), seed=SEED):
            self.check_accounts()
            self.check_members()
            self.check_customers()

    def test_late_messages_public_keys_merges_and_a_moving_clock(self) -> None:
        shop = self.shop
        history = Stream(SEED, CUSTOMERS, 0, START).messages
        history = [one for one in history if one["type"] != "group"] + statements("server", 120)
        claims = Stream(-SEED - 1, CUSTOMERS // 3, 0, START).messages + statements("web", 30)
        claims = [one | {"messageId": f"claim-{one['messageId']}"} for one in claims]
        with shop.running(START.isoformat()):
            for plan in PLANS:
                shop.ok(f"PUT /v1/segments/{plan}", {"when": {"group": "plan", "is": plan}})
            shop.send(history[::2])
            shop.send(claims, "key-of-web")
            shop.send(history[1::2])
            facts = []
            for number in range(0, 12, 2):
                a, b = (f"user_id:customer-{number + step}" for step in [0, 1])
                link = {"kind": "must_link", "a": a, "b": b, "author": "test", "reason": "a test"}
                facts.append(shop.ok("POST /v1/facts", link))
            self.check(START)
        # This start follows a SIGKILL, and promises have become overdue.
        with shop.running((now := START + timedelta(days=30)).isoformat()):
            for fact in facts[:4]:
                shop.ok(f"DELETE /v1/facts/{fact['id']}")
            self.check(now)
