//! The ledger: the decisions that a restore or a recovery must not undo.
//!
//! - Each point names an object with the ended keys, and with the number of the last `erasures`.
//! - Those objects are numbered without gaps. They have plans of hashes, and are never pruned.
//! - A decision holds for every generation, so the ledgers of all related clusters are read.

use std::collections::{BTreeMap, BTreeSet};

use acquaint_storage::row::{ErasureRow, NodeRow};
use futures::{Stream, StreamExt};

use super::objects::{Decision, Ledger, Point};
use super::{Archive, number, whole};
use crate::error::unless_lost;
use crate::target::Listed;
use crate::{Error, Target};

/// The content of the ledgers of a target.
#[derive(Default)]
pub struct Decisions {
    pub(crate) keys: Vec<Decision>,
    /// An erasure can occur several times. Its most complete plan comes first.
    pub(crate) erasures: Vec<ErasureRow>,
    /// The reasons why parts of the ledgers were not read.
    pub(crate) unread: Vec<String>,
}

/// The objects that a reader of the ledgers can do without.
#[derive(Clone, Copy)]
pub(crate) enum Dispensable<'a> {
    /// Those with these names, and the `erasures` up to a number, which the rows include.
    Only { names: &'a [String], included: u64 },
    /// All. Their loss is still reported.
    All,
}

impl Ledger {
    /// The number of the last object with erasures that its writer knew.
    pub(crate) fn erasures(&self) -> u64 {
        let last = |decision: &Decision| match decision {
            Decision::Erasures { last } => Some(*last),
            Decision::KeyEnded { .. } => None,
        };
        self.0.iter().filter_map(last).max().unwrap_or(0)
    }
}

impl Decisions {
    /// No decisions, because the ledgers were not read for this reason.
    pub fn unread(reason: &str) -> Self {
        Self { unread: vec![reason.to_owned()], ..Self::default() }
    }

    /// Reads what is left of the ledgers of a node's cluster and its relatives. Also returns the
    /// generation of a cluster that takes over from them.
    pub async fn of_survivor(target: Target, node: &NodeRow) -> Result<(Self, u32), Error> {
        let archive = Archive::of_node(target, node);
        let mut decisions = archive.decisions(Dispensable::All).await?;
        if !archive.has_data().await? {
            let Archive { target, cluster, .. } = &archive;
            decisions.unread.push(format!("{} has no backup of cluster {cluster}", target.url));
        }
        Ok((decisions, archive.next_generation().await?))
    }

    /// The value of a read, or `None` if its object is lost and dispensable.
    fn unless_unread<T>(
        &mut self,
        read: Result<T, Error>,
        dispensable: Dispensable<'_>,
    ) -> Result<Option<T>, Error> {
        let is_dispensable = |error: &Error| match dispensable {
            Dispensable::Only { names, .. } => names.iter().any(|name| error.is_loss_of(name)),
            Dispensable::All => error.is_loss(),
        };
        match read {
            Err(error) if is_dispensable(&error) => {
                self.unread.push(error.to_string());
                Ok(None)
            }
            read => read.map(Some),
        }
    }
}

impl Archive {
    /// The objects with erasures, by their numbers.
    pub(crate) async fn listed_erasures(&self) -> Result<BTreeMap<u64, Listed>, Error> {
        self.target.list(&self.name("erasures"), number).await
    }

    /// The erasures in the objects with these numbers. `None` stands for an intact object in a
    /// format that the target cannot read.
    pub(crate) fn read_erasures(
        &self,
        numbers: impl Iterator<Item = u64>,
    ) -> impl Stream<Item = Result<Option<Vec<ErasureRow>>, Error>> + Unpin {
        let names = Vec::from_iter(numbers.map(|number| self.erasures_name(number)));
        self.read_with(names.into_iter(), self.target.erasures_decoder())
    }

    /// The number of the last object with erasures, even if it is lost. 0 if there was none.
    pub(crate) async fn last_erasures(&self) -> Result<u64, Error> {
        let named = unless_lost(self.last_ledger().await)?.map_or(0, |ledger| ledger.erasures());
        Ok(self.listed_erasures().await?.into_keys().fold(named, u64::max))
    }

    pub(crate) async fn ledger(&self, point: &Point) -> Result<Ledger, Error> {
        self.target.get(self.ledger_name(point.ledger)).await
    }

    /// The ledger of the last point. Without that point, it has the marks of all ledgers.
    pub(crate) async fn last_ledger(&self) -> Result<Ledger, Error> {
        let last = self.last_number(unless_lost(self.head().await)?.as_ref()).await?;
        if let Some(point) = unless_lost(self.point(last).await)? {
            return self.ledger(&point).await;
        }
        let (folder, mut decisions) = (self.name("ledger"), BTreeSet::new());
        let names = self.target.list(&folder, whole).await?.into_keys();
        let mut ledgers = self.read::<Ledger>(names.map(|name| format!("{folder}/{name}")));
        while let Some(ledger) = ledgers.next().await {
            decisions.extend(ledger?.0);
        }
        Ok(Ledger(decisions.into_iter().collect()))
    }

    /// The decisions of this cluster and of its relatives.
    pub(crate) async fn decisions(&self, dispensable: Dispensable<'_>) -> Result<Decisions, Error> {
        let mut found = Decisions::default();
        self.add_decisions(dispensable, &mut found).await?;
        for other in self.relatives().await? {
            let dispensable = match dispensable {
                Dispensable::Only { names, .. } if other.generation > self.generation => {
                    Dispensable::Only { names, included: 0 }
                }
                // The remains of a predecessor must not block the backup that has replaced it.
                _ => Dispensable::All,
            };
            match other.add_decisions(dispensable, &mut found).await {
                Err(error @ Error::WrongKey(_)) => found.unread.push(error.to_string()),
                added => added?,
            }
        }
        // A plan that was written again after its erasure was complete has lost its parts.
        found.erasures.sort_by_key(|row| row.plan.parts.is_empty());
        Ok(found)
    }

    async fn add_decisions(
        &self,
        dispensable: Dispensable<'_>,
        found: &mut Decisions,
    ) -> Result<(), Error> {
        let ledger = found.unless_unread(self.last_ledger().await, dispensable)?;
        let named = ledger.as_ref().map_or(0, Ledger::erasures);
        let decisions = ledger.into_iter().flat_map(|ledger| ledger.0);
        found
            .keys
            .extend(decisions.filter(|decision| matches!(decision, Decision::KeyEnded { .. })));
        let included = match dispensable {
            Dispensable::Only { included, .. } => included,
            Dispensable::All => 0,
        };
        let numbers = 1..=self.listed_erasures().await?.into_keys().fold(named, u64::max);
        let mut pages = self.read_erasures(numbers.clone()).zip(futures::stream::iter(numbers));
        while let Some((page, number)) = pages.next().await {
            let page = match number <= included {
                true => unless_lost(page)?,
                false => found.unless_unread(page, dispensable)?,
            };
            let Some(intact) = page else { continue };
            found.erasures.extend(intact.ok_or_else(|| {
                let name = self.erasures_name(number);
                Error::Refused(format!("the object {name} of the backup has an unknown format"))
            })?);
        }
        Ok(())
    }
}
