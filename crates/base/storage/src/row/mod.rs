//! The types of rows, and those that the consensus crate stores in CF log and CF meta.
//!
//! Every type here is stored on disk, and `tests/frozen/` has its bytes.
//! `docs/internals/formats.md` has the rules for a change.

mod anchors;
mod audit;
mod backup;
mod causes;
mod consensus;
mod erasure_survey;
mod experience;
mod feed;
mod head;
mod hold;
mod identity;
mod layout;
mod lifecycle;
mod outbox;
mod refold;
mod registry;
mod revoked_scope;
mod source;
mod story;
mod webhook;

pub use anchors::{
    FeedPosition, InteractionRow, RollupRow, SeenRow, StoredBytesRow, StrandInteractionRow,
    StrandRow,
};
pub use audit::{
    ALL_CUSTOMERS, AuditExtentRow, AuditRow, AuditedCustomerRow, Repeats, ShownPart, ShownProfile,
};
pub use backup::BackupRow;
pub use causes::{CauseList, Causes};
pub use consensus::{EntryRow, MembersRow, MembershipRow, PayloadRow, PositionRow, VoteRow};
pub use erasure_survey::{Claimants, ErasureSurvey, KeptIdentifier, MessagePrefix};
pub use experience::{
    Audience, CustomerTransitions, ExperienceRow, MembershipCause, SegmentRow, Silence, Standing,
    StandingsRow, SubscriptionRow, Transition, TransitionsRow,
};
pub use feed::{
    AddedInteractions, AllChanged, CursorError, FactSections, FeedChange, FeedChangeRow,
    FeedCursor, FeedEntryRow, ValueEffects,
};
pub use head::{Head, MarkId, Shelved};
pub(crate) use head::{Mark, Spilled};
pub use hold::Hold;
pub use identity::{IdentityRow, WatermarkRow};
pub use layout::{FeedSpan, Hosts, LayoutPlanRow, LayoutRow, SiteRow};
pub use lifecycle::{
    ErasedPart, ErasurePlan, ErasureProgress, ErasureRow, FenceRow, OwnIdentifier, RetentionRow,
    ScrubRow, TextSearch, Tombstone, UndoRow,
};
pub use outbox::{OutboxRecord, OutboxRow};
pub use refold::{RefoldSumsRow, RefoldsRow, Revocation, Selection, Sweep};
pub use registry::{
    AccessKeyRow, AccessRight, MemberRow, NodeRow, OrderSources, PeerProofRow, PrivacyPolicyRow,
    QuotasRow, SettingRow, WorkspaceNameRow, WorkspaceRow,
};
pub use revoked_scope::RevokedScope;
pub use source::{RemarkRow, SOURCE_SAMPLES_MAX, SourceRow, SourceSample, SourceTotals};
pub use story::{
    NotableRow, OfThingRow, ReadingRow, StoryRules, consent_purposes_setting, opt_outs_setting,
    things_setting, trait_rules_setting,
};
pub use webhook::{
    AttemptsRow, DeadLetterRow, DeliveryRow, PendingMessage, WebhookAttempt, WebhookFailure,
    WebhookRow, WebhookSecret,
};

/// Implements [`crate::codec::Stored`] with version 1.
macro_rules! stored {
    ($($row:ident),+ $(,)?) => {
        $(
            impl crate::codec::Stored for $row {
                const NAME: &'static str = stringify!($row);
                const VERSION: u8 = 1;
            }
        )+
    };
}
pub(crate) use stored;
