//! The columns of tickets: their id, their status, and the wait for the first reply.

use super::Planner;
use super::question::{Question, map, translation};
use super::sample::{is_date, number};
use super::shapes::SOON;
use super::statuses::unknown_question;
use crate::mapping::{WORDS, boolean, comparable};
use crate::values::cells::clock_seconds;

/// The targets that give the first reply.
const REPLIES: [&str; 6] = [
    "ticket.replied",
    "ticket.reply_duration",
    "ticket.reply_seconds",
    "ticket.reply_minutes",
    "ticket.reply_hours",
    "ticket.reply_days",
];
const UNITS: [&str; 4] = ["seconds", "minutes", "hours", "days"];

impl Planner<'_> {
    /// Reads the wait for the first reply, unless a column has the time of that reply.
    pub(super) fn map_reply_duration(&mut self) {
        let has_time = self.named("ticket.replied").iter().any(|(_, column)| column.has_dates());
        if has_time || REPLIES.iter().any(|target| self.has(target)) {
            return;
        }
        let mut columns = self.unmapped();
        columns.retain(|(_, column)| {
            WORDS.patterns.reply.is_in(&column.name)
                && !WORDS.patterns.about_reply.is_in(&column.name)
        });
        for (index, column) in &columns {
            let unit = WORDS.units.iter().find(|(_, names)| names.is_in(&column.name));
            let target = match unit {
                _ if column.mostly(|value| clock_seconds(value).is_some()) => REPLIES[1].to_owned(),
                Some((unit, _)) if column.has_numbers() => format!("ticket.reply_{unit}"),
                _ => continue,
            };
            self.assign(*index, &target);
            return;
        }
        // A spreadsheet has its times as numbers, and a flag has 0 and 1.
        let is_other = |value: &str| is_date(value) || boolean(value).is_some();
        if let Some((_, column)) =
            columns.iter().find(|(_, one)| one.has_numbers() && !one.values().all(is_other))
        {
            let question = Question::new(format!("`{}` does not name its unit", column.name));
            let question = UNITS.iter().fold(question, |question, unit| {
                let target = format!("ticket.reply_{unit}");
                question.or(format!("{unit} to the first reply"), [map(column, &target)])
            });
            self.questions.push(question.or("it is something else", [self.as_plain(column)]));
        }
    }

    fn map_unnamed_parts(&mut self, ends: &[&str]) {
        if !self.has("properties.ticket_id") {
            self.map_row_id("properties.ticket_id", "the id of the ticket");
        }
        if !self.has("ticket.status") {
            let is_known = |one: &str| WORDS.tickets.open.has(one) || WORDS.tickets.solved.has(one);
            self.map_status("ticket.status", is_known);
        }
        if !self.has("properties.subject") && !self.has("properties.text") {
            self.map_longest_text("properties.text", "the request");
        }
        self.map_period(ends, Some(SOON));
    }

    pub(super) fn map_tickets(&mut self) {
        self.constant("event", "Ticket Opened");
        let ends = ["ticket.solved", "ticket.minutes", "ticket.hours", "ticket.days"];
        self.map_unnamed_parts(&ends);
        if !self.has("properties.ticket_id") && self.has("ticket.") {
            let mut ids = self.unmapped();
            ids.retain(|(_, column)| column.is_unique());
            let question = Question::new("an id of the tickets: --map it to properties.ticket_id");
            self.questions.push(question.or_columns(&ids, "properties.ticket_id"));
        }
        let has_end = ends.iter().any(|target| self.has(target));
        if has_end && !REPLIES.iter().any(|target| self.has(target)) {
            self.warnings.add(
                "the first response of solved tickets is unknown: map a column to ticket.replied \
                 or ticket.reply_minutes",
            );
        }
        let Some(status) = self.column("ticket.status") else {
            if !has_end && !self.has("ticket.status") {
                self.warnings
                    .add("all tickets stay open: map a column to ticket.status or ticket.solved");
            }
            return;
        };
        let mut unknown = self.untranslated(status);
        unknown.retain(|value| !WORDS.tickets.open.has(value) && !WORDS.tickets.solved.has(value));
        self.ask_for_values(status, &unknown, |value| {
            unknown_question(status, value)
                .or("the ticket is open", [translation(status, value, "open")])
                .or("the ticket is solved", [translation(status, value, "solved")])
        });
        if !has_end && status.values().any(|one| WORDS.tickets.solved.has(one)) {
            self.warnings.add(
                "a solved ticket ends at the latest time in its row, and without one after its \
                 opening it has no durations: map a column to ticket.solved",
            );
        }
    }

    /// Whether a value is a score from 1 to 5, or a layout makes it one.
    pub(super) fn is_satisfaction(&self, value: &str) -> bool {
        let mut words = self.layouts.all().filter_map(|layout| layout.values.get("ticket.score"));
        number(value).is_some_and(|score| (1.0..=5.0).contains(&score))
            || words.any(|words| words.contains_key(&comparable(value)))
    }
}
