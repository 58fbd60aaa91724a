"""The checks of the manual that need no build. structure.py runs them.

- A link to a section of a page names one of its headings.
- The sidebar of the site lists every page, and the index of a folder every page in it.
- The pages of a reading path have a bounded number of words, with their examples.
"""

import posixpath
import re
from collections.abc import Iterator

SIDEBAR = "docs/SUMMARY.md"
FRONT_PAGE = "docs/README.md"
PATH_WORDS_MAX = 5000
FENCED = re.compile(r"^```.*?^```", re.MULTILINE | re.DOTALL)


def targets(path: str, text: str) -> Iterator[tuple[str, str]]:
    """The file and the section of each relative link in a text of this page."""
    for file, section in re.findall(r"\]\(([^)#:]*)(?:#([^)]+))?\)", FENCED.sub("", text)):
        joined = posixpath.normpath(posixpath.join(posixpath.dirname(path), file))
        yield (joined if file else path), section


def anchors(text: str) -> set[str]:
    """The names that GitHub and mdBook give to the headings of a page."""
    found: set[str] = set()
    for heading in re.findall(r"^#+ (.*)", FENCED.sub("", text), re.MULTILINE):
        name = re.sub(r"\]\([^)]*\)|[^\w -]", "", heading.lower()).replace(" ", "-")
        numbered = (f"{name}-{number}" if number else name for number in range(len(found) + 1))
        found.add(next(each for each in numbered if each not in found))
    return found


def sections(pages: dict[str, str]) -> Iterator[str]:
    headings = {path: anchors(text) for path, text in pages.items()}
    for path, text in pages.items():
        for file, section in targets(path, text):
            if section and file in pages and section not in headings[file]:
                yield f"{path} links to {file}#{section}, which has no such heading"


def indexes(pages: dict[str, str]) -> Iterator[str]:
    manual = {path for path in pages if path.startswith("docs/")} - {SIDEBAR}
    folders = {path for path in manual - {FRONT_PAGE} if path.endswith("/README.md")}
    for index in [SIDEBAR, *sorted(folders)]:
        listed = {index, *(file for file, _ in targets(index, pages[index]))}
        for path in sorted(manual - listed):
            if path.startswith(posixpath.dirname(index) + "/"):
                yield f"{path} is missing from {index}"


def path_words(pages: dict[str, str]) -> dict[str, int]:
    """The words of each reading path: a numbered list below a heading of the front page."""
    words = {}
    for part in pages[FRONT_PAGE].split("\n### ")[1:]:
        steps = "\n".join(re.findall(r"^\d+\. .*(?:\n   .*)*", part, re.MULTILINE))
        files = {file for file, _ in targets(FRONT_PAGE, steps)}
        words[part.split("\n")[0]] = sum(len(pages.get(file, "").split()) for file in files)
    return words


def reading_paths(pages: dict[str, str]) -> Iterator[str]:
    paths = path_words(pages)
    if not paths or not all(paths.values()):
        yield f"cannot find the pages of the reading paths in {FRONT_PAGE}"
    for name, words in paths.items():
        if words > PATH_WORDS_MAX:
            yield f"the reading path '{name}': {words} words exceed limit {PATH_WORDS_MAX}"
