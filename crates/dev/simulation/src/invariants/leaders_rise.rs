//! Invariant: the leaders of consecutive log entries never decrease.
//!
//! A leader is a term and a node. With openraft's advanced leader ids, a term can have several
//! leaders, and the one with the highest node id wins. So leaders are ordered, and a term does not
//! need to have only one.

use super::Invariant;
use crate::audit::Event;

pub(super) struct LeadersRise;

impl Invariant for LeadersRise {
    fn name(&self) -> &'static str {
        "leaders rise"
    }

    fn check(&mut self, event: &Event<'_>) -> Result<(), String> {
        let Event::Inspected(inspection) = event else {
            return Ok(());
        };
        let fallen = inspection.entries.windows(2).find(|pair| {
            let [before, after] = [pair[0], pair[1]].map(|entry| (entry.term, entry.leader));
            after < before
        });
        match fallen {
            Some(pair) => Err(format!(
                "node {} has {:?} after {:?} in {}",
                inspection.node, pair[1], pair[0], inspection.group
            )),
            None => Ok(()),
        }
    }
}
