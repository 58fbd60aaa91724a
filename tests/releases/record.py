"""Records the sample of a release in a new folder beside this file.

Usage: record.py PROGRAM NAME
"""

import json
import re
import shutil
import sys
import tempfile
from collections.abc import Iterable
from pathlib import Path

import backup
import customer_tokens
import history
import layout
import model
import subjects
import surface
from answers import CLOCK, ask
from node import HERE, Json, Node, archive
from questions import earlier_point, questions
from replay import imported, replay, unpacked
from unapplied import hold_back_state

# Patterns for every kind of key that a release writes, as `acquaint inspect` prints it.
# fmt: off
GROUPS = [
    r"\d interaction", "seen ", "rollup .*whole$", "rollup .*day=", "overflow$", "strand workspace",
    "strand interaction", "outbox", "watermark", "slots$", "stored bytes", " notable ", " aliases ",
    " fence$",
]
FEED = ["(anchors|identity|registry)", "workspace", "at"]
REGISTRY = [
    r"workspace \S+$", "workspace name", "access key", "setting", "node", "source", "quotas",
    "audit record", "audited customer", "audit extent", "webhook", "dead letter", "erasure",
    "transitions", "standings", "subscription", "attempts", "setting annotator", "setting opt-outs",
    "setting trait-rules", "setting undo",
]
GRAPH = [
    "Evidence", "SourceStrand", "VertexEvidence", "Vertex", "Link", "Trait", "Identifier",
    "Profile", "Member", "Candidate", "Fact", "Pending", "Rules", "CoOccurrence", "Attribution",
    "Revoked", "Epochs", "Extent", "PendingCount", "Claim", "Mail", "SafeguardCount", "Safeguards",
]
# fmt: on
KINDS = [
    *GROUPS,
    *(f"^node feed {kind}" for kind in FEED),
    *(f"^registry {kind}" for kind in REGISTRY),
    *(rf"epoch=\d+ {table}\b" for table in GRAPH),
]
# Kinds that a sample may lack: they exist only briefly.
OPTIONAL = ["refolds$", "refold sums$", "^registry delivery"]


def census(rows: list[Json]) -> dict[str, int]:
    """The number of rows of each kind, and of unapplied entries of each group."""
    keys = [row["key"] for row in rows if row["family"] == "data"]
    if unknown := [key for key in keys if not re.search("|".join(KINDS + OPTIONAL), key)]:
        sys.exit(f"cannot record: add the kind of `{unknown[0]}` to KINDS")
    counts = {kind: sum(bool(re.search(kind, key)) for key in keys) for kind in KINDS}
    entries = [row["key"].split(" log ") for row in rows if row["family"] == "log"]
    meta = {row["key"]: row["value"] for row in rows if row["family"] == "meta"}
    for group, last in dict(entries).items():
        [applied] = re.findall(r"index: (\d+)", meta[f"{group} applied"])
        counts[f"unapplied entries of {group}"] = int(last) - int(applied)
    return counts


def pack(folder: Path, files: list[str], sample: Path) -> None:
    sample.mkdir()
    archive(folder, ["data", *files], sample / "node.tar.gz")


def answered(node: Node, question: Json) -> Json:
    answer = ask(node, question)
    if not all(answer.get("mentions", {}).values()):
        sys.exit(f"cannot record: `{question['name']}` lacks a word: {json.dumps(answer)}")
    return {**question, "answer": answer}


def write_lines(path: Path, lines: Iterable[Json]) -> None:
    path.write_text("".join(f"{json.dumps(line)}\n" for line in lines))


def record(program: Path, folder: Path, sample: Path) -> None:
    shutil.copytree(HERE / "config", folder)
    files = sorted(path.name for path in folder.iterdir())
    node = Node(program, folder)
    with model.running(folder):
        issued = history.write(node)
    hold_back_state(folder / "data")
    counts = census(node.rows())
    print(*(f"{count:6} {kind}" for kind, count in counts.items()), sep="\n")
    if missing := [kind for kind, count in counts.items() if count == 0]:
        sys.exit(f"cannot record: history.py leaves no {missing}")
    pack(folder, files, sample)
    archive(folder, [backup.FOLDER, backup.KEY], sample / "backup.tar.gz")

    # On a copy of its own, because a replay has no audit record of the exchange.
    with unpacked(program, sample) as node, node.running(CLOCK):
        node.settle()
        issued["customer tokens"] = customer_tokens.issue(node)
    with unpacked(program, sample) as node, node.running(CLOCK):
        node.settle()
        (sample / "surface.txt").write_text("".join(f"{name}\n" for name in surface.names(node)))
        export = node.command("export")
        if export != issued["export"]:
            sys.exit("cannot record: the unapplied entries do not restore the state")
        if missing := [word for word in subjects.EXPORTED if word not in export]:
            sys.exit(f"cannot record: the export lacks {missing}")
        (sample / "export.ndjson").write_text(export)
        answers = [answered(node, question) for question in questions(issued)]
    with unpacked(program, sample) as node:
        with backup.restored(node, sample):
            for question in answers:
                if (restored := answered(node, question)["answer"]) != question["answer"]:
                    print(f"another answer after a restore: {question['name']}")
                    question["restored"] = restored
        with backup.restored(node, sample, *backup.EARLIER_POINT):
            earlier = [answered(node, question) for question in earlier_point()]
        with imported(node, sample / "export.ndjson"):
            after_import = [answered(node, question) for question in subjects.after_import()]
    write_lines(sample / "answers.ndjson", answers)
    write_lines(sample / "earlier_point.ndjson", earlier)
    write_lines(sample / "imported.ndjson", after_import)

    layout.record(program, sample)
    with layout.unpacked(program, sample) as nodes:
        answers = [answered(nodes[question["node"]], question) for question in layout.questions()]
    write_lines(sample / "cluster.ndjson", answers)
    (sample / "corrections.ndjson").touch()
    if problems := replay(program, sample):
        sys.exit("\n".join(["cannot record: the release does not repeat its answers", *problems]))


def main(program: Path, name: str) -> None:
    if (HERE / name).exists():
        sys.exit(f"cannot record: {HERE / name} exists, and a sample never changes")
    with tempfile.TemporaryDirectory() as scratch:
        sample = Path(scratch, "sample")
        record(program, Path(scratch, "node"), sample)
        shutil.copytree(sample, HERE / name)
    print(f"recorded {HERE / name}")


if __name__ == "__main__":
    if len(sys.argv) != 3:
        sys.exit(__doc__)
    main(Path(sys.argv[1]), sys.argv[2])
