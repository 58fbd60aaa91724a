//! Algorithm 1 writes what the released program writes, command by command. Replicas of both
//! programs apply one log, so even the tasks that a budget leaves pending must be the same.

use crate::tests::World;
use crate::tests::graphs::households::household;
use crate::tests::graphs::random::Random;
use crate::tests::graphs::script::Event;
use crate::{Algorithm, FactId, Rules, ValueId};

/// Computed by the resolver before it had a second algorithm. It must never change.
const DIGEST: &str = "832ac4a19e82eb71358277f202f94ec0";

#[test]
fn the_first_algorithm_is_frozen() {
    let mut digest = String::new();
    for seed in 0..200 {
        let random = &mut Random::new(seed);
        let mut script = household(random);
        script.events.extend((0..8).map(|_| Event::See(vec![random.evidence()])));
        let mut world = World::new(Rules { algorithm: Algorithm::First, ..script.rules() });
        let mut stated = Vec::new();
        for event in &script.events {
            let mut effects = match event {
                Event::See(batch) => world.observe(batch),
                Event::Forget(evidence) => world.retract(evidence),
                Event::Fact(fact) => {
                    stated.push(fact.id);
                    world.fact(fact)
                }
                Event::Undo(id) if stated.contains(&FactId([*id; 16])) => world.undo(*id),
                Event::Undo(_) | Event::Check => world.step(),
            };
            effects.writes.sort_by_key(|(key, _)| *key);
            let written = (effects.writes, effects.changes, effects.members);
            let bytes = bincode::serde::encode_to_vec(written, bincode::config::standard());
            digest += &data_encoding::HEXLOWER.encode(&bytes.unwrap());
            digest = ValueId::of(&digest).to_string();
        }
    }
    assert_eq!(digest, DIGEST);
}
