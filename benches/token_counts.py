#!/usr/bin/env python3
"""Compares the tokens of contexts with the counts of other tokenizers.

    pip install "tokenizers<1"
    make bench ONE="tokens http://127.0.0.1:8080 MODEL..."

The node is that of `make demo`. Each MODEL is a name on the Hugging Face hub.
"""

import json
import statistics
import sys
from urllib.request import urlopen

from tokenizers import Tokenizer

node, *models = sys.argv[1:]
customers = json.load(urlopen(f"{node}/v1/search?q=channel:web&limit=50"))["customers"]
contexts = [json.load(urlopen(f"{node}/v1/profiles/{one['id']}/context")) for one in customers]
for model in models:
    tokenizer = Tokenizer.from_pretrained(model)
    ratios = [len(tokenizer.encode(one["text"]).ids) / one["tokens"] for one in contexts]
    print(f"{model}: median {statistics.median(ratios):.2f}, highest {max(ratios):.2f}")
