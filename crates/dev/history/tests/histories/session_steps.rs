//! Sessions that keep their guarantees, and one violation of each kind.

use acquaint_history::{Guarantee, Position, Step, Stepped, sessions};
use proptest::prelude::*;
use rand::rngs::ChaCha8Rng;
use rand::{RngExt, SeedableRng};

fn step(session: u64, stepped: Stepped, index: u64) -> Step<&'static str> {
    Step { session, key: "a", stepped, position: Position::at(0, index) }
}

fn wrote(session: u64, message: u32, index: u64) -> Step<&'static str> {
    step(session, Stepped::Wrote(message), index)
}

fn read(session: u64, seen: &[u32], index: u64) -> Step<&'static str> {
    step(session, Stepped::Read(seen.iter().copied().collect()), index)
}

fn broken(steps: &[Step<&'static str>]) -> Option<(usize, Guarantee)> {
    let broken = sessions(steps).err();
    broken.map(|broken| (broken.at, broken.guarantee))
}

#[test]
fn each_guarantee_is_checked_by_content_and_by_position() {
    let fine = [wrote(1, 5, 3), read(1, &[4, 5], 4), read(1, &[4, 5], 4), read(2, &[], 0)];
    assert_eq!(broken(&fine), None);
    for (steps, guarantee) in [
        ([wrote(1, 5, 3), read(1, &[4], 4)], Guarantee::ReadYourWrites),
        ([wrote(1, 5, 3), read(1, &[5], 2)], Guarantee::ReadYourWrites),
        ([read(1, &[4, 5], 3), read(1, &[5], 3)], Guarantee::MonotonicReads),
        ([read(1, &[5], 3), read(1, &[5], 2)], Guarantee::MonotonicReads),
    ] {
        assert_eq!(broken(&steps), Some((1, guarantee)), "{steps:?}");
    }
}

#[test]
fn groups_and_keys_are_independent() {
    let mut other_key = read(1, &[], 3);
    other_key.key = "b";
    let mut other_group = read(1, &[5], 3);
    other_group.position = Position::at(1, 1);
    assert_eq!(broken(&[wrote(1, 5, 3), other_key, other_group]), None);
}

proptest! {
    /// Sessions may move between replicas that only advance, as long as each replica is at least as
    /// far as the session. The first one that is not is detected.
    #[test]
    fn the_first_violation_is_reported(seed: u64, steps_count in 2_u64..60) {
        let mut rng = ChaCha8Rng::seed_from_u64(seed);
        let (mut steps, mut written, mut seen) = (Vec::new(), 0, 0);
        let mut first_back = None;
        for at in 0..steps_count {
            if rng.random_range(0..2) == 0 {
                written += 1;
                steps.push(wrote(1, u32::try_from(written).unwrap(), written));
            } else {
                let at_replica = rng.random_range(0..written + 1);
                let numbers: Vec<u32> = (1..=u32::try_from(at_replica).unwrap()).collect();
                steps.push(read(1, &numbers, at_replica));
                if at_replica < seen.max(written) && first_back.is_none() {
                    first_back = usize::try_from(at).ok();
                }
                seen = seen.max(at_replica);
            }
        }
        prop_assert_eq!(sessions(&steps).err().map(|broken| broken.at), first_back);
    }
}
