//! Removes the bytes of erased customers from the files of derived data.
//!
//! Each part first follows the feed past the erasures. A disabled part would never do so, and is
//! deleted.

use acquaint_api::Position;
use acquaint_error::Error;
use acquaint_indexer::IndexScrub;
use acquaint_storage::{FileScrub, ScrubStep};

use crate::Lifecycle;

/// The progress of a scrub.
#[derive(Default)]
pub(super) struct DerivedScrub {
    /// The number of complete parts.
    done: usize,
    index: IndexScrub,
    experience: FileScrub,
}

impl Lifecycle {
    /// Does a step of a scrub, which removes what was erased up to a position. It blocks.
    pub(super) fn scrub_derived(
        &self,
        scrub: &mut DerivedScrub,
        position: &Position,
    ) -> Result<ScrubStep, Error> {
        self.local.store().check_disk_space()?;
        self.local.wake_feed_readers();
        let step = match scrub.done {
            0 => self.search.scrub(&mut scrub.index, position)?,
            1 => self.segments.scrub(&mut scrub.experience, position)?,
            _ => return Ok(ScrubStep::Done),
        };
        if step != ScrubStep::Done {
            return Ok(step);
        }
        scrub.done += 1;
        Ok(ScrubStep::More)
    }
}
