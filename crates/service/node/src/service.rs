//! The use cases of a node for one caller, as a [`Service`].
//!
//! [`NodeService`] adds three steps to the methods of [`Node`]: it checks the scope of the caller,
//! validates the request, and waits for the read guarantees. The HTTP routes use the same
//! validation. They call [`Node`] directly, because a lookup there writes JSON without building a
//! [`ProfileBody`].

use std::sync::Arc;

use acquaint_access::{Action, Caller, Operation, Scope};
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
use tokio::sync::mpsc::Receiver;

use crate::derived_calls::derived_calls;
use crate::{Node, NodeId};

/// The use cases of a node for an authenticated caller.
#[derive(Clone)]
pub struct NodeService {
    node: Arc<Node>,
    caller: Caller,
}

impl NodeService {
    async fn story_page(
        &self,
        key: &str,
        part: StoryPart,
        query: &StoryQuery,
    ) -> Result<bytes::Bytes, ServiceError> {
        let caller = self.reader(Scope::ProfilesRead, query.at.purpose.as_deref())?;
        let key = profile_key(key)?;
        self.wait_for(&query.at).await?;
        Ok(self.node.query.story_page(&caller, key, part, query.clone()).await?)
    }

    /// Creates the service of a caller.
    pub fn new(node: Arc<Node>, caller: Caller) -> Self {
        Self { node, caller }
    }

    /// The caller, if it has the scope.
    fn caller(&self, scope: Scope) -> Result<&Caller, Error> {
        self.caller.require(scope)?;
        Ok(&self.caller)
    }

    /// Reads the state of the cluster.
    async fn inspect<T>(
        &self,
        action: Action,
        read: impl Future<Output = Result<T, Error>>,
    ) -> Result<T, ServiceError> {
        let caller = self.caller(Scope::ClusterAdmin)?;
        Ok(self.node.audit.audited_read(caller, action, read).await?)
    }

    /// Changes the cluster.
    async fn administer<T>(
        &self,
        operation: impl Into<Operation>,
        change: impl Future<Output = Result<T, Error>>,
    ) -> Result<T, ServiceError> {
        let caller = self.caller(Scope::ClusterAdmin)?;
        Ok(self.node.audit.audited_change(caller, operation, change).await?)
    }

    /// The caller of a read for this purpose, if it has the scope.
    fn reader(&self, scope: Scope, purpose: Option<&str>) -> Result<Caller, Error> {
        Ok(self.caller(scope)?.clone().for_purpose(purpose)?)
    }

    /// Waits until the node can give the guarantees of a read.
    async fn wait_for(&self, at: &ReadOptions) -> Result<(), Error> {
        self.node.local.ensure_fresh(&ReadGuarantee::try_from(at.clone())?).await.map(drop)
    }
}

impl Service for NodeService {
    async fn ingest(&self, messages: &[&str]) -> Result<Report, ServiceError> {
        let caller = self.caller(Scope::Ingest)?;
        if messages.len() > BATCH_MESSAGES_MAX {
            let message = format!(
                "batch of {} messages exceeds the limit of {BATCH_MESSAGES_MAX}",
                messages.len()
            );
            return Err(Error::refused(ErrorCode::TooLarge, message).into());
        }
        let messages: Vec<_> = messages.iter().map(|text| Message::from_text(text)).collect();
        Ok(self.node.ingest.ingest(caller, messages, &IngestOptions::default()).await?)
    }

    async fn state(
        &self,
        key: &str,
        statement: &StatementRequest,
    ) -> Result<StatedBody, ServiceError> {
        let caller = self.caller(Scope::Ingest)?;
        Ok(self.node.ingest.state(caller, profile_key(key)?, statement).await?)
    }

    async fn sources(&self) -> Result<SourcesBody, ServiceError> {
        Ok(self.node.query.list_sources(self.caller(Scope::FactsRead)?).await?)
    }

    async fn profile(&self, key: &str, query: &ProfileQuery) -> Result<ProfileBody, ServiceError> {
        let caller = self.reader(Scope::ProfilesRead, query.at.purpose.as_deref())?;
        let key = profile_key(key)?;
        let fields = (!query.fields.is_empty()).then_some(&query.fields);
        let fields = fields.map(|names| names.iter().map(String::as_str));
        let options = LookupOptions::new(fields, query.verbose, query.interactions)?;
        self.wait_for(&query.at).await?;
        let json = self.node.query.lookup(&caller, &key, &options).await?;
        Ok(parsed::body(&self.node.query.reduce_for_parsing(json)?)?)
    }

