//! The content of a plan, in a form for lookups.

use std::collections::{BTreeMap, BTreeSet};

use acquaint_identity::Scope;
use acquaint_profile::{IdentifierId, StrandId};
use acquaint_storage::row::ErasurePlan;

/// A strand with its anchor.
pub(super) type Strand = (IdentifierId, StrandId);

/// The tombstones and the parts of a plan.
pub(super) struct Extent {
    /// The ids that all spellings of the person's identifiers have in common.
    pub(super) tombstones: BTreeSet<IdentifierId>,
    /// Those of them that the request names or a server has sent, except for devices.
    pub(super) proven: BTreeSet<IdentifierId>,
    parts: BTreeMap<(IdentifierId, Option<StrandId>), Vec<Scope>>,
}

impl Extent {
    pub(super) fn of(plan: &ErasurePlan) -> Self {
        let (mut tombstones, mut proven) = (BTreeSet::new(), BTreeSet::new());
        for (id, own) in &plan.own {
            let common = own.matching_key.unwrap_or(*id);
            tombstones.insert(common);
            proven.extend((own.is_suppressible && !own.is_device).then_some(common));
        }
        let mut parts = BTreeMap::<_, Vec<_>>::new();
        for part in &plan.parts {
            parts.entry((part.anchor, part.strand)).or_default().push(part.scope.clone());
        }
        Self { tombstones, proven, parts }
    }

    /// Whether the person has any days of a strand.
    pub(super) fn touches(&self, strand: Strand) -> bool {
        self.scopes(strand).next().is_some()
    }

    fn scopes(&self, (anchor, strand): Strand) -> impl Iterator<Item = &Scope> {
        [None, Some(strand)]
            .into_iter()
            .filter_map(move |one| self.parts.get(&(anchor, one)))
            .flatten()
    }
}
