//! The logins of a mailbox: those of one customer, a dominant one, or those of several people.
//!
//! - A *guest* is a login that was used on one day and with no other mailbox. The guests of one
//!   customer count as one login, and all others count towards the cap of the mailbox.

use std::cmp::Reverse;
use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use crate::model::{
    Class, Day, Description, KeyId, LinkRow, Rank, RowKey, RowPrefix, Rules, Trust, VertexRow,
};
use crate::people::traits::{Given, Tolerance, WeightedValue, names_and_dates, people};
use crate::people::users::Users;
use crate::store::bonds::{Bonds, End};
use crate::store::graph::Graph;
use crate::worklist::neighbours::towards;

/// The limit of logins that are read for one mailbox. One with more belongs to everybody.
const LOGINS_READ_MAX: u32 = 256;

/// The limit of distinct names or descriptions that are compared. More are those of a crowd.
pub(super) const NAMES_COMPARED_MAX: usize = 16;

/// A login that was seen with a mailbox.
pub(super) struct Login {
    pub(super) vertex: KeyId,
    pub(super) rank: Rank,
    pub(super) link: Arc<LinkRow>,
    pub(super) person: Description,
    /// The name and the birth date with most days.
    main: (Option<String>, Option<String>),
    /// The last day on which the login was seen anywhere.
    last_seen: Option<Day>,
    /// Whether it was used on one day and with no other mailbox, as by a guest of a shop.
    pub(super) is_guest: bool,
    /// Whether it gave the mailbox on one day only, and another one later.
    has_moved_on: bool,
}

impl Login {
    /// Its name with most days, with the days on which it gave the mailbox.
    pub(super) fn main_name(&self) -> Option<Given> {
        Some(Given { value: self.main.0.clone()?, days: self.link.days.keys().copied().collect() })
    }

    fn first_day(&self) -> Option<Day> {
        self.link.days.keys().next().copied()
    }
}

/// The logins that may link to the mailbox, the one with most days first.
pub(super) fn logins<E>(
    graph: &mut Graph<'_, E>,
    mailbox: KeyId,
    row: &VertexRow,
) -> Result<Vec<Login>, E> {
    let mut logins = Vec::new();
    let rules = graph.rules;
    let ranks = row.neighbours.iter().filter(|(rank, _)| rules.namespace(**rank).exclusive);
    if ranks.clone().any(|(_, count)| *count > LOGINS_READ_MAX) {
        return Ok(logins);
    }
    for (rank, _) in ranks {
        let prefix = RowPrefix::LinksTowards(mailbox, *rank);
        for (key, _) in graph.scan(&prefix, None, usize::MAX)? {
            if let RowKey::Link { neighbour, .. } = key {
                logins.extend(login(graph, (mailbox, row.rank), (neighbour, *rank))?);
            }
        }
    }
    logins.sort_by_key(|login| (Reverse(login.link.days.len()), login.vertex));
    Ok(logins)
}

fn login<E>(
    graph: &mut Graph<'_, E>,
    mailbox: End,
    (vertex, rank): End,
) -> Result<Option<Login>, E> {
    let rules = graph.rules;
    let Some(row) = graph.shared_vertex(vertex)? else {
        return Ok(None);
    };
    let link = graph.link(mailbox, (vertex, rank))?.unwrap_or_default();
    let has_stopped = rules.stops(&row, mailbox.1, link.recurs());
    if row.is_isolated() || has_stopped || row.is_foreign_to_login(mailbox.0) {
        return Ok(None);
    }
    let people = row.neighbours.iter().filter(|(rank, _)| rules.names_people(**rank));
    let people: u32 = people.map(|(_, count)| *count).sum();
    let used = graph.login(vertex)?.map(|row| row.login_use()).unwrap_or_default();
    let (names, dates) = names_and_dates(graph, vertex, &row)?;
    let values = |all: Vec<WeightedValue>| all.into_iter().map(|(value, _)| value).collect();
    Ok(Some(Login {
        vertex,
        rank,
        has_moved_on: has_moved_on(graph, (vertex, &row), mailbox.1, &link)?,
        link,
        main: (main_value(&names), main_value(&dates)),
        person: Description { names: values(names), birth_dates: values(dates) },
        last_seen: used.last_day,
        is_guest: people == 1 && used.is_single_day,
    }))
}

fn has_moved_on<E>(
    graph: &Graph<'_, E>,
    (login, row): (KeyId, &VertexRow),
    mailboxes: Rank,
    link: &LinkRow,
) -> Result<bool, E> {
    // A login beyond its cap has no link of one day, so the others are few.
    if link.recurs() || row.neighbours.get(&mailboxes).is_none_or(|count| *count < 2) {
        return Ok(false);
    }
    for other in towards(graph, Bonds::Links, login, mailboxes)? {
        let is_later = |other: Arc<LinkRow>| other.days.keys().last() > link.days.keys().last();
        if graph.link((login, row.rank), other)?.is_some_and(is_later) {
            return Ok(true);
        }
    }
    Ok(false)
}

