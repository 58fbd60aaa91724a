//! Lookups of one key or of many: as JSON, or as types for readers within the node.
//!
//! ```text
//! resolve the key ─► fold ─► evaluate for the caller ─► write JSON ─► cache
//! ```
//!
//! A profile has one renderer, which writes JSON from the fold and copies no text. Types would
//! allocate every name, time and source, and an HTTP lookup would then need a second pass. Readers
//! within the node therefore parse this JSON once, and the cache keeps the types for them.

pub(crate) mod answer_cache;
mod content;
mod packed_json;

use std::sync::Arc;

use acquaint_api::profiles::ProfileBody;
use acquaint_api::tracking::json::parsed_bytes;
use acquaint_api::{ErrorCode, ErrorDetail, ProfileKey};
use acquaint_customer_view::{Linked, ReadContext, unwritten};
use acquaint_error::Error;
use acquaint_identity::ProfileView;
use bytes::Bytes;
use serde::Serialize;

use self::answer_cache::{Answer, AnswerCache, Content, Resolved, WITH_INTERACTIONS_BYTES_MAX};
use self::content::FoldedCustomer;
use crate::options::LookupOptions;
use crate::parsed;
use crate::render::ProfileJson;

/// The initial capacity, sufficient for the JSON of most profiles.
const JSON_BYTES: usize = 2_048;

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
    Typed(Arc<ProfileBody>),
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
    let (rendered, answer) = compute(context, kept.last(question).as_deref(), key, options, form)?;
    if let Some(answer) = answer {
        kept.keep(question, answer);
    }
    Ok(rendered)
}

/// The profile of a key, with its entry for the cache if it can have one. `last` is the entry
/// that it replaces.
fn compute(
    context: &ReadContext<'_>,
    last: Option<&Answer>,
    key: &ProfileKey,
    options: &LookupOptions,
    form: Form,
) -> Result<(Rendered, Option<Answer>), Error> {
    context.begin_footprint();
    let (view, linked) = resolve(context, last, key)?;
    let identity = context.view.footprint();
    let folded = &context.fold_parts(&view, options.parts())?;
    let disclosed = &context.disclosed_of(&view, folded);
    let customer =
        FoldedCustomer { context, key, link: linked.link, view: &view, folded, disclosed, options };
    let (profile, validity) = customer.evaluate()?;
    let response = Response::of(&profile, form)?;
    let footprints = context.view.footprint().zip(identity).filter(|_| response.is_cacheable);
    let answer = footprints.map(|(footprint, identity)| Answer {
        id: view.canonical,
        content: response.cached(Resolved { view, linked, identity }, last.is_some()),
        footprint,
        accounts: validity.accounts.map(Box::new),
        valid_until: validity.until,
    });
    Ok((response.into_rendered(), answer))
}

/// The profile view of a key. That of the last response is used again if identity is unchanged.
fn resolve(
    context: &ReadContext<'_>,
    last: Option<&Answer>,
    key: &ProfileKey,
) -> Result<(Arc<ProfileView>, Linked), Error> {
    if let Some(Answer { content: Content::Plain(plain), .. }) = last
        // The context must itself have narrowed a view, or it would miss opt-outs.
        && !plain.resolved.linked.is_narrowed
        && context.view.reuse(&plain.resolved.identity)
    {
        context.note_cached(key, plain.resolved.view.canonical)?;
        return Ok((Arc::clone(&plain.resolved.view), plain.resolved.linked));
    }
    let (view, linked) = context.profile_of(key)?;
    Ok((Arc::new(view), linked))
}

/// A written profile.
struct Response {
    json: Vec<u8>,
    /// Its types with their size in memory, if the reader wants them and they fit.
    typed: Option<(Arc<ProfileBody>, usize)>,
    is_cacheable: bool,
}

impl Response {
    fn of(profile: &ProfileJson<'_>, form: Form) -> Result<Self, Error> {
        let mut json = Vec::with_capacity(JSON_BYTES);
        write(&mut json, profile)?;
        profile.context.view.spend(json.len())?;
        let typed = match form {
            // As types, interactions would take too much of the cache.
            Form::Typed { bytes_max } if profile.interactions.is_none() => typed(&json, bytes_max)?,
            _ => None,
        };
        let is_large =
            profile.options.has_interactions() && json.len() > WITH_INTERACTIONS_BYTES_MAX;
        // A page that ended early depends on the limits in the configuration.
        let is_cacheable = !is_large && !profile.interactions_truncated;
        Ok(Self { json, typed, is_cacheable })
    }

    /// Its form in the cache.
    fn cached(&self, resolved: Resolved, has_changed: bool) -> Content {
        if let Some((body, bytes)) = &self.typed {
            return Content::typed(body, *bytes, resolved);
        }
        // A customer who has changed once is likely to change again, and keeps the profile view.
        let packed = if has_changed { None } else { Content::packed(&self.json) };
        packed.unwrap_or_else(|| Content::plain(&self.json, resolved))
    }

    fn into_rendered(self) -> Rendered {
        match self.typed {
            Some((body, _)) => Rendered::Typed(body),
            None => Rendered::Json(self.json.into()),
        }
    }
}

/// The types of a profile with their size in memory. None if they would exceed the budget.
fn typed(json: &[u8], bytes_max: u64) -> Result<Option<(Arc<ProfileBody>, usize)>, Error> {
    let bytes = parsed_bytes(json);
    if !parsed::fits(bytes, bytes_max) {
        return Ok(None);
    }
    Ok(Some((Arc::new(parsed::body(json)?), bytes)))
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
        let found = parsed
            .and_then(|key| cached_or_new(context, kept, &key, options, Form::Json)?.into_json());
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

/// The profile of a key in this view, from the cache if its entry is valid there.
pub(crate) fn cached_or_new(
    context: &ReadContext<'_>,
    kept: &AnswerCache,
    key: &ProfileKey,
    options: &LookupOptions,
    form: Form,
) -> Result<Rendered, Error> {
    let question =
        kept.question(context.workspace, &context.disclosure, key, options).in_form(form);
    if let Some(known) = kept.last(question)
        && context.view.reuse(&known.footprint)
        && known.is_valid()
        && let Some(rendered) = known.rendered()
    {
        context.note_cached(key, known.id)?;
        for member in known.other_members() {
            context.noted(*member);
        }
        if let Rendered::Json(json) = &rendered {
            context.view.spend(json.len())?;
        }
        return Ok(rendered);
    }
    in_form(context, kept, key, options, form)
}

fn write(json: &mut Vec<u8>, value: &impl Serialize) -> Result<(), Error> {
    serde_json::to_writer(json, value).map_err(unwritten)
}
