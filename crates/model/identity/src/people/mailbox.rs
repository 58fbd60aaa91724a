//! The class of a mailbox that was seen with several logins or names: one person's, a couple's, or
//! an office's.
//!
//! - It is a function of the links and names of the mailbox, and of the names of its logins.

use std::cmp::Reverse;
use std::collections::BTreeSet;
use std::sync::Arc;

use crate::model::{Class, Day, KeyId, LinkRow, RowKey, RowPrefix, Rules, Stage, Trust, VertexRow};
use crate::ownership::membership::{has_no_owner, sync_member_rows};
use crate::people::traits::{
    WeightedValue, has_too_many, is_none_dominant, names_and_dates, owner_name, people,
    people_despite_slips,
};
use crate::store::bonds::End;
use crate::store::graph::Graph;
use crate::worklist::{Worklist, invalidate};

/// The limit of logins that are read for one mailbox. One with more belongs to everybody.
const LOGINS_READ_MAX: u32 = 256;

/// The limit of distinct names that are compared for a login without one.
const NAMES_COMPARED_MAX: usize = 16;

/// A login that was seen with a mailbox.
struct Login {
    vertex: KeyId,
    link: Arc<LinkRow>,
    names: Vec<WeightedValue>,
    birth_dates: Vec<WeightedValue>,
    /// The last day on which the login was seen anywhere.
    last_seen: Option<Day>,
    /// Whether it was used on one day and with no other mailbox, as by a guest of a shop.
    is_guest: bool,
}

/// Computes the class of a mailbox.
pub(crate) fn classify<E>(
    graph: &mut Graph<'_, E>,
    mailbox: KeyId,
    work: &mut Worklist,
) -> Result<(), E> {
    let Some(row) = graph.shared_vertex(mailbox)? else {
        return Ok(());
    };
    if !graph.rules.is_mailbox(row.rank) {
        return Ok(());
    }
    let (names, dates) = names_and_dates(graph, mailbox, &row)?;
    let logins =
        if graph.rules.is_placeholder(&row) { Vec::new() } else { logins(graph, mailbox, &row)? };
    let guests = logins.iter().filter(|login| login.is_guest).count();
    // One login needs no comparison, so a change of it does not lead here.
    let guests = if logins.len() > 1 { u32::try_from(guests).unwrap_or(u32::MAX) } else { 0 };
    let rules = graph.rules;
    let is_shared =
        rules.is_placeholder(&row) || has_too_many(&row) || graph.safeguards(mailbox)?.is_shared();
    let known: Vec<(KeyId, Option<String>)> =
        logins.iter().map(|login| (login.vertex, main_name(&login.names))).collect();
    // With several birth dates, similar names are those of relatives.
    let count = if dates.len() > 1 { people } else { people_despite_slips };
    let has_several = match count(&names, rules)[..] {
        [] | [_] => false,
        [_, _, ..] if is_organisation(graph, &row)? => true,
        ref people => are_several(people, rules),
    };
    let class = if is_shared || has_several {
        Class::Shared
    } else {
        by_logins(graph, &row, &names, logins)?
    };
    let owner = match owner_by_logins(&class, &known) {
        _ if names.is_empty() || class == Class::Shared => None,
        Some(owner) => Some(owner),
        // The only name is that of the owner.
        None if names.len() < 2 => None,
        None => owner_name(graph, mailbox, &row)?,
    };
    let is_foreign = |owner: &String| names.iter().any(|(name, _)| rules.is_another(owner, [name]));
    let owner = owner.filter(is_foreign);
    if row.owner_name != owner {
        if let Some(row) = graph.vertex_mut(mailbox)? {
            row.owner_name = owner;
        }
        sync_member_rows(graph, mailbox, work)?;
        work.add(Stage::STRANDS, mailbox);
    }
    if row.class != class || row.guests != guests {
        let state = |row: &VertexRow| (has_no_owner(row, rules), rules.hubs(row));
        let was = state(&row);
        if let Some(row) = graph.vertex_mut(mailbox)? {
            row.class = class;
            row.guests = guests;
        }
        if graph.vertex(mailbox)?.map(state) == Some(was) {
            // Only its links to logins changed.
            work.add(Stage::PEOPLE, mailbox);
        } else {
            invalidate::eligibility_changed(graph, mailbox, work)?;
        }
    }
    Ok(())
}

