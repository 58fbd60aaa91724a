//! Components: groups of vertices that grow into profiles, with the names and dates of the person.
//!
//! - Whether two components are compatible depends only on the two and on the link between them.

use std::collections::BTreeSet;

use crate::model::{Class, KeyId, Rank, Reason, Rules, Trust};
use crate::names::{PersonName, Slip};
use crate::people::region::Vertex;
use crate::people::traits::WeightedValue;

/// A value of a vertex with its number of distinct days.
type Weighted<'a> = (&'a str, u32);

/// A group of vertices that links have joined so far.
pub(crate) struct Component<'a> {
    pub(crate) members: Vec<usize>,
    /// The number of vertices per rank. Vendor ids have no limit of their own.
    ranks: Vec<u32>,
    /// The vertices of exclusive namespaces, of which a person has one.
    exclusive: BTreeSet<KeyId>,
    /// Its mailboxes, and those that its logins have replaced.
    mailboxes: Vec<KeyId>,
    replaced: Vec<KeyId>,
    /// The names with a first name, and those with a last name.
    first_names: Vec<Weighted<'a>>,
    last_names: Vec<Weighted<'a>>,
    birth_dates: Vec<Weighted<'a>>,
    /// The names and dates of vertices that name people. Those of shared assets are not evidence
    /// here.
    own_first_names: Vec<Weighted<'a>>,
    own_birth_dates: Vec<Weighted<'a>>,
    is_customer: bool,
    /// Whether a server mentioned any of its vertices.
    is_stated: bool,
    /// The addresses of its mailboxes, which often contain a name.
    addresses: Vec<&'a str>,
}

impl<'a> Component<'a> {
    pub(crate) fn of(index: usize, vertex: &'a Vertex, rules: &Rules) -> Self {
        let mut ranks = vec![0; rules.namespaces.len()];
        if !rules.is_vendor_id(vertex.row.rank) {
            ranks[usize::from(vertex.row.rank.0)] = 1;
        }
        let is_customer = rules.names_people(vertex.row.rank);
        let is_exclusive = rules.namespace(vertex.row.rank).exclusive;
        let all = |values: &'a [WeightedValue]| -> Vec<Weighted<'a>> {
            values.iter().map(|(value, days)| (value.as_str(), *days)).collect()
        };
        let with = |has_part: fn(&str) -> bool| {
            let mut names = all(&vertex.first_names);
            names.retain(|(name, _)| has_part(name));
            names
        };
        let (first_names, birth_dates) = (with(PersonName::has_first), all(&vertex.birth_dates));
        let own = |values: &[Weighted<'a>]| if is_customer { values.to_vec() } else { Vec::new() };
        Self {
            members: vec![index],
            ranks,
            exclusive: is_exclusive.then_some(vertex.id).into_iter().collect(),
            mailboxes: rules.is_mailbox(vertex.row.rank).then_some(vertex.id).into_iter().collect(),
            replaced: vertex.row.replaced.iter().copied().collect(),
            own_first_names: own(&first_names),
            own_birth_dates: own(&birth_dates),
            first_names,
            last_names: with(PersonName::has_last),
            birth_dates,
            is_customer,
            is_stated: vertex.row.trust() == Trust::Server,
            addresses: vertex
                .key
                .contains('@')
                .then_some(vertex.key.as_str())
                .into_iter()
                .collect(),
        }
    }

    /// Adds the other component.
    pub(crate) fn absorb(&mut self, other: Self) {
        self.members.extend(other.members);
        for (count, more) in self.ranks.iter_mut().zip(other.ranks) {
            *count += more;
        }
        self.exclusive.extend(other.exclusive);
        self.mailboxes.extend(other.mailboxes);
        self.replaced.extend(other.replaced);
        add(&mut self.first_names, other.first_names);
        add(&mut self.last_names, other.last_names);
        add(&mut self.birth_dates, other.birth_dates);
        add(&mut self.own_first_names, other.own_first_names);
        add(&mut self.own_birth_dates, other.own_birth_dates);
        self.is_customer |= other.is_customer;
        self.is_stated |= other.is_stated;
        self.addresses.extend(other.addresses);
    }

    /// The first predicate that refuses to merge the two components, if any does.
    pub(crate) fn refuses(
        &self,
        other: &Self,
        link: &MergeAttempt<'_>,
        rules: &Rules,
    ) -> Option<Reason> {
        if self.is_stated && other.is_stated && !link.is_stated() {
            return Some(Reason::PublicSource);
        }
        let is_succession = link.is_succession(&self.exclusive, &other.exclusive);
        if !(link.is_alias || is_succession)
            && let Some(rank) = self.exclusive_with(other, rules)
        {
            return Some(Reason::Exclusive(rank));
        }
        if let Some(reason) = self.contradiction(other, link, rules) {
            return Some(reason);
        }
        if !link.is_alias && (self.has_replaced(other) || other.has_replaced(self)) {
            return Some(Reason::Replaced);
        }
        if link.is_shared
            && self.is_customer
            && other.is_customer
            && !self.is_corroborated_by(other, rules)
            && !link.is_typo(rules)
        {
            return Some(Reason::Uncorroborated);
        }
        for (rank, (rule, (a, b))) in
            rules.namespaces.iter().zip(self.ranks.iter().zip(&other.ranks)).enumerate()
        {
            let is_limited = !(rule.exclusive && is_succession);
            if is_limited && a + b > rule.per_profile_max && *a > 0 && *b > 0 {
                return Some(Reason::NamespaceLimit(rank_of(rank), rule.per_profile_max));
            }
        }
        let vertices = u32::try_from(self.members.len() + other.members.len()).unwrap_or(u32::MAX);
        (vertices > rules.profile_vertices_max).then_some(Reason::Size(rules.profile_vertices_max))
    }

    /// The names or birth dates that make two people of the components.
    fn contradiction(
        &self,
        other: &Self,
        link: &MergeAttempt<'_>,
        rules: &Rules,
    ) -> Option<Reason> {
        // Twins share a phone and a birth date, so over an asset only a clear typing error is one.
        let same_name = |a: &str, b: &str| match link.is_shared {
            true => rules.same_name(a, b) || rules.slip(a, b) == Some(Slip::Clear),
            false => rules.near_name(a, b),
        };
        if let Some((a, b)) = disagree(&self.first_names, &other.first_names, same_name) {
            return Some(Reason::FirstNames(a, b));
        }
        if let Some((a, b)) = disagree(&self.birth_dates, &other.birth_dates, |a, b| a == b) {
            return Some(Reason::BirthDates(a, b));
        }
        // A marriage needs a proof: an alias, a birth date, or a first name and a link that does
        // not run over an asset. A former name counts, however seldom it was given.
        let both = |has: fn(&Self) -> bool| has(self) && has(other);
        let may_have_married = link.is_alias
            || both(|one| !one.birth_dates.is_empty())
            || !link.is_shared && both(|one| !one.first_names.is_empty());
        let differs = |(a, _): &Weighted<'_>| {
            other.last_names.iter().all(|(b, _)| rules.names.have_two_last_names(a, b))
        };
        if may_have_married || !self.last_names.iter().all(differs) {
            return None;
        }
        Some(Reason::LastNames(best(&self.last_names)?, best(&other.last_names)?))
    }

