//! The report of resolution in memory, for growing numbers of identifiers.

use acquaint_identity::Rules;

use super::{COMMAND_MESSAGES, Resolved, Stream, resolve, shares};

/// Measures from the smallest to the largest number of identifiers, in steps of a factor of ten.
pub(crate) fn bench(stream: &Stream, smallest: usize, largest: usize, rules: &Rules) {
    println!(
        "resolve in memory, one thread: the {} of {} messages and {} identifiers, replicated; no cache",
        stream.name,
        stream.len(1),
        stream.identifiers
    );
    let shares = shares(stream, rules);
    println!(
        "  {:.1} % of the messages change nothing, {:.1} % their evidence only, {:.1} % the graph",
        shares.nothing, shares.evidence_only, shares.graph
    );
    println!(
        "  identifiers    messages  states of evidence        rows  messages/s  x floor  bytes each  a command of {COMMAND_MESSAGES}"
    );
    let mut wanted = smallest;
    while wanted <= largest {
        print(&resolve(stream, wanted, rules, |_| {}));
        wanted *= 10;
    }
}

fn print(resolved: &Resolved) {
    let bytes = resolved.bytes_per_identifier;
    println!(
        "  {:>11}  {:>10}  {:>18}  {:>10}  {:>10.0}  {:>7.3}  {:>10}  {}",
        resolved.identifiers,
        resolved.messages,
        resolved.states,
        resolved.rows(),
        resolved.messages_per_second(),
        resolved.measure_share_of_floor(),
        bytes.map_or("unknown".to_owned(), |bytes| bytes.to_string()),
        resolved.commands,
    );
}
