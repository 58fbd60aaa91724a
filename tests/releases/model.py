"""A stand-in for the language model of a sample. It gives every text the same annotation."""

import json
import threading
from collections.abc import Iterator
from contextlib import contextmanager
from http.server import BaseHTTPRequestHandler, HTTPServer
from pathlib import Path

# The address in the configuration of a sample.
PLACEHOLDER = "http://127.0.0.1:0/"
ANNOTATION = {"sentiment": -1, "emotion": "angry", "topic": "delivery", "leaving": True}


class Model(BaseHTTPRequestHandler):
    def do_POST(self) -> None:
        self.rfile.read(int(self.headers["content-length"]))
        choice = {"message": {"role": "assistant", "content": json.dumps(ANNOTATION)}}
        self.send_response_only(200)
        self.send_header("content-type", "application/json")
        self.end_headers()
        self.wfile.write(json.dumps({"choices": [choice], "usage": {"total_tokens": 100}}).encode())


@contextmanager
def running(folder: Path) -> Iterator[None]:
    """Serves the model of a node, if it has one. Meanwhile, its configuration has the address."""
    config = folder / "acquaint.toml"
    text = config.read_text()
    if PLACEHOLDER not in text:
        yield
        return
    with HTTPServer(("127.0.0.1", 0), Model) as server:
        threading.Thread(target=server.serve_forever, args=[0.05], daemon=True).start()
        config.write_text(text.replace(PLACEHOLDER, f"http://127.0.0.1:{server.server_port}/"))
        try:
            yield
        finally:
            server.shutdown()
            config.write_text(text)
