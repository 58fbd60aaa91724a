//! Preferences of a customer.

use std::borrow::Cow;
use std::cmp::Ordering;

use serde::{Deserialize, Serialize};

use super::{Entry, Ranked};
use crate::{Thousandths, Timestamp, Value};

/// The origin of a preference.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub enum Origin {
    /// Stated by the customer.
    Stated,
    /// Inferred from the customer's behaviour.
    Inferred,
}

impl Origin {
    /// The name in the API.
    pub fn as_str(self) -> &'static str {
        match self {
            Origin::Stated => "stated",
            Origin::Inferred => "inferred",
        }
    }
}

/// The subject of a preference. Stated and inferred preferences have separate keys, so that an
/// inferred value never overwrites a stated one.
#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub struct PreferenceKey {
    /// The topic, such as `contact_channel`, `size` or `diet`. For one of several values, a
    /// separator and the value follow: see [`PreferenceKey::name`].
    pub topic: String,
    /// The brand or channel to which the preference applies. Without one it applies everywhere.
    pub scope: Option<String>,
    /// The origin.
    pub origin: Origin,
}

/// The separator between a topic and one of its several values. Topics cannot contain it.
const SEPARATOR: char = '\u{1f}';

impl PreferenceKey {
    /// The stored topic of one of several values. Each value has a key of its own, so that a new
    /// one does not replace the others.
    pub(super) fn topic_of(topic: &str, value: &Value) -> String {
        format!("{topic}{SEPARATOR}{}", Self::text_of(value))
    }

    /// The text by which the values of one topic are compared.
    pub(crate) fn text_of(value: &Value) -> String {
        let value = value.to_json();
        value.as_str().map_or_else(|| value.to_string(), str::to_lowercase)
    }

    /// The text of the value, if it is one of several.
    pub(crate) fn value_text(&self) -> Option<&str> {
        self.topic.split_once(SEPARATOR).map(|(_, value)| value)
    }

    /// The topic and the scope, in the form in which their spellings are equal.
    pub fn folded(&self) -> (Cow<'_, str>, Option<Cow<'_, str>>) {
        (folded_name(self.name()), self.scope.as_deref().map(folded_name))
    }

    /// The topic alone.
    pub fn name(&self) -> &str {
        self.topic.split(SEPARATOR).next().unwrap_or_default()
    }

    /// Whether the customer can have several values of this topic.
    pub fn is_one_of_several(&self) -> bool {
        self.topic.contains(SEPARATOR)
    }
}

/// The value of a preference.
#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub struct Preference {
    /// The preferred value. Null removes an earlier preference.
    pub value: Value,
    /// The confidence, from 0 to 1. Stated preferences have 1 by default.
    pub confidence: Thousandths,
    /// The time at which the preference expires.
    pub expires: Option<Timestamp>,
    /// Whether it is from the cached traits of an SDK, and so only fills a gap.
    pub is_cached: bool,
}

impl Ranked for Preference {
    fn rank(entry: &Entry<Self>, other: &Entry<Self>) -> Ordering {
        other.value.is_cached.cmp(&entry.value.is_cached).then_with(|| entry.by_time(other))
    }
}

/// A topic or scope in the form in which its spellings are equal: in lower case, with one
/// `_` between its words.
pub fn folded_name(name: &str) -> Cow<'_, str> {
    let is_plain = |byte: u8| byte.is_ascii_lowercase() || byte.is_ascii_digit();
    if name.split('_').all(|word| !word.is_empty() && word.bytes().all(is_plain)) {
        return Cow::Borrowed(name);
    }
    let words = name.split(|letter: char| letter.is_whitespace() || matches!(letter, '_' | '-'));
    let words: Vec<&str> = words.filter(|word| !word.is_empty()).collect();
    Cow::Owned(words.join("_").to_lowercase())
}
