//! The backup of one cluster: a folder of the target.
//!
//! ```text
//! <generation>-<cluster>/head                            the only object that changes
//!                        points/<point>                  written after its pages, if absent
//!                        entries/<point>-<attempt>-<page>
//!                        bases/<point>                   written after its pages
//!                        claims/<point>                  written before them, if absent
//!                        rows/<point>-<page>
//!                        ledger/<fingerprint>
//!                        erasures/<number>               written if absent
//! ```

pub(crate) mod inspection;
pub(crate) mod ledger;
pub(crate) mod objects;
mod prune;
pub(crate) mod verify;

use acquaint_profile::Timestamp;
use acquaint_storage::codec::{self, Stored};
use acquaint_storage::row::NodeRow;
use data_encoding::HEXLOWER;
use futures::stream::{self, Stream, StreamExt};

use self::objects::{Base, Head, Point};
use crate::error::unless_lost;
use crate::{Error, Target};

/// The objects that are read at the same time.
const READS_MAX: usize = 16;

/// The backup of one cluster.
#[derive(Clone)]
pub struct Archive {
    pub(crate) target: Target,
    /// The id of the cluster.
    pub cluster: String,
    /// The number of restores that its data has been through.
    pub generation: u32,
}

/// A base, with the times that can be restored from it.
#[derive(Clone, Debug)]
pub struct BaseSummary {
    /// The number of the base.
    pub number: u64,
    /// The first restore point.
    pub from: Timestamp,
    /// The last one before the next base, a gap, or the end of the backup.
    pub until: Timestamp,
    /// The number of rows.
    pub rows: u64,
    /// Their size in the target.
    pub bytes: u64,
    /// The number of anchors groups.
    pub anchors_groups: u16,
}

/// The number of the point to which an object belongs.
fn number(name: &str) -> Option<u64> {
    name.split('-').next().filter(|digits| digits.len() == 12)?.parse().ok()
}

/// The name of an object in its folder.
fn whole(name: &str) -> Option<String> {
    Some(name.to_owned())
}

impl Archive {
    /// The backup of the cluster of a node.
    pub(crate) fn of_node(target: Target, node: &NodeRow) -> Self {
        Self { target, cluster: HEXLOWER.encode(&node.cluster), generation: node.generation }
    }

    /// Restricts the folder of this backup in a directory, which a copy can have left
    /// readable. A share that hangs must not delay the start, so this does not wait.
    pub(crate) fn make_private(&self) {
        let Some(folder) = self.target.directory().map(|root| root.join(self.name(""))) else {
            return;
        };
        std::thread::spawn(move || {
            if let Err(error) = acquaint_storage::private::restrict_tree(&folder) {
                tracing::warn!("cannot make {} private: {error}", folder.display());
            }
        });
    }

    /// The folders of clusters in a target, by generation.
    async fn all(target: &Target) -> Result<Vec<Self>, Error> {
        let archive = |folder: String| {
            let (generation, cluster) = folder.split_once('-')?;
            let (generation, cluster) = (generation.parse().ok()?, cluster.to_owned());
            let is_id = HEXLOWER.decode(cluster.as_bytes()).is_ok_and(|id| id.len() == 16);
            is_id.then(|| Self { target: target.clone(), cluster, generation })
        };
        let mut all: Vec<Self> =
            target.folders(None).await?.into_iter().filter_map(archive).collect();
        all.sort_by_key(|archive| (archive.generation, archive.cluster.clone()));
        Ok(all)
    }

    /// The folders of the other clusters that can have the same customers. Two clusters that were
    /// never restored have nothing in common.
    pub(crate) async fn relatives(&self) -> Result<Vec<Self>, Error> {
        let mut all = Self::all(&self.target).await?;
        all.retain(|other| other.cluster != self.cluster && other.generation + self.generation > 0);
        Ok(all)
    }

    /// Whether the folder has more than a ledger, which is all that a paused cluster writes.
    pub(crate) async fn has_data(&self) -> Result<bool, Error> {
        let folders = self.target.folders(Some(&self.name(""))).await?;
        Ok(folders.iter().any(|folder| ["bases", "rows", "points", "entries"].contains(&&**folder)))
    }

    /// The generation of a cluster that takes over from all backups in the target.
    pub(crate) async fn next_generation(&self) -> Result<u32, Error> {
        let mut last = self.generation;
        for other in self.relatives().await? {
            if other.generation > last && other.has_data().await? {
                last = other.generation;
            }
        }
        Ok(last + 1)
    }

    /// The backups of the clusters whose ids begin with a text. There is at least one.
    pub async fn find(target: &Target, cluster: &str) -> Result<Vec<Self>, Error> {
        let mut found = Vec::new();
        for archive in Self::all(target).await? {
            if archive.cluster.starts_with(cluster) && archive.has_data().await? {
                found.push(archive);
            }
        }
        if found.is_empty() {
            let of = if cluster.is_empty() { "" } else { " of cluster " };
            return Err(Error::Refused(format!("{} has no backup{of}{cluster}", target.url)));
        }
        Ok(found)
    }

    /// The only one of these backups, or that of the cluster which took over from all others.
    pub async fn current(mut found: Vec<Self>) -> Result<Self, Error> {
        let ids: Vec<&str> = found.iter().map(|archive| archive.cluster.as_str()).collect();
        let several = Error::Refused(format!(
            "the target has backups of several clusters: choose one with --cluster ({})",
            ids.join(", ")
        ));
        let Some(last) = found.pop() else { return Err(several) };
        for other in found {
            let Some(began) = last.first_time().await? else { return Err(several) };
            // A cluster that still runs would have written a lost head again.
            let is_later = unless_lost(other.head().await)?.is_some_and(|head| head.time > began);
            if other.generation == last.generation || is_later {
                return Err(several);
            }
        }
        Ok(last)
    }

