"""Judges the calls of an agent in `tests/recall/calls`: is the answer in the result of one call?"""

import json
import urllib.request
from collections.abc import Iterator
from datetime import UTC, datetime, timedelta
from pathlib import Path
from zoneinfo import ZoneInfo

from live_node import OPENER, Json, call, caught_up, send_in_batches
from rows import figure, print_row

CALLS = Path(__file__).parent.parent / "tests/recall/calls"
ZONE = "Europe/Berlin"
NOW = datetime.now(UTC)


def messages(customer: str, file: Json) -> Iterator[Json]:
    """A message is sent at each time in `at`, with the number of that time in place of `{n}`."""
    for pattern in file["messages"]:
        times = pattern.get("at") or [(NOW - timedelta(hours=pattern["hoursAgo"])).isoformat()]
        own = {name: value for name, value in pattern.items() if name not in ("at", "hoursAgo")}
        for number, time in enumerate(times, 1):
            message = json.loads(json.dumps(own).replace("{n}", str(number)))
            timestamp = time if "T" in time else f"{time}T12:00:00Z"
            yield {"userId": customer, **message, "timestamp": timestamp}


def use_tool(api: str, name: str, arguments: Json) -> str:
    params = {"name": name, "arguments": arguments}
    body = {"jsonrpc": "2.0", "id": 1, "method": "tools/call", "params": params}
    headers = {"content-type": "application/json", "accept": "application/json, text/event-stream"}
    url = api.removesuffix("/v1") + "/mcp"
    with OPENER.open(urllib.request.Request(url, json.dumps(body).encode(), headers)) as response:
        return str(json.load(response)["result"]["content"][0]["text"])


def results(api: str) -> Iterator[tuple[Json, str]]:
    """Each question with the result of its call."""
    call(f"{api}/experience/settings", {"time_zone": ZONE}, "PUT")
    for path in sorted(CALLS.glob("*.json")):
        file, customer = json.loads(path.read_text()), f"calls-{path.stem}"
        send_in_batches(api, list(messages(customer, file)))
        caught_up(api)
        for case in file["questions"]:
            arguments = {"customer": f"user_id:{customer}", **case["arguments"]}
            yield case, use_tool(api, case["tool"], arguments)


def is_answered(case: Json, result: str) -> bool:
    """Whether a result has each part of the answer, in one of the wordings between `|`."""
    day = (NOW - timedelta(hours=20)).astimezone(ZoneInfo(ZONE)).date().isoformat()
    parts = (part.replace("{20 hours ago}", day).split("|") for part in case["answer"])
    return all(any(wording.lower() in result.lower() for wording in part) for part in parts)


def judge_calls(api: str) -> None:
    answered = [is_answered(case, result) for case, result in results(api)]
    title = f"answers to {len(answered)} questions in the result of one call"
    print_row("questions/calls", title, "questions", figure("node", sum(answered)))
