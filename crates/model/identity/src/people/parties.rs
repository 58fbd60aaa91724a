//! The parties of a login: the people whose contacts were given with it.
//!
//! - Messages with one name, birth date or mailbox are about one party, so a corrected name makes
//!   no second one.
//! - Households share phones and cards. These join no parties with different names or birth dates.

use std::collections::{BTreeMap, BTreeSet};

use crate::model::{Day, IdentifierId, KeyId, Moment, Rules};
use crate::store::bonds::End;

/// A person as the messages of one login describe them.
#[derive(Clone, Default)]
pub(super) struct Party<'a> {
    pub(super) names: BTreeSet<&'a str>,
    pub(super) birth_dates: BTreeSet<&'a str>,
    /// The mailboxes, phones and cards.
    pub(super) contacts: BTreeSet<End>,
    /// The mailboxes with their matching keys.
    pub(super) mailboxes: BTreeMap<KeyId, String>,
    pub(super) days: BTreeSet<Day>,
    /// The days on which a mailbox was given without any name.
    pub(super) unnamed_days: BTreeSet<Day>,
    /// The devices and browsers on which a mailbox was given.
    pub(super) devices: BTreeSet<IdentifierId>,
    /// The latest message that gave the login one of its contacts.
    pub(super) identified_at: Option<Moment>,
}

impl Party<'_> {
    /// Whether two parties that were not joined are known to be two people.
    pub(super) fn contradicts(&self, other: &Self, rules: &Rules) -> bool {
        self.has_other_traits(other)
            || self.is_addressed_unlike(other, rules)
            || other.is_addressed_unlike(self, rules)
    }

    fn has_other_traits(&self, other: &Self) -> bool {
        !self.names.is_empty() && !other.names.is_empty()
            || !self.birth_dates.is_empty() && !other.birth_dates.is_empty()
    }

    fn is_addressed_unlike(&self, other: &Self, rules: &Rules) -> bool {
        let is_other = |address: &String| {
            other.names.iter().all(|name| rules.names.is_mailbox_of_another(name, address))
        };
        !other.names.is_empty() && self.mailboxes.values().any(is_other)
    }

    fn is_addressed_like(&self, other: &Self, rules: &Rules) -> bool {
        let is_named = |address: &String| {
            other.names.iter().any(|name| rules.names.is_in_mailbox(name, address))
        };
        self.names.is_empty() && self.mailboxes.values().any(is_named)
    }

    fn absorb(&mut self, other: Self) {
        self.names.extend(other.names);
        self.birth_dates.extend(other.birth_dates);
        self.contacts.extend(other.contacts);
        self.mailboxes.extend(other.mailboxes);
        self.days.extend(other.days);
        self.unnamed_days.extend(other.unnamed_days);
        self.devices.extend(other.devices);
        self.identified_at = self.identified_at.max(other.identified_at);
    }
}

/// Joins the parties of single messages, which must be in a canonical order.
pub(super) fn joined<'a>(parties: Vec<Party<'a>>, rules: &Rules) -> Vec<Party<'a>> {
    // Equal values come first: they are cheap to compare, and leave few parties.
    let parties = join(parties, |a, b| {
        !a.names.is_disjoint(&b.names)
            || !a.birth_dates.is_disjoint(&b.birth_dates)
            || a.mailboxes.keys().any(|mailbox| b.mailboxes.contains_key(mailbox))
    });
    let parties = join(parties, |a, b| {
        a.names.iter().any(|a| b.names.iter().any(|b| rules.is_like(a, b)))
            || a.is_addressed_like(b, rules)
            || b.is_addressed_like(a, rules)
    });
    join(parties, |a, b| !a.contacts.is_disjoint(&b.contacts) && !a.has_other_traits(b))
}

fn join<'a>(
    parties: Vec<Party<'a>>,
    is_one: impl Fn(&Party<'a>, &Party<'a>) -> bool,
) -> Vec<Party<'a>> {
    let mut joined: Vec<Party<'a>> = Vec::new();
    for mut party in parties {
        while let Some(at) = joined.iter().position(|known| is_one(known, &party)) {
            let mut known = joined.remove(at);
            known.absorb(party);
            party = known;
        }
        joined.push(party);
    }
    joined
}