    fn has_replaced(&self, other: &Self) -> bool {
        self.replaced.iter().any(|mailbox| other.mailboxes.contains(mailbox))
    }

    /// An exclusive namespace in which both components have a value.
    fn exclusive_with(&self, other: &Self, rules: &Rules) -> Option<Rank> {
        let mut ranks = rules.namespaces.iter().zip(self.ranks.iter().zip(&other.ranks));
        ranks.position(|(rule, (a, b))| rule.exclusive && *a > 0 && *b > 0).map(rank_of)
    }

    /// Whether the vertices that name people agree on the one first name or on a birth date.
    fn is_corroborated_by(&self, other: &Self, rules: &Rules) -> bool {
        let same = |a: &str, b: &str| rules.is_one_name(a, b);
        let is_one = |names: &[Weighted<'_>]| {
            let mut names = supported(names).map(|(name, _)| name);
            names.next().is_some_and(|first| names.all(|name| same(first, name)))
        };
        // A component with two names would agree with almost any other.
        is_one(&self.own_first_names)
            && is_one(&other.own_first_names)
            && agree(&self.own_first_names, &other.own_first_names, same)
            && !self.is_addressed_unlike(other, rules)
            && !other.is_addressed_unlike(self, rules)
            || agree(&self.own_birth_dates, &other.own_birth_dates, |a, b| a == b)
            || self.is_named_by(other, rules)
            || other.is_named_by(self, rules)
    }

    /// Whether it has no name, and an address that contains the name of the other component.
    fn is_named_by(&self, other: &Self, rules: &Rules) -> bool {
        let is_named = |address: &&str| {
            supported(&other.own_first_names)
                .any(|(name, _)| rules.names.is_in_mailbox(name, address))
        };
        self.own_first_names.is_empty() && self.addresses.iter().any(is_named)
    }

