//! Adds a restore point to the backup.
//!
//! Groups apply independently, so the indexes are taken after three read barriers: identity, then
//! the anchors, then the registry. Identity then has no evidence that the anchors lack, and the
//! registry has every workspace.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use acquaint_replica::proposals;
use acquaint_storage::row::{AccessKeyRow, FeedCursor};
use acquaint_storage::{GroupId, Key, KeyRange, Order, Read, codec};
use bytes::Bytes;

use super::{Backup, End, logs};
use crate::Error;
use crate::archive::objects::{Claim, Decision, Entries, Head, Ledger, PAGE_BYTES, Point};
use crate::error::unless_lost;

/// The attempts to add a point while other nodes add theirs.
const ATTEMPTS_MAX: usize = 16;

impl Backup {
    /// A point that began after the call, that this node has applied, and that no other base uses.
    /// A busy leader can always come first, so its points serve too.
    pub(super) async fn claim_point(self: &Arc<Self>) -> Result<Point, Error> {
        let _turn = self.turn.lock().await;
        let (archive, began) = (self.archive()?, self.local.clock().likely());
        // The next point may have begun already.
        let mut unusable = self.read_end().await?.number + 1;
        for _ in 0..ATTEMPTS_MAX {
            let end = self.read_end().await?;
            let point = match &end.point {
                Some(last) if last.number > unusable && last.time >= began => end.point,
                _ => self.append(end, true).await?,
            };
            let Some(point) = point else { continue };
            if archive.target.create(&archive.claim_name(point.number), Claim).await? {
                self.local.barrier().await?;
                self.set_paused(false);
                return Ok(point);
            }
            unusable = point.number;
        }
        Err(Error::Refused("cannot add a restore point: other nodes keep coming first".to_owned()))
    }

    /// Moves the end of the backup to the present. `None` if another node has come first.
    pub(super) async fn append(
        self: &Arc<Self>,
        end: End,
        is_forced: bool,
    ) -> Result<Option<Point>, Error> {
        let (archive, time) = (self.archive()?, self.local.clock().likely());
        // Before the cut, so that the point has the plans in these objects.
        let last = self.last_erasures().await?;
        let indexes = self.cut().await?;
        let previous = match end.point {
            Some(last) => self.continues(&last, &indexes).await?.then_some(last),
            None => None,
        };
        let checksums = self.checksums(&indexes).await?;
        let read = self.local.run_blocking(self, |backup| {
            Ok::<_, Error>((backup.ledger()?, proposals::allowed(backup.local.store())?))
        });
        let (mut ledger, commands) = read.await??;
        ledger.0.extend((last > 0).then_some(Decision::Erasures { last }));
        let number = end.number + 1;
        let mut point = Point {
            number,
            chain: number,
            time,
            indexes,
            checksums,
            attempt: rand::random(),
            pages: 0,
            chain_bytes: 0,
            commands,
            ledger: archive.target.key.fingerprint(&codec::encode(&ledger)),
        };
        let writes_ledger =
            is_forced || previous.as_ref().is_none_or(|previous| previous.ledger != point.ledger);
        if writes_ledger {
            archive.target.put(&archive.ledger_name(point.ledger), ledger).await?;
        }
        match previous {
            Some(previous) if previous.indexes == point.indexes && !writes_ledger => {
                point = previous
            }
            Some(previous) => self.upload_entries(previous, &mut point).await?,
            None => {}
        }
        if point.number == number
            && !archive.target.create(&archive.point_name(number), point.clone()).await?
        {
            return Ok(None);
        }
        if end.base.is_none() {
            self.record_restart().await?;
        }
        if point.chain == number && number > 1 {
            self.metrics.gaps.inc();
            let since = end.time.map(tracing::field::display);
            tracing::warn!(since, "the backup has a gap, and continues with a new base");
        }
        let base = end.base.as_ref().map(|base| base.point.number);
        archive.target.put(&archive.name("head"), Head { point: point.number, time, base }).await?;
        let end =
            End { number: point.number, point: Some(point), time: Some(time), base: end.base };
        self.publish(&end);
        Ok(end.point)
    }

    /// Indexes that fit together, and cover everything that was acknowledged before the call.
    async fn cut(&self) -> Result<FeedCursor, Error> {
        let stage_of = |group| match group {
            GroupId::Identity(_) => 0,
            GroupId::Anchors(_) => 1,
            GroupId::Registry => 2,
        };
        let mut indexes = FeedCursor::default();
        for stage in 0..3 {
            self.local.barrier().await?;
            for group in self.local.groups().filter(|group| stage_of(group.id()) == stage) {
                indexes.set(group.id(), group.applied());
            }
        }
        Ok(indexes)
    }

