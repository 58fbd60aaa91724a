//! The customers of a report: those of its keys, and those who have left their profiles.

use std::cmp::Reverse;

use acquaint_api::{ErrorCode, ProfileKey};
use acquaint_customer_view::ReadContext;
use acquaint_error::Error;
use acquaint_identity::{IdentifierId, KeyId, Lookup, ProfileView, Scope};
use acquaint_profile::Timestamp;

use super::gaps::Gaps;
use super::history::{History, persons};
use super::inputs::Facts;

/// A customer who has, or shares, an identifier that a profile of the report had.
pub(super) struct Partner {
    pub(super) view: ProfileView,
    /// Whether the identifier stands for her. If not, it is a phone or a device.
    pub(super) was_one: bool,
}

/// The customers with one or two keys.
pub(super) fn of_keys(
    context: &ReadContext<'_>,
    keys: &[ProfileKey],
    facts: &Facts,
) -> Result<Vec<ProfileView>, Error> {
    let mut views = Vec::new();
    let mut of_nobody = None;
    for key in keys {
        match context.profile_with_claims(key) {
            Ok(view) => views.push(view),
            // A split can leave one of its own keys shared, such as a tablet. The other key will
            // do.
            Err(
                error @ (Error::Shared { .. }
                | Error::Refused { code: ErrorCode::IdentifierBlocked, .. }),
            ) => of_nobody = Some(error),
            Err(error @ Error::Refused { code: ErrorCode::ProfileNotFound, .. }) => {
                let id = context.workspace.identifier_id(key);
                views.push(id.and_then(|id| facts.revoked_profile(context, id)).ok_or(error)?);
            }
            Err(error) => return Err(error),
        }
    }
    match (&views[..], of_nobody) {
        ([], Some(error)) => Err(error),
        ([a, b], _) if a.root == b.root => {
            let message = "cannot report on one customer as two: split them first";
            Err(Error::refused(ErrorCode::InvalidRequest, message))
        }
        _ => Ok(views),
    }
}

/// The other customers of the identifiers that have left these profiles, or are theirs only in
/// part. Those who were one with them come first, and among them the one who has left last.
pub(super) fn partners(
    context: &ReadContext<'_>,
    views: &[ProfileView],
    history: &History,
    gaps: &mut Gaps,
) -> Result<Vec<Partner>, Error> {
    let mut left = Vec::from_iter(&history.left);
    left.sort_by_key(|(_, time)| Reverse(**time));
    let left = left.into_iter().map(|(id, _)| IdentifierId(id.0));
    let members = views.iter().flat_map(|view| &view.members);
    let in_part = members.filter(|member| member.scope != Scope::All);
    let in_part = in_part.filter_map(|member| Some(member.identifiers.first()?.id));

    let mut partners: Vec<Partner> = Vec::new();
    gaps.bounded(context, "further customers", || {
        for id in left.chain(in_part) {
            let Some(vertex) = context.resolve(|resolver| resolver.resolve(id))? else { continue };
            for view in users(context, vertex)? {
                if views.iter().any(|own| own.root == view.root) {
                    continue;
                }
                let persons = persons(&view, &context.serving_rules().rules);
                let was_one = persons.iter().any(|member| member.vertex == vertex);
                match partners.iter_mut().find(|known| known.view.root == view.root) {
                    Some(known) => known.was_one |= was_one,
                    None => partners.push(Partner { view, was_one }),
                }
            }
        }
        Ok(())
    })?;
    partners.sort_by_key(|partner| !partner.was_one);
    Ok(partners)
}

/// The customer of a vertex, or those who share it.
fn users(context: &ReadContext<'_>, vertex: KeyId) -> Result<Vec<ProfileView>, Error> {
    match context.resolve(|resolver| resolver.lookup(vertex))? {
        Lookup::Profile(view) => Ok(vec![view]),
        Lookup::Shared { sharers, .. } => {
            sharers.into_iter().filter_map(|id| context.customer(id).transpose()).collect()
        }
        Lookup::Unknown | Lookup::Blocked { .. } => Ok(Vec::new()),
    }
}

/// The person who has left a profile last, of those whom the graph no longer knows.
pub(super) fn revoked_partner(
    context: &ReadContext<'_>,
    history: &History,
    facts: &Facts,
) -> Result<Option<ProfileView>, Error> {
    let mut latest: Option<(Timestamp, ProfileView)> = None;
    for (id, time) in &history.left {
        // An identifier without messages of its own is no person.
        if let Some(view) = facts.revoked_profile(context, *id)
            && view.members.iter().flat_map(|one| &one.identifiers).any(|one| one.is_anchor)
            && latest.as_ref().is_none_or(|(known, _)| known < time)
            && context.resolve(|resolver| resolver.resolve(view.canonical))?.is_none()
        {
            latest = Some((*time, view));
        }
    }
    Ok(latest.map(|(_, view)| view))
}