    /// The time of the oldest base with an intact manifest.
    async fn first_time(&self) -> Result<Option<Timestamp>, Error> {
        for number in self.bases().await? {
            if let Some(base) = unless_lost(self.base(number).await)? {
                return Ok(Some(base.point.time));
            }
        }
        Ok(None)
    }

    /// The bases with an intact manifest, oldest first.
    pub async fn summary(&self) -> Result<Vec<BaseSummary>, Error> {
        let (numbers, head) = (self.bases().await?, unless_lost(self.head().await)?);
        let last = self.last_number(head.as_ref()).await?;
        let mut summary = Vec::new();
        for (place, &number) in numbers.iter().enumerate() {
            let Some(base) = unless_lost(self.base(number).await)? else { continue };
            let Base { point, rows, bytes, slot_map, .. } = base;
            let from = point.time;
            let end = self.end_of_chain(point, *numbers.get(place + 1).unwrap_or(&last)).await?;
            let head = head.as_ref().filter(|head| head.point == end.number);
            let until = head.map_or(end.time, |head| head.time);
            let anchors_groups = slot_map.anchors_groups;
            summary.push(BaseSummary { number, from, until, rows, bytes, anchors_groups });
        }
        Ok(summary)
    }

    /// The last point up to the number `last` in the chain of a point.
    async fn end_of_chain(&self, mut end: Point, mut last: u64) -> Result<Point, Error> {
        while end.number < last {
            let middle = (end.number + last).div_ceil(2);
            match unless_lost(self.point(middle).await)? {
                Some(point) if point.chain == end.chain => end = point,
                _ => last = middle - 1,
            }
        }
        Ok(end)
    }

    /// The number of the last point, or 0. The head is written after its point, so it can lag.
    pub(crate) async fn last_number(&self, head: Option<&Head>) -> Result<u64, Error> {
        let Some(mut last) = head.map(|head| head.point) else {
            let points = self.target.list(&self.name("points"), number).await?;
            return Ok(points.into_keys().next_back().unwrap_or(0));
        };
        loop {
            match self.point(last + 1).await {
                Ok(_) | Err(Error::Damaged { .. }) => last += 1,
                Err(Error::Missing(_)) => return Ok(last),
                Err(error) => return Err(error),
            }
        }
    }

    /// The numbers of the complete bases, oldest first.
    pub(crate) async fn bases(&self) -> Result<Vec<u64>, Error> {
        Ok(self.target.list(&self.name("bases"), number).await?.into_keys().collect())
    }

    /// The same, with the one that the head names, even if its manifest is lost.
    pub(crate) async fn expected_bases(&self, head: Option<&Head>) -> Result<Vec<u64>, Error> {
        let mut bases = self.bases().await?;
        let named = head.and_then(|head| head.base).filter(|base| Some(base) > bases.last());
        bases.extend(named);
        Ok(bases)
    }

    pub(crate) fn no_base(&self) -> Error {
        Error::Refused(format!("the backup of cluster {} has no complete base", self.cluster))
    }

    pub(crate) async fn head(&self) -> Result<Head, Error> {
        self.target.get(self.name("head")).await
    }

    pub(crate) async fn point(&self, number: u64) -> Result<Point, Error> {
        self.target.get(self.point_name(number)).await
    }

    pub(crate) async fn base(&self, number: u64) -> Result<Base, Error> {
        self.target.get(self.base_name(number)).await
    }

    /// The objects with these names, in order. The next few are read in the background.
    pub(crate) fn read<T: Stored + Send + 'static>(
        &self,
        names: impl Iterator<Item = String>,
    ) -> impl Stream<Item = Result<T, Error>> + Unpin {
        self.read_with(names, codec::decode::<T>)
    }

    /// The same with a function that decodes each.
    fn read_with<T: Send + 'static>(
        &self,
        names: impl Iterator<Item = String>,
        decode: impl Fn(&[u8]) -> Result<T, acquaint_storage::Error> + Copy + Send + 'static,
    ) -> impl Stream<Item = Result<T, Error>> + Unpin {
        let read = move |name| {
            let target = self.target.clone();
            tokio::spawn(async move { target.get_with(name, decode).await })
        };
        stream::iter(names).map(read).buffered(READS_MAX).map(|joined| joined?)
    }

    pub(crate) fn name(&self, within: &str) -> String {
        format!("{}-{}/{within}", self.generation, self.cluster)
    }

    pub(crate) fn point_name(&self, number: u64) -> String {
        self.name(&format!("points/{number:012}"))
    }

    pub(crate) fn entries_name(&self, point: &Point, page: u32) -> String {
        self.attempt_name(point.number, point.attempt, page)
    }

    fn attempt_name(&self, point: u64, attempt: u64, page: u32) -> String {
        self.name(&format!("entries/{point:012}-{attempt:016x}-{page:06}"))
    }

    pub(crate) fn base_name(&self, number: u64) -> String {
        self.name(&format!("bases/{number:012}"))
    }

    pub(crate) fn claim_name(&self, number: u64) -> String {
        self.name(&format!("claims/{number:012}"))
    }

    pub(crate) fn rows_name(&self, base: u64, page: u32) -> String {
        self.name(&format!("rows/{base:012}-{page:06}"))
    }

    pub(crate) fn ledger_name(&self, fingerprint: u64) -> String {
        self.name(&format!("ledger/{fingerprint:016x}"))
    }

    pub(crate) fn erasures_name(&self, number: u64) -> String {
        self.name(&format!("erasures/{number:012}"))
    }
}
