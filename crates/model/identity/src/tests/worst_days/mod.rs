//! Worst cases: what shops, households and abusers do to an identity graph, over a long time.
//!
//! - No command reads or writes much, whatever came before it, and the last one costs no more than
//!   the first. The tests count rows and bytes, not seconds.
//! - No two people are merged, every vertex is found, and the rows equal a computation of
//!   everything at once.
//! - The tests are small by default. `make worst-days` runs them completely
//!   (`ACQUAINT_TEST_WORST_DAYS=full`) and prints the costs.

mod days;
mod kiosk;
mod loops;
mod mailbox;
mod million;

use std::cell::Cell;
use std::convert::Infallible;
use std::sync::Arc;

use crate::tests::graphs::everybody_is_found;
use crate::tests::{World, difference, from_scratch, rules, vertex};
use crate::{
    Effects, Evidence, Fact, FactId, IDENTIFIERS_SHOWN_MAX, KeyId, Lookup, Memory, Rank, Reader,
    Resolver, RowKey, RowPrefix, RowValue, Rules, Undo, Vertex,
};

/// The limit of evidence that is also computed at once. With more, one command would have too many
/// writes to apply to each scan.
const REBUILT_MAX: usize = 20_000;

/// The limit of steps of these tests.
const STEPS_MAX: u32 = 100_000;

/// The size of a test: the complete one if the environment asks for it.
fn size(small: u32, full: u32) -> u32 {
    match std::env::var("ACQUAINT_TEST_WORST_DAYS").as_deref() {
        Ok("full") => full,
        Ok(other) => panic!("ACQUAINT_TEST_WORST_DAYS is `full` or absent, not `{other}`"),
        Err(_) => small,
    }
}

/// A reader that counts records.
struct Counting<'a> {
    memory: &'a Memory,
    rows: Cell<u64>,
}

impl Reader for Counting<'_> {
    type Error = Infallible;

    fn vertex(&self, vertex: KeyId) -> Result<Option<Arc<Vertex>>, Infallible> {
        self.rows.set(self.rows.get() + 1);
        self.memory.vertex(vertex)
    }

    fn vertices_from(
        &self,
        first: KeyId,
        limit: usize,
    ) -> Result<Vec<(KeyId, Arc<Vertex>)>, Infallible> {
        self.memory.vertices_from(first, limit)
    }

    fn loose_row(&self, key: &RowKey) -> Result<Option<RowValue>, Infallible> {
        self.rows.set(self.rows.get() + 1);
        self.memory.loose_row(key)
    }

    fn loose_range(
        &self,
        prefix: &RowPrefix,
        after: Option<&RowKey>,
        limit: usize,
    ) -> Result<Vec<(RowKey, RowValue)>, Infallible> {
        let rows = self.memory.loose_range(prefix, after, limit)?;
        self.rows.set(self.rows.get() + 1 + rows.len() as u64);
        Ok(rows)
    }
}

/// The cost of commands: the total, and the highest of one command.
#[derive(Clone, Copy, Debug, Default)]
struct Cost {
    commands: u64,
    read: u64,
    read_max: u64,
    written_max: u64,
    /// The bytes of the written rows, as storage encodes them.
    bytes_max: u64,
}

impl Cost {
    fn add(&mut self, read: u64, effects: &Effects) {
        let vertices = effects.vertices.iter().map(encoded);
        let bytes = effects.writes.iter().map(encoded).chain(vertices).sum();
        let written = effects.writes.len() + effects.vertices.len();
        self.commands += 1;
        self.read += read;
        self.read_max = self.read_max.max(read);
        self.written_max = self.written_max.max(written as u64);
        self.bytes_max = self.bytes_max.max(bytes);
    }

    /// The average number of rows that a command reads.
    fn read_each(&self) -> u64 {
        self.read / self.commands.max(1)
    }
}

fn encoded(row: &impl serde::Serialize) -> u64 {
    let bytes = bincode::serde::encode_to_vec(row, bincode::config::standard()).unwrap();
    bytes.len() as u64
}

/// The limits of the cost of a command.
struct Bounds {
    /// The limit of rows that a command reads.
    read_max: u64,
    /// The limit of bytes that a command writes.
    bytes_max: u64,
}

/// A graph with its inputs and the cost of its commands.
struct Day {
    name: &'static str,
    world: World,
    evidence: Vec<Evidence>,
    cost: Cost,
}

impl Day {
    fn new(name: &'static str) -> Self {
        Self { name, world: World::new(rules()), evidence: Vec::new(), cost: Cost::default() }
    }

    /// Runs one command.
    fn command(&mut self, decide: impl FnOnce(&Resolver<'_, Counting<'_>>) -> Effects) {
        let counting = Counting { memory: &self.world.memory, rows: Cell::new(0) };
        let effects = decide(&Resolver::new(&counting, &self.world.rules));
        self.cost.add(counting.rows.get(), &effects);
        self.world.memory.apply(effects);
    }

