//! Restores a backup into an empty data directory.
//!
//! A lost object is an error that names what can still be restored. A restore never chooses an
//! earlier point because of one.

use std::path::PathBuf;

use acquaint_profile::Timestamp;
use acquaint_replica::delivery_of;
use acquaint_storage::command::{AnnotatorRow, COMMANDS, FIRST_COMMANDS};
use acquaint_storage::row::{DeliveryRow, FeedCursor, WebhookFailure, WebhookRow};
use acquaint_storage::{GroupId, Key, KeyRange, SlotMap, Store, codec};
use bytes::Bytes;
use futures::StreamExt;

use super::load::{OTHER_BASE, Source, blocking, still_restorable};
use super::new_cluster::{Handover, NewCluster};
use super::nodes::NodeRows;
use super::share::{PlacedCluster, RestoredShare, Share};
use super::staging::{RESTORING, Staging, check_empty};
use super::{Offline, all_rows, open_store};
use crate::archive::ledger::{Decisions, Dispensable};
use crate::archive::objects::{Base, Entries, Ledger, Point};
use crate::error::unless_lost;
use crate::{Archive, Error, Reapplied};

const WITHOUT_LEDGER: &str = "--skip-object with its name restores without its erasures or revocations of keys, and \
     --without-ledger without any";

/// The point to restore, and the form of the new cluster.
#[derive(Clone, Debug, Default)]
pub struct RestoreOptions {
    /// The new data directory.
    pub data_dir: PathBuf,
    /// The latest time of the point. By default the last point is restored.
    pub at: Option<Timestamp>,
    /// The base to begin with. By default it is the newest one before the point.
    pub base: Option<u64>,
    /// The number of anchors groups. By default it is that of the backup.
    pub anchors_groups: Option<u16>,
    /// The number of identity groups. It cannot be below that of the backup.
    pub identity_groups: Option<u16>,
    /// Their lowest number otherwise.
    pub identity_groups_min: u16,
    /// The share of a layout to restore. By default the node gets everything, and is alone.
    pub share: Option<Share>,
    /// Whether later erasures and revocations of access keys are left out.
    pub without_ledger: bool,
    /// The names of lost objects of the ledgers that are left out.
    pub skipped: Vec<String>,
}

/// The result of a restore.
#[derive(Clone, Debug)]
pub struct Restored {
    /// The id of the new cluster.
    pub cluster: String,
    /// The data has everything that was acknowledged before this time.
    pub time: Timestamp,
    /// The number of anchors groups.
    pub anchors_groups: u16,
    /// The number of webhooks, all of which are disabled.
    pub webhooks: u64,
    /// The effect of the ledgers.
    pub reapplied: Reapplied,
    /// The parts of the restored nodes, if the cluster has a layout.
    pub shares: Vec<RestoredShare>,
    /// The weaknesses of that layout.
    pub warnings: Vec<String>,
}

/// The objects of a restore. All methods but `read` block.
pub struct RestorePlan {
    archive: Archive,
    base: Base,
    points: Vec<Point>,
    /// The number of the last point of the backup.
    last: u64,
    time: Timestamp,
    decisions: Decisions,
    /// The generation of the new cluster.
    pub generation: u32,
    /// Its groups.
    pub slot_map: SlotMap,
}

impl RestorePlan {
    /// Finds the objects for an empty data directory. `progress` gets the number of points so far,
    /// and of all.
    pub async fn read(
        archive: Archive,
        options: &RestoreOptions,
        progress: impl FnMut(u64, u64),
    ) -> Result<Self, Error> {
        check_empty(&options.data_dir)?;
        let head = match (archive.head().await, options.at) {
            (head, Some(_)) => unless_lost(head)?,
            (head, None) => Some(head.map_err(|error| error.advised("--at restores without it"))?),
        };
        let at = options.at.unwrap_or(Timestamp::MAX);
        let bases = match options.base {
            Some(chosen) => vec![chosen],
            None => archive.expected_bases(head.as_ref()).await?,
        };
        let base = newest_base(&archive, bases, at).await?;
        let last = archive.last_number(head.as_ref()).await?.max(base.point.number);
        let points = points_until(&archive, &base, last, at, progress).await?;
        let end = points.last().unwrap_or(&base.point);
        if end.commands > COMMANDS {
            return Err(other_version(end.commands));
        }
        let decisions = match options.without_ledger {
            true => Decisions::unread("--without-ledger"),
            false => decisions(&archive, end, &options.skipped).await?,
        };
        let generation = archive.next_generation().await?;
        let head = head.filter(|head| head.point == end.number);
        let time = head.map_or(end.time, |head| head.time.min(at));
        let slot_map = new_map(base.slot_map, options)?;
        Ok(Self { archive, base, points, last, time, decisions, generation, slot_map })
    }

