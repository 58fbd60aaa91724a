//! Logins that act for others: a customer who books for the family, an agent with few callers.
//!
//! ```text
//! evidence of the login ─► parties ─┬► none contradict ──────► plain
//!                                   ├► one holds the login ──► proxy: the others are foreign
//!                                   └► no one holds it  ──────► staff
//! ```
//!
//! - Days only choose the holder. They never make a plain login another class, so a new day of an
//!   ordinary customer needs no task.
//! - The evidence is only read if the names, dates or addresses of the login suggest two people.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use crate::model::{Class, Day, Evidence, IdentifierId, KeyId, Rules, Stage, ValueId, VertexRow};
use crate::names::PersonName;
use crate::people::login_evidence::{EVIDENCE_READ_MAX, evidence_of};
use crate::people::parties::{Party, joined};
use crate::people::replaced;
use crate::people::traits::{has_too_many, names_and_dates};
use crate::store::bonds::{Bonds, End};
use crate::store::graph::Graph;
use crate::worklist::Worklist;
use crate::worklist::neighbours::towards;

/// The limit of named people for whom a customer acts, including the customer.
const HOUSEHOLD_MAX: usize = 5;

/// The limit of a login's mailboxes in one namespace that are searched for names.
const ADDRESSES_READ_MAX: u32 = 8;

/// The limit of contacts in one namespace. The caps deal with a login that has more, so that a
/// clerk's evidence is not read again for each customer.
const CONTACTS_MAX: u32 = 32;

/// Whether a login has a name or birth date, and several contacts in one namespace. With several
/// names or dates, any two contacts are enough.
fn may_act_for_others(row: &VertexRow, rules: &Rules) -> bool {
    let kinds = row.neighbours.keys().filter(|rank| rules.is_contact(**rank)).count();
    let most = contacts(row, rules);
    let has_two = most > 1 || kinds > 1 && row.traits > 1;
    row.traits > 0 && !has_too_many(row) && has_two && most <= CONTACTS_MAX
}

/// Whether a login may have replaced an address, now or before.
fn may_replace(row: &VertexRow, rules: &Rules) -> bool {
    !row.replaced.is_empty() || replaced::is_possible(row, rules)
}

/// The highest number of contacts in one namespace.
fn contacts(row: &VertexRow, rules: &Rules) -> u32 {
    let contacts = row.neighbours.iter().filter(|(rank, _)| rules.is_contact(**rank));
    contacts.map(|(_, count)| *count).max().unwrap_or(0)
}

/// Enqueues the logins of changed evidence whose class can depend on it.
pub(crate) fn evidence_changed<E>(
    graph: &mut Graph<'_, E>,
    vertices: &[End],
    (old, new): (Option<&Evidence>, Option<&Evidence>),
    work: &mut Worklist,
) -> Result<(), E> {
    let rules = graph.rules;
    let both = old.zip(new);
    // The days of a login alone say nothing here.
    if both.is_some() && vertices.len() == 1 {
        return Ok(());
    }
    let has_same_traits = both.is_some_and(|(old, new)| {
        old.first_names.keys().eq(new.first_names.keys())
            && old.birth_dates.keys().eq(new.birth_dates.keys())
    });
    let has_contact = vertices.iter().any(|(_, rank)| rules.is_contact(*rank));
    for (login, _) in vertices.iter().filter(|(_, rank)| rules.namespace(*rank).exclusive) {
        let Some(row) = graph.vertex(*login)? else { continue };
        // Any strand can displace another one from the evidence that is read.
        let changes_parties =
            !has_same_traits && (has_contact || row.references > EVIDENCE_READ_MAX.into());
        let has_class = row.class != Class::Plain;
        let lost_traits = old.is_some() && !has_same_traits;
        if may_act_for_others(row, rules) && (changes_parties || has_class)
            || has_class && lost_traits
            || may_replace(row, rules) && (has_contact || row.references > EVIDENCE_READ_MAX.into())
        {
            work.add(Stage::STAFF, *login);
        }
    }
    Ok(())
}

/// Enqueues a login that gained or lost a contact, or a rival for a mailbox.
pub(crate) fn contacts_changed<E>(
    graph: &mut Graph<'_, E>,
    login: KeyId,
    work: &mut Worklist,
) -> Result<(), E> {
    let rules = graph.rules;
    let may_change = |row: &VertexRow| {
        may_act_for_others(row, rules)
            || may_replace(row, rules)
            || row.class != Class::Plain
                && row.traits > 0
                && contacts(row, rules) <= CONTACTS_MAX + 1
    };
    if graph.vertex(login)?.is_some_and(may_change) {
        work.add(Stage::STAFF, login);
    }
    Ok(())
}

