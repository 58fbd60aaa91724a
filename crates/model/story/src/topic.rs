//! Topics, as a sender names them or a model infers them.

use std::sync::Arc;

use acquaint_profile::Inference;
use acquaint_profile::reading::{Reading, Role};
use serde::{Deserialize, Serialize};

/// The topic of a message, a conversation or a matter.
#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub struct Topic {
    /// The name, in lower case.
    pub name: String,
    /// Whether a model has inferred it.
    pub is_inferred: bool,
}

impl Topic {
    /// The property `topic`, or else the inferred one. That of a preference or a click is none.
    pub(crate) fn of(role: Role, shown: &Reading<'_>, inferred: Option<&str>) -> Option<Arc<Self>> {
        if matches!(role, Role::Routine | Role::Order(_)) {
            return None;
        }
        let sent = shown.id(&["topic"]);
        let letters = sent.as_deref().or(inferred)?.chars().filter(|letter| !letter.is_control());
        let name = String::from_iter(letters.take(Inference::LABEL_CHARS_MAX)).to_lowercase();
        Some(Arc::new(Self { name, is_inferred: sent.is_none() }))
    }

    /// Adds a later topic. The first one of a sender holds, or else the first inferred one.
    pub fn add(known: &mut Option<Arc<Self>>, later: Option<&Arc<Self>>) {
        *known = known.iter().chain(later).min_by_key(|topic| topic.is_inferred).cloned();
    }
}
