//! The reads that the audit log lacks.

use acquaint_access::Action;
use acquaint_customer_view::ReadContext;
use acquaint_error::Error;
use acquaint_profile::Timestamp;
use acquaint_query::AuditFilters;
use acquaint_replica::audit_extent;
use acquaint_storage::AuditClass;

use super::{Part, for_each};
use crate::export::chunks::Ended;

/// The limit of the gaps. The last one includes all later ones.
const GAPS_MAX: usize = 100;

/// The limits of the audit log of a workspace.
pub(crate) struct Coverage {
    /// The time before which records of reads are deleted, or were not written by an earlier
    /// release. `None` if the log has them since the workspace began.
    pub(crate) complete_since: Option<Timestamp>,
    /// The periods in which a node has dropped records, oldest first.
    pub(crate) dropped: Vec<Gap>,
    /// Whether the present configuration leaves out plain lookups and feeds of services.
    pub(crate) has_unrecorded_lookups: bool,
}

/// A period with dropped records.
pub(crate) struct Gap {
    pub(crate) from: Timestamp,
    pub(crate) to: Timestamp,
}

/// Finds the limits of the audit log.
pub(crate) fn coverage(context: &ReadContext<'_>) -> Result<Coverage, Error> {
    let mut complete_since = None;
    for class in AuditClass::ALL.into_iter().filter(|class| *class != AuditClass::Changes) {
        let extent = audit_extent(&context.view, context.workspace.id, class)?;
        complete_since = complete_since.max(extent.and_then(|extent| extent.complete_since));
    }
    let config = context.local.as_ref().map(|local| local.config());
    let mut configured = config.iter().flat_map(|config| &config.workspaces);
    let own = configured.find(|one| one.name == context.workspace.name);
    let has_unrecorded_lookups = !own.is_some_and(|own| own.audit.records_all());
    Ok(Coverage { complete_since, dropped: gaps(context)?, has_unrecorded_lookups })
}

fn gaps(context: &ReadContext<'_>) -> Result<Vec<Gap>, Error> {
    let mut gaps: Vec<Gap> = Vec::new();
    let filters = AuditFilters { action: Some(Action::DropRecords), ..AuditFilters::default() };
    let done = for_each(context, &[Part::Class(AuditClass::Exports)], &filters, |to, row| {
        let Some(repeats) = row.repeats else { return Ok(()) };
        let mut gap = Gap { from: repeats.since, to };
        let is_full = gaps.len() == GAPS_MAX;
        if let Some(last) = gaps.pop_if(|_| is_full) {
            gap.from = gap.from.min(last.from);
        }
        gaps.push(gap);
        Ok(())
    });
    match done {
        Err(Ended::Failed(error)) => Err(error),
        Ok(()) | Err(Ended::Unheard) => Ok(gaps),
    }
}
