//! The use cases about the customer of one key. They are all that a token for one customer can do.

use std::sync::Arc;
use std::time::Duration;

use acquaint_api::audit::Surface;
use acquaint_api::context::{ContextBody, ContextQuery};
use acquaint_api::profiles::{
    ConsentPurposesBody, ConsentPurposesQuery, IdentifiersBody, ProfileBody, StatedBody,
    StatementRequest, TimelinePage,
};
use acquaint_api::story::{Period, StoryQuery};
use acquaint_api::{ProfileKey, ServiceError, TimelineQuery};
use acquaint_customer_view::TimelineOptions;
use acquaint_error::Error;
use acquaint_ingest::Attempt;
use acquaint_query::{LookupOptions, RecallOptions, StoryPart};
use acquaint_replica::ReadGuarantee;
use bytes::Bytes;

use super::authorized::{Reading, Running};
use super::scopes::{ReadOne, StateOne};
use super::{Authorized, NodeService, Read};

impl Authorized<ReadOne> {
    /// The customer with this key, as JSON.
    pub async fn profile(
        &self,
        key: &ProfileKey,
        options: &LookupOptions,
        at: &ReadGuarantee,
    ) -> Result<Read<Bytes>, Error> {
        let lookup =
            async || self.node.query.lookup(&self.caller, self.own(key).await?, options).await;
        if options.reads_accounts() && *at != ReadGuarantee::default() {
            return self.read_members(self.as_member(key), at, lookup()).await;
        }
        let freshness = self.node.local.ensure_fresh(at).await?;
        Ok(self.finish(freshness, lookup().await))
    }

