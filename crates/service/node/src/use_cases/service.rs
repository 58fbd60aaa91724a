//! The use cases of a node for one caller, as a [`Service`].
//!
//! It only checks the scope and translates: the requests of the API into the arguments of a use
//! case, and JSON into the types of the API.

use std::sync::Arc;

use acquaint_access::Caller;
use acquaint_api::audit::AuditQuery;
use acquaint_api::operations::bodies::*;
use acquaint_api::{NdjsonStream, Reply, Service, ServiceError};
use acquaint_customer_view::{TimelineOptions, profile_key};
use acquaint_error::Error;
use acquaint_ingest::IngestOptions;
use acquaint_query::{AuditFilters, LookupOptions, RecallOptions, StoryPart, parsed};
use acquaint_replica::ReadGuarantee;
use serde::de::DeserializeOwned;

use super::messages::batch;
use super::scopes::{
    self, AuditRead, ChangesRead, Export, FactsRead, Ingest, ProfilesRead, ReadOne, ScopeMarker,
    StateOne,
};
use super::{Authorized, Chunks};
use crate::Node;

/// Implements a method by the use case with the same name and arguments, for a caller who has the
/// scope.
macro_rules! forward {
    (
        $(#[$doc:meta])*
        fn $name:ident($($argument:ident: $type:ty,)*) -> $response:ty;
        read [] scope $scope:ident $($rest:tt)*
    ) => {
        fn $name<'a>(&'a self, $($argument: $type),*) -> Reply<'a, $response> {
            Box::pin(async move {
                let caller = self.access::<scopes::$scope>()?;
                Ok(caller.$name($($argument),*).await?)
            })
        }
    };
    (
        $(#[$doc:meta])*
        fn $name:ident($($argument:ident: $type:ty,)*) -> $response:ty;
        read [$at:ident $tagging:ident] scope $scope:ident $($rest:tt)*
    ) => {
        fn $name<'a>(&'a self, $($argument: $type,)* $at: &'a ReadOptions) -> Reply<'a, $response> {
            Box::pin(async move {
                let (reader, at) = self.reader::<scopes::$scope>($at)?;
                Ok(reader.$name($($argument,)* &at).await?.outcome?)
            })
        }
    };
}

/// The use cases of a node for an authenticated caller.
#[derive(Clone)]
pub struct NodeService {
    node: Arc<Node>,
    caller: Caller,
}

impl NodeService {
    /// Creates the service of a caller.
    pub fn new(node: Arc<Node>, caller: Caller) -> Self {
        Self { node, caller }
    }

    /// The caller, if it has the scope.
    fn with<S: ScopeMarker>(&self) -> Result<Authorized<S>, Error> {
        Ok(Authorized::new(&self.node, self.caller.clone())?)
    }

    /// The same as the type that has the use cases of the scope.
    fn access<S: ScopeMarker>(&self) -> Result<S::Access, Error> {
        self.with::<S>().map(S::Access::from)
    }

    /// The caller of a read for the purpose of its options, with the guarantee that they ask for.
    fn reader<S: ScopeMarker>(
        &self,
        at: &ReadOptions,
    ) -> Result<(Authorized<S>, ReadGuarantee), Error> {
        let reader = self.with::<S>()?.for_purpose(at.purpose.as_deref())?;
        let reader = reader.with_proof(at.proof)?;
        Ok((reader, ReadGuarantee::try_from(at.clone())?))
    }

    async fn story_page<P: DeserializeOwned>(
        &self,
        key: &str,
        part: StoryPart,
        query: &StoryQuery,
    ) -> Result<P, ServiceError> {
        let (reader, at) = self.reader::<ReadOne>(&query.at)?;
        let json = reader.story_page(reader.key(key)?, part, query.clone(), &at).await?.outcome?;
        Ok(parsed::body(&json)?)
    }
}

impl Service for NodeService {
    acquaint_api::for_each_operation!(forward);

    fn is_for_one_customer(&self) -> bool {
        self.caller.is_confined()
    }

