"""Prints the packages with examples in their documentation, as arguments of Cargo."""

import re
from pathlib import Path

from structure import read_crates

FENCE = re.compile(r"^\s*//[/!] *```(.*)$", re.MULTILINE)
RUST = ("", "rust", "no_run", "should_panic", "compile_fail")


def has_example(source: str) -> bool:
    """Whether a block of code opens without the name of another language."""
    openings = FENCE.findall(source)[::2]
    return any(opening.split(",")[0] in RUST for opening in openings)


def main() -> None:
    for crate in read_crates().values():
        sources = Path(crate["manifest_path"]).parent.glob("src/**/*.rs")
        is_library = any(target["doctest"] for target in crate["targets"])
        if is_library and any(has_example(path.read_text("utf-8")) for path in sources):
            print("--package", crate["name"])


if __name__ == "__main__":
    main()
