//! The rows of an anchors group.

use std::{
    collections::{BTreeMap, BTreeSet},
    fmt,
    sync::atomic::{AtomicU64, Ordering},
};

use acquaint_identity::{Contribution, Evidence, FactId};
use acquaint_profile::rollup::{Fields, PartReader, Parts};
use acquaint_profile::{Interaction, Rollup, StrandId, Timestamp};
use serde::{Deserialize, Serialize};

use super::stored;
use crate::codec::{Body, Stored};
use crate::{Error, InteractionId};

/// A position in the outbox or the change feed of a group: a log entry, and the number of a row
/// within it.
#[derive(
    Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize,
)]
pub struct FeedPosition {
    /// The index of the log entry.
    pub index: u64,
    /// The number of the row within the entry.
    pub seq: u32,
}

impl fmt::Display for FeedPosition {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}.{}", self.index, self.seq)
    }
}

/// One interaction.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct InteractionRow {
    /// The normalized message.
    pub interaction: Interaction,
    /// The exact set of identifiers of the message.
    pub strand: StrandId,
    /// The message's contribution to the identity evidence.
    pub contribution: Contribution,
    /// The operator facts that revoke the message. While there are any, it contributes no identity
    /// evidence. The interaction itself stays in timeline and rollup.
    pub revoked_by: BTreeSet<FactId>,
}

/// The decoded interactions of all stores of this process.
static INTERACTIONS_DECODED: AtomicU64 = AtomicU64::new(0);

impl InteractionRow {
    /// Whether its contribution is a part of the evidence of its strand.
    #[must_use]
    pub fn is_evidence(&self) -> bool {
        self.revoked_by.is_empty() && !self.interaction.is_by_id()
    }

    /// The number of rows that this process has decoded.
    pub(crate) fn decoded() -> u64 {
        INTERACTIONS_DECODED.load(Ordering::Relaxed)
    }
}

impl Stored for InteractionRow {
    const NAME: &'static str = "InteractionRow";
    const VERSION: u8 = 1;

    fn count_decoded() {
        INTERACTIONS_DECODED.fetch_add(1, Ordering::Relaxed);
    }
}

/// The dedup mark of a message in an anchor, with the key of its interaction.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct SeenRow {
    /// The exact set of identifiers of the message.
    pub strand: StrandId,
    /// Whether the message id also arrived with other identifiers. Only the row of the smallest
    /// strand records this.
    pub reused: bool,
    /// The time in the interaction's key.
    pub time: Timestamp,
    /// The id in the interaction's key.
    pub row: InteractionId,
}

impl SeenRow {
    /// The marks of two messages that share their id. The first belongs under the key without a
    /// strand. The smaller strand gets that place, so the order of arrival does not matter.
    pub fn share_id(self, other: Self) -> (Self, Self) {
        let (front, behind) =
            if self.strand < other.strand { (self, other) } else { (other, self) };
        (Self { reused: true, ..front }, Self { reused: false, ..behind })
    }
}

/// The rollup of an anchor, or one of the two parts of a large one ([`crate::RollupId`]).
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct RollupRow {
    /// The sum of the interactions.
    pub rollup: Rollup,
    /// Whether an interaction may have a note or a text. If not, the search index reads none.
    pub has_texts: bool,
    /// Whether the rest of the sum is in an overflow row.
    pub has_overflow: bool,
}

impl RollupRow {
    /// A row without an overflow row.
    pub fn new(rollup: Rollup, has_texts: bool) -> Self {
        Self { rollup, has_texts, has_overflow: false }
    }

    /// Decodes only some parts of a row.
    pub fn decode_parts(bytes: &[u8], reader: &PartReader) -> Result<Self, Error> {
        Self::next_in(&mut Body::of::<Self>(bytes)?, reader)
    }

    /// The same for a row that is the next field of a value.
    pub(crate) fn next_in(body: &mut Body<'_>, reader: &PartReader) -> Result<Self, Error> {
        if reader.parts() == Parts::ALL {
            return body.next();
        }
        let rollup = reader.rollup(body)?;
        let (has_texts, has_overflow) = body.next()?;
        Ok(Self { rollup, has_texts, has_overflow })
    }
}

/// The identity evidence of a strand.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct StrandRow {
    /// The evidence by source.
    pub sources: BTreeMap<String, Evidence>,
    /// The last outbox row with evidence of this strand.
    pub last_outbox: Option<FeedPosition>,
}

/// An index entry from a strand to one of its interactions. The key contains all data.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct StrandInteractionRow;

/// The size of a workspace's interactions in one group, as they are encoded before compression.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct StoredBytesRow {
    /// The sum of the sizes.
    pub bytes: u64,
}

stored!(FeedPosition, SeenRow, StrandRow, StrandInteractionRow, RollupRow, StoredBytesRow);
