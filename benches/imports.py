#!/usr/bin/env python3
"""Measures `acquaint import` on Linux: its peak memory, and its rate beside prepared batches.

Usage: imports.py PROGRAM [ROWS ...]
"""

import json
import re
import subprocess
import sys
import tempfile
import time
import urllib.request
from collections.abc import Callable
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

from live_node import BATCH, OPENER, Json, node
from rows import figure, print_row

IN_FLIGHT = 8
TIME = "2025-10-31T14:05:00Z"


def message(row: int) -> Json:
    own = {"userId": f"u{row // 10}", "timestamp": TIME, "properties": {"sku": f"s{row}"}}
    return {"type": "track", "event": "Product Viewed", **own}


FILES: dict[str, tuple[str, Callable[[int], str]]] = {
    "events.ndjson": ("", lambda row: json.dumps(message(row))),
    "events.csv": (
        "Customer ID,event,Date,SKU",
        lambda row: f"u{row // 10},Product Viewed,{TIME},s{row}",
    ),
    "items.csv": (
        "Order ID,Customer ID,Date,SKU,Price,Currency",
        lambda row: f"o{row // 2},u{row // 10},{TIME},s{row},9.90,EUR",
    ),
}


def batches(url: str, rows: int) -> float:
    """The seconds in which the node takes the events as prepared requests."""

    def body(start: int) -> bytes:
        numbers = range(start, min(start + BATCH, rows))
        batch = [{**message(row), "messageId": f"line-{row:032}"} for row in numbers]
        return json.dumps({"batch": batch}).encode()

    def send(data: bytes) -> None:
        request = urllib.request.Request(f"{url}/batch", data, {"content-type": "application/json"})
        with OPENER.open(request, timeout=120) as response:
            response.read()

    bodies = [body(start) for start in range(0, rows, BATCH)]
    begun = time.monotonic()
    with ThreadPoolExecutor(IN_FLIGHT) as pool:
        list(pool.map(send, bodies))
    return time.monotonic() - begun


def imported(program: str, url: str, file: Path) -> tuple[float, float]:
    """The seconds and the peak MiB of an import."""
    command = [program, "import", file.name, "--auto", "--url", url.removesuffix("/v1")]
    begun, peak = time.monotonic(), 0
    with subprocess.Popen(command, cwd=file.parent, stdout=subprocess.DEVNULL) as process:
        # The peak of `wait4` would include the memory of this process.
        while process.poll() is None:
            found = re.search(r"VmHWM:\s*(\d+)", Path(f"/proc/{process.pid}/status").read_text())
            peak = int(found[1]) if found else peak
            time.sleep(0.02)
    if process.returncode:
        sys.exit(f"cannot import {file.name}")
    return time.monotonic() - begun, peak / 1024


def main(program: str, sizes: list[int]) -> None:
    for rows in sizes:
        with node(program, True) as (url, _):
            prepared = figure("prepared batches", rows / batches(url, rows))
        for name, (header, line) in FILES.items():
            with tempfile.TemporaryDirectory() as folder, node(program, True) as (url, _):
                with Path(folder, name).open("w") as file:
                    file.write(header + "\n")
                    file.writelines(line(row) + "\n" for row in range(rows))
                seconds, peak = imported(program, url, Path(folder, name))
            rate = figure("node", rows / seconds, details={"peak memory, MiB": peak})
            id_ = f"{rows}/{name.replace('.', '-')}"
            print_row(id_, f"import of {name} with {rows:,} rows", "rows/s", rate, prepared)


if __name__ == "__main__":
    if len(sys.argv) < 2:
        sys.exit(__doc__)
    main(str(Path(sys.argv[1]).resolve()), [int(rows) for rows in sys.argv[2:]] or [10**5, 10**6])
