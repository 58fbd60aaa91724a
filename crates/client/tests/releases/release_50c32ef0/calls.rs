//! A call of every function of the client.

use std::time::Duration;

use acquaint_api::accounts::{AccountBody, AccountQuery, AccountsBody, AccountsQuery};
use acquaint_api::audit::AuditQuery;
use acquaint_api::changes::{
    ChangesBody, ChangesQuery, DeadLettersBody, DeliveriesBody, DeliveryBody, NewWebhookBody,
    WebhookSecretBody, WebhooksBody,
};
use acquaint_api::cluster::{
    AdmissionBody, AdmitBody, ApplyLayoutBody, BackupBody, ClusterBody, ComparisonsBody,
    LayoutBody, LayoutsBody, PlanLayoutBody, ProcessBody, QuotasBody, ReloadBody, WorkersBody,
    WorkspacesBody,
};
use acquaint_api::erasure::{
    ErasureBody, ErasurePreviewBody, ErasureRequest, ErasuresBody, ErasuresQuery,
};
use acquaint_api::experience::{
    AnnotationHistoryRequest, AnnotationPreviewBody, AnnotationStatusBody, CatalogBody,
    CommentsBody, ComputedTraitBody, ComputedTraitRequest, ComputedTraitsBody, ExperienceBody,
    ForecastBody, ForecastRequest, JourneyBody, MeasureBody, MeasureQuery, MeasuresBody,
    MembersBody, MembersQuery, MembershipBody, PersonaBody, PopulationQuery, QueuesBody,
    QueuesQuery, RankingBody, SegmentBody, SegmentRequest, SegmentsBody, SubscriptionRequest,
    TransitionsBody, TransitionsQuery,
};
use acquaint_api::imports::{
    ImportReport, ImportRun, ImportUndoBody, ImportUndoRequest, KeptRefusalsBody, KeptRefusalsQuery,
};
use acquaint_api::keys::{KeySecretBody, KeysBody, NewKeyBody, RotateKeyBody};
use acquaint_api::privacy::{PolicyBody, PolicyRequest};
use acquaint_api::profiles::{
    DoctorBody, EpochBody, ExplanationBody, FactBody, FactRequest, FactStatement, FactsBody,
    GraphBody, HealthBody, IdentifiersBody, LookupBody, LookupRequest, ProfileBody,
    ProfileChangesBody, RebuildBody, RebuildRequest, RecallQuery, RulesBody, RulesRequest,
    RulesTextBody, StatedBody, StatementRequest, SubjectQuery, TimelinePage, TraitHistoryBody,
    TraitHistoryQuery,
};
use acquaint_api::retention::{RetentionBody, RetentionPolicy, RetentionPreviewBody};
use acquaint_api::review::duplicates::{
    BulkMergeBody, BulkMergeRequest, BulkMergeStep, DuplicatesBody, DuplicatesQuery, MatchRequest,
    MatchesBody, MergeRunBody, MergeRunsBody,
};
use acquaint_api::review::{HubsBody, MergeCandidatesBody, MergesBody, PreviewBody, ReviewQuery};
use acquaint_api::scrub::ScrubBody;
use acquaint_api::search::{SearchBody, SearchRequest};
use acquaint_api::story::{ConversationsPage, MattersPage, OrdersPage, StoryQuery};
use acquaint_api::tracking::{Report, SourcesBody};
use acquaint_api::{ErrorCode, ExportedFact, ProfileQuery, ReadOptions, Successors, TimelineQuery};
use acquaint_client::{Client, ClientCertificates, ClientError};
use reqwest::Response;
use serde_json::Value;

use super::any;

/// Calls each method with arguments of these types, and expects this answer.
macro_rules! calls {
    ($($name:ident($($type:ty),*) -> $body:ty;)*) => {$(
        async fn $name(client: &Client) -> Result<$body, ClientError> {
            client.$name($(any::<$type>()),*).await
        }
    )*};
}

fn connect(address: &str, certificates: &ClientCertificates) -> Result<Client, ClientError> {
    let client = Client::with_certificates(Client::new(address)?.address(), certificates)?;
    Ok(client
        .with_token(Some(String::new()))
        .with_write_key(Some(String::new()))
        .with_reason(Some("ticket 7")))
}

