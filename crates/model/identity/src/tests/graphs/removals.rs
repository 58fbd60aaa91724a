//! Erasure and retention give nothing to those who remain, in random households and in some that
//! were reported. The check reads profiles as a lookup does.

use std::cell::Cell;
use std::collections::{BTreeMap, BTreeSet};

use crate::tests::graphs::random::Random;
use crate::tests::graphs::seeds::each_seed;
use crate::tests::graphs::{coverage, told};
use crate::tests::{
    World, counted, difference, fact, from_scratch, must, named, outdated, rules, seen,
    server_alias, trusted, unsettled, vertex, vertex_of,
};
use crate::{
    BuildCursor, Day, EpochBuild, Evidence, Fact, KeyId, Lookup, ProfileView, Removal, RowKey,
    Safeguard, Scope, StrandId, Trust, Undo,
};

const NAMES: [&str; 7] = ["anna", "bert", "carl", "dora", "emil", "bert", "gus"];
const DAYS: u32 = 12;

/// A message of one of some people, who share a mailbox, a phone, a tablet and a clerk.
fn message(random: &mut Random, people: usize) -> Evidence {
    let person = random.below(people);
    let mut identifiers = Vec::new();
    let mut maybe = |one_in: usize, own: String, shared: &str| {
        if random.one_in(one_in) {
            identifiers.push(if random.one_in(2) { own } else { shared.to_owned() });
        }
    };
    maybe(3, format!("e1{person}"), "e1");
    maybe(4, format!("p1{person}"), "p1");
    maybe(2, format!("a1{person}"), "a1");
    maybe(3, format!("d1{person}"), "d1");
    if identifiers.is_empty() || random.one_in(2) {
        identifiers.push(if random.one_in(6) { "u9".to_owned() } else { format!("u{person}") });
    }
    let first = random.between(1, DAYS);
    let days: Vec<u32> = (first..DAYS).take(1 + random.below(3)).collect();
    let trust = if random.one_in(8) { Trust::Public } else { Trust::Server };
    let evidence = trusted(trust, seen(&identifiers.join(" "), &days));
    if random.one_in(3) { named(NAMES[person], evidence) } else { evidence }
}

fn household(random: &mut Random) -> World {
    let (people, count) = (2 + random.below(NAMES.len() - 1), 6 + random.below(30));
    from_scratch(&rules(), &Vec::from_iter((0..count).map(|_| message(random, people))), &[])
}

fn holds(view: &ProfileView, evidence: &Evidence, day: Day) -> bool {
    let anchors = view.members.iter().filter(|member| member.scope.contains(day));
    anchors.flat_map(|member| &member.identifiers).any(|one| one.id == evidence.anchor)
        || view.strands.iter().any(|one| one.strand == evidence.strand && one.scope.contains(day))
}

fn without(evidence: &Evidence, is_removed: impl Fn(Day) -> bool) -> Evidence {
    let mut rest = evidence.clone();
    rest.days.retain(|day| !is_removed(*day));
    rest.first_names.values_mut().for_each(|days| days.retain(|day| !is_removed(*day)));
    rest.first_names.retain(|_, days| !days.is_empty());
    rest
}

/// The erasure of a customer: their interactions go, and other messages lose their contacts.
fn erasure(world: &World, key: &str) -> Removal {
    let mut removal = Removal { is_erasure: true, ..Removal::default() };
    let Lookup::Profile(view) = world.resolver().lookup(vertex(key)).unwrap() else {
        return removal;
    };
    let own = view.members.iter().filter(|member| {
        matches!(member.scope, Scope::All | Scope::Strands) && !world.rules.is_device(member.rank)
    });
    let own: BTreeSet<KeyId> = own.map(|member| member.vertex).collect();
    for evidence in counted(world) {
        let rest = without(evidence, |day| holds(&view, evidence, day));
        let others = evidence.identifiers.iter().filter(|one| !own.contains(&vertex_of(one)));
        let others: Vec<&str> = others.map(|one| one.canonical.as_str()).collect();
        if others.len() == evidence.identifiers.len() {
            removal.remaining.extend((rest != *evidence).then_some(rest));
            continue;
        }
        removal.remaining.push(evidence.without_contributions());
        if !others.is_empty() && !rest.is_empty() {
            let Evidence { strand, anchor, identifiers, .. } =
                trusted(evidence.trust, seen(&others.join(" "), &[]));
            removal.moved.push(Evidence { strand, anchor, identifiers, ..rest });
        }
    }
    removal
}

