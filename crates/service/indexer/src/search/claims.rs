//! Removes the identifiers that only a page claims from the results of a search.
//!
//! The index has them, because a proof or the trust of a workspace can change without its document.

use acquaint_api::search::{CustomerMatch, SearchBody};
use acquaint_customer_view::{ReadContext, profile_id};
use acquaint_error::Error;
use acquaint_identity::{IdentifierId, Lookup, Member, ProfileView};
use acquaint_profile::ProfileId;

const LEFT_OUT: &str =
    "customers whom only a page connects with this identifier are left out: it is not proved";

/// Removes them. A customer whom the query finds by one stays only if the caller follows claims:
/// an agent would take whoever owns that address for the customer.
pub(super) fn remove_claims(
    context: &ReadContext<'_>,
    found: &mut SearchBody,
) -> Result<(), Error> {
    if context.workspace.trusts_pages {
        return Ok(());
    }
    let total = found.total;
    for mut customer in std::mem::take(&mut found.customers) {
        let Some(view) = profile_of(context, &customer)? else {
            found.customers.push(customer);
            continue;
        };
        let claimed = context.claimed_members(&view)?;
        if !context.disclosure().follows_claims() {
            let is_found = |member: &Member| is_found_by(context, &customer, member);
            // A browser, or the id of a chat, can claim a customer too.
            let mut is_by_claim = false;
            for member in view.members.iter().filter(|one| is_found(one)) {
                is_by_claim = is_by_claim || context.is_claimed(member.vertex, &view)?;
            }
            if is_by_claim {
                found.total = found.total.saturating_sub(1);
                continue;
            }
            // The id of the whole profile can be that of a login that has only claimed the address.
            let by = view.members.iter().find(|one| !claimed.is_empty() && is_found(one));
            if let Some(member) = by {
                let id = context.subject_at(member.vertex, view.clone())?.view.canonical;
                customer.id = profile_id(id);
            }
        }
        let claimed = Vec::from_iter(claimed.iter().flat_map(|member| keys(context, member)));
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

/// The whole profile of a result.
fn profile_of(
    context: &ReadContext<'_>,
    customer: &CustomerMatch,
) -> Result<Option<ProfileView>, Error> {
    let Ok(id) = customer.id.parse::<ProfileId>() else { return Ok(None) };
    // After a merge, the index can still have the earlier id.
    let vertex = context.resolve(|resolver| resolver.resolve(IdentifierId(id.0.0)))?;
    let found = vertex.map(|vertex| context.resolve(|resolver| resolver.lookup(vertex)));
    let Some(Lookup::Profile(view)) = found.transpose()? else { return Ok(None) };
    Ok(Some(view))
}

/// Whether the query matches an identifier of this member.
fn is_found_by(context: &ReadContext<'_>, customer: &CustomerMatch, member: &Member) -> bool {
    let keys = keys(context, member);
    customer.highlights.iter().any(|highlight| {
        let text = String::from_iter(highlight.fragments.iter().map(|one| one.text.as_str()));
        let namespace = highlight.field.trim_start_matches("traits.");
        keys.iter().any(|key| key.eq_ignore_ascii_case(&format!("{namespace}:{text}")))
    })
}

/// The identifiers of a member as `namespace:value`, in each form that the index uses.
fn keys(context: &ReadContext<'_>, member: &Member) -> Vec<String> {
    let namespace = context.namespace(member.rank.0);
    let values = member.identifiers.iter().map(|one| &one.canonical).chain([&member.key]);
    values.map(|value| format!("{namespace}:{value}")).collect()
}