fn details(
    error: &ClientError,
) -> (bool, Option<Duration>, Option<ErrorCode>, Option<&Successors>) {
    (error.is_retryable(), error.retry_after(), error.code(), error.successors())
}

async fn send(client: &Client, line: &str) -> Result<(Report, ImportReport), ClientError> {
    Ok((client.send([line]).await?, client.send_in_run(ImportRun::random(), [line]).await?))
}

calls! {
    account(&str, &AccountQuery, &ReadOptions) -> AccountBody;
    accounts(&AccountsQuery, &ReadOptions) -> AccountsBody;
    add_learner(u64) -> ();
    add_read_replica(u64) -> ();
    admit_node(&AdmitBody) -> AdmissionBody;
    annotate_history(&AnnotationHistoryRequest) -> AnnotationStatusBody;
    annotation() -> AnnotationStatusBody;
    apply_layout(&ApplyLayoutBody) -> ();
    audit(&AuditQuery) -> Response;
    backup() -> BackupBody;
    begin_scrub() -> ScrubBody;
    build_rules(&RulesRequest) -> EpochBody;
    cancel_annotation_history() -> AnnotationStatusBody;
    cancel_rules(u32) -> ();
    catalog(&ReadOptions) -> CatalogBody;
    changes(&ChangesQuery) -> ChangesBody;
    cluster() -> ClusterBody;
    comments(&PopulationQuery, &ReadOptions) -> CommentsBody;
    compare_states() -> ComparisonsBody;
    computed_trait(&str, &ReadOptions) -> ComputedTraitBody;
    computed_traits(&ReadOptions) -> ComputedTraitsBody;
    conversations(&str, &StoryQuery) -> ConversationsPage;
    create_backup() -> BackupBody;
    create_key(&NewKeyBody) -> KeySecretBody;
    create_webhook(&NewWebhookBody) -> WebhookSecretBody;
    dead_letters(&str) -> DeadLettersBody;
    delete_computed_trait(&str) -> ();
    delete_segment(&str) -> ();
    delete_webhook(&str) -> ();
    doctor() -> DoctorBody;
    drain_node(u64, bool) -> ();
    duplicates(&DuplicatesQuery, &ReadOptions) -> DuplicatesBody;
    erase(&str, &ErasureRequest) -> ErasureBody;
    erasure(&str) -> ErasureBody;
    erasures(&ErasuresQuery) -> ErasuresBody;
    evidence() -> Response;
    experience() -> ExperienceBody;
    explain(&str, &str, &ReadOptions) -> ExplanationBody;
    explain_membership(&str, &str, &ReadOptions) -> MembershipBody;
    export(&ReadOptions) -> Response;
    export_subject(&str, SubjectQuery) -> Response;
    facts() -> FactsBody;
    fit_forecast(&ForecastRequest) -> ForecastBody;
    forget_backup() -> BackupBody;
    form_cluster() -> ();
    graph(&str, &ReadOptions) -> GraphBody;
    hubs(&ReviewQuery) -> HubsBody;
    identifiers(&str, &ReadOptions) -> IdentifiersBody;
    join_cluster(&AdmissionBody) -> ();
    journey(&PopulationQuery, &ReadOptions) -> JourneyBody;
    kept_refusals(ImportRun, &KeptRefusalsQuery) -> KeptRefusalsBody;
    keys() -> KeysBody;
    layout() -> LayoutsBody;
    lift_suppression(&str) -> ErasureBody;
    match_person(&MatchRequest, &ReadOptions) -> MatchesBody;
    matters(&str, &StoryQuery) -> MattersPage;
    measure(&str, &MeasureQuery, &ReadOptions) -> MeasureBody;
    measure_customers(&str, &MeasureQuery, &ReadOptions) -> MembersBody;
    measure_ranking(&str, &str, &MeasureQuery, &ReadOptions) -> RankingBody;
    measures(&PopulationQuery, &ReadOptions) -> MeasuresBody;
    members(&str, &MembersQuery, &ReadOptions) -> MembersBody;
    members_csv(&str, &ReadOptions) -> Response;
    merge_candidates(&ReviewQuery) -> MergeCandidatesBody;
    merge_duplicates(&BulkMergeRequest) -> BulkMergeBody;
    merge_duplicates_accepting(&BulkMergeStep) -> BulkMergeBody;
    merge_runs(&ReadOptions) -> MergeRunsBody;
    merges(&ReviewQuery) -> MergesBody;
    metrics() -> String;
    orders(&str, &StoryQuery) -> OrdersPage;
    persona(&str, &ReadOptions) -> PersonaBody;
    picture(&str, &ReadOptions) -> String;
    plan_layout(&PlanLayoutBody) -> LayoutBody;
    preview_annotation_history(&AnnotationHistoryRequest) -> AnnotationPreviewBody;
    preview_duplicates(&BulkMergeRequest) -> BulkMergeBody;
    preview_duplicates_accepting(&BulkMergeStep) -> BulkMergeBody;
    preview_erasure(&ErasureRequest) -> ErasurePreviewBody;
    preview_fact(&FactStatement, &ReadOptions) -> PreviewBody;
    preview_retention(&RetentionPolicy) -> RetentionPreviewBody;
    preview_segment(&SegmentRequest, &ReadOptions) -> MembersBody;
    privacy_policy() -> PolicyBody;
    process() -> ProcessBody;
    profile(&str, &ProfileQuery) -> ProfileBody;
    profile_as_of(&str, &str, &ProfileQuery) -> ProfileBody;
    profile_changes(Option<&str>, Option<usize>) -> ProfileChangesBody;
    profiles(&LookupRequest) -> LookupBody;
    promote_node(u64) -> ();
    put_computed_trait(&str, &ComputedTraitRequest) -> ComputedTraitBody;
    put_segment(&str, &SegmentRequest) -> SegmentBody;
    queues(&QueuesQuery, &ReadOptions) -> QueuesBody;
    ready() -> HealthBody;
    rebuild_identity(&RebuildRequest) -> RebuildBody;
    recall(&str, &RecallQuery) -> TimelinePage;
    reload() -> ReloadBody;
    remove_node(u64) -> ();
    replay_webhook(&str) -> ();
    restore_exported_fact(&ExportedFact) -> ExportedFact;
    restore_fact(&FactBody) -> FactBody;
    retention() -> RetentionBody;
    revoke_key(&str) -> ();
    rotate_key(&str, &RotateKeyBody) -> KeySecretBody;
    rotate_webhook(&str, &RotateKeyBody) -> WebhookSecretBody;
    rules() -> RulesBody;
    rules_text(u32) -> RulesTextBody;
    scrub() -> ScrubBody;
    search(&SearchRequest, &ReadOptions) -> SearchBody;
    segment(&str, &ReadOptions) -> SegmentBody;
    segments(&ReadOptions) -> SegmentsBody;
    set_experience(&Value) -> ExperienceBody;
    set_privacy_policy(&PolicyRequest) -> PolicyBody;
    set_quotas(&str, &QuotasBody) -> ();
    set_retention(&RetentionPolicy) -> RetentionBody;
    sources() -> SourcesBody;
    state(&str, &StatementRequest) -> StatedBody;
    state_fact(&FactRequest) -> FactBody;
    subscribe_webhook(&SubscriptionRequest) -> WebhookSecretBody;
    switch_rules(u32) -> RulesBody;
    test_webhook(&str) -> DeliveryBody;
    timeline(&str, &TimelineQuery) -> TimelinePage;
    trait_history(&str, &str, &TraitHistoryQuery) -> TraitHistoryBody;
    transfer_leader(&str, u64) -> ();
    transitions(&TransitionsQuery, &ReadOptions) -> TransitionsBody;
    undo_fact(&str) -> ();
    undo_import(ImportRun, &ImportUndoRequest) -> ImportUndoBody;
    undo_merge_run(&str) -> MergeRunBody;
    webhook_deliveries(&str) -> DeliveriesBody;
    webhooks() -> WebhooksBody;
    workers() -> WorkersBody;
    workspaces() -> WorkspacesBody;
}
