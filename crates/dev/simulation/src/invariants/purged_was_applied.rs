//! Invariant: purged ≤ applied on every replica.

use super::Invariant;
use crate::audit::Event;

pub(super) struct PurgedWasApplied;

impl Invariant for PurgedWasApplied {
    fn name(&self) -> &'static str {
        "what is purged was applied"
    }

    fn check(&mut self, event: &Event<'_>) -> Result<(), String> {
        match event {
            Event::Inspected(inspection) if inspection.purged > inspection.applied => Err(format!(
                "node {} has purged {} of {}, and its state is at {}",
                inspection.node, inspection.purged, inspection.group, inspection.applied
            )),
            _ => Ok(()),
        }
    }
}
