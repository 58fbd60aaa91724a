//! Counts the open erasures and the paused retentions for a scrape.

use acquaint_access::now;

use crate::Lifecycle;
use crate::erasure::receipt::{STEP_NAMES, steps};
use crate::retention::is_paused;

impl Lifecycle {
    /// Sets the gauges.
    pub fn read_metrics(&self) {
        let (mut counts, mut paused, now) = (STEP_NAMES.map(|_| (0, 0)), 0, now());
        for workspace in self.local.workspaces().all() {
            paused += i64::from(workspace.retention.is_some_and(|row| is_paused(&row, now)));
            self.local.workspaces().erasures().read(workspace.id, |own| {
                for ((time, _), progress) in &own.open {
                    for ((open, overdue), step) in counts.iter_mut().zip(steps(*time, progress)) {
                        *open += i64::from(step.done.is_none());
                        *overdue += i64::from(step.done.is_none() && step.is_overdue(now));
                    }
                }
            });
        }
        self.metrics.paused.set(paused);
        for (name, (open, overdue)) in STEP_NAMES.into_iter().zip(counts) {
            self.metrics.open.with_label_values(&[name]).set(open);
            self.metrics.overdue.with_label_values(&[name]).set(overdue);
        }
    }
}
