//! The imported messages of an anchor with which the rows of a batch are compared.
//!
//! The read goes back in time, and ends when no subject needs an earlier message. A contact needs
//! none from before its own row, and a thing none from before its start.

use std::collections::BTreeMap;

use acquaint_customer_view::ReadContext;
use acquaint_error::Error;
use acquaint_profile::{IdentifierId, Interaction, MessageId, Timestamp};
use acquaint_storage::row::InteractionRow;
use acquaint_storage::{Key, KeyRange, Order, Read};

use super::states::is_dated_start;
use super::table_row::{Subject, TableRow};

/// The latest imported messages about one subject with which a row is compared.
const COMPARED_MAX: usize = 1_000;
/// The interactions of one read.
const PAGE_ROWS: usize = 256;

/// The messages about one subject so far.
#[derive(Default)]
struct History {
    latest_first: Vec<Interaction>,
    /// The ids of its rows whose messages are not among them yet.
    missing: Vec<MessageId>,
    /// The time before which it needs no message, once that is known.
    since: Option<Timestamp>,
}

impl History {
    fn add(&mut self, subject: &Subject, message: Interaction) {
        if self.is_complete_at(message.time) {
            return;
        }
        self.missing.retain(|id| *id != message.message_id);
        let begins = |one: &Interaction| *subject == Subject::Contact || is_dated_start(one);
        let time = message.time;
        self.latest_first.push(message);
        // A start can have the time of its step, and either can be read first.
        let mut of_time = self.latest_first.iter().rev().take_while(|one| one.time == time);
        if self.missing.is_empty() && of_time.any(begins) {
            self.since = Some(time);
        }
    }

    /// Whether it needs no message of this time or an earlier one.
    fn is_complete_at(&self, time: Timestamp) -> bool {
        self.latest_first.len() >= COMPARED_MAX || self.since.is_some_and(|since| time < since)
    }
}

/// The imported messages of an anchor on the subject of each row, latest first.
pub(super) fn imported(
    context: &ReadContext<'_>,
    anchor: IdentifierId,
    rows: &[&TableRow],
) -> Result<BTreeMap<Subject, Vec<Interaction>>, Error> {
    let mut before: Option<Key> = None;
    let next_page = || {
        let all = KeyRange::interactions(context.workspace.id, &anchor);
        let range = before.iter().fold(all, KeyRange::before);
        let page = context.view.scan::<InteractionRow>(&range, Order::Descending, PAGE_ROWS)?;
        before = page.last().map(|(key, _)| key.clone());
        Ok(page.into_iter().map(|(_, row)| row.interaction).collect())
    };
    collect(rows.iter().map(|row| (row.subject.clone(), row.id.clone())), next_page)
}

/// Reads pages of a history for rows, each of which is a subject and the id of its message.
fn collect(
    rows: impl IntoIterator<Item = (Subject, MessageId)>,
    mut next_page: impl FnMut() -> Result<Vec<Interaction>, Error>,
) -> Result<BTreeMap<Subject, Vec<Interaction>>, Error> {
    let mut found = BTreeMap::<Subject, History>::new();
    for (subject, id) in rows {
        found.entry(subject).or_default().missing.push(id);
    }
    loop {
        let page = next_page()?;
        let reached = page.get(PAGE_ROWS - 1).map(|last| last.time);
        for message in page.into_iter().filter(|one| !one.is_taken_back()) {
            if let Some(subject) = Subject::of(&message)
                && let Some(history) = found.get_mut(&subject)
            {
                history.add(&subject, message);
            }
        }
        if reached.is_none_or(|time| found.values().all(|one| one.is_complete_at(time))) {
            return Ok(found
                .into_iter()
                .map(|(subject, one)| (subject, one.latest_first))
                .collect());
        }
    }
}

#[cfg(test)]
mod tests {
    #![allow(clippy::unwrap_used)]

    use acquaint_profile::{Flags, Identifiers, Kind, Namespaces, Sequence, Trust, Value};

    use super::*;

    /// An imported message about order 7, or without an event about the contact.
    fn line(time: i64, event: Option<&str>) -> Interaction {
        let login = "user_id:ada".parse().unwrap();
        Interaction {
            message_id: format!("line-{time}").parse().unwrap(),
            kind: if event.is_some() { Kind::Track } else { Kind::Identify },
            event: event.map(str::to_owned),
            channel: "server".parse().unwrap(),
            time: Timestamp(time),
            sequence: Sequence::NONE,
            received: Timestamp(0),
            identifiers: Identifiers::new(&Namespaces::builtin(), vec![login]).unwrap(),
            traits: BTreeMap::new(),
            properties: [("order_id".to_owned(), Value::Int(7))].into(),
            context: BTreeMap::new(),
            source: "import".to_owned(),
            trust: Trust::Server,
            flags: Flags::NONE,
        }
    }

    /// The messages that are found for the row at a time, and the pages that are read for them.
    fn read(event_at: impl Fn(i64) -> Option<&'static str>, own: i64) -> (usize, usize) {
        let own = line(own, event_at(own));
        let subject = Subject::of(&own).unwrap();
        let mut history = (1..=10_000).rev().map(|time| line(time, event_at(time)));
        let mut pages = 0;
        let next_page = || {
            pages += 1;
            Ok(history.by_ref().take(PAGE_ROWS).collect())
        };
        let found = collect([(subject.clone(), own.message_id)], next_page).unwrap();
        (found[&subject].len(), pages)
    }

    #[test]
    fn the_read_ends_at_the_row_at_the_start_or_at_the_limit() {
        assert_eq!(read(|_| None, 9_998), (3, 1));
        assert_eq!(read(|_| None, 1), (COMPARED_MAX, 4));
        let order = |time| match time {
            9_990 => Some("Order Refunded"),
            9_700 | 10 => Some("Order Completed"),
            _ => Some("Product Viewed"),
        };
        assert_eq!(read(order, 9_990), (2, 2));
    }
}
