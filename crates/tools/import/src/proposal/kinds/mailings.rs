//! The columns of a mailer's log: the event of each row, or the reactions to the mail of each row.
//!
//! Each value is known, or is in the question on its column: any other could be an opt-out.

use std::collections::BTreeSet;

use crate::mapping::{WORDS, boolean, comparable};
use crate::proposal::Planner;
use crate::proposal::question::translation;
use crate::proposal::sample::{Column, Sample};
use crate::proposal::statuses::unknown_question;

const OPT_OUTS: [&str; 2] = ["Unsubscribed", "Email Marked as Spam"];
/// The events that no table of orders, tickets or contacts has beside another one of a mailer.
const REACTIONS: [&str; 2] = ["Email Opened", "Email Link Clicked"];
const MEANINGS: [(&str, &str); 5] = [
    ("the mail was sent", "Email Sent"),
    ("it was opened", "Email Opened"),
    ("a link was clicked", "Email Link Clicked"),
    ("it bounced", "Email Bounced"),
    ("the customer refuses marketing by email", "Unsubscribed"),
];

/// Whether a column has the events of a mailer, and no column names another channel.
pub(super) fn are_in(sample: &Sample) -> bool {
    let has_other_channel = sample.columns.iter().any(|column| {
        comparable(&column.name) == "channel"
            && !column.mostly(|one| WORDS.patterns.mail.is_in(one))
    });
    !has_other_channel && sample.columns.iter().any(Column::has_mailings)
}

impl Column {
    fn has_mailings(&self) -> bool {
        if !self.is_category() || !self.mostly(|value| WORDS.mailing(value).is_some()) {
            return false;
        }
        let events = BTreeSet::from_iter(self.values().filter_map(|value| WORDS.mailing(value)));
        self.mostly(|value| WORDS.patterns.mail.is_in(value))
            || events.len() > 1 && REACTIONS.iter().any(|event| events.contains(event))
    }
}

impl<'a> Planner<'a> {
    pub(in crate::proposal) fn map_mailings(&mut self) {
        self.constant("channel", "email");
        let by_values = self.unmapped().into_iter().find(|(_, column)| column.has_mailings());
        if let Some((index, _)) = by_values.filter(|_| !self.has("event")) {
            self.assign(index, "event");
        }
        if !self.has("event") {
            self.map_reactions();
        }
        match self.column("event") {
            Some(events) => self.read_mailings(events),
            None if self.has("mailing.") => self.constant("event", "Email Sent"),
            None => self.map_events(),
        }
    }

    fn map_reactions(&mut self) {
        let mut columns = self.named("reaction");
        // A time says more than a yes.
        columns.sort_by_key(|(_, column)| !column.has_dates());
        for (index, column) in columns {
            let name = comparable(&column.name);
            let steps = [("open", "opened"), ("click", "clicked"), ("bounce", "bounced")];
            let Some((_, step)) = steps.iter().find(|(word, _)| name.contains(word)) else {
                continue;
            };
            if column.has_dates() {
                self.assign(index, &format!("mailing.{step}:time"));
            } else if column.mostly(|value| boolean(value).is_some()) {
                self.assign(index, &format!("mailing.{step}"));
            }
        }
    }

    fn read_mailings(&mut self, events: &'a Column) {
        let mut unknown = Vec::new();
        for value in self.untranslated(events) {
            let Some(event) = WORDS.mailing(value) else {
                unknown.push(value);
                continue;
            };
            if value != event {
                self.translate(events, value, event);
            }
            if OPT_OUTS.contains(&event) {
                let name = &events.name;
                self.warnings.add(&format!("`{value}` in `{name}` refuses marketing by email"));
            }
        }
        self.ask_for_each_value(events, &unknown, |value| {
            let question = unknown_question(events, value);
            let question = MEANINGS.iter().fold(question, |question, (meaning, event)| {
                question.or(*meaning, [translation(events, value, event)])
            });
            question.or("it is another event", [translation(events, value, value)])
        });
    }
}
