//! Invariant: a strong read shows every message that was answered before it began, also with
//! `ack=durable`.

use acquaint_history::NumberSet;

use super::Invariant;
use crate::audit::Event;

pub(super) struct StrongReadsShowEverything;

impl Invariant for StrongReadsShowEverything {
    fn name(&self) -> &'static str {
        "a strong read shows everything"
    }

    fn check(&mut self, event: &Event<'_>) -> Result<(), String> {
        let Event::Looked(look) = event else {
            return Ok(());
        };
        let nothing = NumberSet::new();
        let seen = look.seen.as_ref().unwrap_or(&nothing);
        match look.answered.first_missing_in(seen) {
            Some(message) if look.is_strong => {
                let (node, (group, key)) = (look.node, look.key);
                Err(format!(
                    "message {message} of key {key} of {group} was answered, and a later strong read on node {node} shows {seen:?}"
                ))
            }
            _ => Ok(()),
        }
    }
}
