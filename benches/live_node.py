"""A running node for the measuring scripts: its start, its traffic, and clocks around both."""

import http.client
import json
import os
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
from urllib.parse import urlsplit

from rows import Details, figure, print_row

BATCH, CATEGORIES, LOOKUPS_PER_SECOND = 500, 100, 500
QUIET_SECONDS, WAIT_SECONDS = 10, 3600
LOOKUPS_P99 = "lookups p99, ms"
OPENER = urllib.request.build_opener(urllib.request.ProxyHandler({}))
Json = dict[str, Any]


def call(url: str, body: Json | None = None, method: str | None = None) -> Any:
    data = None if body is None else json.dumps(body).encode()
    request = urllib.request.Request(url, data, {"content-type": "application/json"}, method=method)
    with OPENER.open(request, timeout=120) as response:
        return json.load(response)


@contextmanager
def node(program: str, enabled: bool, sections: str = "") -> Iterator[tuple[str, Path]]:
    """Yields the URL of the API and the data directory. `enabled` is `experience.enabled`."""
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


def node_threads() -> Path:
    """The folder with the threads of the only child of this process."""
    for status in Path("/proc").glob("[0-9]*/status"):
        with suppress(OSError):
            if f"\nPPid:\t{os.getpid()}\n" in status.read_text():
                return status.with_name("task")
    sys.exit("the node has ended")


def thread_times_ns() -> dict[Path, int]:
    times = {}
    for file in node_threads().glob("*/schedstat"):
        with suppress(OSError):
            times[file] = int(file.read_text().split()[0])
    return times


def spent_ns(before: dict[Path, int]) -> int:
    """The processor time of the node since its threads had these times."""
    return sum(spent - before.get(thread, 0) for thread, spent in thread_times_ns().items())


def run(program: str, api: str, line: str, text: str = "") -> None:
    """Runs a command of the program against the node, with `text` as its input."""
    command = [program, *line.split(), "--url", api.removesuffix("/v1")]
    subprocess.run(command, input=text, text=True, stdout=subprocess.DEVNULL, check=True)


def send_in_batches(api: str, messages: list[Json]) -> None:
    for first in range(0, len(messages), BATCH):
        call(f"{api}/batch", {"batch": messages[first : first + BATCH]})


def message(user: int, number: int) -> Json:
    rng = random.Random(number)
    viewed = ("Product Viewed", {"category": f"c{rng.randrange(CATEGORIES)}"})
    order = ("Order Completed", {"order_id": f"o{number}", "total": rng.randrange(5, 200)})
    answer = ("Survey Answered", {"survey": "nps", "score": rng.randrange(11)})
    event, properties = rng.choices([viewed, order, answer], [7, 2, 1])[0]
    ids = {"type": "track", "userId": f"user-{user}", "messageId": f"m{number}"}
    return {**ids, "event": event, "properties": properties}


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


def megabytes(folder: Path) -> float:
    return bytes_below(folder) / 1e6


def seconds(work: Callable[..., object], *arguments: Any) -> float:
    began = time.monotonic()
    work(*arguments)
    return time.monotonic() - began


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


def beside_lookups(
    api: str, users: range, work: Callable[..., object], *arguments: Any
) -> tuple[float, Details]:
    """The seconds that the work takes, and the latency of lookups meanwhile."""
    with ThreadPoolExecutor(1) as pool:
        running = pool.submit(seconds, work, *arguments)
        p99 = lookup_p99(api, users, running.done)
    return running.result(), {LOOKUPS_P99: p99}


def report_idle(api: str, users: range) -> None:
    """Prints the latency of lookups beside no work, for comparison with `beside_lookups`."""
    took, details = beside_lookups(api, users, time.sleep, QUIET_SECONDS)
    idle = figure("node", details[LOOKUPS_P99], details={"duration, s": took})
    print_row("idle", "p99 of lookups on an idle node", "ms", idle)
