//! Writes a base.
//!
//! ```text
//! point ─► view of the store ─► point ─► pages of rows, one after the other ─► manifest
//! ```
//!
//! The groups in a view need not fit together. The entries up to the second point make them fit.

use std::mem;
use std::ops::ControlFlow;
use std::sync::Arc;
use std::time::Duration;

use acquaint_api::cluster::BaseProgressBody;
use acquaint_config::BackupConfig;
use acquaint_priority::Priority;
use acquaint_profile::Timestamp;
use acquaint_storage::KeyRange;
use acquaint_storage::row::FeedCursor;
use bytes::Bytes;
use tokio::sync::{mpsc, oneshot};
use tokio::time::Instant;

use super::Backup;
use crate::archive::objects::{Base, PAGE_BYTES, Point, Rows};
use crate::{Backoff, Error, OUTAGE_MAX, Target};

/// The size of archived entries below which their replay is no reason for a new base.
const REPLAY_BYTES_MIN: u64 = 256 << 20;

/// Whether the backup needs a new base: after a gap, an upgrade, the interval, or a long log.
pub(super) fn is_due(
    newest: Option<&Base>,
    last: &Point,
    config: &BackupConfig,
    now: Timestamp,
) -> bool {
    newest.is_none_or(|Base { point, bytes, .. }| {
        point.chain != last.chain
            || point.commands < last.commands
            || now.0.abs_diff(point.time.0) / 1_000 >= config.base_interval_s
            || last.chain_bytes.saturating_sub(point.chain_bytes) > REPLAY_BYTES_MIN.max(*bytes)
    })
}

impl Backup {
    /// Writes a base, and checks that it can be restored. The status shows each outage meanwhile.
    pub(super) async fn write_base(self: &Arc<Self>) -> Result<(), Error> {
        let state = Arc::clone(&self.state);
        let backoff = Backoff::new(OUTAGE_MAX, move |error, _| {
            state.lock().base_error = Some(error.to_string());
        });
        // Each page has its own repetitions, so that an outage does not waste a long upload.
        let target = self.archive()?.target.clone().with_backoff(backoff.clone());
        backoff.repeat(|| self.upload_base(&target)).await?;
        let name_in_head = || async {
            let _turn = self.turn.lock().await;
            self.append(self.read_end().await?, false).await
        };
        backoff.repeat(name_in_head).await?;
        backoff.repeat(|| self.inspect()).await?;
        self.state.lock().loss.clone().map_or(Ok(()), |loss| Err(Error::Refused(loss)))
    }

    async fn upload_base(self: &Arc<Self>, target: &Target) -> Result<(), Error> {
        let (archive, before) = (self.archive()?, self.claim_point().await?);
        let ((viewed, indexes), (read, pages)) = (oneshot::channel(), mpsc::channel(1));
        let backup = Arc::clone(self);
        let read_rows = move || Priority::Background.run(|| backup.read_rows(viewed, &read));
        let reader = self.local.background().spawn_blocking(read_rows);
        let Ok(indexes) = indexes.await else { return reader.await? };
        let point = self.claim_point().await?;
        if point.chain != before.chain {
            return Err(Error::Refused(
                "cannot begin a base: the archived log has a gap".to_owned(),
            ));
        }
        let (number, slot_map) = (point.number, *self.local.slot_map());
        let mut base =
            Base { after: before.number, point, indexes, slot_map, pages: 0, rows: 0, bytes: 0 };
        if let Err(error) = self.upload_rows(target, pages, &mut base).await.and(reader.await?) {
            // If this fails too, the pages are pruned with the window.
            let _ = archive.delete("rows", number..number + 1).await;
            return Err(error);
        }
        let Base { rows, bytes, .. } = base;
        target.put(&archive.base_name(number), base).await?;
        tracing::info!(base = number, rows, bytes, "a base of the backup is complete");
        Ok(())
    }

    /// Sends the indexes of a view, then its rows. It ends early if the upload has ended.
    fn read_rows(
        &self,
        viewed: oneshot::Sender<FeedCursor>,
        pages: &mpsc::Sender<Rows>,
    ) -> Result<(), Error> {
        let view = self.local.store().view();
        let mut indexes = FeedCursor::default();
        for group in self.local.groups() {
            // This also takes the view of a remote group, which lasts if the group moves.
            indexes.set(group.id(), view.applied(group.id())?);
        }
        let _ = viewed.send(indexes);
        let (mut page, mut bytes) = (Rows::default(), 0);
        view.sweep(&KeyRange::replicated(), |key, value| {
            if bytes >= PAGE_BYTES {
                bytes = 0;
                if pages.blocking_send(mem::take(&mut page)).is_err() {
                    return ControlFlow::Break(());
                }
            }
            bytes += key.len() + value.len();
            page.0.push((Bytes::copy_from_slice(key), Bytes::copy_from_slice(value)));
            ControlFlow::Continue(())
        })?;
        let _ = pages.blocking_send(page);
        Ok(())
    }

    async fn upload_rows(
        &self,
        target: &Target,
        mut pages: mpsc::Receiver<Rows>,
        base: &mut Base,
    ) -> Result<(), Error> {
        let archive = self.archive()?;
        let rate = self.config.base_bytes_per_second_max as f64;
        let (pace, mut next) = (Duration::from_secs_f64(PAGE_BYTES as f64 / rate), Instant::now());
        while let Some(page) = pages.recv().await {
            tokio::time::sleep_until(next).await;
            next = Instant::now() + pace;
            base.rows += page.0.len() as u64;
            let name = archive.rows_name(base.point.number, base.pages);
            let bytes = target.put(&name, page).await?;
            self.metrics.uploaded_bytes.inc_by(bytes);
            base.bytes += bytes;
            base.pages += 1;
            let mut state = self.state.lock();
            state.writing = Some(BaseProgressBody { rows: base.rows, bytes: base.bytes });
            state.base_error = None;
        }
        Ok(())
    }
}
