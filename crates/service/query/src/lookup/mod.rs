//! Lookups of one key or of many: as JSON, or as types for readers within the node.

pub(crate) mod answer_cache;
mod packed_json;

use std::sync::Arc;

use acquaint_access::{Disclosed, now};
use acquaint_api::profiles::{Assurance, ClaimedProfileBody, KeyLink};
use acquaint_api::tracking::json::parsed_bytes;
use acquaint_api::{ErrorCode, ErrorDetail, ProfileKey};
use acquaint_error::Error;
use acquaint_identity::{Member, ProfileView};
use bytes::Bytes;
use serde::Serialize;
use serde_json::value::RawValue;

use self::answer_cache::{Answer, AnswerCache, Content, Resolved, WITH_INTERACTIONS_BYTES_MAX};
use crate::context::ReadContext;
use crate::fold::Folded;
use crate::options::LookupOptions;
use crate::render::{self, ExperienceJson, ProfileJson, unwritten};
use crate::{CLAIMANTS_MAX, Claimants, parsed, timeline};

/// The initial capacity, sufficient for the JSON of most profiles.
const JSON_BYTES: usize = 2_048;

/// The JSON of interactions.
type Interactions = Vec<Box<RawValue>>;

/// A response without a profile, among those of many keys: see
/// [`LookupAnswer`](acquaint_api::profiles::LookupAnswer).
#[derive(Serialize)]
struct Refused<'a> {
    key: &'a str,
    error: ErrorDetail,
}

/// The form in which a reader wants a profile.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Form {
    Json,
    /// Types, unless their values would exceed this budget of a read.
    Typed {
        bytes_max: u64,
    },
}

/// A profile in one of the forms.
#[derive(Clone)]
pub(crate) enum Rendered {
    Json(Bytes),
    Typed(Arc<ClaimedProfileBody>),
}

impl Rendered {
    /// The JSON. A lookup that asks for it gets no other form.
    pub(crate) fn into_json(self) -> Result<Bytes, Error> {
        match self {
            Self::Json(json) => Ok(json),
            Self::Typed(body) => Ok(serde_json::to_vec(&*body).map_err(unwritten)?.into()),
        }
    }
}

/// The profile of a key as JSON. It reuses the profile view of the last response if that is still
/// valid, and caches the new one.
pub fn one(
    context: &ReadContext<'_>,
    kept: &AnswerCache,
    key: &ProfileKey,
    options: &LookupOptions,
) -> Result<Bytes, Error> {
    in_form(context, kept, key, options, Form::Json)?.into_json()
}

/// The same in any form.
pub(crate) fn in_form(
    context: &ReadContext<'_>,
    kept: &AnswerCache,
    key: &ProfileKey,
    options: &LookupOptions,
    form: Form,
) -> Result<Rendered, Error> {
    let question =
        kept.question(context.workspace, &context.disclosure, key, options).in_form(form);
    let (rendered, answer) = compute(context, kept.last(question), key, options, form)?;
    if let Some(answer) = answer {
        kept.keep(question, answer);
    }
    Ok(rendered)
}

