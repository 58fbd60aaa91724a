#!/usr/bin/env python3
"""Figures and rules of the style of this repository; `make style` runs it.

    python3 tests/style.py                     the figures, one line for each crate
    python3 tests/style.py --list RULE [PATH]  the places that break a rule, as file:line
    python3 tests/style.py --check             reports prose; imports, flat and circle can fail

- Rules with a place: openers, wide, words, imports, functions, unwraps, flat, circle.
- A small lexer tells comments, strings and code apart, not the compiler: the figures are for people
  and for bounds, and a rare mistake does not matter.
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
# Pages that a program writes.
GENERATED = {"docs/benchmarks.md"}

COLUMNS_MAX = 100
FUNCTION_LINES_MAX = 70
OPENERS_SHARE_MAX = 0.03
FLAT_FILES_MAX = 15
CIRCLE_FILES_MAX = 6

OPENERS = {"what", "who", "whose", "how", "where"}
WORDS = re.compile(r"\b(nought|whoever|nobody(?!@)|of before|hears?|heard|hearing|things?)\b", re.I)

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
    comments: list = field(default_factory=list)  # (line, text), one for each line
    strings: list = field(default_factory=list)  # (line, text)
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

    def take_out(token):
        line = line_at(source.text, token.start())
        if token["comment"]:
            for number, text in enumerate(token.group().split("\n")):
                source.comments.append((line + number, text))
        elif token["string"]:
            source.strings.append((line, token.group()))
        return blank(token.group())

    source.code = TOKENS.sub(take_out, source.text)
    folder, name = path.rsplit("/", 1)
    if name not in ("lib.rs", "main.rs", "mod.rs"):
        folder = path.removesuffix(".rs")
    for module in TEST_MODULE.finditer(source.code):
        if module[2] == ";":
            source.test_modules.append(f"{folder}/{module[1]}")
        else:
            end = end_of_block(source.code, module.start())
            inner = range(line_at(source.code, module.start()), line_at(source.code, end) + 1)
            source.strings = [string for string in source.strings if string[0] not in inner]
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


def prose():
    """Lines of the documents, and comments of scripts and configurations: path, line, text."""
    for path in files(".md", ".toml", ".sh", ".yaml", ".yml", "Makefile"):
        fenced = path in GENERATED
        for line, text in enumerate((ROOT / path).read_text().split("\n"), 1):
            if path.endswith(".md"):
                if text.lstrip().startswith("```") and path not in GENERATED:
                    fenced = not fenced
                elif not fenced:
                    yield path, line, text
            elif text.lstrip().startswith("#"):
                yield path, line, text


# --- rules: each gives the places that break it, as (line, text) ------------------------------


def comment_blocks(source):
    """The first line of every run of comment lines of one kind."""
    previous = None
    for line, comment in source.comments:
        kind = re.match(r"//[/!]?|", comment).group()
        if previous != (line - 1, kind):
            yield line, comment.lstrip("/!* ")
        previous = (line, kind)


def openers(source):
    for line, text in comment_blocks(source):
        if re.match(r"\w*", text).group().lower() in OPENERS:
            yield line, text


def is_wide(text):
    """Whether a line is too wide. Tables may be, and a line that only a link makes so."""
    if text.lstrip(" /!#").startswith("|"):
        return False
    return len(re.sub(r"https?://\S+|\]\([^)]*\)", "", text)) > COLUMNS_MAX


def wide(source):
    """Comment lines that are too wide; drawings between fences aside."""
    if "/tests/frozen" in source.path:
        return  # Tests of frozen bytes are never edited.
    lines, fenced, previous = source.text.split("\n"), False, 0
    for line, comment in source.comments:
        is_fence = comment.lstrip("/! ").startswith("```")
        fenced = (fenced and line == previous + 1) != is_fence
        previous = line
        text = lines[line - 1]
        if not fenced and text.lstrip().startswith("//") and is_wide(text):
            yield line, text


def words_in(line, text):
    for match in WORDS.finditer(text):
        yield line + text.count("\n", 0, match.start()), f"{match.group()}: {text.strip()[:90]}"


def words(source):
    """Words that are not used, in comments and in the messages of the program."""
    # The strings of the sample are the words of invented customers.
    has_messages = not source.is_test and source.crate != "sample"
    for line, text in source.comments + (source.strings if has_messages else []):
        yield from words_in(line, text)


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


def functions(source):
    """Line, name and length in lines of every function that has a body."""
    for function in re.finditer(r"\bfn\s+(\w+)", source.code):
        depth = 0
        for sign in re.compile(r"[()\[\]{;]").finditer(source.code, function.end()):
            depth += {"(": 1, "[": 1, ")": -1, "]": -1}.get(sign.group(), 0)
            if depth == 0 and sign.group() in "{;":
                break
        else:
            continue
        if sign.group() == "{":
            end = end_of_block(source.code, sign.start())
            lines = source.code.count("\n", function.start(), end) + 1
            yield line_at(source.code, function.start()), function[1], lines


def long_functions(source):
    for line, name, lines in functions(source):
        if lines > FUNCTION_LINES_MAX:
            yield line, f"{name}: {lines} lines"


def unwraps(source):
    for match in re.finditer(r"\.unwrap\(\)", "" if source.is_test else source.code):
        line = line_at(source.code, match.start())
        yield line, source.text.split("\n")[line - 1]


RULES = {
    "openers": openers,
    "wide": wide,
    "words": words,
    "imports": imports,
    "functions": long_functions,
    "unwraps": unwraps,
}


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


def places(rule, sources):
    """Every place that breaks a rule: path, line, text."""
    if rule == "flat":
        for crate, count in flat_files(sources).items():
            if count > FLAT_FILES_MAX:
                yield crate, 0, f"{count} files in src/"
    elif rule == "circle":
        for circle in circles(sources).values():
            for path in circle if len(circle) > CIRCLE_FILES_MAX else []:
                yield path, 0, f"in a circle of {len(circle)} files"
    else:
        for source in sources:
            for line, text in RULES[rule](source):
                yield source.path, line, text
        for path, line, text in prose() if rule in ("wide", "words") else []:
            if rule == "wide" and is_wide(text):
                yield path, line, text
            for line, found in words_in(line, text) if rule == "words" else []:
                yield path, line, found


def figures(sources):
    program = [source for source in sources if not source.is_test]
    lengths = sorted(len(re.findall(r"\S[^\n]*", source.code)) for source in program) or [0]
    blocks = sum(1 for source in sources for _ in comment_blocks(source)) or 1
    comments = sum(len(source.comments) for source in sources) or 1
    count = {name: sum(1 for s in sources for _ in rule(s)) for name, rule in RULES.items()}
    tests = sum(len(re.findall(r"#\[(?:tokio::)?test\b", source.text)) for source in sources)
    return [
        len(program),
        f"{lengths[len(lengths) // 2]}/{lengths[len(lengths) * 95 // 100]}/{lengths[-1]}",
        sum(1 for source in program for _ in long_functions(source)),
        f"{100 * count['openers'] / blocks:.1f} %",
        f"{100 * count['wide'] / comments:.1f} %",
        count["words"],
        count["imports"],
        count["unwraps"],
        f"{1000 * tests / sum(lengths):.1f}" if sum(lengths) else "-",
    ]


def print_figures(sources):
    circle = {crate: len(files) for crate, files in circles(sources).items()}
    flat = flat_files(sources)
    heads = "crate files lines functions openers wide words imports unwraps tests flat circle"
    rows = [heads.split()]
    for crate in sorted({source.crate for source in sources}):
        members = [source for source in sources if source.crate == crate]
        rows.append([crate, *figures(members), flat[crate], circle.get(crate, 0)])
    rows.append(["all", *figures(sources), max(flat.values()), max(circle.values())])
    widths = [max(len(str(cell)) for cell in column) for column in zip(*rows)]
    for name, *cells in rows:
        cells = [str(cell).rjust(width) for cell, width in zip(cells, widths[1:])]
        print("  ".join([name.ljust(widths[0]), *cells]))
    counts = [sum(1 for place in places(rule, []) if place) for rule in ("wide", "words")]
    print(f"documents, scripts, configuration: {counts[0]} wide lines, {counts[1]} words")
    print(
        f"""
