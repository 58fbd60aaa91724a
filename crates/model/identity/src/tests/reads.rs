//! The stored rows that the most frequent messages read. Reads are most of the time of a command,
//! and one group applies the commands of all messages in turn.

use std::cell::RefCell;
use std::convert::Infallible;

use crate::intake::logins::OWN_MAILBOXES_MAX;
use crate::tests::{World, from_scratch, named, rules, seen, trusted};
use crate::{Evidence, Memory, Reader, Resolver, RowKey, RowPrefix, RowValue, Trust};

/// A reader that records the table of each read.
struct Recording<'a> {
    memory: &'a Memory,
    reads: RefCell<Vec<String>>,
}

fn table(key: &RowKey) -> String {
    format!("{key:?}").split(' ').next().unwrap().to_owned()
}

impl Reader for Recording<'_> {
    type Error = Infallible;

    fn get(&self, key: &RowKey) -> Result<Option<RowValue>, Infallible> {
        self.reads.borrow_mut().push(table(key));
        self.memory.get(key)
    }

    fn multi_get(&self, keys: &[RowKey]) -> Result<Vec<Option<RowValue>>, Infallible> {
        let read = keys.first().map(|key| format!("{} of {}", keys.len(), table(key)));
        self.reads.borrow_mut().extend(read);
        self.memory.multi_get(keys)
    }

    fn scan(
        &self,
        prefix: &RowPrefix,
        after: Option<&RowKey>,
        limit: usize,
    ) -> Result<Vec<(RowKey, RowValue)>, Infallible> {
        self.reads.borrow_mut().push(format!("range of {}", table(&prefix.first())));
        self.memory.scan(prefix, after, limit)
    }
}

/// The reads of a command with this evidence. Its effects are not applied.
fn reads(world: &World, evidence: &[Evidence]) -> String {
    let recording = Recording { memory: &world.memory, reads: RefCell::default() };
    Resolver::new(&recording, &world.rules).observe(evidence).unwrap();
    recording.reads.into_inner().join(", ")
}

/// A reader that records the rows that it has to decode.
struct Finding<'a>(&'a Memory, RefCell<Vec<RowKey>>);

impl Reader for Finding<'_> {
    type Error = Infallible;

    fn get(&self, key: &RowKey) -> Result<Option<RowValue>, Infallible> {
        Ok(self.0.get(key)?.inspect(|_| self.1.borrow_mut().push(*key)))
    }

    fn scan(
        &self,
        prefix: &RowPrefix,
        after: Option<&RowKey>,
        limit: usize,
    ) -> Result<Vec<(RowKey, RowValue)>, Infallible> {
        self.scan_with(prefix, after, limit, &|_| None)
    }

    fn scan_with(
        &self,
        prefix: &RowPrefix,
        after: Option<&RowKey>,
        limit: usize,
        known: &dyn Fn(&RowKey) -> Option<RowValue>,
    ) -> Result<Vec<(RowKey, RowValue)>, Infallible> {
        let rows = self.0.scan(prefix, after, limit)?;
        self.1.borrow_mut().extend(rows.iter().map(|row| row.0).filter(|key| known(key).is_none()));
        Ok(rows)
    }
}

#[test]
fn a_command_decodes_each_row_once() {
    let (mut world, mut twice) = (World::new(rules()), Vec::new());
    let strands = ["a1", "u1 e1 a1", "u1 a1", "e1 a3", "e2 a2", "u1 e2 p1 a2", "u2 a1", "p1 l1"];
    for (day, strand) in (1..).zip([strands, strands].concat()) {
        let evidence = [named("ada", stated(strand, &[day]))];
        let finding = Finding(&world.memory, RefCell::default());
        Resolver::new(&finding, &world.rules).observe(&evidence).unwrap();
        let mut found = finding.1.into_inner();
        found.sort_unstable();
        let again = found.windows(2).filter(|pair| pair[0] == pair[1]);
        twice.extend(again.map(|pair| format!("{day} {strand}: {}", table(&pair[0]))));
        world.observe(&evidence);
    }
    assert_eq!(twice, [""; 0]);
}

fn stated(identifiers: &str, days: &[u32]) -> Evidence {
    trusted(Trust::Server, seen(identifiers, days))
}

const NEW_DAY: &str = "PendingCount, 1 of Evidence, Revoked, Trait";

#[test]
fn new_customers_share_their_reads() {
    let customers = [stated("u1 e1 a1", &[1]), stated("u2 e2 a2", &[1]), stated("u2 p2", &[1])];
    let reads = reads(&World::new(rules()), &customers);
    assert_eq!(reads, "PendingCount, 3 of Evidence, 7 of Vertex, Revoked, SafeguardCount");
}

#[test]
fn a_new_day_of_a_login_reads_its_mailboxes_only_while_it_shares_one() {
    let mut world = from_scratch(&rules(), &[stated("u1 e1", &[1]), stated("u1", &[2])], &[]);
    let (new_day, other) = ([stated("u1", &[9])], stated("u2 e1", &[5, 6]));
    assert_eq!(reads(&world, &new_day), NEW_DAY);
    world.observe(std::slice::from_ref(&other));
    assert!(reads(&world, &new_day).contains("range of Link"));
    world.retract(&other);
    assert_eq!(reads(&world, &new_day), NEW_DAY);
}

#[test]
fn a_login_with_many_mailboxes_has_no_mark() {
    let with_mailbox = |number| stated(&format!("u1 e{number}"), &[1]);
    let mut evidence: Vec<_> = (0..=OWN_MAILBOXES_MAX).map(with_mailbox).collect();
    evidence.push(stated("u1", &[2]));
    let (mut world, new_day) = (from_scratch(&rules(), &evidence, &[]), [stated("u1", &[9])]);
    assert_ne!(reads(&world, &new_day), NEW_DAY);
    world.retract(&evidence[0]);
    assert_eq!(reads(&world, &new_day), NEW_DAY);
}
