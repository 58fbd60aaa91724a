"""A life: the webhooks of one vendor about a few customers, and the state that they must leave.

Each order of arrival gets a workspace. The tests of a life read the state after the natural order,
and one test compares it with those after all other orders.
"""

import http.client
import json
import random
import re
import time
import unittest
from collections.abc import Sequence
from dataclasses import dataclass, field
from datetime import UTC, datetime, timedelta
from typing import Any, ClassVar
from urllib.parse import urlencode

import signing

SHUFFLES = 3
ARRIVALS = ("natural", "reversed", *(f"shuffle{seed}" for seed in range(SHUFFLES)))
WAIT_S_MAX = 120
# A request leaves the queue after 30 days, so the lives are recent.
START = datetime.now(UTC).replace(minute=0, second=0, microsecond=0) - timedelta(days=10)
TIME = re.compile(r"\d{4}-\d\d-\d\dT[\d:.]+Z")

Json = Any


def moment(hour: float) -> datetime:
    """The time of an hour of a life, from 0 to 200."""
    return START + timedelta(hours=hour)


def iso(hour: float) -> str:
    return f"{moment(hour):%Y-%m-%dT%H:%M:%SZ}"


def seconds(hour: float) -> int:
    return int(moment(hour).timestamp())


@dataclass
class Webhook:
    body: bytes
    headers: dict[str, str] = field(default_factory=dict)
    query: str = ""
    # The connector, if it is not that of the life.
    preset: str | None = None


def as_json(body: Json, headers: dict[str, str] | None = None) -> Webhook:
    sent = {"Content-Type": "application/json", **(headers or {})}
    return Webhook(json.dumps(body).encode(), sent)


def as_form(fields: dict[str, str], query: str = "") -> Webhook:
    headers = {"Content-Type": "application/x-www-form-urlencoded"}
    return Webhook(urlencode(fields).encode(), headers, query)