/// The class of a login that was given the contacts of several people. `row` must show all its
/// names. With `is_unnamed`, none of them has most days.
pub(super) fn class<E>(
    graph: &mut Graph<'_, E>,
    login: KeyId,
    row: &VertexRow,
    is_unnamed: bool,
) -> Result<Option<Class>, E> {
    let rules = graph.rules;
    if !may_act_for_others(row, rules) || !suggests_two_people(graph, login, row)? {
        return Ok(None);
    }
    let evidence = evidence_of(graph, login, row)?;
    let Usage { parties, visits, is_used_alone } = Usage::of(graph, &evidence);
    let mut pairs = parties.iter().enumerate();
    if !pairs.any(|(at, a)| parties[..at].iter().any(|b| a.contradicts(b, rules))) {
        return Ok(None);
    }
    let visited = signs_of_holder(&parties, &visits);
    let holder = match majority(&visited) {
        _ if parties.iter().filter(|party| !party.names.is_empty()).count() > HOUSEHOLD_MAX => None,
        Some(at) if !is_unnamed || visited[at] > 1 => Some(at),
        _ => {
            let has_account = have_accounts(graph, (login, row.rank), &parties)?;
            let by_days = holder_by_days(&parties).filter(|at| !is_unnamed && !has_account[*at]);
            by_days.or_else(|| holder_of_two(&parties, &has_account, is_used_alone))
        }
    };
    Ok(Some(match holder {
        Some(holder) => held_by(holder, parties, rules),
        None => Class::Staff { own: BTreeSet::new() },
    }))
}

/// Whether a login has two names, two birth dates, or an address with another name.
fn suggests_two_people<E>(
    graph: &mut Graph<'_, E>,
    login: KeyId,
    row: &VertexRow,
) -> Result<bool, E> {
    let rules = graph.rules;
    let (names, dates) = names_and_dates(graph, login, row)?;
    let has_rival = |a: &str| names.iter().any(|(b, _)| !rules.is_like(a, b));
    if dates.len() > 1 || names.iter().any(|(name, _)| has_rival(name)) {
        return Ok(true);
    }
    for (rank, count) in &row.neighbours {
        if !rules.is_mailbox(*rank) || *count > ADDRESSES_READ_MAX {
            continue;
        }
        for (mailbox, _) in towards(graph, Bonds::Links, login, *rank)? {
            let Some(id) = graph.vertex(mailbox)?.map(|row| row.canonical) else { continue };
            let Some(identifier) = graph.identifier(mailbox, id)? else { continue };
            let address = identifier.key_value();
            if names.iter().any(|(name, _)| rules.names.is_mailbox_of_another(name, address)) {
                return Ok(true);
            }
        }
    }
    Ok(false)
}

/// The days on which a login was used without any contact, by device or browser.
type Visits = BTreeMap<IdentifierId, BTreeSet<Day>>;

/// The use of a login according to its evidence.
#[derive(Default)]
struct Usage<'a> {
    parties: Vec<Party<'a>>,

    visits: Visits,
    /// Whether any of its messages has no contact.
    is_used_alone: bool,
}

impl<'a> Usage<'a> {
    fn of<E>(graph: &Graph<'_, E>, evidence: &'a [Arc<Evidence>]) -> Self {
        let rules = graph.rules;
        let mut usage = Self::default();
        for evidence in evidence {
            let mut party = Party::default();
            for contact in evidence.identifiers.iter().filter(|one| rules.is_contact(one.rank)) {
                let key = graph.key_of(contact);
                if !rules.is_blocked(contact.rank, &key.value) {
                    party.contacts.insert((key.vertex, contact.rank));
                    party.mailboxes.extend(
                        rules.is_mailbox(contact.rank).then(|| (key.vertex, key.value.clone())),
                    );
                }
            }
            let devices = evidence.identifiers.iter().filter(|one| rules.is_device(one.rank));
            // A last name alone is that of the whole family.
            let names = evidence.first_names.iter().filter(|(name, _)| PersonName::has_first(name));
            party.identified_at = evidence.identified_at;
            if !party.mailboxes.is_empty() {
                party.devices.extend(devices.clone().map(|device| device.id));
                let is_unnamed =
                    |day: &&Day| !evidence.first_names.values().any(|days| days.contains(day));
                party.unnamed_days.extend(evidence.days.iter().filter(is_unnamed));
            }
            if party.contacts.is_empty() {
                usage.is_used_alone = true;
                for device in devices {
                    usage.visits.entry(device.id).or_default().extend(&evidence.days);
                }
            } else if names.clone().count() > 1 {
                usage.parties.extend(names.map(|(name, days)| Party {
                    names: [name.as_str()].into(),
                    days: days.clone(),
                    ..party.clone()
                }));
            } else {
                party.names.extend(names.map(|(name, _)| name.as_str()));
                party.birth_dates.extend(evidence.birth_dates.keys().map(String::as_str));
                party.days.clone_from(&evidence.days);
                usage.parties.push(party);
            }
        }
        Self { parties: joined(usage.parties, rules), ..usage }
    }
}

