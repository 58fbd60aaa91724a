"""The comparison accepts added members and listed corrections, and nothing else."""

import json
import unittest

from answers import differences, keeps, unexplained


class Comparison(unittest.TestCase):
    def test_only_members_may_be_added(self):
        was = {"a": [{"b": True}, {"b": None}]}
        self.assertTrue(keeps(was, {"a": [{"b": True, "c": 1}, {"b": None}], "d": 2}))
        first, second = was["a"]
        for now in [[first], [second, first], [first, {}], [{"b": 1}, second], was["a"] * 2, None]:
            self.assertFalse(keeps(was, {"a": now}), now)

    def test_a_printed_entry_with_a_reason_corrects_one_value(self):
        def found(now):
            return [{"answer": "q", **one} for one in differences({"a": 1}, {"a": now})]

        [entry] = map(json.loads, unexplained(found(2), []))
        self.assertIn("without a reason", next(unexplained(found(2), [entry])))
        entry["reason"] = "It was wrong."
        self.assertEqual(list(unexplained(found(2), [entry])), [])
        for other in [1, 3]:
            self.assertIn("does not hold", next(unexplained(found(other), [entry])))
