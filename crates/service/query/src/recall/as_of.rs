//! The traits, preferences and consents of a customer at an earlier time.
//!
//! The identity and the consent to the purpose are those of today.

use acquaint_api::profiles::Section;
use acquaint_api::{ErrorCode, ProfileKey};
use acquaint_customer_view::{
    AnchorConsents, Part, ReadContext, TimelineOptions, profile_id, unwritten,
};
use acquaint_error::Error;
use acquaint_identity::ProfileView;
use acquaint_profile::{Monoid, Rollup, Timestamp, Trust};
use acquaint_replica::rollups::rollup_in;
use bytes::Bytes;
use serde::ser::{Serialize, SerializeMap, Serializer};

use super::traits::{RETENTION, has_expired};
use super::window::{BUDGET, Window};
use crate::render::{ExperienceJson, ProfileJson};
use crate::{ExperienceFields, LookupOptions};

const SECTIONS: [Section; 3] = [Section::Traits, Section::Preferences, Section::Consents];

/// The options with the sections that have a past. Others would be taken for those of that time.
pub(super) fn narrowed(mut options: LookupOptions) -> Result<LookupOptions, Error> {
    let sections = options.sections.get_or_insert_with(|| SECTIONS.into());
    if sections.iter().any(|section| !SECTIONS.contains(section))
        || options.has_interactions()
        || options.experience != ExperienceFields::default()
    {
        let message = "cannot read other fields or interactions with `as_of`: expected traits, \
                       preferences or consents";
        return Err(Error::refused(ErrorCode::InvalidRequest, message));
    }
    Ok(options)
}

/// The profile at a time as JSON.
pub(super) fn json(
    context: &ReadContext<'_>,
    key: &ProfileKey,
    at: Timestamp,
    options: &LookupOptions,
) -> Result<Bytes, Error> {
    let view = context.profile(key)?;
    let (mut folded, parts) = (context.fold(&view)?, context.extent(&view)?);
    let disclosed = context.disclosed_of(&view, &folded);
    let expires = disclosed.unlisted_expiry(&folded.profile);
    let is_whole = turn_back(context, &view, &parts, &mut folded.profile.rollup, at)?;
    context.narrow_consents(&view, &mut folded.profile.rollup.consents, Some(at));

    let is_shown = |name: &&str| {
        Section::parse(name).is_some_and(|one| options.has(one) && disclosed.names(one).is_some())
    };
    let mut truncated = Vec::from_iter(folded.profile.rollup.truncated().filter(is_shown));
    truncated.extend((!is_whole || view.truncated).then_some(BUDGET));
    truncated.extend(has_expired(context, &parts, at)?.then_some(RETENTION));
    let profile = ProfileJson {
        context,
        disclosed: &disclosed,
        view: &view,
        folded: &folded,
        options,
        at,
        story: None,
        experience: ExperienceJson::default(),
        interactions: None,
        interactions_truncated: false,
        withheld: disclosed.withheld(|section| options.has(section), false),
        claimants: Default::default(),
        assurance: Default::default(),
    };
    let json = serde_json::to_vec(&EarlierJson { profile, truncated, expires });
    Ok(json.map_err(unwritten)?.into())
}

/// Replaces the later statements of a rollup with those until a time, and returns whether all were
/// read. A trusted statement that still holds is right even if it is older than the window.
fn turn_back(
    context: &ReadContext<'_>,
    view: &ProfileView,
    parts: &[Part],
    rollup: &mut Rollup,
    at: Timestamp,
) -> Result<bool, Error> {
    // The statements of public keys come from their interactions, which have the time of receipt.
    rollup.traits.entries.retain(|key, entry| !key.public && entry.time <= at);
    rollup.preferences.entries.retain(|key, entry| !key.public && entry.time <= at);
    rollup.consents.entries.retain(|key, entry| !key.public && entry.time <= at);
    let (still_in_force, mut consents) = (rollup.consents.clone(), AnchorConsents::default());
    let period = TimelineOptions { to: Some(Timestamp(at.0 + 1)), ..TimelineOptions::default() };
    let window = Window::read(context, parts, &period)?;
    for row in 0..window.len() {
        let interaction = window.interaction(row)?;
        // Anybody can send a public message with an early time. An export has only the day of its
        // receipt, so days are compared.
        if interaction.trust == Trust::Public && interaction.received.day() > at.day() {
            continue;
        }
        let stated = rollup_in(context.workspace, &interaction);
        if !stated.consents.entries.is_empty() {
            consents.add(interaction.identifiers.anchor().id(&context.workspace.secret), &stated);
        }
        rollup.traits.absorb(stated.traits);
        rollup.preferences.absorb(stated.preferences);
    }
    context.settle_traits(view, &mut rollup.traits)?;
    context.settle_consents(view, &consents, &mut rollup.consents)?;
    rollup.consents.absorb(still_in_force);
    Ok(!window.truncated)
}

/// The serialized form of an earlier profile.
struct EarlierJson<'a> {
    profile: ProfileJson<'a>,
    truncated: Vec<&'static str>,
    /// The end of today's consent to the purpose.
    expires: Option<Timestamp>,
}

impl Serialize for EarlierJson<'_> {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        let Self { profile, truncated, expires } = self;
        let mut map = serializer.serialize_map(None)?;
        map.serialize_entry("id", &profile_id(profile.view.canonical))?;
        profile.facts(&mut map)?;
        map.serialize_entry("asOf", &profile.at.to_string())?;
        if !truncated.is_empty() {
            map.serialize_entry("truncated", truncated)?;
        }
        if !profile.withheld.is_empty() {
            map.serialize_entry("withheld", &profile.withheld)?;
        }
        if let Some(expires) = expires {
            map.serialize_entry("expiresAt", &expires.to_string())?;
        }
        map.serialize_entry("pending", &profile.view.pending)?;
        if profile.context.is_own_only(profile.view) {
            map.serialize_entry("ownMessagesOnly", &true)?;
        }
        let claims = profile.context.claim_ids(profile.view);
        if !claims.is_empty() {
            map.serialize_entry("claims", &claims)?;
        }
        map.end()
    }
}
