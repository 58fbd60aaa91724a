//! The algebra that makes a profile independent of order, batching and grouping.

/// A type with an addition that works in any order and any grouping.
///
/// These laws hold for all values made from interactions. `crates/model/profile/tests/laws` checks
/// them, also for values that exceed every bound:
///
/// - *identity*: merging `empty()` into `a`, or `a` into `empty()`, gives `a`;
/// - *commutative*: merging `b` into `a` gives the same as merging `a` into `b`;
/// - *associative*: `(a + b) + c = a + (b + c)`.
///
/// Bounds must keep the laws: which entries are dropped may depend on the set of merged values,
/// never on their order.
pub trait Monoid: Sized {
    /// The neutral element: the sum of no values.
    fn empty() -> Self;

    /// Adds another value to this one.
    fn merge(&mut self, other: &Self);

    /// Adds another value and consumes it. The result is that of `merge`, without copying what can
    /// be moved.
    fn absorb(&mut self, other: Self) {
        self.merge(&other);
    }
}

/// A monoid in which merging the same value twice changes nothing: maxima, sets, last-writer maps.
///
/// Law: `a + a = a`. Counts and sums are not idempotent, so the caller removes duplicate
/// interactions before it adds them.
pub trait Semilattice: Monoid {}
