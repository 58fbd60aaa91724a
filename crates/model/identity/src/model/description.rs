//! The names and birth dates of one person, and whether two such descriptions are of two people.
//!
//! - First names, last names and birth dates are compared apart. A name that lacks a part says
//!   nothing about that part, so `Holt` does not make one person of Anna Holt and Ben Holt.
//! - Other last names are those of a marriage if a birth date agrees.

use std::collections::BTreeSet;

use serde::{Deserialize, Serialize};

use crate::model::{Reason, Rules};
use crate::names::PersonName;

/// A person as messages describe them.
#[derive(Clone, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub struct Description {
    /// The texts of their names.
    pub names: BTreeSet<String>,
    /// Their birth dates, as `YYYY-MM-DD`.
    pub birth_dates: BTreeSet<String>,
}

impl Description {
    /// The description that consists of one name.
    pub(crate) fn named(name: &str) -> Self {
        Self { names: BTreeSet::from([name.to_owned()]), birth_dates: BTreeSet::new() }
    }

    pub(crate) fn is_empty(&self) -> bool {
        self.names.is_empty() && self.birth_dates.is_empty()
    }

    /// The names that have a first name.
    pub(crate) fn first_names(&self) -> impl Iterator<Item = &String> + Clone {
        self.names.iter().filter(|name| PersonName::has_first(name))
    }

    fn last_names(&self) -> impl Iterator<Item = &String> + Clone {
        self.names.iter().filter(|name| PersonName::has_last(name))
    }

    /// Whether it has both a first and a last name.
    pub(crate) fn has_full_name(&self) -> bool {
        self.first_names().next().is_some() && self.last_names().next().is_some()
    }

    /// The reason why the two are different people, with the value of this one first.
    pub(crate) fn contradiction(&self, other: &Self, rules: &Rules) -> Option<Reason> {
        if let Some((a, b)) =
            all_differ(self.first_names(), other.first_names(), |a, b| !rules.is_like(a, b))
        {
            return Some(Reason::FirstNames(a, b));
        }
        if !self.birth_dates.is_disjoint(&other.birth_dates) {
            return None;
        }
        let dates = all_differ(self.birth_dates.iter(), other.birth_dates.iter(), |_, _| true);
        dates.map(|(a, b)| Reason::BirthDates(a, b)).or_else(|| {
            let differ = |a: &str, b: &str| rules.names.have_two_last_names(a, b);
            let (a, b) = all_differ(self.last_names(), other.last_names(), differ)?;
            Some(Reason::LastNames(a, b))
        })
    }

    /// The same if the two can also be one person before and after a marriage. That needs a first
    /// name on both sides.
    pub(crate) fn contradiction_despite_marriage(
        &self,
        other: &Self,
        rules: &Rules,
    ) -> Option<Reason> {
        let may_have_married = [self, other].iter().all(|one| one.first_names().next().is_some());
        let is_marriage =
            |reason: &Reason| may_have_married && matches!(reason, Reason::LastNames(..));
        self.contradiction(other, rules).filter(|reason| !is_marriage(reason))
    }

    /// Whether a first name or a birth date says that the two are one person.
    pub(crate) fn corroborates(&self, other: &Self, rules: &Rules) -> bool {
        let is_known = |name: &String| {
            let is_it =
                |own: &String| rules.is_one_name(own, name) || rules.slip(own, name).is_some();
            self.first_names().any(is_it)
        };
        other.first_names().any(is_known) || !self.birth_dates.is_disjoint(&other.birth_dates)
    }
}

/// The first value of each side, if both have values and each of one differs from each of the
/// other.
fn all_differ<'a>(
    mut a: impl Iterator<Item = &'a String> + Clone,
    mut b: impl Iterator<Item = &'a String> + Clone,
    differ: impl Fn(&str, &str) -> bool,
) -> Option<(String, String)> {
    if !a.clone().all(|a| b.clone().all(|b| differ(a, b))) {
        return None;
    }
    Some((a.next()?.clone(), b.next()?.clone()))
}
