//! The log of one group for openraft: rows of the store, with an in-memory tail.
//!
//! - `append` returns once the entries are readable, and calls back once they are on disk.
//! - `save_vote` and `truncate_after` return once they are on disk.
//! - `purge` and `save_committed` take effect in call order without waiting for the disk. Losing
//!   the last of them in a crash does no harm.

use std::fmt::Debug;
use std::io;
use std::ops::{Range, RangeBounds};
use std::sync::Arc;

use acquaint_storage::{GroupId, LogBatch, LogMeta, Store};
use acquaint_transport::NodeId;
use futures::{Stream, StreamExt, stream};
use openraft::storage::{IOFlushed, RaftLogStorage};
use openraft::{LogState, OptionalSend, RaftLogReader};
use parking_lot::Mutex;

use crate::log::encoding;
use crate::log::sizes::LogSizes;
use crate::log::tail::{Located, LogTail};
use crate::log::writer::{LogWriter, Urgency};
use crate::runtime::{Oneshot, OneshotSender, Runtime};
use crate::type_config::{LogEntry, LogId, Types, Vote};

/// Entries per batch of a stream, at most.
const STREAM_ENTRIES: u64 = 1_024;
/// Bytes of entries per message to a follower, or a single larger entry.
const LIMITED_BYTES: u64 = 1 << 20;
/// Bytes read from disk at once for a stream, or a single larger entry.
const STREAM_BYTES: usize = 4 << 20;

/// The log of one group. Clones share the same log and serve as its readers.
#[derive(Clone)]
pub(crate) struct LogStore {
    group: GroupId,
    store: Store,
    writer: Arc<LogWriter>,
    replication: Replication,
    /// It can be ahead of the stored commit position, which is written lazily.
    applied_at_open: Option<LogId>,
    tail: Arc<Mutex<LogTail>>,
}

/// Whether a log can have copies on other nodes.
#[derive(Clone)]
pub(crate) enum Replication {
    /// The node has no peers.
    Alone,
    /// The node with this id is part of a cluster.
    Cluster(NodeId),
}

impl LogStore {
    /// Opens the log of a group whose state is applied up to `applied`.
    pub(crate) fn open(
        group: GroupId,
        store: Store,
        writer: Arc<LogWriter>,
        applied: Option<LogId>,
        tail_bytes_max: u64,
        keep_bytes_max: u64,
        replication: Replication,
    ) -> io::Result<Self> {
        let read = |fact| store.log_meta(group, fact).map_err(encoding::damaged);
        let decode = |bytes: Vec<u8>| encoding::decode_log_id(&bytes);
        let purged = read(LogMeta::Purged)?.map(decode).transpose()?;
        let committed = read(LogMeta::Committed)?.map(decode).transpose()?;
        let vote = read(LogMeta::Vote)?.map(|bytes| encoding::decode_vote(&bytes));
        let last = store.last_log(group).map_err(encoding::damaged)?;
        let last = last.map(|(_, bytes)| encoding::decode_entry(&bytes)).transpose()?;
        let mut sizes = LogSizes::new(keep_bytes_max);
        let sized = store.for_each_log_size(group, |index, bytes| sizes.push(index, bytes));
        sized.map_err(encoding::damaged)?;
        let last = last.map(|entry| entry.log_id);
        let mut tail = LogTail::new(purged, last, tail_bytes_max, sizes);
        // An installed snapshot may be from a later term than the last vote of this node. The next
        // leader must not use an earlier term.
        let led = applied.map(|id| Vote::new(id.leader_id.term, id.leader_id.node_id));
        let vote = vote.transpose()?;
        tail.vote = led.filter(|led| vote.is_none_or(|vote| vote < *led)).or(vote);
        tail.committed = committed;
        let tail = Arc::new(Mutex::new(tail));
        Ok(LogStore { group, store, writer, replication, applied_at_open: applied, tail })
    }

    /// The last committed entry, which a leader with this vote must have. `None` for an earlier
    /// vote than that of this node.
    pub(crate) fn committed_for(&self, vote: Vote) -> Option<LogId> {
        let tail = self.tail.lock();
        tail.committed.max(self.applied_at_open).filter(|_| Some(vote) >= tail.vote)
    }

