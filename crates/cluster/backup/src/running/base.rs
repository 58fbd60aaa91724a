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

use acquaint_access::now;
use acquaint_api::cluster::BaseProgressBody;
use acquaint_config::BackupConfig;
use acquaint_storage::KeyRange;
use acquaint_storage::row::FeedCursor;
use bytes::Bytes;
use tokio::sync::{mpsc, oneshot};
use tokio::time::Instant;

use super::Backup;
use crate::Error;
use crate::archive::objects::{Base, PAGE_BYTES, Point, Rows};

/// The size of archived entries below which their replay is no reason for a new base.
const REPLAY_BYTES_MIN: u64 = 256 << 20;

/// The repetitions of a page, so that a short outage does not waste a long upload.
const PAGE_RETRIES_MAX: u32 = 5;

/// Whether the backup needs a new base: after a gap, an upgrade, the interval, or a long log.
pub(super) fn is_due(newest: Option<&Base>, last: &Point, config: &BackupConfig) -> bool {
    newest.is_none_or(|Base { point, bytes, .. }| {
        point.chain != last.chain
            || point.commands < last.commands
            || now().0.abs_diff(point.time.0) / 1_000 >= config.base_interval_s
            || last.chain_bytes.saturating_sub(point.chain_bytes) > REPLAY_BYTES_MIN.max(*bytes)
    })
}

impl Backup {
    pub(super) async fn write_base(self: &Arc<Self>) -> Result<(), Error> {
        let (archive, before) = (self.archive()?, self.claim_point().await?);
        let ((viewed, indexes), (read, pages)) = (oneshot::channel(), mpsc::channel(1));
        let backup = Arc::clone(self);
        let reader =
            self.local.background().spawn_blocking(move || backup.read_rows(viewed, &read));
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
        if let Err(error) = self.upload_rows(pages, &mut base).await.and(reader.await?) {
            // If this fails too, the pages are pruned with the window.
            let _ = archive.delete("rows", number..number + 1).await;
            return Err(error);
        }
        let Base { rows, bytes, .. } = base;
        archive.target.put(&archive.base_name(number), base).await?;
        tracing::info!(base = number, rows, bytes, "a base of the backup is complete");
        let _turn = self.turn.lock().await;
        // The head names the base from now on.
        self.append(self.read_end().await?, false).await.map(drop)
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

    async fn upload_page(&self, name: &str, page: Rows) -> Result<u64, Error> {
        let target = &self.archive()?.target;
        for retry in 0..PAGE_RETRIES_MAX {
            match target.put(name, page.clone()).await {
                Err(Error::Target(_)) => tokio::time::sleep(Duration::from_secs(1 << retry)).await,
                done => return done,
            }
        }
        target.put(name, page).await
    }

    async fn upload_rows(
        &self,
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
            let bytes = self.upload_page(&name, page).await?;
            self.metrics.uploaded_bytes.inc_by(bytes);
            base.bytes += bytes;
            base.pages += 1;
            self.state.lock().writing =
                Some(BaseProgressBody { rows: base.rows, bytes: base.bytes });
        }
        Ok(())
    }
}
