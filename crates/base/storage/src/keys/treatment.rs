//! The treatment of each kind of row by an erasure.
//!
//! The matches have no wildcard, so a new kind does not compile without a treatment. The test with
//! planted texts fails if it finds one in a row that is declared to have none.

#![deny(clippy::wildcard_enum_match_arm, clippy::match_wildcard_for_single_variants)]

use acquaint_identity::RowKey;
use serde::Serialize;

use super::Key;

/// The effect of an erasure on the rows of a kind.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize)]
#[serde(rename_all = "snake_case")]
pub enum Treatment {
    /// Those of the person are deleted.
    Deleted,
    /// They are computed again from the remaining interactions.
    Recomputed,
    /// They stay without the person's part.
    Blanked,
    /// They stay. Of a person they have only hashes and times.
    Hashes,
    /// They stay. They have only settings and counters.
    Impersonal,
}

impl Key {
    /// The effect of an erasure on this row.
    pub fn treatment(&self) -> Treatment {
        match self {
            Self::Interaction { .. }
            | Self::Notable { .. }
            | Self::OfThing { .. }
            | Self::StrandInteraction { .. }
            | Self::Outbox { .. }
            | Self::Standings { .. } => Treatment::Deleted,
            Self::Head { .. }
            | Self::Vertex { .. }
            | Self::Rollup { .. }
            | Self::RollupOverflow { .. }
            | Self::Strand { .. }
            | Self::RefoldSums { .. } => Treatment::Recomputed,
            Self::Identity { row, .. } => of_graph(row),
            Self::Source { .. }
            | Self::AuditRecord { .. }
            | Self::Delivery { .. }
            | Self::DeadLetter { .. }
            | Self::Transitions { .. } => Treatment::Blanked,
            Self::Seen { .. }
            | Self::Refolds { .. }
            | Self::FeedChange { .. }
            | Self::AuditedCustomer { .. }
            | Self::Erasure { .. }
            | Self::Fence { .. } => Treatment::Hashes,
            Self::Watermark { .. }
            | Self::Workspace { .. }
            | Self::WorkspaceName { .. }
            | Self::AccessKey { .. }
            | Self::Setting { .. }
            | Self::Node { .. }
            | Self::Slots { .. }
            | Self::Quotas { .. }
            | Self::StoredBytes { .. }
            | Self::Aliases { .. }
            | Self::FeedEntry { .. }
            | Self::FeedMark { .. }
            | Self::AuditExtent { .. }
            | Self::Webhook { .. }
            | Self::Attempts { .. }
            | Self::Subscription { .. } => Treatment::Impersonal,
        }
    }
}

fn of_graph(row: &RowKey) -> Treatment {
    match row {
        RowKey::Evidence { .. }
        | RowKey::Withheld { .. }
        | RowKey::Spelling { .. }
        | RowKey::VertexEvidence { .. }
        | RowKey::Vertex { .. }
        | RowKey::Link { .. }
        | RowKey::Trait { .. }
        | RowKey::Identifier { .. }
        | RowKey::Profile { .. }
        | RowKey::Member { .. }
        | RowKey::Candidate { .. }
        | RowKey::CoOccurrence { .. }
        | RowKey::Attribution { .. }
        | RowKey::Extent { .. }
        | RowKey::Claim { .. }
        | RowKey::Mail { .. } => Treatment::Recomputed,
        RowKey::Fact { .. } => Treatment::Blanked,
        RowKey::Pending { .. } | RowKey::Safeguards { .. } => Treatment::Hashes,
        RowKey::Rules { .. }
        | RowKey::Revoked { .. }
        | RowKey::Epochs
        | RowKey::PendingCount
        | RowKey::SafeguardCount => Treatment::Impersonal,
    }
}
