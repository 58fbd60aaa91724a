//! The state machines of a run: small ones of the simulation, or those of the product.

use acquaint_history::NumberSet;
use acquaint_storage::{Error, GroupId, SlotMap, Store};

use crate::clients::BoardKey;
use crate::machines::{self, Collected};
use crate::profiles;
use crate::settings::{COLLECTOR, KEYS};

/// The state machines of a run.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Scenario {
    /// Boards and a collector, which report every applied command.
    Boards,
    /// The machines of a node for registry, anchors and identity, with their background loops.
    Profiles,
}

impl Scenario {
    /// The messages of a key.
    pub(crate) fn pinned(
        self,
        store: &Store,
        map: SlotMap,
        board_key: BoardKey,
    ) -> Result<NumberSet, Error> {
        match self {
            Scenario::Boards => machines::pinned(store, board_key.0, board_key.1),
            Scenario::Profiles => profiles::interactions(store, map, board_key),
        }
    }

    /// Whether the outbox of a board is delivered.
    pub(crate) fn is_delivered(self, store: &Store, board: GroupId) -> Result<bool, Error> {
        match self {
            Scenario::Boards => {
                let taken = machines::watermark(store, COLLECTOR, board)?;
                Ok(machines::outbox_after(store, board, taken, 1)?.is_empty())
            }
            Scenario::Profiles => profiles::is_delivered(store, board),
        }
    }

    /// The delivered messages with their number of deliveries.
    pub(crate) fn collected(
        self,
        store: &Store,
        map: SlotMap,
        boards: impl Iterator<Item = GroupId>,
    ) -> Result<Vec<Collected>, Error> {
        if self == Scenario::Boards {
            return machines::collected(store, COLLECTOR);
        }
        let mut collected = Vec::new();
        for board_key in boards.flat_map(|board| (0..KEYS).map(move |key| (board, key))) {
            collected.extend(profiles::known_to_identity(store, map, board_key)?);
        }
        Ok(collected)
    }
}
