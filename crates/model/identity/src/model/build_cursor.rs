//! The progress of a build: the inputs that a partition under new rules contains so far.

use serde::{Deserialize, Serialize};

use crate::model::{FactId, RowKey, SourceId, StrandId};

/// A position in the inputs. A build reads them in order of key, evidence before facts.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum BuildCursor {
    /// Evidence up to this key, and no facts.
    Evidence(Option<(StrandId, SourceId)>),
    /// All evidence, and facts up to this key.
    Facts(Option<FactId>),
    /// All inputs, and every input that arrives later.
    All,
}

impl BuildCursor {
    /// The position before the first input.
    pub const START: Self = Self::Evidence(None);

    /// Whether the build has passed the row. Rows that are neither evidence nor facts are always
    /// visible to it.
    pub(crate) fn has_passed(&self, key: &RowKey) -> bool {
        match (key, self) {
            (RowKey::Evidence { strand, source }, Self::Evidence(last)) => {
                last.is_some_and(|last| (*strand, *source) <= last)
            }
            (RowKey::Fact { fact }, Self::Facts(last)) => last.is_some_and(|last| *fact <= last),
            (RowKey::Fact { .. }, Self::Evidence(_)) => false,
            _ => true,
        }
    }

    /// The share of the evidence that the build has read, in thousandths. Strand ids are hashes, so
    /// a position among them tells how many came before it.
    #[must_use]
    pub fn per_mille(&self) -> u32 {
        match self {
            Self::Evidence(None) => 0,
            Self::Evidence(Some((strand, _))) => {
                u32::from(u16::from_be_bytes([strand.0[0], strand.0[1]])) * 1_000 / 65_536
            }
            Self::Facts(_) | Self::All => 1_000,
        }
    }
}
