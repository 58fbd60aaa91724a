//! The use cases of a node for one caller, as a [`Service`].
//!
//! It only translates: the requests of the API into the arguments of a use case, and JSON into the
//! types of the API.

use std::sync::Arc;

use acquaint_access::Caller;
use acquaint_api::accounts::{AccountBody, AccountQuery, AccountsBody, AccountsQuery};
use acquaint_api::audit::AuditQuery;
use acquaint_api::changes::{
    ChangesBody, ChangesQuery, DeadLettersBody, DeliveriesBody, DeliveryBody, NewWebhookBody,
    WebhookSecretBody, WebhooksBody,
};
use acquaint_api::cluster::{
    AdmissionBody, AdmitBody, ClusterBody, ComparisonsBody, LayoutsBody, QuotasBody, WorkersBody,
    WorkspacesBody,
};
use acquaint_api::erasure::{
    ErasureBody, ErasurePreviewBody, ErasureRequest, ErasuresBody, ErasuresQuery,
};
use acquaint_api::imports::{
    ImportReport, ImportRun, ImportRunsBody, ImportUndoBody, ImportUndoRequest, ImportsQuery,
    KeptRefusalsBody, KeptRefusalsQuery, SnapshotBody,
};
use acquaint_api::keys::{KeySecretBody, KeysBody, NewKeyBody, RotateKeyBody};
use acquaint_api::privacy::{PolicyBody, PolicyRequest};
use acquaint_api::profiles::{
    ConsentPurposesBody, ConsentPurposesQuery, DoctorBody, EpochBody, ExplanationBody, FactBody,
    FactRequest, FactStatement, FactsBody, GraphBody, HealthBody, IdentifiersBody, LookupBody,
    LookupRequest, ProfileBody, ProfileQuery, RebuildBody, RebuildRequest, RecallQuery, RulesBody,
    RulesRequest, RulesTextBody, StatedBody, StatementRequest, SubjectQuery, TimelinePage,
    TimelineQuery, TraitHistoryBody, TraitHistoryQuery,
};
use acquaint_api::review::duplicates::{DuplicatesBody, DuplicatesQuery};
use acquaint_api::review::{
    FactEffectBody, HubsBody, MergeCandidatesBody, MergesBody, PreviewBody, ReviewQuery,
};
use acquaint_api::search::{SearchBody, SearchRequest};
use acquaint_api::story::{
    ConversationsPage, MattersPage, OrdersPage, Period, StoryQuery, Tallied,
};
use acquaint_api::tracking::{Report, SourcesBody, SourcesReport};
use acquaint_api::{
    DoctorReport, NdjsonStream, ReadOptions, Reply, Service, ServiceError, experience as cx,
};
use acquaint_error::Error;
use acquaint_ingest::IngestOptions;
use acquaint_query::{
    AuditFilters, LookupOptions, RecallOptions, StoryOptions, StoryPart, TimelineOptions, parsed,
    profile_key,
};
use acquaint_replica::ReadGuarantee;
use serde::de::DeserializeOwned;

use super::messages::batch;
use super::scopes::{
    Admin, AuditRead, ChangesRead, Erase, Export, FactsRead, FactsWrite, Ingest, KeysAdmin,
    ProfilesRead, ReadOne, ScopeMarker, StateOne,
};
use super::{Authorized, Chunks, ClusterAccess};
use crate::{Node, NodeId};

/// Implements the reads whose use case has the same name and arguments, each with its scope.
macro_rules! reads {
    ($($scope:ident $name:ident($($argument:ident: $type:ty),*) -> $body:ty;)*) => {$(
        async fn $name(
            &self,
            $($argument: $type,)*
            at: &ReadOptions,
        ) -> Result<$body, ServiceError> {
            let (reader, at) = self.reader::<$scope>(at)?;
            Ok(reader.$name($($argument,)* &at).await?.outcome?)
        }
    )*};
}

/// The same for the methods without the options of a read.
macro_rules! calls {
    ($($scope:ident $name:ident($($argument:ident: $type:ty),*) -> $body:ty;)*) => {$(
        async fn $name(&self, $($argument: $type),*) -> Result<$body, ServiceError> {
            Ok(self.with::<$scope>()?.$name($($argument),*).await?)
        }
    )*};
}

