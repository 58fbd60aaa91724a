//! Compares the target with the registry and with its own manifests, and writes what is missing.
//!
//! - Erasures that the ledger lacks are added at its end. Only then does an empty object fill each
//!   lost number, so a ledger without gaps is complete.
//! - Rows and log entries cannot be written again. Their loss makes a new base due.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use acquaint_profile::WorkspaceId;
use acquaint_storage::row::{ErasureProgress, ErasureRow};
use acquaint_storage::{Key, NameHash, Read, codec};
use futures::StreamExt;

use super::{Backup, End};
use crate::Error;
use crate::archive::inspection::Inspection;
use crate::archive::objects::{Erasures, PAGE_BYTES};
use crate::error::unless_lost;
use crate::target::Listed;

type ErasureId = (WorkspaceId, NameHash);

/// The results of this node's reads of the target.
#[derive(Default)]
pub(super) struct Known {
    data: Inspection,
    /// The intact objects with erasures, by their numbers.
    erasures: BTreeMap<u64, (Listed, Vec<ErasureId>)>,
}

/// Whether the leader has run an erasure, and has not put it into the ledger.
pub(super) fn is_unconfirmed(progress: &ErasureProgress) -> bool {
    progress.answers.is_some() && !progress.is_in_ledger
}

impl Backup {
    /// Inspects and repairs the backup. Returns the number of objects that it has listed.
    pub(super) async fn inspect(self: &Arc<Self>) -> Result<usize, Error> {
        let end = {
            let _turn = self.turn.lock().await;
            let end = self.read_end().await?;
            self.is_paused(&end).await?;
            self.state.lock().is_inspection_due = false;
            end
        };
        let repaired = self.repair_ledger().await;
        self.inspect_data(&end).await.and(repaired)?;
        self.repair_keys(&end).await?;
        let known = self.known.lock().await;
        Ok(known.data.objects + known.erasures.len())
    }

    async fn inspect_data(&self, end: &End) -> Result<(), Error> {
        let Some(base) = &end.base else { return Ok(()) };
        let checked = self.known.lock().await.data.check(self.archive()?, base, end.number).await;
        let loss = match checked {
            Err(error) if error.is_loss() => Some(error.to_string()),
            checked => checked.map(|()| None)?,
        };
        if loss == self.state.lock().loss {
            return Ok(());
        }
        let _turn = self.turn.lock().await;
        let end = self.read_end().await?;
        let mut state = self.state.lock();
        // The objects of a base that has been replaced meanwhile may be pruned.
        if state.newest == Some(base.point.attempt) {
            if let Some(loss) = loss.as_ref().filter(|_| state.loss.is_none()) {
                self.metrics.losses.inc();
                tracing::warn!(%loss, "the backup cannot be restored, and needs a new base");
            }
            state.loss = loss;
        }
        drop(state);
        self.publish(&end);
        Ok(())
    }

    /// Adds a point if the last one has lost its object with the ended keys.
    async fn repair_keys(self: &Arc<Self>, end: &End) -> Result<(), Error> {
        let Some(point) = &end.point else { return Ok(()) };
        if unless_lost(self.archive()?.ledger(point).await)?.is_none() {
            self.metrics.losses.inc();
            tracing::warn!("the backup has lost the ledger of its last point, and writes it again");
            let _turn = self.turn.lock().await;
            self.append(self.read_end().await?, true).await?;
        }
        Ok(())
    }

