//! The record of an anchor. The methods of [`Anchor`](crate::Anchor) read and change it.

use std::sync::{Arc, LazyLock};

use acquaint_identity::SortedMap;
use acquaint_profile::reading::Shelf;
use acquaint_profile::rollup::{Fields, PartReader};
use acquaint_profile::{Day, StrandId, Timestamp};
use serde::{Deserialize, Serialize};

use super::{NotableRow, RollupRow, SeenRow, StrandRow, stored};
use crate::codec::Body;
use crate::{Error, InteractionId, MessageHash, Position};

static EMPTY: LazyLock<Arc<Head>> = LazyLock::new(Arc::default);

/// All that an anchor stores beside its interactions, as long as that is small.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Head {
    /// The main row of the rollup of all days. It comes first, so that a lookup decodes no more.
    pub(crate) total: Option<RollupRow>,
    /// Of a weak anchor: the same for its latest day. Only earlier days are loose.
    pub(crate) last_day: Option<(Day, RollupRow)>,
    pub(crate) strands: SortedMap<StrandId, StrandRow>,
    pub(crate) marks: SortedMap<MarkId, Mark>,
    pub(crate) notable: SortedMap<Shelved, NotableRow>,
    pub(crate) spilled: Spilled,
}

/// The tables whose rows are loose.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) struct Spilled {
    pub(crate) strands: bool,
    pub(crate) marks: bool,
    pub(crate) notable: bool,
}

/// The place of an interaction in the index.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub struct Shelved {
    /// Whether a public key has sent it. Such keys have shelves of their own.
    pub public: bool,
    /// The shelf.
    pub shelf: Shelf,
    /// Its position in the timeline.
    pub position: Position,
}

stored!(Head);

impl Head {
    /// The head of an anchor without any row.
    pub(crate) fn empty() -> Arc<Self> {
        Arc::clone(&EMPTY)
    }

    pub(crate) fn is_empty(&self) -> bool {
        *self == **EMPTY
    }

    /// The main row of the rollup of all days.
    pub fn total(&self) -> Option<&RollupRow> {
        self.total.as_ref()
    }

    /// Whether an encoded head has a total.
    pub(crate) fn has_total(bytes: &[u8]) -> Result<bool, Error> {
        // An option begins as a boolean does.
        Body::of::<Self>(bytes)?.next()
    }

    /// Some parts of the total of an encoded head, with the size of the whole total.
    pub(crate) fn decode_total(
        bytes: &[u8],
        reader: &PartReader,
    ) -> Result<Option<(RollupRow, usize)>, Error> {
        let mut body = Body::of::<Self>(bytes)?;
        if !body.next::<bool>()? {
            return Ok(None);
        }
        let total = RollupRow::next_in(&mut body, reader)?;
        Ok(Some((total, bytes.len() - body.bytes_left())))
    }
}

/// A message id, with the strand unless that is its smallest.
pub type MarkId = (MessageHash, Option<StrandId>);

/// A [`SeenRow`] without the half of its id that is a hash of message and strand.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) struct Mark {
    pub(crate) strand: StrandId,
    pub(crate) reused: bool,
    /// [`Timestamp::MIN`] once the interaction is removed.
    pub(crate) time: Timestamp,
    pub(crate) sequence: [u8; 8],
}

impl Mark {
    pub(crate) fn of(SeenRow { strand, reused, time, row }: SeenRow) -> Self {
        Self { strand, reused, time, sequence: std::array::from_fn(|at| row.0[at]) }
    }

    pub(crate) fn row(&self, (message, _): MarkId) -> SeenRow {
        let mut row = InteractionId::of(message, &self.strand);
        row.0[..self.sequence.len()].copy_from_slice(&self.sequence);
        SeenRow { strand: self.strand, reused: self.reused, time: self.time, row }
    }

    /// The position of its interaction, unless that is removed.
    pub(crate) fn position(&self, id: MarkId) -> Option<Position> {
        (self.time != Timestamp::MIN).then(|| (self.time, self.row(id).row))
    }
}
