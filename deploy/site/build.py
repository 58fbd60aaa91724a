"""Builds the site of the manual with mdBook, and checks every link in the result.

    python3 deploy/site/build.py MDBOOK DIRECTORY

- The pages are the files that docs/SUMMARY.md lists. Their links are written for the repository,
  so mdBook gets copies whose links are written for the site.
- Each other file or folder that a page links to gets a plain page below `source/`. The site
  therefore needs no address of the repository, and shows the source of its own version.
"""

import argparse
import html
import posixpath
import re
import shutil
import subprocess
import sys
import tempfile
from collections.abc import Iterator
from html.parser import HTMLParser
from pathlib import Path
from urllib.parse import unquote, urlsplit

HERE = Path(__file__).resolve().parent
ROOT = HERE.parent.parent
DOCS = ROOT / "docs"
SIDEBAR = DOCS / "SUMMARY.md"
PICTURES = (".png", ".svg")
# Code comes first, so that nothing within it is taken for a link.
CODE_OR_LINK = re.compile(
    r"^```.*?^```|`[^`]+`|\]\((?P<path>[^)#:]+)(?=[#)])", re.MULTILINE | re.DOTALL
)
# A build replaces only a directory that has this file.
MARK = ".acquaint-site"
SOURCE_PAGE = """<!doctype html>
<html lang="en">
<meta charset="utf-8">
<meta name="viewport" content="width=device-width, initial-scale=1">
<meta name="color-scheme" content="light dark">
<title>{name} - Acquaint</title>
<style>p {{ font-family: sans-serif; overflow-wrap: anywhere }} pre {{ overflow-x: auto }}</style>
<p><a href="{home}">The manual</a> / {name}</p>
<pre>{content}</pre>
</html>
"""


def relative(target: str, page: str) -> str:
    return posixpath.relpath(target, posixpath.dirname(page) or ".")


def linked_file(page: Path, path: str) -> Path:
    """The target of a link. As on GitHub, a folder with a README stands for that page."""
    target = (page.parent / path).resolve()
    if not target.exists() or not target.is_relative_to(ROOT):
        sys.exit(f"site: {page.relative_to(ROOT)} links to {path}, which is not in the repository")
    return target / "README.md" if (target / "README.md").is_file() else target


class Site:
    """The files of the repository that the site shows, and their places in it."""

    def __init__(self) -> None:
        links = CODE_OR_LINK.finditer(SIDEBAR.read_text("utf-8"))
        self.pages = {linked_file(SIDEBAR, link["path"]) for link in links if link["path"]}
        self.others: set[Path] = set()

    def place(self, file: Path) -> str:
        if file == SIDEBAR:
            return "contents.md"
        if file.is_relative_to(DOCS):
            place = file.relative_to(DOCS)
        else:
            # The upload to GitHub Pages leaves out hidden files, such as `.github`.
            place = Path("source", *(part.lstrip(".") for part in file.relative_to(ROOT).parts))
        if file in self.pages:
            return place.with_name(file.name.replace("README.md", "index.md")).as_posix()
        if file.is_dir():
            return f"{place.as_posix()}/index.html"
        return place.as_posix() + ("" if file.suffix in PICTURES else ".html")

    def translated(self, page: Path, place: str) -> str:
        """The text of a page with the links of the site. Notes the other files that it needs."""

        def translate(link: re.Match[str]) -> str:
            if not link["path"]:
                return link[0]
            file = linked_file(page, link["path"])
            if file not in self.pages:
                self.others.update([file, *file.rglob("*")])
            return f"]({relative(self.place(file), place)}"

        return CODE_OR_LINK.sub(translate, page.read_text("utf-8"))

    def shown(self, file: Path) -> bytes:
        """A picture as it is, or a plain page with the text of a file or the list of a folder."""
        if file.suffix in PICTURES:
            return file.read_bytes()
        place = self.place(file)
        if file.is_dir():
            content = "\n".join(
                f'<a href="{relative(self.place(entry), place)}">{html.escape(entry.name)}</a>'
                for entry in sorted(file.iterdir())
            )
        else:
            content = html.escape(file.read_text("utf-8", errors="replace"))
        name, home = html.escape(file.relative_to(ROOT).as_posix()), relative("index.html", place)
        return SOURCE_PAGE.format(name=name, home=home, content=content).encode()

    def write(self, folder: Path) -> None:
        """Writes the sources of the book."""
        pages = {self.place(page): page for page in self.pages} | {SIDEBAR.name: SIDEBAR}
        files = {place: self.translated(page, place).encode() for place, page in pages.items()}
        files |= {self.place(file): self.shown(file) for file in self.others - self.pages}
        for place, content in files.items():
            (folder / place).parent.mkdir(parents=True, exist_ok=True)
            (folder / place).write_bytes(content)


class BuiltPage(HTMLParser):
    """The ids and the links of a page of the site."""

    def __init__(self, file: Path) -> None:
        super().__init__()
        self.ids: set[str] = set()
        self.links: set[str] = set()
        self.feed(file.read_text("utf-8"))

    def handle_starttag(self, tag: str, attrs: list[tuple[str, str | None]]) -> None:
        self.ids.update(value for name, value in attrs if value and name == "id")
        self.links.update(value for name, value in attrs if value and name in ("href", "src"))


def faults(site: Path) -> Iterator[str]:
    pages = {file: BuiltPage(file) for file in site.rglob("*.html")}
    for file, page in sorted(pages.items()):
        # An id is a global variable, and with this one mdBook's scripts take the page for Node.js.
        if "exports" in page.ids:
            yield f"site: {file.relative_to(site)} has the heading 'Exports': rename it"
        for link in map(urlsplit, sorted(page.links)):
            target = (file.parent / unquote(link.path)).resolve() if link.path else file
            ids = pages[target].ids if target in pages else set()
            exists = target.is_file() and target.is_relative_to(site)
            if not link.scheme and not (exists and unquote(link.fragment) in {"", *ids}):
                yield f"site: {file.relative_to(site)} links to {link.geturl()}, which is missing"


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("mdbook", type=Path)
    parser.add_argument("directory", type=Path)
    arguments = parser.parse_args()
    out = arguments.directory.resolve()
    # mdBook empties its destination.
    if any(out.glob("*")) and not (out / MARK).exists():
        sys.exit(f"site: cannot replace {out}: it has other files than a site")

    with tempfile.TemporaryDirectory() as work:
        Site().write(Path(work, "src"))
        Path(work, "src", MARK).touch()
        for name in ("book.toml", "site.css"):
            shutil.copy(HERE / name, work)
        command = [arguments.mdbook, "build", "--dest-dir", out, work]
        built = subprocess.run(command, capture_output=True, text=True, check=False)
    # A warning names text that mdBook has taken for HTML, and has left out.
    if built.returncode or "WARN" in built.stderr:
        sys.exit(built.stderr)
    if problems := list(faults(out)):
        sys.exit("\n".join(problems))
    print(f"site: built {out / 'index.html'}")


if __name__ == "__main__":
    main()