    async fn profiles(&self, request: &LookupRequest) -> Result<LookupBody, ServiceError> {
        let caller = self.reader(Scope::ProfilesRead, request.purpose.as_deref())?;
        let options = LookupOptions::of_many(request)?;
        let after = request.after.as_deref().map(str::parse).transpose();
        let after = after.map_err(Error::from)?;
        self.wait_for(&ReadOptions { after, ..ReadOptions::default() }).await?;
        let json = self.node.query.lookup_many(&caller, request.keys.clone(), options).await?;
        Ok(self.node.selected(&json, &self.node.selection(&caller, request))?)
    }

    async fn timeline(
        &self,
        key: &str,
        query: &TimelineQuery,
    ) -> Result<TimelinePage, ServiceError> {
        let caller = self.reader(Scope::ProfilesRead, query.at.purpose.as_deref())?;
        let key = profile_key(key)?;
        let options = TimelineOptions::try_from(query)?;
        self.wait_for(&query.at).await?;
        Ok(self.node.query.timeline(&caller, key, options).await?)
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
        let caller = self.reader(Scope::ProfilesRead, at.purpose.as_deref())?;
        let key = profile_key(key)?;
        self.wait_for(at).await?;
        Ok(self.node.query.identifiers(&caller, key).await?)
    }

    async fn graph(&self, key: &str, at: &ReadOptions) -> Result<GraphBody, ServiceError> {
        let caller = self.reader(Scope::ProfilesRead, at.purpose.as_deref())?;
        let key = profile_key(key)?;
        self.wait_for(at).await?;
        Ok(self.node.query.graph(&caller, key).await?)
    }

    async fn explain(
        &self,
        a: &str,
        b: &str,
        at: &ReadOptions,
    ) -> Result<ExplanationBody, ServiceError> {
        let caller = self.reader(Scope::ProfilesRead, at.purpose.as_deref())?;
        let (a, b) = (profile_key(a)?, profile_key(b)?);
        self.wait_for(at).await?;
        Ok(self.node.query.explain(&caller, a, b).await?)
    }

    async fn search(
        &self,
        request: &SearchRequest,
        at: &ReadOptions,
    ) -> Result<SearchBody, ServiceError> {
        let caller = self.reader(Scope::ProfilesRead, at.purpose.as_deref())?;
        let after = request.after.as_deref().map(str::parse).transpose().map_err(Error::from)?;
        let at = ReadOptions { after: at.after.clone().or(after), ..at.clone() };
        let at = ReadGuarantee::try_from(at)?;
        self.node.local.ensure_fresh(&at).await?;
        self.node.search.ensure_indexed(&at).await?;
        Ok(self.node.search.search(&caller, request.clone()).await?)
    }

    async fn facts(&self) -> Result<FactsBody, ServiceError> {
        Ok(self.node.query.list_facts(self.caller(Scope::FactsRead)?).await?)
    }

    async fn state_fact(&self, fact: &FactRequest) -> Result<FactBody, ServiceError> {
        Ok(self.node.put_fact(self.caller(Scope::FactsWrite)?, fact).await?)
    }

    async fn undo_fact(&self, id: &str) -> Result<(), ServiceError> {
        Ok(self.node.undo_fact(self.caller(Scope::FactsWrite)?, id).await?)
    }

    async fn preview_fact(
        &self,
        statement: &FactStatement,
        at: &ReadOptions,
    ) -> Result<PreviewBody, ServiceError> {
        let caller = self.reader(Scope::FactsRead, at.purpose.as_deref())?;
        self.wait_for(at).await?;
        Ok(self.node.preview_fact(&caller, statement).await?)
    }

    async fn merge_candidates(
        &self,
        query: &ReviewQuery,
    ) -> Result<MergeCandidatesBody, ServiceError> {
        let caller = self.reader(Scope::FactsRead, query.at.purpose.as_deref())?;
        self.wait_for(&query.at).await?;
        Ok(self.node.query.list_candidates(&caller, query.page.as_deref(), query.limit).await?)
    }

    async fn duplicates(
        &self,
        query: &DuplicatesQuery,
        at: &ReadOptions,
    ) -> Result<DuplicatesBody, ServiceError> {
        let caller = self.reader(Scope::FactsRead, at.purpose.as_deref())?;
        self.wait_for(at).await?;
        Ok(self.node.duplicates.duplicates(&caller, query, &at.clone().try_into()?).await?)
    }

