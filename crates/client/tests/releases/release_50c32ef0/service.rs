//! Two implementations of `Service`. A further method without a default fails the build of the
//! first, and another signature that of the second.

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
    MeasuresBody, MembersBody, MembersQuery, MembershipBody, PersonaBody, PopulationQuery,
    QueuesBody, QueuesQuery, RankingBody, SegmentBody, SegmentRequest, SegmentsBody,
    SubscriptionRequest, TransitionsBody, TransitionsQuery,
};
use acquaint_api::imports::{
    ImportReport, ImportRun, ImportUndoBody, ImportUndoRequest, KeptRefusalsBody, KeptRefusalsQuery,
};
use acquaint_api::keys::{KeySecretBody, KeysBody, NewKeyBody, RotateKeyBody};
use acquaint_api::privacy::{PolicyBody, PolicyRequest};
use acquaint_api::profiles::{
    DoctorBody, EpochBody, ExplanationBody, FactBody, FactRequest, FactStatement, FactsBody,
    GraphBody, HealthBody, IdentifiersBody, LookupBody, LookupRequest, ProfileBody, RebuildBody,
    RebuildRequest, RecallQuery, RulesBody, RulesRequest, RulesTextBody, StatedBody,
    StatementRequest, SubjectQuery, TimelinePage, TraitHistoryBody, TraitHistoryQuery,
};
use acquaint_api::review::duplicates::{DuplicatesBody, DuplicatesQuery};
use acquaint_api::review::{HubsBody, MergeCandidatesBody, MergesBody, PreviewBody, ReviewQuery};
use acquaint_api::search::{SearchBody, SearchRequest};
use acquaint_api::story::{ConversationsPage, MattersPage, OrdersPage, StoryQuery};
use acquaint_api::tracking::{Report, SourcesBody};
use acquaint_api::{
    NdjsonStream, ProfileQuery, ReadOptions, Reply, Service, ServiceError, TimelineQuery,
};
use serde_json::Value;

use super::any;

struct Minimal;

struct Complete;

/// Implements the required methods for both types, and the optional ones for `Complete`.
macro_rules! service {
    (required { $($required:tt)* } optional { $($optional:tt)* }) => {
        service!(Minimal $($required)*);
        service!(Complete $($required)* $($optional)*);
    };
    ($service:ident $($name:ident($($type:ty),*) -> $body:ty;)*) => {
        impl Service for $service {$(
            fn $name(&self, $(_: $type),*) -> impl Reply<$body> {
                async { any::<Result<$body, ServiceError>>() }
            }
        )*}
    };
}

