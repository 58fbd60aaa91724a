//! Looks for damage of the store that no request meets.
//!
//! After a start it reads all records once, slowly. From then on it only asks whether any other
//! operation has met a wrong checksum. Its work ends when the store is marked.
//!
//! Compactions wait for the first steps. A compaction that meets damage stops the node, and many
//! are due at a start.

use std::sync::{Arc, Weak};
use std::time::Duration;

use acquaint_error::Error;
use acquaint_priority::Priority;
use acquaint_replica::{LocalReplica, Progress, Worker};
use acquaint_storage::{Store, Verification};

/// The records of one step, and the pause after it: at most 16 MiB a second.
const STEP_BYTES: usize = 4 << 20;
const STEP_PAUSE: Duration = Duration::from_millis(250);
/// The steps for which compactions wait at most: about 16 seconds.
const STEPS_BEFORE_COMPACTIONS: u64 = 64;
/// The pause between two questions after the pass.
const WATCH_PAUSE: Duration = Duration::from_secs(1);

/// The worker that verifies the store.
pub(crate) struct Verifier {
    local: Weak<LocalReplica>,
    pass: Verification,
    steps: u64,
}

impl Verifier {
    pub(crate) fn new(local: &Arc<LocalReplica>) -> Self {
        Self { local: Arc::downgrade(local), pass: Verification::default(), steps: 0 }
    }
}

impl Worker for Verifier {
    const BACKOFF_MIN: Duration = WATCH_PAUSE;

    fn name(&self) -> String {
        "verifier".to_owned()
    }

    async fn work(&mut self) -> Result<Progress, Error> {
        let Some(local) = self.local.upgrade() else {
            return Ok(Progress::Finished);
        };
        self.steps += 1;
        let is_due = self.steps >= STEPS_BEFORE_COMPACTIONS;
        let mut pass = std::mem::take(&mut self.pass);
        let step = local.run_at(Priority::Background, &local, move |local| {
            let progress = step(local.store(), &mut pass, is_due);
            (pass, progress)
        });
        let progress;
        (self.pass, progress) = step.await?;
        progress
    }

    async fn wait(&mut self) {
        tokio::time::sleep(if self.pass.is_complete() { WATCH_PAUSE } else { STEP_PAUSE }).await;
    }
}

/// Does a step, and allows compactions if they are due or the pass is complete. It blocks.
fn step(store: &Store, pass: &mut Verification, is_due: bool) -> Result<Progress, Error> {
    let verified = store.verify(pass, STEP_BYTES);
    let is_damaged = store.damage().is_some();
    // Also after a failed step, which must not delay the compactions for ever.
    if is_due || is_damaged || pass.is_complete() {
        store.set_compactions(!is_damaged)?;
    }
    verified?;
    Ok(if is_damaged { Progress::Finished } else { Progress::Idle })
}
