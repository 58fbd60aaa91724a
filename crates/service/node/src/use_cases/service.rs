//! The use cases of a node for one caller, as a [`Service`].
//!
//! It only translates: the requests of the API into the arguments of a use case, and JSON into the
//! types of the API.

use std::sync::Arc;

use acquaint_access::Caller;
use acquaint_api::audit::AuditQuery;
use acquaint_api::changes::{
    ChangesBody, ChangesQuery, DeadLettersBody, NewWebhookBody, WebhookSecretBody, WebhooksBody,
};
use acquaint_api::cluster::{
    AdmissionBody, AdmitBody, ClusterBody, ComparisonsBody, LayoutsBody, QuotasBody, WorkersBody,
    WorkspacesBody,
};
use acquaint_api::erasure::{
    ErasureBody, ErasurePreviewBody, ErasureRequest, ErasuresBody, ErasuresQuery,
};
use acquaint_api::keys::{KeySecretBody, KeysBody, NewKeyBody, RotateKeyBody};
use acquaint_api::limits::BATCH_MESSAGES_MAX;
use acquaint_api::privacy::{PolicyBody, PolicyRequest};
use acquaint_api::profiles::{
    DoctorBody, EpochBody, ExplanationBody, FactBody, FactRequest, FactStatement, FactsBody,
    GraphBody, HealthBody, IdentifiersBody, LookupBody, LookupRequest, ProfileBody, ProfileQuery,
    RebuildBody, RebuildRequest, RulesBody, RulesRequest, RulesTextBody, StatedBody,
    StatementRequest, SubjectQuery, TimelinePage, TimelineQuery,
};
use acquaint_api::review::duplicates::{DuplicatesBody, DuplicatesQuery};
use acquaint_api::review::{HubsBody, MergeCandidatesBody, MergesBody, PreviewBody, ReviewQuery};
use acquaint_api::search::{SearchBody, SearchRequest};
use acquaint_api::story::{ConversationsPage, MattersPage, OrdersPage, StoryQuery};
use acquaint_api::tracking::{Message, Report, SourcesBody};
use acquaint_api::{ErrorCode, NdjsonStream, ReadOptions, Service, ServiceError, experience as cx};
use acquaint_error::Error;
use acquaint_ingest::IngestOptions;
use acquaint_query::{
    AuditFilters, LookupOptions, StoryPart, TimelineOptions, parsed, profile_key,
};
use acquaint_replica::ReadGuarantee;
use bytes::Bytes;

use super::scopes::{
    Admin, AuditRead, Erase, Export, FactsRead, FactsWrite, Ingest, KeysAdmin, ProfilesRead,
    ScopeMarker,
};
use super::{Authorized, Chunks, ClusterAccess};
use crate::{Node, NodeId};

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
        let reader = self.with()?.for_purpose(at.purpose.as_deref())?;
        Ok((reader, ReadGuarantee::try_from(at.clone())?))
    }

    fn administrator(&self) -> Result<ClusterAccess, Error> {
        self.with().map(ClusterAccess::from)
    }

    async fn story_page(
        &self,
        key: &str,
        part: StoryPart,
        query: &StoryQuery,
    ) -> Result<Bytes, Error> {
        let (reader, at) = self.reader::<ProfilesRead>(&query.at)?;
        reader.story_page(profile_key(key)?, part, query.clone(), &at).await?.outcome
    }
}

impl Service for NodeService {
    async fn ingest(&self, messages: &[&str]) -> Result<Report, ServiceError> {
        let sender = self.with::<Ingest>()?;
        if messages.len() > BATCH_MESSAGES_MAX {
            let message = format!(
                "batch of {} messages exceeds the limit of {BATCH_MESSAGES_MAX}",
                messages.len()
            );
            return Err(Error::refused(ErrorCode::TooLarge, message).into());
        }
        let messages: Vec<_> = messages.iter().map(|text| Message::from_text(text)).collect();
        Ok(sender.ingest(Box::new(messages.into_iter()), &IngestOptions::default()).await?)
    }

    async fn state(
        &self,
        key: &str,
        statement: &StatementRequest,
    ) -> Result<StatedBody, ServiceError> {
        Ok(self.with::<Ingest>()?.state(profile_key(key)?, statement).await?)
    }

    async fn sources(&self) -> Result<SourcesBody, ServiceError> {
        Ok(self.with::<FactsRead>()?.sources().await?)
    }

