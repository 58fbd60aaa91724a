//! Message streams for import tests.
//!
//! - The omnichannel stream is an outside data set, in the folder `ACQUAINT_TEST_OMNICHANNEL`. Its
//!   lines are in order of arrival, and some are late, repeated or out of order.
//! - The sample comes from `acquaint generate` with a fixed seed, so it is always available.

use std::io::{BufRead, BufReader};
use std::path::PathBuf;
use std::process::Command;

use flate2::read::GzDecoder;
use rand::SeedableRng;
use rand::rngs::ChaCha8Rng;
use rand::seq::SliceRandom;
use serde_json::Value;

use crate::binary;

/// The folder of the omnichannel stream and its ground truth, if one is named.
pub fn omnichannel_dir() -> Option<PathBuf> {
    std::env::var_os("ACQUAINT_TEST_OMNICHANNEL").map(PathBuf::from)
}

/// The first `lines` messages of the omnichannel stream, or `None` if no folder is named.
pub fn omnichannel(lines: usize) -> Option<Vec<Value>> {
    let path = omnichannel_dir()?.join("events.ndjson.gz");
    let file = std::fs::File::open(path).expect("the folder has the stream");
    let reader = BufReader::new(GzDecoder::new(file));
    let parse = |line: std::io::Result<String>| {
        let line = line.expect("the stream can be read");
        serde_json::from_str(&line).expect("the stream is NDJSON")
    };
    Some(reader.lines().take(lines).map(parse).collect())
}

/// A generated shop, the same on every machine. Its messages cover the whole year: up to
/// `interactions`, and at most 30 per customer, with some duplicates in addition.
pub fn sample(customers: u32, interactions: usize) -> Vec<Value> {
    let at_least = customers as usize;
    let interactions = interactions.clamp(at_least, at_least * 30);
    let dir = tempfile::tempdir().expect("a directory can be made");
    let path = dir.path().join("sample.ndjson");
    let status = Command::new(binary())
        .args(["generate", "--seed", "7", "--customers", &customers.to_string()])
        .args(["--interactions", &interactions.to_string(), "--out"])
        .arg(&path)
        .status()
        .expect("the binary can be run");
    assert!(status.success(), "generate failed: {status}");
    let text = std::fs::read_to_string(path).expect("generate wrote its file");
    let parse = |line: &str| serde_json::from_str(line).expect("generate writes NDJSON");
    text.lines().map(parse).collect()
}

/// The messages in a random order, drawn from `seed`.
pub fn shuffled(messages: &[Value], seed: u64) -> Vec<Value> {
    let mut shuffled = messages.to_vec();
    shuffled.shuffle(&mut ChaCha8Rng::seed_from_u64(seed));
    shuffled
}
