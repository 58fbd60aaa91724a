//! Comparisons of values: numbers as exact decimals, and text in NFC.

use std::borrow::Cow;
use std::cmp::Ordering;

use acquaint_profile::Value;
use unicode_normalization::UnicodeNormalization;

use super::Path;
use crate::invalid::{Cursor, Invalid};
use crate::span::Span;
use crate::zone::{DAY_MS, When};

/// The fields of a comparison.
pub(super) const OPERATORS: &[&str] = &[
    "is",
    "is_not",
    "in",
    "not_in",
    "at_least",
    "at_most",
    "more_than",
    "less_than",
    "contains",
    "starts_with",
    "ends_with",
    "exists",
    "before",
    "after",
    "within_last",
    "within_next",
    "fold",
    "yearly",
];
/// Those that compare numbers.
pub(super) const OF_NUMBERS: &[&str] = OPERATORS.split_at(8).0;
/// The longest list of `in`.
const VALUES_MAX: usize = 1_000;
/// The longest text to compare with.
const TEXT_BYTES_MAX: usize = 2_048;

/// The type of the compared values, as far as a definition tells it.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Type {
    Any,
    Number,
    Text,
    Time,
    Flag,
}

impl Type {
    fn words(self) -> &'static str {
        match self {
            Self::Any => "a text, a number, true or false",
            Self::Number => "a number",
            Self::Text => "a text",
            Self::Time => "a time",
            Self::Flag => "true or false",
        }
    }
}

/// Tests of which one value must pass all, and tests that no value may pass.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub(crate) struct Comparison {
    pub(crate) required: Vec<Test>,
    pub(crate) excluded: Vec<Test>,
    pub(crate) folds_case: bool,
    /// Whether windows compare the anniversaries of a day. None unless the definition says it.
    pub(crate) is_yearly: Option<bool>,
}

#[derive(Debug, Clone, PartialEq, Eq)]
pub(crate) enum Test {
    Exists,
    /// Sorted values.
    In(Vec<Value>),
    /// A bound, the required side of it, and whether the bound itself passes.
    Beyond(Value, Ordering, bool),
    Contains(String),
    StartsWith(String),
    EndsWith(String),
    Before(When),
    After(When),
    WithinLast(Span),
    WithinNext(Span),
}

impl Comparison {
    pub(super) fn is(value: Value) -> Self {
        Self { required: vec![Test::In(vec![value])], ..Self::default() }
    }

    pub(super) fn positive() -> Self {
        let test = Test::Beyond(Value::Int(0), Ordering::Greater, false);
        Self { required: vec![test], ..Self::default() }
    }

    /// Parses an object of operators. A plain value stands for `is`.
    pub(super) fn parse(at: &Cursor<'_>, kind: Type) -> Result<Self, Invalid> {
        if !at.json.is_object() {
            return Ok(Self::is(Self::default().operand(at, kind)?));
        }
        at.only(OPERATORS)?;
        Self::required_in(at, kind)
    }

    pub(super) fn required_in(at: &Cursor<'_>, kind: Type) -> Result<Self, Invalid> {
        let missing = || at.expected("a comparison such as `is`, `at_least` or `exists`");
        Self::among(at, kind)?.ok_or_else(missing)
    }

    /// Parses the operators among the fields of an object.
    pub(super) fn among(at: &Cursor<'_>, kind: Type) -> Result<Option<Self>, Invalid> {
        let folds_case = at.optional("fold", Cursor::boolean)?.unwrap_or_default();
        let is_yearly = at.optional("yearly", Cursor::boolean)?;
        let mut own = Self { folds_case, is_yearly, ..Self::default() };
        for (name, at) in at.fields()? {
            let Some((test, needs)) = own.test(name, &at, kind)? else { continue };
            if kind != Type::Any && kind != needs {
                return Err(at.expected(format!("a comparison of {}", kind.words())));
            }
            match matches!(name, "is_not" | "not_in") || name == "exists" && !at.boolean()? {
                true => own.excluded.push(test),
                false => own.required.push(test),
            }
        }
        if is_yearly == Some(true) && own.windows().next().is_none() {
            return Err(at.require("yearly")?.expected("`within_last` or `within_next` beside it"));
        }
        Ok((own.required.len() + own.excluded.len() > 0).then_some(own))
    }

    fn windows(&self) -> impl Iterator<Item = Span> {
        self.required.iter().filter_map(|test| match test {
            Test::WithinLast(span) | Test::WithinNext(span) => Some(*span),
            _ => None,
        })
    }