/// The days on which each party looks like the holder.
///
/// A page sends the address of the account when its holder signs in. It needs no name, and the
/// browser stays signed in on later days. Without these signs, any day of a visit counts.
fn signs_of_holder(parties: &[Party<'_>], visits: &Visits) -> Vec<usize> {
    let visited: BTreeSet<Day> = visits.values().flatten().copied().collect();
    let given: BTreeSet<Day> = parties.iter().flat_map(|party| &party.days).copied().collect();
    let is_of_one = |device: &&IdentifierId| {
        parties.iter().filter(|party| party.devices.contains(device)).count() == 1
    };
    let signs = parties.iter().map(|party| {
        let own = party.devices.iter().filter(is_of_one).filter_map(|device| visits.get(device));
        let stayed: BTreeSet<&Day> = own.flat_map(|days| days.difference(&given)).collect();
        party.unnamed_days.intersection(&visited).count() + stayed.len()
    });
    let signs: Vec<usize> = signs.collect();
    if majority(&signs).is_some() {
        return signs;
    }
    parties.iter().map(|party| party.days.intersection(&visited).count()).collect()
}

/// For each party, whether other logins use all of its mailboxes.
fn have_accounts<E>(
    graph: &mut Graph<'_, E>,
    login: End,
    parties: &[Party<'_>],
) -> Result<Vec<bool>, E> {
    let rules = graph.rules;
    let mut has_account = Vec::new();
    for party in parties {
        let mut is_elsewhere = !party.mailboxes.is_empty();
        for mailbox in party.contacts.iter().filter(|(_, rank)| rules.is_mailbox(*rank)) {
            is_elsewhere &= graph.vertex(mailbox.0)?.is_some_and(|row| rules.logins(row) > 1)
                && graph.link(login, *mailbox)?.is_some();
        }
        has_account.push(is_elsewhere);
    }
    Ok(has_account)
}

/// The party with most days among those who can have opened the account: they have a mailbox, if
/// any party has. Or else the only one with a name.
fn holder_by_days(parties: &[Party<'_>]) -> Option<usize> {
    let needs_mailbox = parties.iter().any(|party| !party.mailboxes.is_empty());
    let days = |party: &Party<'_>| match needs_mailbox && party.mailboxes.is_empty() {
        true => 0,
        false => party.days.len(),
    };
    let named: Vec<usize> = parties.iter().map(|party| party.names.len().min(1)).collect();
    majority(&parties.iter().map(days).collect::<Vec<_>>()).or_else(|| majority(&named))
}

/// The holder of a login that was identified as two people: the later one, as in its traits, unless
/// that one has an account elsewhere. An agent with two callers has them on different days, and no
/// messages of their own.
fn holder_of_two(
    parties: &[Party<'_>],
    has_account: &[bool],
    is_used_alone: bool,
) -> Option<usize> {
    let [a, b] = parties else { return None };
    let is_customer = is_used_alone || !a.days.is_disjoint(&b.days);
    let are_identified = a.identified_at.is_some() && b.identified_at.is_some();
    let free = (0..parties.len()).filter(|at| is_customer && are_identified && !has_account[*at]);
    free.max_by_key(|at| parties[*at].identified_at)
}

/// The index of the number that exceeds all others together.
fn majority(days: &[usize]) -> Option<usize> {
    let all: usize = days.iter().sum();
    days.iter().position(|days| days * 2 > all)
}

/// The class of a login with this holder. Contacts of an unknown person are those of the holder,
/// unless the holder has one of the same namespace.
fn held_by(holder: usize, mut parties: Vec<Party<'_>>, rules: &Rules) -> Class {
    let holder = parties.remove(holder);
    let is_rival = |(_, rank): &End| holder.contacts.iter().any(|(_, own)| own == rank);
    let (mut foreign, mut traits) = (BTreeSet::new(), BTreeSet::new());
    for party in parties {
        if !party.names.is_empty()
            || party.contradicts(&holder, rules)
            || party.contacts.iter().any(is_rival)
        {
            foreign.extend(party.contacts.difference(&holder.contacts).map(|(vertex, _)| *vertex));
            traits.extend(party.names.union(&party.birth_dates).map(|value| ValueId::of(value)));
        }
    }
    Class::Proxy { foreign, traits }
}