    /// The same as types.
    pub fn profile_body<'a>(
        &'a self,
        key: &'a ProfileKey,
        options: &'a LookupOptions,
        at: &'a ReadGuarantee,
    ) -> Reading<'a, ProfileBody> {
        let members = if options.reads_accounts() { self.as_member(key) } else { Vec::new() };
        self.read_members(members, at, async move {
            self.node.query.lookup_body(&self.caller, self.own(key).await?, options).await
        })
    }

    /// The context of a customer for an agent. Its reads are other use cases of this file.
    pub fn context<'a>(
        &'a self,
        key: &'a str,
        query: &'a ContextQuery,
        at: &'a ReadGuarantee,
    ) -> Running<'a, Read<ContextBody, ServiceError>> {
        let members = self.key(key).map(|key| self.as_member(&key)).unwrap_or_default();
        self.read_members(members, at, async move {
            let now = jiff::Timestamp::now();
            // The parts need no second wait, but must accept data as old as the caller does.
            let is_lenient =
                |max: &u64| !self.node.local.is_recent(Some(Duration::from_millis(*max)));
            let query = &mut query.clone();
            query.at.max_staleness_ms = at.max_staleness_ms.filter(is_lenient);
            let mut caller = self.caller.clone();
            // A model reads the text, also if a service fetches it.
            if caller.surface == Surface::Api {
                caller.surface = Surface::Context;
            }
            let service = NodeService::new(Arc::clone(&self.node), caller);
            acquaint_context::context(&service, key, query, now).await
        })
    }

    /// A page of a customer's interactions.
    pub fn timeline<'a>(
        &'a self,
        key: ProfileKey,
        options: TimelineOptions,
        at: &'a ReadGuarantee,
    ) -> Reading<'a, TimelinePage> {
        self.read_own(key, at, |key| self.node.query.timeline(&self.caller, key, options))
    }

    /// The same as JSON, of which a page can have more.
    pub fn timeline_json<'a>(
        &'a self,
        key: ProfileKey,
        options: TimelineOptions,
        at: &'a ReadGuarantee,
    ) -> Reading<'a, Bytes> {
        self.read_own(key, at, |key| self.node.query.timeline_json(&self.caller, key, options))
    }

    /// A search in a customer's interactions, or a page with its changes, as JSON.
    pub fn recall<'a>(
        &'a self,
        key: ProfileKey,
        options: RecallOptions,
        at: &'a ReadGuarantee,
    ) -> Reading<'a, Bytes> {
        self.read_own(key, at, |key| self.node.query.recall(&self.caller, key, options))
    }

    /// The values of a trait before a time, as JSON.
    pub fn trait_history<'a>(
        &'a self,
        key: ProfileKey,
        name: String,
        to: Option<&'a str>,
        at: &'a ReadGuarantee,
    ) -> Reading<'a, Bytes> {
        self.read_own(key, at, move |key| {
            self.node.query.trait_history(&self.caller, key, name, to)
        })
    }

    /// The traits, preferences and consents at a time, as JSON.
    pub fn profile_as_of<'a>(
        &'a self,
        key: ProfileKey,
        time: &'a str,
        options: LookupOptions,
        at: &'a ReadGuarantee,
    ) -> Reading<'a, Bytes> {
        self.read_own(key, at, |key| self.node.query.lookup_as_of(&self.caller, key, time, options))
    }

    /// A page of orders, matters or conversations, as JSON.
    pub fn story_page<'a>(
        &'a self,
        key: ProfileKey,
        part: StoryPart,
        query: StoryQuery,
        at: &'a ReadGuarantee,
    ) -> Reading<'a, Bytes> {
        self.read_own(key, at, move |key| {
            self.node.query.story_page(&self.caller, key, part, query)
        })
    }

    /// All identifiers of a customer.
    pub fn identifiers<'a>(
        &'a self,
        key: &'a str,
        at: &'a ReadGuarantee,
    ) -> Reading<'a, IdentifiersBody> {
        Box::pin(async move {
            let key = self.key(key)?;
            self.read_own(key, at, |key| self.node.query.identifiers(&self.caller, key)).await
        })
    }

    /// The filters of a timeline, with instants in place of days of the workspace.
    pub fn with_instants(&self, query: TimelineQuery) -> Result<TimelineQuery, Error> {
        let period = Period { from: query.from, to: query.to };
        let Period { from, to } = self.node.query.instants(&self.caller, period)?;
        Ok(TimelineQuery { from, to, ..query })
    }

    fn read_own<'a, T: Send + 'a, F: Future<Output = Result<T, Error>> + Send + 'a>(
        &'a self,
        key: ProfileKey,
        at: &'a ReadGuarantee,
        read: impl FnOnce(ProfileKey) -> F + Send + 'a,
    ) -> Reading<'a, T> {
        self.read(at, async move { read(self.own(&key).await?.clone()).await })
    }

    /// The keys for whose accounts a read waits. A token for one customer sees no account.
    fn as_member(&self, key: &ProfileKey) -> Vec<ProfileKey> {
        Vec::from_iter((!self.caller.is_confined()).then(|| key.clone()))
    }
}

impl Authorized<StateOne> {
    /// The consent purposes that a statement can name.
    pub fn consent_purposes<'a>(
        &'a self,
        query: &'a ConsentPurposesQuery,
    ) -> Running<'a, ConsentPurposesBody> {
        Box::pin(self.node.segments.consent_purposes(&self.caller, query))
    }

    /// Stores a statement about a customer.
    pub fn state<'a>(
        &'a self,
        key: ProfileKey,
        statement: &'a StatementRequest,
    ) -> Running<'a, StatedBody> {
        self.attempt_statement(key, statement, Attempt::FIRST)
    }

    /// The same in a request that its sender can repeat.
    pub fn attempt_statement<'a>(
        &'a self,
        key: ProfileKey,
        statement: &'a StatementRequest,
        attempt: Attempt,
    ) -> Running<'a, StatedBody> {
        Box::pin(async move {
            let key = self.own(&key).await?.clone();
            self.node.ingest.state(&self.caller, key, statement, &attempt).await
        })
    }
}
