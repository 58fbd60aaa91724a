//! The columns without a meaning that look like an id, an address, an amount or an opt-out.

use crate::mapping::{Kind, Target, WORDS};
use crate::proposal::question::{Question, map, translation};
use crate::proposal::sample::Column;
use crate::proposal::{MAILING, Planner};
use crate::warnings::excerpt;

/// The digits of a phone number with its calling code.
const PHONE_DIGITS: std::ops::RangeInclusive<usize> = 8..=15;

impl<'a> Planner<'a> {
    /// The layout of a system accounts for its columns.
    pub(in crate::proposal) fn name_unread_columns(&mut self) {
        if self.layouts.first().is_system || !self.has_any(Target::is_identifier) {
            return;
        }
        let has_consents = ["consent.", "optin.", "optout."].iter().any(|root| self.has(root));
        let may_refuse = self.kind == Kind::Contacts
            || matches!(self.kind, Kind::Events | Kind::Mailings) && self.column("event").is_none();
        let mut flags = Vec::new();
        for (_, column) in self.unmapped() {
            if let Some(text) = self.likeness(column) {
                self.warnings.add(&format!("`{}` {text}", column.name));
            }
            // A name that speaks of a consent has a warning or a question of its own.
            let (name, patterns) = (&column.name, &WORDS.patterns);
            if !may_refuse || patterns.refusal.is_in(name) {
                continue;
            }
            self.ask_for_opt_outs(column);
            if !has_consents && column.has_yes_and_no() && !patterns.consent.is_in(name) {
                flags.push(name.as_str());
            }
        }
        if !flags.is_empty() && self.kind == Kind::Contacts {
            self.warnings.add(&format!(
                "yes and no in `{}` become traits; if such a column is a consent, map it to \
                 consent.<purpose> or optout.<purpose>",
                flags.join("`, `")
            ));
        }
    }

    /// The warning for a column that resembles an id or an amount, with the remedy.
    fn likeness(&self, column: &Column) -> Option<&'static str> {
        let (name, patterns) = (&column.name, &WORDS.patterns);
        // A bare `id` and the id of an account have warnings of their own.
        let is_named = self.layouts.known(name).is_some_and(|known| known.target == "id")
            || patterns.account_id.is_in(name);
        if name.is_empty() || is_named || patterns.stranger.is_in(name) {
            return None;
        }
        let is_of_customer = match self.kind {
            Kind::Contacts => column.has_row_ids(),
            // A help desk numbers its own users.
            Kind::Tickets => false,
            _ => patterns.person.is_in(name) && patterns.id.is_in(name) && column.has_ids(),
        };
        Some(if is_of_customer && self.has("userId") {
            "looks like an id, and identifies nobody"
        } else if is_of_customer {
            "looks like an id, and identifies nobody; if your other data has these ids as userId, \
             map it to userId"
        } else if self.kind == Kind::Contacts && column.has_amounts() {
            "looks like an amount, and is a trait, not revenue; --kind orders reads rows as orders"
        } else {
            return None;
        })
    }

    /// Asks whose addresses or phone numbers a column has. The layout of a system says that.
    pub(in crate::proposal) fn ask_about_address(&mut self, index: usize, column: &Column) {
        // Without an identifier, the question for one offers the column.
        if self.layouts.first().is_system
            || !self.has_any(Target::is_identifier)
            || WORDS.patterns.stranger.is_in(&column.name)
        {
            return;
        }
        let (noun, target) = if column.has_addresses() {
            ("email addresses", "traits.email")
        } else if column.mostly(is_phone) {
            ("phone numbers", "traits.phone")
        } else {
            return;
        };
        let question = Question::new(format!("`{}` has {noun}", column.name))
            .or("they are the customer's", [map(column, target)])
            .or("they identify nobody", self.as_it_is(index));
        self.questions.push(question);
    }

    fn ask_for_opt_outs(&mut self, column: &'a Column) {
        let values = if column.is_category() { self.untranslated(column) } else { return };
        let Some(first) = values.iter().find(|value| WORDS.opt_outs.has(value)) else { return };
        let answers = values.iter().map(|value| {
            translation(column, value, if WORDS.opt_outs.has(value) { "yes" } else { "" })
        });
        let refusal = [map(column, &format!("optout.{MAILING}"))].into_iter().chain(answers);
        let reason = format!("`{}` in `{}` looks like an opt-out", excerpt(first), column.name);
        let question = Question::new(reason)
            .or("such rows refuse marketing by email", refusal)
            .or("they refuse nothing", [self.as_plain(column)]);
        self.questions.push(question);
    }
}

fn is_phone(value: &str) -> bool {
    let value = acquaint_profile::ascii_digits(value);
    let Some(rest) = value.strip_prefix('+') else { return false };
    PHONE_DIGITS.contains(&rest.bytes().filter(u8::is_ascii_digit).count())
        && rest.chars().all(|one| one.is_ascii_digit() || " -()/".contains(one))
}
