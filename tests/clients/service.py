"""A service with the Python cache, which `cache_process.py` drives line by line."""

import json
import os
import re
import sys
from concurrent.futures import ThreadPoolExecutor
from copy import deepcopy
from itertools import islice
from pathlib import Path
from typing import Any

sys.path.insert(0, str(Path(__file__).resolve().parents[2] / "crates/client/python"))

from acquaint import Client, PreferenceCache

urls, token, given = json.loads(sys.argv[1])
options = {re.sub("([A-Z])", r"_\1", name).lower(): value for name, value in given.items()}
for name in options.keys() & {"max_staleness", "deadline"}:
    options[name] /= 1000
clients = [Client(url, token) for url in urls]
cache = PreferenceCache(clients, **options)


def get_one(key: str) -> Any:
    body, source, error = cache.get(key)
    copy = deepcopy({"body": body, "source": source, "error": error and error.code})
    # The next caller must not see this.
    body["preferences"].append({"topic": "changed by a caller"})
    return copy


def get(keys: list[str]) -> list[Any]:
    with ThreadPoolExecutor(len(keys)) as pool:
        return list(pool.map(get_one, keys))


def status() -> Any:
    error = cache.feed_error
    return {"size": cache.size, "feedError": error and error.code}


def follow(count: int, query: dict[str, Any]) -> list[Any]:
    return list(islice(clients[0].follow_changes(**query), count))


def fork() -> None:
    """The child continues."""
    if os.fork():
        cache.close()
        os.wait()
        os._exit(0)


COMMANDS = {
    "get": get,
    "status": status,
    "follow": follow,
    "fork": fork,
    "forget": cache.forget,
    "close": cache.close,
    "changes": lambda query: clients[0].changes(**query),
    "preferences": lambda key, query: clients[0].preferences(key, **query),
}
for line in sys.stdin:
    command, *arguments = json.loads(line)
    print(json.dumps(COMMANDS[command](*arguments)), flush=True)