    /// Runs one command with one entry of evidence, and the steps that it leaves.
    fn observe(&mut self, evidence: Evidence) {
        let one = std::slice::from_ref(&evidence);
        self.command(|resolver| resolver.observe(one).unwrap());
        self.evidence.push(evidence);
        self.settle();
    }

    fn retract(&mut self, evidence: &Evidence) {
        let of = |evidence: &Evidence| (evidence.strand, evidence.source.clone());
        self.command(|resolver| resolver.observe(&[super::retraction(evidence)]).unwrap());
        self.evidence.retain(|other| of(other) != of(evidence));
        self.settle();
    }

    fn fact(&mut self, fact: &Fact) {
        self.command(|resolver| resolver.fact(fact).unwrap().unwrap());
        self.settle();
    }

    fn undo(&mut self, fact: FactId) {
        let undo = Undo { author: "operator".to_owned(), reason: "mistaken".to_owned(), at_ms: 0 };
        self.command(|resolver| resolver.undo(fact, &undo).unwrap().unwrap());
        self.settle();
    }

    /// Runs steps until no task is pending. Each is a command of its own.
    fn settle(&mut self) {
        for _ in 0..STEPS_MAX {
            if self.world.resolver().pending(1).unwrap().is_empty() {
                return;
            }
            self.command(|resolver| resolver.step().unwrap());
        }
        panic!("the steps do not end");
    }

    /// Runs a stream, one entry per command. Its last tenth costs no more per command than its
    /// second, apart from longer numbers: no cost grows with the size of the graph.
    fn stream(&mut self, length: u32, piece: impl Fn(u32) -> Evidence, bounds: &Bounds) {
        let mut tenths = Vec::new();
        for tenth in 0..10 {
            self.cost = Cost::default();
            for number in length / 10 * tenth..length / 10 * (tenth + 1) {
                self.observe(piece(number));
            }
            tenths.push(self.cost);
        }
        self.assert_within(&tenths, bounds);
        let (early, late) = (tenths[1].read_each(), tenths[9].read_each());
        assert!(
            late <= early + early / 4 + 2,
            "{}: {early} rows a command early, {late} late",
            self.name
        );
    }

    fn assert_within(&self, costs: &[Cost], bounds: &Bounds) {
        for cost in costs {
            println!("{}: {cost:?}, {} rows read each", self.name, cost.read_each());
            let is_within = cost.read_max <= bounds.read_max && cost.bytes_max <= bounds.bytes_max;
            assert!(is_within, "{}: one command cost too much: {cost:?}", self.name);
        }
    }

    /// Looks an identifier up, which reads a bounded number of rows.
    fn lookup(&self, identifier: &str) -> Lookup {
        let counting = Counting { memory: &self.world.memory, rows: Cell::new(0) };
        let resolver = Resolver::new(&counting, &self.world.rules);
        let lookup = resolver.lookup(vertex(identifier)).unwrap();
        let read = counting.rows.get();
        assert!(read <= 2 * IDENTIFIERS_SHOWN_MAX as u64, "{read} rows");
        assert_ne!(lookup, Lookup::Unknown, "{identifier} vanished");
        lookup
    }

    /// The identifiers of the profile of an identifier, the strongest first.
    fn profile(&self, identifier: &str) -> Vec<String> {
        let (Lookup::Profile(view)
        | Lookup::Blocked { profile: view }
        | Lookup::Shared { profile: view, .. }) = self.lookup(identifier)
        else {
            panic!("{identifier} vanished");
        };
        assert!(!view.pending);
        view.members.into_iter().map(|member| member.key).collect()
    }

    /// Asserts that the rows equal a computation of everything at once, that every vertex is found,
    /// and that no two people are merged.
    fn assert_right(&self) {
        for (_, row) in self.world.memory.rows() {
            if let RowValue::Profile(profile) = row {
                let logins = profile.vertices.iter().filter(|vertex| self.is_login(**vertex));
                assert!(logins.count() <= 1, "{}: glued: {profile:?}", self.name);
            }
        }
        everybody_is_found(&self.world).unwrap();
        if self.evidence.len() > REBUILT_MAX {
            return;
        }
        let rules = Rules { work_max: u32::MAX, ..self.world.rules.clone() };
        let scratch = from_scratch(&rules, &self.evidence, &[]);
        if let Some(difference) = difference(&self.world, &scratch) {
            panic!("{}: {difference}", self.name);
        }
    }

    fn is_login(&self, vertex: KeyId) -> bool {
        match self.world.memory.get(&RowKey::Vertex { vertex }).unwrap() {
            Some(RowValue::Vertex(row)) => row.rank == Rank(0),
            _ => false,
        }
    }
}
