//! A customer in the forms of Segment's Profile API.
//!
//! - Each form is made of what the other reads render, so purposes and masks apply to it.
//! - A cursor names a place in an order, so writes between two pages cause no repetitions.

mod accounts;
mod events;
mod external_ids;
mod traits;

use std::collections::BTreeMap;
use std::sync::Arc;

use acquaint_access::{Action, Caller};
use acquaint_api::profiles::WithheldBody;
use acquaint_api::{ErrorCode, ProfileKey};
use acquaint_customer_view::{ReadContext, namespace_of, profile_key, unwritten};
use acquaint_error::Error;
use acquaint_identity::ProfileView;
use serde::{Deserialize, Serialize};
use serde_json::value::{RawValue, to_raw_value};

use crate::Query;

/// The largest page of a list other than the traits.
const PAGE_MAX: usize = 100;

/// The query string of a request. Other parameters are ignored.
#[derive(Debug, Default, Deserialize)]
#[serde(default)]
pub struct Parameters {
    limit: Option<usize>,
    next: String,
    include: String,
    exclude: String,
    class: String,
    verbose: String,
    sort: String,
    start: String,
    end: String,
}

/// A response.
#[derive(Serialize)]
pub struct Answer {
    #[serde(flatten)]
    content: BTreeMap<&'static str, Box<RawValue>>,
    /// The end of the page, if the response is a list.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub cursor: Option<Cursor>,
    #[serde(skip_serializing_if = "Vec::is_empty")]
    withheld: Vec<WithheldBody>,
    #[serde(skip_serializing_if = "Vec::is_empty")]
    truncated: Vec<String>,
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    own_messages_only: bool,
    #[serde(skip_serializing_if = "Vec::is_empty")]
    claims: Vec<String>,
}

/// The end of a page.
#[derive(Serialize)]
pub struct Cursor {
    /// The address of the next page, which the HTTP server fills in.
    pub url: String,
    has_more: bool,
    /// The parameter `next` of the next page. It is empty on the last one.
    pub next: String,
    limit: usize,
}

impl Query {
    /// A resource such as `traits` of the customer with an external id such as `user_id:ada`.
    pub async fn profile_api(
        self: &Arc<Self>,
        caller: &Caller,
        external_id: &str,
        resource: &str,
        asked: Parameters,
    ) -> Result<Answer, Error> {
        let key = self.key_of_external_id(caller, external_id)?;
        let (action, read): (_, Read) = match resource {
            "traits" => return traits::traits(self, caller, &key, &asked).await,
            "links" => (Action::ReadProfile, accounts::links),
            "external_ids" => (Action::ReadIdentifiers, external_ids::page),
            "events" => (Action::ReadTimeline, events::page),
            "metadata" => (Action::ReadTimeline, events::metadata),
            _ => {
                let message =
                    "unknown resource: expected traits, external_ids, events, metadata or links";
                return Err(Error::refused(ErrorCode::NotFound, message));
            }
        };
        self.usage.check_lookups(caller, 1)?;
        self.reads.read(caller, action, move |context| read(context, &key, &asked)).await
    }

    /// The key of the customer with an external id.
    pub fn key_of_external_id(&self, caller: &Caller, id: &str) -> Result<ProfileKey, Error> {
        let Some((kind, value)) = id.split_once(':') else {
            return profile_key(id).map_err(|_| invalid("id", "`type:value`"));
        };
        if kind == "segment_id" {
            return profile_key(value);
        }
        let is_own = self.local.workspace(caller.workspace)?.namespaces.get(kind).is_some();
        profile_key(&format!("{}:{value}", if is_own { kind } else { namespace_of(kind) }))
    }
}

type Read = fn(&ReadContext<'_>, &ProfileKey, &Parameters) -> Result<Answer, Error>;

impl Parameters {
    /// The size of the page. A larger one than `max` is reduced, which the cursor shows.
    fn limit(&self, default: usize, max: usize) -> Result<usize, Error> {
        match self.limit {
            Some(0) => Err(invalid("limit", &format!("1 to {max}"))),
            limit => Ok(limit.unwrap_or(default).min(max)),
        }
    }

    fn is_verbose(&self) -> Result<bool, Error> {
        match self.verbose.to_lowercase().as_str() {
            "true" | "1" => Ok(true),
            "false" | "0" | "" => Ok(false),
            _ => Err(invalid("verbose", "true or false")),
        }
    }

    /// The entries from `next` on.
    fn page<T>(&self, mut all: BTreeMap<String, T>, limit: usize) -> (Vec<(String, T)>, Cursor) {
        let mut rest = all.split_off(&self.next).into_iter();
        let page = rest.by_ref().take(limit).collect();
        (page, Cursor::new(rest.next().map(|(name, _)| name), limit))
    }
}

impl Answer {
    fn new(
        name: &'static str,
        content: &impl Serialize,
        cursor: Option<Cursor>,
        withheld: Vec<WithheldBody>,
    ) -> Result<Self, Error> {
        Ok(Self {
            content: [(name, raw(content)?)].into(),
            cursor,
            withheld,
            truncated: Vec::new(),
            own_messages_only: false,
            claims: Vec::new(),
        })
    }

    /// Adds what a view leaves out of its profile.
    fn about(self, context: &ReadContext<'_>, view: &ProfileView) -> Self {
        Self {
            own_messages_only: context.is_own_only(view),
            claims: context.claim_ids(view),
            ..self
        }
    }
}

impl Cursor {
    fn new(next: Option<String>, limit: usize) -> Self {
        Self { url: String::new(), has_more: next.is_some(), next: next.unwrap_or_default(), limit }
    }
}

/// The names in a list with commas.
fn names<T: FromIterator<String>>(list: &str) -> T {
    list.split(',').map(str::trim).filter(|name| !name.is_empty()).map(str::to_owned).collect()
}

fn raw(value: &impl Serialize) -> Result<Box<RawValue>, Error> {
    to_raw_value(value).map_err(unwritten)
}

fn invalid(name: &str, expected: &str) -> Error {
    Error::refused(ErrorCode::InvalidRequest, format!("invalid `{name}`: expected {expected}"))
}
