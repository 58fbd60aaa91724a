//! Algorithms 1 and 2 write what the released programs write, command by command. Replicas of all
//! programs apply one log, so even the tasks that a budget leaves pending must be the same.

use crate::tests::World;
use crate::tests::graphs::households::household;
use crate::tests::graphs::random::Random;
use crate::tests::graphs::script::Event;
use crate::{Algorithm, FactId, Rules, ValueId};

/// Each was computed by the resolver before it had the next algorithm. They must never change.
const DIGESTS: [&str; 2] = ["832ac4a19e82eb71358277f202f94ec0", "1112e8bf0195f5e1a10e610c85b5ef43"];

#[test]
fn the_first_algorithm_is_frozen() {
    assert_eq!(digest(Algorithm::First), DIGESTS[0]);
}

#[test]
fn the_second_algorithm_is_frozen() {
    assert_eq!(digest(Algorithm::Second), DIGESTS[1]);
}

fn digest(algorithm: Algorithm) -> String {
    let mut digest = String::new();
    for seed in 0..200 {
        let random = &mut Random::new(seed);
        let mut script = household(random);
        script.events.extend((0..8).map(|_| Event::See(vec![random.evidence()])));
        let mut world = World::new(Rules { algorithm, ..script.rules() });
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
    digest
}
