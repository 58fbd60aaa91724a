#!/usr/bin/env python3
"""Compares preferences with ten computed traits and those without, on one node. Needs Linux.

Usage: computed.py PROGRAM [PROFILES [MESSAGES_OF_EACH]]

The cost is the processor time of the node for a request. The time is the median at one client.
"""

import http.client
import json
import random
import statistics
import sys
import time
from contextlib import closing
from urllib.parse import urlsplit

from live_node import Json, call, caught_up, node, send_in_batches, spent_ns, thread_times_ns
from rows import figure, print_row

VIEWS = {"did": "Product Viewed", "within": "90d"}
ORDERS = {"did": "Order Completed", "within": "365d"}
TRAITS = [
    {"of": VIEWS, "op": "count"},
    {"of": VIEWS, "op": "recent", "property": "product_id"},
    *({"of": ORDERS, "op": op, "property": "revenue"} for op in ["sum", "mean", "max"]),
    *(
        {"of": VIEWS, "op": op, "property": "category"}
        for op in ["first", "last", "most_frequent", "unique", "unique_count"]
    ),
]
SEGMENTS = [
    *({**VIEWS, "where": {"category": f"c{number}"}, "times": {"at_least": 3}} for number in range(4)),
    {**ORDERS, "sum": "revenue", "at_least": 500},
    {"did_not": "Order Completed", "within": "45d"},
    {"did": "Email Opened", "within": "30d"},
    {"seen": True, "within": "7d"},
    {"preference": "topic0", "is": "some"},
    {"computed": "trait0", "at_least": 10},
]
LONG_PROFILES, LONG_MESSAGES, LONG_ROUNDS = 300, 500, 5


def message(user: int, turn: int) -> Json:
    rng = random.Random(f"{user} {turn}")
    product = rng.randrange(1_000)
    viewed = ("Product Viewed", {"product_id": f"p{product}", "category": f"c{product % 12}"})
    order = ("Order Completed", {"order_id": f"o{user}-{turn}", "total": rng.randrange(5, 200)})
    event, properties = rng.choices([viewed, order, ("Email Opened", {})], [6, 1, 3])[0]
    if turn < 2:
        event, properties = "Preference Stated", {"topic": f"topic{turn}", "value": "some"}
    return {"type": "track", "userId": f"user-{user}", "event": event, "properties": properties}


def send(api: str, profiles: int, turns: range) -> None:
    send_in_batches(api, [message(user, turn) for turn in turns for user in range(profiles)])
    caught_up(api)
    # The search index commits a moment later.
    time.sleep(2)


def measure(api: str, users: range, path: str) -> tuple[float, float]:
    """The cost and the time of a request, in microseconds."""
    times, before, computed = [], thread_times_ns(), "computed" in path
    with closing(http.client.HTTPConnection(urlsplit(api).netloc)) as connection:
        for user in users:
            began = time.perf_counter()
            connection.request("GET", f"/v1/profiles/user_id:user-{user}{path}")
            text = connection.getresponse().read()
            times.append(time.perf_counter() - began)
            body = json.loads(text)
            if "error" in body or len(body.get("computed", [])) != computed * len(TRAITS):
                sys.exit(f"unexpected response: {body}")
    return spent_ns(before) / len(users) / 1e3, statistics.median(times) * 1e6


def compare(api: str, profiles: int, case: str) -> None:
    """Each side has its own half of the customers, so it fills no cache for the other."""
    plain = measure(api, range(0, profiles, 2), "/preferences")
    computed = measure(api, range(1, profiles, 2), "/preferences?computed=true")
    quantities = [("cost", "processor time"), ("time", "median time")]
    for (id_, quantity), without, own in zip(quantities, plain, computed, strict=True):
        title = f"{quantity} of preferences with ten computed traits, {case}"
        figures = figure("node", own), figure("without computed traits", without)
        print_row(f"{case.replace(' ', '-')}/{id_}", title, "µs", *figures)


def after_a_click(program: str) -> None:
    """Preferences with segments and computed traits after a long history, beside a cached lookup."""
    users, path, costs = range(LONG_PROFILES), "/preferences?segments=true&computed=true", []
    with node(program, enabled=True) as (api, _):
        define_traits(api)
        for number, when in enumerate(SEGMENTS):
            call(f"{api}/segments/segment{number}", {"when": when}, "PUT")
        send(api, LONG_PROFILES, range(LONG_MESSAGES))
        view = {"type": "track", "event": "Product Viewed", "properties": {"product_id": "p1", "category": "c1"}}
        for _ in range(LONG_ROUNDS):
            send_in_batches(api, [{**view, "userId": f"user-{user}"} for user in users])
            send(api, 0, range(0))
            own, _ = measure(api, users, path)
            # The first lookup fills the cache.
            cached, _ = [measure(api, users, "") for _ in range(2)][1]
            costs.append((own, cached))
    own_rounds, cached_rounds = zip(*costs, strict=True)
    title = "processor time of preferences with ten segments and ten computed traits, 500 messages and a click"
    print_row("after-a-click/cost", title, "µs", figure("node", *own_rounds), figure("a cached lookup", *cached_rounds))


def define_traits(api: str) -> None:
    for number, definition in enumerate(TRAITS):
        call(f"{api}/computed-traits/trait{number}", definition, "PUT")


def main(program: str, profiles: int = 4_000, messages: int = 20) -> None:
    with node(program, enabled=True) as (api, _):
        define_traits(api)
        send(api, profiles, range(messages))
        compare(api, profiles, "first read")
        compare(api, profiles, "unchanged customer")
        send(api, profiles, range(messages, messages + 1))
        compare(api, profiles, "after a message")
    after_a_click(program)


if __name__ == "__main__":
    main(sys.argv[1], *map(int, sys.argv[2:]))
