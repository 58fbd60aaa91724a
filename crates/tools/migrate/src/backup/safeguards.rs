//! Finds the safeguards of the erasures that an old ledger adds to a restored point.
//!
//! An erasure states safeguards so that it merges no two other customers. The ledger of an earlier
//! release lacks them, and a point from before the person's messages does not lead to them again.
//! The archived log after the point has them.

use std::collections::BTreeMap;

use acquaint_backup::{Offline, RestorePlan};
use acquaint_identity::{Fact, FactId};
use acquaint_profile::WorkspaceId;
use acquaint_storage::row::{ErasureRow, PayloadRow};
use acquaint_storage::{GroupId, KeyRange};

use crate::Error;
use crate::old::identity::{self, OldIdentityCommand};
use crate::old::{self, Release};

/// The safeguards of each workspace.
pub(super) type Safeguards = BTreeMap<WorkspaceId, BTreeMap<FactId, Fact>>;

/// The safeguards that the old cluster stated after the point of a restore.
pub(super) fn after_the_point(plan: &RestorePlan) -> Result<Safeguards, Error> {
    let mut found = Safeguards::new();
    plan.for_later_entries(|group, entry| {
        if matches!(group, GroupId::Identity(_))
            && let (_, PayloadRow::Command(command)) = old::entry(entry)?
            && !command.is_empty()
            && let Some(OldIdentityCommand::State(workspace, fact)) =
                identity::command(Release::Later, &command)?
            && fact.id.is_of_safeguard()
        {
            found.entry(workspace).or_default().insert(fact.id, fact);
        }
        Ok::<_, Error>(())
    })?;
    Ok(found)
}

/// Gives the safeguards of each workspace to one of its pending erasures, which states them.
pub(super) fn add_to_erasures(offline: &mut Offline, mut found: Safeguards) -> Result<(), Error> {
    Ok(offline.for_pages::<ErasureRow>(KeyRange::erasures(), |offline, rows| {
        let mut batch = offline.store.batch(GroupId::Registry);
        for (key, mut row) in rows {
            if row.is_planned
                && row.progress.answers.is_none()
                && let Some(safeguards) = found.remove(&row.workspace)
            {
                row.plan.safeguards.extend(safeguards);
                batch.put(&key, &row);
            }
        }
        Ok(batch.commit()?)
    })?)
}
