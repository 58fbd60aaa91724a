//! The name of the events in a table, and those of them that are orders or opt-outs.

use super::Planner;
use super::question::{Question, map, translation};
use super::sample::Column;
use super::totals::OF_ORDER;
use crate::mapping::orders::{ORDER_EVENT, REFUND_EVENT};
use crate::mapping::{WORDS, comparable};

impl<'a> Planner<'a> {
    pub(super) fn map_events(&mut self) {
        if let Some(events) = self.column("event") {
            self.find_opt_outs(events);
            self.find_purchases(events);
        } else if !self.has("event") && !self.has("type") {
            let mut names = self.unmapped();
            names.retain(|(_, column)| column.is_category() && column.kind().is_empty());
            let question = Question::new("the events have no name").or_columns(&names, "event");
            self.questions.push(question.or_text("--constant", "event=", "NAME"));
        }
    }

    fn find_opt_outs(&mut self, events: &'a Column) {
        for value in self.untranslated(events) {
            let event = match comparable(value).as_str() {
                "unsubscribe" | "unsub" | "optout" | "optedout" | "groupunsubscribe" => {
                    "Unsubscribed"
                }
                "spamreport" | "spamcomplaint" => "Email Marked as Spam",
                _ => continue,
            };
            self.translate(events, value, event);
            self.warnings
                .add(&format!("`{value}` in `{}` refuses marketing by email", events.name));
        }
    }

    fn find_purchases(&mut self, events: &'a Column) {
        let mut amounts = self.unmapped();
        amounts
            .retain(|(_, column)| WORDS.patterns.money.is_in(&column.name) && column.has_numbers());
        let has_revenue = amounts.iter().any(|(_, column)| comparable(&column.name) == "revenue");
        let name = &events.name;
        for value in self.untranslated(events) {
            let (event, noun) = match comparable(value).as_str() {
                "purchase" | "purchased" | "buy" | "order" | "transaction" | "payment" | "sale" => {
                    (ORDER_EVENT, "order")
                }
                "refund" | "refunded" => (REFUND_EVENT, "refund"),
                _ => continue,
            };
            if has_revenue || self.has(OF_ORDER) && !self.formats.values.is_empty() {
                self.translate(events, value, event);
                self.warnings.add(&format!("`{value}` in `{name}` is read as {event}"));
            } else {
                let mut question = Question::new(format!("`{value}` in `{name}` can be {event}"));
                if amounts.is_empty() {
                    let flags = [translation(events, value, event)];
                    question = question.or(format!("each row is one {noun}"), flags);
                }
                for (_, amount) in &amounts {
                    let flags = [translation(events, value, event), map(amount, OF_ORDER)];
                    question =
                        question.or(format!("each row is one {noun} of `{}`", amount.name), flags);
                }
                self.questions.push(
                    question.or(format!("it is no {noun}"), [translation(events, value, value)]),
                );
            }
        }
    }
}
