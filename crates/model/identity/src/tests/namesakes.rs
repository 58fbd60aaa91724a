//! Mailboxes, phones, cards and logins that were given with the names of several people.

use crate::tests::cliffs::refusal;
use crate::tests::graphs::told;
use crate::tests::{World, check, named, seen, vertex};
use crate::{Day, Evidence, Explanation, Lookup, Reason, Scope};

/// The identifiers of the customer who has the messages of a strand on a day. A profile to which no
/// lookup leads is nobody's.
fn customer(world: &World, identifiers: &str, day: u32) -> String {
    let Evidence { strand, anchor, .. } = seen(identifiers, &[day]);
    let on_day = |scope: &Scope| scope.contains(Day(day));
    let mut views = world.resolver().profiles(None, usize::MAX).unwrap();
    views.retain(|view| {
        let mut members = view.members.iter().filter(|member| on_day(&member.scope));
        members.any(|member| member.identifiers.iter().any(|one| one.id == anchor))
            || view.strands.iter().any(|part| part.strand == strand && on_day(&part.scope))
    });
    let [view] = &views[..] else { panic!("{identifiers} is in {} profiles", views.len()) };
    match world.resolver().lookup(view.root).unwrap() {
        Lookup::Profile(found) if found == *view => {
            let keys = view.members.iter().map(|member| member.identifiers[0].canonical.as_str());
            let mut keys: Vec<&str> = keys.collect();
            keys.sort_by_key(|key| ("uespldga".find(&key[..1]), *key));
            keys.join(" ")
        }
        _ => "nobody".to_owned(),
    }
}

/// The number of logins in the largest profile of these guests of one mailbox.
fn most_guests(
    count: u32,
    guest: impl Fn(u32, Evidence) -> Evidence,
    day: fn(u32) -> u32,
) -> usize {
    let mut world = World::new(crate::tests::rules());
    let all = (0..count).map(|at| guest(at, seen(&format!("u{at} e1"), &[day(at)])));
    world.observe(&all.collect::<Vec<_>>());
    let profiles = world.profiles();
    profiles.split(" | ").map(|one| one.matches('u').count()).max().unwrap()
}

#[test]
fn the_guests_of_a_front_desk_stay_apart() {
    let names = ["holt", "berger", "okafor", "lindqvist", "tanaka"];
    for first in ["", "john"] {
        let guest = |at: u32, one| named(&format!("{first}|{}", names[at as usize % 5]), one);
        for count in [2, 3, 7, 200] {
            assert_eq!(most_guests(count, guest, |_| 1), 1, "{count} on one day");
        }
        assert_eq!(most_guests(30, guest, |at| at), 1, "one after the other");
    }
    // Nor does the lack of names, or one name for all, lift the caps.
    assert_eq!(most_guests(4, |_, one| one, |_| 1), 1);
    assert_eq!(most_guests(17, |_, one| one, |at| at), 1);
    assert_eq!(most_guests(16, |_, one| one, |at| at), 16);
    assert_eq!(most_guests(17, |_, one| named("john|holt", one), |_| 1), 1);
    // The orders of two people do not give the mailbox to one of them.
    assert_eq!(most_guests(4, |at, one| named(["anna", "ben"][at as usize % 2], one), |at| at), 1);
}

#[test]
fn a_last_name_alone_does_not_join_a_family() {
    let script = "see u1 e1 @1 anna|holt \n see u2 e1 @2 ben|holt \n see u3 e1 @3 |holt";
    assert_eq!(told(script).profiles(), "e1 | u1 | u2 | u3");
    let world = told("see u1 e1 l1 @1,2,3 anna|holt \n see u1 @4 |holt \n see l1 @5 ben|holt");
    assert_eq!(customer(&world, "l1", 5), "nobody");
}

#[test]
fn last_names_keep_people_apart_over_a_phone() {
    let world = told("see e1 p1 @1 anna|holt \n see e2 p1 @2 anna|berger");
    assert!(matches!(refusal(&world, "e1", "e2").reason, Reason::LastNames(..)));
    for other in ["anna|berger", "|berger"] {
        let world = told(&format!("see u1 p1 @1,2,3 anna|holt \n see p1 @5 {other}"));
        assert_eq!(customer(&world, "p1", 5), "nobody");
    }
}

