//! The statuses of orders. Each value is known, or is in the question on its column.

use super::Planner;
use super::question::{Question, map, skip, translation};
use super::sample::Column;
use super::unread_money::REFUNDED;
use crate::mapping::orders::Outcome;
use crate::mapping::{WORDS, boolean, comparable, member};
use crate::values::cells::is_missing;
use crate::warnings::excerpt;

const OUTCOME: &str = "order.outcome";
/// The unknown values of a column that one question lists.
const UNKNOWN_MAX: usize = 12;

impl<'a> Planner<'a> {
    /// Reads every column that can say whether an order counts.
    pub(super) fn read_statuses(&mut self) {
        self.ask_for_partial_refunds();
        for (index, column) in self.unmapped() {
            if !self.layouts.first().is_system && column.is_category() {
                self.find_outcomes(index, column);
            }
        }
        for (index, column) in self.sample.columns.iter().enumerate() {
            match self.targets[index].as_deref() {
                Some("order.status") => self.read_outcomes(column, true),
                Some(OUTCOME) => self.read_outcomes(column, false),
                Some("item.status") if !self.is_given[index] => self.ask_for_items(column),
                _ => {}
            }
        }
    }

    /// Without its amount, a partial refund would not lower revenue.
    fn ask_for_partial_refunds(&mut self) {
        let patterns = &WORDS.patterns;
        // `:any` refunds whole orders only.
        let is_whole = self.all_targets().any(|target| target == "order.refunded:any");
        let has_amount = self.has(REFUNDED) && !is_whole;
        let mut amounts = self.unmapped();
        amounts.retain(|(_, one)| patterns.loss.is_in(&one.name) && one.kind() == ":number");
        for (index, column) in self.sample.columns.iter().enumerate() {
            let target = self.targets[index].as_deref();
            let may_be_status = matches!(target, None | Some("order.status" | OUTCOME));
            if !may_be_status || !column.is_category() || has_amount {
                continue;
            }
            let values = self.untranslated(column);
            let is_partial = |value: &&str| {
                patterns.partial_refund.is_in(value) && WORDS.outcome(value).is_some()
            };
            let Some(value) = values.into_iter().find(is_partial) else { continue };
            // A status keeps its text.
            let counted =
                if target == Some("order.status") { value } else { Outcome::Counted.name() };
            let reason = format!(
                "no column is certain to have the amount of `{value}` in `{}`",
                column.name
            );
            let question = Question::new(reason)
                .or_columns(&amounts, REFUNDED)
                .or("such orders count in full", [translation(column, value, counted)])
                .or("leave such rows out", [skip(column, value)]);
            self.questions.push(question);
        }
    }

    /// Examines a column beside the status: `Refunded` with yes and no, `Payment status`, `Type`.
    fn find_outcomes(&mut self, index: usize, column: &'a Column) {
        let (name, patterns) = (&column.name, &WORDS.patterns);
        let flag = flag_outcomes(column);
        let outcome = |value: &str| match flag {
            Some([no, yes]) => boolean(value).map(|is_yes| if is_yes { yes } else { no }),
            None => outcome_in(column, value),
        };
        let is_certain = flag.is_some() || patterns.payment.is_in(name);
        // A pending parcel is no unpaid order.
        let is_loss = |value: &&str| match outcome(value) {
            Some(Outcome::Counted) => false,
            Some(Outcome::Unpaid) => !patterns.parcel.is_in(name),
            Some(_) => true,
            None => is_certain && comparable(name).contains("status") && !is_missing(value),
        };
        let (losses, others): (Vec<&str>, Vec<&str>) =
            column.distinct().into_iter().partition(is_loss);
        let Some(loss) = losses.first() else {
            if let Some(unknown) =
                others.iter().find(|one| outcome(one).is_none() && !is_missing(one))
                && patterns.payment.is_in(name)
                && others.len() > 1
            {
                let question = unknown_question(column, unknown)
                    .or("the column does not change revenue", [self.as_plain(column)])
                    .or("its values decide whether a row counts", [map(column, OUTCOME)]);
                self.questions.push(question);
            }
            return;
        };
        let has_statuses = !others.is_empty() && column.mostly(|value| outcome(value).is_some());
        if !is_certain && !patterns.status.is_in(name) && !has_statuses {
            return;
        }
        let has_credits = losses.iter().any(|value| outcome(value) == Some(Outcome::Credit));
        if self.varies(column) && !has_credits {
            self.questions.push(items_question(column, &losses));
        } else if is_certain {
            self.assign(index, OUTCOME);
            for value in column.distinct() {
                if let Some(outcome) = outcome(value) {
                    self.read_as(column, value, outcome, true);
                }
            }
        } else {
            let counted =
                others.iter().map(|value| translation(column, value, Outcome::Counted.name()));
            let question =
                Question::new(format!("`{name}` has values such as `{}`", excerpt(loss)))
                    .or(
                        "they cancel or refund their orders, or leave them unpaid",
                        [map(column, OUTCOME)].into_iter().chain(counted),
                    )
                    .or("they do not change revenue", [self.as_plain(column)]);
            self.questions.push(question);
        }
    }