    async fn hubs(&self, query: &ReviewQuery) -> Result<HubsBody, ServiceError> {
        let caller = self.reader(Scope::FactsRead, query.at.purpose.as_deref())?;
        self.wait_for(&query.at).await?;
        Ok(self.node.query.list_hubs(&caller, query.page.as_deref(), query.limit).await?)
    }

    async fn merges(&self, query: &ReviewQuery) -> Result<MergesBody, ServiceError> {
        let caller = self.reader(Scope::FactsRead, query.at.purpose.as_deref())?;
        self.wait_for(&query.at).await?;
        Ok(self.node.query.list_merges(&caller, query.page.as_deref(), query.limit).await?)
    }

    async fn changes(&self, query: &ChangesQuery) -> Result<ChangesBody, ServiceError> {
        let caller = self.reader(Scope::Export, query.purpose.as_deref())?;
        Ok(self.node.query.changes(&caller, query).await?)
    }

    async fn webhooks(&self) -> Result<WebhooksBody, ServiceError> {
        Ok(self.node.webhooks.list_webhooks(self.caller(Scope::Admin)?).await?)
    }

    derived_calls!();

    async fn subscribe_webhook(
        &self,
        request: &cx::SubscriptionRequest,
    ) -> Result<WebhookSecretBody, ServiceError> {
        Ok(self.node.webhooks.subscribe_webhook(self.caller(Scope::Admin)?, request).await?)
    }

    async fn create_webhook(
        &self,
        webhook: &NewWebhookBody,
    ) -> Result<WebhookSecretBody, ServiceError> {
        Ok(self.node.webhooks.create_webhook(self.caller(Scope::Admin)?, webhook).await?)
    }

    async fn delete_webhook(&self, id: &str) -> Result<(), ServiceError> {
        Ok(self.node.webhooks.delete_webhook(self.caller(Scope::Admin)?, id).await?)
    }

    async fn dead_letters(&self, id: &str) -> Result<DeadLettersBody, ServiceError> {
        Ok(self.node.webhooks.dead_letters(self.caller(Scope::Admin)?, id).await?)
    }

    async fn rotate_webhook(
        &self,
        id: &str,
        rotation: &RotateKeyBody,
    ) -> Result<WebhookSecretBody, ServiceError> {
        Ok(self.node.webhooks.rotate_webhook(self.caller(Scope::Admin)?, id, rotation).await?)
    }

    async fn replay_webhook(&self, id: &str) -> Result<(), ServiceError> {
        Ok(self.node.webhooks.replay_webhook(self.caller(Scope::Admin)?, id).await?)
    }

    async fn doctor(&self) -> Result<DoctorBody, ServiceError> {
        Ok(self.node.query.examine_identity(self.caller(Scope::FactsRead)?).await?)
    }

    async fn rules(&self) -> Result<RulesBody, ServiceError> {
        Ok(self.node.rules(self.caller(Scope::FactsRead)?).await?)
    }

    async fn rules_text(&self, epoch: u32) -> Result<RulesTextBody, ServiceError> {
        Ok(self.node.rules_text(self.caller(Scope::FactsRead)?, epoch).await?)
    }

    async fn build_rules(&self, request: &RulesRequest) -> Result<EpochBody, ServiceError> {
        Ok(self.node.build_rules(self.caller(Scope::Admin)?, request).await?)
    }

    async fn switch_rules(&self, epoch: u32) -> Result<RulesBody, ServiceError> {
        let caller = self.caller(Scope::Admin)?;
        self.node.switch_rules(caller, epoch).await?;
        Ok(self.node.rules(caller).await?)
    }

    async fn cancel_rules(&self, epoch: u32) -> Result<(), ServiceError> {
        Ok(self.node.cancel_rules(self.caller(Scope::Admin)?, epoch).await?)
    }

    async fn rebuild_identity(
        &self,
        request: &RebuildRequest,
    ) -> Result<RebuildBody, ServiceError> {
        Ok(self.node.rebuild_identity(self.caller(Scope::Admin)?, request).await?)
    }

    async fn keys(&self) -> Result<KeysBody, ServiceError> {
        Ok(self.node.list_keys(self.caller(Scope::KeysAdmin)?).await?)
    }

    async fn create_key(&self, key: &NewKeyBody) -> Result<KeySecretBody, ServiceError> {
        Ok(self.node.create_key(self.caller(Scope::KeysAdmin)?, key).await?)
    }

    async fn rotate_key(
        &self,
        id: &str,
        rotation: &RotateKeyBody,
    ) -> Result<KeySecretBody, ServiceError> {
        Ok(self.node.rotate_key(self.caller(Scope::KeysAdmin)?, id, rotation).await?)
    }