/// The profile of a key, with its entry for the cache if it can have one.
fn compute(
    context: &ReadContext<'_>,
    last: Option<Arc<Answer>>,
    key: &ProfileKey,
    options: &LookupOptions,
    form: Form,
) -> Result<(Rendered, Option<Answer>), Error> {
    context.begin_footprint();
    let last_resolved = last.as_ref().and_then(|last| match &last.content {
        Content::Plain(plain) => Some(&plain.resolved),
        Content::Packed(_) => None,
    });
    // The context must itself have narrowed a view, or it would miss opt-outs.
    let (view, linked) = match last_resolved.filter(|last| !last.linked.is_narrowed) {
        Some(last) if context.view.reuse(&last.identity) => {
            context.note(key, last.view.canonical);
            (Arc::clone(&last.view), last.linked)
        }
        _ => context.profile_of(key).map(|(view, linked)| (Arc::new(view), linked))?,
    };
    let identity = context.view.footprint();
    let folded = &context.fold_parts(&view, options.parts())?;

    let at = now();
    let disclosed = context.disclosed_of(&view, folded);
    // First, because it reads the most interactions. The fold keeps them for the others.
    let (mut experience, whole) =
        ExperienceJson::of(context, &disclosed, &view, folded, options, at)?;
    let (interactions, is_complete) = latest(context, &disclosed, &view, folded, options)?;
    let told = options.story.then(|| context.recent_story(whole, &view, folded, &disclosed));
    let told = told.transpose()?;
    let next_due = told.as_ref().and_then(|told| told.next_due(at));
    let story = told.map(|told| render::story::recent(told, &disclosed, at));
    let accounts = context.dependencies.take().filter(|read| !read.stamps.is_empty());
    let of_members = accounts.as_ref().and_then(|read| read.valid_until);
    let ends = [folded.profile.valid_until(at), next_due, experience.valid_until, of_members];
    let valid_until = ends.into_iter().flatten().min();
    let mut assurance = assurance(context, &view, linked.link);
    if options.states_validity() {
        // The timers of hidden data would reveal it.
        let until = match context.disclosure.restriction() {
            None => valid_until,
            Some(_) => {
                let expiry = disclosed.next_expiry(&folded.profile, at);
                expiry.into_iter().chain(experience.derived_until).min()
            }
        };
        assurance.valid_until = until.map(|until| until.max(at).to_string());
    }
    let mut withheld =
        disclosed.withheld(|section| options.has(section), options.has_interactions());
    withheld.append(&mut experience.withheld);
    let mut json = Vec::with_capacity(JSON_BYTES);
    let profile = ProfileJson {
        context,
        disclosed: &disclosed,
        view: &view,
        folded,
        options,
        at,
        story,
        interactions,
        interactions_truncated: !is_complete,
        withheld,
        experience,
        claimants: claimants(context, &view, key)?,
        assurance,
    };
    write(&mut json, &profile)?;
    context.view.spend(json.len())?;
    let typed = typed(profile, &json, form);
    let is_large = options.has_interactions() && json.len() > WITH_INTERACTIONS_BYTES_MAX;
    // A page that ended early depends on the limits in the configuration.
    let footprints = context.view.footprint().zip(identity).filter(|_| is_complete && !is_large);
    let answer = footprints.map(|(footprint, identity)| {
        let (id, resolved) = (view.canonical, Resolved { view, linked, identity });
        let content = match &typed {
            Some((body, bytes)) => Content::typed(body, *bytes, resolved),
            None => (last.is_none().then(|| Content::packed(&json)).flatten())
                .unwrap_or_else(|| Content::plain(&json, resolved)),
        };
        Answer { id, content, footprint, accounts: accounts.map(Box::new), valid_until }
    });
    Ok((
        typed.map_or_else(|| Rendered::Json(json.into()), |(body, _)| Rendered::Typed(body)),
        answer,
    ))
}

/// The link of a key, and what its view leaves out.
fn assurance(context: &ReadContext<'_>, view: &ProfileView, link: KeyLink) -> Assurance {
    let mut assurance = Assurance::default();
    assurance.link = Some(link);
    assurance.own_messages_only = context.is_own_only(view);
    assurance.claims = context.claim_ids(view);
    assurance
}

/// The types of a profile with their size in memory, if they are wanted and fit. The JSON measures
/// them.
fn typed(
    profile: ProfileJson<'_>,
    json: &[u8],
    form: Form,
) -> Option<(Arc<ClaimedProfileBody>, usize)> {
    let Form::Typed { bytes_max } = form else { return None };
    let bytes = parsed_bytes(json);
    if !profile.options.verbose || profile.interactions.is_some() || !parsed::fits(bytes, bytes_max)
    {
        return None;
    }
    let body = profile.into_body();
    debug_assert_eq!(
        parsed::body::<ClaimedProfileBody>(json)
            .ok()
            .and_then(|own| serde_json::to_value(own).ok()),
        serde_json::to_value(&body).ok(),
    );
    Some((Arc::new(body), bytes))
}

