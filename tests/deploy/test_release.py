"""Runs the scripts of deploy/release, without their compilations."""

import hashlib
import json
import os
import sys
import unittest

import yaml
from cyclonedx.schema import SchemaVersion
from cyclonedx.validation.json import JsonStrictValidator

from support import CHART, DEPLOY, MONITORING, render, run, temporary

VERSION = yaml.safe_load((CHART / "Chart.yaml").read_text())["version"]


class Release(unittest.TestCase):
    """Packages a small program in place of Acquaint, whose symbols are slow to compress."""

    def setUp(self):
        self.work = temporary(self)

    def compile(self, *flags, version=VERSION):
        source = f'#include <stdio.h>\nint main(void) {{ puts("acquaint {version}"); }}\n'
        run("cc", "-g", "-x", "c", "-", "-o", self.work / "acquaint", *flags, input=source)

    def package(self, folder="out"):
        run(sys.executable, DEPLOY / "release/package.py", "acquaint", folder, cwd=self.work)
        [release] = (self.work / folder).iterdir()
        return release

    def test_it_is_complete_and_repeatable(self):
        self.compile()
        run("sh", DEPLOY / "symbols.sh", self.work / "acquaint")
        release, again = self.package(), self.package("again")
        checked = run("sha256sum", "--check", again / "SHA256SUMS", cwd=release)
        self.assertEqual(len(checked.splitlines()), 5)

        for archive in release.glob("*.tar.gz"):
            run("tar", "-xf", archive, cwd=self.work)
        program = self.work / release.name / "acquaint"
        self.assertEqual(run(program), f"acquaint {VERSION}\n")
        self.assertTrue((program.parent / "crates/client/python/README.md").is_file())
        self.assertNotRegex(run("readelf", "--section-headers", program), r"\.symtab|\.debug_")
        address = run("nm", f"{program}.debug").partition(" T main")[0].split()[-1]
        self.assertIn("<stdin>:2", run("addr2line", "--exe", program, address))

        self.check_dependencies(release, program)
        values = {"monitoring": MONITORING, "existingSecret": "tokens"}
        self.assertEqual(render(release / f"acquaint-{VERSION}.tgz", **values), render(**values))

    def check_dependencies(self, release, program):
        text = (release / f"{release.name}.cdx.json").read_text()
        self.assertIsNone(JsonStrictValidator(SchemaVersion.V1_6).validate_str(text))
        bill = json.loads(text)
        [digest] = bill["metadata"]["component"]["hashes"]
        self.assertEqual(digest["content"], hashlib.sha256(program.read_bytes()).hexdigest())
        names = {component["name"] for component in bill["components"]}
        self.assertLessEqual({"openraft", "librocksdb-sys", "utoipa-swagger-ui-vendored"}, names)
        self.assertFalse({"proptest", "bindgen", "acquaint-testing"} & names)
        licences = (release / f"{release.name}.licences.txt").read_text()
        listed = {line.partition(" ")[0] for line in licences.splitlines()}
        self.assertFalse([name for name in names - listed if not name.startswith("acquaint-")])
        self.assertTrue("rocksdb/LICENSE.leveldb" in licences)

    def test_a_program_with_a_shared_rocksdb_is_refused(self):
        run("cc", "-shared", "-x", "c", "-", "-o", self.work / "librocksdb.so", input="int x;")
        self.compile(f"-L{self.work}", "-Wl,--no-as-needed", "-lrocksdb")
        self.assertRaisesRegex(AssertionError, "it needs librocksdb.so", self.package)

    def test_another_version_is_refused(self):
        self.compile(version="0.0.1")
        self.assertRaisesRegex(AssertionError, "unknown program", self.package)

    def test_a_program_without_symbols_is_refused(self):
        self.compile("-s")
        self.assertRaisesRegex(AssertionError, "cannot find the symbols", self.package)


class Build(unittest.TestCase):
    """Gives build.sh a cargo that prints its environment."""

    def setUp(self):
        self.work = temporary(self)
        self.cargo = self.work / "cargo"
        self.cargo.write_text("#!/bin/sh\nexec env\n")
        self.cargo.chmod(0o755)

    def environment(self, commit, time):
        given = {"CARGO": str(self.cargo), "ACQUAINT_COMMIT": commit, "SOURCE_DATE_EPOCH": time}
        printed = run("sh", DEPLOY / "release/build.sh", self.work, env=os.environ | given)
        return set(printed.splitlines())

    def test_a_new_commit_changes_only_its_name_for_the_compilers(self):
        old, new = self.environment("old", "1700000000"), self.environment("new", "1800000000")
        self.assertEqual(new - old, {"ACQUAINT_COMMIT=new"})
