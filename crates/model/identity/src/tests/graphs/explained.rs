//! Every customer is explained by a complete path, and every subgraph contains both ends of its
//! links.

use std::collections::BTreeSet;

use crate::tests::World;
use crate::tests::graphs::random::Random;
use crate::{Explanation, LinkRule, Lookup};

/// The number of random graphs per property.
const SEEDS: u64 = 100;

/// A graph of random evidence and facts.
fn random_world(seed: u64) -> World {
    let random = &mut Random::new(seed);
    let mut world = World::new(random.script().rules());
    let evidence: Vec<_> = (0..25).map(|_| random.evidence()).collect();
    world.observe(&evidence);
    for number in 0..3 {
        let fact = random.fact(number);
        world.fact(&fact);
    }
    while !world.resolver().pending(1).unwrap().is_empty() {
        world.step();
    }
    world
}

#[test]
fn both_ends_of_every_link_are_drawn() {
    for seed in 0..SEEDS {
        let world = random_world(seed);
        for view in world.resolver().profiles(None, usize::MAX).unwrap() {
            let subgraph = world.resolver().subgraph(&view).unwrap();
            let vertices: Vec<_> = subgraph.vertices.iter().map(|vertex| vertex.vertex).collect();
            let accepted = subgraph.links.iter().map(|link| (link.from, link.to));
            let refused = subgraph.refused.iter().map(|link| (link.from, link.to));
            for (from, to) in accepted.chain(refused) {
                assert!(vertices.contains(&from) && vertices.contains(&to), "seed {seed}");
            }
            assert_eq!(subgraph.weakest.is_some(), !subgraph.links.is_empty());
        }
    }
}

#[test]
fn whoever_looks_up_as_one_is_explained_by_a_path_with_days_and_messages() {
    for seed in 0..SEEDS {
        let world = random_world(seed);
        for view in world.resolver().profiles(None, usize::MAX).unwrap() {
            let theirs = |vertex| match world.resolver().lookup(vertex).unwrap() {
                Lookup::Profile(found) => found.root == view.root,
                _ => false,
            };
            let members = view.members.iter().map(|member| member.vertex);
            let members: Vec<_> = members.filter(|vertex| theirs(*vertex)).collect();
            for pair in members.windows(2).filter(|pair| pair[0] != pair[1]) {
                let (a, b) = (pair[0], pair[1]);
                let explanation = world.resolver().explain(a, b).unwrap();
                let Explanation::Linked { path, weakest } = explanation else {
                    panic!("seed {seed}: {a:?} and {b:?}: {explanation:?}")
                };
                assert!(weakest < path.len());
                let mut at = a;
                for step in path {
                    assert_eq!(step.from, at);
                    at = step.to;
                    if !matches!(step.rule, LinkRule::MustLink(_)) {
                        assert!(step.seen.days > 0, "seed {seed}: {step:?}");
                        assert!(!step.seen.strands.is_empty(), "seed {seed}: {step:?}");
                    }
                }
                assert_eq!(at, b);
            }
        }
    }
}

#[test]
fn each_member_but_one_has_a_merge_and_each_merge_its_earliest_evidence() {
    let mut told = 0;
    for seed in 0..SEEDS {
        let world = random_world(seed);
        let resolver = world.resolver();
        for view in resolver.profiles(None, usize::MAX).unwrap() {
            let merges = resolver.merges(&view).unwrap();
            let members = BTreeSet::from_iter(view.members.iter().map(|member| member.vertex));
            let joined = BTreeSet::from_iter(merges.iter().map(|merge| merge.joined));
            assert_eq!(joined.len(), merges.len(), "seed {seed}: {merges:?}");
            assert_eq!(members.difference(&joined).count(), 1, "seed {seed}: {view:?} {merges:?}");
            for merge in merges.iter().filter(|one| !matches!(one.rule, LinkRule::MustLink(_))) {
                let link = resolver.link_of(merge).unwrap();
                let origin = resolver.origin(link.from, link.to).unwrap();
                assert!(!origin.ways.is_empty(), "seed {seed}: {link:?}");
                if let ([direct], Some(first)) = (&origin.ways[0][..], link.seen.first) {
                    assert!(direct.day <= first, "seed {seed}: {link:?} {origin:?}");
                }
                told += 1;
            }
        }
    }
    assert!(told > SEEDS, "{told}");
}
