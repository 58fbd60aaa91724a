//! Invariant: each majority of the voters has a member with every acknowledged command.
//!
//! Half of an even number of voters is enough for that. It occurs while one of them is removed,
//! because the remaining ones decide before the removal is committed.

use super::Invariant;
use crate::audit::Event;

pub(super) struct AcknowledgedIsHeld;

impl Invariant for AcknowledgedIsHeld {
    fn name(&self) -> &'static str {
        "what is acknowledged is in every majority"
    }

    fn check(&mut self, event: &Event<'_>) -> Result<(), String> {
        match event {
            Event::Acknowledged { at, held, voters } if held * 2 < *voters => Err(format!(
                "{} of {} was acknowledged, but only {held} of {voters} voters have it",
                at.index, at.group
            )),
            _ => Ok(()),
        }
    }
}
