//! Invariant: the timeline of a known customer is never empty, also while a snapshot is installed.

use super::Invariant;
use crate::audit::Event;

pub(super) struct KnownCustomersHaveMessages;

impl Invariant for KnownCustomersHaveMessages {
    fn name(&self) -> &'static str {
        "known customers have messages"
    }

    fn check(&mut self, event: &Event<'_>) -> Result<(), String> {
        match event {
            Event::Looked(look) if look.seen.as_ref().is_some_and(|seen| seen.is_empty()) => {
                let (node, (group, key)) = (look.node, look.key);
                Err(format!(
                    "node {node} knows the customer of key {key} of {group}, and its timeline is empty"
                ))
            }
            _ => Ok(()),
        }
    }
}