/// The name with most days.
pub(crate) fn main_name(names: &[WeightedValue]) -> Option<String> {
    let main = names.iter().min_by_key(|(name, days)| (Reverse(*days), name));
    main.map(|(name, _)| name.clone())
}

/// The name of the owner according to the logins that a mailbox links to.
fn owner_by_logins(class: &Class, logins: &[(KeyId, Option<String>)]) -> Option<String> {
    let links = |login: &KeyId| match class {
        Class::Dominated { by } => login == by,
        Class::Succession { logins } => logins.contains(login),
        Class::Plain => true,
        Class::Shared | Class::Staff { .. } | Class::Proxy { .. } | Class::Excluding => false,
    };
    logins.iter().filter(|(login, _)| links(login)).find_map(|(_, name)| name.clone())
}

/// Whether the mailbox is that of an organisation, according to its address.
fn is_organisation<E>(graph: &Graph<'_, E>, row: &VertexRow) -> Result<bool, E> {
    let identifier = graph.identifier(row.canonical)?;
    Ok(identifier.is_some_and(|identifier| {
        let key = identifier.key.as_ref().unwrap_or(&identifier.canonical);
        graph.rules.is_organisation(row.rank, key)
    }))
}

/// Whether the names, by their days, are those of several people: a second name is too frequent for
/// an error, or there are so many names that none is dominant.
fn are_several(people: &[u32], rules: &Rules) -> bool {
    let [first, second, ..] = people[..] else {
        return false;
    };
    let by_second = second >= rules.name_days_min && second.saturating_mul(2) >= first;
    by_second || people.len() > 2 && is_none_dominant(people)
}

/// The logins that may link to the mailbox, the one with most days first.
fn logins<E>(graph: &mut Graph<'_, E>, mailbox: KeyId, row: &VertexRow) -> Result<Vec<Login>, E> {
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
    if row.is_isolated() || has_stopped || row.is_foreign_to_staff(mailbox.0) {
        return Ok(None);
    }
    let people = row.neighbours.iter().filter(|(rank, _)| rules.names_people(**rank));
    let people: u32 = people.map(|(_, count)| *count).sum();
    let used = graph.login(vertex)?.map(|row| row.login_use()).unwrap_or_default();
    let (names, birth_dates) = names_and_dates(graph, vertex, &row)?;
    Ok(Some(Login {
        vertex,
        link,
        names,
        birth_dates,
        last_seen: used.last_day,
        is_guest: people == 1 && used.is_single_day,
    }))
}

fn by_logins<E>(
    graph: &mut Graph<'_, E>,
    row: &VertexRow,
    names: &[WeightedValue],
    logins: Vec<Login>,
) -> Result<Class, E> {
    let rules = graph.rules;
    let is_one_login = logins.len() < 2;
    let doubtful = doubtful(&logins, names, rules);
    let (guests, regular): (Vec<Login>, Vec<Login>) =
        logins.into_iter().partition(|login| login.is_guest);
    if is_one_login || regular.len() > 1 && are_aliases(graph, &regular)? {
        return Ok(Class::Plain);
    }
    // People register again more often than they hand on a mailbox. A verified message speaks for
    // its own login only, so it cannot succeed another one.
    let is_clear = |login: &&Login| !doubtful.contains(&login.vertex);
    if row.trust() != Trust::Verified
        && regular.iter().all(|login| is_clear(&login))
        && is_succession(&regular, rules)
    {
        let mut logins: Vec<&Login> = regular.iter().collect();
        for guest in guests.iter().filter(is_clear) {
            let is_same = logins.iter().all(|login| are_one_person(login, guest, names, rules));
            if is_same {
                logins.push(guest);
            }
        }
        if logins.len() > 1 {
            let logins = logins.into_iter().map(|login| login.vertex).collect();
            return Ok(Class::Succession { logins });
        }
    }
    // A login that was used once is no rival of a regular one.
    let rivals = if regular.is_empty() { &guests } else { &regular };
    let dominance = usize::try_from(rules.mailbox_dominance).unwrap_or(usize::MAX);
    let days = |at: usize| rivals.get(at).map_or(0, |login| login.link.days.len());
    if days(0) >= days(1).saturating_mul(dominance) {
        return Ok(Class::Dominated { by: rivals[0].vertex });
    }
    Ok(Class::Shared)
}

