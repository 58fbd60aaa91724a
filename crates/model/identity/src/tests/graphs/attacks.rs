//! A public key cannot harm a customer of whom servers speak.
//!
//! - The partition of the evidence of servers alone is the measure. Its profiles are never split or
//!   joined by other evidence, their vertices lead to one profile, and their interactions stay in
//!   it.
//! - A device or browser that no server links to anyone may follow a public message.

use std::collections::{BTreeMap, BTreeSet};

use crate::tests::graphs::random::Random;
use crate::tests::graphs::script::{Event, Script};
use crate::tests::graphs::seeds::for_seeds;
use crate::tests::{World, counted, named, seen, trusted, vertex_of};
use crate::{Evidence, KeyId, Lookup, RowKey, RowValue, Rules, Scope, SortedMap, StrandId, Trust};

/// Checks the measure for a script without operator facts, which may link anything.
pub(crate) fn check(script: &Script, rules: &Rules, world: &World) -> Result<(), String> {
    if script.events.iter().any(|event| matches!(event, Event::Fact(_))) {
        return Ok(());
    }
    let mut alone = World::new(rules.clone());
    for evidence in counted(world) {
        if evidence.trust == Trust::Server {
            alone.observe(std::slice::from_ref(evidence));
        }
    }
    let (before, after) = (Profiles::of(&alone), Profiles::of(world));
    before.are_kept_by(&after)
}

/// The vertices and strands of each profile.
struct Profiles<'a> {
    world: &'a World,
    /// The profile to which a lookup of the vertex leads.
    of_vertex: BTreeMap<KeyId, Option<KeyId>>,
}

impl<'a> Profiles<'a> {
    fn of(world: &'a World) -> Self {
        let vertices = world.memory.rows().filter_map(|(key, _)| match key {
            RowKey::Vertex { vertex } => Some(*vertex),
            _ => None,
        });
        let found = |vertex| match world.resolver().lookup(vertex).unwrap() {
            Lookup::Profile(view) => Some(view.root),
            _ => None,
        };
        Self { world, of_vertex: vertices.map(|vertex| (vertex, found(vertex))).collect() }
    }

    fn row(&self, vertex: KeyId) -> &crate::VertexRow {
        let rows = self.world.memory.rows();
        let mut rows = rows.filter_map(|(key, value)| match (key, value) {
            (RowKey::Vertex { vertex: found }, RowValue::Vertex(row)) if *found == vertex => {
                Some(&**row)
            }
            _ => None,
        });
        rows.next().unwrap()
    }

    /// Whether the vertex is a device or browser that forms a profile without any person.
    fn is_free_device(&self, vertex: KeyId) -> bool {
        let row = self.row(vertex);
        let rules = &self.world.rules;
        let is_owned = self.of_vertex[&vertex]
            .is_some_and(|root| rules.namespaces[usize::from(self.row(root).rank.0)].describes);
        !rules.namespaces[usize::from(row.rank.0)].describes && !is_owned
    }

    fn are_kept_by(&self, after: &Self) -> Result<(), String> {
        let mut successors: BTreeMap<KeyId, KeyId> = BTreeMap::new();
        let mut predecessors: BTreeMap<KeyId, KeyId> = BTreeMap::new();
        for (vertex, root) in &self.of_vertex {
            let (Some(root), false) = (root, self.is_free_device(*vertex)) else {
                continue;
            };
            let Some(now) = after.of_vertex[vertex] else {
                return Err(format!("{vertex:?} led to a profile, and leads to none"));
            };
            if *successors.entry(*root).or_insert(now) != now {
                return Err(format!("the profile of {root:?} was split at {vertex:?}"));
            }
            if *predecessors.entry(now).or_insert(*root) != *root {
                return Err(format!("{root:?} was joined to {:?}", predecessors[&now]));
            }
        }
        for evidence in counted(self.world) {
            for day in &evidence.days {
                let is_kept = |holder: &KeyId| {
                    let then = self.of_vertex[holder];
                    let now = after.holder(evidence, *day).and_then(|now| after.of_vertex[&now]);
                    then.is_none_or(|then| successors.get(&then).copied() == now)
                };
                let holder = self.holder(evidence, *day);
                if holder.is_some_and(|holder| !self.is_free_device(holder) && !is_kept(&holder)) {
                    return Err(format!("{:?} lost interactions on {day:?}", evidence.strand));
                }
            }
        }
        Ok(())
    }

