//! The evidence against contacts, in a table that shows no other kind.
//!
//! As contacts, the rows of orders, tickets or events would replace each other's traits.

use std::collections::{BTreeSet, HashMap};

use crate::mapping::{Kind, Target, WORDS};
use crate::proposal::sample::Column;
use crate::proposal::{Planner, path};
use crate::values::cells::is_missing;

/// A list has a few customers twice. From one in this number of rows on, it is a question.
const ROWS_PER_REPEAT: usize = 50;
const NAMES: [&str; 3] = ["traits.name", "traits.firstName", "traits.lastName"];
/// The further targets that describe a customer.
const DESCRIPTIONS: [&str; 5] = ["traits.birthday", "traits.tags", "consent.", "optin.", "optout."];

impl<'a> Planner<'a> {
    /// The reason to ask what a row is. A slighter doubt is a warning.
    pub(in crate::proposal) fn doubt_contacts(&self) -> Option<String> {
        if self.kind != Kind::Contacts
            || self.layouts.first().is_system
            || !self.has_any(Target::is_identifier)
        {
            return None;
        }
        if let Some((text, is_frequent)) = self.find_repeats() {
            if is_frequent && self.is_kind_assumed {
                return Some(text);
            }
            self.warnings.add(&format!("{text}; a trait keeps only one of its values"));
        }
        if self.is_kind_assumed { self.find_records() } else { None }
    }

    /// The columns whose target meets a condition.
    pub(super) fn columns_with(&self, condition: impl Fn(&str) -> bool) -> Vec<&'a Column> {
        let all = self.sample.columns.iter().zip(&self.targets);
        let own = all.filter(|(_, target)| condition(target.as_deref().unwrap_or_default()));
        own.map(|(column, _)| column).collect()
    }

    /// The first two rows of one customer that differ, and whether there are many such rows. People
    /// with different names at one address are different customers.
    fn find_repeats(&self) -> Option<(String, bool)> {
        let is_key = |target: &str| is_identifier(target) || NAMES.contains(&path(target));
        // A member of several accounts has a row for each.
        let is_apart = |one: &str| ["-", "groupId"].contains(&one) || one.starts_with("account.");
        let keys = self.columns_with(is_key);
        let others = self.columns_with(|target| !is_key(target) && !is_apart(target));
        let mut lines = BTreeSet::new();
        for column in self.columns_with(is_identifier) {
            let is_given = |cell: &str| {
                !is_missing(cell) && self.formats.replacement(&column.key, cell) != Some("")
            };
            lines.extend(column.cells.iter().filter(|cell| is_given(&cell.1)).map(|cell| cell.0));
        }
        let (mut first_lines, mut text, mut count) = (HashMap::new(), None, 0);
        for &line in &lines {
            let key = Vec::from_iter(keys.iter().map(|one| one.at(line).map(str::to_lowercase)));
            let first = *first_lines.entry(key).or_insert(line);
            if first != line
                && let Some(column) = others.iter().find(|column| column.differs(first, line))
            {
                count += 1;
                text.get_or_insert_with(|| {
                    let name = &column.name;
                    format!("lines {first} and {line} have one customer, but differ in `{name}`")
                });
            }
        }
        Some((text?, count * ROWS_PER_REPEAT >= lines.len()))
    }

    /// The columns by which a row looks like something that has happened.
    fn find_records(&self) -> Option<String> {
        let unread = Vec::from_iter(self.unmapped().into_iter().map(|(_, column)| column));
        let find = |has_shape: &dyn Fn(&Column) -> bool| {
            unread.iter().find(|column| has_shape(column)).map(|column| &column.name)
        };
        let is_known = |column: &Column| {
            self.layouts.known(&column.name).is_some() || column.name.parse::<Target>().is_ok()
        };
        let id = find(&|one| {
            let (name, patterns) = (&one.name, &WORDS.patterns);
            let is_of_customer = patterns.person.is_in(name) || patterns.account_id.is_in(name);
            one.has_row_ids() && !is_known(one) && !is_of_customer
        });
        let amount = find(&Column::has_amounts);
        if !self.sample.columns.iter().any(is_known) {
            let other = find(&|one| one.has_dates() || one.has_yes_and_no());
            let name = id.or(amount).or(other)?;
            return Some(format!("no column has a known name, and `{name}` is no plain text"));
        }
        let dated = unread.iter().copied().filter(|column| column.has_dates());
        let mut times = self.column("timestamp").into_iter().chain(dated);
        let time = &times.find(|column| !WORDS.patterns.time_of_person.is_in(&column.name))?.name;
        let is_described = NAMES.iter().chain(&DESCRIPTIONS).any(|target| self.has(target));
        match (id, amount) {
            (Some(id), Some(amount)) => Some(format!(
                "it has an id in `{id}`, a time in `{time}` and an amount in `{amount}`"
            )),
            _ if is_described => None,
            (Some(id), None) => Some(format!("it has an id in `{id}` and a time in `{time}`")),
            (None, Some(sum)) => {
                Some(format!("it has a time in `{time}` and an amount in `{sum}`"))
            }
            (None, None) => {
                self.warnings.add(&format!(
                    "the rows are taken for contacts, though they have a time in `{time}` and no \
                     name; --kind sets another kind"
                ));
                None
            }
        }
    }
}

impl Column {
    /// Whether two rows have different values. An empty cell contradicts nothing.
    pub(super) fn differs(&self, line: u64, other: u64) -> bool {
        self.at(line).zip(self.at(other)).is_some_and(|(one, two)| !one.eq_ignore_ascii_case(two))
    }
}

pub(super) fn is_identifier(target: &str) -> bool {
    target.parse().is_ok_and(|target: Target| target.is_identifier())
}