/// Implements the reads of a part of a story, without and with its tally.
macro_rules! story_pages {
    ($($part:ident $plain:ident $tallied:ident -> $page:ty;)*) => {$(
        fn $plain(&self, key: &str, query: &StoryQuery) -> impl Reply<$page> {
            self.story_page(key, StoryPart::$part, query.clone().into())
        }

        fn $tallied(&self, key: &str, of: &StoryQuery, days: &Period) -> impl Reply<Tallied<$page>> {
            let options = StoryOptions { query: of.clone(), period: days.clone(), tally: true };
            self.story_page(key, StoryPart::$part, options)
        }
    )*};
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

    /// The caller of a read for the purpose of its options, with the guarantee that they ask for.
    fn reader<S: ScopeMarker>(
        &self,
        at: &ReadOptions,
    ) -> Result<(Authorized<S>, ReadGuarantee), Error> {
        let reader = self.with::<S>()?.for_purpose(at.purpose.as_deref())?;
        let reader = reader.with_proof(at.proof)?;
        Ok((reader, ReadGuarantee::try_from(at.clone())?))
    }

    fn administrator(&self) -> Result<ClusterAccess, Error> {
        self.with().map(ClusterAccess::from)
    }

    async fn story_page<P: DeserializeOwned>(
        &self,
        key: &str,
        part: StoryPart,
        options: StoryOptions,
    ) -> Result<P, ServiceError> {
        let (reader, at) = self.reader::<ReadOne>(&options.query.at)?;
        let json = reader.story_page(reader.key(key)?, part, options, &at).await?.outcome?;
        Ok(parsed::body(&json)?)
    }

    async fn recalled<P: DeserializeOwned>(
        &self,
        key: &str,
        query: &RecallQuery,
        tally: bool,
    ) -> Result<P, ServiceError> {
        let (reader, at) = self.reader::<ReadOne>(&query.timeline.at)?;
        let (key, timeline) = (reader.key(key)?, reader.with_instants(query.timeline.clone())?);
        let options = RecallOptions::new(&RecallQuery { q: query.q.clone(), timeline }, tally)?;
        Ok(parsed::body(&reader.recall(key, options, &at).await?.outcome?)?)
    }
}

impl Service for NodeService {
    fn is_for_one_customer(&self) -> bool {
        self.caller.is_confined()
    }

    reads! {
        Export transitions(query: &cx::TransitionsQuery) -> cx::TransitionsBody;
        FactsRead preview_fact(statement: &FactStatement) -> PreviewBody;
        FactsRead fact_effect(statement: &FactStatement) -> FactEffectBody;
        FactsRead duplicates(query: &DuplicatesQuery) -> DuplicatesBody;
        ProfilesRead computed_traits() -> cx::ComputedTraitsBody;
        ProfilesRead computed_trait(name: &str) -> cx::ComputedTraitBody;
        ProfilesRead accounts(query: &AccountsQuery) -> AccountsBody;
        ProfilesRead account(id: &str, query: &AccountQuery) -> AccountBody;
        ProfilesRead segments() -> cx::SegmentsBody;
        ProfilesRead segment(name: &str) -> cx::SegmentBody;
        ProfilesRead preview_segment(request: &cx::SegmentRequest) -> cx::MembersBody;
        ProfilesRead members(name: &str, query: &cx::MembersQuery) -> cx::MembersBody;
        ProfilesRead catalog() -> cx::CatalogBody;
        ProfilesRead persona(name: &str) -> cx::PersonaBody;
        ProfilesRead explain_membership(key: &str, name: &str) -> cx::MembershipBody;
        ProfilesRead measures(query: &cx::PopulationQuery) -> cx::MeasuresBody;
        ProfilesRead measure(name: &str, query: &cx::MeasureQuery) -> cx::MeasureBody;
        ProfilesRead measure_customers(name: &str, query: &cx::MeasureQuery) -> cx::MembersBody;
        ProfilesRead measure_ranking(name: &str, order: &str, query: &cx::MeasureQuery)
            -> cx::RankingBody;
        ProfilesRead journey(query: &cx::PopulationQuery) -> cx::JourneyBody;
        ProfilesRead overview(query: &cx::MeasureQuery, trends: &[&str]) -> cx::Overview;
        ProfilesRead queues(query: &cx::QueuesQuery) -> cx::QueuesBody;
        ProfilesRead opt_outs(query: &cx::OptOutsQuery) -> cx::OptOutsBody;
        ProfilesRead comments(query: &cx::PopulationQuery) -> cx::CommentsBody;
    }

