//! The use cases that find customers, or read several.

use std::collections::BTreeMap;

use acquaint_api::keys::customer_tokens::{CustomerTokenBody, CustomerTokenRequest};
use acquaint_api::profiles::{ExplanationBody, GraphBody, LookupBody, LookupRequest};
use acquaint_api::review::duplicates::{MatchRequest, MatchesBody};
use acquaint_api::search::{SearchBody, SearchRequest};
use acquaint_api::{ErrorCode, ProfileKey};
use acquaint_context::Selection;
use acquaint_error::Error;
use acquaint_query::{LookupOptions, parsed, profile_api};
use acquaint_replica::ReadGuarantee;
use bytes::Bytes;
use serde::de::DeserializeOwned;
use serde_json::Value;

use super::Authorized;
use super::authorized::{Reading, Running};
use super::scopes::ProfilesRead;

impl Authorized<ProfilesRead> {
    /// Finds customers. The index gives the guarantee, too.
    pub fn search<'a>(
        &'a self,
        request: SearchRequest,
        at: &'a ReadGuarantee,
    ) -> Reading<'a, SearchBody> {
        Box::pin(async move {
            let freshness = self.node.local.ensure_fresh(at).await?;
            self.node.search.ensure_indexed(at).await?;
            let zone = self.node.query.zone(&self.caller)?;
            Ok(self.finish(freshness, self.node.search.search(&self.caller, request, zone).await))
        })
    }

    /// The customers with these keys, as JSON.
    pub fn profiles<'a>(
        &'a self,
        keys: Vec<String>,
        options: LookupOptions,
        at: &'a ReadGuarantee,
    ) -> Reading<'a, Bytes> {
        let members = keys.iter().take_while(|_| options.reads_accounts());
        let members = members.filter_map(|key| key.parse().ok()).collect();
        self.read_members(members, at, self.node.query.lookup_many(&self.caller, keys, options))
    }

    /// The identity graph of a customer.
    pub fn graph<'a>(&'a self, key: ProfileKey, at: &'a ReadGuarantee) -> Reading<'a, GraphBody> {
        self.read(at, self.node.query.graph(&self.caller, key))
    }

    /// The reason why two identifiers do, or do not, belong to one customer.
    pub fn explain<'a>(
        &'a self,
        a: ProfileKey,
        b: ProfileKey,
        at: &'a ReadGuarantee,
    ) -> Reading<'a, ExplanationBody> {
        self.read(at, self.node.query.explain(&self.caller, a, b))
    }

    /// A resource of Segment's Profile API.
    pub fn profile_api<'a>(
        &'a self,
        id: &'a str,
        resource: &'a str,
        asked: profile_api::Parameters,
        at: &'a ReadGuarantee,
    ) -> Reading<'a, profile_api::Answer> {
        let keys = Vec::from_iter(self.node.query.key_of_external_id(&self.caller, id).ok());
        self.read_members(keys, at, self.node.query.profile_api(&self.caller, id, resource, asked))
    }

    /// Creates a token for one customer. `bearer` is the token of the caller.
    pub fn create_customer_token<'a>(
        &'a self,
        bearer: Option<&'a str>,
        request: &'a CustomerTokenRequest,
    ) -> Running<'a, CustomerTokenBody> {
        self.recent(self.node.create_customer_token(&self.caller, bearer, request))
    }

    /// The customers who match a person.
    pub fn match_person<'a>(
        &'a self,
        request: &'a MatchRequest,
        at: &'a ReadGuarantee,
    ) -> Reading<'a, MatchesBody> {
        self.read(at, self.node.duplicates.match_person(&self.caller, request, at))
    }
}

impl<S> Authorized<S> {
    /// The preferences of customers who have none.
    pub fn default_preferences(&self) -> BTreeMap<String, Value> {
        self.node.local.default_preferences(self.caller.workspace)
    }

    /// Parses the JSON of a profile, within the budget of a read.
    pub fn parsed<T: DeserializeOwned>(&self, profile: Bytes) -> Result<T, Error> {
        parsed::body(&self.node.query.reduce_for_parsing(profile)?)
    }
}

impl Authorized<ProfilesRead> {
    /// The preferences that a request selects. It has defaults only if it names preferences.
    pub fn selection<'a>(&self, request: &'a LookupRequest) -> Selection<'a> {
        let (topics, scopes) = (request.topic.as_deref(), request.scope.as_deref());
        let names_preferences = match &request.fields {
            Some(fields) => fields.iter().any(|field| field.trim() == "preferences"),
            None => topics.or(scopes).is_some(),
        };
        let defaults = match names_preferences {
            true => self.default_preferences(),
            false => BTreeMap::new(),
        };
        Selection::new(topics, scopes, defaults)
    }

    /// Parses the JSON of a batch lookup, and applies a selection to each answer.
    pub fn selected(&self, json: &[u8], selection: &Selection<'_>) -> Result<LookupBody, Error> {
        let mut body = parsed::profiles(json, self.node.local.config().read.bytes_max)?;
        for answer in &mut body.answers {
            let code = answer.error.as_ref().map(|error| error.code);
            let mut of_unknown = (code == Some(ErrorCode::ProfileNotFound)).then(Vec::new);
            let own = answer.profile.as_mut().and_then(|profile| profile.preferences.as_mut());
            if let Some(preferences) = own.or(of_unknown.as_mut()) {
                answer.defaults = selection.apply(preferences);
            }
        }
        Ok(body)
    }
}
