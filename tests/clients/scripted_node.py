"""A node on loopback whose feed and answers a test decides."""

import json
import threading
import time
from contextlib import suppress
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from urllib.parse import parse_qsl, urlsplit

from cache_process import WITHIN_SECONDS, Json, until

Reply = tuple[int, object]


def failure(status: int, code: str) -> Reply:
    return status, {"error": {"code": code, "message": code}}


class ScriptedNode(ThreadingHTTPServer):
    """The customer with the key `ada` has the id `pf_ada`. A cursor counts the changes."""

    request_queue_size = 256

    def __init__(self) -> None:
        super().__init__(("127.0.0.1", 0), Handler)
        self.url = f"http://127.0.0.1:{self.server_port}"
        self.changes: list[Json] = []
        self.is_behind = False
        self.feed_reply: Reply | None = None
        self.read_reply: Reply | None = None
        # They replace those of each answer.
        self.members: Json = {}
        self.polls: list[Json] = []
        self.reads: list[Json] = []
        # While it is clear, a read that has taken its answer waits.
        self.gate = threading.Event()
        self.gate.set()
        threading.Thread(target=self.serve_forever, args=(0.01,), daemon=True).start()

    def __exit__(self, *_: object) -> None:
        self.gate.set()
        self.shutdown()
        self.server_close()

    def publish(self, kind: str, old: list[str], new: list[str]) -> None:
        """Adds a change, and waits until the cache has applied it."""
        self.changes.append({"kind": kind, "old": old, "new": new})
        self.until_followed()

    def until_followed(self) -> None:
        end = str(len(self.changes))
        until("a poll at the end", lambda: self.polls and self.polls[-1].get("cursor") == end)

    def page(self, query: Json) -> Reply:
        self.polls.append(query)
        changes = self.changes[:]
        first = int(query.get("cursor", len(changes)))
        ends = {"cursor": str(len(changes)), "position": f"p{len(changes)}"}
        time.sleep(0.01)
        page = {"changes": changes[first:], "more": self.is_behind, **ends}
        return self.feed_reply or (200, page)

    def preferences(self, key: str, query: Json) -> Reply:
        body = {"id": f"pf_{key}", "preferences": [], "consents": [], "pending": False}
        reply = self.read_reply or (200, {**body, **self.members})
        self.reads.append(query)
        self.gate.wait(WITHIN_SECONDS)
        return reply


class Handler(BaseHTTPRequestHandler):
    server: ScriptedNode

    def do_GET(self) -> None:
        url = urlsplit(self.path)
        query = dict(parse_qsl(url.query, keep_blank_values=True))
        if url.path == "/v1/changes":
            status, body = self.server.page(query)
        else:
            status, body = self.server.preferences(url.path.split("/")[3], query)
        text = json.dumps(body).encode()
        with suppress(ConnectionError):
            self.send_response(status)
            self.send_header("Content-Length", str(len(text)))
            self.end_headers()
            self.wfile.write(text)

    def log_message(self, *_: object) -> None:
        pass
