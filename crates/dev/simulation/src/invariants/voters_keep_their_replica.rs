//! Invariant: a node drops a group only when a committed membership has taken its vote.

use super::Invariant;
use crate::audit::Event;

pub(super) struct VotersKeepTheirReplica;

impl Invariant for VotersKeepTheirReplica {
    fn name(&self) -> &'static str {
        "voters keep their replica"
    }

    fn check(&mut self, event: &Event<'_>) -> Result<(), String> {
        match event {
            Event::Dropped { node, group, is_voter: true } => {
                Err(format!("node {node} has dropped {group}, and is a voter"))
            }
            _ => Ok(()),
        }
    }
}
