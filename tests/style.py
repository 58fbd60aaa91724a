#!/usr/bin/env python3
"""Checks the layout of the Rust sources, and prints each place that breaks a rule.

    python3 tests/style.py --check

- The rules: imports stand in three blocks, `src` has few files, and circles of imports are small.
- A small lexer tells comments, strings and code apart, not the compiler: a rare mistake does not
  matter.
- It needs nothing but the standard library, and builds nothing.
"""

import re
import sys
from collections import Counter
from dataclasses import dataclass, field
from pathlib import Path

ROOT = Path(__file__).resolve().parent.parent
SKIPPED_FOLDERS = {"target", "data", "node_modules"}
# The folder of a crate, with its name as the group.
CRATE = r"(?:crates/(?:(?:model|base|cluster|service|surfaces|tools|dev)/)?)?([\w-]+)"

FLAT_FILES_MAX = 15
CIRCLE_FILES_MAX = 6

# Comments, strings and characters of Rust; the rest is code. A lifetime is no character.
TOKENS = re.compile(
    r"""(?P<comment>//[^\n]*|/\*.*?\*/)
      | (?P<string>b?r(?P<hashes>\#*)".*?"(?P=hashes) | b?"(?:\\.|[^"\\])*")
      | b?'(?:\\(?:x..|u\{[^}]*\}|.)|[^'\\])'""",
    re.S | re.X,
)
TEST_MODULE = re.compile(
    r"#\[cfg\(test\)\]\s*(?:#\[[^\]]*\]\s*)*(?:pub(?:\([^)]*\))?\s+)?mod\s+(\w+)\s*([{;])"
)


# --- reading ----------------------------------------------------------------------------------


@dataclass
class Source:
    """One file of Rust. `code` is its text with comments, strings and inner tests blanked out."""

    path: str
    text: str
    code: str = ""
    test_modules: list = field(default_factory=list)  # paths of `#[cfg(test)] mod x;`
    is_test: bool = False

    @property
    def crate(self):
        return re.match(CRATE, self.path)[1]


def files(*endings):
    """Paths in the repository with one of these endings; build results and dot folders aside."""
    found, folders = [], [ROOT]
    while folders:
        for path in folders.pop().iterdir():
            if path.is_dir():
                if not path.name.startswith(".") and path.name not in SKIPPED_FOLDERS:
                    folders.append(path)
            elif path.name.endswith(endings):
                found.append(path.relative_to(ROOT).as_posix())
    return sorted(found)


def blank(text):
    return re.sub(r"[^\n]", " ", text)


def line_at(text, offset):
    return text.count("\n", 0, offset) + 1


def end_of_block(code, start):
    """The offset behind the brace that closes the first one at or after `start`."""
    depth = 0
    for brace in re.compile(r"[{}]").finditer(code, start):
        depth += 1 if brace.group() == "{" else -1
        if depth == 0:
            return brace.end()
    return len(code)


def read_source(path):
    source = Source(path, (ROOT / path).read_text())
    source.code = TOKENS.sub(lambda token: blank(token.group()), source.text)
    folder, name = path.rsplit("/", 1)
    if name not in ("lib.rs", "main.rs", "mod.rs"):
        folder = path.removesuffix(".rs")
    for module in TEST_MODULE.finditer(source.code):
        if module[2] == ";":
            source.test_modules.append(f"{folder}/{module[1]}")
        else:
            end = end_of_block(source.code, module.start())
            tests = blank(source.code[module.start() : end])
            source.code = source.code[: module.start()] + tests + source.code[end:]
    return source


def read_sources():
    sources = [read_source(path) for path in files(".rs")]
    modules = [module for source in sources for module in source.test_modules]
    test_paths = tuple(f"{module}{end}" for module in modules for end in ("/", ".rs"))
    test_folder = re.compile(rf"{CRATE}/(tests|examples)/")
    for source in sources:
        source.is_test = bool(test_folder.match(source.path)) or source.path.startswith(test_paths)
    return sources


# --- blocks of imports ------------------------------------------------------------------------


def imports(source):
    """`use` lines stand in at most three blocks: std; other crates; this crate."""
    own_modules = set(re.findall(r"^\s*(?:pub(?:\([^)]*\))?\s+)?mod\s+(\w+)", source.code, re.M))
    last_kind, last_end = -1, 0
    statement = re.compile(r"^(?:pub(?:\([^)]*\))?\s+)?use\s+(?:::)?(\w+)[^;]*;", re.M)
    for use in statement.finditer(source.code):
        root = use[1]
        is_own = root in {"crate", "self", "super"} | own_modules or root[0].isupper()
        kind = 0 if root in ("std", "core", "alloc") else 2 if is_own else 1
        is_apart = "\n\n" in source.text[last_end : use.start()]
        if not use.group().startswith("pub"):
            if kind < last_kind or (last_kind >= 0 and is_apart != (kind > last_kind)):
                yield line_at(source.code, use.start()), use.group().split("\n")[0]
            last_kind = kind
        last_end = use.end()


# --- imports between the files of a crate -----------------------------------------------------


