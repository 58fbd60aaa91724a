"""Opens the sample of every release with a program, and compares the answers.

Usage: replay.py PROGRAM
"""

import json
import re
import shutil
import sys
import tempfile
from collections.abc import Iterator
from concurrent.futures import ThreadPoolExecutor
from contextlib import contextmanager
from pathlib import Path

import backup
import layout
import model
import surface
from answers import CLOCK, ask, by_name, differences, unexplained, wait_for_sweeps
from node import HERE, Json, Node, extract

# Its exports have no facts.
FIRST_RELEASE = "25b63bb"
# Schemas of the OpenAPI document that a later release names differently. The JSON is the same.
RENAMED = {
    "DerivedChange": "ChangeBody",
    "DerivedChangesBody": "ChangesBody",
    "DoctorReport": "DoctorBody",
    "ExportedFact": "FactBody",
    "FactEffectBody": "PreviewBody",
    "ReloadReport": "ReloadBody",
    "SafeguardFactBody": "FactBody",
    "SafeguardKind": "FactBody.kind",
    "SourcesReport": "SourcesBody",
}
# Names that went on purpose, each with its flags, parameters or members. The changelog has them.
REMOVED = (
    "command acquaint identity changes",
    "metric acquaint_answer_cache_refreshes_total",
    "metric acquaint_apply_microseconds_total",
    "metric acquaint_ingest_cohort_requests_total",
    "metric acquaint_prepared_entries_total",
    "metric acquaint_proposals_microseconds_total",
    "route GET /v1/export safeguards",
    "route GET /v1/identity/changes",
    "schema ProfileChangeBody",
    "schema ProfileChangesBody",
    "schema Section",
    "setting ingest.cohort_wait_ms_max",
)


def read_lines(path: Path) -> list[Json]:
    return [json.loads(line) for line in path.read_text().splitlines() if line]


def released_names(sample: Path) -> set[str]:
    """The names that must still exist. Only the sample of the latest release lists them."""
    file = sample / "surface.txt"
    names = file.read_text().splitlines() if file.exists() else []
    removed = tuple(name + separator for name in REMOVED for separator in " .")
    kept = (name for name in names if not f"{name} ".startswith(removed))
    schema = re.compile(r"(?<=^schema )\w+")
    return {schema.sub(lambda old: RENAMED.get(old[0], old[0]), name) for name in kept}


@contextmanager
def unpacked(program: Path, sample: Path) -> Iterator[Node]:
    with tempfile.TemporaryDirectory() as folder:
        extract(sample / "node.tar.gz", Path(folder))
        with model.running(Path(folder)):
            yield Node(program, Path(folder))


@contextmanager
def imported(node: Node, export: Path) -> Iterator[None]:
    """Empties a stopped node, runs it, and imports an export."""
    shutil.rmtree(node.folder / "data")
    with node.running(CLOCK):
        node.command("import", str(export))
        node.settle()
        yield


