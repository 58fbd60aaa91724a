//! Removes erased people from the results of a search, since the index can be far behind.

use acquaint_api::search::SearchBody;
use acquaint_customer_view::ReadContext;
use acquaint_error::Error;
use acquaint_identity::IdentifierId;
use acquaint_profile::ProfileId;
use acquaint_replica::LocalReplica;

/// Removes the customers whose id has the tombstone of an erasure, and is no longer in the graph.
pub(super) fn remove_erased(
    local: &LocalReplica,
    context: &ReadContext<'_>,
    found: &mut SearchBody,
) -> Result<(), Error> {
    let erasures = local.workspaces().erasures();
    for customer in std::mem::take(&mut found.customers) {
        if let Ok(ProfileId(id)) = customer.id.parse::<ProfileId>()
            && erasures.read(context.workspace.id, |own| own.tombstones.contains_key(&id))
                == Some(true)
            && context.resolve(|resolver| resolver.resolve(IdentifierId(id.0)))?.is_none()
        {
            found.total = found.total.saturating_sub(1);
            continue;
        }
        found.customers.push(customer);
    }
    Ok(())
}