    /// The comparison for the values at a path. A birthday recurs, unless a window asks for an age.
    pub(super) fn of(mut self, path: &Path) -> Self {
        if path.is_birthday() && self.windows().all(|span| span.ms() < 365 * DAY_MS) {
            self.is_yearly.get_or_insert(true);
        }
        self
    }

    fn test(
        &self,
        name: &str,
        at: &Cursor<'_>,
        kind: Type,
    ) -> Result<Option<(Test, Type)>, Invalid> {
        let bound = |side, is_inclusive| {
            let bound = self.operand(at, Type::Number);
            bound.map(|bound| (Test::Beyond(bound, side, is_inclusive), Type::Number))
        };
        let text = |test: fn(String) -> Test| {
            let text = self.operand(at, Type::Text);
            text.map(|text| (test(text.as_str().unwrap_or_default().to_owned()), Type::Text))
        };
        Ok(Some(match name {
            "exists" => (Test::Exists, kind),
            "is" | "is_not" => (Test::In(vec![self.operand(at, kind)?]), kind),
            "in" | "not_in" => {
                let items = at.items(1, VALUES_MAX)?;
                let values = items.iter().map(|item| self.operand(item, kind));
                let mut values = values.collect::<Result<Vec<_>, _>>()?;
                values.sort();
                (Test::In(values), kind)
            }
            "at_least" => bound(Ordering::Greater, true)?,
            "at_most" => bound(Ordering::Less, true)?,
            "more_than" => bound(Ordering::Greater, false)?,
            "less_than" => bound(Ordering::Less, false)?,
            "contains" => text(Test::Contains)?,
            "starts_with" => text(Test::StartsWith)?,
            "ends_with" => text(Test::EndsWith)?,
            "before" => (Test::Before(time(at)?), Type::Time),
            "after" => (Test::After(time(at)?), Type::Time),
            "within_last" => (Test::WithinLast(Span::parse(at)?), Type::Time),
            "within_next" => (Test::WithinNext(Span::parse(at)?), Type::Time),
            _ => return Ok(None),
        }))
    }

    fn operand(&self, at: &Cursor<'_>, kind: Type) -> Result<Value, Invalid> {
        if at.json.as_str().is_some_and(|text| text.len() > TEXT_BYTES_MAX) {
            return Err(at.expected(format!("a text of at most {TEXT_BYTES_MAX} bytes")));
        }
        match (Value::from_json(at.json.clone()), kind) {
            (_, Type::Time) => Ok(self
                .normal(&Value::String(time(at)?.instant(&crate::Zone::default()).to_string()))
                .into_owned()),
            (Ok(value @ Value::String(_)), Type::Any | Type::Text)
            | (Ok(value @ (Value::Int(_) | Value::Decimal(_))), Type::Any | Type::Number)
            | (Ok(value @ Value::Bool(_)), Type::Any | Type::Flag) => {
                Ok(self.normal(&value).into_owned())
            }
            _ => Err(at.expected(kind.words())),
        }
    }

    pub(crate) fn normal<'v>(&self, value: &'v Value) -> Cow<'v, Value> {
        let text = match value.as_str() {
            Some(text) if self.folds_case && text.is_ascii() => text.to_ascii_lowercase(),
            // Upper case first, so that `ß` equals `SS`.
            Some(text) if self.folds_case => {
                text.to_uppercase().chars().flat_map(char::to_lowercase).nfc().collect()
            }
            Some(text) if !text.is_ascii() => text.nfc().collect(),
            _ => return Cow::Borrowed(value),
        };
        Cow::Owned(Value::String(text))
    }

    /// The values that it tests for equality or order.
    pub(crate) fn operands(&self) -> impl Iterator<Item = &Value> {
        self.required.iter().chain(&self.excluded).flat_map(|test| match test {
            Test::In(values) => values.as_slice(),
            Test::Beyond(bound, ..) => std::slice::from_ref(bound),
            _ => &[],
        })
    }

    /// Checks that it names only values that can occur.
    pub(crate) fn check_names(
        &self,
        pointer: &str,
        what: &str,
        known: &[&str],
    ) -> Result<(), Invalid> {
        match self.operands().filter_map(Value::as_str).find(|name| !known.contains(name)) {
            Some(name) => Err(Invalid::unknown(pointer, what, name, known)),
            None => Ok(()),
        }
    }
}

pub(super) fn time(at: &Cursor<'_>) -> Result<When, Invalid> {
    let expected = "a day such as 2026-01-31, or a time such as 2026-01-31T12:00:00Z";
    at.json.as_str().and_then(When::parse).ok_or_else(|| at.expected(expected))
}
