//! Internal data: what staff write for each other, and their judgements of a customer.
//!
//! - No replica stores a result of these rules, so they can change in any release.
//! - They withhold too much rather than too little. `docs/reference/agents.md` lists them.

use super::{Aliases, MatterKind, MatterStep, Reading, Role, Side, plain_name};
use crate::{FactEvent, Value};

/// Properties that mark a message as internal if they are true.
const PRIVATE_FLAGS: &[&str] =
    &["internal", "private", "is_internal", "is_private", "internal_only", "staff_only"];
/// Those that do so if they are false.
const PUBLIC_FLAGS: &[&str] = &["public", "is_public", "customer_visible", "visible_to_customer"];
/// Those that do so with a value such as `internal` or `private_note`.
const KINDS: &[&str] = &["visibility", "comment_type", "message_type", "part_type"];
/// Words for staff and their notes, also in the columns of imported files.
const OF_STAFF: &[&str] = &[
    "internal",
    "intern",
    "interne",
    "private",
    "confidential",
    "staff",
    "note",
    "notes",
    "memo",
    "remark",
    "remarks",
    "notiz",
    "notizen",
    "vermerk",
    "bemerkung",
    "bemerkungen",
    "anmerkung",
    "anmerkungen",
    "remarque",
    "remarques",
    "nota",
    "notas",
    "observaciones",
];
/// Words for judgements.
const JUDGEMENTS: &[&str] = &[
    "risk",
    "churn",
    "fraud",
    "abuse",
    "flagged",
    "scored",
    "propensity",
    "blacklisted",
    "audience",
    "sentiment",
    "emotion",
    "leaving",
];
/// Further words of internal properties and traits.
const OF_MEMBERS: &[&str] = &["summary", "tag", "tags", "disposition"];
/// Further words of internal traits. In an event, the customer gives a comment or a score.
const OF_TRAITS: &[&str] = &[
    "comment",
    "comments",
    "kommentar",
    "commentaire",
    "comentarios",
    "description",
    "details",
    "score",
    "rating",
    "segment",
    "segments",
    "ltv",
    "clv",
];
/// Notes that the customer writes or gets.
const CUSTOMERS_NOTES: &[&str] = &["credit_note", "delivery_note", "gift_note", "customer_note"];

/// The part of an interaction that is not for its customer.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum InternalPart {
    /// Only the properties with [internal names](is_internal_name).
    NamedProperties,
    /// All properties but the ids. The step itself changes a state that the customer sees.
    Content,
    /// The whole interaction.
    Whole,
}

impl InternalPart {
    /// Whether the customer may see the property with this name.
    pub fn spares(self, given: &str, aliases: &Aliases) -> bool {
        let name = aliases.property(given);
        let is_neutral = !is_internal_name(given) && !is_internal_name(&name);
        match self {
            Self::NamedProperties => is_neutral,
            Self::Content => is_neutral && matches!(name.rsplit('_').next(), Some("id" | "number")),
            Self::Whole => false,
        }
    }
}

impl Reading<'_> {
    /// Whether it is a note, or its sender has marked it as internal.
    pub fn is_internal(&self) -> bool {
        match self.role {
            Role::Note => true,
            // A message that is not public still waits for a reply, and can be an opt-out.
            Role::Contact(_) if self.side() == Some(Side::Customer) => false,
            _ => self.is_marked_internal(),
        }
    }

    fn is_marked_internal(&self) -> bool {
        // A review that is not public is still the customer's own.
        self.role != Role::Answer
            && self.properties.iter().any(|one| is_internal_mark(&one.name, one.value))
    }

    /// The part that is not for its customer.
    pub fn internal_part(&self) -> InternalPart {
        let changes_state = matches!(
            self.role,
            Role::Order(_) | Role::Matter(_, MatterStep::Closed | MatterStep::Reopened)
        );
        if self.role == Role::Note || self.is_marked_internal() {
            return if changes_state { InternalPart::Content } else { InternalPart::Whole };
        }
        if has_word(&self.event, &[OF_STAFF, JUDGEMENTS]) {
            return InternalPart::Whole;
        }
        // A statement without a speaker is what an agent records for the next one.
        let is_record = self.is_statement() && self.side().is_none();
        match self.role {
            _ if matches!(self.verb(), "escalated" | "assigned" | "transferred") => {
                InternalPart::Content
            }
            _ if !is_record || FactEvent::of(&self.event).is_some() => {
                InternalPart::NamedProperties
            }
            Role::Matter(MatterKind::Promise, _) | Role::Matter(_, MatterStep::Opened) => {
                InternalPart::NamedProperties
            }
            Role::Matter(..) => InternalPart::Content,
            _ => InternalPart::Whole,
        }
    }
}

/// Whether a property, or a member within a value, is internal by its name.
pub fn is_internal_name(name: &str) -> bool {
    has_word(&plain_name(name), &[OF_STAFF, JUDGEMENTS, OF_MEMBERS])
}

/// The same for a trait.
pub fn is_internal_trait(name: &str) -> bool {
    has_word(&plain_name(name), &[OF_STAFF, JUDGEMENTS, OF_MEMBERS, OF_TRAITS])
}

/// Whether a member with this plain name marks its message or its object as internal. A file has
/// its flags as texts.
pub fn is_internal_mark(name: &str, value: &Value) -> bool {
    let says = |flag: bool, words: [&str; 4]| match value {
        Value::Bool(own) => *own == flag,
        Value::Int(own) => *own == i64::from(flag),
        Value::String(text) => words.iter().any(|word| text.trim().eq_ignore_ascii_case(word)),
        _ => false,
    };
    if PRIVATE_FLAGS.contains(&name) {
        says(true, ["true", "yes", "y", "1"])
    } else if PUBLIC_FLAGS.contains(&name) {
        says(false, ["false", "no", "n", "0"])
    } else {
        KINDS.contains(&name)
            && value.as_str().is_some_and(|kind| has_word(&plain_name(kind), &[OF_STAFF]))
    }
}

fn has_word(name: &str, lists: &[&[&str]]) -> bool {
    let is_customers_note = |word: &str| {
        word.starts_with("note") && CUSTOMERS_NOTES.iter().any(|note| name.contains(note))
    };
    // A file numbers its columns, as in `note2`.
    let mut words = name.split('_').map(|word| word.trim_end_matches(char::is_numeric));
    words.any(|word| lists.iter().any(|list| list.contains(&word)) && !is_customers_note(word))
}
