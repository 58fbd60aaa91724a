//! The columns that can have the ids of customers, with values to look up in the workspace.

use std::collections::HashSet;

use crate::mapping::{Kind, Target, WORDS};
use crate::proposal::sample::Column;
use crate::proposal::{Planner, path};
use crate::values::cells::{is_missing, whole};

const COLUMNS_MAX: usize = 4;
/// The ids of a column that are looked up.
const VALUES_MAX: usize = 200;

/// A column that can identify customers.
#[derive(Debug)]
pub(crate) struct IdColumn {
    /// The name in `--map`.
    pub(crate) key: String,
    /// Its target, if that is `userId` or a vendor id.
    pub(crate) target: Option<String>,
    /// The target with which it identifies nobody.
    pub(crate) plain: String,
    /// Different ids from all over the sample, each with the email address of its row.
    pub(crate) values: Vec<(String, Option<String>)>,
}

impl Planner<'_> {
    pub(in crate::proposal) fn id_columns(&self) -> Vec<IdColumn> {
        let mut found = Vec::new();
        for (index, column) in self.sample.columns.iter().enumerate() {
            let target = self.targets[index].as_deref().unwrap_or("-");
            let is_used = path(target) == "userId" || target.starts_with("vendor.");
            let is_free = target.parse().is_ok_and(|one| Target::is_free(&one));
            if is_used || is_free && !self.is_given[index] && self.may_identify(column, target) {
                found.push(IdColumn {
                    key: column.key.clone(),
                    target: is_used.then(|| path(target).to_owned()),
                    plain: match is_used {
                        true => self.plain_target(column),
                        false => target.to_owned(),
                    },
                    values: self.spread_values(column),
                });
            }
        }
        // The name of a person is better evidence than the shape.
        found.sort_by_key(|one| (one.target.is_none(), !WORDS.patterns.person.is_in(&one.key)));
        found.retain(|one| !one.values.is_empty());
        found.truncate(COLUMNS_MAX);
        found
    }

    /// The numbers of orders and products equal those of customers by chance.
    fn may_identify(&self, column: &Column, target: &str) -> bool {
        let (name, patterns) = (&column.name, &WORDS.patterns);
        let is_other = patterns.stranger.is_in(name) || target.starts_with("item.");
        if !column.has_ids() || is_other {
            return false;
        }
        if !self.has_any(Target::is_identifier) {
            return patterns.person.is_in(name)
                || self.layouts.known(name).is_none_or(|one| one.target == "id");
        }
        let is_of_person = patterns.person.is_in(name) && !patterns.account_id.is_in(name);
        let is_own = self.kind == Kind::Contacts && column.has_row_ids();
        // A help desk numbers its own users, and a row has one login.
        (is_of_person && patterns.id.is_in(name) || is_own)
            && self.kind != Kind::Tickets
            && !self.has("userId")
            && !self.layouts.first().is_system
    }

    fn spread_values(&self, column: &Column) -> Vec<(String, Option<String>)> {
        let (mut seen, emails) = (HashSet::new(), self.column("traits.email"));
        let cells = column.cells.iter().filter(|(_, cell)| {
            !is_missing(cell)
                && self.formats.replacement(&column.key, cell).is_none()
                && seen.insert(cell)
        });
        let cells = Vec::from_iter(cells);
        let spread = cells.iter().step_by(cells.len().div_ceil(VALUES_MAX).max(1));
        let with_email = |(line, cell): &&(u64, String)| {
            (whole(cell).to_owned(), emails.and_then(|all| all.at(*line)).map(str::to_owned))
        };
        spread.map(with_email).collect()
    }
}
