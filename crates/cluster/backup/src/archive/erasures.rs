//! The erasures in the ledger: numbered objects with plans, which contain hashes and are never
//! pruned.

use acquaint_storage::row::ErasureRow;
use futures::TryStreamExt;

use super::objects::{Erasures, Ledger, Mark};
use super::{Archive, number};
use crate::Error;

const FOLDER: &str = "erasures";

impl Ledger {
    /// The number of the last object with erasures that its writer knew.
    pub(crate) fn erasures(&self) -> u64 {
        let last = |mark: &Mark| match mark {
            Mark::Erasures { last } => Some(*last),
            Mark::KeyEnded { .. } => None,
        };
        self.0.iter().find_map(last).unwrap_or(0)
    }
}

impl Archive {
    /// The number of the last object with erasures, or 0.
    pub(crate) async fn last_erasures(&self) -> Result<u64, Error> {
        Ok(self.target.list(&self.name(FOLDER), number).await?.pop().unwrap_or(0))
    }

    pub(crate) fn erasures_name(&self, number: u64) -> String {
        self.name(&format!("{FOLDER}/{number:012}"))
    }

    /// The erasures of this cluster, of which there are at least `known` objects, and those of the
    /// clusters that were restored later.
    pub(crate) async fn erasures(&self, known: u64) -> Result<Vec<ErasureRow>, Error> {
        let later = Self::all(&self.target).await?;
        let later = later.iter().filter(|other| other.generation > self.generation);
        let mut names = Vec::new();
        for (archive, known) in Vec::from_iter(later.map(|other| (other, 0)).chain([(self, known)]))
        {
            let last = archive.last_erasures().await?.max(known);
            names.extend((1..=last).map(|number| archive.erasures_name(number)));
        }
        self.read::<Erasures>(names.into_iter()).map_ok(|page| page.0).try_concat().await
    }
}
