//! The state machine of an anchors group: interactions, rollups, strands, and the outbox.

use std::sync::Arc;

use acquaint_consensus::{At, Machine};
use acquaint_feed::{FeedWriter, Outbox, Recent, Watermarks};
use acquaint_storage::command::{AnchorsCommand, AnchorsOutcome, IngestBatch};
use acquaint_storage::row::FeedPosition;
use acquaint_storage::{Batch, Error, GroupId, Key, KeyRange, Order, Read, Store, codec};
use bytes::Bytes;
use parking_lot::Mutex;
use tokio::sync::watch;

use super::fence::Fence;
use super::ingest::Ingest;
use super::outbox::{OutboxRows, Output};
use super::reemit::reemit;
use super::refold;
use super::revoke::revoke;
use super::slots::Slots;

/// The number and the size of the records at which a trim ends. A longer command would delay the
/// group; the next trim continues.
const TRIM_RECORDS_MAX: usize = 10_000;
const TRIM_BYTES_MAX: usize = 8 << 20;
/// The records in one of its reads.
const TRIM_PAGE_RECORDS: usize = 64;

/// The state machine of one anchors group.
pub struct AnchorsMachine {
    /// The applied index of the last evidence. A change wakes its delivery.
    applied: watch::Sender<u64>,
    /// The last trimmed outbox row. It is no state, only the start of the next scan: earlier keys
    /// may still have tombstones, which a scan would have to skip.
    trimmed: Mutex<Option<Key>>,
    slots: Slots,
    fence: Fence,
    feed: FeedWriter,
    /// The latest outbox rows, for the delivery.
    recent: Arc<Recent>,
    written: Mutex<Written>,
    gaps: Option<Gaps>,
}

/// The means to note the gaps of the outbox.
struct Gaps {
    number: u16,
    outbox: Outbox,
    watermarks: Arc<Watermarks>,
}

/// Changes that are applied but not readable yet.
#[derive(Default)]
struct Written {
    /// The index of the first command with such changes.
    first: Option<u64>,
    rows: OutboxRows,
}

impl AnchorsMachine {
    /// The machine of the group with this feed.
    pub fn new(feed: FeedWriter) -> Self {
        Self {
            applied: watch::Sender::new(0),
            trimmed: Mutex::default(),
            slots: Slots::default(),
            fence: Fence::default(),
            feed,
            recent: Arc::default(),
            written: Mutex::default(),
            gaps: None,
        }
    }

    /// Reports the outbox rows of this group to the watermarks, so that an identity group can skip
    /// those of others.
    pub(crate) fn note_gaps(&mut self, number: u16, store: Store, watermarks: Arc<Watermarks>) {
        let outbox = Outbox::new(store, GroupId::Anchors(number));
        self.gaps = Some(Gaps { number, outbox, watermarks });
    }

    /// The latest outbox rows.
    pub fn recent(&self) -> Arc<Recent> {
        Arc::clone(&self.recent)
    }

    /// Changes when there may be new outbox rows.
    pub fn hints(&self) -> watch::Receiver<u64> {
        self.applied.subscribe()
    }
}

impl Machine for AnchorsMachine {
    fn apply(&self, at: At, command: &[u8], batch: &mut Batch<'_>) -> Result<Bytes, Error> {
        let command: AnchorsCommand = codec::decode(command)?;
        let mut output = Output::new(at, command.causes());
        let outcome = match command {
            AnchorsCommand::Ingest(batches) => self.ingest(at, batches, &mut output, batch)?,
            AnchorsCommand::SetSlots(map) => self.slots.set(at, map, batch)?,
            AnchorsCommand::TrimOutbox { applied } => {
                let FeedPosition { index, seq } = applied;
                let end = Key::Outbox { group: at.group, index, seq };
                trim(batch, KeyRange::outbox(at.group), &end, &mut self.trimmed.lock())?
            }
            AnchorsCommand::Revoke(message) => revoke(&message, &mut output, batch)?,
            AnchorsCommand::Refold(change) => refold::apply(at, change, &mut output, batch)?,
            AnchorsCommand::Annotate(command) => refold::annotate(command, &mut output, batch)?,
            AnchorsCommand::Fence(marks) => self.fence.add(marks, batch)?,
            AnchorsCommand::Revise(command) => refold::revise(at, command, &mut output, batch)?,
            AnchorsCommand::Hold(command) => refold::change_hold(at, command, &mut output, batch)?,
            AnchorsCommand::SetReading { workspace, rules } => {
                refold::set_reading(workspace, &rules, batch)?
            }
            AnchorsCommand::Reemit(page) => reemit(page, &mut output, batch)?,
        };
        self.written(at, output.write(&self.feed, batch)?);
        Ok(codec::encode(&outcome).into())
    }

