#!/usr/bin/env python3
"""Compares the tokens of the demo's contexts with the counts of other tokenizers.

Usage: token_counts.py PROGRAM MODEL...

Each MODEL is a name on the Hugging Face hub. The script needs `pip install "tokenizers<1"`.
"""

import os
import re
import statistics
import subprocess
import sys
import tempfile
from collections.abc import Iterator
from contextlib import contextmanager

from live_node import call, caught_up
from rows import figure, print_row
from tokenizers import Tokenizer

CUSTOMERS = 50


@contextmanager
def demo(program: str) -> Iterator[str]:
    """Yields the URL of the API of a demo that has loaded its sample."""
    environment = {**os.environ, "DEMO_EXIT": "0"}
    with tempfile.TemporaryDirectory() as folder:
        command = [program, "demo", "--port", "0", "--data-dir", folder]
        process = subprocess.Popen(command, stdout=subprocess.PIPE, text=True, env=environment)
        try:
            for line in process.stdout or []:
                if found := re.search(r"in the console: (\S+)/console$", line):
                    yield f"{found[1]}/v1"
                    return
            sys.exit("the demo has ended before it served")
        finally:
            process.terminate()
            process.communicate()


def main(program: str, *models: str) -> None:
    tokenizers = {model: Tokenizer.from_pretrained(model) for model in models}
    with demo(program) as api:
        caught_up(api)
        customers = call(f"{api}/search?q=channel:web&limit={CUSTOMERS}")["customers"]
        contexts = [call(f"{api}/profiles/{one['id']}/context") for one in customers]
    for model, tokenizer in tokenizers.items():
        counts = [len(tokenizer.encode(one["text"]).ids) / one["tokens"] for one in contexts]
        title = f"tokens of {model} for each token that the node counts in a context, median"
        median = figure("node", statistics.median(counts), details={"highest": max(counts)})
        print_row(re.sub(r"[^a-z0-9/]+", "-", model.lower()), title, "", median)


if __name__ == "__main__":
    if len(sys.argv) < 3:
        sys.exit(__doc__)
    main(*sys.argv[1:])