def expand(tree):
    """`a::{b, c::d}` as the paths [a, b] and [a, c, d]."""
    tree = re.sub(r"\s+as\s+\w+", "", tree).strip()
    head, brace, _ = tree.partition("{")
    path = [part.strip() for part in head.split("::") if part.strip()]
    if not brace:
        return [path]
    inner, depth, start = [], 0, len(head) + 1
    for offset in range(len(head), len(tree)):
        depth += {"{": 1, "}": -1}.get(tree[offset], 0)
        if (tree[offset], depth) in ((",", 1), ("}", 0)):
            inner.append(tree[start:offset])
            start = offset + 1
    return [path + rest for part in inner if part.strip() for rest in expand(part)]


class Imports:
    """The modules below one `lib.rs` or `main.rs`, and the names that they take from each other."""

    USE = re.compile(r"^\s*(pub(?:\([^)]*\))?\s+)?use\s+([^;]+);", re.M)

    def __init__(self, folder, sources):
        self.sources = {}
        for source in sources:
            parts = source.path.removeprefix(f"{folder}/").removesuffix(".rs").split("/")
            module = tuple(parts[:-1] if parts[-1] in ("lib", "main", "mod") else parts)
            self.sources[module] = source
        self.exports = {module: {} for module in self.sources}
        self.uses = {module: [] for module in self.sources}
        for module, source in self.sources.items():
            self.read(module, source.code)

    def absolute(self, module, path):
        """A path from the root, or none for one that leads out of the crate."""
        if path[0] == "crate":
            return path[1:]
        if path[0] not in ("self", "super"):
            return [*module, *path] if (*module, path[0]) in self.sources else []
        base = list(module)
        while path and path[0] in ("self", "super"):
            base = base[:-1] if path[0] == "super" else base
            path = path[1:]
        return base + path

    def read(self, module, code):
        rest = self.USE.sub("", code)
        for use in self.USE.finditer(code):
            for path in expand(use[2]):
                target = self.absolute(module, path)
                if target and use[1]:
                    self.exports[module].setdefault(path[-1], target)
                # A name that is only re-exported is not used here.
                if target and (not use[1] or re.search(rf"\b{re.escape(path[-1])}\b", rest)):
                    self.uses[module].append(target)
        for path in re.findall(r"(?<!\w)(?:crate|self|super)(?:::\w+)+", rest):
            self.uses[module].append(self.absolute(module, path.split("::")))

    def defines(self, module, name):
        kinds = "fn|struct|enum|trait|type|const|static|union|macro_rules!"
        return re.search(rf"\b(?:{kinds})\s+{re.escape(name)}\b", self.sources[module].code)

    def owner(self, path, depth=0):
        """The module that defines what a path names, behind re-exports."""
        size = next(size for size in range(len(path), -1, -1) if tuple(path[:size]) in self.sources)
        module, rest = tuple(path[:size]), path[size:]
        if not rest or depth > 8 or self.defines(module, rest[0]):
            return module
        exports = self.exports[module]
        if rest[0] in exports and exports[rest[0]] != path:
            return self.owner(exports[rest[0]] + rest[1:], depth + 1)
        if "*" in exports:
            owner = self.owner(exports["*"][:-1] + rest, depth + 1)
            return owner if self.defines(owner, rest[0]) else module
        return module

    def graph(self):
        return {
            module: {self.owner(path) for path in paths} - {module}
            for module, paths in self.uses.items()
        }

    def largest_circle(self):
        """The largest set of files that all reach each other (Tarjan's algorithm)."""
        graph, index, low, stack, largest = self.graph(), {}, {}, [], []

        def visit(module):
            nonlocal largest
            index[module] = low[module] = len(index)
            stack.append(module)
            for other in graph[module]:
                if other not in index:
                    visit(other)
                if other in stack:
                    low[module] = min(low[module], low[other])
            if low[module] == index[module]:
                circle = stack[stack.index(module) :]
                del stack[-len(circle) :]
                largest = max(largest, circle, key=len)

        for module in graph:
            if module not in index:
                visit(module)
        return sorted(self.sources[module].path for module in largest) if len(largest) > 1 else []


def circles(sources):
    """The files of the largest import circle of each crate; programs in `src/bin` are apart."""
    folders = {}
    for source in sources:
        folder = re.match(r".*?\bsrc(/bin/\w+(?=/))?", source.path)
        if folder and not source.is_test:
            folders.setdefault((source.crate, folder.group()), []).append(source)
    found = {}
    for (crate, folder), members in folders.items():
        circle = Imports(folder, members).largest_circle()
        found[crate] = max(found.get(crate, []), circle, key=len)
    return found


def flat_files(sources):
    """The number of files in the `src` of each crate itself, folders aside."""
    flat = re.compile(rf"{CRATE}/src/\w+\.rs")
    return Counter(source.crate for source in sources if flat.fullmatch(source.path))


# --- output -----------------------------------------------------------------------------------


def problems(sources):
    """Every place that breaks a rule."""
    for source in sources:
        for line, text in imports(source):
            yield f"{source.path}:{line}: import in the wrong block: {text}"
    for crate, count in flat_files(sources).items():
        if count > FLAT_FILES_MAX:
            yield f"{crate}: number of files in src/ {count} exceeds limit {FLAT_FILES_MAX}"
    for circle in circles(sources).values():
        for path in circle if len(circle) > CIRCLE_FILES_MAX else []:
            yield f"{path}: circle of {len(circle)} files exceeds limit {CIRCLE_FILES_MAX}"


def main(arguments):
    if arguments != ["--check"]:
        sys.exit(__doc__)
    if found := list(problems(read_sources())):
        sys.exit("\n".join(found))


if __name__ == "__main__":
    main(sys.argv[1:])
