//! Decisions of the resolver: records to write, and profiles that changed. The caller writes them
//! in one batch.

use std::collections::BTreeSet;
use std::sync::Arc;

use serde::{Deserialize, Serialize};

use crate::model::{Evidence, FactId, IdentifierId, KeyId, RowKey, RowValue, StrandId, Vertex};

/// The cause of a change of profiles.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub enum Cause {
    /// New evidence of a strand, with its anchor.
    Strand(IdentifierId, StrandId),
    /// Evidence of a strand that was retracted.
    Retracted(IdentifierId, StrandId),
    /// An operator fact.
    Fact(FactId),
    /// The withdrawal of an operator fact.
    Undo(FactId),
    /// Work that an earlier command left over.
    Step,
    /// Other rules, by their epoch.
    Rules(u32),
}

/// A set of profiles before a command and the profiles that their members are in afterwards.
///
/// - A merge has fewer new ids than old ones; a split has more.
/// - An id on both sides kept its name. If it is the only id, the profile gained or lost an
///   identifier.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub struct ProfileChange {
    /// The profile ids before; empty if all members are new.
    pub old: BTreeSet<IdentifierId>,
    /// The profile ids afterwards; empty if all members are gone.
    pub new: BTreeSet<IdentifierId>,
    /// The cause.
    pub cause: Cause,
}

/// Evidence that is counted from now on, in this state, or no longer.
#[derive(Clone, Debug, PartialEq)]
pub struct EvidenceChange {
    pub(crate) key: RowKey,
    pub(crate) evidence: Arc<Evidence>,
    pub(crate) is_counted: bool,
}

/// A decision of the resolver.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct Effects {
    /// The records of vertices to put, or to delete if there is no value. Each differs from the
    /// stored one.
    pub vertices: Vec<(KeyId, Option<Arc<Vertex>>)>,
    /// The same for loose rows: one entry per key, in an order that is the same on all replicas.
    pub writes: Vec<(RowKey, Option<RowValue>)>,
    /// The changes of the counted evidence in their order, which a build of other rules follows.
    pub evidence: Vec<EvidenceChange>,
    /// Profiles that changed, in order of their old ids.
    pub changes: Vec<ProfileChange>,
    /// The ids of the profiles whose members changed: identifiers, assets, strands, or the days on
    /// which these are theirs. The trust in a member, and a fact about it or about a neighbour,
    /// count too.
    pub members: Vec<IdentifierId>,
    /// Whether work is left for [`crate::Resolver::step`], of this command or of earlier ones.
    pub pending: bool,
}
