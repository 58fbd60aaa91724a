//! The columns with the times of opt-outs. In a guessed zone, an earlier grant could outrank them.

use super::Planner;
use super::sample::Column;
use crate::mapping::{Draft, Kind, Target, consents};

impl Planner<'_> {
    /// Whether a column of times dates an opt-out of the table.
    pub(super) fn dates_opt_out(&self, target: &Target) -> bool {
        if !target.is_at(&["timestamp"]) {
            return target.may_date_opt_out()
                && (!target.is_at(&["consent_time"]) || self.has_refusing_cell());
        }
        // A snapshot ignores the times of its rows.
        !self.is_snapshot
            && (self.has_refusing_cell() || self.kind == Kind::Mailings && self.has_opt_outs())
    }

    /// Whether a cell or a constant is an opt-out, or names such an event.
    fn has_refusing_cell(&self) -> bool {
        let in_column = |(column, target): (&Column, &Option<String>)| {
            let Some(target) = target.as_deref().filter(|one| may_refuse(one)) else {
                return false;
            };
            column.distinct().into_iter().any(|cell| {
                self.refuses(target, self.formats.replacement(&column.key, cell).unwrap_or(cell))
            })
        };
        self.sample.columns.iter().zip(&self.targets).any(in_column)
            || self.constants.iter().any(|one| self.refuses(one.column(), one.target()))
    }

    fn refuses(&self, target: &str, text: &str) -> bool {
        let mut row = Draft::default();
        let is_read =
            target.parse().is_ok_and(|one: Target| one.put(&mut row, text, &self.formats).is_ok());
        let message = &row.message;
        is_read && (consents::refused(message).count() > 0 || consents::is_opt_out_event(message))
    }
}

fn may_refuse(target: &str) -> bool {
    ["event", "consent.", "optin.", "optout.", "context.consent."]
        .iter()
        .any(|start| target.starts_with(start))
}
