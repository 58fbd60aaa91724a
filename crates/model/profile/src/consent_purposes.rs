//! The purposes of consents: their spellings, and the further ones that an opt-out refuses.
//!
//! - Case, spaces, `_`, `-` and `.` do not tell purposes apart, except between two digits.
//! - Whether a purpose is marketing is the same for all its spellings.

use std::collections::BTreeSet;

use serde::{Deserialize, Serialize};

/// The purpose whose opt-out refuses all marketing.
pub const MARKETING: &str = "marketing";

/// The purposes whose opt-out also refuses others.
pub const WIDE_PURPOSES: [&str; 4] = [MARKETING, "email_marketing", "advertising", "ads"];

/// Each of them but `marketing`, with the purpose that it includes.
const INCLUDED: [(&str, &str); 3] =
    [("email_marketing", "newsletter"), ("advertising", "ads"), ("ads", "advertising")];

/// The purposes that every workspace knows, by their standard names.
pub const BUILTIN_PURPOSES: [&str; 13] = [
    MARKETING,
    "email_marketing",
    "sms_marketing",
    "whatsapp_marketing",
    "phone_marketing",
    "push_marketing",
    "postal_marketing",
    "fax_marketing",
    "newsletter",
    "advertising",
    "ads",
    "analytics",
    "personalization",
];

/// A purpose with one of these in its name is marketing.
const MARKETING_PARTS: [&str; 7] =
    ["marketing", "newsletter", "promotion", "offers", "advertis", "campaign", "werbung"];
/// So is one with this name. The consent to a bare medium is that to marketing by it.
const MARKETING_NAMES: [&str; 12] = [
    "ads", "news", "email", "emails", "mail", "sms", "texts", "whatsapp", "phone", "calls", "push",
    "post",
];

/// The purposes that the configuration of a workspace names, beside the built-in ones.
#[derive(Debug, Clone, Default, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[serde(default, deny_unknown_fields)]
pub struct ConsentPurposes {
    /// The purposes that an opt-out of `marketing` refuses, whatever their names.
    pub marketing: BTreeSet<String>,
    /// The purposes that it leaves alone, whatever their names.
    pub other: BTreeSet<String>,
}

impl ConsentPurposes {
    /// The built-in purposes, and then the configured ones.
    pub fn names(&self) -> impl Iterator<Item = &str> {
        let configured = self.marketing.iter().chain(&self.other).map(String::as_str);
        BUILTIN_PURPOSES.into_iter().chain(configured)
    }

    /// Whether an opt-out of the purpose `refused` is one of `purpose`.
    pub fn covers(&self, refused: &str, purpose: &str) -> bool {
        let is_included =
            |(wide, part): (&str, &str)| same_purpose(refused, wide) && same_purpose(purpose, part);
        same_purpose(refused, purpose)
            || same_purpose(refused, MARKETING) && self.is_marketing(purpose)
            || INCLUDED.into_iter().any(is_included)
    }

    /// Whether an opt-out of `marketing` refuses a purpose.
    pub fn is_marketing(&self, purpose: &str) -> bool {
        let has = |names: &BTreeSet<String>| names.iter().any(|name| same_purpose(name, purpose));
        if has(&self.marketing) {
            return true;
        }
        let key = purpose_key(purpose);
        let has_name = MARKETING_NAMES.contains(&key.as_str())
            || MARKETING_PARTS.iter().any(|part| key.contains(part));
        has_name && !has(&self.other)
    }
}

/// Whether two names are spellings of one purpose, as `Email Marketing` and `email_marketing` are.
pub fn same_purpose(one: &str, other: &str) -> bool {
    one == other || letters(one).eq(letters(other))
}

/// The text that all spellings of a purpose share. It is for indexes, and is never shown.
pub fn purpose_key(purpose: &str) -> String {
    letters(purpose).collect()
}

/// The standard name of a built-in purpose, given any of its spellings.
pub fn builtin_purpose(purpose: &str) -> Option<&'static str> {
    let mut names = BUILTIN_PURPOSES.into_iter();
    names.clone().find(|name| *name == purpose).or_else(|| {
        // Most senders use the standard name, which is found without a look at its letters.
        names.find(|name| same_purpose(name, purpose))
    })
}

/// The message for a purpose that somebody has typed, and that is none of the known ones.
pub fn unknown_purpose(purpose: &str, known: &[impl AsRef<str>]) -> String {
    let known: Vec<&str> = known.iter().map(AsRef::as_ref).collect();
    format!(
        "unknown consent purpose `{purpose}`: expected {}, or one that is added to \
         `[workspace.consent_purposes]`",
        known.join(", ")
    )
}

fn letters(purpose: &str) -> impl Iterator<Item = char> {
    let words = purpose.split(|one: char| one.is_whitespace() || matches!(one, '_' | '-' | '.'));
    let is_digit = |one: char| one.is_ascii_digit();
    let mut follows_digit = false;
    words.filter(|word| !word.is_empty()).flat_map(move |word| {
        // `list_1_2` is not `list_12`.
        let gap = (follows_digit && word.starts_with(is_digit)).then_some('_');
        follows_digit = word.ends_with(is_digit);
        gap.into_iter().chain(word.chars().flat_map(char::to_lowercase))
    })
}