service! {
    required {
        ingest(&[&str]) -> Report;
        sources() -> SourcesBody;
        profile(&str, &ProfileQuery) -> ProfileBody;
        profiles(&LookupRequest) -> LookupBody;
        timeline(&str, &TimelineQuery) -> TimelinePage;
        identifiers(&str, &ReadOptions) -> IdentifiersBody;
        graph(&str, &ReadOptions) -> GraphBody;
        explain(&str, &str, &ReadOptions) -> ExplanationBody;
        search(&SearchRequest, &ReadOptions) -> SearchBody;
        facts() -> FactsBody;
        state_fact(&FactRequest) -> FactBody;
        undo_fact(&str) -> ();
        preview_fact(&FactStatement, &ReadOptions) -> PreviewBody;
        merge_candidates(&ReviewQuery) -> MergeCandidatesBody;
        hubs(&ReviewQuery) -> HubsBody;
        merges(&ReviewQuery) -> MergesBody;
        changes(&ChangesQuery) -> ChangesBody;
        webhooks() -> WebhooksBody;
        create_webhook(&NewWebhookBody) -> WebhookSecretBody;
        delete_webhook(&str) -> ();
        dead_letters(&str) -> DeadLettersBody;
        replay_webhook(&str) -> ();
        doctor() -> DoctorBody;
        rules() -> RulesBody;
        rules_text(u32) -> RulesTextBody;
        build_rules(&RulesRequest) -> EpochBody;
        switch_rules(u32) -> RulesBody;
        cancel_rules(u32) -> ();
        rebuild_identity(&RebuildRequest) -> RebuildBody;
        keys() -> KeysBody;
        create_key(&NewKeyBody) -> KeySecretBody;
        rotate_key(&str, &RotateKeyBody) -> KeySecretBody;
        revoke_key(&str) -> ();
        privacy_policy() -> PolicyBody;
        set_privacy_policy(&PolicyRequest) -> PolicyBody;
        export(&ReadOptions) -> NdjsonStream;
        evidence() -> NdjsonStream;
        audit(&AuditQuery) -> NdjsonStream;
        health() -> HealthBody;
        cluster() -> ClusterBody;
        workers() -> WorkersBody;
        admit_node(&AdmitBody) -> AdmissionBody;
        add_learner(u64) -> ();
        promote_node(u64) -> ();
        remove_node(u64) -> ();
        drain_node(u64, bool) -> ();
        transfer_leader(&str, u64) -> ();
        compare_states() -> ComparisonsBody;
        workspaces() -> WorkspacesBody;
        set_quotas(&str, &QuotasBody) -> ();
    }
    optional {
        ingest_in_run(ImportRun, &[&str]) -> ImportReport;
        undo_import(ImportRun, &ImportUndoRequest) -> ImportUndoBody;
        kept_refusals(ImportRun, &KeptRefusalsQuery) -> KeptRefusalsBody;
        state(&str, &StatementRequest) -> StatedBody;
        recall(&str, &RecallQuery) -> TimelinePage;
        trait_history(&str, &str, &TraitHistoryQuery) -> TraitHistoryBody;
        profile_as_of(&str, &str, &ProfileQuery) -> ProfileBody;
        orders(&str, &StoryQuery) -> OrdersPage;
        matters(&str, &StoryQuery) -> MattersPage;
        conversations(&str, &StoryQuery) -> ConversationsPage;
        rotate_webhook(&str, &RotateKeyBody) -> WebhookSecretBody;
        webhook_deliveries(&str) -> DeliveriesBody;
        test_webhook(&str) -> DeliveryBody;
        computed_traits(&ReadOptions) -> ComputedTraitsBody;
        computed_trait(&str, &ReadOptions) -> ComputedTraitBody;
        put_computed_trait(&str, &ComputedTraitRequest) -> ComputedTraitBody;
        delete_computed_trait(&str) -> ();
        segments(&ReadOptions) -> SegmentsBody;
        segment(&str, &ReadOptions) -> SegmentBody;
        put_segment(&str, &SegmentRequest) -> SegmentBody;
        delete_segment(&str) -> ();
        catalog(&ReadOptions) -> CatalogBody;
        preview_segment(&SegmentRequest, &ReadOptions) -> MembersBody;
        members(&str, &MembersQuery, &ReadOptions) -> MembersBody;
        persona(&str, &ReadOptions) -> PersonaBody;
        accounts(&AccountsQuery, &ReadOptions) -> AccountsBody;
        account(&str, &AccountQuery, &ReadOptions) -> AccountBody;
        explain_membership(&str, &str, &ReadOptions) -> MembershipBody;
        transitions(&TransitionsQuery, &ReadOptions) -> TransitionsBody;
        subscribe_webhook(&SubscriptionRequest) -> WebhookSecretBody;
        measures(&PopulationQuery, &ReadOptions) -> MeasuresBody;
        measure(&str, &MeasureQuery, &ReadOptions) -> MeasureBody;
        measure_customers(&str, &MeasureQuery, &ReadOptions) -> MembersBody;
        measure_ranking(&str, &str, &MeasureQuery, &ReadOptions) -> RankingBody;
        journey(&PopulationQuery, &ReadOptions) -> JourneyBody;
        comments(&PopulationQuery, &ReadOptions) -> CommentsBody;
        queues(&QueuesQuery, &ReadOptions) -> QueuesBody;
        experience() -> ExperienceBody;
        set_experience(&Value) -> ExperienceBody;
        fit_forecast(&ForecastRequest) -> ForecastBody;
        duplicates(&DuplicatesQuery, &ReadOptions) -> DuplicatesBody;
        preview_erasure(&ErasureRequest) -> ErasurePreviewBody;
        erase(&str, &ErasureRequest) -> ErasureBody;
        erasure(&str) -> ErasureBody;
        erasures(&ErasuresQuery) -> ErasuresBody;
        lift_suppression(&str) -> ErasureBody;
        export_subject(&str, SubjectQuery) -> NdjsonStream;
        layout() -> LayoutsBody;
    }
}
