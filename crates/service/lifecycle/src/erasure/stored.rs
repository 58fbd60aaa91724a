//! Reads and changes the rows of erasures in the registry, as many at a time as fit into a command.

use std::collections::BTreeSet;

use acquaint_api::limits::ERASURE_MEMBERS_MAX;
use acquaint_error::Error;
use acquaint_profile::WorkspaceId;
use acquaint_replica::ErasurePlace;
use acquaint_storage::command::LifecycleCommand;
use acquaint_storage::row::{ErasurePlan, ErasureRow};
use acquaint_storage::{Key, NameHash, Read};

use crate::Lifecycle;

/// The erasures that run together.
pub(super) const BATCH_ERASURES: usize = 256;
/// The attempts to change an erasure while the leader records progress.
pub(super) const CHANGE_ATTEMPTS: usize = 4;

impl Lifecycle {
    /// Reads as many of these erasures as fit into a command, and takes them out of the list.
    pub(super) async fn load_next(
        &self,
        workspace: WorkspaceId,
        places: &mut Vec<ErasurePlace>,
    ) -> Result<Vec<ErasureRow>, Error> {
        let first = Vec::from_iter(places.iter().copied().take(BATCH_ERASURES));
        let read = self.read(workspace, move |context| {
            let mut rows = Vec::new();
            let mut members = 0;
            let mut count = 0;
            for (_, id) in first {
                if members >= ERASURE_MEMBERS_MAX {
                    break;
                }
                let row = context.view.get::<ErasureRow>(&Key::Erasure { workspace, id })?;
                members += row.as_ref().map_or(0, |row| size(&row.plan));
                rows.extend(row);
                count += 1;
            }
            Ok((rows, count))
        });
        let (rows, count) = read.await?;
        places.drain(..count);
        Ok(rows)
    }

    /// Changes erasures. After a conflict, all that were stored together are changed again.
    pub(super) async fn change_erasures(
        &self,
        workspace: WorkspaceId,
        places: &[ErasurePlace],
        change: impl Fn(&mut ErasureRow),
    ) -> Result<(), Error> {
        let mut places = places.to_vec();
        let mut conflicts = 0;
        while !places.is_empty() {
            let mut rows = self.load_next(workspace, &mut places).await?;
            rows.iter_mut().for_each(&change);
            if self.save(&mut rows).await? {
                conflicts = 0;
                continue;
            }
            conflicts += 1;
            if conflicts == CHANGE_ATTEMPTS {
                let message = "cannot change an erasure: it keeps changing".to_owned();
                return Err(Error::Unavailable { message });
            }
            places.splice(..0, rows.iter().map(place));
        }
        Ok(())
    }

    /// Stores the next revisions of erasures. Returns false if one has changed meanwhile.
    pub(super) async fn save(&self, rows: &mut [ErasureRow]) -> Result<bool, Error> {
        rows.iter_mut().for_each(|row| row.revision += 1);
        self.register(LifecycleCommand::SaveErasures(rows.to_vec())).await
    }
}

/// The place of an erasure in the order of time.
pub(super) fn place(row: &ErasureRow) -> ErasurePlace {
    (row.time, NameHash::of(&row.id))
}

/// The size of a plan in members. The hash of a message has a quarter of their bytes.
fn size(plan: &ErasurePlan) -> usize {
    let messages: usize = plan.survey.messages.values().map(BTreeSet::len).sum();
    plan.parts.len() + plan.own.len() + plan.survey.kept.len() + messages / 4
}
