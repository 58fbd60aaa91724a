#!/usr/bin/env python3
"""The dependencies of the program: a CycloneDX bill of materials, and their licences.

    python3 deploy/release/dependencies.py DIRECTORY    writes sbom.cdx.json and THIRD-PARTY.txt

Both cover the crates that are linked on this platform, and the libraries that these crates bundle.
Tools of the build and of the tests are left out.
"""

import json
import os
import re
import subprocess
import sys
import tomllib
import uuid
import zipfile
from collections import defaultdict
from datetime import datetime, timezone
from pathlib import Path
from urllib.parse import quote

ROOT = Path(__file__).resolve().parents[2]
CARGO = os.environ.get("CARGO", "cargo")
PROGRAM = "acquaint-cli"
# A build dependency that embeds its files in the program.
SWAGGER = "utoipa-swagger-ui-vendored"
# Libraries inside crates: the repository, and the licence under which the program uses them.
BUNDLED = {
    "librocksdb-sys": ("facebook/rocksdb", "Apache-2.0 AND BSD-3-Clause"),
    "lz4-sys": ("lz4/lz4", "BSD-2-Clause"),
    "zstd-sys": ("facebook/zstd", "BSD-3-Clause"),
    "tikv-jemalloc-sys": ("jemalloc/jemalloc", "BSD-2-Clause"),
    SWAGGER: ("swagger-api/swagger-ui", "Apache-2.0"),
}
LICENCE_FILE = re.compile(r"(licen[cs]e|unlicense|copying|copyright|notice)(?!.*\.rs$)", re.I)
# Code that is not compiled, and the GPL as the alternative of a dual licence.
UNUSED = re.compile(r"(^|/)(tests|examples|contrib|programs|snappy)/|^(rocksdb|zstd)/COPYING$|GPL")


def output(*command):
    return subprocess.run(command, cwd=ROOT, check=True, text=True, stdout=subprocess.PIPE).stdout


def rustc(field):
    return re.search(rf"^{field}: (.*)", output("rustc", "-vV"), re.M)[1]


def read_edges():
    """The direct dependencies of each crate. `cargo metadata` would add the features of tests."""
    tree = output(
        CARGO, "tree", "--locked", "--workspace", "--edges=normal,no-proc-macro", "--prefix=depth",
        "--color=never",
    )
    edges, path = {}, []
    for depth, name, version in re.findall(r"^(\d+)(\S+) v(\S+)", tree, re.M):
        path[int(depth) :] = [(name, version)]
        edges.setdefault(path[-1], set())
        if len(path) > 1:
            edges[path[-2]].add(path[-1])
    return edges


def read_crates():
    """The metadata of the crates in the program by name and version, with `uses` and `checksum`."""
    platform = f"--filter-platform={rustc('host')}"
    metadata = json.loads(output(CARGO, "metadata", "--locked", "--format-version=1", platform))
    known = {(crate["name"], crate["version"]): crate for crate in metadata["packages"]}
    locked = tomllib.loads((ROOT / "Cargo.lock").read_text())["package"]
    checksums = {(crate["name"], crate["version"]): crate.get("checksum") for crate in locked}
    edges, crates = read_edges(), {}
    waiting = [key for key in known if key[0] == PROGRAM]
    while waiting:
        key = waiting.pop()
        if key not in crates:
            uses = sorted(edges.get(key, []))
            uses += [other for other in known if other[0] == SWAGGER == f"{key[0]}-vendored"]
            crates[key] = {**known[key], "uses": uses, "checksum": checksums[key]}
            waiting += uses
    return dict(sorted(crates.items()))


def folder(crate):
    return Path(crate["manifest_path"]).parent


def licence(crate):
    """The SPDX expression. Old crates separate alternatives by a slash."""
    if not crate["license"]:
        sys.exit(f"cannot name the licence of {crate['name']}: its manifest has none")
    return re.sub(r"\s*/\s*", " OR ", crate["license"])


def reference(key):
    return f"pkg:cargo/{key[0]}@{quote(key[1])}"


