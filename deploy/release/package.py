#!/usr/bin/env python3
"""Writes the files of a release for a built program; `make release` runs it.

The same program and commit give the same bytes. docs/internals/release.md lists the files.
"""

import argparse
import gzip
import hashlib
import os
import re
import shutil
import subprocess
import sys
import tarfile
import tempfile
import tomllib
from pathlib import Path

import dependencies
from dependencies import ROOT, output

# The libraries that every Linux with glibc has.
SYSTEM_LIBRARY = re.compile(r"(lib(c|m|dl|rt|pthread|gcc_s|stdc\+\+)|ld-linux[\w-]*)\.so")
SHIPPED = [
    "LICENSE", "README.md", "CHANGELOG.md", "SECURITY.md", "config", "docs", "deploy/systemd",
    "deploy/grafana", "deploy/prometheus", "deploy/helm/acquaint/values.yaml",
    "crates/client/python/README.md", "crates/client/typescript/README.md",
]


def local_needs(program):
    """The libraries and search paths of a program that other machines lack."""
    dynamic = output("readelf", "--dynamic", program)
    needs = re.findall(r"\((?:NEEDED|RPATH|RUNPATH)\).*\[(.*)\]", dynamic)
    return [need for need in needs if not SYSTEM_LIBRARY.match(need)]


def git(*arguments):
    """The output of git; empty for sources without a repository."""
    return output("git", *arguments).strip() if (ROOT / ".git").exists() else ""


def check_origin(program, version):
    """The bill of materials describes this tree, so the program has to be built from it."""
    printed = output(program, "--version").strip()
    if printed.split()[:2] != ["acquaint", version]:
        sys.exit(f"release: unknown program `{printed}`: expected acquaint {version}")
    commit = git("rev-parse", "--short=12", "HEAD")
    if commit.encode() not in program.read_bytes():
        warn(f"the program does not name commit {commit}; its dependencies may be other ones")
    if git("status", "--porcelain"):
        warn("the work tree has changes that are not committed")


def warn(text):
    print(f"release: warning: {text}", file=sys.stderr)


def split(program, stripped, symbols):
    """Writes the program without symbols, and the symbols. `make build` has moved them already."""
    sections = output("readelf", "--section-headers", "--wide", program)
    source = program if ".debug_info" in sections else Path(f"{program}.debug")
    if not source.exists() or build_id(source) != build_id(program):
        sys.exit(f"release: cannot find the symbols: neither {program} nor {source} has them")
    output("objcopy", "--only-keep-debug", source, symbols)
    symbols.chmod(0o644)
    output("objcopy", "--strip-all", "--remove-section=.gnu_debuglink", program, stripped)
    output("objcopy", f"--add-gnu-debuglink={symbols}", stripped)
    output(stripped, "--version")


def build_id(file):
    notes = subprocess.run(["readelf", "--notes", file], capture_output=True, text=True).stdout
    return re.findall(r"Build ID: (\w+)", notes)


def pack(folder, archive, epoch):
    """Writes the files of a folder in a fixed order, without their owners and times."""
    with gzip.GzipFile(archive, "wb", 6, mtime=0) as zipped:
        with tarfile.open(fileobj=zipped, mode="w") as tar:
            for path in sorted(filter(Path.is_file, folder.rglob("*"))):
                entry = tarfile.TarInfo(path.relative_to(folder.parent).as_posix())
                entry.size, entry.mtime = path.stat().st_size, epoch
                entry.mode = 0o755 if path.stat().st_mode & 0o100 else 0o644
                with path.open("rb") as content:
                    tar.addfile(entry, content)


def copy(source, target):
    """Copies a file or a folder, with the contents of links and without Python files."""
    if source.is_dir():
        shutil.copytree(source, target, ignore=shutil.ignore_patterns("*.py", "__pycache__"))
    else:
        target.parent.mkdir(parents=True, exist_ok=True)
        shutil.copy(source, target)


def digest(file):
    with file.open("rb") as content:
        return hashlib.file_digest(content, "sha256").hexdigest()


def write(program, name, version, work):
    """Writes the release into a new folder below `work`, and returns this folder."""
    epoch = int(os.environ.get("SOURCE_DATE_EPOCH") or git("log", "-1", "--format=%ct") or 0)
    main, symbols, out = work / name, work / "symbols" / name, work / "out"
    for folder in (main, symbols, out):
        folder.mkdir(parents=True)
    split(program, main / "acquaint", symbols / "acquaint.debug")
    dependencies.write(main, epoch, digest(main / "acquaint"))
    for path in SHIPPED:
        copy(ROOT / path, main / path)
    copy(ROOT / "deploy/helm/acquaint", work / "acquaint")

    pack(main, out / f"{name}.tar.gz", epoch)
    pack(symbols, out / f"{name}.symbols.tar.gz", epoch)
    pack(work / "acquaint", out / f"acquaint-{version}.tgz", epoch)
    copy(main / "sbom.cdx.json", out / f"{name}.cdx.json")
    copy(main / "THIRD-PARTY.txt", out / f"{name}.licences.txt")
    sums = "".join(f"{digest(file)}  {file.name}\n" for file in sorted(out.iterdir()))
    (out / "SHA256SUMS").write_text(sums)
    return out


def main():
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("program", type=Path)
    parser.add_argument("directory", type=Path, help="the release is a folder in it")
    parser.add_argument("--not-portable", action="store_true", help="accept any shared library")
    arguments = parser.parse_args()
    # The output of readelf is translated.
    os.environ["LC_ALL"] = "C"

    program = arguments.program.resolve()
    version = tomllib.loads((ROOT / "Cargo.toml").read_text())["workspace"]["package"]["version"]
    name = f"acquaint-{version}-{dependencies.rustc('host')}"
    if needs := local_needs(program):
        if not arguments.not_portable:
            sys.exit(
                f"release: cannot ship {program}: it needs {', '.join(needs)}\n"
                "`make release` without BINARY compiles RocksDB into the program; "
                "NOT_PORTABLE=1 packages this one for a trial"
            )
        name += "-not-portable"
    check_origin(program, version)

    target = arguments.directory / name
    with tempfile.TemporaryDirectory() as work:
        shutil.copytree(write(program, name, version, Path(work)), target, dirs_exist_ok=True)
    for file in sorted(target.iterdir()):
        print(f"release: {file.stat().st_size:>12,} {file}")
    versions = re.findall(r"GLIBC_2\.(\d+)", output("readelf", "--version-info", program))
    if versions:
        print(f"release: the program needs glibc 2.{max(map(int, versions))} or later")


if __name__ == "__main__":
    try:
        main()
    except (OSError, subprocess.CalledProcessError) as error:
        sys.exit(f"release: cannot write the release: {error}")
