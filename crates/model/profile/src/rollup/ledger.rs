//! The lists in the ledgers of orders and of answers: sorted by time, and limited to the newest.
//!
//! An entry that is among the newest of a sum is among the newest of each of its parts. The order
//! of merges therefore does not change which entries stay.

/// Adds sorted entries to sorted ones.
pub(super) fn add_sorted<T: Ord>(entries: &mut Vec<T>, added: Vec<T>) {
    // Most entries arrive in the order of time.
    let is_sorted = entries.last() <= added.first();
    entries.extend(added);
    if !is_sorted {
        entries.sort();
    }
}

/// Removes the entries of a kind, except for the newest `max`, and returns them.
pub(super) fn take_oldest<T>(
    entries: &mut Vec<T>,
    max: usize,
    is_limited: impl Fn(&T) -> bool,
) -> Vec<T> {
    let count = entries.iter().filter(|entry| is_limited(entry)).count();
    let limited = entries.extract_if(.., |entry| is_limited(entry));
    limited.take(count.saturating_sub(max)).collect()
}