    /// The last entry, even if it is purged.
    pub(crate) fn last(&self) -> Option<LogId> {
        self.tail.lock().last()
    }

    /// Whether this is the only clone.
    pub(crate) fn is_unshared(&self) -> bool {
        // The tail is dropped last, so a clone without it has released the store.
        Arc::strong_count(&self.tail) == 1
    }

    /// The last index to purge so that the log is within its size limit, if any.
    pub(crate) fn surplus(&self) -> Option<u64> {
        self.tail.lock().surplus()
    }

    /// The approximate size of the entries from an index on.
    pub(crate) fn bytes_from(&self, from: u64) -> u64 {
        self.tail.lock().bytes_from(from)
    }

    /// Waits until the last purge is on disk, and returns its index.
    pub(crate) async fn store_purge<R: Runtime>(&self) -> io::Result<Option<u64>> {
        let purged = self.tail.lock().purged;
        self.write::<R>(LogBatch::new()).await?;
        Ok(purged.map(|id| id.index))
    }

    /// Reads the existing entries of a range. Stops after about `bytes_max` from disk, but not
    /// before the first entry. A gap is an error.
    fn read(&self, range: impl RangeBounds<u64>, bytes_max: usize) -> io::Result<Vec<LogEntry>> {
        let Located { on_disk, in_memory } = self.tail.lock().locate(range);
        if on_disk.is_empty() {
            return Ok(in_memory);
        }
        let end = on_disk.end;
        let rows =
            self.store.read_log(self.group, on_disk, bytes_max).map_err(encoding::damaged)?;
        let is_whole = rows.last().is_some_and(|(index, _)| index + 1 == end);
        let mut entries = Vec::with_capacity(rows.len());
        for (_, bytes) in rows {
            entries.push(encoding::decode_entry(&bytes)?);
        }
        if is_whole {
            entries.extend(in_memory);
        }
        Ok(entries)
    }

    /// The first entries of a non-empty range, and the index where the rest begins.
    fn read_piece(&self, range: &Range<u64>) -> io::Result<(Vec<LogEntry>, u64)> {
        let end = range.end.min(range.start.saturating_add(STREAM_ENTRIES));
        let entries = self.read(range.start..end, STREAM_BYTES)?;
        match entries.last() {
            Some(last) => {
                let next = last.log_id.index + 1;
                Ok((entries, next))
            }
            None => Err(io::Error::other(format!(
                "entry {} is missing in the log of {}",
                range.start, self.group
            ))),
        }
    }

    /// Writes a batch, and waits until it is on disk.
    async fn write<R: Runtime>(&self, batch: LogBatch) -> io::Result<()> {
        let (sender, receiver) = <R::Oneshot as Oneshot>::channel();
        let done = Box::new(move |result| {
            // The caller may be gone after a shutdown.
            let _ = sender.send(result);
        });
        self.writer.write(batch, done);
        receiver.await.unwrap_or_else(|_| Err(io::Error::other("the log writer has ended")))
    }
}

impl<R: Runtime> RaftLogReader<Types<R>> for LogStore {
    async fn try_get_log_entries<RB>(&mut self, range: RB) -> io::Result<Vec<LogEntry>>
    where
        RB: RangeBounds<u64> + Clone + Debug + OptionalSend,
    {
        self.read(range, usize::MAX)
    }

    async fn read_vote(&mut self) -> io::Result<Option<Vote>> {
        Ok(self.tail.lock().vote)
    }

    /// Reads in batches, so that a long log is never in memory as a whole.
    async fn entries_stream<RB>(
        &mut self,
        range: RB,
    ) -> impl Stream<Item = io::Result<LogEntry>> + OptionalSend
    where
        RB: RangeBounds<u64> + Clone + Debug + OptionalSend,
    {
        let range = self.tail.lock().clip(range);
        let log = self.clone();
        let pieces = stream::unfold(range, move |mut rest| {
            let log = log.clone();
            async move {
                if rest.is_empty() {
                    return None;
                }
                let piece = log.read_piece(&rest);
                rest.start = piece.as_ref().map_or(rest.end, |(_, next)| *next);
                Some((piece.map(|(entries, _)| entries), rest))
            }
        });
        let entries = pieces.flat_map(|piece| {
            let entries: Vec<io::Result<LogEntry>> = match piece {
                Ok(entries) => entries.into_iter().map(Ok).collect(),
                Err(error) => vec![Err(error)],
            };
            stream::iter(entries)
        });
        Box::pin(entries)
    }