    /// The vertex that holds the interactions of a strand on a day.
    fn holder(&self, evidence: &Evidence, day: crate::Day) -> Option<KeyId> {
        let anchor = vertex_of(evidence.identifiers.iter().find(|one| one.id == evidence.anchor)?);
        let holders = match self.attributed(evidence.strand) {
            Some(holders) => holders,
            None => self.row(anchor).holders.clone(),
        };
        holders.into_iter().find(|(_, scope)| scope.contains(day)).map(|(holder, _)| holder)
    }

    fn attributed(&self, strand: StrandId) -> Option<SortedMap<KeyId, Scope>> {
        let mut rows = self.world.memory.rows();
        rows.find_map(|(key, value)| match (key, value) {
            (RowKey::Attribution { strand: found }, RowValue::Attribution(row))
                if *found == strand =>
            {
                Some(row.holders.clone())
            }
            _ => None,
        })
    }
}

/// The customers of whom the servers speak.
const VICTIMS: usize = 3;
/// The days of their evidence.
const DAYS: usize = 30;

/// Evidence of servers about a customer, on several of the days.
fn stated(random: &mut Random, customer: usize) -> Vec<Evidence> {
    let name = ["anna", "ben", "cleo"][customer];
    let (login, mailbox, phone) =
        (format!("u{customer}"), format!("e{customer}"), format!("p{}", customer / 2));
    let mut found = Vec::new();
    for _ in 0..random.below(5) + 2 {
        let mut identifiers = BTreeSet::from([login.clone()]);
        identifiers.extend(random.one_in(2).then(|| mailbox.clone()));
        identifiers.extend(random.one_in(3).then(|| phone.clone()));
        identifiers.extend(random.one_in(4).then(|| format!("e{}", customer + VICTIMS)));
        identifiers.extend(random.one_in(4).then(|| format!("a{customer}")));
        if random.one_in(6) {
            identifiers = BTreeSet::from([mailbox.clone()]);
        }
        found.push(trusted(Trust::Server, some(random, &identifiers, name)));
    }
    found
}

fn some(random: &mut Random, identifiers: &BTreeSet<String>, name: &str) -> Evidence {
    let identifiers: Vec<&str> = identifiers.iter().map(String::as_str).collect();
    let days: Vec<u32> = (0..=random.below(8)).map(|_| random.below(DAYS) as u32).collect();
    let evidence = seen(&identifiers.join(" "), &days);
    if random.one_in(3) { named(name, evidence) } else { evidence }
}

/// A public message by someone who knows the logins, mailboxes and phones of the customers.
fn claimed(random: &mut Random) -> Evidence {
    let mut identifiers = BTreeSet::new();
    for _ in 0..=random.below(3) {
        let letter = ["u", "e", "p", "l", "a", "d"][random.below(6)];
        let is_known = ["u", "e", "p"].contains(&letter) && random.one_in(2);
        // The others are identifiers of their own, as many as they like.
        let number = if is_known { random.below(2 * VICTIMS) } else { 40 + random.below(12) };
        identifiers.insert(format!("{letter}{number}"));
    }
    let name = ["anna", "ben", "cleo", "dora", "emil"][random.below(5)];
    let mut evidence = some(random, &identifiers, name);
    evidence.alias = random.one_in(10);
    evidence
}

#[test]
fn a_public_key_harms_no_customer_of_a_server() {
    for_seeds(acquaint_testing::sized(300, 1_000), |random| {
        let mut script = Script::default();
        let mut events: Vec<Evidence> = Vec::new();
        for customer in 0..VICTIMS {
            events.extend(stated(random, customer));
        }
        let messages = if random.one_in(20) { 400 } else { random.below(80) };
        events.extend((0..messages).map(|_| claimed(random)));
        random.shuffle(&mut events);
        script.events.push(Event::See(events));
        script
    });
}
