//! A command reports every profile that it changes, so that derived data can follow.

use std::collections::BTreeMap;

use crate::tests::World;
use crate::tests::graphs::random::Random;
use crate::tests::graphs::seeds::each_seed;
use crate::{Effects, IdentifierId, Member, StrandPart};

/// The members of every profile.
type Profiles = BTreeMap<IdentifierId, (Vec<Member>, Vec<StrandPart>)>;

fn profiles(world: &World) -> Profiles {
    let views = world.resolver().profiles(None, usize::MAX).unwrap().into_iter();
    views.map(|view| (view.canonical, (view.members, view.strands))).collect()
}

fn decide(world: &World, random: &mut Random, number: u8) -> Effects {
    let resolver = world.resolver();
    match random.below(6) {
        0 => resolver.fact(&random.fact(number)).unwrap().unwrap_or_default(),
        1 => resolver.step().unwrap(),
        _ => resolver.observe(&[random.evidence()]).unwrap(),
    }
}

#[test]
fn every_change_of_a_profile_is_reported() {
    each_seed(60, |random| {
        let mut rules = random.script().rules();
        if random.one_in(2) {
            rules.work_max = u32::try_from(1 + random.below(60)).unwrap();
        }
        let mut world = World::new(rules);
        let mut before = Profiles::new();
        for number in 0..60u8 {
            let effects = decide(&world, random, number);
            world.memory.apply(effects.clone());
            let now = profiles(&world);
            for (id, members) in &now {
                let is_same = before.get(id) == Some(members);
                assert!(is_same || effects.members.contains(id), "{id} after {number}");
            }
            for id in before.keys().filter(|id| !now.contains_key(id)) {
                let mut changes = effects.changes.iter();
                assert!(changes.any(|change| change.old.contains(id)), "{id} after {number}");
            }
            before = now;
        }
    });
}
