//! A page of a timeline as JSON.

use acquaint_access::Disclosed;
use acquaint_api::profiles::{TraitChangeBody, WithheldBody};
use acquaint_api::story::TallyBody;
use acquaint_api::{PageToken, ProfileKey};
use acquaint_customer_view::{ReadContext, TimelineOptions, profile_id, timeline, unwritten};
use acquaint_error::Error;
use acquaint_identity::ProfileView;
use bytes::Bytes;
use serde::Serialize;
use serde_json::value::RawValue;

use crate::render;

/// The size of the JSON of a page without its interactions.
const FRAME_BYTES_USUAL: usize = 1_024;

/// A function that gives the share of the JSON of an interaction in the size of a page.
pub(crate) type Weight = fn(&[u8]) -> usize;

/// The serialized form of a [`TimelinePage`](acquaint_api::profiles::TimelinePage).
#[derive(Default, Serialize)]
pub(crate) struct PageJson {
    pub(crate) id: String,
    pub(crate) interactions: Vec<Box<RawValue>>,
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub(crate) hits: Vec<Box<RawValue>>,
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub(crate) changes: Vec<TraitChangeBody>,
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    pub(crate) truncated: bool,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub(crate) older: Option<PageToken>,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub(crate) next: Option<PageToken>,
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub(crate) withheld: Vec<WithheldBody>,
    pub(crate) pending: bool,
    #[serde(rename = "ownMessagesOnly", skip_serializing_if = "std::ops::Not::not")]
    pub(crate) own_messages_only: bool,
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub(crate) claims: Vec<String>,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub(crate) tally: Option<TallyBody>,
    #[serde(rename = "timeZone", skip_serializing_if = "Option::is_none")]
    pub(crate) time_zone: Option<String>,
}

impl PageJson {
    pub(crate) fn empty(
        context: &ReadContext<'_>,
        view: &ProfileView,
        disclosed: &Disclosed<'_>,
    ) -> Self {
        Self {
            id: profile_id(view.canonical),
            withheld: disclosed.withheld(|_| false, true),
            pending: view.pending,
            own_messages_only: context.is_own_only(view),
            claims: context.claim_ids(view),
            time_zone: crate::render::time_zone::time_zone(context).map(str::to_owned),
            ..Self::default()
        }
    }
}

/// A page of a customer's interactions, as JSON.
pub fn json(
    context: &ReadContext<'_>,
    key: &ProfileKey,
    options: &TimelineOptions,
    weight: Weight,
) -> Result<Bytes, Error> {
    let view = context.profile(key)?;
    let disclosed = context.disclosed(&view)?;
    let (mut interactions, mut json_bytes) = (Vec::new(), FRAME_BYTES_USUAL);
    let parts = context.extent(&view)?;
    let next = timeline::visit(context, &disclosed, &parts, options, |one| {
        let json = render::interaction(&disclosed, one)?;
        json_bytes += json.get().len() + 1;
        let bytes = weight(json.get().as_bytes());
        interactions.push(json);
        Ok(bytes)
    })?;
    let page = PageJson { interactions, next, ..PageJson::empty(context, &view, &disclosed) };
    let mut json = Vec::with_capacity(json_bytes);
    serde_json::to_writer(&mut json, &page).map_err(unwritten)?;
    Ok(json.into())
}