    /// The version of the commands in the base, which names the format of its rows.
    pub fn commands(&self) -> u16 {
        self.base.point.commands
    }

    /// The groups of the base, and the last entry of each that its rows include.
    pub fn base_groups(&self) -> (SlotMap, &FeedCursor) {
        (self.base.slot_map, &self.base.indexes)
    }

    /// The numbers of the pages with rows and with entries.
    pub fn pages(&self) -> (u64, u64) {
        (self.base.pages.into(), self.points.iter().map(|point| u64::from(point.pages)).sum())
    }

    /// The pages of the base as they are stored, in the order of their keys.
    pub fn rows(&self) -> impl Iterator<Item = Result<Vec<(Bytes, Bytes)>, Error>> {
        self.source().rows()
    }

    /// Calls `take` with consecutive log entries up to the point, and `count` after each page.
    /// `take` returns the index that the group has reached.
    pub fn for_entries<E: From<Error>>(
        &self,
        mut count: impl FnMut(),
        take: impl FnMut(GroupId, &[Bytes]) -> Result<u64, E>,
    ) -> Result<(), E> {
        self.source().for_entries(&self.base.slot_map.groups(), &mut count, take)
    }

    /// Calls `take` with the archived entries after the point, up to the first that has the
    /// commands of this program. It skips lost objects, and reads nothing if no erasure can follow.
    pub fn for_later_entries<E: From<Error>>(
        &self,
        mut take: impl FnMut(GroupId, &[u8]) -> Result<(), E>,
    ) -> Result<(), E> {
        if self.decisions.erasures.is_empty() {
            return Ok(());
        }
        let archive = &self.archive;
        let names = (self.end().number + 1..=self.last).map(|number| archive.point_name(number));
        for point in blocking(archive.read::<Point>(names)) {
            let Some(point) = unless_lost(point)? else { continue };
            if point.commands >= FIRST_COMMANDS {
                break;
            }
            let names = (0..point.pages).map(|page| archive.entries_name(&point, page));
            for page in blocking(archive.read::<Entries>(names)) {
                for (group, entries) in unless_lost(page)?.unwrap_or_default().0 {
                    entries.iter().try_for_each(|entry| take(group, entry))?;
                }
            }
        }
        Ok(())
    }

    /// Restores the backup. `progress` gets the number of pages so far, and of all.
    pub fn restore(
        self,
        options: &RestoreOptions,
        progress: impl FnMut(u64, u64),
    ) -> Result<Restored, Error> {
        if self.commands() < FIRST_COMMANDS {
            return Err(other_version(self.commands()));
        }
        let PlacedCluster { cluster, nodes, warnings } = match &options.share {
            Some(share) => share.plan(self.slot_map, self.generation, &self.content())?,
            None => PlacedCluster {
                cluster: NewCluster::single(self.slot_map, self.generation),
                nodes: NodeRows::default(),
                warnings: Vec::new(),
            },
        };
        let staging = Staging::begin(&options.data_dir, RESTORING)?;
        let mut offline = self.source().load(&open_store(&staging.path())?, &cluster, progress)?;
        let handover = if options.share.is_some() {
            let mut handover = Handover::after(&self.end().indexes);
            offline.hand_over(self.slot_map, &mut handover)?;
            handover
        } else {
            offline.drain_outboxes()?;
            Handover::after(&offline.applied)
        };
        let restored = self.complete(&mut offline, &cluster, nodes)?;
        offline.form_cluster(&cluster, &handover)?;
        staging.finish()?;
        let shares = options.share.iter().map(|_| RestoredShare::of(&cluster)).collect();
        Ok(Restored { shares, warnings, ..restored })
    }

    /// Makes the rows of the point those of a new cluster. Its refolds must be finished if the
    /// number of groups changes.
    pub fn complete(
        self,
        offline: &mut Offline,
        cluster: &NewCluster,
        nodes: NodeRows,
    ) -> Result<Restored, Error> {
        let anchors_groups = self.slot_map.anchors_groups;
        if anchors_groups != self.base.slot_map.anchors_groups {
            offline.regroup(cluster)?;
        }
        offline.pause_retention()?;
        reset_annotators(offline)?;
        let webhooks = disable_webhooks(&offline.store, self.end().time)?;
        let reapplied = offline.reapply(self.decisions)?;
        offline.take_over(nodes)?;
        Ok(Restored {
            cluster: cluster.name(),
            time: self.time,
            anchors_groups,
            webhooks,
            reapplied,
            shares: Vec::new(),
            warnings: Vec::new(),
        })
    }

