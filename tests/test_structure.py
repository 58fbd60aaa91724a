"""Each check of structure.py finds its fault."""

import tempfile
import unittest
from pathlib import Path

import manual
import structure


class Checks(unittest.TestCase):
    def test_code_behind_tests_counts(self):
        inner = '#[cfg(test)]\nmod tests {\n    const A: &str = "}";\n}\n'
        text = "//! A.\n#[cfg(test)]\nmod fuzz;\n" + inner + "fn a() {}\n" * 497
        found = structure.source_files({"a.rs": text, "b.rs": text + "\n"})
        self.assertEqual(list(found), ["b.rs: length 501 exceeds limit 500"])

    def test_a_pure_crate_has_no_edge_even_if_the_table_allows_it(self):
        crate = {"dependencies": [{"name": "acquaint-api", "kind": None}]}
        allowed = {"profile": {"api"}, "node": {"api"}, "tls": set()}
        found = structure.edges(dict.fromkeys(allowed, crate), allowed)
        self.assertEqual(list(found), ["`profile` may not use api", "`tls` may not use api"])

    def test_a_file_outside_the_test_program_is_found(self):
        with tempfile.TemporaryDirectory() as folder:
            for name in ("main.rs", "a.rs", "b.rs"):
                Path(folder, name).write_text("mod a;\n")
            target = {"kind": ["test"], "src_path": f"{folder}/main.rs"}
            [found] = structure.programs({"x": {"targets": [target]}})
        self.assertIn("`mod b;`", found)

    def test_only_migrate_knows_earlier_releases(self):
        user = {"dependencies": [{"name": "acquaint-migrate", "kind": None}]}
        sources = {
            "crates/base/a.rs": "// As release 0.2.0 wrote it.",
            "crates/base/b.rs": "// The rows of abc1234.",
            "crates/base/c.rs": "// A later release can add one.",
            "crates/tools/migrate/d.rs": "// The rows of abc1234.",
        }
        found = structure.past({"cli": user, "node": user}, sources, ["abc1234"])
        culprits = ["`node`", "crates/base/a.rs", "crates/base/b.rs"]
        self.assertEqual([problem.split()[0] for problem in found], culprits)

    def test_a_missing_test_is_found(self):
        [found] = structure.invariants({"safe": {"a", "b"}}, {"a.rs": "fn a() {}"})
        self.assertIn("`b`", found)

    def test_a_link_is_relative_to_its_page(self):
        [found] = structure.links({"docs/errors/a.md": "[a](../../LICENSE#x) [b](../LICENSE)"})
        self.assertIn("to ../LICENSE", found)

    def test_a_link_to_a_section_needs_its_heading(self):
        links = "[a](b.md#from-020) [b](b.md#from-020-1) [c](b.md#comment) [d](#own)\n# Own\n"
        headings = "## From `0.2.0`\n## From 0.2.0\n```sh\n# comment\n```\n"
        [found] = manual.sections({"docs/a.md": links, "docs/b.md": headings})
        self.assertIn("b.md#comment", found)

    def test_a_page_is_in_the_sidebar_and_in_its_index(self):
        pages = {manual.SIDEBAR: "[e](errors/README.md)", "docs/errors/README.md": ""}
        found = manual.indexes(pages | {"docs/errors/a.md": "", "LICENSE.md": ""})
        self.assertEqual([line.split()[-1] for line in found], list(pages))

    def test_a_long_reading_path_is_found(self):
        paths = "\n### Short\n1. [a](a.md)\n\n[b](b.md)\n### Long\n1. [a](a.md)\n2. B,\n   [b](b.md)"
        pages = {manual.FRONT_PAGE: paths, "docs/a.md": "word " * 5000, "docs/b.md": "word"}
        [found] = manual.reading_paths(pages)
        self.assertIn("'Long': 5001 words", found)

    def test_a_front_page_without_reading_paths_is_found(self):
        [found] = manual.reading_paths({manual.FRONT_PAGE: "# The manual"})
        self.assertIn("cannot find", found)
