//! The text of a fact in two parts: the essentials, and details for a budget that has room.

use std::collections::BTreeMap;

use acquaint_api::story::OPT_OUT_DETAIL;

use super::Fact;
use crate::fence::clean;
use crate::section::Section;

/// The characters of a text, and of a list of properties, that are essential.
const ESSENTIAL_CHARS_MAX: usize = 220;
/// The longest fact.
const FACT_CHARS_MAX: usize = 4_000;
/// The property with the name in the `From` of a mail.
pub(super) const SENDER_NAME: &str = "sender_name";
/// The last words of the names of properties that mean little to a person.
const TECHNICAL: &[&str] = &[
    "url",
    "path",
    "referrer",
    "position",
    "username",
    "duration",
    "tax",
    "subtotal",
    "shipping",
    "affiliation",
    "ip",
    "uuid",
    "hash",
    "token",
];
/// The nouns whose ids are of this kind, too.
const TECHNICAL_IDS: &[&str] = &[
    "agent",
    "email",
    "campaign",
    "checkout",
    "cart",
    "session",
    "fulfillment",
    "product",
    "conversation",
    "link",
];

/// A fact that is being worded.
#[derive(Default)]
pub(super) struct Line {
    brief: String,
    whole: String,
}

impl Line {
    pub(super) fn new(start: impl Into<String>) -> Self {
        let brief = start.into();
        Self { whole: brief.clone(), brief }
    }

    /// Adds an essential part, if there is one.
    pub(super) fn add(&mut self, before: &str, part: Option<impl AsRef<str>>) {
        if let Some(part) = part {
            self.brief.extend([before, part.as_ref()]);
            self.detail(before, Some(part));
        }
    }

    /// Adds a part that can be left out.
    pub(super) fn detail(&mut self, before: &str, part: Option<impl AsRef<str>>) {
        self.whole.extend(part.iter().flat_map(|part| [before, part.as_ref()]));
    }

    /// Adds a text whose beginning is essential.
    pub(super) fn text(&mut self, before: &str, text: Option<&String>) {
        if let Some(text) = text {
            self.brief.extend([before, &clean(text, ESSENTIAL_CHARS_MAX)]);
            self.detail(before, Some(text));
        }
    }

    /// Adds the words of somebody.
    pub(super) fn quote(&mut self, before: &str, words: Option<&String>) {
        self.text(&format!("{before}\""), words.map(|words| words.replace('"', "'")).as_ref());
        self.add("", words.map(|_| "\""));
    }

    /// Adds properties, the short ones first. One that the line has is not repeated.
    pub(super) fn properties(&mut self, properties: &BTreeMap<String, String>, essential: bool) {
        // An opt-out is a fact of its own.
        let mut sorted = Vec::from_iter(properties.iter().filter(|one| one.0 != OPT_OUT_DETAIL));
        sorted.sort_by_key(|(_, value)| value.len() > ESSENTIAL_CHARS_MAX / 4);
        let end = self.brief.len() + ESSENTIAL_CHARS_MAX;
        for (name, value) in sorted.into_iter().filter(|(name, value)| !is_flag(name, value)) {
            let part = format!("{} {value}", name.replace('_', " "));
            if self.whole.split([',', ';']).any(|known| known.trim_start() == part) {
                continue;
            }
            match essential && !is_technical(name) && self.brief.len() + part.len() <= end {
                true => self.add(", ", Some(part)),
                false => self.detail(", ", Some(part)),
            }
        }
    }

    /// Makes a text essential, which may be a detail so far.
    pub(super) fn stress(&mut self, text: &str) {
        if !self.brief.contains(text) {
            self.brief.extend([", ", text]);
            self.detail(", ", (!self.whole.contains(text)).then_some(text));
        }
    }

    /// Whether anything can be said beyond its first `bytes`.
    pub(super) fn exceeds(&self, bytes: usize) -> bool {
        self.whole.len() > bytes
    }

    pub(super) fn fact(self, section: Section) -> Fact {
        let brief = (self.brief != self.whole).then(|| clean(&self.brief, FACT_CHARS_MAX) + " …");
        Fact { brief, ..Fact::new(section, clean(&self.whole, FACT_CHARS_MAX)) }
    }
}

/// Whether a property only steers the program: who may see a message, or which refunds are one. The
/// name of a sender is in the first line.
fn is_flag(name: &str, value: &str) -> bool {
    matches!(
        (name, value),
        ("internal" | "private" | "public", "true" | "false")
            | ("refund_id", "part" | "whole")
            | (SENDER_NAME, _)
    )
}

fn is_technical(name: &str) -> bool {
    name == "shipping_address"
        || name.strip_suffix("_id").is_some_and(|thing| TECHNICAL_IDS.contains(&thing))
        || name.rsplit('_').next().is_some_and(|last| TECHNICAL.contains(&last))
}