    /// Writes the erasures and the objects that the ledger lacks.
    pub(super) async fn repair_ledger(self: &Arc<Self>) -> Result<(), Error> {
        let (archive, mut known) = (self.archive()?, self.known.lock().await);
        // An object that is written after the listing must not look lost.
        let named = self.note_erasures(archive.last_erasures().await?);
        let listed = archive.listed_erasures().await?;
        let last = listed.keys().copied().fold(named, u64::max);
        self.read_erasures(&listed, &mut known).await?;
        let lost = Vec::from_iter((1..=last).filter(|one| !known.erasures.contains_key(one)));
        if !lost.is_empty() {
            self.state.lock().is_ledger_incomplete = true;
            // The registry has had every plan of a lost object, but this replica may lag.
            self.local.barrier().await?;
        }
        let mut lacking = self.lacking_erasures(&known, last);
        let mut added = 0;
        while !lacking.is_empty() {
            let read = move |backup: &Arc<Self>| (backup.take_plans(&mut lacking), lacking);
            let rows;
            (rows, lacking) = self.local.run_blocking(self, read).await?;
            let rows = rows?;
            if !rows.is_empty() {
                self.state.lock().is_ledger_incomplete = true;
                added += rows.len();
                self.add_erasures(rows).await?;
            }
        }
        for &number in &lost {
            let (name, empty) = (archive.erasures_name(number), Erasures(Vec::new()));
            match listed.contains_key(&number) {
                true => archive.target.put(&name, empty).await.map(drop)?,
                false => archive.target.create(&name, empty).await.map(drop)?,
            }
        }
        self.state.lock().is_ledger_incomplete = false;
        if !lost.is_empty() {
            self.metrics.losses.inc();
            tracing::warn!(objects = lost.len(), added, "repaired the ledger of the backup");
        } else if added > 0 {
            tracing::info!(added, "added erasures to the ledger of the backup");
        }
        Ok(())
    }

    /// Reads the objects with erasures that are new or have changed.
    async fn read_erasures(
        &self,
        listed: &BTreeMap<u64, Listed>,
        known: &mut Known,
    ) -> Result<(), Error> {
        let archive = self.archive()?;
        known.erasures.retain(|number, (seen, _)| listed.get(number) == Some(seen));
        let mut unknown = listed.clone();
        unknown.retain(|number, _| !known.erasures.contains_key(number));
        let numbers = Vec::from_iter(unknown.keys().copied());
        let mut pages =
            archive.read_erasures(numbers.into_iter()).zip(futures::stream::iter(unknown));
        while let Some((page, (number, seen))) = pages.next().await {
            if let Some(rows) = unless_lost(page)? {
                // An object of an unknown format is intact, and stays. Its erasures count as
                // lacking.
                let rows = rows.unwrap_or_default();
                let ids = rows.iter().map(|row| (row.workspace, NameHash::of(&row.id)));
                known.erasures.insert(number, (seen, ids.collect()));
            }
        }
        Ok(())
    }

    /// The erasures of the registry that no object has. `last` is the number of the last object.
    fn lacking_erasures(&self, known: &Known, last: u64) -> Vec<ErasureId> {
        let present = BTreeSet::from_iter(known.erasures.values().flat_map(|(_, ids)| ids));
        // A drill that erases nobody leaves the target alone.
        let needs_all = last > 0 || !self.state.lock().is_paused;
        let (workspaces, mut lacking) = (self.local.workspaces(), Vec::new());
        for workspace in workspaces.all() {
            workspaces.erasures().read(workspace.id, |own| {
                let places = own.before(None);
                let needed =
                    places.filter(|at| needs_all || own.open.get(at).is_some_and(is_unconfirmed));
                let ids = needed.map(|(_, id)| (workspace.id, id));
                lacking.extend(ids.filter(|id| !present.contains(id)));
            });
        }
        lacking
    }

    /// Takes as many erasures as fit into an object. Returns those whose plans are final.
    fn take_plans(&self, lacking: &mut Vec<ErasureId>) -> Result<Vec<ErasureRow>, Error> {
        let (view, mut rows, mut bytes) = (self.local.store().view(), Vec::new(), 0);
        while bytes < PAGE_BYTES
            && let Some((workspace, id)) = lacking.pop()
        {
            let row = view.get::<ErasureRow>(&Key::Erasure { workspace, id })?;
            if let Some(row) = row.filter(|row| row.is_planned) {
                bytes += codec::encode(&row).len();
                rows.push(row);
            }
        }
        Ok(rows)
    }
}
