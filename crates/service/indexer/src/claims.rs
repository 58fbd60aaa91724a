//! Removes the identifiers that only a page claims from the results of a search.
//!
//! The index has them, because a proof or the trust of a workspace can change without its document.

use acquaint_api::search::{CustomerMatch, Highlight, SearchBody};
use acquaint_error::Error;
use acquaint_identity::{IdentifierId, Lookup};
use acquaint_profile::ProfileId;
use acquaint_query::ReadContext;

const LEFT_OUT: &str =
    "customers whom only a page connects with this identifier are left out: it is not proved";

/// Removes them. A customer whom the query finds by one stays only if the caller follows claims:
/// an agent would take whoever owns that address for the customer.
pub(crate) fn remove_claims(
    context: &ReadContext<'_>,
    found: &mut SearchBody,
) -> Result<(), Error> {
    if context.workspace.trusts_pages {
        return Ok(());
    }
    let total = found.total;
    for mut customer in std::mem::take(&mut found.customers) {
        let claimed = claimed_keys(context, &customer)?;
        let is_claimed = |highlight: &Highlight| {
            let text = String::from_iter(highlight.fragments.iter().map(|one| one.text.as_str()));
            let namespace = highlight.field.trim_start_matches("traits.");
            claimed.iter().any(|key| key.eq_ignore_ascii_case(&format!("{namespace}:{text}")))
        };
        if !context.disclosure().follows_claims() && customer.highlights.iter().any(is_claimed) {
            found.total = found.total.saturating_sub(1);
            continue;
        }
        customer.identifiers.retain(|key| !claimed.contains(key));
        found.customers.push(customer);
    }
    if found.total < total {
        // They have counted the traits of that customer.
        found.facets.values_mut().for_each(Vec::clear);
        found.notes.push(LEFT_OUT.to_owned());
    }
    Ok(())
}

/// The claimed identifiers of a customer as `namespace:value`, in each form that the index uses.
fn claimed_keys(context: &ReadContext<'_>, customer: &CustomerMatch) -> Result<Vec<String>, Error> {
    let Ok(id) = customer.id.parse::<ProfileId>() else { return Ok(Vec::new()) };
    // After a merge, the index can still have the earlier id.
    let vertex = context.resolve(|resolver| resolver.resolve(IdentifierId(id.0.0)))?;
    let found = vertex.map(|vertex| context.resolve(|resolver| resolver.lookup(vertex)));
    let Some(Lookup::Profile(view)) = found.transpose()? else { return Ok(Vec::new()) };
    let mut keys = Vec::new();
    for member in context.claimed_members(&view)? {
        let namespace = context.namespace(member.rank.0);
        let values = member.identifiers.iter().map(|one| &one.canonical).chain([&member.key]);
        keys.extend(values.map(|value| format!("{namespace}:{value}")));
    }
    Ok(keys)
}