    /// Whether it has only addresses with another first name than that of the other
    /// component. A daughter orders under the name of her mother, and gives her own address.
    fn is_addressed_unlike(&self, other: &Self, rules: &Rules) -> bool {
        let is_other = |address: &&str| {
            let mut names = supported(&other.own_first_names);
            names.all(|(name, _)| rules.names.is_mailbox_of_another(name, address))
        };
        !self.addresses.is_empty() && self.addresses.iter().all(is_other)
    }

    /// Whether its traits cannot separate any two parts of it.
    pub(crate) fn is_consistent(&self) -> bool {
        [&self.first_names, &self.last_names, &self.birth_dates]
            .iter()
            .all(|values| values.len() <= 1)
    }
}

/// A link whose two components may merge.
pub(crate) struct MergeAttempt<'a> {
    /// Whether it is an alias from a server key.
    pub(crate) is_alias: bool,
    /// Whether it runs over an asset, which people share and hand on.
    pub(crate) is_shared: bool,
    /// The number of phones and cards that both vertices were seen with.
    pub(crate) shared_assets: u32,
    /// The two vertices that it connects.
    pub(crate) ends: (&'a Vertex, &'a Vertex),
}

impl MergeAttempt<'_> {
    /// Whether servers mentioned both vertices. Then only their evidence can link the two.
    fn is_stated(&self) -> bool {
        [self.ends.0, self.ends.1].iter().all(|end| end.row.trust() == Trust::Server)
    }

    /// Whether one end is a mailbox that all these logins used one after the other.
    fn is_succession(&self, a: &BTreeSet<KeyId>, b: &BTreeSet<KeyId>) -> bool {
        [self.ends.0, self.ends.1].iter().any(|end| {
            matches!(&end.row.class, Class::Succession { logins }
                if a.is_subset(logins) && b.is_subset(logins))
        })
    }

    /// Whether one end is a mailbox that looks like a typing error of the other, and was seen with
    /// no other person, phone or card than that one, and with each of them on one day.
    fn is_typo(&self, rules: &Rules) -> bool {
        let (a, b) = self.ends;
        let is_mailbox = |vertex: &Vertex| vertex.key.contains('@');
        let is_slip = |vertex: &Vertex| {
            let describes = |(rank, _): &(&Rank, &u32)| rules.namespace(**rank).describes;
            let described = vertex.row.neighbours.iter().filter(describes);
            described.map(|(_, count)| *count).sum::<u32>() <= self.shared_assets
                && !vertex.row.recurring.iter().any(|recurring| describes(&recurring))
        };
        a.row.rank == b.row.rank
            && is_mailbox(a)
            && is_mailbox(b)
            && (is_slip(a) || is_slip(b))
            && rules.names.is_misspelled(&a.key, &b.key, rules.typo_edits_max)
    }
}

fn rank_of(index: usize) -> Rank {
    Rank(u8::try_from(index).unwrap_or(u8::MAX))
}

fn add<'a>(values: &mut Vec<Weighted<'a>>, more: Vec<Weighted<'a>>) {
    for (value, days) in more {
        match values.binary_search_by(|(known, _)| known.cmp(&value)) {
            Ok(at) => values[at].1 += days,
            Err(at) => values.insert(at, (value, days)),
        }
    }
}

/// The supported values: those with at least half the days of the most frequent one. The others
/// count as typing errors.
fn supported<'a>(values: &[Weighted<'a>]) -> impl Iterator<Item = Weighted<'a>> {
    let top = values.iter().map(|(_, days)| *days).max().unwrap_or(0);
    values.iter().filter(move |(_, days)| days.saturating_mul(2) >= top).copied()
}

fn agree(a: &[Weighted<'_>], b: &[Weighted<'_>], same: impl Fn(&str, &str) -> bool) -> bool {
    supported(a).any(|(value, _)| supported(b).any(|(other, _)| same(value, other)))
}

/// The most frequent value of each, if both have values and no supported one is equal.
fn disagree(
    a: &[Weighted<'_>],
    b: &[Weighted<'_>],
    same: impl Fn(&str, &str) -> bool,
) -> Option<(String, String)> {
    if a.is_empty() || b.is_empty() || agree(a, b, same) {
        return None;
    }
    Some((best(a)?, best(b)?))
}

fn best(values: &[Weighted<'_>]) -> Option<String> {
    // Of equally frequent values the smallest, so that every replica gives the same reason.
    values.iter().rev().max_by_key(|(_, days)| *days).map(|(value, _)| (*value).to_owned())
}
