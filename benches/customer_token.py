#!/usr/bin/env python3
"""The processor time of a node for a lookup with a token for one customer, and with its parent.

Usage: customer_token.py PROGRAM
"""

import json
import socket
import sys
import urllib.request
from contextlib import ExitStack
from io import BufferedReader
from urllib.parse import urlsplit

from live_node import OPENER, Json, message, node, spent_ns, thread_times_ns
from rows import figure, print_row

CUSTOMERS, CONNECTIONS, LOOKUPS, ROUNDS = 1_000, 16, 96_000, 5
PARENT = "token-of-the-benchmark"
KEYS = f"""[[workspace]]
name = "shop"
[[workspace.token]]
name = "backend"
token = "{PARENT}"
scopes = ["ingest", "profiles:read"]
"""


def send(url: str, body: Json | None = None) -> str:
    data = None if body is None else json.dumps(body).encode()
    headers = {"authorization": f"Bearer {PARENT}", "content-type": "application/json"}
    with OPENER.open(urllib.request.Request(url, data, headers)) as response:
        return str(response.read().decode())


def skip_response(reader: BufferedReader) -> None:
    if b" 200 " not in (status := reader.readline()):
        sys.exit(f"a lookup failed: {status!r}")
    length = 0
    while (line := reader.readline()) != b"\r\n":
        if line.startswith(b"content-length:"):
            length = int(line.split(b":")[1])
    reader.read(length)


def microseconds(api: str, lookups: list[tuple[str, str]]) -> float:
    """The processor time of one of these lookups, each a key with its token."""
    head = "GET /v1/profiles/{} HTTP/1.1\r\nhost: localhost\r\nauthorization: Bearer {}\r\n\r\n"
    requests = [head.format(*lookup).encode() for lookup in lookups]
    address = ("127.0.0.1", urlsplit(api).port or 80)
    with ExitStack() as stack:
        sockets = [stack.enter_context(socket.create_connection(address)) for _ in range(CONNECTIONS)]
        readers = [stack.enter_context(one.makefile("rb")) for one in sockets]
        before = thread_times_ns()
        for first in range(0, LOOKUPS, CONNECTIONS):
            for number, one in enumerate(sockets, first):
                one.sendall(requests[number % len(requests)])
            for reader in readers:
                skip_response(reader)
        return spent_ns(before) / LOOKUPS / 1e3


def main(program: str) -> None:
    with node(program, False, KEYS) as (api, _):
        for first in range(0, 5 * CUSTOMERS, 500):
            batch = [message(number % CUSTOMERS, number) for number in range(first, first + 500)]
            send(f"{api}/batch", {"batch": batch})
        keys = [f"user_id:user-{user}" for user in range(CUSTOMERS)]
        created = (send(f"{api}/customer-tokens", {"customer": key}) for key in keys)
        kinds = {
            "node": [("me", json.loads(one)["token"]) for one in created],
            "its parent": [(key, PARENT) for key in keys],
        }
        # The first round fills the cache.
        rounds = [[microseconds(api, one) for one in kinds.values()] for _ in range(ROUNDS + 1)][1:]
    figures = (figure(name, *times) for name, times in zip(kinds, zip(*rounds)))
    print_row("lookup", "processor time of a cached lookup with a token for one customer", "µs", *figures)


if __name__ == "__main__":
    sys.exit(main(sys.argv[1]) if len(sys.argv) == 2 else __doc__)
