//! Writes the decisions of a command of an identity group.

use std::collections::BTreeMap;

use acquaint_consensus::At;
use acquaint_feed::FeedWriter;
use acquaint_identity::{Effects, EpochBuild, IdentifierId, ProfileChange, RowKey};
use acquaint_profile::WorkspaceId;
use acquaint_storage::row::{AllChanged, CauseList, Causes, FeedChange};
use acquaint_storage::{Batch, Error, Graph, PartitionId};

use crate::serving_rules::{Epochs, ServingRules};

/// The maximum number of profile ids in a row of the local feed: about one megabyte.
const FEED_IDS_MAX: usize = 65_536;

/// The effects of a command on the serving partition, and on the one that is being built.
pub(super) struct Decided {
    serving: (PartitionId, Effects),
    building: Option<(PartitionId, Effects)>,
}

impl Decided {
    /// Whether work is left for steps.
    pub(super) fn is_pending(&self) -> bool {
        let building = self.building.as_ref();
        self.serving.1.pending || building.is_some_and(|(_, effects)| effects.pending)
    }

    /// Whether the command itself has left work in the serving partition.
    pub(super) fn has_left_work(&self) -> bool {
        let (_, Effects { writes, pending, .. }) = &self.serving;
        *pending && writes.iter().any(|write| matches!(write, (RowKey::Pending { .. }, Some(_))))
    }
}

/// Applies the effects on the serving partition to the one that is being built. Nothing is written
/// yet, so both read the rows from before the command.
pub(super) fn follow(
    effects: Effects,
    serving_rules: &ServingRules,
    epochs: &Epochs,
    batch: &Batch<'_>,
) -> Result<Decided, Error> {
    let mut building = None;
    if let Some((partition, cursor)) = serving_rules.building() {
        let rules = epochs.rules(batch, partition)?;
        let graph = Graph::new(batch, partition);
        let followed = EpochBuild::new(&graph, &rules, cursor).follow(&effects)?;
        building = Some((partition, followed));
    }
    Ok(Decided { serving: (serving_rules.partition, effects), building })
}

/// Writes the effects of a command, and its changes of profiles at the end.
#[must_use = "without `finish`, the changes of profiles are lost"]
pub(super) struct Writing {
    at: At,
    /// Those of the changes that are added next.
    pub(super) causes: Causes,
    changed: BTreeMap<WorkspaceId, Changed>,
}

/// The changed profiles of a workspace.
#[derive(Default)]
struct Changed {
    changes: Vec<(ProfileChange, Causes)>,
    members: Vec<(IdentifierId, Causes)>,
}

impl Writing {
    pub(super) fn new(at: At) -> Self {
        Self { at, causes: Causes::NONE, changed: BTreeMap::new() }
    }

    pub(super) fn write(&mut self, decided: Decided, batch: &mut Batch<'_>) {
        let (partition, effects) = decided.serving;
        partition.write(effects.vertices, effects.writes, batch);
        if !effects.changes.is_empty() || !effects.members.is_empty() {
            let changed = self.changed.entry(partition.workspace).or_default();
            changed.changes.extend(effects.changes.into_iter().map(|one| (one, self.causes)));
            changed.members.extend(effects.members.into_iter().map(|id| (id, self.causes)));
        }
        if let Some((partition, effects)) = decided.building {
            partition.write(effects.vertices, effects.writes, batch);
        }
    }

    pub(super) fn change(&mut self, workspace: WorkspaceId, change: ProfileChange) {
        self.changed.entry(workspace).or_default().changes.push((change, self.causes));
    }

    /// Writes the changes to the local feed.
    pub(super) fn finish(self, feed: &FeedWriter, batch: &mut Batch<'_>) -> Result<(), Error> {
        let changed = self.changed.into_iter();
        let changed = changed.map(|(workspace, changed)| {
            let (change, causes) = changed.for_feed();
            (workspace, change, causes)
        });
        feed.put_caused(self.at.index, changed, batch)
    }
}

impl Changed {
    fn for_feed(self) -> (FeedChange, CauseList) {
        let (changes, mut causes): (Vec<_>, Vec<_>) = self.changes.into_iter().unzip();
        let (members, of_members): (Vec<_>, Vec<_>) = self.members.into_iter().unzip();
        causes.extend(of_members);
        let causes = CauseList::from_iter(causes);
        let of_changes = changes.iter().map(|change| change.old.len() + change.new.len());
        if of_changes.sum::<usize>() + members.len() > FEED_IDS_MAX {
            return (FeedChange::All(AllChanged::TooMany), causes.union().into());
        }
        (FeedChange::Profiles { changes, members }, causes)
    }
}
