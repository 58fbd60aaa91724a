//! Tells apart the tickets and conversations that two systems have under one id.

use std::collections::{BTreeMap, BTreeSet};

use acquaint_profile::Timestamp;
use acquaint_profile::reading::{ContactStep, MatterKind, MatterStep, Role, is_unique};
use acquaint_profile::rollup::Sender;
use acquaint_profile::system::{Likeness, Mention, series};

use crate::Report;

/// Gives each of these sorted reports the series of its id.
pub(super) fn number(reports: &mut [Report]) {
    let mut by_id: BTreeMap<(bool, &str), Vec<usize>> = BTreeMap::new();
    for (place, report) in reports.iter().enumerate() {
        let is_ticket = matches!(report.role, Role::Matter(MatterKind::Ticket, _));
        if let Some(key) = report.key()
            && (is_ticket || matches!(report.role, Role::Contact(_)))
        {
            by_id.entry((is_ticket, key)).or_default().push(place);
        }
    }
    for places in Vec::from_iter(by_id.into_values().filter(|places| places.len() > 1)) {
        let mentions = Vec::from_iter(places.iter().map(|place| &reports[*place]));
        let numbers = series(&mentions, &BTreeSet::new());
        for (place, number) in places.into_iter().zip(numbers) {
            reports[place].series = number;
        }
    }
}

impl Mention for &Report {
    fn sender(&self) -> &Sender {
        &self.sender
    }

    fn time(&self) -> Timestamp {
        self.time
    }

    /// An agent who states a ticket repeats the id of a help desk.
    fn begins(&self) -> bool {
        let is_first = matches!(
            self.role,
            Role::Matter(_, MatterStep::Opened) | Role::Contact(ContactStep::Started)
        );
        is_first && !self.message_id.is_of_statement()
    }

    fn likeness(&self, other: &Self) -> Likeness {
        let is_unique = self.key().is_some_and(is_unique);
        let has_one_subject = match (self.subject_hash, other.subject_hash) {
            (Some(own), Some(other)) => own == other,
            _ => true,
        };
        Likeness::of_titled(is_unique, has_one_subject, self.time == other.time)
    }
}
