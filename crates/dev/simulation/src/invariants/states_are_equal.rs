//! Invariant: at the same index, all replicas of a group have applied the same commands and have
//! the same state.

use std::collections::BTreeMap;

use acquaint_consensus::NodeId;
use acquaint_storage::GroupId;

use super::Invariant;
use crate::audit::Event;
use crate::machines::Tally;

#[derive(Default)]
pub(super) struct StatesAreEqual {
    states: BTreeMap<(GroupId, u64), (NodeId, u64, Tally)>,
}

impl Invariant for StatesAreEqual {
    fn name(&self) -> &'static str {
        "states are equal"
    }

    fn check(&mut self, event: &Event<'_>) -> Result<(), String> {
        let Event::Applied(applied) = event else {
            return Ok(());
        };
        let (group, index, node) = (applied.at.group, applied.at.index, applied.node);
        let seen = (node, applied.command, applied.tally);
        let known = *self.states.entry((group, index)).or_insert(seen);
        let (other, command, tally) = known;
        if command != applied.command {
            return Err(format!(
                "nodes {other} and {node} have applied different commands at {index} of {group}"
            ));
        }
        if tally != applied.tally {
            return Err(format!(
                "at {index} of {group}, node {other} has state {tally:?} and node {node} to {:?}",
                applied.tally
            ));
        }
        Ok(())
    }
}
