#!/usr/bin/env python3
"""Measures annotation on one node: the delay beyond the time of the model, and the cost for ingest.

The model is a stand-in with a fixed time. Usage: annotation.py PROGRAM [EARLIER_PROGRAM]
"""

import json
import resource
import statistics
import sys
import threading
import time
from concurrent.futures import ThreadPoolExecutor
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer

from live_node import call, load, node, seconds
from rows import figure, print_row

MODEL_SECONDS, PAUSE_SECONDS, WAIT_SECONDS = 0.5, 0.17, 30
TEXTS, PROFILES, ROUNDS = 60, 5_000, 3
ANSWER = json.dumps({"sentiment": -1, "emotion": "angry", "topic": "other", "leaving": False})
WORKSPACE = '[[workspace]]\nname = "shop"\n'


class Model(BaseHTTPRequestHandler):
    def do_POST(self) -> None:
        self.rfile.read(int(self.headers["content-length"]))
        time.sleep(MODEL_SECONDS)
        self.send_response(200)
        self.end_headers()
        self.wfile.write(json.dumps({"choices": [{"message": {"content": ANSWER}}]}).encode())

    def log_message(self, *_: object) -> None:
        pass


def delay_ms(api: str, number: int) -> float:
    """From the start of a message's request to its annotation in the timeline, less the model."""
    time.sleep(number * PAUSE_SECONDS)
    user, began = f"writer-{number}", time.monotonic()
    chat = {"event": "Live Chat Message Sent", "properties": {"message_body": "Late again."}}
    call(f"{api}/track", {"userId": user, **chat})
    time.sleep(MODEL_SECONDS)
    while "annotation" not in call(f"{api}/profiles/user_id:{user}/timeline")["interactions"][0]:
        if time.monotonic() - began > WAIT_SECONDS:
            raise TimeoutError(call(f"{api}/annotation"))
        time.sleep(0.01)
    return 1000 * (time.monotonic() - began - MODEL_SECONDS)


def processor_seconds() -> float:
    usage = resource.getrusage(resource.RUSAGE_CHILDREN)
    return usage.ru_utime + usage.ru_stime


def ingest(program: str, workspace: str) -> tuple[float, float]:
    """The messages per second, and the processor time of the node in microseconds for each."""
    before, messages = processor_seconds(), 5 * PROFILES
    with node(program, False, f"[search]\nenabled = false\n{workspace}") as (api, _):
        rate = messages / seconds(load, api, PROFILES)
        # The worker reads the last changes.
        time.sleep(0.5)
    return rate, 1e6 * (processor_seconds() - before) / messages


def main(program: str, earlier: str = "") -> None:
    model = ThreadingHTTPServer(("127.0.0.1", 0), Model)
    threading.Thread(target=model.serve_forever, daemon=True).start()
    url = f"http://127.0.0.1:{model.server_port}/v1"
    with_model = f'{WORKSPACE}[workspace.annotation]\nurl = "{url}"\nmodel = "stand-in"\n'
    with node(program, True, with_model) as (api, _), ThreadPoolExecutor(TEXTS) as pool:
        delays = list(pool.map(delay_ms, [api] * TEXTS, range(TEXTS)))
    delay = figure("node", statistics.median(delays), details={"longest": max(delays)})
    print_row("delay", "delay of an annotation beyond the model's time, median", "ms", delay)

    setups = {"without annotation": (program, WORKSPACE), "node": (program, with_model)}
    if earlier:
        setups["earlier program"] = (earlier, WORKSPACE)
    rounds = [{name: ingest(*setup) for name, setup in setups.items()} for _ in range(ROUNDS)]
    names = ["node", *(name for name in setups if name != "node")]
    rates = [figure(name, *(results[name][0] for results in rounds)) for name in names]
    costs = [figure(name, *(results[name][1] for results in rounds)) for name in names]
    print_row("ingest", "ingest of messages without texts, with annotation", "messages/s", *rates)
    print_row("cost", "processor time for a message without text, with annotation", "µs", *costs)


if __name__ == "__main__":
    main(*sys.argv[1:])
