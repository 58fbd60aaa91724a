//! The metrics of quotas.

use std::cmp::Reverse;
use std::collections::BTreeSet;

use acquaint_replica::{registered, signed};
use acquaint_storage::row::QuotasRow;
use parking_lot::Mutex;
use prometheus::{IntCounterVec, IntGaugeVec, Opts, Registry};

/// Workspaces with a label of their own in one metric, at most.
const WORKSPACE_LABELS_MAX: usize = 100;
/// The label of all further workspaces.
const OTHERS: &str = "(others)";

/// The metrics.
pub(crate) struct Metrics {
    /// Requests rejected at a quota, by workspace.
    quota_refusals: IntCounterVec,
    /// The size of the interactions, by workspace.
    stored_bytes: IntGaugeVec,
    /// The quotas of the 100 largest workspaces; 0 is no limit.
    quotas: IntGaugeVec,
    /// The workspaces with a label of their own in `quota_refusals`.
    refused_workspaces: Mutex<BTreeSet<String>>,
}

impl Metrics {
    pub(crate) fn new(registry: &Registry) -> Result<Self, prometheus::Error> {
        Ok(Self {
            quota_refusals: registered(
                registry,
                IntCounterVec::new(
                    Opts::new(
                        "acquaint_quota_refusals_total",
                        "Requests refused because a workspace exceeded a quota; the first 100 such workspaces have a label.",
                    ),
                    &["workspace", "quota"],
                )?,
            )?,
            stored_bytes: registered(
                registry,
                IntGaugeVec::new(
                    Opts::new(
                        "acquaint_workspace_stored_bytes",
                        "Size of the interactions before compression, of the 100 largest workspaces and of all others together.",
                    ),
                    &["workspace"],
                )?,
            )?,
            quotas: registered(
                registry,
                IntGaugeVec::new(
                    Opts::new(
                        "acquaint_workspace_quota",
                        "The quotas of the 100 largest workspaces; 0 is no limit.",
                    ),
                    &["workspace", "quota"],
                )?,
            )?,
            refused_workspaces: Mutex::default(),
        })
    }

    /// Counts a request that exceeded a quota.
    pub(crate) fn count_quota_refusal(&self, workspace: &str, quota: &str) {
        let mut known = self.refused_workspaces.lock();
        let is_apart = known.contains(workspace)
            || (known.len() < WORKSPACE_LABELS_MAX && known.insert(workspace.to_owned()));
        let label = if is_apart { workspace } else { OTHERS };
        self.quota_refusals.with_label_values(&[label, quota]).inc();
    }

    /// Sets the size and the quotas of every workspace.
    pub(crate) fn set_workspaces(&self, mut all: Vec<(String, u64, QuotasRow)>) {
        all.sort_unstable_by_key(|(_, bytes, _)| Reverse(*bytes));
        self.stored_bytes.reset();
        self.quotas.reset();
        for (_, bytes, _) in all.iter().skip(WORKSPACE_LABELS_MAX) {
            self.stored_bytes.with_label_values(&[OTHERS]).add(signed(*bytes));
        }
        for (workspace, bytes, quotas) in all.iter().take(WORKSPACE_LABELS_MAX) {
            self.stored_bytes.with_label_values(&[workspace]).set(signed(*bytes));
            let quota = |name| self.quotas.with_label_values(&[workspace.as_str(), name]);
            quota("messages_per_second").set(quotas.messages_per_second.into());
            quota("lookups_per_second").set(quotas.lookups_per_second.into());
            quota("stored_bytes").set(signed(quotas.stored_bytes));
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_labels_of_workspaces_are_bounded() {
        let metrics = Metrics::new(&Registry::new()).expect("names and labels are valid");
        let names = (0..WORKSPACE_LABELS_MAX + 5).map(|number| format!("w{number}"));
        let names: Vec<String> = names.collect();
        for name in names.iter().chain(&names) {
            metrics.count_quota_refusal(name, "stored_bytes");
        }
        metrics.set_workspaces(
            names.into_iter().map(|name| (name, 3, QuotasRow::default())).collect(),
        );
        let refusals = |name| metrics.quota_refusals.with_label_values(&[name, "stored_bytes"]);
        assert_eq!((refusals("w0").get(), refusals(OTHERS).get()), (2, 10));
        assert_eq!(metrics.stored_bytes.with_label_values(&[OTHERS]).get(), 15);
    }
}
