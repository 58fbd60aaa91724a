//! Invariant: a replica applies every index once and in order, and only committed entries.

use std::collections::BTreeMap;

use acquaint_consensus::NodeId;
use acquaint_storage::GroupId;

use super::Invariant;
use crate::audit::Event;

#[derive(Default)]
pub(super) struct AppliedGoesForward {
    applied: BTreeMap<(NodeId, GroupId), u64>,
}

impl Invariant for AppliedGoesForward {
    fn name(&self) -> &'static str {
        "applied goes forward"
    }

    fn check(&mut self, event: &Event<'_>) -> Result<(), String> {
        match event {
            Event::Applied(applied) => {
                let (node, group, index) = (applied.node, applied.at.group, applied.at.index);
                let last = self.applied.entry((node, group)).or_default();
                if index <= *last {
                    return Err(format!("node {node} applies {index} of {group} after {last}"));
                }
                *last = index;
                Ok(())
            }
            Event::Inspected(inspection) => {
                let (node, group) = (inspection.node, inspection.group);
                let last = self.applied.entry((node, group)).or_default();
                if inspection.applied < *last {
                    return Err(format!(
                        "node {node} is at {} of {group} and was at {last}",
                        inspection.applied
                    ));
                }
                *last = inspection.applied;
                let committed = inspection.status.committed.unwrap_or(0);
                let claimed = inspection.status.applied.unwrap_or(0);
                match claimed > committed {
                    true => Err(format!(
                        "node {node} has applied {claimed} of {group}, and {committed} is committed"
                    )),
                    false => Ok(()),
                }
            }
            Event::Wiped { node } => {
                self.applied.retain(|(of, _), _| of != node);
                Ok(())
            }
            Event::Dropped { node, group, .. } => {
                self.applied.remove(&(*node, *group));
                Ok(())
            }
            _ => Ok(()),
        }
    }
}