def arranged(webhooks: Sequence[Webhook], arrival: str) -> Sequence[Webhook]:
    if arrival == "natural":
        return webhooks
    if arrival == "reversed":
        return webhooks[::-1]
    rng = random.Random(arrival)
    repeated = [*webhooks, *rng.choices(webhooks, k=len(webhooks) // 2 + 1)]
    return rng.sample(repeated, len(repeated))


def comparable(value: Json) -> Json:
    """A value without the times of receipt, which Twilio's texts have for lack of their own."""
    if isinstance(value, dict):
        return {name: comparable(one) for name, one in value.items()}
    if isinstance(value, list):
        return [comparable(one) for one in value]
    if isinstance(value, str) and TIME.fullmatch(value) and value > iso(230):
        return "the time of receipt"
    return value


@dataclass
class Workspace:
    address: str
    name: str

    def request(self, route: str, body: bytes | None, headers: dict[str, str]) -> bytes:
        connection = http.client.HTTPConnection(self.address, timeout=WAIT_S_MAX)
        try:
            connection.request(*route.split(" "), body, headers)
            response = connection.getresponse()
            text = response.read()
        finally:
            connection.close()
        if response.status >= 300:
            raise RuntimeError(f"{self.name}: {route}: {response.status} {text!r} for {body!r}")
        return text

    def deliver(self, preset: str, webhook: Webhook) -> bytes:
        headers = webhook.headers | signing.proof(preset, webhook.query, webhook.body)
        route = f"POST /v1/connectors/{self.name}/{preset}{webhook.query}"
        return self.request(route, webhook.body, headers)

    def authorization(self) -> dict[str, str]:
        return {"Authorization": f"Bearer token-of-{self.name}"}

    def put(self, path: str, body: Json) -> None:
        sent = as_json(body, self.authorization())
        self.request(f"PUT /v1/{path}", sent.body, sent.headers)

    def lines(self, path: str) -> list[Json]:
        route = f"GET /v1/{path}{'&' if '?' in path else '?'}consistency=strong"
        text = self.request(route, None, self.authorization())
        return [json.loads(line) for line in text.splitlines()]

    def read(self, path: str) -> Json:
        return self.lines(path)[0]

    def settle(self) -> None:
        """Waits until identity has no work left, and the queue has all customers."""
        deadline = time.monotonic() + WAIT_S_MAX
        while self.lines("identity/evidence")[-1]["partition"]["pending"] or (
            "building" in self.read("queues")
        ):
            if time.monotonic() > deadline:
                raise TimeoutError(f"{self.name} has not settled in {WAIT_S_MAX} s")
            time.sleep(0.05)

    def state(self) -> Json:
        """The customers, the profiles without any message, and the tasks in the queue `waiting`.

        The name of a profile is its first address or number, or else its first identifier.
        """
        self.settle()
        customers, empty, names = {}, [], {}
        for profile in (line["profile"] for line in self.lines("export") if "profile" in line):
            held = sorted((one["namespace"], one["value"]) for one in profile["identifiers"])
            name = names[profile["id"]] = held[0][1]
            if profile["seen"]["interactions"] == 0:
                empty.append(name)
            else:
                customers[name] = self.customer(profile) | {"ids": [value for _, value in held]}
        entries = self.read("queues?name=waiting")["entries"]
        waiting = {names[entry["customer"]["id"]]: entry["tasks"] for entry in entries}
        return comparable({"customers": customers, "empty": sorted(empty), "waiting": waiting})

    def customer(self, profile: Json) -> Json:
        path = f"profiles/{profile['id']}"
        timeline = self.read(f"{path}/timeline?limit=100")["interactions"]
        return {
            "traits": profile["traits"],
            "consents": {one["purpose"]: one["granted"] for one in profile["consents"]},
            "totals": profile["orders"],
            "surveys": profile["surveys"],
            "seen": [profile["seen"].get(end) for end in ("first", "last")],
            # A refusal is copied for those who have its address when it arrives.
            "messages": {
                one["messageId"]: one.get("event", one["type"])
                for one in timeline
                if not one["messageId"].startswith("statement-copy-")
            },
            **self.read(f"{path}?fields=story")["story"],
        }


def words(cases: list[Json]) -> list[str]:
    """The texts of conversations or tickets with their sides, oldest first."""
    said = sorted((one for case in cases for one in case["words"]), key=lambda one: one["time"])
    return [f"{one['side']}: {one['text']}" for one in said]


def events(customer: Json) -> list[str]:
    """The names of the other events in a story, oldest first."""
    return [one["event"] for one in reversed(customer["events"])]


def by_id(items: list[Json], *names: str) -> dict[str, tuple[Json, ...]]:
    """Some members of each order, ticket or conversation."""
    return {one["id"]: tuple(map(one.get, names)) for one in items}


class Life(unittest.TestCase):
    address: ClassVar[str]
    preset: ClassVar[str]
    webhooks: ClassVar[Sequence[Webhook]]
    # Further lines of the configuration, after those of the connector.
    settings = ""
    maxDiff = None

    @classmethod
    def workspace(cls, arrival: str) -> Workspace:
        return Workspace(cls.address, cls.name_of(arrival))

    @classmethod
    def name_of(cls, arrival: str) -> str:
        return f"{cls.__name__.lower()}_{arrival}"

    @classmethod
    def configuration(cls) -> str:
        return "".join(
            f'[[workspace]]\nname = "{name}"\n'
            f'[[workspace.token]]\nname = "test"\ntoken = "token-of-{name}"\n'
            'scopes = ["profiles:read", "export", "admin"]\n'
            f"{connector(cls.preset)}{cls.settings}\n"
            for name in map(cls.name_of, ARRIVALS)
        )

    def assert_customers(self, *addresses: list[str]) -> None:
        """Checks that there are just these customers, each with these addresses and numbers."""
        found = [[key for key in one["ids"] if ":" not in key] for one in self.customers.values()]
        self.assertCountEqual(found, addresses)

    @classmethod
    def setUpClass(cls) -> None:
        for arrival in ARRIVALS:
            for webhook in arranged(cls.webhooks, arrival):
                cls.workspace(arrival).deliver(webhook.preset or cls.preset, webhook)
        cls.states = {arrival: cls.workspace(arrival).state() for arrival in ARRIVALS}
        cls.customers = cls.states["natural"]["customers"]
        cls.empty = cls.states["natural"]["empty"]
        cls.waiting = cls.states["natural"]["waiting"]

    def test_every_order_of_arrival_gives_the_same_state(self) -> None:
        for arrival in ARRIVALS[1:]:
            with self.subTest(arrival):
                self.assertEqual(self.states[arrival], self.states["natural"])


def connector(preset: str) -> str:
    """The start of the table of a connector, which has the name of its preset."""
    table = f'[[workspace.connector]]\nname = "{preset}"\npreset = "{preset}"\n'
    return table + signing.keys(preset)