/// The expiry of the days before one, in some strands.
fn expiry(world: &World, random: &mut Random) -> Removal {
    let horizon = Day(random.between(2, DAYS));
    let swept = counted(world).into_iter().filter(|_| !random.one_in(3));
    let remaining = swept.map(|evidence| without(evidence, |day| day < horizon)).collect();
    Removal { remaining, ..Removal::default() }
}

/// The graph after a removal, which begins with these facts.
fn removed(world: &World, removal: &Removal, facts: &[Fact]) -> World {
    let mut after = World { rules: world.rules.clone(), memory: world.memory.clone() };
    facts.iter().for_each(|fact| drop(after.fact(fact)));
    for evidence in &removal.remaining {
        after.observe(&[Evidence { revision: evidence.revision + 1, ..evidence.clone() }]);
    }
    for moved in &removal.moved {
        let known = counted(&after).into_iter().find(|known| known.strand == moved.strand);
        let revision = known.map_or(0, |known| known.revision);
        after.observe(&[Evidence { revision, ..moved.clone() }]);
    }
    after
}

fn safeguards(world: &World, removal: &Removal, at_ms: i64) -> Vec<Fact> {
    let found = removal.safeguards(&world.memory, &world.rules, at_ms).unwrap().needed;
    found.into_iter().map(|safeguard| safeguard.into_fact(at_ms)).collect()
}

/// An interaction, or a vertex that forms a profile or has one owner.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
enum Part {
    Interaction(StrandId, Day),
    Vertex(KeyId),
}

/// The root of the profile of each part, and whether it is that of a customer.
fn parts(world: &World) -> BTreeMap<Part, (KeyId, bool)> {
    let mut parts = BTreeMap::new();
    for view in world.resolver().profiles(None, usize::MAX).unwrap() {
        let is_customer = matches!(world.resolver().lookup(view.root).unwrap(),
            Lookup::Profile(found) if found.root == view.root);
        for evidence in counted(world) {
            for day in evidence.days.iter().filter(|day| holds(&view, evidence, **day)) {
                parts.insert(Part::Interaction(evidence.strand, *day), (view.root, is_customer));
            }
        }
        let whole =
            view.members.iter().filter(|one| matches!(one.scope, Scope::All | Scope::Strands));
        // A lent asset is its owner's, although it also has a profile of its own.
        for part in whole.map(|one| Part::Vertex(one.vertex)) {
            if is_customer || !parts.contains_key(&part) {
                parts.insert(part, (view.root, is_customer));
            }
        }
    }
    parts
}

/// A customer afterwards with parts of two earlier profiles, or with one that was no customer's.
fn gain(before: &World, after: &World, removal: &Removal) -> Option<String> {
    let (old, mut origins) = (parts(before), BTreeMap::new());
    for (part, (root, is_customer)) in parts(after) {
        let is_moved = |moved: &Evidence| matches!(part, Part::Interaction(strand, _) if strand == moved.strand);
        if !is_customer || removal.moved.iter().any(is_moved) {
            continue;
        }
        match old.get(&part) {
            Some((origin, true)) if *origins.entry(root).or_insert(*origin) == *origin => {}
            _ => return Some(format!("{root:?} gains {part:?}")),
        }
    }
    None
}

/// The evidence and the profiles, for a failure.
fn text(world: &World) -> String {
    let line = |one: &&Evidence| {
        let names = Vec::from_iter(one.identifiers.iter().map(|one| &one.canonical));
        let Evidence { days, first_names, trust, strand, .. } = one;
        format!("{names:?} {days:?} {:?} {trust:?} {strand}\n", first_names.keys())
    };
    counted(world).iter().map(line).collect::<String>() + &world.profiles()
}

/// Removes with safeguards, and checks the result. Returns it, and whether they were needed.
fn check(world: &World, removal: &Removal, facts: &mut Vec<Fact>) -> (World, bool) {
    let new = safeguards(world, removal, facts.len() as i64);
    let after = removed(world, removal, &new);
    let stated = Vec::from_iter(new.iter().map(|fact| &fact.statement));
    let found = gain(world, &after, removal);
    assert_eq!(found, None, "{}\nbecomes\n{}\nwith {stated:?}", text(world), text(&after));
    assert_eq!(safeguards(&after, &Removal::default(), 0), []);
    facts.extend(new);
    (after, gain(world, &removed(world, removal, &[]), removal).is_some())
}

