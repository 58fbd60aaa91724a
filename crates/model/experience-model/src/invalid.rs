//! Errors in definitions, and the cursor that finds their place in a JSON document.

use std::fmt;

use serde_json::Value as Json;

/// The longest name of an event, a trait or anything else in a definition.
pub(crate) const NAME_BYTES_MAX: usize = 256;
/// The names that an error lists.
const LISTED_MAX: usize = 64;

/// An error in a definition or a question.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Invalid {
    /// The place, as a JSON pointer.
    pub pointer: String,
    /// The expected content.
    pub expected: String,
    /// The known name that is most similar to the given one.
    pub nearest: Option<String>,
}

impl Invalid {
    pub(crate) fn new(pointer: &str, expected: impl Into<String>) -> Self {
        Self { pointer: pointer.to_owned(), expected: expected.into(), nearest: None }
    }

    /// The error for a name that is none of the known ones.
    pub fn unknown(pointer: &str, what: &str, given: &str, known: &[&str]) -> Self {
        let expected = match known.len() {
            1..=LISTED_MAX => format!("{what} ({})", known.join(", ")),
            _ => what.to_owned(),
        };
        Self { nearest: nearest(given, known).map(str::to_owned), ..Self::new(pointer, expected) }
    }
}

/// The known name that is most similar to a given one. `country` is nearest to `address.country`.
pub(crate) fn nearest<'k>(given: &str, known: &[&'k str]) -> Option<&'k str> {
    let given = String::from_iter(given.chars().take(NAME_BYTES_MAX)).to_lowercase();
    known.iter().copied().min_by_key(|name| {
        let name = name.to_lowercase();
        let is_part = name.starts_with(&given) || name.rsplit(['.', '/']).next() == Some(&given);
        (!(given.len() > 2 && is_part), strsim::osa_distance(&given, &name))
    })
}

impl fmt::Display for Invalid {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        if !self.pointer.is_empty() {
            write!(f, "{}: ", self.pointer)?;
        }
        write!(f, "expected {}", self.expected)?;
        self.nearest.iter().try_for_each(|name| write!(f, "; the nearest name is `{name}`"))
    }
}

impl std::error::Error for Invalid {}

/// A value of a document with its place.
#[derive(Clone)]
pub(crate) struct Cursor<'a> {
    pub(crate) json: &'a Json,
    pub(crate) pointer: String,
}

impl<'a> Cursor<'a> {
    pub(crate) fn expected(&self, expected: impl Into<String>) -> Invalid {
        Invalid::new(&self.pointer, expected)
    }

    fn child(&self, name: &str, json: &'a Json) -> Self {
        let name = name.replace('~', "~0").replace('/', "~1");
        Self { json, pointer: format!("{}/{name}", self.pointer) }
    }

    pub(crate) fn get(&self, name: &str) -> Option<Self> {
        Some(self.child(name, self.json.get(name)?))
    }

    pub(crate) fn require(&self, name: &str) -> Result<Self, Invalid> {
        self.get(name).ok_or_else(|| self.expected(format!("the field `{name}`")))
    }

    /// Parses a field, if it is there.
    pub(crate) fn optional<T>(
        &self,
        name: &str,
        parse: impl FnOnce(&Self) -> Result<T, Invalid>,
    ) -> Result<Option<T>, Invalid> {
        self.get(name).as_ref().map(parse).transpose()
    }

    pub(crate) fn fields(&self) -> Result<Vec<(&'a str, Self)>, Invalid> {
        let fields = self.json.as_object().ok_or_else(|| self.expected("an object"))?;
        Ok(fields.iter().map(|(name, json)| (name.as_str(), self.child(name, json))).collect())
    }

    /// Checks that it is an object without other fields than these.
    pub(crate) fn only(&self, known: &[&str]) -> Result<(), Invalid> {
        match self.fields()?.iter().find(|(name, _)| !known.contains(name)) {
            Some((name, at)) => Err(Invalid::unknown(&at.pointer, "a known field", name, known)),
            None => Ok(()),
        }
    }

    pub(crate) fn items(&self, min: usize, max: usize) -> Result<Vec<Self>, Invalid> {
        let items = self.json.as_array().filter(|items| (min..=max).contains(&items.len()));
        let items = items.ok_or_else(|| match min == max {
            true => self.expected(format!("a list of {max} items")),
            false => self.expected(format!("a list of {min} to {max} items")),
        })?;
        Ok(items.iter().enumerate().map(|(at, json)| self.child(&at.to_string(), json)).collect())
    }

    pub(crate) fn name(&self) -> Result<String, Invalid> {
        self.checked_name(self.json.as_str().unwrap_or_default())
    }

    pub(crate) fn checked_name(&self, name: &str) -> Result<String, Invalid> {
        match name.trim().len() {
            1..=NAME_BYTES_MAX => Ok(name.trim().to_owned()),
            _ => Err(self.expected(format!("a name of 1 to {NAME_BYTES_MAX} bytes"))),
        }
    }

    pub(crate) fn boolean(&self) -> Result<bool, Invalid> {
        self.json.as_bool().ok_or_else(|| self.expected("true or false"))
    }

    pub(crate) fn whole(&self, max: u32) -> Result<u32, Invalid> {
        let number = self.json.as_u64().filter(|number| *number <= max.into());
        let number = number.ok_or_else(|| self.expected(format!("an integer from 0 to {max}")))?;
        Ok(number as u32)
    }
}
