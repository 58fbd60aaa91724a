//! A partition built beside the serving one, while inputs arrive, equals a computation of
//! everything at once.

use std::convert::Infallible;
use std::sync::Arc;

use crate::tests::graphs::random::Random;
use crate::tests::graphs::seeds::each_seed;
use crate::tests::{World, difference, from_scratch, other_keys};
use crate::{
    BuildCursor, Effects, EpochBuild, Evidence, Fact, FactId, KeyId, Memory, Reader, RowKey,
    RowPrefix, RowValue, Rules, Undo, Vertex,
};

/// The limit of steps of a small graph.
const STEPS_MAX: usize = 10_000;

/// The inputs of one memory with the derived rows of another.
struct Beside<'a> {
    inputs: &'a Memory,
    derived: &'a Memory,
}

impl Reader for Beside<'_> {
    type Error = Infallible;

    fn vertex(&self, vertex: KeyId) -> Result<Option<Arc<Vertex>>, Infallible> {
        self.derived.vertex(vertex)
    }

    fn vertices_from(
        &self,
        first: KeyId,
        limit: usize,
    ) -> Result<Vec<(KeyId, Arc<Vertex>)>, Infallible> {
        self.derived.vertices_from(first, limit)
    }

    fn loose_row(&self, key: &RowKey) -> Result<Option<RowValue>, Infallible> {
        let rows = if key.is_input() { self.inputs } else { self.derived };
        rows.loose_row(key)
    }

    fn loose_range(
        &self,
        prefix: &RowPrefix,
        after: Option<&RowKey>,
        limit: usize,
    ) -> Result<Vec<(RowKey, RowValue)>, Infallible> {
        let rows = if prefix.is_input() { self.inputs } else { self.derived };
        rows.loose_range(prefix, after, limit)
    }
}

/// A serving graph, and another one that is being built under other rules.
struct Twins {
    serving: World,
    building: World,
    cursor: BuildCursor,
}

impl Twins {
    fn new(serving: Rules, building: Rules) -> Self {
        Self {
            serving: World::new(serving),
            building: World::new(building),
            cursor: BuildCursor::START,
        }
    }

    /// Applies a decision of the serving graph to both. The build sees the rows from before it.
    fn decide(&mut self, decided: &Effects) {
        let rows = Beside { inputs: &self.serving.memory, derived: &self.building.memory };
        let followed =
            EpochBuild::new(&rows, &self.building.rules, self.cursor).follow(decided).unwrap();
        self.serving.memory.apply(decided.clone());
        self.building.memory.apply(followed);
    }

    fn advance(&mut self) {
        let rows = Beside { inputs: &self.serving.memory, derived: &self.building.memory };
        let advance = EpochBuild::new(&rows, &self.building.rules, self.cursor)
            .advance(&self.serving.memory)
            .unwrap();
        self.building.memory.apply(advance.effects);
        self.cursor = advance.cursor;
    }

    fn is_ready(&self) -> bool {
        let rows = Beside { inputs: &self.serving.memory, derived: &self.building.memory };
        EpochBuild::new(&rows, &self.building.rules, self.cursor).is_ready().unwrap()
    }

    fn step(&mut self) {
        let decided = self.serving.resolver().step().unwrap();
        self.decide(&decided);
    }

    fn finish(&mut self) {
        for _ in 0..STEPS_MAX {
            if !self.serving.resolver().pending(1).unwrap().is_empty() {
                self.step();
            } else if self.is_ready() {
                return;
            } else {
                self.advance();
            }
        }
        panic!("not ready after {STEPS_MAX} steps");
    }

    /// The new graph as it would serve.
    fn switched(&self) -> World {
        let mut world = World::new(self.building.rules.clone());
        let inputs = self.serving.memory.rows().filter(|(key, _)| key.is_input());
        let rows = inputs.chain(self.building.memory.all_loose_rows());
        let vertices = self.building.memory.all_vertices();
        world.memory.apply(Effects {
            vertices: vertices.map(|(id, record)| (*id, Some(Arc::clone(record)))).collect(),
            writes: rows.map(|(key, value)| (*key, Some(value.clone()))).collect(),
            ..Effects::default()
        });
        world
    }
}

/// Evidence and facts appear and disappear, with steps of both graphs in between, in any order.
#[test]
fn what_is_built_under_load_is_what_the_rules_give() {
    each_seed(60, |random| {
        let (serving, mut building) = (random.script().rules(), random.script().rules());
        if random.one_in(2) {
            building.work_max = u32::try_from(1 + random.below(60)).unwrap();
        }
        if random.one_in(2) {
            building.matching = other_keys();
        }
        let mut twins = Twins::new(serving, building.clone());
        let mut evidence: Vec<Evidence> = Vec::new();
        let mut facts: Vec<Fact> = Vec::new();
        for number in 0..60u8 {
            change(random, number, &mut twins, &mut evidence, &mut facts);
            // The build begins after half of the inputs.
            if number >= 30 && random.one_in(2) {
                twins.advance();
            }
            if random.one_in(2) {
                twins.step();
            }
        }
        twins.finish();
        building.work_max = Rules::standard(&crate::tests::NAMESPACES).work_max;
        let scratch = from_scratch(&building, &evidence, &facts);
        assert_eq!(difference(&twins.switched(), &scratch), None);
    });
}

fn change(
    random: &mut Random,
    number: u8,
    twins: &mut Twins,
    evidence: &mut Vec<Evidence>,
    facts: &mut Vec<Fact>,
) {
    let resolver = twins.serving.resolver();
    let decided = match random.below(6) {
        0 if !facts.is_empty() => {
            let fact = facts.swap_remove(random.below(facts.len()));
            let undo =
                Undo { author: "operator".to_owned(), reason: "mistaken".to_owned(), at_ms: 0 };
            resolver.undo(fact.id, &undo).unwrap().unwrap()
        }
        1 => {
            let mut fact = random.fact(number);
            // Ids are not in order of time, so some are before the cursor.
            fact.id = FactId([number.reverse_bits(); 16]);
            facts.push(fact.clone());
            resolver.fact(&fact).unwrap().unwrap()
        }
        2 if !evidence.is_empty() => {
            let retracted = evidence.swap_remove(random.below(evidence.len()));
            let key = (retracted.strand, retracted.source.clone());
            evidence.retain(|other| (other.strand, other.source.clone()) != key);
            resolver.observe(&[crate::tests::retraction(&retracted)]).unwrap()
        }
        _ => {
            evidence.push(random.evidence());
            resolver.observe(&evidence[evidence.len() - 1..]).unwrap()
        }
    };
    twins.decide(&decided);
}

/// Before the first input is read, new inputs have no effect on the build.
#[test]
fn inputs_after_the_cursor_are_ignored() {
    let mut random = Random::new(7);
    let mut twins = Twins::new(random.script().rules(), random.script().rules());
    for _ in 0..8 {
        let evidence = random.evidence();
        let decided = twins.serving.resolver().observe(&[evidence]).unwrap();
        twins.decide(&decided);
    }
    assert_eq!(twins.building.memory.rows().count(), 0);
    assert_eq!(twins.cursor.per_mille(), 0);
    assert!(!twins.is_ready());
    twins.finish();
    assert_eq!(twins.cursor, BuildCursor::All);
    assert_eq!(twins.cursor.per_mille(), 1_000);
}
