//! The metrics of annotation. A workspace without a model has no series.

use acquaint_replica::registered;
use prometheus::{IntCounter, IntCounterVec, IntGaugeVec, Opts, Registry};

use crate::attempt::Outcome;

/// The metrics of all workspaces.
pub(crate) struct Metrics {
    attempts: IntCounterVec,
    tokens: IntCounterVec,
    pub(crate) lag_seconds: IntGaugeVec,
}

/// The counters of one workspace.
pub(crate) struct WorkspaceMetrics {
    annotated: IntCounter,
    dropped: IntCounter,
    withheld: IntCounter,
    failed: IntCounter,
    tokens: IntCounter,
}

impl Metrics {
    pub(crate) fn new(registry: &Registry) -> Result<Self, prometheus::Error> {
        let attempts = Opts::new(
            "acquaint_annotation_attempts_total",
            "Attempts to annotate a text, by outcome; a failed one is repeated.",
        );
        let tokens =
            Opts::new("acquaint_annotation_tokens_total", "Tokens of the requests to the model.");
        let lag = Opts::new(
            "acquaint_annotation_lag_seconds",
            "The time for which the next new text has waited for the model.",
        );
        let attempts = IntCounterVec::new(attempts, &["workspace", "outcome"])?;
        Ok(Self {
            attempts: registered(registry, attempts)?,
            tokens: registered(registry, IntCounterVec::new(tokens, &["workspace"])?)?,
            lag_seconds: registered(registry, IntGaugeVec::new(lag, &["workspace"])?)?,
        })
    }

    pub(crate) fn of(&self, workspace: &str) -> WorkspaceMetrics {
        let attempts = |outcome| self.attempts.with_label_values(&[workspace, outcome]);
        WorkspaceMetrics {
            annotated: attempts("annotated"),
            dropped: attempts("dropped"),
            withheld: attempts("withheld"),
            failed: attempts("failed"),
            tokens: self.tokens.with_label_values(&[workspace]),
        }
    }
}

impl WorkspaceMetrics {
    /// Counts an attempt. A failed one has no outcome.
    pub(crate) fn count(&self, outcome: Option<Outcome>, tokens: u64) {
        self.tokens.inc_by(tokens);
        match outcome {
            Some(Outcome::Annotated) => self.annotated.inc(),
            Some(Outcome::Dropped) => self.dropped.inc(),
            Some(Outcome::Withheld) => self.withheld.inc(),
            Some(Outcome::Gone) => {}
            None => self.failed.inc(),
        }
    }
}
