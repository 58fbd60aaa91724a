//! A complete preview equals the effect of its fact, also if the fact needs steps.

use crate::tests::{fact, must, never, rules, seen};
use crate::{Memory, Preview, ProfileView, Resolver, Rules};

fn without(profiles: &[ProfileView], others: &[ProfileView]) -> Vec<ProfileView> {
    let mut rest: Vec<_> = profiles.iter().filter(|one| !others.contains(one)).cloned().collect();
    rest.sort_by_key(|one| one.canonical);
    rest
}

#[test]
fn a_complete_preview_is_exact_for_every_budget() {
    let evidence =
        ["u1 e1", "e1 p1", "p1 d1", "d1 a1", "e1 a2", "u1 a3", "u2 e2", "e2 a4", "u3 a5"];
    let evidence = evidence.map(|strand| seen(strand, &[1, 2]));
    let mut stored = Memory::default();
    stored.apply(Resolver::new(&stored, &rules()).observe(&evidence).unwrap());
    let mut with_steps = 0;
    for work_max in (1..200).step_by(3) {
        let rules = Rules { work_max, ..rules() };
        for statement in [never("u1", "e1"), never("u1", "p1"), must("u1", "e2"), must("u1", "u2")]
        {
            let fact = fact(1, 10, statement);
            let preview = Preview::of(&stored, &rules, &fact).unwrap().unwrap();
            assert!(preview.is_complete, "{work_max}: {fact:?}");
            let mut stated = stored.clone();
            let mut effects = Resolver::new(&stated, &rules).fact(&fact).unwrap().unwrap();
            with_steps += u32::from(effects.pending);
            while effects.pending {
                stated.apply(effects);
                effects = Resolver::new(&stated, &rules).step().unwrap();
            }
            stated.apply(effects);
            let [before, after] = [&stored, &stated]
                .map(|rows| Resolver::new(rows, &rules).profiles(None, 100).unwrap());
            assert_eq!(preview.before, without(&before, &after), "{work_max}: {fact:?}");
            assert_eq!(preview.after, without(&after, &before), "{work_max}: {fact:?}");
        }
    }
    assert!(with_steps > 0, "no fact needed a step");
}