def bundled_component(crate):
    repository, expression = BUNDLED[crate["name"]]
    found = {
        "type": "library",
        "name": repository.split("/")[1],
        "purl": f"pkg:github/{repository}",
        "licenses": [{"expression": expression}],
    }
    names = [crate["version"].partition("+")[2], *(p.stem for p in folder(crate).glob("res/*.zip"))]
    if version := re.search(r"\d+\.\d+\.\d+", " ".join(names)):
        found |= {"version": version[0], "purl": f"{found['purl']}@v{version[0]}"}
    return found


def component(key, crate):
    found = {
        "type": "library",
        "bom-ref": reference(key),
        "name": crate["name"],
        "version": crate["version"],
        "licenses": [{"expression": licence(crate)}],
    }
    # The crates of this repository are in no registry.
    if crate["checksum"]:
        found["purl"] = reference(key)
        found["hashes"] = [{"alg": "SHA-256", "content": crate["checksum"]}]
    if crate["name"] in BUNDLED:
        found["components"] = [bundled_component(crate)]
    return found


def bill(crates, epoch, digest=None):
    """The bill of materials as text. `digest` is the SHA-256 of the program."""
    main = next(key for key in crates if key[0] == PROGRAM)
    program = component(main, crates[main]) | {"type": "application", "name": "acquaint"}
    if digest:
        program["hashes"] = [{"alg": "SHA-256", "content": digest}]
    time = datetime.fromtimestamp(epoch, timezone.utc).isoformat()
    document = {
        "bomFormat": "CycloneDX",
        "specVersion": "1.6",
        "version": 1,
        "metadata": {"timestamp": time, "component": program},
        "components": [component(key, crate) for key, crate in crates.items() if key != main],
        "dependencies": [
            {"ref": reference(key), "dependsOn": [reference(used) for used in crate["uses"]]}
            for key, crate in crates.items()
        ],
    }
    document["serialNumber"] = uuid.uuid5(uuid.NAMESPACE_OID, json.dumps(document)).urn
    return json.dumps(document, indent=2) + "\n"


def licence_files(crate):
    """The name and the bytes of each licence and notice in a crate."""
    for path in sorted(folder(crate).rglob("*")):
        name = path.relative_to(folder(crate)).as_posix()
        if LICENCE_FILE.match(path.name) and path.is_file() and not UNUSED.search(name):
            yield name, path.read_bytes()
        elif crate["name"] == SWAGGER and path.suffix == ".zip":
            with zipfile.ZipFile(path) as archive:
                for name in sorted(archive.namelist()):
                    if re.fullmatch(r"[^/]+/(LICENSE|NOTICE|dist/.*LICENSE.txt)", name):
                        yield name, archive.read(name)


def notices(crates):
    """A list of all dependencies, and each distinct licence text with the crates that have it."""
    lines = ["Acquaint contains the following work of others.", ""]
    lines.append("The Rust standard library: MIT OR Apache-2.0")
    texts = defaultdict(list)
    for (name, version), crate in crates.items():
        files = list(licence_files(crate))
        for file, content in files:
            texts[content.decode(errors="replace").strip()].append(f"{name} {version}: {file}")
        if not crate["source"]:
            continue
        lines.append(f"{name} {version}: {licence(crate)}")
        if name in BUNDLED:
            lines.append("    contains {}: {}".format(*BUNDLED[name]))
        if not files:
            origin = ", ".join(filter(None, [*crate["authors"], crate["repository"]]))
            lines.append(f"    has no licence file, so the standard text applies; by {origin}")
    texts[(ROOT / "config/names/README.md").read_text().strip()].append("Lists of first names")
    for text, users in texts.items():
        lines += ["", "=" * 100, *users, "=" * 100, "", text]
    return "\n".join(lines) + "\n"


def write(directory, epoch, digest=None):
    crates = read_crates()
    directory.mkdir(parents=True, exist_ok=True)
    (directory / "sbom.cdx.json").write_text(bill(crates, epoch, digest), "utf-8")
    (directory / "THIRD-PARTY.txt").write_text(notices(crates), "utf-8")


if __name__ == "__main__":
    if len(sys.argv) != 2:
        sys.exit(__doc__)
    write(Path(sys.argv[1]), int(os.environ.get("SOURCE_DATE_EPOCH", "0")))
