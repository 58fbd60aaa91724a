//! The rows of the index of notable interactions that a read of a story needs.

use std::collections::BTreeMap;

use acquaint_profile::reading::Shelf;
use acquaint_storage::Key;

/// The rows of one shelf, and those that are read without an index.
pub(crate) const ROWS_MAX: usize = 4_000;

/// The part of a story to read.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Depth {
    /// The latest notable interactions, and the latest other events of each name.
    Recent,
    /// All notable interactions.
    Notable,
    /// Those on one shelf.
    Shelf(Shelf),
    /// The matters and the conversations, which answer each other.
    Service,
}

impl Depth {
    /// The rows of a shelf that are read.
    pub fn rows_max(self, shelf: Shelf) -> usize {
        match (self, shelf) {
            (Self::Shelf(own), _) if own != shelf => 0,
            (Self::Service, Shelf::Orders | Shelf::Remarks | Shelf::Events) => 0,
            // An open matter can have any age.
            (Self::Shelf(_) | Self::Service | Self::Notable, _) | (_, Shelf::Matters) => ROWS_MAX,
            (Self::Recent, Shelf::Orders | Shelf::Contacts) => 200,
            (Self::Recent, Shelf::Remarks | Shelf::Events) => 40,
        }
    }
}

/// A shelf, and whether it is that of public keys.
pub type Place = (bool, Shelf);

/// The rows of the index for a profile.
pub struct Shelves {
    /// The keys of interactions by shelf, latest first: one more than its limit, if it has more.
    pub keys: BTreeMap<Place, Vec<Key>>,
    /// Whether all notable interactions of the profile were found.
    pub(crate) has_all: bool,
    /// Whether anchors were left out.
    pub truncated: bool,
}
