#!/usr/bin/env python3
"""Judges the search in a timeline and the topic of a context beside SQLite's BM25, and times both.

Usage: recall.py PROGRAM [LOCOMO]

LOCOMO is the file `data/locomo10.json` of snap-research/locomo (Maharana et al., 2024).
"""

import http.client
import json
import random
import re
import sqlite3
import sys
import time
from collections import defaultdict
from collections.abc import Iterator
from datetime import UTC, datetime, timedelta
from pathlib import Path
from statistics import mean, median
from urllib.parse import urlencode, urlsplit

from agent_calls import judge_calls
from live_node import BATCH, Json, call, node
from rows import figure, print_row

QUESTIONS = Path(__file__).parent.parent / "tests/recall/questions"
NOW = datetime.now(UTC)
# The category of LoCoMo whose questions have no answer.
ADVERSARIAL = 5
# The start of a turn by which it is recognised in a card.
TURN_CHARS = 200
ROUNDS = 31


class Bm25:
    """Texts in SQLite's full-text index."""

    def __init__(self, texts: list[str], tokenizer: str = "unicode61") -> None:
        self.index = sqlite3.connect(":memory:")
        self.index.execute(f"create virtual table t using fts5(text, tokenize={tokenizer})")
        self.index.executemany("insert into t (rowid, text) values (?, ?)", enumerate(texts))

    def first_ten(self, question: str) -> list[int]:
        words = " OR ".join(f'"{word}"' for word in re.findall(r"\w+", question))
        query = "select rowid from t where t match ? order by rank limit 10"
        return [row for (row,) in self.index.execute(query, [words])]


class Customer:
    """A customer on the node."""

    def __init__(self, url: str, name: str, messages: list[Json]) -> None:
        self.url, self.name = url, name
        self.connection = http.client.HTTPConnection(urlsplit(url).netloc)
        self.send(messages)

    def send(self, messages: list[Json]) -> None:
        for start in range(0, len(messages), BATCH):
            batch = [{**one, "userId": self.name} for one in messages[start : start + BATCH]]
            verdicts = call(f"{self.url}/batch", {"batch": batch})["verdicts"]
            if any(one["verdict"] != "accepted" for one in verdicts):
                sys.exit(f"cannot send the messages of {self.name}")

    def read(self, part: str, **query: str) -> bytes:
        path = f"/v1/profiles/user_id:{self.name}/{part}?{urlencode(query)}"
        self.connection.request("GET", path)
        response = self.connection.getresponse()
        if response.status != 200:
            sys.exit(f"cannot read {path}: {response.read()!r}")
        return response.read()

    def card(self, topic: str) -> str:
        return json.loads(self.read("context", topic=topic))["text"]

    def search(self, question: str) -> Json:
        return json.loads(self.read("timeline", q=question))

    def milliseconds(self, part: str, **query: str) -> float:
        began = time.perf_counter()
        self.read(part, **query)
        return (time.perf_counter() - began) * 1000


def chat(conversation: str, is_customer: bool, text: str, at: datetime) -> Json:
    side = "customer" if is_customer else "agent"
    properties = {"conversation_id": conversation, "from": side, "text": text}
    event = {"type": "track", "event": "Chat Message", "properties": properties}
    return {**event, "timestamp": at.isoformat()}


def labelled_messages(file: Json) -> Iterator[Json]:
    for number, message in enumerate(file["messages"]):
        at = NOW - timedelta(days=message.pop("daysAgo"), seconds=-number)
        yield {**message, "timestamp": at.isoformat()}
    for number, routine in enumerate(file["routine"]):
        for count in range(1, routine["times"] + 1):
            message = json.loads(json.dumps(routine["message"]).replace("{n}", str(count)))
            at = NOW - timedelta(days=count * routine["everyDays"], seconds=-number)
            yield {**message, "timestamp": at.isoformat()}


def judge_questions(url: str) -> None:
    answered: dict[str, list[bool]] = defaultdict(list)
    for path in sorted(QUESTIONS.glob("*.json")):
        file = json.loads(path.read_text())
        messages = list(labelled_messages(file))
        texts = [json.dumps(one, ensure_ascii=False) for one in messages]
        customer, peer = Customer(url, path.stem, messages), Bm25(texts)
        for case in file["questions"]:
            question = case["question"]
            replies = {
                "context without a topic": customer.card(""),
                "context": customer.card(question),
                "search": json.dumps(customer.search(question), ensure_ascii=False),
                "plain BM25": " ".join(texts[row] for row in peer.first_ten(question)),
            }
            for name, reply in replies.items():
                answered[name].append(all(part in reply for part in case["answer"]))
    counts = {name: sum(results) for name, results in answered.items()}
    title, unit = f"answers to {len(answered['search'])} questions in", "questions"
    figures = figure("node", counts["search"]), figure("plain BM25", counts["plain BM25"])
    print_row("questions/search", f"{title} a search in the timeline", unit, *figures)
    without = figure("without a topic", counts["context without a topic"])
    figures = figure("node", counts["context"]), without
    print_row("questions/context", f"{title} a context with the question as topic", unit, *figures)


