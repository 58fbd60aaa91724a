//! Deletes what no restore point within the window needs.
//!
//! - The newest base from before the window stays, with everything after it. So the last base is
//!   never deleted, and neither is a page of one that is being written.
//! - A base replaces older ones only if all its pages are present.
//! - Manifests go first, so an interruption leaves no listed base incomplete.

use std::ops::Range;

use acquaint_profile::Timestamp;
use acquaint_replica::Clock;

use super::objects::Base;
use super::{Archive, number, whole};
use crate::Error;
use crate::error::unless_lost;

impl Archive {
    /// Prunes to a window that ends now. `pruned` is the base before which an earlier call
    /// has deleted everything, which saves the listings until another one takes its place.
    pub(crate) async fn prune(
        &self,
        window: Range<Timestamp>,
        pruned: &mut Option<Base>,
    ) -> Result<(), Error> {
        let (bases, mut kept) = (self.bases().await?, None::<Base>);
        for &candidate in &bases {
            match unless_lost(self.base(candidate).await)? {
                // A fast clock has dated it, so its time says nothing about the later ones.
                Some(base) if base.point.time.0 - window.end.0 > Clock::TOLERANCE_MS => {}
                Some(base) if base.point.time > window.start => break,
                // A slow clock has dated it, so it can be of any time in the window.
                Some(base) if kept.as_ref().is_some_and(|one| base.point.time < one.point.time) => {
                }
                base => kept = base.or(kept),
            }
        }
        // The target can have been replaced by another, with the same numbers.
        let id = |base: &Base| (base.point.number, base.point.attempt);
        let is_first = kept.as_ref().map(|kept| &kept.point.number) == bases.first();
        if is_first && kept.as_ref().map(id) == pruned.as_ref().map(id) {
            return Ok(());
        }
        *pruned = None;
        let Some(kept) = kept else { return Ok(()) };
        let first = kept.point.number;
        let pages = self.target.list(&self.name("rows"), whole).await?;
        if pages.keys().filter(|name| number(name) == Some(first)).count() < kept.pages as usize {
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
        *pruned = Some(kept);
        Ok(())
    }

    /// Deletes the objects of some points in a folder.
    pub(crate) async fn delete(&self, folder: &str, points: Range<u64>) -> Result<(), Error> {
        let is_selected = move |name: &str| number(name).is_some_and(|one| points.contains(&one));
        self.target.delete(&self.name(folder), is_selected).await
    }
}
