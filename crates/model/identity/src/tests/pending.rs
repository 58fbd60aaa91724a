//! A command that exceeds its budget leaves tasks to steps, reports it, and ends with the same
//! rows.

use crate::tests::{World, difference, from_scratch, rules, seen, vertex};
use crate::{Evidence, Lookup, Rules};

fn step_until_settled(world: &mut World) -> usize {
    let mut steps = 0;
    while !world.resolver().pending(1).unwrap().is_empty() {
        world.step();
        steps += 1;
        assert!(steps < 10_000, "the steps do not end");
    }
    steps
}

#[test]
fn a_region_past_the_bound_is_attached_by_its_anchor_and_finished_by_steps() {
    let mut rules = rules();
    rules.region_vertices_max = 3;
    let mut world = World::new(rules.clone());
    let evidence =
        [seen("u1 e1", &[1]), seen("e1 e2", &[1]), seen("e2 e3", &[1]), seen("e3 e4", &[1])];
    for evidence in &evidence {
        world.observe(std::slice::from_ref(evidence));
    }
    let Lookup::Profile(view) = world.resolver().lookup(vertex("e4")).unwrap() else {
        panic!("what is new is found all the same")
    };
    assert!(view.pending);
    assert!(step_until_settled(&mut world) > 0);
    assert_eq!(world.profiles(), "u1 e1 e2 e3 e4");
    rules.region_vertices_max = 100;
    assert_eq!(world.partition(), from_scratch(&rules, &evidence, &[]).partition());
}

/// A profile with more than sixty times as many vertices as a command may read.
#[test]
fn a_large_region_ends_like_a_small_one() {
    let mut rules = rules();
    let address = |number: u32| format!("e{}", 100 + number);
    let chain: Vec<Evidence> = (0..150)
        .map(|number| seen(&format!("{} {}", address(number), address(number + 1)), &[1]))
        .collect();
    rules.namespaces[1].per_profile_max = 1_000;
    let scratch = from_scratch(&rules, &chain, &[]);
    let mut world = World::new(Rules { region_vertices_max: 2, ..rules });
    world.observe(&chain);
    let steps = step_until_settled(&mut world);
    assert!((1..20).contains(&steps), "{steps} steps: the region is repaired more than once");
    assert_eq!(difference(&world, &scratch), None);
    assert_eq!(world.resolver().profiles(None, usize::MAX).unwrap().len(), 1);
}
