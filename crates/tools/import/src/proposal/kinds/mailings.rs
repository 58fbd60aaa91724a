//! The columns of a mailer's log: the event of each row, or the reactions to the mail of each row.
//!
//! Each value is known, or is in the question on its column: any other could be an opt-out.

use std::collections::BTreeSet;

use crate::mapping::steps::mailings::OPT_OUTS;
use crate::mapping::{WORDS, boolean, comparable};
use crate::proposal::question::translation;
use crate::proposal::sample::{Column, Sample};
use crate::proposal::statuses::unknown_question;
use crate::proposal::{MAILING, Planner};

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
    // An app is opened too, but not in a campaign.
    let has_campaign = sample.names().iter().any(|name| name.starts_with("campaign"));
    let has_opens = |column: &Column| {
        column.is_category()
            && column.mostly(|value| WORDS.mailing(value) == Some(REACTIONS[0]))
            && WORDS.patterns.status.is_in(&column.name)
            && !comparable(&column.name).contains("status")
    };
    let shows = |column: &Column| column.has_mailings() || has_campaign && has_opens(column);
    !has_other_channel && sample.columns.iter().any(shows)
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
        if self.has("traits.email") || !self.has("traits.phone") {
            self.constant("channel", "email");
        }
        let by_values = self.unmapped().into_iter().find(|(_, column)| column.has_mailings());
        if let Some((index, _)) = by_values.filter(|_| !self.has("event")) {
            self.assign(index, "event");
        }
        if !self.has("event") {
            self.map_reactions();
        }
        self.map_complaints();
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

    /// A report of spam in a column of its own refuses, as an opt-out does.
    fn map_complaints(&mut self) {
        for (index, column) in self.unmapped() {
            let name = comparable(&column.name);
            let kind = match name.contains("spam") || name.contains("complain") {
                true if column.has_dates() => ":time",
                true if column.mostly(|value| boolean(value).is_some()) => "",
                _ => continue,
            };
            self.assign(index, &format!("optout.{MAILING}{kind}"));
            self.warnings.add(&format!("`{}` refuses marketing by email", column.name));
        }
    }

    /// Whether a row can refuse, also by a value that is still in a question.
    pub(in crate::proposal) fn has_opt_outs(&self) -> bool {
        let may_refuse = |events: &Column| {
            events.values().any(|value| {
                let event = self.formats.replacement(&events.key, value).or(WORDS.mailing(value));
                event.is_none_or(|event| OPT_OUTS.contains(&event))
            })
        };
        self.has("optout.") || self.has("consent.") || self.column("event").is_some_and(may_refuse)
    }

    /// Lets the opt-outs of text messages refuse their own channel, too.
    pub(in crate::proposal) fn refuse_text_messages(&mut self) {
        let Some(events) = self.column("event") else { return };
        let is_opt_out = |value: &str| {
            OPT_OUTS.contains(&self.formats.replacement(&events.key, value).unwrap_or(value))
        };
        let is_sms = |value: &str| value.eq_ignore_ascii_case("sms");
        let has_texts = match self.column("channel") {
            Some(channels) => channels.values().any(is_sms),
            None => self.has("traits.phone") && !self.has("traits.email"),
        };
        if has_texts && events.values().any(is_opt_out) && !self.has("mailing.sms") {
            self.constant("mailing.sms", "yes");
            self.warnings.add("the opt-outs of text messages refuse marketing by SMS, too");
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