/// Checks three removals from a household. Returns the number of those that need safeguards.
fn three_removals(random: &mut Random) -> usize {
    let (mut world, mut facts, mut harmful) = (household(random), Vec::new(), 0);
    for _ in 0..3 {
        let removal = match random.below(3) {
            0 => expiry(&world, random),
            _ => erasure(&world, &format!("{}{}", ["u", "e1"][random.below(2)], random.below(3))),
        };
        let is_harmful;
        (world, is_harmful) = check(&world, &removal, &mut facts);
        harmful += usize::from(is_harmful);
    }
    harmful
}

/// In these households, no vertex of a strand keeps it from others by the owner that it has.
#[test]
fn a_strand_of_nobody_stays_so() {
    for seed in [867, 1354, 1401, 1410, 1425, 1479] {
        assert!(three_removals(&mut Random::new(seed)) > 0);
    }
}

#[test]
fn erasures_and_expiries_give_nothing_to_others() {
    let (removals, harmful) = (Cell::new(0), Cell::new(0));
    each_seed(100, |random| {
        harmful.set(harmful.get() + three_removals(random));
        removals.set(removals.get() + 3);
    });
    assert!(
        harmful.get() * 10 >= removals.get() - 3,
        "{harmful:?} of {removals:?} need safeguards"
    );
}

#[test]
fn the_message_of_a_borrower_goes_to_nobody_when_the_link_of_the_owner_expires() {
    let stated = |identifiers, day| trusted(Trust::Server, seen(identifiers, &[day]));
    let link = named("anna", stated("u0 e1 p1", 7));
    let borrowed = named("carl", stated("p1 d1", 9));
    let evidence = [link.clone(), borrowed, stated("u0 e1 d1", 11), stated("p1 a11", 5)];
    let world = from_scratch(&rules(), &evidence, &[]);
    let removal = Removal { remaining: vec![link.without_contributions()], ..Removal::default() };
    let (_, is_harmful) = check(&world, &removal, &mut Vec::new());
    assert!(is_harmful);
}

/// The rows are a function of evidence and safeguards: in any order, in a new epoch, and after the
/// safeguards are undone.
#[test]
fn safeguards_are_facts_like_others() {
    each_seed(80, |random| {
        let before = household(random);
        let removal =
            if random.one_in(2) { expiry(&before, random) } else { erasure(&before, "u0") };
        let facts = safeguards(&before, &removal, 1);
        let mut evidence: Vec<Evidence> = counted(&before).into_iter().cloned().collect();
        evidence.retain(|_| !random.one_in(4));
        evidence.extend((0..6).map(|_| {
            let later = message(random, 3);
            Evidence {
                days: later.days.iter().map(|day| Day(day.0 + 6)).collect(),
                ..without(&later, |_| true)
            }
        }));
        random.shuffle(&mut evidence);
        let mut world = from_scratch(&rules(), &[], &facts);
        evidence.chunks(1).for_each(|one| drop(world.observe(one)));
        assert_eq!(difference(&world, &from_scratch(&rules(), &evidence, &facts)), None);
        assert_eq!(unsettled(&world).or(outdated(&world)), None);
        coverage::everybody_is_found(&world).unwrap();
        assert_eq!(difference(&world, &built_again(&world)), None);
        let undo = Undo { author: String::new(), reason: String::new(), at_ms: 2 };
        for fact in &facts {
            let effects = world.resolver().undo(fact.id, &undo).unwrap().unwrap();
            world.memory.apply(effects);
        }
        assert_eq!(difference(&world, &from_scratch(&rules(), &evidence, &[])), None);
    });
}

fn built_again(world: &World) -> World {
    let (mut next, mut cursor) = (World::new(rules()), BuildCursor::START);
    let inputs = world.memory.rows().filter(|(key, _)| RowKey::is_input(key));
    let writes = inputs.map(|(key, value)| (*key, Some(value.clone()))).collect();
    next.memory.apply(crate::Effects { writes, ..Default::default() });
    while !EpochBuild::new(&next.memory, &next.rules, cursor).is_ready().unwrap() {
        let step =
            EpochBuild::new(&next.memory, &next.rules, cursor).advance(&world.memory).unwrap();
        next.memory.apply(step.effects);
        cursor = step.cursor;
    }
    next
}

/// The graph of a script after the erasure of `u0`, and the safeguards.
fn erased(script: &str) -> (World, Vec<Safeguard>) {
    let world = told(script);
    let removal = erasure(&world, "u0");
    let (after, is_harmful) = check(&world, &removal, &mut Vec::new());
    assert!(is_harmful);
    (after, removal.safeguards(&world.memory, &world.rules, 0).unwrap().needed)
}

