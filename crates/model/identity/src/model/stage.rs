//! The stages of derived work, in the order in which their results feed each other.
//!
//! ```text
//! sources ─► authority ─► staff ─► mailboxes ─► co-occurrence ─► people ─► assets of people ─┐
//!   ┌───────────────────────────────────────────────────────────────────────────┘
//!   └► layer 1: owners ─► groups ─► layer 2 … ─► layer 3 … ─► strands
//! ```
//!
//! - A task is a stage and the id of what it works on. It computes one derived value again from
//!   rows.
//! - Tasks may run twice or in another order and still lead to the same rows. The order only saves
//!   work.

use serde::{Deserialize, Serialize};

/// A stage. Smaller numbers run first. The numbers are part of stored keys.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub struct Stage(pub u8);

impl Stage {
    /// Withholds or restores the evidence of a source.
    pub const SOURCE: Self = Self(0);
    /// Counts the evidence of a vertex again, after the trust of the vertex changed.
    pub const AUTHORITY: Self = Self(1);
    /// Decides whether a login belongs to staff.
    pub const STAFF: Self = Self(2);
    /// Decides how a mailbox with several logins links.
    pub const MAILBOX: Self = Self(3);
    /// Counts the pairs of people who were seen with an asset.
    pub const CO_OCCURRENCE: Self = Self(4);
    /// Computes which identifiers are one person.
    pub const PEOPLE: Self = Self(5);
    /// Enqueues the assets that a vertex shares with others, after it changed its profile.
    pub const SHARED_ASSETS: Self = Self(6);
    /// Enqueues all assets of a vertex, after it became able or unable to own any.
    pub const ALL_ASSETS: Self = Self(7);
    /// Attributes all strands of a vertex.
    pub const STRANDS: Self = Self(30);
    /// Attributes one strand.
    pub const STRAND: Self = Self(31);

    /// Decides who owns an asset of the layer.
    pub(crate) const fn ownership(layer: u8) -> Self {
        Self(8 + 2 * layer)
    }

    /// Computes which unowned assets of the layer belong together.
    pub(crate) const fn grouping(layer: u8) -> Self {
        Self(9 + 2 * layer)
    }

    /// The layer of an ownership or grouping stage, and whether it is an ownership stage.
    pub(crate) const fn layer(self) -> Option<(u8, bool)> {
        if self.0 < 8 || self.0 >= Self::STRANDS.0 {
            return None;
        }
        Some(((self.0 - 8) / 2, self.0.is_multiple_of(2)))
    }
}

/// The highest layer that rules may use: [`Stage`] has numbers for no more.
pub const LAYER_MAX: u8 = 8;
