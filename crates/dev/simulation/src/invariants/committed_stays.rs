//! Invariant: a committed entry never changes, and every later leader has it.

use std::collections::BTreeMap;

use acquaint_consensus::Role;
use acquaint_storage::GroupId;

use super::Invariant;
use crate::audit::{Event, Inspection, SeenEntry};

#[derive(Default)]
pub(super) struct CommittedStays {
    groups: BTreeMap<GroupId, Committed>,
}

#[derive(Default)]
struct Committed {
    entries: BTreeMap<u64, SeenEntry>,
    /// The last index known as committed, and the term in which it became known.
    last: u64,
    term: u64,
}

impl Committed {
    fn inspect(&mut self, inspection: &Inspection) -> Result<(), String> {
        let (node, group) = (inspection.node, inspection.group);
        let committed = inspection.status.committed.unwrap_or(0);
        for entry in &inspection.entries {
            let index = entry.index;
            match self.entries.get(&index) {
                Some(known) if known != entry && index <= committed => {
                    return Err(format!(
                        "node {node} has {entry:?} committed in {group}, where {known:?} was committed"
                    ));
                }
                Some(_) => {}
                None if index <= committed => {
                    self.entries.insert(index, *entry);
                }
                None => {}
            }
        }
        let leads_later =
            inspection.status.role == Role::Leader && inspection.status.term > self.term;
        if leads_later && inspection.last_log < self.last {
            return Err(format!(
                "node {node} leads {group} in term {} with a log up to {}, and {} was committed in term {}",
                inspection.status.term, inspection.last_log, self.last, self.term
            ));
        }
        if committed > self.last {
            self.last = committed;
            self.term = inspection.status.term;
        }
        Ok(())
    }
}

impl Invariant for CommittedStays {
    fn name(&self) -> &'static str {
        "committed entries stay"
    }

    fn check(&mut self, event: &Event<'_>) -> Result<(), String> {
        match event {
            Event::Inspected(inspection) => {
                self.groups.entry(inspection.group).or_default().inspect(inspection)
            }
            _ => Ok(()),
        }
    }
}
