//! Logins that act for others.

use crate::tests::cliffs::refusal;
use crate::tests::graphs::told;
use crate::tests::{seen, vertex};
use crate::{Evidence, Lookup, Reason};

#[test]
fn a_customer_who_books_for_another_keeps_the_own_contacts() {
    // The other name has more days, but the browser stays signed in after the own address.
    let world = told(
        "see u1 e1 p1 a1 @1 carol
        see u1 a1 @1,2
        see u1 e2 p2 a2 @4,5,6 hazel
        see e1 @8 carol",
    );
    assert_eq!(world.profiles(), "e2 p2 | u1 e1 p1 a1 a2");
    for contact in ["e2", "p2"] {
        assert_eq!(refusal(&world, "u1", contact).reason, Reason::ForAnother);
    }
    let gift = "see u1 e1 p1 @1 carol \n see u1 p2 @2 hazel \n see u1 l1 @3";
    assert_eq!(told(gift).profiles(), "p2 | u1 e1 p1 l1");
}

#[test]
fn an_agent_with_two_callers_joins_neither() {
    let calls = "see u1 e1 p1 @1,2,3 dennis \n see u1 e2 p2 @4 jonathan \n see u2 e1 @1,9";
    assert_eq!(told(calls).profiles(), "e2 p2 | u1 | u2 e1 p1");
    assert_eq!(told("see u1 p1 @1 andrew \n see u1 p2 @2 patricia").profiles(), "p1 | p2 | u1");
}

#[test]
fn an_address_can_name_the_other_person() {
    let with = |name: &str| told(&format!("see u1 e1 @1 {name} \n see u1 e0 @3")).profiles();
    assert_eq!(with("ruth|marlow"), "e0 | u1 e1");
    assert_eq!(with("anna|holt"), "u1 e0 e1");
}

#[test]
fn new_contacts_and_names_of_one_person_change_nothing() {
    for later in [
        "see u1 e2 p2 @5 bob|holt",
        "see u1 e2 p2 @5 robret|holt",
        "see u1 e2 p2 @5",
        "see u1 e2 p2 @5 skip 1985-03-02",
        "see u1 e1 @4 skip \n see u1 e2 p2 @5 skip",
    ] {
        let world = told(&format!("see u1 e1 p1 @1,2,3 robert|holt 1985-03-02 \n {later}"));
        assert_eq!(world.profiles(), "u1 e1 e2 p1 p2", "{later}");
    }
}

#[test]
fn a_call_from_a_household_stays_with_its_number() {
    let world = told(
        "see u1 e1 a1 @1 anna
        see u1 e2 a1 @2 ben
        see e4 p1 @1
        see e5 p1 @1
        see u1 p1 a1 @3",
    );
    let found = world.resolver().lookup(vertex("p1")).unwrap();
    assert!(matches!(found, Lookup::Shared { profile, .. } if profile.strands.len() == 1));
}

#[test]
fn the_class_ends_with_a_revoked_name_and_with_too_many_contacts() {
    let script = "see u1 e1 @1 ruth|marlow \n see u1 e0 @3 \n";
    let mut world = told(script);
    world.observe(&[Evidence { revision: 1, ..seen("u1 e1", &[1]) }]);
    assert_eq!(world.profiles(), "u1 e0 e1");
    let cards: Vec<String> = (0..34).map(|card| format!("see u1 l{card} @4 \n")).collect();
    assert!(told(&(script.to_owned() + &cards.concat())).profiles().ends_with("u1 e0 e1"));
}