    fn is_brief(&self, command: &[u8]) -> bool {
        AnchorsCommand::is_ingest(command)
    }

    fn refresh(&self) -> Result<(), Error> {
        if let Some(Gaps { number, outbox, watermarks }) = &self.gaps {
            let written = self.written.lock();
            let rows = written.rows.iter().map(|(position, row)| (*position, row.workspace));
            // After a failed read, the gaps only begin one row later.
            watermarks.written(*number, rows, |first| outbox.last_until(first.index - 1).ok()?);
        }
        // Not in `apply`, which precedes the write of its rows: strong reads would wait for it.
        if let Some((last, _)) = self.written.lock().rows.last() {
            self.recent.announce(*last);
        }
        self.feed.publish();
        Ok(())
    }

    fn published(&self, index: u64) {
        let Written { first, rows } = std::mem::take(&mut *self.written.lock());
        let has_evidence = !rows.is_empty();
        if let Some(first) = first {
            self.recent.publish(first, rows);
        }
        if has_evidence {
            self.applied.send_replace(index);
        }
    }

    fn restored(&self) -> Result<(), Error> {
        *self.trimmed.lock() = None;
        *self.written.lock() = Written::default();
        self.slots.forget();
        self.fence.forget();
        self.recent.forget();
        if let Some(gaps) = &self.gaps {
            gaps.watermarks.restored(gaps.number);
        }
        self.feed.restored();
        self.applied.send_modify(|_| ());
        Ok(())
    }
}

impl AnchorsMachine {
    /// Adds the messages of one workspace after the other, or none if one is of another group.
    fn ingest(
        &self,
        at: At,
        workspaces: Vec<IngestBatch>,
        output: &mut Output,
        batch: &mut Batch<'_>,
    ) -> Result<AnchorsOutcome, Error> {
        for messages in &workspaces {
            if let Some(version) = self.slots.not_owned(at, messages, batch)? {
                return Ok(AnchorsOutcome::NotOwner { version });
            }
        }
        let mut all = Vec::new();
        for mut messages in workspaces {
            let ingest = Ingest::new(at, messages.workspace, output.next_seq());
            let stopped = self.fence.stop(&mut messages, batch)?;
            all.extend(stopped.complete(ingest.run(messages, output, batch)?));
        }
        Ok(AnchorsOutcome::Ingested(all))
    }

    /// Keeps the outbox rows of a command until they are readable.
    fn written(&self, at: At, mut rows: OutboxRows) {
        let mut written = self.written.lock();
        written.first.get_or_insert(at.index);
        written.rows.append(&mut rows);
    }
}

fn trim(
    batch: &mut Batch<'_>,
    range: KeyRange,
    end: &Key,
    trimmed: &mut Option<Key>,
) -> Result<AnchorsOutcome, Error> {
    let (mut records, mut bytes) = (0, 0);
    while records < TRIM_RECORDS_MAX && bytes < TRIM_BYTES_MAX {
        let rest = trimmed.iter().fold(range.clone(), KeyRange::after).before(end);
        let page = batch.scan_bytes(&rest, Order::Ascending, TRIM_PAGE_RECORDS)?;
        records += page.len();
        for (key, record) in &page {
            bytes += record.len();
            batch.delete(trimmed.insert(Key::decode(key)?));
        }
        if page.len() < TRIM_PAGE_RECORDS {
            break;
        }
    }
    Ok(AnchorsOutcome::Trimmed)
}