    fn source(&self) -> Source<'_> {
        Source { archive: &self.archive, base: &self.base, points: &self.points }
    }

    fn end(&self) -> &Point {
        self.points.last().unwrap_or(&self.base.point)
    }

    /// Bytes that identify the restored data.
    fn content(&self) -> Vec<u8> {
        let keys = codec::encode(&Ledger(self.decisions.keys.clone()));
        let mut content = vec![codec::encode(&self.base), codec::encode(self.end()), keys];
        content.extend(self.decisions.erasures.iter().map(codec::encode));
        content.concat()
    }
}

fn other_version(found: u16) -> Error {
    let age = if found > COMMANDS { "a newer" } else { "another" };
    Error::Refused(format!(
        "the backup has commands of version {found}, and this program knows {COMMANDS}: restore it \
         with {age} program"
    ))
}

/// The groups of the new cluster. A node that joins expects the first version of the map.
fn new_map(old: SlotMap, options: &RestoreOptions) -> Result<SlotMap, Error> {
    let had = old.identity_groups;
    let wanted = options.identity_groups.unwrap_or(had.max(options.identity_groups_min));
    if wanted < had {
        return Err(Error::Refused(format!(
            "cannot restore with --identity-groups {wanted}: the backup has {had}, and a workspace \
             keeps its group"
        )));
    }
    Ok(SlotMap::new(options.anchors_groups.unwrap_or(old.anchors_groups))
        .with_identity_groups(wanted))
}

async fn newest_base(archive: &Archive, bases: Vec<u64>, at: Timestamp) -> Result<Base, Error> {
    let mut error = archive.no_base();
    for number in bases.into_iter().rev() {
        let base = archive.base(number).await.map_err(|error| error.advised(OTHER_BASE))?;
        let first = base.point.time;
        if first <= at {
            return Ok(base);
        }
        error =
            Error::Refused(format!("there is no restore point before {at}: the first is {first}"));
    }
    Err(error)
}

/// The points from a base up to a time, or up to a gap.
async fn points_until(
    archive: &Archive,
    base: &Base,
    last: u64,
    at: Timestamp,
    mut progress: impl FnMut(u64, u64),
) -> Result<Vec<Point>, Error> {
    let mut read =
        archive.read::<Point>((base.after + 1..=last).map(|one| archive.point_name(one)));
    let mut points = Vec::new();
    while let Some(point) = read.next().await {
        let point = point.map_err(|error| error.advised(&still_restorable(base, points.last())))?;
        if point.chain != base.point.chain || (point.number > base.point.number && point.time > at)
        {
            break;
        }
        let is_last = point.number >= base.point.number && point.time == at;
        points.push(point);
        progress(points.len() as u64, last - base.after);
        if is_last {
            break;
        }
    }
    Ok(points)
}

/// The decisions that a point may lack.
async fn decisions(archive: &Archive, end: &Point, skipped: &[String]) -> Result<Decisions, Error> {
    let included = unless_lost(archive.ledger(end).await)?.map_or(0, |ledger| ledger.erasures());
    let found = archive.decisions(Dispensable::Only { names: skipped, included }).await;
    found.map_err(|error| error.advised(WITHOUT_LEDGER))
}

/// Makes all restored texts history, so that none is sent to a model or fires a trigger.
fn reset_annotators(offline: &Offline) -> Result<(), Error> {
    let mut batch = offline.store.batch(GroupId::Registry);
    for workspace in offline.workspaces()?.into_keys() {
        batch.delete(&AnnotatorRow::key(workspace));
    }
    Ok(batch.commit()?)
}

/// Disables every webhook, so that a drill does not reach the receivers. Returns their number.
fn disable_webhooks(store: &Store, since: Timestamp) -> Result<u64, Error> {
    let (mut batch, mut count) = (store.batch(GroupId::Registry), 0);
    for (key, row) in all_rows::<WebhookRow>(store, &KeyRange::all_webhooks())? {
        let Key::Webhook { workspace, id } = key else { continue };
        let failure = Some(WebhookFailure { since, error: "disabled by a restore".to_owned() });
        // With a lost cursor, its first message says that every customer may have changed.
        batch.put(&key, &WebhookRow { sent: FeedCursor::default(), failure, ..row });
        let delivery =
            DeliveryRow { pending: None, is_disabled: true, ..delivery_of(workspace, id, &batch)? };
        batch.put(&Key::Delivery { workspace, webhook: id }, &delivery);
        count += 1;
    }
    batch.commit()?;
    Ok(count)
}
