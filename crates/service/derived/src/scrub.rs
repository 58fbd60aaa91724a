//! Removes the bytes of erased customers from the files of derived data.
//!
//! Each part first follows the feed past the erasures. A disabled part would never do so, and is
//! deleted.

use acquaint_api::Position;
use acquaint_replica::Error;
use acquaint_search::IndexScrub;
use acquaint_storage::{FileScrub, ScrubStep};

use crate::Derived;

/// The progress of a scrub.
#[derive(Default)]
pub struct DerivedScrub {
    /// The number of complete parts.
    done: usize,
    index: IndexScrub,
    experience: FileScrub,
}

impl Derived {
    /// Does a step of a scrub, which removes what was erased up to a position. It blocks.
    pub fn scrub(&self, scrub: &mut DerivedScrub, position: &Position) -> Result<ScrubStep, Error> {
        self.local.store().check_disk_space()?;
        self.local.wake_followers();
        let step = match scrub.done {
            0 => self.scrub_index(&mut scrub.index, position)?,
            1 => self.scrub_experience(&mut scrub.experience, position)?,
            _ => return Ok(ScrubStep::Done),
        };
        if step != ScrubStep::Done {
            return Ok(step);
        }
        scrub.done += 1;
        Ok(ScrubStep::More)
    }

    fn scrub_index(&self, scrub: &mut IndexScrub, position: &Position) -> Result<ScrubStep, Error> {
        if !self.local.config().search.enabled {
            self.search_index().discard();
        } else if !self.indexed().borrow().covers(&position.groups) {
            return Ok(ScrubStep::Waits("the search index".to_owned()));
        }
        Ok(if self.search_index().scrub(scrub)? { ScrubStep::Done } else { ScrubStep::More })
    }
}
