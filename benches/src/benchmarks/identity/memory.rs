//! The rows and the memory of resolution. The floor looks up the same rows, and inserts each into a
//! hash map.

use acquaint_identity::Rules;

use super::resolve::{resolve, shares};
use super::stream::Stream;
use crate::results::row::Row;

pub(super) fn rows(
    stream: &Stream,
    identifiers: usize,
    rules: &Rules,
) -> impl Iterator<Item = Row> {
    let resolved = resolve(stream, identifiers, rules, |_| {});
    let rate = resolved.messages_per_second();
    let bytes =
        resolved.bytes_per_identifier.map(|bytes| ("bytes for an identifier", bytes as f64));
    let speed = Row::new("memory/rate", "the rows in memory", "messages/s", rate)
        .latency(&(&resolved.commands).into())
        .details([
            ("identifiers", resolved.identifiers as f64),
            ("messages", resolved.messages as f64),
            ("states of evidence", resolved.states as f64),
            ("rows", resolved.rows() as f64),
        ])
        .details(bytes)
        .beside("hash map of the rows", rate / resolved.measure_share_of_floor());
    let shares = shares(stream, rules);
    let effects = Row::new("memory/effects", "messages that change the graph", "%", shares.graph)
        .details([("only their evidence", shares.evidence_only), ("nothing", shares.nothing)]);
    [speed, effects].into_iter()
}