    /// A status keeps its text where a node understands it.
    fn read_outcomes(&mut self, column: &'a Column, is_status: bool) {
        let mut unknown = Vec::new();
        for value in self.untranslated(column) {
            match outcome_in(column, value).or(is_missing(value).then_some(Outcome::Counted)) {
                Some(Outcome::Credit) if is_status => unknown.push(value),
                Some(outcome) => {
                    let is_understood =
                        outcome == Outcome::Counted || WORDS.status(value).is_some();
                    self.read_as(column, value, outcome, !(is_status && is_understood));
                }
                None => unknown.push(value),
            }
        }
        let choices = |value: &str| {
            let mut question = unknown_question(column, value);
            for outcome in Outcome::ALL {
                let new = translation(column, value, outcome.name());
                let target =
                    (is_status && outcome == Outcome::Credit).then(|| map(column, OUTCOME));
                question = question.or(meaning(outcome), target.into_iter().chain([new]));
            }
            question
        };
        self.ask_for_values(column, &unknown, choices);
    }

    fn read_as(&mut self, column: &Column, value: &str, outcome: Outcome, is_translated: bool) {
        if self.formats.replacement(&column.key, value).is_some() {
            return;
        }
        if is_translated {
            self.translate(column, value, outcome.name());
        }
        if outcome != Outcome::Counted {
            self.warnings.add(&format!("`{value}` in `{}`: {}", column.name, meaning(outcome)));
        }
    }

    /// Asks for all unknown values at once. The question also offers to do without the column.
    pub(super) fn ask_for_values(
        &mut self,
        column: &Column,
        unknown: &[&str],
        ask: impl Fn(&str) -> Question,
    ) {
        if let Some(question) = question_on_values(column, unknown, ask) {
            let plain = [self.as_plain(column)];
            self.questions.push(question.or("no value of the column has an effect", plain));
        }
    }

    /// The same for a column that a row cannot do without.
    pub(super) fn ask_for_each_value(
        &mut self,
        column: &Column,
        unknown: &[&str],
        ask: impl Fn(&str) -> Question,
    ) {
        self.questions.extend(question_on_values(column, unknown, ask));
    }

    fn ask_for_items(&mut self, column: &Column) {
        let mut losses = column.distinct();
        losses.retain(|value| WORDS.outcome(value) != Some(Outcome::Counted));
        if !losses.is_empty() {
            self.questions.push(items_question(column, &losses));
        }
    }
}

pub(super) fn question_on_values(
    column: &Column,
    unknown: &[&str],
    ask: impl Fn(&str) -> Question,
) -> Option<Question> {
    let with_skip = |value: &str| ask(value).or("leave such rows out", [skip(column, value)]);
    Some(match unknown {
        [] => return None,
        [value] => with_skip(value),
        _ if unknown.len() <= UNKNOWN_MAX => {
            let listed = Vec::from_iter(unknown.iter().map(|one| excerpt(one))).join("`, `");
            let reason = format!("the meanings of `{listed}` in `{}` are unknown", column.name);
            let add = |all: Question, value: &&str| all.or_value(value, with_skip(value));
            unknown.iter().fold(Question::new(reason), add)
        }
        _ => Question::new(format!(
            "`{}` has {} unknown values, which --value can translate",
            column.name,
            unknown.len()
        )),
    })
}

/// As a status, a word such as `chargeback` can describe the order or be the row of its refund.
fn outcome_in(column: &Column, value: &str) -> Option<Outcome> {
    let is_status = comparable(&column.name).contains("status");
    WORDS.outcome(value).filter(|outcome| !(is_status && *outcome == Outcome::Credit))
}

/// The outcomes of no and of yes in a column such as `Is paid` or `Returned`.
fn flag_outcomes(column: &Column) -> Option<[Outcome; 2]> {
    let name = comparable(&column.name);
    let word = name.trim_start_matches("is").trim_start_matches("order").trim_end_matches("flag");
    let outcomes = match word {
        "paid" | "captured" | "success" | "successful" | "bezahlt" => {
            [Outcome::Unpaid, Outcome::Counted]
        }
        "return" | "returns" | "refund" if !name.starts_with("is") => {
            [Outcome::Counted, Outcome::Refunded]
        }
        _ => [Outcome::Counted, WORDS.outcome(word)?],
    };
    column.mostly(|value| boolean(value).is_some()).then_some(outcomes)
}

pub(super) fn unknown_question(column: &Column, value: &str) -> Question {
    Question::new(format!("the meaning of `{}` in `{}` is unknown", excerpt(value), column.name))
}

fn items_question(column: &Column, losses: &[&str]) -> Question {
    let of_item = map(column, &format!("item.{}", member(&column.name)));
    let losses = &losses[..losses.len().min(UNKNOWN_MAX)];
    let skips = losses.iter().map(|value| skip(column, value));
    let listed = losses.join("`, `");
    Question::new(format!("single rows of orders have `{listed}` in `{}`", column.name))
        .or("leave these rows out", [of_item.clone()].into_iter().chain(skips))
        .or("they count", [of_item])
}

fn meaning(outcome: Outcome) -> &'static str {
    match outcome {
        Outcome::Counted => "the order counts",
        Outcome::Unpaid => "the order is unpaid, and no revenue until it is paid or shipped",
        Outcome::Cancelled => "the order is cancelled, and no revenue",
        Outcome::Refunded => "the order counts, and is refunded",
        Outcome::Credit => "the row is a refund, and no order",
    }
}
