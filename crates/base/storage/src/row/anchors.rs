//! The rows of an anchors group.

use std::{
    collections::{BTreeMap, BTreeSet},
    fmt,
    sync::atomic::{AtomicU64, Ordering},
};

use acquaint_identity::{Contribution, Evidence, FactId};
use acquaint_profile::rollup::{Fields, PartReader, Parts, StorySum};
use acquaint_profile::{IdentifierId, Interaction, Rollup, StrandId, Timestamp, WorkspaceId};
use serde::{Deserialize, Deserializer, Serialize, Serializer};

use super::{Causes, stored};
use crate::codec::{self, Body, Stored, broken, decode_body, decode_first, extended};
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

/// The rollup of an anchor, or one of the two parts of a large one ([`crate::RollupId`]).
#[derive(Clone, Debug, PartialEq, Eq)]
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

    /// Decodes only some parts of a row. One of an early version has all of them.
    pub fn decode_parts(bytes: &[u8], reader: &PartReader) -> Result<Self, Error> {
        let body = Body::of::<Self>(bytes).filter(|body| matches!(body.version, 3..=6));
        let Some(mut body) = body.filter(|_| reader.parts() != Parts::ALL) else {
            return codec::decode(bytes);
        };
        let mut rollup = reader.rollup(&mut body)?;
        let (has_texts, has_overflow) = body.next()?;
        if body.version >= 4 {
            rollup.story = reader.story(&mut body)?;
        }
        if body.version == 6 {
            rollup.decisions = body.next()?;
        }
        if body.version >= 5 && reader.parts().traits {
            rollup.set_precedences(body.next()?).map_err(Self::wrong)?;
        }
        Ok(Self { rollup, has_texts, has_overflow })
    }

    fn wrong(message: &str) -> Error {
        broken::<Self>(Self::VERSION, message.to_owned())
    }

    /// The row with a body of version 4.
    fn with_story(
        (rollup, has_texts, has_overflow, story): (Rollup, bool, bool, StorySum),
    ) -> Self {
        Self { rollup: Rollup { story, ..rollup }, has_texts, has_overflow }
    }
}

/// Version 1 was the rollup alone. Version 2 had no overflow row, version 3 no story, version 4 no
/// precedences, and version 5 no decisions.
impl Stored for RollupRow {
    const NAME: &'static str = "RollupRow";
    const VERSION: u8 = 6;

    fn version(&self) -> u8 {
        if !self.rollup.decisions.is_empty() {
            return Self::VERSION;
        }
        if self.rollup.has_precedences() {
            return 5;
        }
        if self.rollup.story == StorySum::default() { 3 } else { 4 }
    }

    fn decode_old(version: u8, body: &[u8]) -> Result<Self, Error> {
        let ((rollup, has_texts), has_overflow) = match version {
            1 => ((decode_body(Self::NAME, version, body)?, true), false),
            2 => (decode_body(Self::NAME, version, body)?, false),
            3 => decode_body(Self::NAME, version, body)?,
            4 => return decode_body(Self::NAME, version, body).map(Self::with_story),
            5 => {
                let (earlier, precedences) = decode_body(Self::NAME, version, body)?;
                let mut row = Self::with_story(earlier);
                row.rollup.set_precedences(precedences).map_err(Self::wrong)?;
                return Ok(row);
            }
            _ => return Err(broken::<Self>(version, "expected version 1 to 6".to_owned())),
        };
        Ok(Self { rollup, has_texts, has_overflow })
    }
}

impl Serialize for RollupRow {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        let (first, story) =
            ((&self.rollup, self.has_texts, self.has_overflow), &self.rollup.story);
        match self.version() {
            3 => first.serialize(serializer),
            4 => (first, story).serialize(serializer),
            5 => (first, story, self.rollup.precedences()).serialize(serializer),
            _ => (first, story, &self.rollup.decisions, self.rollup.precedences())
                .serialize(serializer),
        }
    }
}

impl<'de> Deserialize<'de> for RollupRow {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        let (earlier, decisions, precedences) = Deserialize::deserialize(deserializer)?;
        let mut row = Self::with_story(earlier);
        row.rollup.decisions = decisions;
        row.rollup.set_precedences(precedences).map_err(serde::de::Error::custom)?;
        Ok(row)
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

/// Evidence to be delivered to the identity group.
#[derive(Clone, Debug, PartialEq, Eq, Deserialize)]
pub struct OutboxRow {
    /// The workspace.
    pub workspace: WorkspaceId,
    /// The complete evidence of one strand and source.
    pub evidence: Evidence,
    /// The causes of its change. A row without them has version 1.
    pub causes: Causes,
}

impl Serialize for OutboxRow {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        let causes = Some(self.causes).filter(|causes| *causes != Causes::UNNAMED);
        extended((&self.workspace, &self.evidence), causes, serializer)
    }
}

impl Stored for OutboxRow {
    const NAME: &'static str = "OutboxRow";
    const VERSION: u8 = 2;

    fn version(&self) -> u8 {
        if self.causes == Causes::UNNAMED { 1 } else { Self::VERSION }
    }

    fn decode_old(version: u8, body: &[u8]) -> Result<Self, Error> {
        let (workspace, evidence) = decode_first::<Self, _>(version, body)?;
        Ok(Self { workspace, evidence, causes: Causes::UNNAMED })
    }
}

/// The interactions that a command added.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct ChangeRow {
    /// The workspace.
    pub workspace: WorkspaceId,
    /// The interactions, in the order of the command.
    pub added: Vec<Added>,
}

/// An interaction added to an anchor.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Added {
    /// The anchor.
    pub anchor: IdentifierId,
    /// The exact set of identifiers of the message.
    pub strand: StrandId,
    /// The time in the interaction's key.
    pub time: Timestamp,
    /// The id in the interaction's key.
    pub row: InteractionId,
}

/// The size of a workspace's interactions in one group, as they are encoded before compression.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct StoredBytesRow {
    /// The sum of the sizes.
    pub bytes: u64,
}

stored!(FeedPosition, SeenRow, StrandRow, StrandInteractionRow, ChangeRow, StoredBytesRow);