    async fn revoke_key(&self, id: &str) -> Result<(), ServiceError> {
        Ok(self.node.revoke_key(self.caller(Scope::KeysAdmin)?, id).await?)
    }

    async fn privacy_policy(&self) -> Result<PolicyBody, ServiceError> {
        Ok(self.node.privacy_policy(self.caller(Scope::Admin)?).await?)
    }

    async fn set_privacy_policy(
        &self,
        request: &PolicyRequest,
    ) -> Result<PolicyBody, ServiceError> {
        Ok(self.node.set_privacy_policy(self.caller(Scope::Admin)?, request).await?)
    }

    async fn export(&self, at: &ReadOptions) -> Result<NdjsonStream, ServiceError> {
        let caller = self.reader(Scope::Export, at.purpose.as_deref())?;
        self.wait_for(at).await?;
        Ok(stream(self.node.query.export(&caller).await?))
    }

    async fn export_subject(
        &self,
        key: &str,
        query: SubjectQuery,
    ) -> Result<NdjsonStream, ServiceError> {
        let caller = self.caller(Scope::Export)?;
        Ok(stream(self.node.query.export_subject(caller, profile_key(key)?, query).await?))
    }

    async fn evidence(&self) -> Result<NdjsonStream, ServiceError> {
        Ok(stream(self.node.query.evidence(self.caller(Scope::Export)?).await?))
    }

    async fn audit(&self, query: &AuditQuery) -> Result<NdjsonStream, ServiceError> {
        let caller = self.caller(Scope::AuditRead)?;
        let filters = AuditFilters::try_from(query)?;
        self.wait_for(&query.at).await?;
        Ok(stream(self.node.query.audit_log(caller, filters).await?))
    }

    async fn health(&self) -> Result<HealthBody, ServiceError> {
        Ok(self.node.health())
    }

    async fn cluster(&self) -> Result<ClusterBody, ServiceError> {
        self.inspect(Action::ReadCluster, self.node.cluster()).await
    }

    async fn layout(&self) -> Result<LayoutsBody, ServiceError> {
        self.inspect(Action::ReadCluster, self.node.layout()).await
    }

    async fn workers(&self) -> Result<WorkersBody, ServiceError> {
        self.inspect(Action::ListWorkers, async { Ok(self.node.workers()) }).await
    }

    async fn admit_node(&self, node: &AdmitBody) -> Result<AdmissionBody, ServiceError> {
        let operation = Action::AdmitNode.on(&node.peer_address);
        self.administer(operation, self.node.admit_node(node.clone())).await
    }

    async fn add_learner(&self, node: u64) -> Result<(), ServiceError> {
        let operation = Action::AddLearner.on(&node.to_string());
        self.administer(operation, self.node.add_learner(NodeId(node))).await
    }

    async fn promote_node(&self, node: u64) -> Result<(), ServiceError> {
        let operation = Action::PromoteNode.on(&node.to_string());
        self.administer(operation, self.node.promote_node(NodeId(node))).await
    }

    async fn remove_node(&self, node: u64) -> Result<(), ServiceError> {
        let operation = Action::RemoveNode.on(&node.to_string());
        self.administer(operation, self.node.remove_node(NodeId(node))).await
    }

    async fn drain_node(&self, node: u64, draining: bool) -> Result<(), ServiceError> {
        let operation = Action::DrainNode.on(&node.to_string());
        self.administer(operation, self.node.drain_node(NodeId(node), draining)).await
    }

    async fn transfer_leader(&self, group: &str, to: u64) -> Result<(), ServiceError> {
        let operation = Action::TransferLeader.on(group);
        self.administer(operation, self.node.transfer_leader(group, NodeId(to))).await
    }

    async fn compare_states(&self) -> Result<ComparisonsBody, ServiceError> {
        self.administer(Action::CompareStates, self.node.compare_states()).await
    }

    async fn workspaces(&self) -> Result<WorkspacesBody, ServiceError> {
        self.inspect(Action::ListWorkspaces, async { self.node.list_workspaces() }).await
    }

    async fn set_quotas(&self, workspace: &str, quotas: &QuotasBody) -> Result<(), ServiceError> {
        let operation = Action::SetQuotas.on(workspace);
        self.administer(operation, self.node.set_quotas(workspace, quotas)).await
    }
}

fn stream(chunks: Receiver<Result<Bytes, Error>>) -> NdjsonStream {
    Box::pin(futures::stream::unfold(chunks, |mut chunks| async {
        let chunk = chunks.recv().await?;
        Some((chunk.map_err(ServiceError::from), chunks))
    }))
}
