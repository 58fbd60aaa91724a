//! The identity resolver: it partitions identifiers into customers, as a pure function of a set of
//! evidence.
//!
//! ```text
//! evidence ─► exact counts ─► people ────────────► assets ──────► strands
//! facts ────┘ (reversible)    Kruskal with         owners,        attribution
//!                             constraints          by layer
//! ```
//!
//! - The partition depends on the *set* of evidence and facts, not on the order, the batches or the
//!   duplicates in which they arrive. A command that exceeds its budget stores the remaining tasks
//!   for [`Resolver::step`]. Whenever no task is pending, the rows are a function of the set.
//! - Vertices are a part of this function, too: evidence holds canonical values, and the rules of
//!   an epoch have the function that gives their matching keys.
//! - Retracted evidence leaves exactly the rows that were there before. So does an undone fact,
//!   which only keeps its own row.
//! - [`Resolver`] writes nothing. It reads through a [`Reader`] and returns [`Effects`].
//! - There is no clock, no randomness, no IO, no floating point and no iteration over hash maps.
//!
//! # Terms
//!
//! - A *vertex* stands for a matching key. All identifiers with the same key (`a+x@mail`, `a@mail`)
//!   are one vertex.
//! - An *asset* is a vertex that people share or hand on: a phone, a card, a device, a browser. All
//!   other vertices name people.
//! - A *strand* is an exact set of identifiers that were seen together. Its interactions are stored
//!   under its *anchor*, the strongest of them.
//! - A *hub* is a vertex with more neighbours in a namespace than one person or household has. Its
//!   links to them stop.
//! - A *safeguard* is a fact of hashes that takes the place of erased or expired evidence.
//!
//! # Rooms
//!
//! | module | contents |
//! |---|---|
//! | `names` | names of people as they are written; it imports from no other room |
//! | `model` | inputs, rows, decisions and answers; it only imports from `names` |
//! | `store` | graphs in memory, and the records that one command reads and changes |
//! | `worklist` | the tasks of a command, and the changes that cause them |
//! | `intake` | evidence, operator facts and revoked sources, as counts on rows |
//! | `people` | the partition of people: regions, constraints, staff and shared mailboxes |
//! | `ownership` | the owners of assets, and the attribution of interactions |
//! | `query` | lookups, explanations, subgraphs, merges, changes of profiles |
//! | `removal` | the safeguards that a removal of evidence needs |
//! | `rules_file` | rules as people write them, and their differences |

mod drain;
mod epoch_build;
mod intake;
mod model;
mod names;
mod ownership;
mod people;
mod preview;
mod query;
mod removal;
mod resolver;
mod rules_file;
mod store;
mod worklist;

pub use epoch_build::{BuildStep, EpochBuild};
pub use model::{
    ALGORITHM, AttributionRow, Beginning, BuildCursor, BuildingEpoch, Candidate, CandidateRow,
    Cause, Class, CoOccurrenceRow, Contradiction, Contribution, DAYS_MAX, Day, DayRange,
    Description, Doubt, EXTENT_ROWS_MAX, Effects, EpochsRow, Evidence, EvidenceChange,
    EvidenceIdentifier, Explanation, ExtentRow, FACTS_PER_VERTEX_MAX, Fact, FactId, FactRow,
    GuessedLogin, HubSide, IDENTIFIERS_SHOWN_MAX, IdentifierId, IdentifierRow, InvalidId,
    KeptOwners, KeyId, KeyPattern, LAYER_MAX, LinkRow, LinkRule, LoginRow, Lookup, Matching,
    MatchingFunction, MatchingKey, MatchingRow, MatchingTable, Member, MemberIdentifier, MemberRow,
    Merge, Moment, NamespaceRule, Origin, Outline, OwnershipPeriod, PendingRow, Placement,
    ProfileChange, ProfileRow, ProfileView, Rank, Reader, Reason, Refusal, Refused, RetiringEpoch,
    RevokedMessage, RevokedRow, RowKey, RowPrefix, RowValue, Rules, RulesRow,
    SAFEGUARDS_PER_VERTEX_MAX, SHARERS_SHOWN_MAX, SUBGRAPH_REFUSED_MAX, SUBGRAPH_VERTICES_MAX,
    SUBGRAPH_VERTICES_PER_RANK_MAX, Safeguard, SafeguardsRow, Scope, Sharing, Sighting, SortedMap,
    Source, SourceId, SourcePage, Stage, Standing, Statement, Step, Stopped, StrandId, StrandPart,
    Subgraph, SubgraphVertex, TRAIT_VALUES_MAX, TraitKind, TraitRow, Trust, Undo, ValueId, Vertex,
    VertexRow,
};
pub use names::{Agreement, MailboxName, NameFields, NameRules, PersonName};
pub use ownership::periods::PERIODS_MAX;
pub use preview::Preview;
pub use removal::{Removal, Safeguarding};
pub use resolver::Resolver;
pub use rules_file::{RULES_BYTES_MAX, RuleChange, RulesError, STANDARD_RULES};
pub use store::Memory;

#[cfg(test)]
#[allow(clippy::unwrap_used)]
mod tests;