    async fn limited_get_log_entries(&mut self, start: u64, end: u64) -> io::Result<Vec<LogEntry>> {
        let end = end.min(start.saturating_add(STREAM_ENTRIES));
        let mut entries = self.read(start..end, STREAM_BYTES)?;
        let mut bytes = 0;
        let fit = entries.iter().take_while(|entry| {
            let fits = bytes < LIMITED_BYTES;
            bytes += encoding::entry_bytes(entry);
            fits
        });
        let count = fit.count();
        entries.truncate(count);
        Ok(entries)
    }
}

impl<R: Runtime> RaftLogStorage<Types<R>> for LogStore {
    type LogReader = Self;

    async fn get_log_state(&mut self) -> io::Result<LogState<Types<R>>> {
        let tail = self.tail.lock();
        Ok(LogState { last_purged_log_id: tail.purged, last_log_id: tail.last() })
    }

    async fn get_log_reader(&mut self) -> Self {
        self.clone()
    }

    async fn save_vote(&mut self, vote: &Vote) -> io::Result<()> {
        let mut batch = LogBatch::new();
        batch.put(self.group, LogMeta::Vote, encoding::encode_vote(vote));
        self.write::<R>(batch).await?;
        self.tail.lock().vote = Some(*vote);
        Ok(())
    }

    async fn save_committed(&mut self, committed: Option<LogId>) -> io::Result<()> {
        // `None` is the initial state, so there is nothing to store.
        if let Some(committed) = committed {
            let mut batch = LogBatch::new();
            let bytes = encoding::encode_log_id(committed);
            batch.put(self.group, LogMeta::Committed, bytes);
            self.writer.write_lazily(batch);
        }
        self.tail.lock().committed = committed;
        Ok(())
    }

    async fn read_committed(&mut self) -> io::Result<Option<LogId>> {
        Ok(self.tail.lock().committed)
    }

    async fn append<I>(&mut self, entries: I, callback: IOFlushed<Types<R>>) -> io::Result<()>
    where
        I: IntoIterator<Item = LogEntry> + OptionalSend,
        I::IntoIter: OptionalSend,
    {
        let entries: Vec<LogEntry> = entries.into_iter().collect();
        let mut batch = LogBatch::new();
        for entry in &entries {
            batch.append(self.group, entry.log_id.index, encoding::encode_entry(entry));
        }
        let (appended, leader) = {
            let mut tail = self.tail.lock();
            (tail.append(entries), tail.vote.map(|vote| vote.leader_id.node_id))
        };
        let tail = self.tail.clone();
        let done = Box::new(move |result: io::Result<()>| {
            if result.is_ok() {
                tail.lock().written(appended);
            }
            callback.io_completed(result);
        });
        match self.replication {
            Replication::Alone => self.writer.write(batch, done),
            // A leader does not wait, but sends the entries to its followers meanwhile.
            Replication::Cluster(node) if leader == Some(node) => {
                self.writer.defer(batch, Urgency::Beside, done);
            }
            Replication::Cluster(_) => self.writer.defer(batch, Urgency::Waiting, done),
        }
        Ok(())
    }

    async fn truncate_after(&mut self, last: Option<LogId>) -> io::Result<()> {
        let from = last.map_or(0, |id| id.index + 1);
        let mut batch = LogBatch::new();
        batch.truncate_from(self.group, from);
        self.tail.lock().truncate(from, last);
        self.write::<R>(batch).await
    }

    async fn purge(&mut self, through: LogId) -> io::Result<()> {
        let mut batch = LogBatch::new();
        batch.purge_to(self.group, through.index);
        let bytes = encoding::encode_log_id(through);
        batch.put(self.group, LogMeta::Purged, bytes);
        self.writer.write_lazily(batch);
        self.tail.lock().purge(through);
        Ok(())
    }
}

#[cfg(test)]
mod tests {
    #![allow(clippy::unwrap_used)]