lines      of code in a file without its tests: median/95th percentile/longest
functions  longer than {FUNCTION_LINES_MAX} lines
openers    comment blocks that open with What, Who, Whose, How or Where
wide       comment lines over {COLUMNS_MAX} columns; tables, links and drawings aside
words      that are not used in comments and messages
imports    that stand in the wrong block
tests      per thousand lines of code
flat       files in `src` itself
circle     files in the largest circle of imports

make style LIST=words [IN=crates/api]   names the places, of each rule by its column"""
    )


def check(sources):
    """Prints the broken rules. Those of prose only report."""
    blocks = sum(1 for source in sources for _ in comment_blocks(source))
    allowed = {"openers": int(OPENERS_SHARE_MAX * blocks)}
    is_kept = True
    for rule in ("openers", "wide", "words", "imports", "flat", "circle"):
        found = list(places(rule, sources))
        if len(found) > allowed.get(rule, 0):
            is_prose = rule in ("openers", "wide", "words")
            is_kept = is_kept and is_prose
            verdict = "only reported" if is_prose else "FAILED"
            print(f"{rule}: {len(found)} places, {verdict}")
            for path, line, text in found[:30]:
                print(f"  {path}:{line}: {text.strip()}")
    return is_kept


def main(arguments):
    sources = read_sources()
    match arguments:
        case []:
            print_figures(sources)
        case ["--check"]:
            sys.exit(0 if check(sources) else 1)
        case ["--list", rule, *below] if rule in (*RULES, "flat", "circle") and len(below) < 2:
            for path, line, text in places(rule, sources):
                if path.startswith(tuple(below) or ""):
                    print(f"{path}:{line}: {text.strip()}")
        case _:
            sys.exit(__doc__)


if __name__ == "__main__":
    main(sys.argv[1:])
