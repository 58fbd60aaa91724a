//! The people who use a mailbox, phone or card, according to the names that were given with it.
//!
//! ```text
//! known person ─┐
//! given names ──┴─► users, by days ─┬► several are supported ─► shared
//!                                   └► the first is the owner, the other names are foreign
//! ```
//!
//! - This is the only definition of the owner of a mailbox. Links, assets and strands follow it.
//! - The *known* person is the one of its login, or the owner of an asset according to its links.

use std::cmp::Reverse;
use std::collections::BTreeSet;

use crate::model::{Day, Description, Rules, ValueId};
use crate::names::PersonName;
use crate::people::traits::{Given, Tolerance, WeightedValue, by_person, is_none_dominant};

/// A person who uses a mailbox, phone or card.
#[derive(Clone, Default)]
pub(crate) struct User {
    pub(crate) names: BTreeSet<String>,
    pub(crate) days: BTreeSet<Day>,
    /// Whether links say who it is.
    pub(crate) is_known: bool,
}

impl User {
    fn add(&mut self, given: &Given) {
        self.names.insert(given.value.clone());
        self.days.extend(&given.days);
    }

    /// Whether the other one has the same first name, and was seen only after this one.
    fn is_succeeded_by(&self, other: &Self, rules: &Rules) -> bool {
        self.days.last() < other.days.first() && self.is_namesake_of(other, rules)
    }

    fn is_namesake_of(&self, other: &Self, rules: &Rules) -> bool {
        let has_first = |name: &&String| PersonName::has_first(name);
        let is_theirs = |name: &String| {
            other.names.iter().filter(has_first).any(|theirs| rules.same_name(name, theirs))
        };
        self.names.iter().filter(has_first).any(is_theirs)
    }
}

/// The users of a vertex, the one with most days first. Of two with equally many it is the known
/// one, or else the earlier one, because a mailbox exists before others type it.
pub(crate) struct Users(Vec<User>);

impl Users {
    /// The users who have these names.
    pub(crate) fn of(names: &[Given], tolerance: Tolerance, rules: &Rules) -> Self {
        let weighted: Vec<WeightedValue> = names.iter().map(Given::weighted).collect();
        let users = by_person(&weighted, tolerance, rules).into_iter().map(|forms| {
            let mut user = User::default();
            forms.into_iter().for_each(|at| user.add(&names[at]));
            user
        });
        Self(users.collect()).sorted()
    }

    /// The same with a known person, who was seen on these days and has the selected names.
    pub(crate) fn with_known(
        names: &[Given],
        (days, is_theirs): (BTreeSet<Day>, impl Fn(&Description) -> bool),
        tolerance: Tolerance,
        rules: &Rules,
    ) -> Self {
        let mut known = User { days, is_known: true, ..User::default() };
        let mut others = Vec::new();
        for name in names {
            match is_theirs(&Description::named(&name.value)) {
                true => known.add(name),
                false => others.push(name.clone()),
            }
        }
        let mut users = Self::of(&others, tolerance, rules);
        users.0.push(known);
        users.sorted()
    }

    fn sorted(mut self) -> Self {
        self.0.sort_by_cached_key(|user| {
            let first = user.days.first().copied();
            (Reverse(user.days.len()), !user.is_known, first, user.names.first().cloned())
        });
        self
    }

    /// Makes one user of two who have one first name and came one after the other: the customer has
    /// married. A third last name is that of an office.
    pub(crate) fn despite_marriage(mut self, rules: &Rules) -> Self {
        let users = &self.0;
        let namesakes =
            |user: &User| users.iter().filter(|other| user.is_namesake_of(other, rules)).count();
        let pairs = (0..users.len()).flat_map(|a| (0..users.len()).map(move |b| (a, b)));
        let couple = pairs.filter(|(a, b)| a != b).find(|(a, b)| {
            users[*a].is_succeeded_by(&users[*b], rules) && namesakes(&users[*a]) == 2
        });
        if let Some((a, b)) = couple {
            let later = self.0.remove(a.max(b));
            let user = &mut self.0[a.min(b)];
            user.names.extend(later.names);
            user.days.extend(later.days);
            user.is_known |= later.is_known;
        }
        self.sorted()
    }

    pub(crate) fn count(&self) -> usize {
        self.0.len()
    }

    pub(crate) fn first(&self) -> Option<&User> {
        self.0.first()
    }

    pub(crate) fn known(&self) -> Option<&User> {
        self.0.iter().find(|user| user.is_known)
    }

    /// Whether several people use the vertex: a second one is too frequent for an error, or there
    /// are so many that none is dominant.
    pub(crate) fn are_several(&self, rules: &Rules) -> bool {
        let days = |user: &User| u32::try_from(user.days.len()).unwrap_or(u32::MAX);
        let days: Vec<u32> = self.0.iter().map(days).collect();
        let [first, second, ..] = days[..] else {
            return false;
        };
        let by_second = second >= rules.name_days_min && second.saturating_mul(2) >= first;
        by_second || days.len() > 2 && is_none_dominant(&days)
    }
}

/// The names that are not the owner's, and the birth dates that were only given on their days.
pub(crate) fn foreign_to(owner: &User, names: &[Given], dates: &[Given]) -> BTreeSet<ValueId> {
    let names = names.iter().filter(|name| !owner.names.contains(&name.value));
    let days: BTreeSet<Day> = names.clone().flat_map(|name| &name.days).copied().collect();
    let dates = dates.iter().filter(|date| date.days.is_subset(&days));
    names.chain(dates).map(|given| ValueId::of(&given.value)).collect()
}
