//! Scripts in which logins give the contacts of others, names are mistyped, and operators exclude
//! owners. The general scripts rarely have enough names for this.

use std::collections::BTreeSet;

use crate::tests::graphs::convergence::hardly_any;
use crate::tests::graphs::random::Random;
use crate::tests::graphs::script::{Event, Script};
use crate::tests::graphs::seeds::{each_seed, for_seeds};
use crate::tests::graphs::told;
use crate::tests::{
    World, fact, from_scratch, mailed, must, named, never, rules, seen, trusted, vertex,
};
use crate::{Evidence, KeyId, RowValue, Trust};

const NAMES: [&str; 9] = [
    "anna|holt",
    "ben|holt",
    "natalie",
    "cleo",
    "anan|holt",
    "natlaie",
    "anna|berger",
    "|holt",
    "|berger",
];

fn evidence(random: &mut Random, usual: Trust) -> Evidence {
    let person = random.below(4);
    let mut identifiers = Vec::new();
    identifiers.extend((!random.one_in(3)).then(|| format!("u{}", random.below(4) / 3)));
    identifiers.extend(
        random.one_in(2).then(|| format!("e{}", if random.one_in(4) { 0 } else { person })),
    );
    identifiers.extend(random.one_in(3).then(|| format!("p{}", person % 3)));
    identifiers.extend(random.one_in(6).then(|| format!("l{}", person % 2)));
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
    let evidence = random.identified(evidence);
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

/// Must-links between people join their profiles, and change no other profile of people.
#[test]
fn a_merge_keeps_all_that_was_joined() {
    each_seed(200, |random| {
        let evidence = (0..14).map(|_| trusted(Trust::Server, random.evidence()));
        let mut world = from_scratch(&rules(), &evidence.collect::<Vec<_>>(), &[]);
        let people = |world: &World| {
            let rows = world.memory.rows().filter_map(|(_, row)| match row {
                RowValue::Profile(row) => Some(row.vertices.clone()),
                _ => None,
            });
            let names =
                ["u", "e", "s"].map(|kind| (0..4).map(move |at| vertex(&format!("{kind}{at}"))));
            let all: BTreeSet<KeyId> = names.into_iter().flatten().collect();
            rows.filter(|vertices| vertices.is_subset(&all)).collect::<BTreeSet<_>>()
        };
        for number in 0..3 {
            let ends =
                [["u", "e"][random.below(2)], "u"].map(|kind| format!("{kind}{}", random.below(4)));
            let [a, b] = [&ends[0], &ends[1]].map(|end| vertex(end));
            let (joined, mut expected): (BTreeSet<_>, BTreeSet<_>) =
                people(&world).into_iter().partition(|one| one.contains(&a) || one.contains(&b));
            if a != b {
                expected.insert(joined.into_iter().flatten().chain([a, b]).collect());
                world.fact(&fact(number, 1, must(&ends[0], &ends[1])));
                assert_eq!(people(&world), expected);
            }
        }
    });
}

/// Whichever vertex ids decide the order, and whether they came once or one after the other.
#[test]
fn a_login_that_could_be_either_of_two_people_joins_neither() {
    let differences = [["arthur", "ernest"], ["1970-01-01", "1980-02-02"]];
    let days = [["1", "1", "1"], ["1", "2", "3"], ["1,2", "7,8", "4,5"], ["1,2", "7,8", "4"]];
    for ([one, other], [first, second, third]) in
        differences.into_iter().flat_map(|pair| days.map(|days| (pair, days)))
    {
        for [a, b, c] in [[1, 2, 3], [1, 3, 2], [2, 1, 3], [2, 3, 1], [3, 1, 2], [3, 2, 1]] {
            let script = format!(
                "see u{a} e1 @{first} {one}\nsee u{b} e1 @{second} {other}\nsee u{c} e1 @{third}"
            );
            let profiles = told(&script).profiles();
            assert!(
                profiles.split(" | ").any(|one| one == format!("u{c}")),
                "{script}\n{profiles}"
            );
            assert!(one != "arthur" || profiles == "e1 | u1 | u2 | u3", "{script}\n{profiles}");
        }
    }
    assert_eq!(
        told("see u1 e1 @1 arthur\nsee u2 e1 @1 arthur\nsee u3 e1 @1").profiles(),
        "u1 u2 u3 e1"
    );
}
