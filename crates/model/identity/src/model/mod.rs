//! The types of the identity graph: inputs, rows, decisions and answers.
//!
//! - Nothing here reads rows or decides anything. Of the other rooms, only `names` is imported.

mod build_cursor;
mod contribution;
mod description;
mod effects;
mod epochs;
mod evidence;
mod explanation;
mod fact;
mod guessed_login;
mod ids;
mod key_pattern;
mod matching;
mod merge;
mod placement;
mod reader;
mod row_key;
mod rules;
mod safeguard;
mod sorted_map;
mod stage;
mod standing;
mod subgraph;
mod tables;
pub(crate) mod vendor_ids;
mod vertex;
mod view;

pub use build_cursor::BuildCursor;
pub use contribution::{Contribution, Moment};
pub use description::Description;
pub use effects::{Cause, Effects, EvidenceChange, ProfileChange};
pub use epochs::{BuildingEpoch, EpochsRow, RetiringEpoch, RulesRow};
pub use evidence::{DAYS_MAX, Evidence, EvidenceIdentifier, TRAIT_VALUES_MAX, Trust};
pub use explanation::{
    Contradiction, Explanation, LinkRule, Reason, Refused, Sighting, Step, Stopped,
};
pub use fact::{FACTS_PER_VERTEX_MAX, Fact, FactRow, Refusal, RevokedMessage, Statement, Undo};
pub use guessed_login::GuessedLogin;
pub use ids::{
    Day, FactId, IdentifierId, InvalidId, KeyId, Rank, Source, SourceId, StrandId, ValueId,
};
pub use key_pattern::KeyPattern;
pub use matching::{
    ALGORITHM, Matching, MatchingFunction, MatchingKey, MatchingRow, MatchingTable,
};
pub use merge::{Beginning, Doubt, Merge, Origin};
pub use placement::{Class, DayRange, OwnershipPeriod, Placement, Scope};
pub use reader::{Reader, SourcePage};
pub use row_key::{RowKey, RowPrefix, TraitKind};
pub(crate) use rules::Reach;
pub use rules::{NamespaceRule, Rules, Sharing};
pub use safeguard::{KeptOwners, SAFEGUARDS_PER_VERTEX_MAX, Safeguard, SafeguardsRow};
pub use sorted_map::SortedMap;
pub use stage::{LAYER_MAX, Stage};
pub use standing::Standing;
pub use subgraph::{
    SUBGRAPH_REFUSED_MAX, SUBGRAPH_VERTICES_MAX, SUBGRAPH_VERTICES_PER_RANK_MAX, Subgraph,
    SubgraphVertex,
};
pub use tables::{
    AttributionRow, CandidateRow, CoOccurrenceRow, ExtentRow, IdentifierRow, LinkRow, LoginRow,
    MemberRow, PendingRow, ProfileRow, RevokedRow, RowValue, TraitRow, VertexRow,
};
pub use vertex::{Outline, Vertex};
pub(crate) use vertex::{Row, Table, Tables};
pub use view::{
    Candidate, EXTENT_ROWS_MAX, HubSide, IDENTIFIERS_SHOWN_MAX, Lookup, Member, MemberIdentifier,
    ProfileView, SHARERS_SHOWN_MAX, StrandPart,
};
