//! The names that a workspace uses in place of the standard ones.

use std::borrow::Cow;
use std::collections::BTreeMap;

use serde::{Deserialize, Serialize};

use super::OptOut;
use super::role::{is_about_order, named_matter};
use crate::FactEvent;

/// Standard names by the names in messages. Both are [plain](plain_name).
#[derive(Debug, Clone, Default, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct Aliases {
    /// The names of events.
    pub events: BTreeMap<String, String>,
    /// The names of properties, in every event.
    pub properties: BTreeMap<String, String>,
}

impl Aliases {
    /// The standard name of an event.
    pub fn event<'a>(&'a self, name: &'a str) -> Cow<'a, str> {
        standard(&self.events, name)
    }

    /// The standard name of a property.
    pub fn property<'a>(&'a self, name: &'a str) -> Cow<'a, str> {
        standard(&self.properties, name)
    }

    /// Whether an event with this name is an opt-out.
    pub fn is_opt_out(&self, name: &str) -> bool {
        OptOut::of(&self.event(name)).is_some()
    }

    /// Whether an event with this name can be a step of a matter.
    pub fn is_about_matter(&self, name: &str) -> bool {
        named_matter(&self.event(name)).is_some()
    }

    /// The fact that the properties of an event belong to. All steps of an order belong to it.
    pub fn fact_event(&self, name: &str) -> Option<FactEvent> {
        FactEvent::of(name).or_else(|| {
            let name = self.event(name);
            FactEvent::of(&name).or(is_about_order(&name).then_some(FactEvent::OrderCompleted))
        })
    }
}

fn standard<'a>(aliases: &'a BTreeMap<String, String>, name: &'a str) -> Cow<'a, str> {
    let plain = plain_name(name);
    aliases.get(&*plain).map_or(plain, |standard| Cow::Borrowed(standard))
}

/// A name as words in lower case with `_` between them: `Order ID`, `orderId` and `order-id` are
/// `order_id`. Only ASCII is changed, so the result does not depend on a version of Unicode.
pub fn plain_name(name: &str) -> Cow<'_, str> {
    let is_plain = |byte: &u8| byte.is_ascii_lowercase() || byte.is_ascii_digit();
    if words_of(name).all(|word| !word.is_empty() && word.iter().all(is_plain)) {
        return Cow::Borrowed(name);
    }
    let is_gap = |letter: char| letter.is_ascii() && !letter.is_ascii_alphanumeric();
    let (mut plain, mut last) = (String::with_capacity(name.len() + 2), ' ');
    for letter in name.chars() {
        if !is_gap(letter) {
            let begins = is_gap(last) || last.is_ascii_lowercase() && letter.is_ascii_uppercase();
            if begins && !plain.is_empty() {
                plain.push('_');
            }
            plain.push(letter.to_ascii_lowercase());
        }
        last = letter;
    }
    Cow::Owned(plain)
}

/// The words of a plain name. For short names, `str::split` takes longer to begin than this to end.
pub(super) fn words_of(name: &str) -> impl DoubleEndedIterator<Item = &[u8]> {
    name.as_bytes().split(|byte| *byte == b'_')
}
