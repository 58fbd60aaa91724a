//! The use cases that read and find customers.

use std::collections::BTreeMap;

use acquaint_api::context::{ContextBody, ContextQuery};
use acquaint_api::profiles::{
    ClaimedProfileBody, ExplanationBody, GraphBody, IdentifiersBody, LookupBody, LookupRequest,
    TimelinePage,
};
use acquaint_api::review::duplicates::{MatchRequest, MatchesBody};
use acquaint_api::search::{SearchBody, SearchRequest};
use acquaint_api::story::StoryQuery;
use acquaint_api::{ErrorCode, ProfileKey, ServiceError};
use acquaint_context::Selection;
use acquaint_error::Error;
use acquaint_query::{
    LookupOptions, RecallOptions, StoryPart, TimelineOptions, parsed, profile_api,
};
use acquaint_replica::ReadGuarantee;
use bytes::Bytes;
use serde::de::DeserializeOwned;
use serde_json::Value;

use super::authorized::{Reading, Running};
use super::scopes::ProfilesRead;
use super::{Authorized, Read};

impl Authorized<ProfilesRead> {
    /// The customer with this key, as JSON.
    pub async fn profile(
        &self,
        key: &ProfileKey,
        options: &LookupOptions,
        at: &ReadGuarantee,
    ) -> Result<Read<Bytes>, Error> {
        if options.reads_accounts() && *at != ReadGuarantee::default() {
            let lookup = self.node.query.lookup(&self.caller, key, options);
            return self.read_members(vec![key.clone()], at, lookup).await;
        }
        let freshness = self.node.local.ensure_fresh(at).await?;
        Ok(self.finish(freshness, self.node.query.lookup(&self.caller, key, options).await))
    }

    /// The same as types.
    pub fn profile_body<'a>(
        &'a self,
        key: &'a ProfileKey,
        options: &'a LookupOptions,
        at: &'a ReadGuarantee,
    ) -> Reading<'a, ClaimedProfileBody> {
        let members = Vec::from_iter(options.reads_accounts().then(|| key.clone()));
        self.read_members(members, at, self.node.query.lookup_body(&self.caller, key, options))
    }

    /// The context of a customer for an agent.
    pub fn context<'a>(
        &'a self,
        key: &'a str,
        query: &'a ContextQuery,
        at: &'a ReadGuarantee,
    ) -> Running<'a, Read<ContextBody, ServiceError>> {
        self.read_members(Vec::from_iter(key.parse().ok()), at, async move {
            acquaint_context::context(&self.service(), key, query, jiff::Timestamp::now()).await
        })
    }

    /// Finds customers. The index gives the guarantee, too.
    pub fn search<'a>(
        &'a self,
        request: SearchRequest,
        at: &'a ReadGuarantee,
    ) -> Reading<'a, SearchBody> {
        Box::pin(async move {
            let freshness = self.node.local.ensure_fresh(at).await?;
            self.node.search.ensure_indexed(at).await?;
            Ok(self.finish(freshness, self.node.search.search(&self.caller, request).await))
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

    /// A page of a customer's interactions.
    pub fn timeline<'a>(
        &'a self,
        key: ProfileKey,
        options: TimelineOptions,
        at: &'a ReadGuarantee,
    ) -> Reading<'a, TimelinePage> {
        self.read(at, self.node.query.timeline(&self.caller, key, options))
    }

    /// The same as JSON, of which a page can have more.
    pub fn timeline_json<'a>(
        &'a self,
        key: ProfileKey,
        options: TimelineOptions,
        at: &'a ReadGuarantee,
    ) -> Reading<'a, Bytes> {
        self.read(at, self.node.query.timeline_json(&self.caller, key, options))
    }

    /// A search in a customer's interactions, or a page with its changes, as JSON.
    pub fn recall<'a>(
        &'a self,
        key: ProfileKey,
        options: RecallOptions,
        at: &'a ReadGuarantee,
    ) -> Reading<'a, Bytes> {
        self.read(at, self.node.query.recall(&self.caller, key, options))
    }

    /// The values of a trait before a time, as JSON.
    pub fn trait_history<'a>(
        &'a self,
        key: ProfileKey,
        name: String,
        to: Option<&'a str>,
        at: &'a ReadGuarantee,
    ) -> Reading<'a, Bytes> {
        self.read(at, self.node.query.trait_history(&self.caller, key, name, to))
    }

    /// The traits, preferences and consents at a time, as JSON.
    pub fn profile_as_of<'a>(
        &'a self,
        key: ProfileKey,
        time: &'a str,
        options: LookupOptions,
        at: &'a ReadGuarantee,
    ) -> Reading<'a, Bytes> {
        self.read(at, self.node.query.lookup_as_of(&self.caller, key, time, options))
    }

    /// A page of orders, matters or conversations, as JSON.
    pub fn story_page<'a>(
        &'a self,
        key: ProfileKey,
        part: StoryPart,
        query: StoryQuery,
        at: &'a ReadGuarantee,
    ) -> Reading<'a, Bytes> {
        self.read(at, self.node.query.story_page(&self.caller, key, part, query))
    }

    /// All identifiers of a customer.
    pub fn identifiers<'a>(
        &'a self,
        key: ProfileKey,
        at: &'a ReadGuarantee,
    ) -> Reading<'a, IdentifiersBody> {
        self.read(at, self.node.query.identifiers(&self.caller, key))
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

    /// The customers who match a person.
    pub fn match_person<'a>(
        &'a self,
        request: &'a MatchRequest,
        at: &'a ReadGuarantee,
    ) -> Reading<'a, MatchesBody> {
        self.read(at, self.node.duplicates.match_person(&self.caller, request, at))
    }
}

impl Authorized<ProfilesRead> {
    /// The preferences of customers who have none.
    pub fn default_preferences(&self) -> BTreeMap<String, Value> {
        self.node.query.default_preferences(self.caller.workspace)
    }

    /// Parses the JSON of a profile, within the budget of a read.
    pub fn parsed<T: DeserializeOwned>(&self, profile: Bytes) -> Result<T, Error> {
        parsed::body(&self.node.query.reduce_for_parsing(profile)?)
    }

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