    /// Whether the logs have the history of a point. Another one comes from data directories that
    /// were replaced by older copies.
    async fn continues(&self, last: &Point, present: &FeedCursor) -> Result<bool, Error> {
        // A base has none of the groups that were added later.
        let has_new_groups = last.indexes.groups().count() != present.groups().count();
        if has_new_groups || last.indexes.groups().any(|(group, index)| present.at(group) < index) {
            return Ok(false);
        }
        let found = self.checksums(&last.indexes).await?;
        Ok(last.checksums.iter().all(|(group, sum)| found.get(group).is_none_or(|own| own == sum)))
    }

    async fn checksums(&self, indexes: &FeedCursor) -> Result<BTreeMap<GroupId, u32>, Error> {
        let mut checksums = BTreeMap::new();
        for (group, index) in Vec::from_iter(indexes.groups()) {
            let checksum = logs::checksum(&self.local, group, index).await?;
            checksums.extend(checksum.map(|checksum| (group, checksum)));
        }
        Ok(checksums)
    }

    /// Writes the ended keys of a paused cluster, if it has ended one that no other ledger has.
    pub(super) async fn add_ended_keys(self: &Arc<Self>) -> Result<(), Error> {
        let archive = self.archive()?;
        let ledger = self.local.run_blocking(self, |backup| backup.ledger()).await??;
        let fingerprint = archive.target.key.fingerprint(&codec::encode(&ledger));
        if self.state.lock().paused_keys == Some(fingerprint) {
            return Ok(());
        }
        let mut known = BTreeSet::new();
        for other in archive.relatives().await? {
            match unless_lost(other.last_ledger().await) {
                Err(Error::WrongKey(_)) => {}
                found => known.extend(found?.into_iter().flat_map(|ledger| ledger.0)),
            }
        }
        if !ledger.0.iter().all(|decision| known.contains(decision)) {
            archive.target.put(&archive.ledger_name(fingerprint), ledger).await?;
        }
        self.state.lock().paused_keys = Some(fingerprint);
        Ok(())
    }

    fn ledger(&self) -> Result<Ledger, Error> {
        let view = self.local.store().view();
        let mut decisions = Vec::new();
        for (key, row) in view.scan(&KeyRange::access_keys(), Order::Ascending, usize::MAX)? {
            let AccessKeyRow { revoked_ms, expires_ms, .. } = row;
            if let (Key::AccessKey { digest }, Some(_)) = (key, revoked_ms.or(expires_ms)) {
                decisions.push(Decision::KeyEnded { digest, revoked_ms, expires_ms });
            }
        }
        Ok(Ledger(decisions))
    }

    /// Uploads the entries between two points, which makes them one chain, unless some are purged.
    async fn upload_entries(&self, previous: Point, point: &mut Point) -> Result<(), Error> {
        let (archive, mut reached) = (self.archive()?, previous.indexes);
        let (mut pages, mut chain_bytes) = (0, previous.chain_bytes);
        loop {
            let Some(page) = self.read_page(&mut reached, &point.indexes).await? else {
                return Ok(());
            };
            if page.0.is_empty() {
                break;
            }
            let bytes = archive.target.put(&archive.entries_name(point, pages), page).await?;
            self.metrics.uploaded_bytes.inc_by(bytes);
            chain_bytes += bytes;
            pages += 1;
        }
        (point.chain, point.chain_bytes, point.pages) = (previous.chain, chain_bytes, pages);
        Ok(())
    }

    /// The entries after `reached`, which it advances towards `end`. `None` if they are purged.
    async fn read_page(
        &self,
        reached: &mut FeedCursor,
        end: &FeedCursor,
    ) -> Result<Option<Entries>, Error> {
        let (mut page, mut room) = (Entries::default(), PAGE_BYTES);
        for (group, last) in Vec::from_iter(end.groups()) {
            let first = reached.at(group) + 1;
            if first > last || room == 0 {
                continue;
            }
            let Some(entries) = logs::entries(&self.local, group, (first, last), room).await?
            else {
                return Ok(None);
            };
            reached.set(group, first - 1 + entries.len() as u64);
            room = room.saturating_sub(entries.iter().map(Bytes::len).sum());
            page.0.push((group, entries));
        }
        Ok(Some(page))
    }
}