def replay(program: Path, sample: Path) -> list[str]:
    """The problems of a program with a sample."""
    found = []

    def compare(answer: str, was: Json, now: Json) -> None:
        found.extend({"answer": answer, **one} for one in differences(was, now))

    export = by_name(read_lines(sample / "export.ndjson"))
    with unpacked(program, sample) as node:
        if sample.name == FIRST_RELEASE:
            update_rules(node)
            name_retired_key(node)
        # The first start converts the data.
        with node.running(CLOCK):
            facts = node.ok("GET /v1/facts")["facts"]
        problems = [f"unreadable row: {row}" for row in node.rows() if is_unreadable(row)]
        with node.running(CLOCK):
            wait_for_sweeps(node)
            problems += fired_by_upgrade(node, sample)
            gone = released_names(sample) - set(surface.names(node))
            compare("export", export, exported(node))
            for question in read_lines(sample / "answers.ndjson"):
                compare(question["name"], question["answer"], ask(node, question))
            # A worker reports its metrics only after its first step.
            gone -= set(surface.metrics(node))
            problems += [f"removed or renamed: {name}" for name in sorted(gone)]
        if (sample / "backup.tar.gz").exists():
            with backup.restored(node, sample):
                problems += fired_by_upgrade(node, sample)
                compare("restored export", export, exported(node))
                for question in read_lines(sample / "answers.ndjson"):
                    was = question.get("restored", question["answer"])
                    compare(f"restored: {question['name']}", was, ask(node, question))
            with backup.restored(node, sample, *backup.EARLIER_POINT):
                for question in read_lines(sample / "earlier_point.ndjson"):
                    compare(question["name"], question["answer"], ask(node, question))
        file = Path(shutil.copy(sample / "export.ndjson", node.folder))
        if sample.name == FIRST_RELEASE:
            prepare_import(node, file, facts)
        with imported(node, file):
            compare("imported export", export, exported(node))
            if (sample / "imported.ndjson").exists():
                for question in read_lines(sample / "imported.ndjson"):
                    now = ask(node, question)
                    compare(f"imported: {question['name']}", question["answer"], now)
    if (sample / "cluster.tar.gz").exists():
        with layout.unpacked(program, sample) as nodes:
            for one in nodes:
                wait_for_sweeps(one)
            for question in read_lines(sample / "cluster.ndjson"):
                now = ask(nodes[question["node"]], question)
                compare(question["name"], question["answer"], now)
            problems += layout.change(nodes)
    return [*problems, *unexplained(found, read_lines(sample / "corrections.ndjson"))]


def exported(node: Node) -> Json:
    """The export as it was recorded: by the command."""
    return by_name([json.loads(line) for line in node.command("export").split("\n") if line])


def fired_by_upgrade(node: Node, sample: Path) -> list[str]:
    """The transitions that have fired, except those that a recorded answer lists, as of `gold`."""
    recorded = (sample / "answers.ndjson").read_text()
    changes = node.ok("GET /v1/segments/changes?cursor=start&limit=1000")["changes"]
    fired = [one for one in changes if one["fired"] and one["segment"] != "gold"]
    return [f"fired: {one}" for one in fired if json.dumps(one["id"]) not in recorded]


def update_rules(node: Node) -> None:
    """The steps of the changelog for a rules file of the first release."""
    file = node.folder / "identity.toml"
    text = re.sub(r"(?m)^nicknames .*$", "", file.read_text())
    for old, new in [("_things", "_assets"), ("_nodes_", "_vertices_"), ("operator_", "staff_")]:
        text = text.replace(old, new)
    file.write_text(text)


def name_retired_key(node: Node) -> None:
    """The step of docs/operating/upgrade.md for a source of the first release without a key."""
    config = node.folder / "acquaint.toml"
    key = '{ name = "retired", key = "new-key-of-retired", trust = "server" },'
    # It comes last, because a key without a name is named after its position.
    config.write_text(config.read_text().replace("\n]\n", f"\n    {key}\n]\n", 1))


def prepare_import(node: Node, file: Path, facts: list[Json]) -> None:
    """The steps of docs/operating/upgrade.md for an export of the first release."""
    config = node.folder / "acquaint.toml"
    text = config.read_text().replace('"export"', '"export", "restore"')
    config.write_text(text.replace("region =", "login_addresses = false\nregion ="))
    with file.open("a") as lines:
        lines.writelines(json.dumps({"fact": fact}) + "\n" for fact in facts)


def is_unreadable(row: Json) -> bool:
    """`acquaint inspect` prints the bytes of a value that it cannot decode."""
    return bool(re.search(r"\d+ bytes [0-9a-f]*…?$", row["value"]))


def main(program: Path) -> int:
    samples = sorted(path.parent for path in HERE.glob("*/node.tar.gz"))
    is_failed = not samples
    # A replay mostly waits for its nodes.
    with ThreadPoolExecutor() as pool:
        replays = {sample: pool.submit(replay, program, sample) for sample in samples}
    for sample, done in replays.items():
        problems = done.result()
        print(*problems, f"release {sample.name}: {len(problems)} problems", sep="\n")
        if any(problem.startswith("{") for problem in problems):
            print(f"Add each intended change, with its reason, to {sample}/corrections.ndjson")
        is_failed |= bool(problems)
    return int(is_failed)


if __name__ == "__main__":
    sys.exit(main(Path(sys.argv[1])) if len(sys.argv) == 2 else __doc__)
