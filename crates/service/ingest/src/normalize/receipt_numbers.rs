//! Numbers the messages that a node receives, for their [sequences](acquaint_profile::Sequence).
//!
//! The numbers of a millisecond begin at its first microsecond. So they continue after a restart,
//! and those of two nodes have the order of their clocks, without any coordination.

use std::sync::atomic::{AtomicU64, Ordering};

use acquaint_profile::Timestamp;

/// The next free number.
#[derive(Debug, Default)]
pub(crate) struct ReceiptNumbers(AtomicU64);

impl ReceiptNumbers {
    /// Reserves a number for each message of a request, and returns the first one.
    pub(crate) fn reserve(&self, received: Timestamp, messages: usize) -> u64 {
        let of_clock = u64::try_from(received.0).unwrap_or(0).saturating_mul(1_000);
        self.0.fetch_max(of_clock, Ordering::Relaxed);
        self.0.fetch_add(messages as u64, Ordering::Relaxed)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn numbers_follow_the_clock_and_never_go_back() {
        let numbers = ReceiptNumbers::default();
        let requests = [(7, 2), (7, 1_500), (8, 1), (3, 1), (20, 1)];
        let firsts = requests.map(|(time, messages)| numbers.reserve(Timestamp(time), messages));
        assert_eq!(firsts, [7_000, 7_002, 8_502, 8_503, 20_000]);
    }
}
