//! The stored rows that the most frequent messages read. Reads are most of the time of a command,
//! and one group applies the commands of all messages in turn.

use std::cell::RefCell;
use std::convert::Infallible;
use std::sync::Arc;

use crate::intake::logins::OWN_MAILBOXES_MAX;
use crate::tests::{World, from_scratch, named, rules, seen, trusted, vertex};
use crate::{
    Evidence, KeyId, Memory, Reader, Resolver, RowKey, RowPrefix, RowValue, Trust, Vertex,
};

/// A reader that records the table of each read, and the vertices that it has to decode.
struct Recording<'a> {
    memory: &'a Memory,
    reads: RefCell<Vec<String>>,
    vertices: RefCell<Vec<KeyId>>,
}

impl<'a> Recording<'a> {
    fn of(world: &'a World, evidence: &[Evidence]) -> Self {
        let (reads, vertices) = Default::default();
        let recording = Self { memory: &world.memory, reads, vertices };
        Resolver::new(&recording, &world.rules).observe(evidence).unwrap();
        recording
    }
}

fn table(key: &RowKey) -> String {
    format!("{key:?}").split(' ').next().unwrap().to_owned()
}

impl Reader for Recording<'_> {
    type Error = Infallible;

    fn vertex(&self, vertex: KeyId) -> Result<Option<Arc<Vertex>>, Infallible> {
        self.reads.borrow_mut().push("Vertex".to_owned());
        self.vertices.borrow_mut().push(vertex);
        self.memory.vertex(vertex)
    }

    fn vertices(&self, ids: &[KeyId]) -> Result<Vec<Option<Arc<Vertex>>>, Infallible> {
        self.reads.borrow_mut().extend(ids.first().map(|_| format!("{} of Vertex", ids.len())));
        self.vertices.borrow_mut().extend(ids);
        self.memory.vertices(ids)
    }

    fn vertices_from(&self, _: KeyId, _: usize) -> Result<Vec<(KeyId, Arc<Vertex>)>, Infallible> {
        panic!("a command reads a range of vertices")
    }

    fn loose_row(&self, key: &RowKey) -> Result<Option<RowValue>, Infallible> {
        self.reads.borrow_mut().push(table(key));
        self.memory.loose_row(key)
    }

    fn loose_range(
        &self,
        prefix: &RowPrefix,
        after: Option<&RowKey>,
        limit: usize,
    ) -> Result<Vec<(RowKey, RowValue)>, Infallible> {
        self.reads.borrow_mut().push(format!("range of {}", table(&prefix.first())));
        self.memory.loose_range(prefix, after, limit)
    }
}

/// The reads of a command with this evidence. Its effects are not applied.
fn reads(world: &World, evidence: &[Evidence]) -> String {
    Recording::of(world, evidence).reads.into_inner().join(", ")
}

#[test]
fn a_command_decodes_each_vertex_once() {
    let (mut world, mut twice) = (World::new(rules()), Vec::new());
    let strands = ["a1", "u1 e1 a1", "u1 a1", "e1 a3", "e2 a2", "u1 e2 p1 a2", "u2 a1", "p1 l1"];
    for (day, strand) in (1..).zip([strands, strands].concat()) {
        let evidence = [named("ada", stated(strand, &[day]))];
        let mut found = Recording::of(&world, &evidence).vertices.into_inner();
        found.sort_unstable();
        let again = found.windows(2).filter(|pair| pair[0] == pair[1]);
        twice.extend(again.map(|pair| format!("{day} {strand}: {}", pair[0])));
        world.observe(&evidence);
    }
    assert_eq!(twice, [""; 0]);
}

fn stated(identifiers: &str, days: &[u32]) -> Evidence {
    trusted(Trust::Server, seen(identifiers, days))
}

const NEW_DAY: &str = "1 of Vertex, Revoked, PendingCount";

#[test]
fn new_customers_share_their_reads() {
    let customers = [stated("u1 e1 a1", &[1]), stated("u2 e2 a2", &[1]), stated("u2 p2", &[1])];
    let reads = reads(&World::new(rules()), &customers);
    assert_eq!(reads, "7 of Vertex, PendingCount, Revoked, SafeguardCount");
}

#[test]
fn a_new_day_of_a_login_reads_its_mailboxes_only_while_it_shares_one() {
    let mut world = from_scratch(&rules(), &[stated("u1 e1", &[1]), stated("u1", &[2])], &[]);
    let (new_day, other) = ([stated("u1", &[9])], stated("u2 e1", &[5, 6]));
    assert_eq!(reads(&world, &new_day), NEW_DAY);
    world.observe(std::slice::from_ref(&other));
    assert!(reads(&world, &new_day).contains(", Vertex"));
    world.retract(&other);
    assert_eq!(reads(&world, &new_day), NEW_DAY);
}

#[test]
fn a_login_with_many_mailboxes_has_no_mark() {
    let with_mailbox = |number| stated(&format!("u1 e{number}"), &[1]);
    let mut evidence: Vec<_> = (0..=OWN_MAILBOXES_MAX).map(with_mailbox).collect();
    evidence.push(stated("u1", &[2]));
    let mut world = from_scratch(&rules(), &evidence, &[]);
    let has_mark = |world: &World| {
        let row = world.memory.get(&RowKey::login(vertex("u1"))).unwrap();
        matches!(row, Some(RowValue::Login(row)) if row.shares_no_mailbox)
    };
    assert!(!has_mark(&world));
    world.retract(&evidence[0]);
    assert!(has_mark(&world));
    assert_eq!(reads(&world, &[stated("u1", &[9])]), NEW_DAY);
}
