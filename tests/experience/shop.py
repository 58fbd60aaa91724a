"""A node with one workspace, for the tests of measures and segments."""

import os
import tempfile
from collections.abc import Iterator
from contextlib import contextmanager
from pathlib import Path
from urllib.parse import urlencode

from node import ADMIN, Json, Node, until

CONFIGURATION = f"""
data_dir = "data"
anchors_groups = 2
disk_free_bytes_min = 67108864

[[workspace]]
name = "shop"
consent_purposes.marketing = ["email"]
write_key = [
    {{ name = "web", key = "key-of-web", trust = "public" }},
    {{ name = "backend", key = "key-of-backend", trust = "server" }},
]

[[workspace.token]]
name = "admin"
token = "{ADMIN}"
scopes = ["ingest", "profiles:read", "facts:read", "facts:write", "export", "admin", "audit:read"]
"""


class Shop(Node):
    def send(self, messages: list[Json], key: str = "key-of-backend") -> None:
        for start in range(0, len(messages), 400):
            self.ok("POST /v1/batch", {"batch": messages[start : start + 400]}, key)
        self.settle()

    def export(self) -> list[Json]:
        self.settle()
        return self.ok("GET /v1/export")

    def built(self, path: str, **query: object) -> Json:
        """The response to a read, once the node has evaluated all customers."""
        route = f"GET {path}?{urlencode({name: one for name, one in query.items() if one})}"
        bodies = []

        def is_built() -> bool:
            bodies.append(self.ok(route))
            return bodies[-1].get("building") is None and not bodies[-1].get("pending")

        until(route, is_built)
        return bodies[-1]


@contextmanager
def new_shop() -> Iterator[Shop]:
    with tempfile.TemporaryDirectory() as folder:
        Path(folder, "acquaint.toml").write_text(CONFIGURATION)
        yield Shop(Path(os.environ["ACQUAINT_TEST_BIN"]), Path(folder))