    calls! {
        StateOne consent_purposes(query: &ConsentPurposesQuery) -> ConsentPurposesBody;
        Admin put_computed_trait(name: &str, request: &cx::ComputedTraitRequest)
            -> cx::ComputedTraitBody;
        Admin put_checked_computed_trait(name: &str, request: &cx::ComputedTraitRequest)
            -> cx::CheckedComputedTrait;
        Admin delete_computed_trait(name: &str) -> ();
        Admin put_segment(name: &str, request: &cx::SegmentRequest) -> cx::SegmentBody;
        Admin delete_segment(name: &str) -> ();
        Admin set_experience(request: &serde_json::Value) -> cx::ExperienceBody;
        Admin fit_forecast(request: &cx::ForecastRequest) -> cx::ForecastBody;
        Admin webhooks() -> WebhooksBody;
        Admin subscribe_webhook(request: &cx::SubscriptionRequest) -> WebhookSecretBody;
        Admin delete_webhook(id: &str) -> ();
        Admin dead_letters(id: &str) -> DeadLettersBody;
        Admin rotate_webhook(id: &str, rotation: &RotateKeyBody) -> WebhookSecretBody;
        Admin webhook_deliveries(id: &str) -> DeliveriesBody;
        Admin test_webhook(id: &str) -> DeliveryBody;
        Admin replay_webhook(id: &str) -> ();
        Admin build_rules(request: &RulesRequest) -> EpochBody;
        Admin switch_rules(epoch: u32) -> RulesBody;
        Admin cancel_rules(epoch: u32) -> ();
        Admin rebuild_identity(request: &RebuildRequest) -> RebuildBody;
        Admin privacy_policy() -> PolicyBody;
        Admin set_privacy_policy(request: &PolicyRequest) -> PolicyBody;
        Erase preview_erasure(request: &ErasureRequest) -> ErasurePreviewBody;
        Erase erase(id: &str, request: &ErasureRequest) -> ErasureBody;
        Erase erasure(id: &str) -> ErasureBody;
        Erase erasures(query: &ErasuresQuery) -> ErasuresBody;
        Erase lift_suppression(id: &str) -> ErasureBody;
        Erase dismiss_claimants(id: &str) -> ErasureBody;
        Erase undo_import(run: ImportRun, step: &ImportUndoRequest) -> ImportUndoBody;
        Erase kept_refusals(run: ImportRun, query: &KeptRefusalsQuery) -> KeptRefusalsBody;
        Erase import_runs(query: &ImportsQuery) -> ImportRunsBody;
        ProfilesRead import_snapshot(name: &str, query: &ImportsQuery) -> SnapshotBody;
        FactsRead sources() -> SourcesBody;
        FactsRead sources_report() -> SourcesReport;
        FactsRead doctor() -> DoctorBody;
        FactsRead doctor_report() -> DoctorReport;
        FactsRead rules() -> RulesBody;
        FactsRead rules_text(epoch: u32) -> RulesTextBody;
        FactsWrite state_fact(fact: &FactRequest) -> FactBody;
        FactsWrite undo_fact(id: &str) -> ();
        KeysAdmin keys() -> KeysBody;
        KeysAdmin create_key(key: &NewKeyBody) -> KeySecretBody;
        KeysAdmin rotate_key(id: &str, rotation: &RotateKeyBody) -> KeySecretBody;
        KeysAdmin revoke_key(id: &str) -> ();
        ProfilesRead experience() -> cx::ExperienceBody;
    }

    async fn ingest(&self, messages: &[&str]) -> Result<Report, ServiceError> {
        let sender = self.with::<Ingest>()?;
        Ok(sender.ingest(batch(messages)?, &IngestOptions::default()).await?)
    }

    async fn ingest_in_run(
        &self,
        run: ImportRun,
        messages: &[&str],
    ) -> Result<ImportReport, ServiceError> {
        let sender = self.with::<Ingest>()?;
        let marked = sender.marks_imports();
        let options = IngestOptions { import_run: Some(run), ..IngestOptions::default() };
        Ok(ImportReport { report: sender.ingest(batch(messages)?, &options).await?, marked })
    }

    async fn state(
        &self,
        key: &str,
        statement: &StatementRequest,
    ) -> Result<StatedBody, ServiceError> {
        let sender = self.with::<StateOne>()?;
        Ok(sender.state(sender.key(key)?, statement).await?)
    }

    async fn profile(&self, key: &str, query: &ProfileQuery) -> Result<ProfileBody, ServiceError> {
        Ok(self.profile_with_claimants(key, query).await?.profile)
    }

    async fn profile_with_claimants(
        &self,
        key: &str,
        query: &ProfileQuery,
    ) -> Result<acquaint_api::profiles::ClaimedProfileBody, ServiceError> {
        let (reader, at) = self.reader::<ReadOne>(&query.at)?;
        let key = reader.key(key)?;
        let options = LookupOptions::try_from(query)?;
        Ok(reader.profile_body(&key, &options, &at).await?.outcome?)
    }