def turns(conversation: Json) -> Iterator[Json]:
    for name in filter(re.compile(r"session_\d+").fullmatch, conversation):
        written = conversation[f"{name}_date_time"] + " +0000"
        start = datetime.strptime(written, "%I:%M %p on %d %B, %Y %z")
        for number, turn in enumerate(conversation[name]):
            text = " ".join(f"{turn['speaker']}: {turn['text']}".split())
            is_customer = turn["speaker"] == conversation["speaker_a"]
            message = chat(name, is_customer, text, start + timedelta(seconds=number))
            yield {**message, "messageId": turn["dia_id"]}


def judge_locomo(url: str, path: Path) -> None:
    shares: dict[str, list[float]] = defaultdict(list)
    for sample in json.loads(path.read_text()):
        messages = list(turns(sample["conversation"]))
        ids = [one["messageId"] for one in messages]
        texts = [one["properties"]["text"] for one in messages]
        starts = {id_: text[:TURN_CHARS].replace('"', "'") for id_, text in zip(ids, texts)}
        customer = Customer(url, sample["sample_id"], messages)
        plain, stemmed = Bm25(texts), Bm25(texts, "porter")
        for case in sample["qa"]:
            question, evidence = case["question"], set(case["evidence"]).intersection(ids)
            if not evidence or case["category"] == ADVERSARIAL:
                continue
            hits, card = customer.search(question).get("hits", []), customer.card(question)
            first = [hit["passage"]["messageId"] for hit in hits]
            related = [one["messageId"] for hit in hits for one in hit["related"]]
            found = {
                "first ten": first,
                "first ten with related turns": first + related,
                "context": [id_ for id_ in evidence if starts[id_] in card],
                "plain BM25": [ids[row] for row in plain.first_ten(question)],
                "BM25 with stems": [ids[row] for row in stemmed.first_ten(question)],
            }
            for name, shown in found.items():
                shares[name].append(len(evidence.intersection(shown)) / len(evidence))
    report_locomo({name: mean(values) for name, values in shares.items()}, len(shares["context"]))


def report_locomo(shares: dict[str, float], questions: int) -> None:
    title = f"share of the evidence for {questions:,} questions of LoCoMo in"
    related = {"with related turns": shares["first ten with related turns"]}
    search = figure("node", shares["first ten"], details=related)
    peers = [figure(name, shares[name]) for name in ("plain BM25", "BM25 with stems")]
    print_row("locomo/search", f"{title} the first ten hits", "", search, *peers)
    print_row("locomo/context", f"{title} the context", "", figure("node", shares["context"]))


def time_search(url: str, count: int) -> None:
    """Chats of 20 turns with 15 words each, whose frequencies follow Zipf's law."""
    rng = random.Random(1)
    words = ["".join(rng.choices("etaoinshrdlucm", k=3 + rank % 6)) for rank in range(5000)]
    drawn = rng.choices(words, [1 / (rank + 1) for rank in range(len(words))], k=15 * count)
    messages = []
    for turn in range(count):
        text, at = " ".join(drawn[turn::count]), NOW - timedelta(minutes=count - turn)
        messages.append(chat(f"c{turn // 20}", turn % 2 == 0, text, at))
    customer = Customer(url, f"long-{count}", messages)
    contexts, searches = [], []
    for number in range(ROUNDS):
        # A message ends the cached answer. The pause lets the index and the measures follow it.
        customer.send([chat("last", True, words[number], NOW + timedelta(seconds=number))])
        time.sleep(0.5)
        contexts.append(customer.milliseconds("context"))
        searches.append(customer.milliseconds("timeline", q=" ".join(rng.sample(drawn, 5))))
    truncated = ", truncated" if customer.search(words[0]).get("truncated") else ""
    title = f"search in a timeline of {count:,} messages{truncated}, median"
    figures = figure("node", median(searches)), figure("uncached context", median(contexts))
    print_row(f"time/{count}", title, "ms", *figures)


def main() -> None:
    if len(sys.argv) not in (2, 3):
        sys.exit(__doc__)
    with node(sys.argv[1], True) as (url, _):
        judge_questions(url)
        judge_calls(url)
        for path in sys.argv[2:]:
            judge_locomo(url, Path(path))
        for count in (300, 3_000, 30_000):
            time_search(url, count)


if __name__ == "__main__":
    main()
