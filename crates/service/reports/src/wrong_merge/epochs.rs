//! The identity rules that have served, with the times of their switches.
//!
//! The identity group stores when rules were submitted. Only the audit log has the later time from
//! which they served.

use std::sync::Arc;

use acquaint_access::Action;
use acquaint_api::review::wrong_merge::ReportGap;
use acquaint_customer_view::ReadContext;
use acquaint_error::Error;
use acquaint_identity::Rules;
use acquaint_profile::Timestamp;
use acquaint_replica::{FIRST_EPOCH, LocalReplica, rules_row};
use acquaint_storage::PartitionId;

use super::gaps::Gaps;
use crate::audit;

const UNKNOWN_RULES: &str = "The identity rules have changed, and the earlier rules or the time of \
    the change are no longer known. Periods before it can be missing, or have other limits.";

/// Rules that have served.
pub(super) struct Epoch {
    pub(super) number: u32,
    pub(super) since: Timestamp,
    pub(super) rules: Arc<Rules>,
}

/// The epochs that have served, earliest first. The last one serves now.
pub(super) fn served(
    local: &LocalReplica,
    context: &ReadContext<'_>,
    gaps: &mut Gaps,
) -> Result<Vec<Epoch>, Error> {
    let serving = context.serving_rules();
    let mut switches = vec![(FIRST_EPOCH, Timestamp::MIN)];
    if serving.epochs.serving != FIRST_EPOCH {
        gaps.bounded(context, "changes of the identity rules", || {
            audit::for_each_change(context, Action::SwitchRules, Timestamp::MIN, |time, epoch| {
                switches.extend(epoch.parse::<u32>().ok().map(|number| (number, time)));
            })
        })?;
    }
    // A request can be repeated.
    switches.dedup_by_key(|(number, _)| *number);
    if switches.last().is_some_and(|(number, _)| *number != serving.epochs.serving) {
        gaps.add(ReportGap::RulesUnknown, UNKNOWN_RULES);
        let submitted = rules_row(&context.view, serving.partition)?.map_or(0, |row| row.at_ms);
        switches.push((serving.epochs.serving, Timestamp(submitted)));
    }

    let mut epochs = Vec::new();
    for (number, since) in switches {
        let partition = PartitionId { epoch: number, ..serving.partition };
        match local.epochs().rules(&context.view, partition) {
            Ok(rules) => epochs.push(Epoch { number, since, rules }),
            // The rules of old epochs are deleted.
            Err(_) if number != serving.epochs.serving => {
                gaps.add(ReportGap::RulesUnknown, UNKNOWN_RULES);
            }
            Err(error) => return Err(error.into()),
        }
    }
    Ok(epochs)
}