#[test]
fn a_tablet_keeps_its_past_and_follows_its_next_user() {
    let (mut world, found) = erased("see u0 d1 @1,2\nsee u1 d1 @1,2,3\nsee d1 @1,3,5");
    assert!(matches!(found[..], [Safeguard::Owners(_)]), "{found:?}");
    let owner = |world: &World, day| {
        let anonymous = seen("d1", &[]).strand;
        parts(world)[&Part::Interaction(anonymous, Day(day))].0
    };
    let (partner, nobody) = (vertex("u1"), vertex("d1"));
    assert_eq!([1, 3, 5].map(|day| owner(&world, day)), [nobody, partner, nobody]);
    world.observe(&[seen("u1 d1", &[7]), seen("d1", &[7, 8, 12])]);
    assert_eq!([5, 7, 8].map(|day| owner(&world, day)), [nobody, partner, nobody]);
    world.observe(&[seen("u1 d1", &[9])]);
    assert_eq!([1, 5, 8, 12].map(|day| owner(&world, day)), [nobody, nobody, partner, partner]);
}

#[test]
fn a_mailbox_of_three_stays_shared_until_an_operator_decides() {
    let (mut world, found) = erased("see u0 e1 @1,5,9,20\nsee u1 e1 @2,3\nsee u2 e1 @15,16");
    assert_eq!(found, [Safeguard::Shared(vertex("e1"))]);
    assert_eq!(world.profiles(), "e1 | u1 | u2");
    world.fact(&fact(1, 1, must("u1", "e1")));
    assert_eq!(world.profiles(), "u1 e1 | u2");
}

#[test]
fn a_safeguard_yields_to_the_alias_of_a_server() {
    let apart = Safeguard::Apart(vertex("u1"), vertex("u2")).into_fact(1);
    let evidence = [seen("u1 e1", &[1, 2]), seen("u2 e1", &[5, 6])];
    let mut world = from_scratch(&rules(), &evidence, &[apart]);
    assert_eq!(world.profiles().matches('|').count(), 1);
    world.observe(&[server_alias(seen("u1 u2", &[7]))]);
    assert!(world.profiles().contains("u1 u2"), "{}", world.profiles());
}

#[test]
fn a_customer_of_their_own_needs_no_safeguard() {
    let world = told("see u0 e0 a1 @1,2\nsee a1 @3\nsee u1 e1 a2 @1");
    assert_eq!(safeguards(&world, &erasure(&world, "u0"), 0), []);
}

#[test]
fn a_safeguard_ends_with_the_last_user_of_its_vertex() {
    let (world, _) = erased("see u0 e1 @1,5\nsee u1 e1 @2,6");
    let found = erasure(&world, "u1").safeguards(&world.memory, &world.rules, 1).unwrap();
    let shared = Safeguard::Shared(vertex("e1")).into_fact(0);
    assert_eq!((found.needed, found.obsolete), (Vec::new(), [shared.id].into()));
}

/// A customer who lost an interaction could lose a refusal with it.
#[test]
fn an_erasure_takes_nothing_from_others() {
    each_seed(100, |random| {
        let world = household(random);
        let removal = erasure(&world, "u0");
        let after = removed(&world, &removal, &safeguards(&world, &removal, 0));
        let (old, new) = (parts(&world), parts(&after));
        let erased = old.get(&Part::Vertex(vertex("u0"))).map(|(root, _)| *root);
        for (part, (root, is_customer)) in &old {
            if *is_customer && Some(*root) != erased && new.contains_key(part) {
                let home = new.get(&Part::Vertex(*root));
                assert_eq!(
                    new.get(part),
                    home,
                    "{part:?}\n{}\nbecomes\n{}",
                    text(&world),
                    text(&after)
                );
            }
        }
    });
}

#[test]
fn a_customer_stays_whole_without_the_message_that_joined_them() {
    let mut world = told("see u1 a1 @2,3 carl\nsee e1 @3,5 carl\nsee u0 @4 anna\nsee u0 e1 a1 @1");
    let removal = erasure(&world, "u0");
    world = removed(&world, &removal, &safeguards(&world, &removal, 0));
    assert!(world.profiles().contains("u1 e1"), "{}", world.profiles());
    assert_eq!(unsettled(&world), None);
    world.fact(&fact(1, 1, crate::tests::never("u1", "e1")));
    assert!(!world.profiles().contains("u1 e1"), "{}", world.profiles());
}