#[test]
fn a_customer_who_marries_stays_one() {
    for (script, expected) in [
        (
            "see u1 e1 p1 @1,2 anna|holt \n see u1 e2 @5,6 anna|berger \n see p1 @7 anna|holt",
            "u1 e1 e2 p1",
        ),
        ("see u1 e1 @1,2 anna|holt \n see e1 a1 @5,6 anna|berger", "u1 e1 a1"),
        ("see e1 a1 @1,2 anna|holt \n see e1 a2 @5,6 anna|berger", "e1 a1 a2"),
        ("see u1 e1 @1 anna|holt \n see u2 e1 @5 anna|berger", "u1 u2 e1"),
        ("see e1 p1 @1 anna|holt 1985-03-02 \n see e2 p1 @5 anna|berger 1985-03-02", "e1 e2 p1"),
    ] {
        assert_eq!(told(script).profiles(), expected, "{script}");
    }
}

#[test]
fn a_family_mailbox_has_one_owner() {
    let script = "see u1 e1 p1 a1 @2 miriam \n see e1 p2 a2 @4 bernd \n see e1 a2 @4";
    for chat in ["", "see e1 a1 @9 miriam"] {
        let world = told(&format!("{script} \n {chat}"));
        assert_eq!(world.profiles(), "p2 a2 | u1 e1 p1 a1");
        // His consent has no name, but his browser has.
        assert_eq!(customer(&world, "e1 a2", 4), "p2 a2");
        assert!(matches!(refusal(&world, "p2", "u1").reason, Reason::FirstNames(..)));
    }
}

#[test]
fn another_name_on_a_card_keeps_the_order_from_its_owner() {
    // Her name is on her login only, and the card was given with her address.
    let hers = "see u1 e1 @1 karin \n see e1 l1 @2 \n see l1 a1 @3";
    let world = told(&format!("{hers} \n see l1 a2 @8 oscar"));
    assert_eq!(customer(&world, "l1 a1", 3), "u1 e1 l1 a1");
    assert_eq!(customer(&world, "l1 a2", 8), "a2");
    assert_eq!(world.resolver().candidates(vertex("e1"), 9).unwrap()[0].other, vertex("a2"));
    assert_eq!(refusal(&world, "a2", "u1").seen.through, Some(vertex("l1")));
    // Without a browser, the day tells the messages apart.
    let world = told(&format!("{hers} \n see l1 @4 karin \n see l1 @5 \n see l1 @8 oscar"));
    let on = |day| customer(&world, "l1", day);
    assert_eq!([on(4), on(5), on(8)], ["u1 e1 l1 a1", "u1 e1 l1 a1", "nobody"]);
    // A birth date counts as a name does.
    let world = told("see u1 p1 @1,2 karin 1960-02-03 \n see p1 @8 1990-04-05");
    assert_eq!(customer(&world, "p1", 8), "nobody");
}

#[test]
fn a_phone_with_a_second_regular_name_is_shared() {
    let world = told("see u1 p1 @1,2 karin \n see p1 @3 karin \n see p1 @5 \n see p1 @8,9 oscar");
    assert!(matches!(world.resolver().lookup(vertex("p1")).unwrap(), Lookup::Shared { .. }));
    assert_eq!([3, 5, 8].map(|day| customer(&world, "p1", day)), ["u1", "nobody", "nobody"]);
}

#[test]
fn a_named_chat_at_a_shared_mailbox_reaches_the_sharer_of_that_name() {
    for days in ["3", "3,4"] {
        let world = told(&format!(
            "see u1 e1 a1 @2,5 ines
            see u2 e1 a2 @{days} tomas
            see e1 a3 @9 tomas
            see a3 @9
            see e1 a4 @9 vera"
        ));
        assert_eq!(customer(&world, "e1 a3", 9), "u2 a2 a3");
        assert_eq!(customer(&world, "e1 a4", 9), "a4");
        let why = world.resolver().explain(vertex("a3"), vertex("u2")).unwrap();
        assert!(matches!(why, Explanation::Linked { path, .. } if path[0].to == vertex("e1")));
    }
}

