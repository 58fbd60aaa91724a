//! The tests of a comparison, such as "is at least".

use serde_json::Value;

use super::Operand::{self, Fixed, Length, List, One};
use super::Type::{self, Any, Flag, Number, Text, Time};

#[derive(Debug)]
pub(crate) struct Test {
    /// The words, which also stand for it in a form.
    pub(crate) words: &'static str,
    /// The field of the comparison.
    pub(crate) field: &'static str,
    /// [`Any`] stands for the type of the compared values.
    pub(super) operand: Operand,
    /// The types for which the form offers it.
    pub(crate) suits: &'static [Type],
}

const EQUALS: &[Type] = &[Any, Number, Text];
const NUMBERS: &[Type] = &[Any, Number];
const TEXTS: &[Type] = &[Any, Text];
const TIMES: &[Type] = &[Any, Time];
const OPTIONAL: &[Type] = &[Any, Number, Text, Time];

pub(crate) static TESTS: [Test; 25] = [
    Test::IS,
    Test::new("is not", "is_not", One(Any), EQUALS),
    Test::new("is one of", "in", List(Any), EQUALS),
    Test::new("is none of", "not_in", List(Any), EQUALS),
    Test::AT_LEAST,
    Test::new("is more than", "more_than", One(Number), NUMBERS),
    Test::new("is at most", "at_most", One(Number), NUMBERS),
    Test::new("is less than", "less_than", One(Number), NUMBERS),
    Test::new("contains", "contains", One(Text), TEXTS),
    Test::new("starts with", "starts_with", One(Text), TEXTS),
    Test::new("ends with", "ends_with", One(Text), TEXTS),
    Test::YES,
    Test::new("is no", "is", Fixed(false), &[Any, Flag]),
    Test::new("is known", "exists", Fixed(true), OPTIONAL),
    Test::new("is unknown", "exists", Fixed(false), OPTIONAL),
    Test::new("is on or after", "after", One(Time), TIMES),
    Test::new("is before", "before", One(Time), TIMES),
    Test::RECENT,
    Test::new("is in the next", "within_next", Length, TIMES),
    Test::new("may differ in capitals", "fold", Fixed(true), TEXTS),
    Test::new("has the same capitals", "fold", Fixed(false), &[]),
    Test::new("recurs each year", "yearly", Fixed(true), &[Any]),
    Test::new("does not recur", "yearly", Fixed(false), &[]),
    Test::new("is stated by a server", "claims", Fixed(false), &[]),
    Test::new("may be unverified", "claims", Fixed(true), &[]),
];

impl Test {
    const IS: Self = Self::new("is", "is", One(Any), EQUALS);
    const AT_LEAST: Self = Self::new("is at least", "at_least", One(Number), NUMBERS);
    const YES: Self = Self::new("is yes", "is", Fixed(true), &[Any, Flag]);
    const RECENT: Self = Self::new("is in the last", "within_last", Length, TIMES);

    const fn new(
        words: &'static str,
        field: &'static str,
        operand: Operand,
        suits: &'static [Type],
    ) -> Self {
        Self { words, field, operand, suits }
    }

    /// The test with which a comparison begins.
    pub(super) fn usual(compared: Type) -> &'static Self {
        match compared {
            Any | Text => &Self::IS,
            Number => &Self::AT_LEAST,
            Time => &Self::RECENT,
            Flag => &Self::YES,
        }
    }

    /// The test for a field of a comparison.
    pub(super) fn of(field: &str, operand: &Value) -> Option<&'static Self> {
        let named = || TESTS.iter().filter(|test| test.field == field);
        let fixed = operand.as_bool().map(Fixed);
        named().find(|test| Some(test.operand) == fixed).or(named().next())
    }

    /// Its place among the tests, by which a lower bound is said before an upper one.
    pub(super) fn rank(&self) -> Option<usize> {
        TESTS.iter().position(|test| test.words == self.words)
    }
}
