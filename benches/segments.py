#!/usr/bin/env python3
"""Measures segments on one node: ingest, build, message to transition, reads, and size on disk.

Usage: segments.py PROGRAM [PROFILES [MESSAGES_PER_SECOND]]
"""

import json
import random
import socket
import subprocess
import sys
import tempfile
import time
import urllib.error
import urllib.request
from collections.abc import Callable, Iterator
from concurrent.futures import ThreadPoolExecutor
from contextlib import contextmanager, suppress
from pathlib import Path
from typing import Any

SEGMENTS, BATCH, LOAD_SECONDS, WAIT_SECONDS = 100, 500, 10, 3600
OPENER = urllib.request.build_opener(urllib.request.ProxyHandler({}))
Json = dict[str, Any]


def call(url: str, body: Json | None = None, method: str | None = None) -> Any:
    data = None if body is None else json.dumps(body).encode()
    request = urllib.request.Request(url, data, {"content-type": "application/json"}, method=method)
    with OPENER.open(request, timeout=120) as response:
        return json.load(response)


@contextmanager
def node(program: str, enabled: bool, sections: str = "") -> Iterator[tuple[str, Path]]:
    with socket.create_server(("127.0.0.1", 0)) as free:
        address = f"127.0.0.1:{free.getsockname()[1]}"
    with tempfile.TemporaryDirectory() as folder:
        config = Path(folder, "acquaint.toml")
        config.write_text(
            f'data_dir = "{folder}/data"\nlisten = "{address}"\n'
            f"[experience]\nenabled = {json.dumps(enabled)}\n{sections}"
        )
        quiet = subprocess.DEVNULL
        process = subprocess.Popen([program, "serve", "--config", config], stdout=quiet, stderr=quiet)
        try:
            while process.poll() is None:
                try:
                    call(f"http://{address}/health/ready")
                    break
                except OSError:
                    time.sleep(0.1)
            yield f"http://{address}/v1", Path(folder, "data")
        finally:
            process.terminate()
            process.wait()


def message(user: int, number: int) -> Json:
    rng = random.Random(number)
    viewed = ("Product Viewed", {"category": f"c{rng.randrange(SEGMENTS)}"})
    order = ("Order Completed", {"order_id": f"o{number}", "total": rng.randrange(5, 200)})
    answer = ("Survey Answered", {"survey": "nps", "score": rng.randrange(11)})
    event, properties = rng.choices([viewed, order, answer], [7, 2, 1])[0]
    ids = {"type": "track", "userId": f"user-{user}", "messageId": f"m{number}"}
    return {**ids, "event": event, "properties": properties}


def condition(number: int) -> Json:
    viewed = {"did": "Product Viewed", "where": {"category": {"is": f"c{number}"}}, "within": "30d"}
    return {"any": [viewed, {"measure": ["orders", "risk"][number % 2], "at_least": number + 1}]}


def seconds(work: Callable[..., object], *arguments: Any) -> float:
    began = time.monotonic()
    work(*arguments)
    return time.monotonic() - began


def load(api: str, profiles: int) -> None:
    """Sends five messages for each profile, each in another batch."""

    def send(first: int) -> None:
        numbers = range(first, min(first + BATCH, 5 * profiles))
        call(f"{api}/batch", {"batch": [message(number % profiles, number) for number in numbers]})

    with ThreadPoolExecutor(4) as pool:
        list(pool.map(send, range(0, 5 * profiles, BATCH)))


def caught_up(api: str) -> None:
    """Waits until search and measures have all messages."""
    deadline = time.monotonic() + WAIT_SECONDS
    while time.monotonic() < deadline:
        try:
            call(f"{api}/search?q=missing&consistency=strong")
            if "building" not in call(f"{api}/measures/nps?consistency=strong"):
                return
        except urllib.error.HTTPError as error:
            if error.code != 503:
                raise
        time.sleep(0.1)
    sys.exit(f"search and measures have not caught up in {WAIT_SECONDS} s")


def bytes_below(folder: Path) -> int:
    """The size of all files. A running node can delete some meanwhile."""
    total = 0
    for file in folder.rglob("*"):
        with suppress(FileNotFoundError):
            total += file.stat().st_size
    return total


def settle(api: str, segment: str) -> None:
    while "building" in call(f"{api}/segments/{segment}/members?limit=1&consistency=strong"):
        pass


def latencies(api: str, profiles: int, rate: int) -> list[float]:
    """The times from the planned sending of a message to its transition, beside other messages."""
    ticks, size = range(20 * LOAD_SECONDS), rate // 20
    ids = {call(f"{api}/profiles/user_id:user-{tick}")["id"]: tick for tick in ticks}
    cursor, began = call(f"{api}/segments/changes")["cursor"], time.monotonic()

    def send(tick: int) -> None:
        time.sleep(max(0, began + tick / 20 - time.monotonic()))
        numbers = range(5 * profiles + tick * size, 5 * profiles + (tick + 1) * size)
        batch = [message(number * 7919 % profiles, number) for number in numbers]
        batch[0].update(userId=f"user-{tick}", event="Probed")
        call(f"{api}/batch", {"batch": batch})

    times: list[float] = []
    with ThreadPoolExecutor(4) as pool:
        sent = [pool.submit(send, tick) for tick in ticks]
        while len(times) < len(ticks):
            page = call(f"{api}/segments/changes?segment=probed&wait=5&cursor={cursor}")
            cursor, now = page["cursor"], time.monotonic() - began
            times += [now - ids[change["profileId"]] / 20 for change in page["changes"]]
            for one in sent:
                if one.done():
                    one.result()
    return sorted(times)


def main(program: str, profiles: int = 100_000, rate: int = 1_000) -> None:
    with node(program, enabled=False) as (api, _):
        plain = seconds(load, api, profiles)
    print(f"ingest without evaluation: {5 * profiles / plain:.0f} messages/s")
    with node(program, enabled=True) as (api, data):
        for number in range(SEGMENTS - 1):
            call(f"{api}/segments/s{number}", {"when": condition(number)}, "PUT")
        loaded = seconds(load, api, profiles)
        whole = loaded + seconds(settle, api, "s0")
        print(f"with segments: {plain / loaded:.2f} of it, {plain / whole:.2f} until all is evaluated")
        put = seconds(call, f"{api}/segments/probed", {"when": {"did": "Probed"}}, "PUT")
        print(f"build of a segment: {put + seconds(settle, api, 'probed'):.1f} s")
        for path in ["segments/s0", "measures/nps"]:
            median = sorted(seconds(call, f"{api}/{path}") for _ in range(9))[4]
            print(f"GET /v1/{path}: {1000 * median:.1f} ms")
        times = latencies(api, profiles, rate)
        p50, p99 = (times[len(times) * share // 100] for share in (50, 99))
        print(f"message to transition at {rate}/s: p50 {p50:.2f} s, p99 {p99:.2f} s")
        size = bytes_below(data / "experience")
        print(f"local results, with their write-ahead log: {size // profiles} bytes for a profile")


if __name__ == "__main__":
    main(sys.argv[1], *map(int, sys.argv[2:]))