/// The logins that could be either of two people at the mailbox: they lack the name, or the birth
/// date, by which the two differ.
fn doubtful(logins: &[Login], of_mailbox: &[WeightedValue], rules: &Rules) -> BTreeSet<KeyId> {
    if logins.len() < 2 {
        return BTreeSet::new();
    }
    let most = of_mailbox.iter().map(|(_, days)| *days).max().unwrap_or(0);
    let given = of_mailbox.iter().filter(|(_, days)| days.saturating_mul(2) >= most);
    let is_doubtful = |login: &&Login| {
        let alike = || logins.iter().filter(|other| may_be_one(login, other, rules));
        let has_two_names = || {
            let mut names: BTreeSet<String> =
                alike().filter_map(|one| main_name(&one.names)).collect();
            // Names without a login only count beside that of a login: anybody can type an address.
            if !names.is_empty() {
                names.extend(given.clone().map(|(name, _)| name.clone()));
            }
            let names = names.into_iter().take(NAMES_COMPARED_MAX).map(|name| (name, 1));
            people_despite_slips(&names.collect::<Vec<_>>(), rules).len() > 1
        };
        let has_two_dates = || {
            let dates = alike().filter_map(|one| main_name(&one.birth_dates));
            dates.collect::<BTreeSet<_>>().len() > 1
        };
        login.names.is_empty() && has_two_names() || login.birth_dates.is_empty() && has_two_dates()
    };
    logins.iter().filter(is_doubtful).map(|login| login.vertex).collect()
}

/// Whether neither the names nor the birth dates of two logins contradict each other.
fn may_be_one(a: &Login, b: &Login, rules: &Rules) -> bool {
    let is_of_b = |(date, _): &WeightedValue| b.birth_dates.iter().any(|(other, _)| date == other);
    (a.birth_dates.is_empty() || b.birth_dates.is_empty() || a.birth_dates.iter().any(is_of_b))
        && have_one_name(&a.names, &b.names, rules)
}

/// Whether a server sent aliases that make all of them one person.
fn are_aliases<E>(graph: &mut Graph<'_, E>, logins: &[Login]) -> Result<bool, E> {
    let first = &logins[0];
    let Some(rank) = graph.vertex(first.vertex)?.map(|row| row.rank) else {
        return Ok(false);
    };
    for other in &logins[1..] {
        let Some(other_rank) = graph.vertex(other.vertex)?.map(|row| row.rank) else {
            return Ok(false);
        };
        let link = graph.link((first.vertex, rank), (other.vertex, other_rank))?;
        if link.is_none_or(|link| link.aliases == 0) {
            return Ok(false);
        }
    }
    Ok(true)
}

/// Whether the logins were used one after the other, and no two successive ones have different
/// names. A login that lives on with another mailbox was not given up.
fn is_succession(logins: &[Login], rules: &Rules) -> bool {
    let mut in_time: Vec<&Login> = logins.iter().collect();
    in_time.sort_by_key(|login| (login.link.days.keys().next().copied(), login.vertex));
    in_time.windows(2).all(|pair| {
        let [before, after] = pair else { return true };
        let first = after.link.days.keys().next().copied();
        before.last_seen < first && have_one_name(&before.names, &after.names, rules)
    })
}

/// Whether the login of a guest and another one belong to one customer: they were used one after
/// the other, or under the same name.
fn are_one_person(login: &Login, guest: &Login, names: &[WeightedValue], rules: &Rules) -> bool {
    if !have_one_name(&login.names, &guest.names, rules) {
        return false;
    }
    let first = |login: &Login| login.link.days.keys().next().copied();
    let is_apart = login.last_seen < first(guest) || guest.last_seen < first(login);
    let is_named = |names: &[WeightedValue]| {
        guest.names.iter().any(|(a, _)| names.iter().any(|(b, _)| rules.is_one_name(a, b)))
    };
    is_apart || login.is_guest || is_named(&login.names) || is_named(names)
}

/// Whether the names are unknown, or one of each can belong to one person.
fn have_one_name(a: &[WeightedValue], b: &[WeightedValue], rules: &Rules) -> bool {
    let same = |(a, _): &WeightedValue| b.iter().any(|(b, _)| rules.near_name(a, b));
    a.is_empty() || b.is_empty() || a.iter().any(same)
}
