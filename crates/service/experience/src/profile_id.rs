//! The data of a profile id: its standings, and the customer to whom it leads.

use acquaint_access::now;
use acquaint_api::ProfileKey;
use acquaint_customer_view::{ReadContext, is_complete};
use acquaint_error::Error;
use acquaint_identity::{IdentifierId, ProfileView};
use acquaint_profile::{ProfileId, WorkspaceId};
use acquaint_storage::row::{MembershipCause, StandingsRow};
use acquaint_storage::{Key, Read, View};

pub(crate) fn is_of_identity(cause: MembershipCause) -> bool {
    matches!(cause, MembershipCause::Identity | MembershipCause::Succession)
}

pub(crate) fn stored(id: IdentifierId) -> acquaint_profile::IdentifierId {
    acquaint_profile::IdentifierId(id.0)
}

/// The part of a profile id that names a [shown customer](acquaint_api::ShownPages).
pub(crate) fn short(id: IdentifierId) -> u64 {
    let [a, b, c, d, e, f, g, h, ..] = id.0;
    u64::from_be_bytes([a, b, c, d, e, f, g, h])
}

pub(crate) fn standings_of(
    view: &View<'_>,
    workspace: WorkspaceId,
    id: IdentifierId,
) -> Result<StandingsRow, Error> {
    Ok(view.get(&Key::Standings { workspace, profile: stored(id) })?.unwrap_or_default())
}

/// The present customer of a profile id, also after a merge.
pub(crate) fn successor(
    context: &ReadContext<'_>,
    id: ProfileId,
) -> Result<Option<ProfileView>, Error> {
    Ok(match destination(context, id)? {
        Destination::Customer(view) => Some(*view),
        Destination::Shared | Destination::Nobody => None,
    })
}

/// The end to which a profile id leads.
pub(crate) enum Destination {
    Customer(Box<ProfileView>),
    /// Its identifier is that of several customers, or of each on other days.
    Shared,
    Nobody,
}

pub(crate) fn destination(context: &ReadContext<'_>, id: ProfileId) -> Result<Destination, Error> {
    match context.profile_with_claims(&ProfileKey::Profile(id.to_string())) {
        Err(Error::Shared { .. }) => Ok(Destination::Shared),
        Err(Error::Refused { .. }) => Ok(Destination::Nobody),
        found => found.map(|view| Destination::Customer(Box::new(view))),
    }
}

pub(crate) fn has_granted(
    context: &ReadContext<'_>,
    id: ProfileId,
    purpose: Option<&str>,
) -> Result<bool, Error> {
    let Some(purpose) = purpose else { return Ok(true) };
    context.view.refund(context.view.spent());
    let Some(view) = successor(context, id)? else { return Ok(false) };
    let folded = context.fold(&view)?;
    Ok(is_complete(&view, &folded) && folded.profile.has_granted(purpose, now()))
}