    fn ingest<'a>(&'a self, messages: &'a [&'a str]) -> Reply<'a, Report> {
        Box::pin(async move {
            let sender = self.with::<Ingest>()?;
            Ok(sender.ingest(batch(messages)?, &IngestOptions::default()).await?)
        })
    }

    fn ingest_in_run<'a>(&'a self, run: ImportRun, messages: &'a [&'a str]) -> Reply<'a, Report> {
        Box::pin(async move {
            let sender = self.with::<Ingest>()?;
            let options = IngestOptions { import_run: Some(run), ..IngestOptions::default() };
            Ok(sender.ingest(batch(messages)?, &options).await?)
        })
    }

    fn state<'a>(&'a self, key: &'a str, statement: &'a StatementRequest) -> Reply<'a, StatedBody> {
        Box::pin(async move {
            let sender = self.with::<StateOne>()?;
            Ok(sender.state(sender.key(key)?, statement).await?)
        })
    }

    fn consent_purposes<'a>(
        &'a self,
        query: &'a ConsentPurposesQuery,
    ) -> Reply<'a, ConsentPurposesBody> {
        Box::pin(async move { Ok(self.with::<StateOne>()?.consent_purposes(query).await?) })
    }

    fn profile<'a>(&'a self, key: &'a str, query: &'a ProfileQuery) -> Reply<'a, ProfileBody> {
        Box::pin(async move {
            let (reader, at) = self.reader::<ReadOne>(&query.at)?;
            let key = reader.key(key)?;
            let options = LookupOptions::try_from(query)?;
            Ok(reader.profile_body(&key, &options, &at).await?.outcome?)
        })
    }

    fn profile_as_of<'a>(
        &'a self,
        key: &'a str,
        time: &'a str,
        query: &'a ProfileQuery,
    ) -> Reply<'a, ProfileBody> {
        Box::pin(async move {
            let (reader, at) = self.reader::<ReadOne>(&query.at)?;
            let read = reader.profile_as_of(reader.key(key)?, time, query.try_into()?, &at);
            Ok(reader.parsed(read.await?.outcome?)?)
        })
    }

    fn profiles<'a>(&'a self, request: &'a LookupRequest) -> Reply<'a, LookupBody> {
        Box::pin(async move {
            let reader = self.with::<ProfilesRead>()?;
            let reader = reader.for_purpose(request.purpose.as_deref()).map_err(Error::from)?;
            let reader = reader.with_proof(request.proof).map_err(Error::from)?;
            let options = LookupOptions::of_many(request)?;
            let after =
                request.after.as_deref().map(str::parse).transpose().map_err(Error::from)?;
            let at = ReadGuarantee::try_from(ReadOptions { after, ..ReadOptions::default() })?;
            let json = reader.profiles(request.keys.clone(), options, &at).await?.outcome?;
            Ok(reader.selected(&json, &reader.selection(request))?)
        })
    }

    fn timeline<'a>(&'a self, key: &'a str, query: &'a TimelineQuery) -> Reply<'a, TimelinePage> {
        Box::pin(async move {
            let (reader, at) = self.reader::<ReadOne>(&query.at)?;
            let key = reader.key(key)?;
            let query = reader.with_instants(query.clone())?;
            if query.is_recall() {
                let json = reader.recall(key, RecallOptions::new(&query)?, &at).await?.outcome?;
                return Ok(parsed::body(&json)?);
            }
            Ok(reader.timeline(key, TimelineOptions::try_from(&query)?, &at).await?.outcome?)
        })
    }

    fn trait_history<'a>(
        &'a self,
        key: &'a str,
        name: &'a str,
        query: &'a TraitHistoryQuery,
    ) -> Reply<'a, TraitHistoryBody> {
        Box::pin(async move {
            let (reader, at) = self.reader::<ReadOne>(&query.at)?;
            let read =
                reader.trait_history(reader.key(key)?, name.into(), query.to.as_deref(), &at);
            Ok(parsed::body(&read.await?.outcome?)?)
        })
    }

    fn orders<'a>(&'a self, key: &'a str, query: &'a StoryQuery) -> Reply<'a, OrdersPage> {
        Box::pin(self.story_page(key, StoryPart::Orders, query))
    }

    fn matters<'a>(&'a self, key: &'a str, query: &'a StoryQuery) -> Reply<'a, MattersPage> {
        Box::pin(self.story_page(key, StoryPart::Matters, query))
    }

    fn conversations<'a>(
        &'a self,
        key: &'a str,
        query: &'a StoryQuery,
    ) -> Reply<'a, ConversationsPage> {
        Box::pin(self.story_page(key, StoryPart::Conversations, query))
    }

    fn graph<'a>(&'a self, key: &'a str, at: &'a ReadOptions) -> Reply<'a, GraphBody> {
        Box::pin(async move {
            let (reader, at) = self.reader::<ProfilesRead>(at)?;
            Ok(reader.graph(profile_key(key)?, &at).await?.outcome?)
        })
    }

    fn explain<'a>(
        &'a self,
        a: &'a str,
        b: &'a str,
        at: &'a ReadOptions,
    ) -> Reply<'a, ExplanationBody> {
        Box::pin(async move {
            let (reader, at) = self.reader::<ProfilesRead>(at)?;
            Ok(reader.explain(profile_key(a)?, profile_key(b)?, &at).await?.outcome?)
        })
    }

    fn search<'a>(
        &'a self,
        request: &'a SearchRequest,
        at: &'a ReadOptions,
    ) -> Reply<'a, SearchBody> {
        Box::pin(async move {
            let after =
                request.after.as_deref().map(str::parse).transpose().map_err(Error::from)?;
            let at = ReadOptions { after: at.after.clone().or(after), ..at.clone() };
            let (reader, at) = self.reader::<ProfilesRead>(&at)?;
            Ok(reader.search(request.clone(), &at).await?.outcome?)
        })
    }

    fn members<'a>(
        &'a self,
        name: &'a str,
        query: &'a MembersQuery,
        at: &'a ReadOptions,
    ) -> Reply<'a, MembersBody> {
        Box::pin(async move {
            let (reader, at) = self.reader::<ProfilesRead>(at)?;
            Ok(reader.members(name, query, &at).await?.outcome?)
        })
    }

    fn overview<'a>(
        &'a self,
        query: &'a MeasureQuery,
        trends: &'a [&'a str],
        at: &'a ReadOptions,
    ) -> Reply<'a, Overview> {
        Box::pin(async move {
            let (reader, at) = self.reader::<ProfilesRead>(at)?;
            Ok(reader.overview(query, trends, &at).await?.outcome?)
        })
    }

    fn changes<'a>(&'a self, query: &'a ChangesQuery) -> Reply<'a, ChangesBody> {
        Box::pin(async move {
            let (reader, at) = self.reader::<ChangesRead>(&query.at)?;
            Ok(reader.changes(query, &at).await?.outcome?)
        })
    }

    fn transitions<'a>(
        &'a self,
        query: &'a TransitionsQuery,
        at: &'a ReadOptions,
    ) -> Reply<'a, TransitionsBody> {
        Box::pin(async move {
            let (reader, at) = self.reader::<Export>(at)?;
            Ok(reader.transitions(query, &at).await?.outcome?)
        })
    }

    fn doctor(&self) -> Reply<'_, DoctorBody> {
        Box::pin(async move { Ok(self.with::<FactsRead>()?.doctor().await?) })
    }

    fn export<'a>(&'a self, at: &'a ReadOptions) -> Reply<'a, NdjsonStream> {
        Box::pin(async move {
            let (reader, at) = self.reader::<Export>(at)?;
            Ok(stream(reader.export(&at).await?.outcome?))
        })
    }

    fn export_subject<'a>(&'a self, key: &'a str, query: SubjectQuery) -> Reply<'a, NdjsonStream> {
        Box::pin(async move {
            Ok(stream(self.with::<Export>()?.export_subject(profile_key(key)?, query).await?))
        })
    }

    fn evidence(&self) -> Reply<'_, NdjsonStream> {
        Box::pin(async move { Ok(stream(self.with::<Export>()?.evidence().await?)) })
    }

    fn audit<'a>(&'a self, query: &'a AuditQuery) -> Reply<'a, NdjsonStream> {
        Box::pin(async move {
            let (reader, at) = self.reader::<AuditRead>(&query.at)?;
            Ok(stream(reader.audit(AuditFilters::try_from(query)?, &at).await?.outcome?))
        })
    }

    fn health(&self) -> Reply<'_, HealthBody> {
        Box::pin(async move { Ok(self.node.health()) })
    }
}

fn stream(chunks: Chunks) -> NdjsonStream {
    Box::pin(futures::stream::unfold(chunks, |mut chunks| async {
        let chunk = chunks.recv().await?;
        Some((chunk.map_err(ServiceError::from), chunks))
    }))
}
