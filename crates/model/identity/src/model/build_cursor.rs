//! The progress of a build: the inputs that a partition under new rules contains so far.

use serde::{Deserialize, Serialize};

use crate::model::{FactId, KeyId, RowKey, SourceId, StrandId};

/// A position in the inputs. A build reads them in order of key, evidence before facts.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum BuildCursor {
    /// Evidence up to this key in the serving partition, and no facts.
    Evidence(Option<(KeyId, StrandId, SourceId)>),
    /// All evidence, and facts up to this key.
    Facts(Option<FactId>),
    /// All inputs, and every input that arrives later.
    All,
}

impl BuildCursor {
    /// The position before the first input.
    pub const START: Self = Self::Evidence(None);

    /// Whether the build has passed a fact, or evidence of the serving partition.
    pub(crate) fn has_passed(&self, key: &RowKey) -> bool {
        match (key, self) {
            (RowKey::Evidence { anchor, strand, source }, Self::Evidence(last)) => {
                last.is_some_and(|last| (*anchor, *strand, *source) <= last)
            }
            (RowKey::Fact { fact }, Self::Facts(last)) => last.is_some_and(|last| *fact <= last),
            (RowKey::Fact { .. }, Self::Evidence(_)) => false,
            _ => true,
        }
    }

    /// The share of the evidence that the build has read, in thousandths. Vertex ids are hashes, so
    /// a position among them tells how many came before it.
    #[must_use]
    pub fn per_mille(&self) -> u32 {
        match self {
            Self::Evidence(None) => 0,
            Self::Evidence(Some((anchor, ..))) => {
                u32::from(u16::from_be_bytes([anchor.0[0], anchor.0[1]])) * 1_000 / 65_536
            }
            Self::Facts(_) | Self::All => 1_000,
        }
    }
}
