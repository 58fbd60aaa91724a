//! The events with which mail tools report that a customer wants no further mail.
//!
//! Replicas store the resulting refusals, so these rules are frozen like those of the roles.

use std::collections::{BTreeMap, BTreeSet};

use serde::{Deserialize, Serialize};

use super::Reading;

/// The properties that name a mailing list, best first.
pub const LIST_NAMES: [&str; 2] = ["list_id", "list_name"];

/// An event that refuses mail.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum OptOut {
    /// The customer has left a list.
    Unsubscribed,
    /// The customer has reported a mail as spam.
    Complaint,
}

impl OptOut {
    /// The opt-out with this standard name of an event.
    pub fn of(event: &str) -> Option<Self> {
        match event {
            "unsubscribed" | "email_unsubscribed" => Some(Self::Unsubscribed),
            "email_marked_as_spam" => Some(Self::Complaint),
            _ => None,
        }
    }
}

/// The purposes that the opt-outs of a workspace refuse.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct OptOuts {
    /// The purpose of every list that has no own.
    pub purpose: String,
    /// The purposes of lists, by the id or the name of the list.
    pub lists: BTreeMap<String, String>,
}

impl Default for OptOuts {
    fn default() -> Self {
        Self { purpose: "email_marketing".to_owned(), lists: BTreeMap::new() }
    }
}

impl OptOuts {
    /// The purposes that an interaction refuses as an opt-out. A complaint is about all mail of
    /// the sender, so it refuses the general purpose beside that of its list.
    pub fn refused(&self, reading: &Reading<'_>) -> BTreeSet<&str> {
        let Some(opt_out) = OptOut::of(&reading.event) else { return BTreeSet::new() };
        let of_list = LIST_NAMES.iter().find_map(|name| self.lists.get(&*reading.id(&[name])?));
        let is_general = of_list.is_none() || opt_out == OptOut::Complaint;
        of_list.into_iter().chain(is_general.then_some(&self.purpose)).map(String::as_str).collect()
    }
}
