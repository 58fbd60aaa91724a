//! Reads the primary data of every earlier release, and translates it into living types.
//!
//! | release | format | rows |
//! |---|--:|---|
//! | 25b63bb | 1 | flat, with the types of [`first`] |
//! | e4eb9d30 | 1 | flat |
//! | 9af08902, 0.2.0 | 2 | packs and loose records |
//! | 0.3.0 | 3 | the same in the compact form |
//!
//! - Keys, packs and the compact form are read by code of this module alone.
//! - A type whose bytes differ from those of the living type has a frozen twin here. The encoding
//!   has no names, so only the order of fields and variants matters.
//! - Any other value is decoded as its living type. `tests/frozen` has the released bytes, so a
//!   change of such a type fails a test, and the type then needs a twin.

pub(crate) mod anchors;
pub(crate) mod erasure;
mod files;
pub(crate) mod first;
#[cfg(test)]
pub(crate) mod fixtures;
pub(crate) mod graph;
pub(crate) mod identity;
mod interaction;
pub(crate) mod keys;
pub(crate) mod registry;
#[cfg(test)]
mod tests;
pub(crate) mod value;

pub(crate) use files::{OldReplica, OldStore, entry, format};

/// The set of types in a store. The first two releases have the same format number.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Release {
    /// Release 25b63bb.
    First,
    /// Any release from e4eb9d30 to 0.3.0.
    Later,
}