    async fn profile(&self, key: &str, query: &ProfileQuery) -> Result<ProfileBody, ServiceError> {
        let (reader, at) = self.reader::<ProfilesRead>(&query.at)?;
        let key = profile_key(key)?;
        let fields = (!query.fields.is_empty()).then_some(&query.fields);
        let fields = fields.map(|names| names.iter().map(String::as_str));
        let options = LookupOptions::new(fields, query.verbose, query.interactions)?;
        let json = reader.profile(&key, &options, &at).await?.outcome?;
        Ok(reader.parsed(json)?)
    }

    async fn profiles(&self, request: &LookupRequest) -> Result<LookupBody, ServiceError> {
        let reader = self.with::<ProfilesRead>()?;
        let reader = reader.for_purpose(request.purpose.as_deref()).map_err(Error::from)?;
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
        let (reader, at) = self.reader::<ProfilesRead>(&query.at)?;
        let key = profile_key(key)?;
        let options = TimelineOptions::try_from(query)?;
        Ok(reader.timeline(key, options, &at).await?.outcome?)
    }

    async fn orders(&self, key: &str, query: &StoryQuery) -> Result<OrdersPage, ServiceError> {
        Ok(parsed::body(&self.story_page(key, StoryPart::Orders, query).await?)?)
    }

    async fn matters(&self, key: &str, query: &StoryQuery) -> Result<MattersPage, ServiceError> {
        Ok(parsed::body(&self.story_page(key, StoryPart::Matters, query).await?)?)
    }

    async fn conversations(
        &self,
        key: &str,
        query: &StoryQuery,
    ) -> Result<ConversationsPage, ServiceError> {
        Ok(parsed::body(&self.story_page(key, StoryPart::Conversations, query).await?)?)
    }