/// The other profiles that claim the address in a key, if the caller may see links.
fn claimants(
    context: &ReadContext<'_>,
    view: &ProfileView,
    key: &ProfileKey,
) -> Result<Claimants, Error> {
    match key {
        // The claimants of a claimed address are the customers whom it claims.
        _ if context.is_own_only(view) => Ok(Claimants::default()),
        ProfileKey::Identifier { namespace, .. } if context.disclosure.shows_links() => {
            // Finding the very member would take the matching key again.
            let is_asked = |one: &Member| context.namespace(one.rank.0) == namespace;
            let mut found = context.claimants(view, is_asked, CLAIMANTS_MAX)?;
            let named = context.claims_of(view);
            found.ids.retain(|id| !named.ids.contains(id));
            Ok(found)
        }
        _ => Ok(Claimants::default()),
    }
}

/// The latest interactions, if they were requested and are visible, and whether these are all of
/// them.
fn latest(
    context: &ReadContext<'_>,
    disclosed: &Disclosed<'_>,
    view: &ProfileView,
    folded: &Folded,
    options: &LookupOptions,
) -> Result<(Option<Interactions>, bool), Error> {
    if options.interactions == 0 || !disclosed.shows_interactions() {
        return Ok((None, true));
    }
    let mut written = Vec::new();
    let next = timeline::latest(context, disclosed, view, folded, options.interactions, |one| {
        let json = render::interaction(disclosed, one)?;
        let bytes = json.get().len();
        written.push(json);
        Ok(bytes)
    })?;
    let is_complete = next.is_none() || written.len() == options.interactions;
    Ok((Some(written), is_complete))
}

/// The profile or the error of each key, in the order of the keys.
pub(crate) fn many(
    context: &ReadContext<'_>,
    kept: &AnswerCache,
    keys: &[String],
    options: &LookupOptions,
) -> Result<Bytes, Error> {
    let mut json = Vec::with_capacity(JSON_BYTES);
    json.extend_from_slice(b"{\"answers\":[");
    for (index, key) in keys.iter().enumerate() {
        if index > 0 {
            json.push(b',');
        }
        let parsed = key
            .parse::<ProfileKey>()
            .map_err(|error| Error::refused(ErrorCode::InvalidKey, error.to_string()));
        let found = parsed.and_then(|key| cached_or_new(context, kept, &key, options));
        match found {
            Ok(profile) => {
                json.extend_from_slice(b"{\"key\":");
                write(&mut json, key)?;
                json.extend_from_slice(b",\"profile\":");
                json.extend_from_slice(&profile);
                json.push(b'}');
            }
            // An error of one key belongs to its response. An error of the node fails the whole
            // request.
            Err(error @ (Error::Refused { .. } | Error::Shared { .. })) => {
                write(&mut json, &Refused { key, error: error.detail() })?;
            }
            Err(error) => return Err(error),
        }
    }
    json.extend_from_slice(b"]}");
    Ok(json.into())
}

/// The profile of a key in this view.
fn cached_or_new(
    context: &ReadContext<'_>,
    kept: &AnswerCache,
    key: &ProfileKey,
    options: &LookupOptions,
) -> Result<Bytes, Error> {
    let question = kept.question(context.workspace, &context.disclosure, key, options);
    if let Some(known) = kept.last(question)
        && context.view.reuse(&known.footprint)
        && known.is_valid()
        && let Some(Rendered::Json(json)) = known.rendered()
    {
        context.note(key, known.id);
        for member in known.other_members() {
            context.noted(*member);
        }
        context.view.spend(json.len())?;
        return Ok(json);
    }
    one(context, kept, key, options)
}

fn write(json: &mut Vec<u8>, value: &impl Serialize) -> Result<(), Error> {
    serde_json::to_writer(json, value).map_err(unwritten)
}