#[test]
fn an_order_under_the_name_of_the_mother_with_the_own_address_joins_nobody() {
    let orders = |mother: &str| {
        told(&format!("see u1 e1 p1 @1,2 {mother}|marlow \n see e0 p1 @5 {mother}|marlow"))
    };
    assert_eq!(refusal(&orders("ruth"), "e0", "u1").reason, Reason::Uncorroborated);
    assert_eq!(orders("anna").profiles(), "u1 e0 e1 p1");
}

#[test]
fn an_address_that_was_replaced_on_its_only_day_is_not_hers() {
    // A stranger has ordered with it, and it looks like a typing error of hers.
    let world = told("see u1 e3 p1 a1 @5 +1 anna \n see u1 e0 p1 a1 @5 +2 anna \n see e3 @1");
    assert_eq!(world.profiles(), "e3 | u1 e0 p1 a1");
    assert_eq!(customer(&world, "u1 e3 p1 a1", 5), "u1 e0 p1 a1");
    assert_eq!(refusal(&world, "u1", "e3").reason, Reason::Replaced);
    for (script, expected) in [
        ("see u1 e1 @1,5 +3 \n see u1 e2 @5 +2", "e2 | u1 e1"),
        // A change of address, one that was used twice, and the addresses of two systems.
        ("see u1 e1 @1,5 +1 \n see u1 e2 @5 +2", "u1 e1 e2"),
        ("see u1 e1 @4 +1 \n see u1 e2 @5 +2", "u1 e1 e2"),
        ("see u1 e1 @5 +1 \n see u1 e2 @5 +2 \n see u1 e1 a1 @7", "u1 e1 e2 a1"),
        ("see u1 e1 @5 +1 shop \n see u1 e2 @5 +2", "u1 e1 e2"),
    ] {
        assert_eq!(told(script).profiles(), expected, "{script}");
    }
}

#[test]
fn a_login_that_was_identified_as_two_people_keeps_a_holder() {
    let world = told("see u1 e1 @5 +1 anna \n see u1 e2 @5 +2 ben \n see u1 @5");
    assert_eq!(world.profiles(), "e1 | u1 e2");
    assert_eq!(told("see u1 p1 @5 +1 anna \n see u1 p2 @5 +2 ben").profiles(), "p1 | u1 p2");
    // An app has kept the traits of its previous user, whichever came first.
    for (stray, own) in [(1, 2), (2, 1)] {
        let world = told(&format!(
            "see u1 e1 p1 a1 @5 +0 ona
            see u2 e1 p1 a2 @5 +{stray} ona
            see u2 e2 p2 a2 @5 +{own} cal"
        ));
        assert_eq!(world.profiles(), "u1 e1 p1 a1 | u2 e2 p2 a2");
    }
    // An importer goes by more names.
    let rows = ["anna", "ben", "cleo"].iter().zip(1..);
    let rows = rows.map(|(name, at)| {
        crate::tests::identified(at, named(name, seen(&format!("u1 e{}", at + 3), &[5])))
    });
    check(&rows.collect::<Vec<_>>(), "e4 | e5 | e6 | u1");
}

#[test]
fn one_stray_message_without_a_name_makes_no_successor() {
    for hers in ["1,2,3", "1,2", "1"] {
        let script = format!("see u1 e1 @{hers} \n see u2 e1 @10 \n see u2 e2 @11,17");
        assert_eq!(told(&script).profiles(), "u1 e1 | u2 e2", "{script}");
    }
    // With her name it is the same customer, who has registered again and changed her address.
    let again = "see u1 e1 @1,2 ona \n see u2 e1 @10 ona \n see u2 e2 @11,17";
    assert_eq!(told(again).profiles(), "u1 u2 e1 e2");
}

#[test]
fn a_chat_for_a_relative_is_not_the_holders() {
    let world =
        told("see u1 e1 a1 @1,2,3 +1 grace \n see u1 e2 a1 @5 +1 robert \n see u1 a1 @2,5,6");
    let on = |day| customer(&world, "u1 a1", day);
    assert_eq!([on(2), on(5), on(6)], ["u1 e1 a1", "nobody", "u1 e1 a1"]);
}