    async fn profiles(&self, request: &LookupRequest) -> Result<LookupBody, ServiceError> {
        let reader = self.with::<ProfilesRead>()?;
        let reader = reader.for_purpose(request.purpose.as_deref()).map_err(Error::from)?;
        let reader = reader.with_proof(request.proof).map_err(Error::from)?;
        let options = LookupOptions::of_many(request)?;
        let after = request.after.as_deref().map(str::parse).transpose().map_err(Error::from)?;
        let at = ReadGuarantee::try_from(ReadOptions { after, ..ReadOptions::default() })?;
        let json = reader.profiles(request.keys.clone(), options, &at).await?.outcome?;
        Ok(reader.selected(&json, &reader.selection(request))?)
    }

    async fn timeline(
        &self,
        key: &str,
        query: &TimelineQuery,
    ) -> Result<TimelinePage, ServiceError> {
        let (reader, at) = self.reader::<ReadOne>(&query.at)?;
        let key = reader.key(key)?;
        let options = TimelineOptions::try_from(&reader.with_instants(query.clone())?)?;
        Ok(reader.timeline(key, options, &at).await?.outcome?)
    }

    async fn recall(&self, key: &str, query: &RecallQuery) -> Result<TimelinePage, ServiceError> {
        self.recalled(key, query, false).await
    }

    fn tallied_timeline(&self, key: &str, of: &RecallQuery) -> impl Reply<Tallied<TimelinePage>> {
        self.recalled(key, of, true)
    }

    async fn trait_history(
        &self,
        key: &str,
        name: &str,
        query: &TraitHistoryQuery,
    ) -> Result<TraitHistoryBody, ServiceError> {
        let (reader, at) = self.reader::<ReadOne>(&query.at)?;
        let read = reader.trait_history(reader.key(key)?, name.into(), query.to.as_deref(), &at);
        Ok(parsed::body(&read.await?.outcome?)?)
    }

    async fn profile_as_of(
        &self,
        key: &str,
        time: &str,
        query: &ProfileQuery,
    ) -> Result<ProfileBody, ServiceError> {
        let (reader, at) = self.reader::<ReadOne>(&query.at)?;
        let read = reader.profile_as_of(reader.key(key)?, time, query.try_into()?, &at);
        Ok(reader.parsed(read.await?.outcome?)?)
    }

    story_pages! {
        Orders orders tallied_orders -> OrdersPage;
        Matters matters tallied_matters -> MattersPage;
        Conversations conversations tallied_conversations -> ConversationsPage;
    }

    async fn identifiers(
        &self,
        key: &str,
        at: &ReadOptions,
    ) -> Result<IdentifiersBody, ServiceError> {
        let (reader, at) = self.reader::<ReadOne>(at)?;
        Ok(reader.identifiers(reader.key(key)?, &at).await?.outcome?)
    }

    async fn graph(&self, key: &str, at: &ReadOptions) -> Result<GraphBody, ServiceError> {
        let (reader, at) = self.reader::<ProfilesRead>(at)?;
        Ok(reader.graph(profile_key(key)?, &at).await?.outcome?)
    }

    async fn explain(
        &self,
        a: &str,
        b: &str,
        at: &ReadOptions,
    ) -> Result<ExplanationBody, ServiceError> {
        let (reader, at) = self.reader::<ProfilesRead>(at)?;
        Ok(reader.explain(profile_key(a)?, profile_key(b)?, &at).await?.outcome?)
    }

    async fn search(
        &self,
        request: &SearchRequest,
        at: &ReadOptions,
    ) -> Result<SearchBody, ServiceError> {
        let after = request.after.as_deref().map(str::parse).transpose().map_err(Error::from)?;
        let at = ReadOptions { after: at.after.clone().or(after), ..at.clone() };
        let (reader, at) = self.reader::<ProfilesRead>(&at)?;
        Ok(reader.search(request.clone(), &at).await?.outcome?)
    }

    async fn facts(&self) -> Result<FactsBody, ServiceError> {
        let (reader, at) = self.reader::<FactsRead>(&ReadOptions::default())?;
        Ok(reader.facts(&at).await?.outcome?)
    }

    async fn merge_candidates(
        &self,
        query: &ReviewQuery,
    ) -> Result<MergeCandidatesBody, ServiceError> {
        let (reader, at) = self.reader::<FactsRead>(&query.at)?;
        Ok(reader.merge_candidates(query.page.as_deref(), query.limit, &at).await?.outcome?)
    }

