//! Preferences and consents of a customer.

use std::cmp::{Ordering, Reverse};

use serde::{Deserialize, Serialize};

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
        let value = value.to_json();
        let value = value.as_str().map_or_else(|| value.to_string(), str::to_lowercase);
        format!("{topic}{SEPARATOR}{value}")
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
}

/// The consent for a purpose. If two messages have the same time, the one that allows less wins;
/// the order implements this.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub enum Consent {
    /// The customer agreed.
    Granted,
    /// The customer refused.
    Refused,
    /// The customer agreed for a period that ends at this time.
    GrantedUntil(Timestamp),
}

impl Consent {
    /// Whether the purpose is allowed at a time.
    pub fn is_granted(self, at: Timestamp) -> bool {
        self != Self::Refused && self.expires().is_none_or(|expires| at < expires)
    }

    /// The time at which a grant ends.
    pub fn expires(self) -> Option<Timestamp> {
        match self {
            Self::GrantedUntil(expires) => Some(expires),
            Self::Granted | Self::Refused => None,
        }
    }
}

impl Ord for Consent {
    fn cmp(&self, other: &Self) -> Ordering {
        let strictness = |one: &Self| (*one == Self::Refused, one.expires().map(Reverse));
        strictness(self).cmp(&strictness(other))
    }
}

impl PartialOrd for Consent {
    fn partial_cmp(&self, other: &Self) -> Option<Ordering> {
        Some(self.cmp(other))
    }
}
