"""Checks the files of the repository against each other, without a build.

- Crates depend on each other as the manual allows, and each invariant in it has its tests.
- A crate uses no crate of a higher group.
- Only `migrate` knows earlier releases, and only `cli` uses it.
- A crate has at most one integration program, which includes all its test files. No test is unused.
- A source file opens with a module comment and has a bounded length.
- Every relative link has a target, and the manual passes the checks of manual.py.
"""

import json
import os
import re
import subprocess
import sys
from collections.abc import Iterator
from pathlib import Path

import manual
from style import ROOT, TEST_MODULE, TOKENS, blank, end_of_block, files

FILE_LINES_MAX = 500
PURE_CRATES = ("profile", "identity")
# The folders of crates/ that make up the server, lowest first.
GROUPS = ("model", "base", "cluster", "service", "surfaces")
PREFIX = "acquaint-"
MIGRATE = "crates/tools/migrate/"
# The releases whose data only `migrate` reads, by number or in words.
EARLIER_RELEASE = r"\b(?:release|version|of|in) 0\.[1-3]\.0\b|\b(?:first|previous) release\b"


def read_all(ending: str) -> dict[str, str]:
    return {path: (ROOT / path).read_text("utf-8") for path in files(ending)}


def read_crates() -> dict[str, dict]:
    command = [os.environ.get("CARGO", "cargo"), "metadata", "--no-deps", "--format-version=1"]
    packages = json.loads(subprocess.check_output(command, cwd=ROOT))["packages"]
    return {package["name"].removeprefix(PREFIX): package for package in packages}


def table(pages: dict[str, str], heading: str) -> dict[str, set[str]]:
    """The table below a heading of the manual: each first cell, and the names in the second."""
    pattern = rf"^#+ {heading}\n(?:(?![#|]).*\n)*((?:\|.*\n){{3,}})"
    for text in pages.values():
        if found := re.search(pattern, text, re.MULTILINE):
            rows = [line.split("|") for line in found[1].splitlines()[2:]]
            return {row[1].strip(" `"): set(row[2].split("`")[1::2]) for row in rows}
    sys.exit(f"cannot check the manual: no page has a table below the heading '{heading}'")


def our_dependencies(crate: dict) -> set[str]:
    names = [used["name"] for used in crate["dependencies"] if used["kind"] is None]
    return {used.removeprefix(PREFIX) for used in names if used.startswith(PREFIX)}


def edges(crates: dict[str, dict], allowed: dict[str, set[str]]) -> Iterator[str]:
    for name in sorted(crates.keys() ^ allowed.keys()):
        yield f"`{name}` is only in one of the workspace and the table of allowed edges"
    for name, crate in crates.items():
        uses = our_dependencies(crate)
        if extra := uses if name in PURE_CRATES else uses - allowed.get(name, set()):
            yield f"`{name}` may not use {', '.join(sorted(extra))}"


def invariants(rows: dict[str, set[str]], sources: dict[str, str]) -> Iterator[str]:
    functions = set(re.findall(r"fn (\w+)\(", "".join(sources.values())))
    for invariant, tests in rows.items():
        if not tests:
            yield f"an invariant has no test: {invariant}"
        for test in sorted(tests - functions):
            yield f"the test `{test}` of an invariant does not exist"


def programs(crates: dict[str, dict]) -> Iterator[str]:
    for name, crate in crates.items():
        roots = [Path(each["src_path"]) for each in crate["targets"] if "test" in each["kind"]]
        if len(roots) > 1:
            yield f"`{name}` has {len(roots)} integration programs: make them modules of one"
        for root in roots:
            paths = [*root.parent.glob("*.rs"), *(p.parent for p in root.parent.glob("*/*.rs"))]
            for path in sorted(set(paths) - set(roots)):
                if f"mod {path.stem};" not in root.read_text("utf-8"):
                    yield f"{path} never runs: {root.name} lacks `mod {path.stem};`"


def unit_tests(crates: dict[str, dict]) -> Iterator[str]:
    for name, crate in crates.items():
        if any("lib" in target["kind"] and not target["test"] for target in crate["targets"]):
            for path in Path(crate["manifest_path"]).parent.glob("src/**/*.rs"):
                if re.search(r"#\[(tokio::)?test\b", path.read_text("utf-8")):
                    yield f"the tests of {path} never run: `{name}` has `test = false`"


def groups(crates: dict[str, dict]) -> Iterator[str]:
    folders = {name: Path(crate["manifest_path"]).parts[-3] for name, crate in crates.items()}
    layers = {name: GROUPS.index(folder) for name, folder in folders.items() if folder in GROUPS}
    for name, layer in layers.items():
        for used in sorted(our_dependencies(crates[name])):
            if layers.get(used, 0) > layer:
                yield f"`{name}` may not use `{used}` of the higher group {folders[used]}"


def past(crates: dict[str, dict], sources: dict[str, str], commits: list[str]) -> Iterator[str]:
    """Finds code outside `migrate` that uses this crate, or that names an earlier release."""
    for name, crate in crates.items():
        if name != "cli" and "migrate" in our_dependencies(crate):
            yield f"`{name}` may not use `migrate`"
    names = re.compile("|".join([EARLIER_RELEASE, *commits]), re.IGNORECASE)
    for path, text in sources.items():
        is_living = path.startswith("crates/") and not path.startswith(MIGRATE)
        if is_living and (found := names.search(text)):
            yield f"{path} names an earlier release, which only `migrate` knows: {found[0]}"


def lines_without_tests(text: str) -> int:
    """The length of a source file without its inner test modules, wherever they stand."""
    code = TOKENS.sub(lambda token: blank(token.group()), text)
    lines, end = text.count("\n"), 0
    for module in TEST_MODULE.finditer(code):
        if module[2] == "{" and module.start() >= end:
            end = end_of_block(code, module.start())
            lines -= code.count("\n", module.start(), end) + 1
    return lines


def source_files(sources: dict[str, str]) -> Iterator[str]:
    for path, text in sources.items():
        if not text.startswith("//!"):
            yield f"{path} does not open with //!"
        if (lines := lines_without_tests(text)) > FILE_LINES_MAX:
            yield f"{path}: length {lines} exceeds limit {FILE_LINES_MAX}"


def links(pages: dict[str, str]) -> Iterator[str]:
    for path, text in pages.items():
        for target in re.findall(r"\]\(([^)#]+)", text):
            if "://" not in target and not ((ROOT / path).parent / target).exists():
                yield f"{path} links to {target}, which does not exist"


def main() -> None:
    crates, pages, sources = read_crates(), read_all(".md"), read_all(".rs")
    commits = [sample.parent.name for sample in ROOT.glob("tests/releases/*/node.tar.gz")]
    problems = [
        *edges(crates, table(pages, "Allowed edges")),
        *invariants(table(pages, "Invariants"), sources),
        *groups(crates),
        *past(crates, sources, commits),
        *programs(crates),
        *unit_tests(crates),
        *source_files(sources),
        *links(pages),
        *manual.sections(pages),
        *manual.indexes(pages),
        *manual.reading_paths(pages),
    ]
    if problems:
        sys.exit("\n".join(problems))


if __name__ == "__main__":
    main()
