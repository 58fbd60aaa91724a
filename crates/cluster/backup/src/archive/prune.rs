//! Deletes what no restore point within the window needs.
//!
//! - The newest base from before the window stays, with everything after it. So the last base is
//!   never deleted, and neither is a page of one that is being written.
//! - A base replaces older ones only if all its pages are present.
//! - Manifests go first, so an interruption leaves no listed base incomplete.

use std::ops::Range;

use acquaint_profile::Timestamp;

use super::{Archive, number};
use crate::Error;
use crate::error::unless_lost;

impl Archive {
    /// Prunes to the window that begins at `since`. `pruned` is the oldest base after the previous
    /// call, which saves the listings until another one takes its place.
    pub(crate) async fn prune(&self, since: Timestamp, pruned: &mut u64) -> Result<(), Error> {
        let mut kept = None;
        for candidate in self.bases().await? {
            if candidate <= *pruned {
                continue;
            }
            match unless_lost(self.base(candidate).await)? {
                Some(base) if base.point.time > since => break,
                base => kept = base.or(kept),
            }
        }
        let Some(kept) = kept else { return Ok(()) };
        let first = kept.point.number;
        let pages = self.target.list(&self.name("rows"), number).await?;
        if pages.iter().filter(|base| **base == first).count() < kept.pages as usize {
            return Err(Error::Refused(format!(
                "cannot prune the backup: base {first} lacks objects; run `acquaint backup verify`"
            )));
        }
        let mut after = kept.after;
        // Another node can have begun a base earlier, and numbered it later.
        for later in self.bases().await?.into_iter().filter(|later| *later > first) {
            after =
                unless_lost(self.base(later).await)?.map_or(after, |base| base.after.min(after));
        }
        self.delete("bases", 0..first).await?;
        self.delete("rows", 0..first).await?;
        self.delete("claims", 0..first).await?;
        self.delete("points", 0..after + 1).await?;
        self.delete("entries", 0..after + 1).await?;
        *pruned = first;
        Ok(())
    }

    /// Deletes the objects of some points in a folder.
    pub(crate) async fn delete(&self, folder: &str, points: Range<u64>) -> Result<(), Error> {
        let is_selected = move |name: &str| number(name).is_some_and(|one| points.contains(&one));
        self.target.delete(&self.name(folder), is_selected).await
    }
}
