//! The responder of a proposal: the channel to the proposer, and the in-flight bytes reserved for
//! the command.
//!
//! - The reservation is released when the command is applied or refused, not when the proposer
//!   stops waiting: a command that timed out is still queued.

use std::sync::Arc;
use std::sync::atomic::{AtomicU64, Ordering};

use openraft::OptionalSend;
use openraft::raft::responder::Responder;

use crate::runtime::{Oneshot, OneshotReceiverOf, OneshotSender, OneshotSenderOf, Runtime};
use crate::type_config::Types;

/// A responder that holds the reservation of its command.
pub(crate) struct Reply<R: Runtime, T: OptionalSend + 'static> {
    sender: OneshotSenderOf<R, T>,
    reservation: Reservation,
}

impl<R: Runtime, T: OptionalSend + 'static> Reply<R, T> {
    pub(crate) fn new(reservation: Reservation) -> (Self, OneshotReceiverOf<R, T>) {
        let (sender, receiver) = <R::Oneshot as Oneshot>::channel();
        let reply = Reply { sender, reservation };
        (reply, receiver)
    }
}

impl<R: Runtime, T: OptionalSend + 'static> Responder<Types<R>, T> for Reply<R, T> {
    fn on_complete(self, result: T) {
        // Released first, so that the proposer's next command finds the room.
        drop(self.reservation);
        // The proposer may have stopped waiting.
        let _ = self.sender.send(result);
    }
}

/// The bytes of commands that a group has accepted but not applied.
#[derive(Debug, Default)]
pub(crate) struct InFlight {
    bytes: AtomicU64,
}

impl InFlight {
    pub(crate) fn bytes(&self) -> u64 {
        self.bytes.load(Ordering::Relaxed)
    }

    /// Reserves bytes, unless that would exceed the limit. An empty queue accepts a command of any
    /// size, so that a command above the limit is not refused for ever.
    pub(crate) fn take(self: &Arc<Self>, bytes: u64, bytes_max: u64) -> Option<Reservation> {
        self.bytes
            .try_update(Ordering::Relaxed, Ordering::Relaxed, |held| {
                (held == 0 || held.saturating_add(bytes) <= bytes_max).then_some(held + bytes)
            })
            .ok()?;
        Some(Reservation { in_flight: self.clone(), bytes })
    }
}

/// The part of [`InFlight`] reserved for one command, released on drop.
#[derive(Debug)]
pub(crate) struct Reservation {
    in_flight: Arc<InFlight>,
    bytes: u64,
}

impl Drop for Reservation {
    fn drop(&mut self) {
        self.in_flight.bytes.fetch_sub(self.bytes, Ordering::Relaxed);
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn shares_are_bounded_and_come_back() {
        let in_flight = Arc::new(InFlight::default());
        let first = in_flight.take(60, 100);
        assert!(first.is_some());
        assert!(in_flight.take(60, 100).is_none());
        drop(first);
        assert_eq!(in_flight.bytes(), 0);
        assert!(in_flight.take(1_000, 100).is_some(), "alone, any size");
    }
}