    async fn identifiers(
        &self,
        key: &str,
        at: &ReadOptions,
    ) -> Result<IdentifiersBody, ServiceError> {
        let (reader, at) = self.reader::<ProfilesRead>(at)?;
        Ok(reader.identifiers(profile_key(key)?, &at).await?.outcome?)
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

    async fn state_fact(&self, fact: &FactRequest) -> Result<FactBody, ServiceError> {
        Ok(self.with::<FactsWrite>()?.state_fact(fact).await?)
    }

    async fn undo_fact(&self, id: &str) -> Result<(), ServiceError> {
        Ok(self.with::<FactsWrite>()?.undo_fact(id).await?)
    }

    async fn preview_fact(
        &self,
        statement: &FactStatement,
        at: &ReadOptions,
    ) -> Result<PreviewBody, ServiceError> {
        let (reader, at) = self.reader::<FactsRead>(at)?;
        Ok(reader.preview_fact(statement, &at).await?.outcome?)
    }

    async fn merge_candidates(
        &self,
        query: &ReviewQuery,
    ) -> Result<MergeCandidatesBody, ServiceError> {
        let (reader, at) = self.reader::<FactsRead>(&query.at)?;
        Ok(reader.merge_candidates(query.page.as_deref(), query.limit, &at).await?.outcome?)
    }

    async fn duplicates(
        &self,
        query: &DuplicatesQuery,
        at: &ReadOptions,
    ) -> Result<DuplicatesBody, ServiceError> {
        let (reader, at) = self.reader::<FactsRead>(at)?;
        Ok(reader.duplicates(query, &at).await?.outcome?)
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
        let (reader, at) = self.reader::<Export>(&at)?;
        Ok(reader.changes(query, &at).await?.outcome?)
    }

    async fn segments(&self, at: &ReadOptions) -> Result<cx::SegmentsBody, ServiceError> {
        let (reader, at) = self.reader::<ProfilesRead>(at)?;
        Ok(reader.segments(&at).await?.outcome?)
    }

    async fn segment(&self, name: &str, at: &ReadOptions) -> Result<cx::SegmentBody, ServiceError> {
        let (reader, at) = self.reader::<ProfilesRead>(at)?;
        Ok(reader.segment(name, &at).await?.outcome?)
    }

    async fn preview_segment(
        &self,
        request: &cx::SegmentRequest,
        at: &ReadOptions,
    ) -> Result<cx::MembersBody, ServiceError> {
        let (reader, at) = self.reader::<ProfilesRead>(at)?;
        Ok(reader.preview_segment(request, &at).await?.outcome?)
    }

    async fn members(
        &self,
        name: &str,
        query: &cx::MembersQuery,
        at: &ReadOptions,
    ) -> Result<cx::MembersBody, ServiceError> {
        let (reader, at) = self.reader::<ProfilesRead>(at)?;
        Ok(reader.members(name, query, &at).await?.outcome?)
    }

    async fn persona(&self, name: &str, at: &ReadOptions) -> Result<cx::PersonaBody, ServiceError> {
        let (reader, at) = self.reader::<ProfilesRead>(at)?;
        Ok(reader.persona(name, &at).await?.outcome?)
    }

    async fn explain_membership(
        &self,
        key: &str,
        name: &str,
        at: &ReadOptions,
    ) -> Result<cx::MembershipBody, ServiceError> {
        let (reader, at) = self.reader::<ProfilesRead>(at)?;
        Ok(reader.explain_membership(key, name, &at).await?.outcome?)
    }

    async fn transitions(
        &self,
        query: &cx::TransitionsQuery,
        at: &ReadOptions,
    ) -> Result<cx::TransitionsBody, ServiceError> {
        let (reader, at) = self.reader::<Export>(at)?;
        Ok(reader.transitions(query, &at).await?.outcome?)
    }

    async fn measures(
        &self,
        query: &cx::PopulationQuery,
        at: &ReadOptions,
    ) -> Result<cx::MeasuresBody, ServiceError> {
        let (reader, at) = self.reader::<ProfilesRead>(at)?;
        Ok(reader.measures(query, &at).await?.outcome?)
    }

    async fn measure(
        &self,
        name: &str,
        query: &cx::MeasureQuery,
        at: &ReadOptions,
    ) -> Result<cx::MeasureBody, ServiceError> {
        let (reader, at) = self.reader::<ProfilesRead>(at)?;
        Ok(reader.measure(name, query, &at).await?.outcome?)
    }

    async fn measure_customers(
        &self,
        name: &str,
        query: &cx::MeasureQuery,
        at: &ReadOptions,
    ) -> Result<cx::MembersBody, ServiceError> {
        let (reader, at) = self.reader::<ProfilesRead>(at)?;
        Ok(reader.measure_customers(name, query, &at).await?.outcome?)
    }

    async fn journey(
        &self,
        query: &cx::PopulationQuery,
        at: &ReadOptions,
    ) -> Result<cx::JourneyBody, ServiceError> {
        let (reader, at) = self.reader::<ProfilesRead>(at)?;
        Ok(reader.journey(query, &at).await?.outcome?)
    }

    async fn comments(
        &self,
        query: &cx::PopulationQuery,
        at: &ReadOptions,
    ) -> Result<cx::CommentsBody, ServiceError> {
        let (reader, at) = self.reader::<ProfilesRead>(at)?;
        Ok(reader.comments(query, &at).await?.outcome?)
    }

    async fn preview_erasure(
        &self,
        request: &ErasureRequest,
    ) -> Result<ErasurePreviewBody, ServiceError> {
        Ok(self.with::<Erase>()?.preview_erasure(request).await?)
    }

    async fn erase(&self, id: &str, request: &ErasureRequest) -> Result<ErasureBody, ServiceError> {
        Ok(self.with::<Erase>()?.erase(id, request).await?)
    }

    async fn erasure(&self, id: &str) -> Result<ErasureBody, ServiceError> {
        Ok(self.with::<Erase>()?.erasure(id).await?)
    }

    async fn erasures(&self, query: &ErasuresQuery) -> Result<ErasuresBody, ServiceError> {
        Ok(self.with::<Erase>()?.erasures(query).await?)
    }

    async fn lift_suppression(&self, id: &str) -> Result<ErasureBody, ServiceError> {
        Ok(self.with::<Erase>()?.lift_suppression(id).await?)
    }

    async fn put_segment(
        &self,
        name: &str,
        request: &cx::SegmentRequest,
    ) -> Result<cx::SegmentBody, ServiceError> {
        Ok(self.with::<Admin>()?.put_segment(name, request).await?)
    }

    async fn delete_segment(&self, name: &str) -> Result<(), ServiceError> {
        Ok(self.with::<Admin>()?.delete_segment(name).await?)
    }

    async fn experience(&self) -> Result<cx::ExperienceBody, ServiceError> {
        Ok(self.with::<ProfilesRead>()?.experience().await?)
    }

    async fn set_experience(
        &self,
        request: &serde_json::Value,
    ) -> Result<cx::ExperienceBody, ServiceError> {
        Ok(self.with::<Admin>()?.set_experience(request).await?)
    }

    async fn fit_forecast(
        &self,
        request: &cx::ForecastRequest,
    ) -> Result<cx::ForecastBody, ServiceError> {
        Ok(self.with::<Admin>()?.fit_forecast(request).await?)
    }

    async fn webhooks(&self) -> Result<WebhooksBody, ServiceError> {
        Ok(self.with::<Admin>()?.webhooks().await?)
    }

    async fn subscribe_webhook(
        &self,
        request: &cx::SubscriptionRequest,
    ) -> Result<WebhookSecretBody, ServiceError> {
        Ok(self.with::<Admin>()?.subscribe_webhook(request).await?)
    }

    async fn create_webhook(
        &self,
        webhook: &NewWebhookBody,
    ) -> Result<WebhookSecretBody, ServiceError> {
        let request = cx::SubscriptionRequest { url: webhook.url.clone(), segments: Vec::new() };
        self.subscribe_webhook(&request).await
    }

    async fn delete_webhook(&self, id: &str) -> Result<(), ServiceError> {
        Ok(self.with::<Admin>()?.delete_webhook(id).await?)
    }

    async fn dead_letters(&self, id: &str) -> Result<DeadLettersBody, ServiceError> {
        Ok(self.with::<Admin>()?.dead_letters(id).await?)
    }

    async fn rotate_webhook(
        &self,
        id: &str,
        rotation: &RotateKeyBody,
    ) -> Result<WebhookSecretBody, ServiceError> {
        Ok(self.with::<Admin>()?.rotate_webhook(id, rotation).await?)
    }

    async fn replay_webhook(&self, id: &str) -> Result<(), ServiceError> {
        Ok(self.with::<Admin>()?.replay_webhook(id).await?)
    }

    async fn doctor(&self) -> Result<DoctorBody, ServiceError> {
        Ok(self.with::<FactsRead>()?.doctor().await?)
    }

    async fn rules(&self) -> Result<RulesBody, ServiceError> {
        Ok(self.with::<FactsRead>()?.rules().await?)
    }

    async fn rules_text(&self, epoch: u32) -> Result<RulesTextBody, ServiceError> {
        Ok(self.with::<FactsRead>()?.rules_text(epoch).await?)
    }

    async fn build_rules(&self, request: &RulesRequest) -> Result<EpochBody, ServiceError> {
        Ok(self.with::<Admin>()?.build_rules(request).await?)
    }

    async fn switch_rules(&self, epoch: u32) -> Result<RulesBody, ServiceError> {
        Ok(self.with::<Admin>()?.switch_rules(epoch).await?)
    }

    async fn cancel_rules(&self, epoch: u32) -> Result<(), ServiceError> {
        Ok(self.with::<Admin>()?.cancel_rules(epoch).await?)
    }

    async fn rebuild_identity(
        &self,
        request: &RebuildRequest,
    ) -> Result<RebuildBody, ServiceError> {
        Ok(self.with::<Admin>()?.rebuild_identity(request).await?)
    }

    async fn keys(&self) -> Result<KeysBody, ServiceError> {
        Ok(self.with::<KeysAdmin>()?.keys().await?)
    }

    async fn create_key(&self, key: &NewKeyBody) -> Result<KeySecretBody, ServiceError> {
        Ok(self.with::<KeysAdmin>()?.create_key(key).await?)
    }

    async fn rotate_key(
        &self,
        id: &str,
        rotation: &RotateKeyBody,
    ) -> Result<KeySecretBody, ServiceError> {
        Ok(self.with::<KeysAdmin>()?.rotate_key(id, rotation).await?)
    }

    async fn revoke_key(&self, id: &str) -> Result<(), ServiceError> {
        Ok(self.with::<KeysAdmin>()?.revoke_key(id).await?)
    }

    async fn privacy_policy(&self) -> Result<PolicyBody, ServiceError> {
        Ok(self.with::<Admin>()?.privacy_policy().await?)
    }

    async fn set_privacy_policy(
        &self,
        request: &PolicyRequest,
    ) -> Result<PolicyBody, ServiceError> {
        Ok(self.with::<Admin>()?.set_privacy_policy(request).await?)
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
