//! The identity engine beside its floor.

#![allow(clippy::unwrap_used)]

use std::process::Command;

use acquaint_benches::benchmarks::identity::beside_map::{Floor, HASH_MAP, row};
use acquaint_benches::benchmarks::identity::{Message, OTHER_PROGRAM, Stream, resolve};
use acquaint_benches::harness::options::Options;

#[test]
fn the_floor_counts_the_identifiers_of_all_resolved_messages() {
    let (stream, rules, mut floor) = (Stream::load(), Stream::rules(), Floor::default());
    let resolved = resolve(&stream, 1, &rules, |added| floor.count(added));
    let messages = stream.messages(1, 0..resolved.messages, &rules);
    let expected = messages.iter().flat_map(Message::identifiers).count();
    assert!(expected > resolved.messages);
    assert_eq!(floor.counts.values().sum::<u64>(), expected as u64);
}

#[tokio::test]
async fn only_the_program_of_this_build_has_a_ratio() {
    let options = Options { profiles: 1, rounds: 1, ..Options::from_environment().unwrap() };
    let row = row(&Stream::load(), &options).await.unwrap();
    assert!(row.ratio(HASH_MAP).unwrap().median > 0.0);

    let mut command = Command::new(env!("CARGO_BIN_EXE_bench"));
    command.arg("identity/resolve").env("ACQUAINT_TEST_BIN", acquaint_testing::binary());
    let printed = String::from_utf8(command.output().unwrap().stdout).unwrap();
    assert!(printed.trim_end().ends_with(&format!("missing: {OTHER_PROGRAM}")), "{printed}");
}