    async fn hubs(&self, query: &ReviewQuery) -> Result<HubsBody, ServiceError> {
        let (reader, at) = self.reader::<FactsRead>(&query.at)?;
        Ok(reader.hubs(query.page.as_deref(), query.limit, &at).await?.outcome?)
    }

    async fn merges(&self, query: &ReviewQuery) -> Result<MergesBody, ServiceError> {
        let (reader, at) = self.reader::<FactsRead>(&query.at)?;
        Ok(reader.merges(query.page.as_deref(), query.limit, &at).await?.outcome?)
    }

    async fn changes(&self, query: &ChangesQuery) -> Result<ChangesBody, ServiceError> {
        let at = ReadOptions { purpose: query.purpose.clone(), ..ReadOptions::default() };
        let (reader, at) = self.reader::<ChangesRead>(&at)?;
        Ok(reader.changes(query, &at).await?.outcome?)
    }

    async fn create_webhook(
        &self,
        webhook: &NewWebhookBody,
    ) -> Result<WebhookSecretBody, ServiceError> {
        let request = cx::SubscriptionRequest { url: webhook.url.clone(), segments: Vec::new() };
        self.subscribe_webhook(&request).await
    }

    async fn export(&self, at: &ReadOptions) -> Result<NdjsonStream, ServiceError> {
        let (reader, at) = self.reader::<Export>(at)?;
        Ok(stream(reader.export(&at).await?.outcome?))
    }

    async fn export_subject(
        &self,
        key: &str,
        query: SubjectQuery,
    ) -> Result<NdjsonStream, ServiceError> {
        Ok(stream(self.with::<Export>()?.export_subject(profile_key(key)?, query).await?))
    }

    async fn evidence(&self) -> Result<NdjsonStream, ServiceError> {
        Ok(stream(self.with::<Export>()?.evidence().await?))
    }

    async fn audit(&self, query: &AuditQuery) -> Result<NdjsonStream, ServiceError> {
        let (reader, at) = self.reader::<AuditRead>(&query.at)?;
        Ok(stream(reader.audit(AuditFilters::try_from(query)?, &at).await?.outcome?))
    }

    async fn health(&self) -> Result<HealthBody, ServiceError> {
        Ok(self.node.health())
    }

    async fn cluster(&self) -> Result<ClusterBody, ServiceError> {
        Ok(self.administrator()?.cluster().await?)
    }

    async fn layout(&self) -> Result<LayoutsBody, ServiceError> {
        Ok(self.administrator()?.layout().await?)
    }

    async fn workers(&self) -> Result<WorkersBody, ServiceError> {
        Ok(self.administrator()?.workers().await?)
    }

    async fn admit_node(&self, node: &AdmitBody) -> Result<AdmissionBody, ServiceError> {
        Ok(self.administrator()?.admit_node(node.clone()).await?)
    }

    async fn add_learner(&self, node: u64) -> Result<(), ServiceError> {
        Ok(self.administrator()?.add_learner(NodeId(node)).await?)
    }

    async fn promote_node(&self, node: u64) -> Result<(), ServiceError> {
        Ok(self.administrator()?.promote_node(NodeId(node)).await?)
    }

    async fn remove_node(&self, node: u64) -> Result<(), ServiceError> {
        Ok(self.administrator()?.remove_node(NodeId(node)).await?)
    }

    async fn drain_node(&self, node: u64, draining: bool) -> Result<(), ServiceError> {
        Ok(self.administrator()?.drain_node(NodeId(node), draining).await?)
    }

    async fn transfer_leader(&self, group: &str, to: u64) -> Result<(), ServiceError> {
        Ok(self.administrator()?.transfer_leader(group, NodeId(to)).await?)
    }

    async fn compare_states(&self) -> Result<ComparisonsBody, ServiceError> {
        Ok(self.administrator()?.compare_states().await?)
    }

    async fn workspaces(&self) -> Result<WorkspacesBody, ServiceError> {
        Ok(self.administrator()?.workspaces().await?)
    }

    async fn set_quotas(&self, workspace: &str, quotas: &QuotasBody) -> Result<(), ServiceError> {
        Ok(self.administrator()?.set_quotas(workspace, quotas).await?)
    }
}

fn stream(chunks: Chunks) -> NdjsonStream {
    Box::pin(futures::stream::unfold(chunks, |mut chunks| async {
        let chunk = chunks.recv().await?;
        Some((chunk.map_err(ServiceError::from), chunks))
    }))
}
