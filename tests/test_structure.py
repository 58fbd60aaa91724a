"""Each check of structure.py finds its fault."""

import tempfile
import unittest
from pathlib import Path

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

    def test_a_missing_test_is_found(self):
        [found] = structure.invariants({"safe": {"a", "b"}}, {"a.rs": "fn a() {}"})
        self.assertIn("`b`", found)

    def test_a_link_is_relative_to_its_page(self):
        [found] = structure.links({"docs/errors/a.md": "[a](../../LICENSE#x) [b](../LICENSE)"})
        self.assertIn("to ../LICENSE", found)
