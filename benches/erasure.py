#!/usr/bin/env python3
"""Measures erasure on one node: one customer, many beside lookups, the scrub, and the marks.

Usage: erasure.py PROGRAM [PROFILES [ERASURES [MARKS]]]
"""

import http.client
import random
import subprocess
import sys
import time
from collections.abc import Callable
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path
from urllib.parse import urlsplit

from segments import bytes_below, call, load, node, seconds

SINGLES, QUIET_SECONDS, LOOKUPS_PER_SECOND, KEYS_MAX = 9, 10, 500, 16


def run(program: str, api: str, line: str, text: str = "") -> None:
    command = [program, *line.split(), "--url", api.removesuffix("/v1")]
    subprocess.run(command, input=text, text=True, stdout=subprocess.DEVNULL, check=True)


def lookup_p99(api: str, users: range, is_over: Callable[[], bool]) -> float:
    """The 99th percentile of paced lookups in milliseconds. It includes the wait for earlier ones."""
    connection, rng = http.client.HTTPConnection(urlsplit(api).netloc), random.Random(1)
    times: list[float] = []
    began = time.monotonic()
    while not (times and is_over()):
        planned = began + len(times) / LOOKUPS_PER_SECOND
        time.sleep(max(0, planned - time.monotonic()))
        connection.request("GET", f"/v1/profiles/user_id:user-{rng.choice(users)}")
        response = connection.getresponse()
        body = response.read()
        if response.status != 200:
            raise RuntimeError(f"a lookup failed: {body!r}")
        times.append(time.monotonic() - planned)
    return 1000 * sorted(times)[len(times) * 99 // 100]


def beside_lookups(api: str, users: range, work: Callable[[], object]) -> str:
    with ThreadPoolExecutor(1) as pool:
        running = pool.submit(seconds, work)
        p99 = lookup_p99(api, users, running.done)
    return f"{running.result():.1f} s, lookups p99 {p99:.2f} ms"


def megabytes(data: Path) -> str:
    return f"{bytes_below(data) / 1e6:.1f} MB"


def mark(api: str, marks: int) -> None:
    def erase(first: int) -> None:
        keys = [f"user_id:gone-{number}" for number in range(first, min(first + KEYS_MAX, marks))]
        call(f"{api}/erasures/marks-{first}", {"keys": keys}, "PUT")

    with ThreadPoolExecutor(8) as pool:
        list(pool.map(erase, range(0, marks, KEYS_MAX)))


def main(program: str, profiles: int = 100_000, erasures: int = 10_000, marks: int = 10**6) -> None:
    kept = range(erasures + SINGLES, profiles)
    with node(program, enabled=True) as (api, data):
        plain = seconds(load, api, profiles)
        # It ends when the derived data has caught up.
        run(program, api, "erasures scrub --wait")
        print(f"{profiles} profiles: {megabytes(data)}")
        print(f"idle: {beside_lookups(api, kept, lambda: time.sleep(QUIET_SECONDS))}")
        lines = [f"erase user_id:user-{user} --yes --wait" for user in range(erasures, kept.start)]
        times = sorted(seconds(run, program, api, line) for line in lines)
        print(f"one erasure: median {times[SINGLES // 2]:.2f} s, longest {times[-1]:.2f} s")
        keys = "".join(f"user_id:user-{user}\n" for user in range(erasures))
        many = beside_lookups(api, kept, lambda: run(program, api, "erase -f - -y --wait", keys))
        print(f"{erasures} erasures: {many}")
        scrub = beside_lookups(api, kept, lambda: run(program, api, "erasures scrub --wait"))
        print(f"scrub: {scrub}, {megabytes(data)}", flush=True)
    with node(program, enabled=True) as (api, _):
        mark(api, marks)
        run(program, api, "erasures scrub --wait")
        marked = seconds(load, api, profiles)
    print(f"ingest with {marks} marks: {plain / marked:.2f} of {5 * profiles / plain:.0f} messages/s")


if __name__ == "__main__":
    main(sys.argv[1], *map(int, sys.argv[2:]))
