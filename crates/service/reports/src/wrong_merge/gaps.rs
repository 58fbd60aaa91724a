//! All that a report could not know. Each step of the report adds its own.

use std::collections::BTreeSet;

use acquaint_api::limits::WRONG_MERGE_ITEMS_MAX;
use acquaint_api::review::wrong_merge::{ReportGap, ReportGapBody};
use acquaint_customer_view::ReadContext;
use acquaint_error::Error;

use crate::export::chunks::Ended;

/// The gaps so far, each once.
#[derive(Default)]
pub(super) struct Gaps(BTreeSet<(ReportGap, String)>);

impl Gaps {
    pub(super) fn add(&mut self, code: ReportGap, says: impl Into<String>) {
        self.0.insert((code, says.into()));
    }

    /// Runs a search with a budget of its own. If it exceeds the budget or ends early, the report
    /// goes on with what it has found.
    pub(super) fn bounded(
        &mut self,
        context: &ReadContext<'_>,
        subject: &str,
        search: impl FnOnce() -> Result<(), Ended>,
    ) -> Result<(), Error> {
        let is_complete = context.apart(|| match search() {
            Ok(()) => Ok(true),
            Err(Ended::Unheard | Ended::Failed(Error::ReadTooLarge { .. })) => Ok(false),
            Err(Ended::Failed(error)) => Err(error),
        })?;
        if !is_complete {
            let says =
                format!("The search of {subject} has reached its limit, so some are missing.");
            self.add(ReportGap::Limit, says);
        }
        Ok(())
    }

    /// The first items of a list of the report.
    pub(super) fn listed<T>(&mut self, subject: &str, all: impl IntoIterator<Item = T>) -> Vec<T> {
        let mut all = all.into_iter();
        let first = all.by_ref().take(WRONG_MERGE_ITEMS_MAX).collect();
        if all.next().is_some() {
            let says = format!("Only the first {WRONG_MERGE_ITEMS_MAX} {subject} are listed.");
            self.add(ReportGap::Limit, says);
        }
        first
    }

    pub(super) fn into_bodies(self) -> Vec<ReportGapBody> {
        self.0.into_iter().map(|(code, says)| ReportGapBody { code, says }).collect()
    }
}
