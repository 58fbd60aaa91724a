//! The trait `Service` over HTTP.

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
use acquaint_api::experience::{
    CatalogBody, CommentsBody, ComputedTraitBody, ComputedTraitRequest, ComputedTraitsBody,
    ExperienceBody, ForecastBody, ForecastRequest, JourneyBody, MeasureBody, MeasureQuery,
    MeasuresBody, MembersBody, MembersQuery, MembershipBody, OptOutsBody, OptOutsQuery,
    PersonaBody, PopulationQuery, QueuesBody, QueuesQuery, RankingBody, SegmentBody,
    SegmentRequest, SegmentsBody, SubscriptionRequest, TransitionsBody, TransitionsQuery,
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
use acquaint_api::{DoctorReport, NdjsonStream, ReadOptions, Service, ServiceError};
use futures::TryStreamExt;
use reqwest::Response;

use crate::Client;
use crate::error::broken_stream;

/// Implements [`Service`]: the listed methods call those of [`Client`] with the same name.
macro_rules! service {
    ($(fn $name:ident($($argument:ident: $type:ty),*) -> $body:ty;)*) => {
        impl Service for Client {
            $(async fn $name(&self, $($argument: $type),*) -> Result<$body, ServiceError> {
                Ok(Client::$name(self, $($argument),*).await?)
            })*

            fn is_for_one_customer(&self) -> bool {
                self.has_customer_token()
            }

            async fn ingest(&self, messages: &[&str]) -> Result<Report, ServiceError> {
                Ok(self.send(messages.iter().copied()).await?)
            }

            async fn ingest_in_run(
                &self,
                run: ImportRun,
                messages: &[&str],
            ) -> Result<ImportReport, ServiceError> {
                Ok(self.send_in_run(run, messages.iter().copied()).await?)
            }

            async fn export(&self, at: &ReadOptions) -> Result<NdjsonStream, ServiceError> {
                Ok(stream(Client::export(self, at).await?))
            }

            async fn export_subject(
                &self,
                key: &str,
                query: SubjectQuery,
            ) -> Result<NdjsonStream, ServiceError> {
                Ok(stream(Client::export_subject(self, key, query).await?))
            }

            async fn evidence(&self) -> Result<NdjsonStream, ServiceError> {
                Ok(stream(Client::evidence(self).await?))
            }

            async fn audit(&self, query: &AuditQuery) -> Result<NdjsonStream, ServiceError> {
                Ok(stream(Client::audit(self, query).await?))
            }

            async fn health(&self) -> Result<HealthBody, ServiceError> {
                Ok(self.ready().await?)
            }
        }
    };
}

service! {
    fn state(key: &str, statement: &StatementRequest) -> StatedBody;
    fn consent_purposes(query: &ConsentPurposesQuery) -> ConsentPurposesBody;
    fn sources() -> SourcesBody;
    fn profile(key: &str, query: &ProfileQuery) -> ProfileBody;
    fn profile_with_claimants(key: &str, query: &ProfileQuery) -> acquaint_api::profiles::ClaimedProfileBody;
    fn profiles(request: &LookupRequest) -> LookupBody;
    fn timeline(key: &str, query: &TimelineQuery) -> TimelinePage;
    fn recall(key: &str, query: &RecallQuery) -> TimelinePage;
    fn trait_history(key: &str, name: &str, query: &TraitHistoryQuery) -> TraitHistoryBody;
    fn profile_as_of(key: &str, time: &str, query: &ProfileQuery) -> ProfileBody;
    fn orders(key: &str, query: &StoryQuery) -> OrdersPage;
    fn matters(key: &str, query: &StoryQuery) -> MattersPage;
    fn conversations(key: &str, query: &StoryQuery) -> ConversationsPage;
    fn tallied_timeline(key: &str, query: &RecallQuery) -> Tallied<TimelinePage>;
    fn tallied_orders(key: &str, query: &StoryQuery, period: &Period) -> Tallied<OrdersPage>;
    fn tallied_matters(key: &str, query: &StoryQuery, period: &Period) -> Tallied<MattersPage>;
    fn tallied_conversations(key: &str, query: &StoryQuery, period: &Period)
        -> Tallied<ConversationsPage>;
    fn accounts(query: &AccountsQuery, at: &ReadOptions) -> AccountsBody;
    fn account(id: &str, query: &AccountQuery, at: &ReadOptions) -> AccountBody;
    fn identifiers(key: &str, at: &ReadOptions) -> IdentifiersBody;
    fn graph(key: &str, at: &ReadOptions) -> GraphBody;
    fn explain(a: &str, b: &str, at: &ReadOptions) -> ExplanationBody;
    fn search(request: &SearchRequest, at: &ReadOptions) -> SearchBody;
    fn facts() -> FactsBody;
    fn state_fact(fact: &FactRequest) -> FactBody;
    fn undo_fact(id: &str) -> ();
    fn preview_fact(statement: &FactStatement, at: &ReadOptions) -> PreviewBody;
    fn fact_effect(statement: &FactStatement, at: &ReadOptions) -> FactEffectBody;
    fn merge_candidates(query: &ReviewQuery) -> MergeCandidatesBody;
    fn duplicates(query: &DuplicatesQuery, at: &ReadOptions) -> DuplicatesBody;
    fn hubs(query: &ReviewQuery) -> HubsBody;
    fn merges(query: &ReviewQuery) -> MergesBody;
    fn changes(query: &ChangesQuery) -> ChangesBody;
    fn webhooks() -> WebhooksBody;
    fn create_webhook(webhook: &NewWebhookBody) -> WebhookSecretBody;
    fn delete_webhook(id: &str) -> ();
    fn dead_letters(id: &str) -> DeadLettersBody;
    fn rotate_webhook(id: &str, rotation: &RotateKeyBody) -> WebhookSecretBody;
    fn webhook_deliveries(id: &str) -> DeliveriesBody;
    fn test_webhook(id: &str) -> DeliveryBody;
    fn replay_webhook(id: &str) -> ();
    fn computed_traits(at: &ReadOptions) -> ComputedTraitsBody;
    fn computed_trait(name: &str, at: &ReadOptions) -> ComputedTraitBody;
    fn put_computed_trait(name: &str, request: &ComputedTraitRequest) -> ComputedTraitBody;
    fn put_checked_computed_trait(name: &str, request: &ComputedTraitRequest)
        -> acquaint_api::experience::CheckedComputedTrait;
    fn delete_computed_trait(name: &str) -> ();
    fn segments(at: &ReadOptions) -> SegmentsBody;
    fn segment(name: &str, at: &ReadOptions) -> SegmentBody;
    fn put_segment(name: &str, request: &SegmentRequest) -> SegmentBody;
    fn delete_segment(name: &str) -> ();
    fn preview_segment(request: &SegmentRequest, at: &ReadOptions) -> MembersBody;
    fn members(name: &str, query: &MembersQuery, at: &ReadOptions) -> MembersBody;
    fn catalog(at: &ReadOptions) -> CatalogBody;
    fn persona(name: &str, at: &ReadOptions) -> PersonaBody;
    fn explain_membership(key: &str, name: &str, at: &ReadOptions) -> MembershipBody;
    fn transitions(query: &TransitionsQuery, at: &ReadOptions) -> TransitionsBody;
    fn subscribe_webhook(request: &SubscriptionRequest) -> WebhookSecretBody;
    fn measures(query: &PopulationQuery, at: &ReadOptions) -> MeasuresBody;
    fn measure(name: &str, query: &MeasureQuery, at: &ReadOptions) -> MeasureBody;
    fn measure_customers(name: &str, query: &MeasureQuery, at: &ReadOptions) -> MembersBody;
    fn measure_ranking(name: &str, order: &str, query: &MeasureQuery, at: &ReadOptions)
        -> RankingBody;
    fn journey(query: &PopulationQuery, at: &ReadOptions) -> JourneyBody;
    fn queues(query: &QueuesQuery, at: &ReadOptions) -> QueuesBody;
    fn opt_outs(query: &OptOutsQuery, at: &ReadOptions) -> OptOutsBody;
    fn comments(query: &PopulationQuery, at: &ReadOptions) -> CommentsBody;
    fn experience() -> ExperienceBody;
    fn set_experience(request: &serde_json::Value) -> ExperienceBody;
    fn fit_forecast(request: &ForecastRequest) -> ForecastBody;
    fn doctor() -> DoctorBody;
    fn doctor_report() -> DoctorReport;
    fn sources_report() -> SourcesReport;
    fn rules() -> RulesBody;
    fn rules_text(epoch: u32) -> RulesTextBody;
    fn build_rules(request: &RulesRequest) -> EpochBody;
    fn switch_rules(epoch: u32) -> RulesBody;
    fn cancel_rules(epoch: u32) -> ();
    fn rebuild_identity(request: &RebuildRequest) -> RebuildBody;
    fn keys() -> KeysBody;
    fn create_key(key: &NewKeyBody) -> KeySecretBody;
    fn rotate_key(id: &str, rotation: &RotateKeyBody) -> KeySecretBody;
    fn revoke_key(id: &str) -> ();
    fn privacy_policy() -> PolicyBody;
    fn set_privacy_policy(request: &PolicyRequest) -> PolicyBody;
    fn preview_erasure(request: &ErasureRequest) -> ErasurePreviewBody;
    fn erase(id: &str, request: &ErasureRequest) -> ErasureBody;
    fn erasure(id: &str) -> ErasureBody;
    fn erasures(query: &ErasuresQuery) -> ErasuresBody;
    fn lift_suppression(id: &str) -> ErasureBody;
    fn dismiss_claimants(id: &str) -> ErasureBody;
    fn undo_import(run: ImportRun, step: &ImportUndoRequest) -> ImportUndoBody;
    fn kept_refusals(run: ImportRun, query: &KeptRefusalsQuery) -> KeptRefusalsBody;
    fn import_runs(query: &ImportsQuery) -> ImportRunsBody;
    fn import_snapshot(name: &str, query: &ImportsQuery) -> SnapshotBody;
    fn cluster() -> ClusterBody;
    fn layout() -> LayoutsBody;
    fn workers() -> WorkersBody;
    fn admit_node(node: &AdmitBody) -> AdmissionBody;
    fn add_learner(node: u64) -> ();
    fn promote_node(node: u64) -> ();
    fn remove_node(node: u64) -> ();
    fn drain_node(node: u64, draining: bool) -> ();
    fn transfer_leader(group: &str, to: u64) -> ();
    fn compare_states() -> ComparisonsBody;
    fn workspaces() -> WorkspacesBody;
    fn set_quotas(workspace: &str, quotas: &QuotasBody) -> ();
}

fn stream(response: Response) -> NdjsonStream {
    Box::pin(response.bytes_stream().map_err(broken_stream))
}
