//! The identity engine beside its floor.

#![allow(clippy::unwrap_used)]

use acquaint_benches::identity::{Message, Stream, resolve};
use acquaint_benches::set::contender::Runs;
use acquaint_benches::set::identity::{Floor, HASH_MAP, OTHER_PROGRAM, row};
use acquaint_benches::set::options::{Mode, Options};
use acquaint_benches::set::ratio::Ratio;

async fn ratio(has_other_program: bool) -> Result<f64, String> {
    let usual = Options::parse(Mode::Quick, &[]).unwrap();
    let options = Options { has_other_program, identifiers: 1, rounds: 1, ..usual };
    let row = row(&options, &mut Runs::new()).await.unwrap();
    Ratio { name: "identity", other: HASH_MAP, row }.value().map(|ratio| ratio.median)
}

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
    assert_eq!(ratio(true).await, Err(OTHER_PROGRAM.to_owned()));
    assert!(ratio(false).await.unwrap() > 0.0);
}
