//! One further message or fact must not tear a customer apart.

use crate::tests::graphs::told;
use crate::tests::{World, check, named, rules, seen, trusted, vertex};
use crate::{Contradiction, Explanation, Lookup, ProfileView, Reason, Refused, Stopped, Trust};

fn profile(world: &World, of: &str) -> ProfileView {
    match world.resolver().lookup(vertex(of)).unwrap() {
        Lookup::Profile(view) => view,
        other => panic!("{other:?}"),
    }
}

pub(super) fn refusal(world: &World, a: &str, b: &str) -> Refused {
    match world.resolver().explain(vertex(a), vertex(b)).unwrap() {
        Explanation::Refused(mut path) => path.remove(0),
        other => panic!("{other:?}"),
    }
}

#[test]
fn mistyped_names_at_one_identifier_are_one_person() {
    for id in ["e1", "s1", "u1"] {
        for names in [
            ["natalie", "natlaie", "natalei"],
            ["scott", "cott", "sctot"],
            ["abigail", "abiail", "abby"],
        ] {
            let lines =
                [0, 1, 2].map(|at| format!("see {id} a{at} @{at} {}|weller 1985-03-02", names[at]));
            assert_eq!(told(&lines.join("\n")).profiles(), format!("{id} a0 a1 a2"), "{names:?}");
        }
    }
}

#[test]
fn similar_names_of_relatives_stay_apart() {
    for (a, b) in [("mario", "maria"), ("jaydn", "kaydn"), ("orminel", "orminela"), ("tim", "tom")]
    {
        check(
            &[named(a, seen("e1 a1", &[1, 2])), named(b, seen("e1 a2", &[3, 4]))],
            "a1 | a2 | e1",
        );
    }
    let born = "see e1 a1 @1,2 orvin 1950-03-02 \n see e1 a2 @3,4 orven 1985-03-02";
    assert_eq!(told(born).profiles(), "a1 | a2 | e1");
    // Over a phone, a changed letter can be a twin. Two swapped ones cannot.
    let with = |name: &str| {
        told(&format!("see e1 p1 @1 orvin 1985-03-02 \n see e2 p1 @2 {name} 1985-03-02"))
    };
    assert!(matches!(refusal(&with("orven"), "e1", "e2").reason, Reason::FirstNames(..)));
    assert_eq!(with("ovrin").profiles(), "e1 e2 p1");
}

#[test]
fn a_browser_with_another_name_is_explained_and_a_candidate() {
    let script = "see e1 a1 @1 ines \n see e1 a2 @2 agnes";
    let world = told(script);
    let names = |a: &str, b: &str| Some(Contradiction::Values(a.into(), b.into()));
    assert_eq!(refusal(&world, "a1", "a2").contradiction, names("ines", "agnes"));
    assert_eq!(refusal(&world, "a2", "a1").contradiction, names("agnes", "ines"));
    assert_eq!(world.resolver().candidates(vertex("e1"), 9).unwrap()[0].other, vertex("a2"));
    let accepted = told(&format!("{script} \n fact 1 at 1 must e1 a2"));
    assert_eq!(accepted.profiles(), "e1 a1 a2");
    assert_eq!(accepted.resolver().candidates(vertex("e1"), 9).unwrap(), []);
}

#[test]
fn a_shared_mailbox_leads_to_its_people_and_its_assets_join_none() {
    let world = told("see e8 p1 a1 @1 ida \n see e8 p1 a2 @1 jon \n see e8 p1 a3 @1 kim");
    assert_eq!(world.profiles(), "a1 | a2 | a3 | e8 | p1");
    let found = world.resolver().lookup(vertex("e8")).unwrap();
    assert!(matches!(found, Lookup::Shared { sharers, .. } if sharers.len() == 3));
    // One derived id for all three.
    let world = told("see e8 a1 @1 ida jon kim");
    assert!(matches!(world.resolver().lookup(vertex("a1")).unwrap(), Lookup::Shared { .. }));
}

#[test]
fn a_never_link_with_an_asset_only_excludes_the_owner() {
    let script = "see u1 e1 p1 l1 a1 @1,2,3,4,5 \n see e1 p1 a2 @6 \n fact 1 at 1 never u1 p1";
    let world = told(script);
    assert_eq!(world.profiles(), "p1 | u1 e1 l1 a1 a2");
    assert!(matches!(refusal(&world, "e1", "p1").reason, Reason::NeverLink(_)));
    let other = format!("{script} \n see u2 p1 @9");
    assert_eq!(told(&other).profiles(), "u1 e1 l1 a1 a2 | u2 p1");
    assert_eq!(
        told(&format!("{other} \n see u1 u2 @9 server alias")).profiles().split(" | ").next(),
        Some("p1")
    );
}

#[test]
fn a_browser_beyond_the_cap_costs_one_and_the_profile_says_so() {
    for login in [Trust::Public, Trust::Server] {
        let mut world = World::new(rules());
        world.observe(&[trusted(login, seen("u1", &[1]))]);
        let browsers: Vec<String> = (0..1_001).map(|at| format!("a{at}")).collect();
        let visits: Vec<_> = browsers.iter().map(|one| seen(&format!("u1 {one}"), &[1])).collect();
        for (batch, members, capped) in
            [(0..501, 502, false), (501..1_000, 1_001, false), (1_000..1_001, 1_001, true)]
        {
            world.observe(&visits[batch]);
            while world.step().pending {}
            let view = profile(&world, "u1");
            assert_eq!((view.members.len(), view.capped), (members, capped));
        }
        let left_out = browsers.iter().map(|one| vertex(one)).max().unwrap();
        let why = world.resolver().explain(vertex("u1"), left_out).unwrap();
        assert!(matches!(
            why,
            Explanation::Stopped(Stopped::Hub { neighbours: 1_001, cap: 1_000, .. }, _)
        ));
    }
}

#[test]
fn a_login_of_every_visitor_keeps_no_browser_until_they_are_retracted() {
    for (login, kind) in [("", ""), ("server", ""), ("", "mail")] {
        let each = |verb: &str| {
            (10..33)
                .map(|at| format!("{verb} u1 a{at} @1 {kind} \n check \n"))
                .collect::<Vec<_>>()
                .concat()
        };
        let script = format!("cap u a 2 \n see u1 @1 {login} \n {}", each("see"));
        let view = profile(&told(&script), "u1");
        assert_eq!((view.members.len(), view.capped), (1, true));
        assert!(!profile(&told(&(script + &each("forget"))), "u1").capped);
    }
}

#[test]
fn a_mailbox_that_becomes_a_crowd_gives_up_its_strands_in_any_order() {
    let world = told(
        "cap e u 1
        see u1 @0 server
        see e3 @5 cleo server
        see e3 p0 @2 ben server
        see u0 e3 @0 server
        see u0 p0 @2 server
        see u1 e3 @4 server",
    );
    assert_eq!(profile(&world, "u0").strands.len(), 1);
}