fn main_value(values: &[WeightedValue]) -> Option<String> {
    let main = values.iter().min_by_key(|(value, days)| (Reverse(*days), value));
    main.map(|(value, _)| value.clone())
}

/// The class of a mailbox by its logins alone. `typed` has the names that were given with it and
/// without a login, and a mailbox is private unless it is that of an organisation.
pub(super) fn class<E>(
    graph: &mut Graph<'_, E>,
    row: &VertexRow,
    (typed, is_private): (&[Given], bool),
    logins: &[Login],
) -> Result<Class, E> {
    let rules = graph.rules;
    let (guests, regular): (Vec<&Login>, Vec<&Login>) =
        logins.iter().partition(|login| login.is_guest);
    if logins.len() < 2 || regular.len() > 1 && are_aliases(graph, &regular)? {
        return Ok(Class::Plain);
    }
    // One stray message, with the traits that an app had kept, makes no successor and no rival.
    let is_stray = |login: &&Login| {
        let mut others = logins.iter().filter(|other| other.vertex != login.vertex);
        login.has_moved_on && !others.any(|other| other.person.corroborates(&login.person, rules))
    };
    let staying: Vec<&Login> = regular.iter().copied().filter(|login| !is_stray(login)).collect();
    let regular = if staying.is_empty() && guests.is_empty() { regular } else { staying };
    // People register again more often than they hand on a mailbox. A verified message speaks for
    // its own login only, so it cannot succeed another one.
    if row.trust() != Trust::Verified
        && let Some(comparison) = Comparison::new(logins, typed, is_private, rules)
    {
        let customer = comparison.customer(row.rank, &regular, &guests);
        if customer.len() > 1 {
            let logins = customer.into_iter().map(|login| login.vertex).collect();
            return Ok(Class::Succession { logins });
        }
    }
    // A login that was used once is no rival of a regular one.
    let rivals = if regular.is_empty() { &guests } else { &regular };
    let days = |at: usize| rivals.get(at).map_or(0, |login| login.link.days.len());
    if is_dominant(days(0), days(1), rules) {
        return Ok(Class::Dominated { by: rivals[0].vertex });
    }
    Ok(Class::Shared)
}

fn is_dominant(first: usize, rest: usize, rules: &Rules) -> bool {
    first >= rest.saturating_mul(usize::try_from(rules.mailbox_dominance).unwrap_or(usize::MAX))
}

/// Whether a server sent aliases that make all of them one person.
fn are_aliases<E>(graph: &Graph<'_, E>, logins: &[&Login]) -> Result<bool, E> {
    let first = logins[0];
    for other in &logins[1..] {
        let link = graph.link((first.vertex, first.rank), (other.vertex, other.rank))?;
        if link.is_none_or(|link| link.aliases == 0) {
            return Ok(false);
        }
    }
    Ok(true)
}

/// Compares the logins of one mailbox.
struct Comparison<'a> {
    logins: &'a [Login],
    typed: &'a [Given],
    /// Whether their names are those of one person, who may have married.
    may_marry: bool,
    /// The distinct descriptions of the logins, each with those that it does not contradict. Names
    /// are costly to compare, and many guests have few of them.
    alike: BTreeMap<&'a Description, BTreeSet<&'a Description>>,
    rules: &'a Rules,
}

impl<'a> Comparison<'a> {
    /// `None` if the logins have too many descriptions for one customer and some errors.
    fn new(
        logins: &'a [Login],
        typed: &'a [Given],
        is_private: bool,
        rules: &'a Rules,
    ) -> Option<Self> {
        let people: BTreeSet<&Description> = logins.iter().map(|login| &login.person).collect();
        if people.len() > NAMES_COMPARED_MAX {
            return None;
        }
        let mut days: BTreeMap<String, BTreeSet<Day>> = BTreeMap::new();
        for name in logins.iter().filter_map(Login::main_name) {
            days.entry(name.value).or_default().extend(name.days);
        }
        let names: Vec<Given> =
            days.into_iter().map(|(value, days)| Given { value, days }).collect();
        let may_marry = is_private
            && Users::of(&names, Tolerance::Slips, rules).despite_marriage(rules).count() == 1;
        let are_alike = |a: &Description, b: &Description| match may_marry {
            _ if a == b => true,
            true => a.contradiction_despite_marriage(b, rules).is_none(),
            false => a.contradiction(b, rules).is_none(),
        };
        let alike = |a| people.iter().copied().filter(|b| are_alike(a, b)).collect();
        let alike = people.iter().map(|person| (*person, alike(*person))).collect();
        Some(Self { logins, typed, may_marry, alike, rules })
    }

