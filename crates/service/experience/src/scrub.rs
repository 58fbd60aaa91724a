//! The scrub of the local results.

use acquaint_api::Position;
use acquaint_error::Error;
use acquaint_experience_rows::FOLDER;
use acquaint_storage::{FileScrub, ScrubStep};

use crate::Segments;

impl Segments {
    /// Does a step of the scrub, which removes what was erased up to a position. It blocks.
    pub fn scrub(&self, scrub: &mut FileScrub, position: &Position) -> Result<ScrubStep, Error> {
        if !self.local.config().experience.enabled {
            self.local.store().remove_folder(FOLDER)?;
            return Ok(ScrubStep::Done);
        }
        let is_current = {
            let done = self.results.evaluated.borrow();
            // There are no workspaces while the store is opened again.
            done.cursor.covers(&position.groups)
                && !done.workspaces.is_empty()
                && done
                    .workspaces
                    .values()
                    .all(|progress| !progress.is_stale && progress.backlog.is_none())
        };
        let store = self.results.store.lock().clone();
        match store.filter(|_| is_current) {
            Some(store) => {
                let step = store.scrub(scrub).map_err(Error::from);
                // The evaluator replaces a damaged store, which no compaction gets through.
                step.inspect_err(|error| self.local.derived().note(error))
            }
            None => Ok(ScrubStep::Waits("segments and measures".to_owned())),
        }
    }
}
