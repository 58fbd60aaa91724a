//! The columns with passwords, tokens and card numbers. Only `--map` imports them.

use super::sample::{Column, is_date, number};
use super::{Planner, path};
use crate::mapping::{Target, WORDS, boolean, comparable};
use crate::values::secrets::{REMOVED, has_secret, redacted};

impl Planner<'_> {
    pub(super) fn leave_out_secrets(&mut self) {
        for (index, column) in self.unmapped() {
            if self.is_secret(column) {
                self.assign(index, "-");
                self.warnings.add(&format!(
                    "`{}` looks like a password, a token or a card number, and is left out; --map \
                     imports it",
                    column.name
                ));
            }
        }
    }

    fn is_secret(&self, column: &Column) -> bool {
        let (name, patterns) = (&column.name, &WORDS.patterns);
        if patterns.secret.is_in(name) && !patterns.about_secret.is_in(name) {
            let is_remark =
                |value: &str| boolean(value).is_some() || value.contains('-') && is_date(value);
            return column.cells.is_empty() || !column.values().all(is_remark);
        }
        let cards = column.values().filter(|value| redacted(value) == REMOVED).count();
        // One in ten of any numbers has the check digit of a card.
        let has_cards = cards > 0 && 2 * cards >= column.values().count();
        if ["cardnumber", "kartennummer"].contains(&comparable(name).as_str()) {
            let is_masked =
                |value: &str| value.contains(['*', '•']) || comparable(value).contains("xxx");
            return has_cards || column.mostly(is_masked);
        }
        has_cards && self.layouts.known(name).is_none_or(|known| known.target == "other")
    }

    /// Removes secrets from texts that are kept, such as a card number in a note.
    pub(super) fn redact_secrets(&mut self) {
        for (index, column) in self.sample.columns.iter().enumerate() {
            let Some(target) = self.targets[index].as_mut().filter(|_| !self.is_given[index])
            else {
                continue;
            };
            let is_text = path(target) == target
                && !target.ends_with("_id")
                && target.parse().is_ok_and(|one: Target| one.is_free() && !one.is_identifier());
            if is_text
                && let Some((line, _)) = column.cells.iter().find(|(_, cell)| has_secret(cell))
                && !column.values().all(|value| number(value).is_some())
            {
                target.push_str(":redacted");
                self.warnings.add(&format!(
                    "`{}` has passwords, tokens or card numbers, first in line {line}, which are left out",
                    column.name
                ));
            }
        }
    }
}
