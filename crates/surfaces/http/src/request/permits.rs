//! Permits of a resource that all callers share: requests in progress, or the memory of bodies.
//!
//! ```text
//! all callers                       ├──────────────────────────────┤
//! public keys, and no credential    ├──────────────────────┤          at most three quarters
//! no credential                     ├───────┤                         at most a quarter
//! ```
//!
//! Callers with a token or the key of a server thus always have a quarter, whatever others send.

use std::sync::Arc;
use std::sync::atomic::{AtomicUsize, Ordering};

use crate::clients::Rank;

/// The permits in use by callers of each rank and those below it, highest rank first.
type Used = [AtomicUsize; 3];

/// The permits of one resource.
#[derive(Debug)]
pub(crate) struct Permits {
    count: AtomicUsize,
    used: Arc<Used>,
}

/// Some permits of one resource, which are released when this is dropped.
#[derive(Debug, Default)]
pub(crate) struct Taken {
    counts: [usize; 3],
    of: Option<Arc<Used>>,
}

impl Permits {
    pub(crate) fn new(count: usize) -> Self {
        Self { count: count.into(), used: Arc::default() }
    }

    /// Changes the number of permits. Those in use stay valid.
    pub(crate) fn resize(&self, count: usize) {
        self.count.store(count, Ordering::Relaxed);
    }

    /// Takes permits until there are `count` of them, without waiting. Returns false if there are
    /// too few.
    pub(crate) fn take(&self, rank: Rank, taken: &mut Taken, count: usize) -> bool {
        let all = self.count.load(Ordering::Relaxed).max(1);
        let limits = [all, all - all / 4, all.div_ceil(4)];
        let shares = match rank {
            Rank::Trusted => 1,
            Rank::Public => 2,
            Rank::Unknown => 3,
        };
        taken.of.get_or_insert_with(|| Arc::clone(&self.used));
        for ((used, limit), held) in
            self.used.iter().zip(limits).zip(&mut taken.counts).take(shares)
        {
            let more = count.saturating_sub(*held);
            let add = |used: usize| used.checked_add(more).filter(|sum| *sum <= limit);
            if more > 0 && used.try_update(Ordering::Relaxed, Ordering::Relaxed, add).is_err() {
                return false;
            }
            *held += more;
        }
        true
    }
}

impl Drop for Taken {
    fn drop(&mut self) {
        let shares = self.of.iter().flat_map(|used| used.iter()).zip(self.counts);
        for (used, held) in shares.filter(|(_, held)| *held > 0) {
            used.fetch_sub(held, Ordering::Relaxed);
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn callers_without_a_credential_leave_permits_to_others() {
        let permits = Permits::new(8);
        let count = |rank: Rank| {
            let take = || {
                let mut taken = Taken::default();
                permits.take(rank, &mut taken, 1).then_some(taken)
            };
            std::iter::from_fn(take).collect::<Vec<_>>()
        };
        let unknown = count(Rank::Unknown);
        let public = count(Rank::Public);
        let trusted = count(Rank::Trusted);
        assert_eq!((unknown.len(), public.len(), trusted.len()), (2, 4, 2));
        drop((unknown, public, trusted));
        assert_eq!(count(Rank::Public).len(), 6);
        assert_eq!(count(Rank::Trusted).len(), 8);

        let in_use = count(Rank::Public);
        permits.resize(4);
        assert_eq!(count(Rank::Trusted).len(), 0);
        drop(in_use);
        assert_eq!(count(Rank::Trusted).len(), 4);
    }
}
