//! Browsers beyond the cap of a person, and those that an alias guesses.

use crate::tests::graphs::random::Random;
use crate::tests::graphs::script::{Event, Script};
use crate::tests::graphs::seeds::for_seeds;
use crate::tests::graphs::told;
use crate::tests::{World, vertex};
use crate::{Evidence, KeyId, Lookup, Reader, RowKey, RowValue, Trust};

/// The browsers that an alias guesses, each with the login of the same value.
pub(super) fn guessed(evidence: &Evidence) -> Vec<(KeyId, KeyId)> {
    let texts = || evidence.identifiers.iter().map(|one| &one.canonical);
    let browsers = texts().filter(|text| evidence.alias && text.starts_with('U'));
    let twins = browsers.filter(|text| texts().any(|login| *login == text.to_lowercase()));
    twins.map(|text| (vertex(text), vertex(&text.to_lowercase()))).collect()
}

/// One line of a script for each browser.
fn each(browsers: std::ops::Range<u32>, line: impl Fn(u32) -> String) -> String {
    browsers.map(|at| line(at) + "\n").collect()
}

/// The number of these browsers that lead to `u1`.
fn owned(world: &World, browsers: std::ops::Range<u32>) -> usize {
    let leads = |at: &u32| {
        let found = world.resolver().lookup(vertex(&format!("a{at}"))).unwrap();
        matches!(found, Lookup::Profile(view) if view.root == vertex("u1"))
    };
    browsers.filter(leads).count()
}

#[test]
fn browsers_with_messages_of_their_own_are_kept_beside_throwaway_ones() {
    for (login, cart) in [("server", "server"), ("server", ""), ("", "")] {
        let throwaway = each(10..40, |at| format!("see u1 a{at} @1 {login}"));
        let logins = each(40..44, |at| format!("see u1 a{at} @2 {login}"));
        let carts = each(40..44, |at| format!("see a{at} @2 {cart}"));
        for order in [[&throwaway, &carts, &logins], [&logins, &throwaway, &carts]] {
            let world = told(&format!("cap u a 4 \n {}", order.map(String::as_str).concat()));
            assert_eq!(owned(&world, 40..44), 4, "{login} {cart}");
            assert!(owned(&world, 10..44) <= 8);
        }
    }
}

#[test]
fn pages_displace_no_browser_that_a_server_has_used() {
    let logins = each(10..44, |at| format!("see u1 a{at} @1 server"));
    let carts = each(40..44, |at| format!("see a{at} @2 server"));
    let pages = each(10..40, |at| format!("see a{at} @2"));
    let world = told(&format!("cap u a 4 \n {logins}{carts}{pages}"));
    assert_eq!(owned(&world, 40..44), 4);
    assert!(owned(&world, 10..44) <= 8);
}

#[test]
fn a_used_browser_becomes_a_kiosk_and_returns() {
    let logins = |verb: &str| each(10..45, |at| format!("{verb} u{at} a1 @1"));
    let world = told(&format!("see a1 @1 \n {} check \n {}", logins("see"), logins("forget")));
    assert_eq!(world.profiles(), "a1");
}

/// Draws lines, and forgets some of them again.
fn script(random: &mut Random, start: &str, line: impl Fn(&mut Random) -> String) -> Script {
    let mut script = Script::parse(start);
    let mut known = Vec::new();
    for _ in 0..30 {
        let line = line(random);
        for event in Script::parse(&line).events {
            let Event::See(evidence) = &event else { continue };
            known.extend(evidence.iter().cloned());
            script.events.push(event);
        }
        if random.one_in(4) {
            script.events.push(Event::Forget(known.swap_remove(random.below(known.len()))));
        }
        if random.one_in(5) {
            script.events.push(Event::Check);
        }
    }
    script
}

#[test]
fn the_kept_browsers_are_a_function_of_the_set() {
    for_seeds(100, |random| {
        let work = [20, 20_000][random.below(2)];
        script(random, &format!("cap u a 2 \n cap e a 1 \n work {work}"), |random| {
            let person = ["", "", "u1", "u1", "u1", "u2", "e1"][random.below(7)];
            let kind = ["", "server", "server", "server mail"][random.below(4)];
            format!("see {person} a{} @{} {kind}", 10 + random.below(9), random.below(3))
        })
    });
}

#[test]
fn an_alias_gives_a_session_to_its_login_and_proves_only_that_of_a_server() {
    let alias = "see u1 u2 U2 @1 server alias";
    for (visit, trust) in [("see U2 @1 server", Trust::Server), ("see U2 @1", Trust::Public)] {
        for script in [format!("{visit} \n {alias}"), format!("{alias} \n {visit}")] {
            let world = told(&script);
            assert_eq!(world.profiles(), "u1 U2 | u2");
            let row = world.memory.get(&RowKey::Vertex { vertex: vertex("U2") }).unwrap();
            let Some(RowValue::Vertex(row)) = row else { panic!("{row:?}") };
            assert_eq!((row.trust(), row.claims.is_empty()), (trust, trust == Trust::Server));
        }
    }
}

#[test]
fn a_session_joins_no_logins_and_a_former_login_does() {
    let aliases = "see u1 u2 U2 @1 server alias \n see u3 u2 U2 @2 server alias";
    let are_one = |more: &str| {
        let profiles = told(&format!("{aliases} \n {more}")).profiles();
        profiles.split(" | ").any(|one| one.contains("u1") && one.contains("u3"))
    };
    assert!(!are_one("see U2 @1,2 server"));
    assert!(!are_one("see U2 @1,2 server \n see u2 @1"));
    assert!(!are_one("see u2 @1 server \n forget u2 server"));
    assert!(are_one("see u2 @1 server"));
}

#[test]
fn a_login_keeps_the_sessions_of_many_aliases() {
    let world = told(&each(10..40, |at| {
        format!("see U{at} @{at} server \n see u1 u{at} U{at} @{at} server alias")
    }));
    let Lookup::Profile(view) = world.resolver().lookup(vertex("u1")).unwrap() else { panic!() };
    assert_eq!(view.members.len(), 31);
    assert_eq!(world.resolver().aliased_login(vertex("u10")).unwrap(), Some(vertex("u1")));
}

#[test]
fn guessed_browsers_are_a_function_of_the_set() {
    for_seeds(100, |random| {
        // No server has sent a guessed browser, so pages may take it. The fact skips this check.
        let start = format!("work {} \n fact 1 at 1 block p1", [20, 20_000][random.below(2)]);
        script(random, &start, |random| {
            let strands = [
                "u1 u2 U2",
                "u3 u2 U2",
                "u2 U2",
                "U2",
                "u2",
                "u3 U2",
                "u1 u2 e1 U2",
                "e1 U2",
                "U2 a1",
            ];
            let strand = strands[random.below(strands.len())];
            let kind = ["", "server", "alias", "server alias"][random.below(4)];
            format!("see {strand} @{} {kind}", random.below(3))
        })
    });
}