    use acquaint_storage::{SlotMap, StoreOptions};
    use openraft::StorageError;
    use openraft::testing::log::{StoreBuilder, Suite};
    use openraft::vote::RaftLeaderId;
    use openraft_rt_tokio::TokioRuntime;
    use tempfile::TempDir;

    use super::*;
    use crate::log::writer::tests::writer;
    use crate::machine::Nothing;
    use crate::options::Threading;
    use crate::state::worker::Worker;
    use crate::state::{State, StateMachine};
    use crate::type_config::{Command, LeaderId, Payload};

    struct Builder(Threading);

    type Built = (TempDir, LogStore, StateMachine<TokioRuntime>);

    impl StoreBuilder<Types<TokioRuntime>, LogStore, StateMachine<TokioRuntime>, TempDir> for Builder {
        async fn build(&self) -> Result<Built, StorageError<Types<TokioRuntime>>> {
            const GROUP: GroupId = GroupId::Anchors(0);
            let directory = tempfile::tempdir().unwrap();
            let mut options = StoreOptions::new(directory.path());
            options.sync = false;
            let store = Store::open(&options).unwrap();
            let report = Arc::new(|reason| panic!("{reason}"));
            let writer = LogWriter::start(store.clone(), self.0, report.clone()).unwrap();
            tokio::spawn(writer.task());
            let state =
                State::new(GROUP, store.clone(), SlotMap::new(1), Arc::new(Nothing), self.0);
            // Without a tail, so that every entry is read back from the store.
            let (writer, cluster) = (Arc::new(writer), Replication::Cluster(NodeId(u64::MAX)));
            let log = LogStore::open(GROUP, store, writer, None, 0, 1 << 20, cluster).unwrap();
            let worker = Worker::start(self.0, "apply".to_string()).unwrap();
            let (state_machine, _) =
                StateMachine::new(Arc::new(state), None, worker, 1 << 20, report);
            Ok((directory, log, state_machine))
        }
    }

    #[test]
    fn it_is_a_log_store_and_state_machine_with_threads() {
        TokioRuntime::run(Suite::test_all(Builder(Threading::Threads))).unwrap();
    }

    #[test]
    fn a_long_log_is_read_in_pieces_that_join() {
        const COUNT: u64 = 20;
        TokioRuntime::run(async {
            let (_directory, mut log, _) = Builder(Threading::Inline).build().await.unwrap();
            let entries = (0..COUNT).map(|index| LogEntry {
                log_id: LogId::new(LeaderId::new(1, NodeId(1)), index),
                payload: Payload::Normal(Command(vec![7; 1 << 20].into())),
            });
            let callback = IOFlushed::<Types<TokioRuntime>>::noop();
            log.append(entries, callback).await.unwrap();
            assert!(log.read_piece(&(3..COUNT)).unwrap().1 < COUNT, "a bound");
            let read = RaftLogReader::<Types<TokioRuntime>>::entries_stream(&mut log, 3..99).await;
            let indexes: Vec<u64> = read.map(|entry| entry.unwrap().log_id.index).collect().await;
            assert_eq!(indexes, (3..COUNT).collect::<Vec<_>>());
        });
    }

    #[tokio::test]
    async fn a_follower_leaves_its_append_to_the_task() {
        let ((_directory, store, writer), group) = (writer(), GroupId::Anchors(0));
        let (shared, follower) = (writer.clone(), Replication::Cluster(NodeId(2)));
        let mut log = LogStore::open(group, store.clone(), shared, None, 0, 0, follower).unwrap();
        let log_id = LogId::new(LeaderId::new(1, NodeId(1)), 0);
        let callback = IOFlushed::<Types<TokioRuntime>>::noop();
        log.append([LogEntry { log_id, payload: Payload::Blank }], callback).await.unwrap();
        assert_eq!(store.last_log(group).unwrap(), None);
        tokio::spawn(writer.task());
        for _ in 0..4 {
            tokio::task::yield_now().await;
        }
        assert!(store.last_log(group).unwrap().is_some());
    }

    #[test]
    fn it_is_a_log_store_and_state_machine_inline() {
        TokioRuntime::run(Suite::test_all(Builder(Threading::Inline))).unwrap();
    }
}