    /// The logins of the one customer who has the mailbox. Empty if there is none.
    fn customer(
        &self,
        mailbox: Rank,
        regular: &[&'a Login],
        guests: &[&'a Login],
    ) -> Vec<&'a Login> {
        let clear: BTreeSet<&Description> =
            self.alike.keys().copied().filter(|person| !self.is_doubtful(person)).collect();
        let is_clear = |login: &&&Login| clear.contains(&login.person);
        if !regular.iter().all(|login| is_clear(&login)) || !self.is_succession(regular) {
            return Vec::new();
        }
        let mut customers = vec![regular.to_vec()];
        for guest in guests.iter().filter(is_clear) {
            let is_theirs = |logins: &&mut Vec<&Login>| {
                logins.iter().all(|login| self.are_one_person(login, guest))
            };
            match customers.iter_mut().find(is_theirs) {
                Some(logins) => logins.push(guest),
                None => customers.push(vec![guest]),
            }
        }
        if regular.is_empty() {
            customers.sort_by_key(|logins| Reverse(logins.len()));
        }
        let customer = customers.swap_remove(0);
        // Guests of several people share the mailbox, unless most of them are one person's.
        let others = guests.len().saturating_sub(customer.len());
        let has_rivals = regular.is_empty() && !is_dominant(customer.len(), others, self.rules);
        if has_rivals || self.are_too_many(mailbox, &customer) {
            regular.to_vec()
        } else {
            customer
        }
    }

    /// Whether one person has fewer guest orders. Without a first name, nothing says that they are
    /// one person's: the cap of the mailbox then holds for each day, and the limit of a profile for
    /// all days. With one, that limit holds for each day.
    fn are_too_many(&self, mailbox: Rank, logins: &[&Login]) -> bool {
        let mut counts: BTreeMap<(Rank, bool, Option<Day>), u32> = BTreeMap::new();
        for guest in logins.iter().filter(|login| login.is_guest) {
            let is_named = guest.person.first_names().next().is_some();
            *counts.entry((guest.rank, is_named, guest.first_day())).or_default() += 1;
            *counts.entry((guest.rank, is_named, None)).or_default() += 1;
        }
        counts.into_iter().any(|((rank, is_named, day), count)| match (is_named, day) {
            (true, None) => false,
            (false, Some(_)) => count > self.rules.cap(mailbox, rank),
            (true, Some(_)) | (false, None) => count > self.rules.namespace(rank).per_profile_max,
        })
    }

    /// Whether a login could be either of two people at the mailbox: it lacks the part of the name,
    /// or the birth date, by which the two differ.
    fn is_doubtful(&self, person: &Description) -> bool {
        let alike =
            || self.logins.iter().filter(|other| self.alike[person].contains(&other.person));
        let has_two_names = || {
            let mut names: BTreeSet<&String> = alike().flat_map(|one| &one.main.0).collect();
            // Names without a login only count beside that of a login: anybody can type an address.
            if !names.is_empty() && person.names.is_empty() {
                let most = self.typed.iter().map(|name| name.days.len()).max().unwrap_or(0);
                let supported = self.typed.iter().filter(|name| name.days.len() * 2 >= most);
                names.extend(supported.map(|name| &name.value));
            } else if self.may_marry {
                return false;
            }
            let names = names.into_iter().take(NAMES_COMPARED_MAX).map(|name| (name.clone(), 1));
            people(&names.collect::<Vec<_>>(), self.rules).len() > 1
        };
        let has_two_dates =
            || alike().flat_map(|other| &other.main.1).collect::<BTreeSet<_>>().len() > 1;
        !person.has_full_name() && has_two_names()
            || person.birth_dates.is_empty() && has_two_dates()
    }

    /// Whether neither the names nor the birth dates of two logins contradict each other.
    fn may_be_one(&self, a: &Login, b: &Login) -> bool {
        self.alike[&a.person].contains(&b.person)
    }

    /// Whether the logins were used one after the other, and no two successive ones have different
    /// names. A login that lives on with another mailbox was not given up.
    fn is_succession(&self, logins: &[&Login]) -> bool {
        let mut in_time = logins.to_vec();
        in_time.sort_by_key(|login| (login.first_day(), login.vertex));
        in_time.array_windows().all(|[before, after]| {
            before.last_seen < after.first_day() && self.may_be_one(before, after)
        })
    }

    /// Whether the login of a guest and another one belong to one customer: they were used one
    /// after the other, or under the same name.
    fn are_one_person(&self, login: &Login, guest: &Login) -> bool {
        let is_apart = login.last_seen < guest.first_day() || guest.last_seen < login.first_day();
        let typed = self.typed.iter().map(|name| &name.value);
        let is_theirs =
            |name: &String| guest.person.names.iter().any(|own| self.rules.is_one_name(own, name));
        self.may_be_one(login, guest)
            && (is_apart || login.is_guest || login.person.names.iter().chain(typed).any(is_theirs))
    }
}
