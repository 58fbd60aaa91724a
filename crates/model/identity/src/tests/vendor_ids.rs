//! Vendor ids: they follow their customers, join them, and split nobody.

use crate::tests::graphs::random::Random;
use crate::tests::{
    World, check, difference, fact, from_scratch, mailed, named, never, rules, seen, trusted,
    unsettled,
};
use crate::{Evidence, Trust};

fn stated(identifiers: &str) -> Evidence {
    trusted(Trust::Server, seen(identifiers, &[1]))
}

#[test]
fn the_ids_of_many_systems_are_one_customer() {
    let all: Vec<Evidence> = (1..=9).map(|system| stated(&format!("e1 v{system}"))).collect();
    check(&all, "e1 v1 v2 v3 v4 v5 v6 v7 v8 v9");
}

#[test]
fn a_system_that_knows_only_the_number_finds_its_owner() {
    check(&[stated("e1 p1 v1"), stated("p1 v2"), stated("v2")], "e1 p1 v1 v2");
    check(&[stated("p1 v1"), mailed(stated("p1 v2"))], "p1 v1 v2");
    check(&[stated("e1 p1"), stated("e2 p1"), stated("p1 v1")], "e1 | e2 | p1 | v1");
}

#[test]
fn a_new_address_joins_unless_it_is_that_of_another() {
    check(&[stated("e1 v1"), stated("e2 v1")], "e1 e2 v1");
    check(&[named("anna", stated("e1 v1")), named("ben", stated("e2 v1"))], "e1 | e2 | v1");
    check(&[stated("u1 v1"), stated("u2 v1")], "u1 | u2 | v1");
    let till: Vec<Evidence> = (11..=16).map(|number| stated(&format!("e{number} v1"))).collect();
    check(&till, "e11 | e12 | e13 | e14 | e15 | e16 | v1");
}

#[test]
fn a_changed_address_that_a_guest_has_used_stays_the_guests() {
    let on =
        |day, name, identifiers| named(name, trusted(Trust::Server, seen(identifiers, &[day])));
    for [customer, guest] in [["ruth", "peter"], ["|marlow", "|berger"]] {
        let all = [on(1, guest, "e2 a1"), on(2, customer, "e1 v1"), on(3, customer, "e2 v1")];
        check(&all, "e1 v1 | e2 a1");
    }
}

#[test]
fn a_typed_address_gets_the_chat_and_joins_nobody() {
    let typed = |identifiers| trusted(Trust::Public, seen(identifiers, &[1]));
    check(&[stated("u1 e1"), typed("e1 v1"), typed("v1 v2")], "u1 e1 v1 v2");
    check(&[stated("u1 e1"), stated("e2"), typed("e1 v1"), typed("e2 v1")], "e2 | u1 e1 | v1");
}

#[test]
fn an_operator_parts_what_a_vendor_id_has_joined() {
    let mut world = from_scratch(&rules(), &[stated("e1 v1"), stated("e2 v1")], &[]);
    world.fact(&fact(1, 1, never("e1", "e2")));
    assert_eq!(world.profiles(), "e1 | e2 | v1");
    world.undo(1);
    assert_eq!(world.profiles(), "e1 e2 v1");
}

#[test]
fn the_order_of_evidence_changes_no_row() {
    for seed in 0..20 {
        let mut random = Random::new(seed);
        let mut all: Vec<Evidence> = (0..14).map(|_| random.evidence()).collect();
        for one in all.iter_mut().skip(6) {
            let others = one.identifiers.iter().take(2).map(|other| other.canonical.as_str());
            let text = format!("{} v{}", Vec::from_iter(others).join(" "), random.below(4));
            let (days, first_names) = (one.days.clone(), one.first_names.clone());
            *one = Evidence { days, first_names, ..stated(&text) };
        }
        random.shuffle(&mut all);
        let mut world = World::new(rules());
        for one in all.chunks(1) {
            world.observe(one);
        }
        let removed = all[0].clone();
        world.retract(&removed);
        all.retain(|one| (one.strand, &one.source) != (removed.strand, &removed.source));
        assert_eq!(difference(&world, &from_scratch(&rules(), &all, &[])), None, "seed {seed}");
        assert_eq!(unsettled(&world), None, "seed {seed}");
    }
}
