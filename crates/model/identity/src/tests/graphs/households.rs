//! Scripts in which logins give the contacts of others, names are mistyped, and operators exclude
//! owners. The general scripts rarely have enough names for this.

use crate::tests::graphs::convergence::hardly_any;
use crate::tests::graphs::random::Random;
use crate::tests::graphs::script::{Event, Script};
use crate::tests::graphs::seeds::for_seeds;
use crate::tests::{fact, mailed, named, never, seen, trusted};
use crate::{Evidence, Trust};

const NAMES: [&str; 6] = ["anna|holt", "ben|holt", "natalie", "cleo", "anan|holt", "natlaie"];

fn evidence(random: &mut Random, usual: Trust) -> Evidence {
    let person = random.below(4);
    let mut identifiers = Vec::new();
    identifiers.extend((!random.one_in(3)).then(|| format!("u{}", random.below(4) / 3)));
    identifiers.extend(random.one_in(2).then(|| format!("e{person}")));
    identifiers.extend(random.one_in(3).then(|| format!("p{}", person % 3)));
    if identifiers.is_empty() || !random.one_in(3) {
        identifiers.push(format!("a{}", random.below(6)));
    }
    let days: Vec<u32> = (0..=random.below(2)).map(|_| random.between(0, 6)).collect();
    let trust = if random.one_in(10) { Trust::Verified } else { usual };
    let mut evidence = trusted(trust, seen(&identifiers.join(" "), &days));
    if random.one_in(12) {
        evidence = mailed(evidence);
    }
    if random.one_in(8) {
        evidence.birth_dates.insert(format!("198{person}-02-03"), evidence.days.clone());
    }
    let name = NAMES[if random.one_in(3) { random.below(NAMES.len()) } else { person }];
    if random.one_in(2) { named(name, evidence) } else { evidence }
}

pub(super) fn household(random: &mut Random) -> Script {
    let mut script = if random.one_in(2) { random.script() } else { Script::default() };
    if random.one_in(3) {
        hardly_any(random, &mut script);
    }
    let usual = if random.one_in(3) { Trust::Public } else { Trust::Server };
    let has_facts = random.one_in(2);
    let mut sent = vec![evidence(random, usual)];
    for number in 0..30 {
        let event = match random.below(16) {
            0 | 1 => Event::Forget(sent[random.below(sent.len())].clone()),
            2 if has_facts => Event::Fact(random.fact(number % 8)),
            3 if has_facts => {
                let person = ["u0", "u1", "e0", "e1"][random.below(4)];
                let asset = ["p0", "p1", "a0", "a1"][random.below(4)];
                Event::Fact(fact(number % 8, 1, never(person, asset)))
            }
            4 if has_facts => Event::Undo(number % 8),
            5..8 => Event::Check,
            _ => {
                sent.push(evidence(random, usual));
                Event::See(sent[sent.len() - 1..].to_vec())
            }
        };
        let id = |event: &Event| if let Event::Fact(fact) = event { Some(fact.id) } else { None };
        if id(&event).is_none() || script.events.iter().all(|other| id(other) != id(&event)) {
            script.events.push(event);
        }
    }
    script
}

#[test]
fn households_converge() {
    // The name of the test is read from the type of the closure.
    #[allow(clippy::redundant_closure)]
    for_seeds(300, |random| household(random));
}
