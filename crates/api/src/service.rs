//! The use cases of Acquaint behind one trait.

use std::pin::Pin;

use bytes::Bytes;
use futures::Stream;

use crate::accounts::{AccountBody, AccountQuery, AccountsBody, AccountsQuery};
use crate::audit::AuditQuery;
use crate::changes::{
    ChangesBody, ChangesQuery, DeadLettersBody, DeliveriesBody, DeliveryBody, NewWebhookBody,
    WebhookSecretBody, WebhooksBody,
};
use crate::cluster::{
    AdmissionBody, AdmitBody, ClusterBody, ComparisonsBody, LayoutsBody, QuotasBody, WorkersBody,
    WorkspacesBody,
};
use crate::erasure::{
    ErasureBody, ErasurePreviewBody, ErasureRequest, ErasuresBody, ErasuresQuery,
};
use crate::experience::{
    CatalogBody, CommentsBody, ComputedTraitBody, ComputedTraitRequest, ComputedTraitsBody,
    ExperienceBody, ForecastBody, ForecastRequest, JourneyBody, MeasureBody, MeasureQuery,
    MeasuresBody, MembersBody, MembersQuery, MembershipBody, OptOutsBody, OptOutsQuery, Overview,
    PersonaBody, PopulationQuery, QueuesBody, QueuesQuery, RankingBody, SegmentBody,
    SegmentRequest, SegmentsBody, SubscriptionRequest, TransitionsBody, TransitionsQuery,
};
use crate::imports::{
    ImportReport, ImportRun, ImportRunsBody, ImportUndoBody, ImportUndoRequest, ImportsQuery,
    KeptRefusalsBody, KeptRefusalsQuery, SnapshotBody,
};
use crate::keys::{KeySecretBody, KeysBody, NewKeyBody, RotateKeyBody};
use crate::privacy::{PolicyBody, PolicyRequest};
use crate::profiles::{
    ConsentPurposesBody, ConsentPurposesQuery, DoctorBody, EpochBody, ExplanationBody, FactBody,
    FactRequest, FactStatement, FactsBody, GraphBody, HealthBody, IdentifiersBody, LookupBody,
    LookupRequest, ProfileBody, ProfileQuery, RebuildBody, RebuildRequest, RecallQuery, RulesBody,
    RulesRequest, RulesTextBody, StatedBody, StatementRequest, SubjectQuery, TimelinePage,
    TimelineQuery, TraitHistoryBody, TraitHistoryQuery,
};
use crate::review::duplicates::{DuplicatesBody, DuplicatesQuery};
use crate::review::{
    FactEffectBody, HubsBody, MergeCandidatesBody, MergesBody, PreviewBody, ReviewQuery,
};
use crate::search::{SearchBody, SearchRequest};
use crate::story::{ConversationsPage, MattersPage, OrdersPage, Period, StoryQuery, Tallied};
use crate::tracking::{Report, SourcesBody, SourcesReport};
use crate::{DoctorReport, ReadOptions, ServiceError};

/// The future of a call to a [`Service`].
pub trait Reply<T>: Future<Output = Result<T, ServiceError>> + Send {}

impl<T, F: Future<Output = Result<T, ServiceError>> + Send> Reply<T> for F {}

/// Lines of JSON in chunks of any size. Only a stream that ends without an error is complete.
pub type NdjsonStream = Pin<Box<dyn Stream<Item = Result<Bytes, ServiceError>> + Send>>;

/// The reply of a service that was written before one of the methods.
fn unsupported<T: Send>(action: &'static str) -> impl Reply<T> {
    let message = format!("cannot {action}: the service does not support it");
    std::future::ready(Err(ServiceError::refused(crate::ErrorCode::NotFound, message)))
}

/// Declares methods that a service can lack. The text after `else` is the action in the error.
macro_rules! optional {
    ($(
        $(#[$doc:meta])*
        fn $name:ident(&self $(, $parameter:ident: $type:ty)*) -> $body:tt $(<$inner:ty>)?
            else $action:literal;
    )*) => {$(
        $(#[$doc])*
        fn $name(&self $(, $parameter: $type)*) -> impl Reply<$body $(<$inner>)?> {
            $(let _ = $parameter;)*
            unsupported($action)
        }
    )*};
}

/// The use cases of Acquaint for one caller.
///
/// - There are two implementations: `acquaint_node::NodeService` within the process of a node, and
///   `acquaint_client::Client` over HTTP. Tools that are generic over this trait work with both.
/// - The implementation holds the caller, so no method has a parameter for it: a node service is
///   made for an authenticated caller, and a client sends its token. Both check the scope of every
///   call.
/// - A `key` is `namespace:value` or a profile id.
pub trait Service: Send + Sync {
    /// Whether the caller has a [token for one customer](crate::keys::customer_tokens).
    fn is_for_one_customer(&self) -> bool {
        false
    }

    /// Stores messages, each the text of one JSON object. The report has their verdicts in the same
    /// order.
    fn ingest(&self, messages: &[&str]) -> impl Reply<Report>;

    /// Returns the sources with their messages by verdict, reason and note.
    fn sources(&self) -> impl Reply<SourcesBody>;

    /// Returns the profile of a customer.
    fn profile(&self, key: &str, query: &ProfileQuery) -> impl Reply<ProfileBody>;

    /// The same with the other profiles that claim the address in the key. By default there are
    /// none.
    fn profile_with_claimants(
        &self,
        key: &str,
        query: &ProfileQuery,
    ) -> impl Reply<crate::profiles::ClaimedProfileBody> {
        let profile = self.profile(key, query);
        async { Ok(profile.await?.into()) }
    }

    /// Stores a computed trait, and warns if it reads nothing. By default it never warns.
    fn put_checked_computed_trait(
        &self,
        name: &str,
        request: &ComputedTraitRequest,
    ) -> impl Reply<crate::experience::CheckedComputedTrait> {
        let stored = self.put_computed_trait(name, request);
        async { Ok(stored.await?.into()) }
    }

    /// Returns the figures of the population of a query, with some measures by its groups. By
    /// default it reads them one by one.
    fn overview(
        &self,
        query: &MeasureQuery,
        trends: &[&str],
        at: &ReadOptions,
    ) -> impl Reply<Overview> {
        Overview::in_parts(self, query, trends, at)
    }

    /// Returns many profiles. An unknown key does not affect the others.
    fn profiles(&self, request: &LookupRequest) -> impl Reply<LookupBody>;

    /// Returns a page of the interactions of a customer, latest first.
    fn timeline(&self, key: &str, query: &TimelineQuery) -> impl Reply<TimelinePage>;

    /// Returns all identifiers of a customer.
    fn identifiers(&self, key: &str, at: &ReadOptions) -> impl Reply<IdentifiersBody>;

    /// Returns the identifiers of a customer with their accepted and refused links.
    fn graph(&self, key: &str, at: &ReadOptions) -> impl Reply<GraphBody>;

    /// Explains why two keys belong to the same customer or to different ones.
    fn explain(&self, a: &str, b: &str, at: &ReadOptions) -> impl Reply<ExplanationBody>;

    /// Finds customers by a query.
    fn search(&self, request: &SearchRequest, at: &ReadOptions) -> impl Reply<SearchBody>;

    /// Returns the operator facts in force.
    fn facts(&self) -> impl Reply<FactsBody>;

    /// States an operator fact.
    fn state_fact(&self, fact: &FactRequest) -> impl Reply<FactBody>;

    /// Undoes an operator fact. Undoing a fact twice is not an error.
    fn undo_fact(&self, id: &str) -> impl Reply<()>;

    /// Returns the effect that a fact would have, without stating it.
    fn preview_fact(&self, statement: &FactStatement, at: &ReadOptions) -> impl Reply<PreviewBody>;

    /// Returns a page of the refused links that no operator has decided on.
    fn merge_candidates(&self, query: &ReviewQuery) -> impl Reply<MergeCandidatesBody>;

    /// Returns a page of the hubs that no operator has decided on.
    fn hubs(&self, query: &ReviewQuery) -> impl Reply<HubsBody>;

    /// Returns a page of the recent merges and splits, latest first.
    fn merges(&self, query: &ReviewQuery) -> impl Reply<MergesBody>;

    /// Returns a page of the changes of customers.
    fn changes(&self, query: &ChangesQuery) -> impl Reply<ChangesBody>;

    /// Returns the webhooks of the workspace, without their secrets.
    fn webhooks(&self) -> impl Reply<WebhooksBody>;

    /// Creates a webhook. The response is the only one with its secret.
    fn create_webhook(&self, webhook: &NewWebhookBody) -> impl Reply<WebhookSecretBody>;

    /// Deletes a webhook with its dead letters.
    fn delete_webhook(&self, id: &str) -> impl Reply<()>;

    /// Returns the messages that a webhook did not deliver in time.
    fn dead_letters(&self, id: &str) -> impl Reply<DeadLettersBody>;

    /// Sends the dead letters of a webhook again.
    fn replay_webhook(&self, id: &str) -> impl Reply<()>;

    /// Returns the problems of senders and identifiers that keep customers apart.
    fn doctor(&self) -> impl Reply<DoctorBody>;

    /// Returns the epochs of the identity rules: serving, building, previous.
    fn rules(&self) -> impl Reply<RulesBody>;

    /// Returns the rules file of an epoch.
    fn rules_text(&self, epoch: u32) -> impl Reply<RulesTextBody>;

    /// Starts to build a new epoch from other rules, beside the serving one.
    fn build_rules(&self, request: &RulesRequest) -> impl Reply<EpochBody>;

    /// Makes a complete epoch the serving one.
    fn switch_rules(&self, epoch: u32) -> impl Reply<RulesBody>;

    /// Cancels the build of an epoch.
    fn cancel_rules(&self, epoch: u32) -> impl Reply<()>;

    /// Derives a part of the identity evidence again from the stored interactions. Repeat the call
    /// with the returned cursor until there is none.
    fn rebuild_identity(&self, request: &RebuildRequest) -> impl Reply<RebuildBody>;

    /// Returns the access keys of the workspace, without their secrets.
    fn keys(&self) -> impl Reply<KeysBody>;

    /// Creates an access key. The response is the only one with its secret.
    fn create_key(&self, key: &NewKeyBody) -> impl Reply<KeySecretBody>;

    /// Gives an access key a new secret. The earlier ones are accepted for a time.
    fn rotate_key(&self, id: &str, rotation: &RotateKeyBody) -> impl Reply<KeySecretBody>;

    /// Revokes an access key. Revoking it twice is not an error.
    fn revoke_key(&self, id: &str) -> impl Reply<()>;

    /// Returns the privacy policy of the workspace.
    fn privacy_policy(&self) -> impl Reply<PolicyBody>;

    /// Replaces the privacy policy of the workspace.
    fn set_privacy_policy(&self, request: &PolicyRequest) -> impl Reply<PolicyBody>;

    /// Streams all profiles, interactions and operator facts. Each line is an
    /// [`ExportLine`](crate::profiles::ExportLine).
    fn export(&self, at: &ReadOptions) -> impl Reply<NdjsonStream>;

    /// Streams the identity evidence. Each line is an
    /// [`EvidenceLine`](crate::profiles::EvidenceLine).
    fn evidence(&self) -> impl Reply<NdjsonStream>;

    /// Streams the audit log. Each line is an [`AuditLine`](crate::audit::AuditLine).
    fn audit(&self, query: &AuditQuery) -> impl Reply<NdjsonStream>;

    /// Returns the health of the node.
    fn health(&self) -> impl Reply<HealthBody>;

    /// Returns the nodes of the cluster and the replicas of the node that answers.
    fn cluster(&self) -> impl Reply<ClusterBody>;

    /// Returns the background work of the node that answers.
    fn workers(&self) -> impl Reply<WorkersBody>;

    /// Assigns an id to a new node. The node needs the response to join the cluster.
    fn admit_node(&self, node: &AdmitBody) -> impl Reply<AdmissionBody>;

    /// Starts the replication to an admitted node.
    fn add_learner(&self, node: u64) -> impl Reply<()>;

    /// Makes a learner that has caught up a voter.
    fn promote_node(&self, node: u64) -> impl Reply<()>;

    /// Removes a node from the cluster permanently.
    fn remove_node(&self, node: u64) -> impl Reply<()>;

    /// Moves all leaderships away from a node, or allows it to lead again.
    fn drain_node(&self, node: u64, draining: bool) -> impl Reply<()>;

    /// Moves the leadership of a group to a node.
    fn transfer_leader(&self, group: &str, to: u64) -> impl Reply<()>;

    /// Compares the state of all replicas of each group.
    fn compare_states(&self) -> impl Reply<ComparisonsBody>;

    /// Returns all workspaces with their quotas and sizes.
    fn workspaces(&self) -> impl Reply<WorkspacesBody>;

    /// Replaces the quotas of a workspace.
    fn set_quotas(&self, workspace: &str, quotas: &QuotasBody) -> impl Reply<()>;

    optional! {
        /// Stores messages as a part of the run of an import, which can be undone.
        fn ingest_in_run(&self, run: ImportRun, messages: &[&str]) -> ImportReport
            else "import messages";

        /// Deletes the next messages that a run has added. It is safe to repeat.
        fn undo_import(&self, run: ImportRun, request: &ImportUndoRequest) -> ImportUndoBody
            else "undo an import";

        /// Returns a page of the refusals that remain of an undone run.
        fn kept_refusals(&self, run: ImportRun, query: &KeptRefusalsQuery) -> KeptRefusalsBody
            else "list kept refusals";

        /// Returns the runs of imports in the next part of the workspace.
        fn import_runs(&self, query: &ImportsQuery) -> ImportRunsBody else "list imports";

        /// Returns a page of the messages that the runs of a snapshot have added.
        fn import_snapshot(&self, name: &str, query: &ImportsQuery) -> SnapshotBody
            else "read a snapshot";

        /// Stores a statement about the customer with this key, and about no other. An error stores
        /// nothing.
        fn state(&self, key: &str, statement: &StatementRequest) -> StatedBody
            else "store a statement";

        /// Returns the consent purposes of the workspace. It fails if the one to check is unknown.
        fn consent_purposes(&self, query: &ConsentPurposesQuery) -> ConsentPurposesBody
            else "list the consent purposes";

        /// Returns the interactions that fit a question best, or a page with the changes of traits.
        fn recall(&self, key: &str, query: &RecallQuery) -> TimelinePage else "search a timeline";

        /// Returns the values that a trait has had.
        fn trait_history(&self, key: &str, name: &str, query: &TraitHistoryQuery)
            -> TraitHistoryBody else "read the history of a trait";

        /// Returns the traits, preferences and consents at a time, RFC 3339.
        fn profile_as_of(&self, key: &str, time: &str, query: &ProfileQuery) -> ProfileBody
            else "read an earlier profile";

        /// Returns a page of the orders of a customer.
        fn orders(&self, key: &str, query: &StoryQuery) -> OrdersPage else "read orders";

        /// Returns a page of the matters of a customer.
        fn matters(&self, key: &str, query: &StoryQuery) -> MattersPage else "read matters";

        /// Returns a page of the conversations of a customer.
        fn conversations(&self, key: &str, query: &StoryQuery) -> ConversationsPage
            else "read conversations";

        /// Returns the page of [`recall`](Self::recall) with the tally of all matches.
        fn tallied_timeline(&self, key: &str, query: &RecallQuery) -> Tallied<TimelinePage>
            else "tally a timeline";

        /// Returns a page of the orders that were placed in a period, with their tally.
        fn tallied_orders(&self, key: &str, query: &StoryQuery, period: &Period)
            -> Tallied<OrdersPage> else "tally orders";

        /// Returns a page of the matters that were opened in a period, with their tally.
        fn tallied_matters(&self, key: &str, query: &StoryQuery, period: &Period)
            -> Tallied<MattersPage> else "tally matters";

        /// Returns a page of the conversations that began in a period, with their tally.
        fn tallied_conversations(&self, key: &str, query: &StoryQuery, period: &Period)
            -> Tallied<ConversationsPage> else "tally conversations";

        /// Gives a webhook a new secret. The earlier ones sign too for a time.
        fn rotate_webhook(&self, id: &str, rotation: &RotateKeyBody) -> WebhookSecretBody
            else "rotate the secret of a webhook";

        /// Returns the latest attempts to send to a webhook.
        fn webhook_deliveries(&self, id: &str) -> DeliveriesBody else "list deliveries";

        /// Sends a signed message without changes to a webhook, once.
        fn test_webhook(&self, id: &str) -> DeliveryBody else "test a webhook";

        /// Returns the definitions of the computed traits.
        fn computed_traits(&self, at: &ReadOptions) -> ComputedTraitsBody
            else "read computed traits";

        /// Returns the definition of a computed trait.
        fn computed_trait(&self, name: &str, at: &ReadOptions) -> ComputedTraitBody
            else "read a computed trait";

        /// Creates or replaces a computed trait, which then covers the stored history.
        fn put_computed_trait(&self, name: &str, request: &ComputedTraitRequest)
            -> ComputedTraitBody else "store a computed trait";

        /// Deletes a computed trait that no condition uses.
        fn delete_computed_trait(&self, name: &str) -> () else "delete a computed trait";

        /// Returns the segments with the numbers of their members.
        fn segments(&self, at: &ReadOptions) -> SegmentsBody else "read segments";

        /// Returns a segment with the number of its members.
        fn segment(&self, name: &str, at: &ReadOptions) -> SegmentBody else "read a segment";

        /// Creates or replaces a segment, which then covers all stored history.
        fn put_segment(&self, name: &str, request: &SegmentRequest) -> SegmentBody
            else "store a segment";

        /// Deletes a segment.
        fn delete_segment(&self, name: &str) -> () else "delete a segment";

        /// Returns the names and values that a condition can compare, counted in a sample.
        fn catalog(&self, at: &ReadOptions) -> CatalogBody else "read the catalog";

        /// Returns the size of an unsaved segment, and up to 20 members.
        fn preview_segment(&self, request: &SegmentRequest, at: &ReadOptions) -> MembersBody
            else "preview a segment";

        /// Returns a page of the members of a segment.
        fn members(&self, name: &str, query: &MembersQuery, at: &ReadOptions) -> MembersBody
            else "read members";

        /// Returns the measured facts about the members of a segment.
        fn persona(&self, name: &str, at: &ReadOptions) -> PersonaBody else "read a persona";

        /// Returns a page of the accounts.
        fn accounts(&self, query: &AccountsQuery, at: &ReadOptions) -> AccountsBody
            else "list accounts";

        /// Returns an account with a page of its members.
        fn account(&self, id: &str, query: &AccountQuery, at: &ReadOptions) -> AccountBody
            else "read an account";

        /// Returns the conditions that decide whether a customer is in a segment.
        fn explain_membership(&self, key: &str, name: &str, at: &ReadOptions) -> MembershipBody
            else "explain a membership";

        /// Returns a page of the entries into segments and the exits from them.
        fn transitions(&self, query: &TransitionsQuery, at: &ReadOptions) -> TransitionsBody
            else "read transitions";

        /// Creates a webhook that can receive the triggers of segments.
        fn subscribe_webhook(&self, request: &SubscriptionRequest) -> WebhookSecretBody
            else "subscribe to segments";

        /// Returns all measures of a population.
        fn measures(&self, query: &PopulationQuery, at: &ReadOptions) -> MeasuresBody
            else "read measures";

        /// Returns a measure of a population, whole and by groups.
        fn measure(&self, name: &str, query: &MeasureQuery, at: &ReadOptions) -> MeasureBody
            else "read a measure";

        /// Returns a page of the customers behind a measure.
        fn measure_customers(&self, name: &str, query: &MeasureQuery, at: &ReadOptions)
            -> MembersBody else "read the customers of a measure";

        /// Returns them with their values: the `highest`, `lowest`, `newest` or `oldest` first.
        fn measure_ranking(&self, name: &str, order: &str, query: &MeasureQuery, at: &ReadOptions)
            -> RankingBody else "sort the customers of a measure";

        /// Returns the stages and the touchpoints of a population.
        fn journey(&self, query: &PopulationQuery, at: &ReadOptions) -> JourneyBody
            else "read the journey";

        /// Returns the recent comments of dissatisfied customers.
        fn comments(&self, query: &PopulationQuery, at: &ReadOptions) -> CommentsBody
            else "read comments";

        /// Returns the sizes of the queues, and a page of one of them.
        fn queues(&self, query: &QueuesQuery, at: &ReadOptions) -> QueuesBody else "read queues";

        /// Returns the customers whose messages read like opt-outs, oldest first.
        fn opt_outs(&self, query: &OptOutsQuery, at: &ReadOptions) -> OptOutsBody
            else "read the queue of opt-outs";

        /// Returns the settings of journeys and measures, and the forecast.
        fn experience(&self) -> ExperienceBody else "read the settings";

        /// Replaces the settings of journeys and measures.
        fn set_experience(&self, request: &serde_json::Value) -> ExperienceBody
            else "store the settings";

        /// Fits the forecast of orders to the stored ones.
        fn fit_forecast(&self, request: &ForecastRequest) -> ForecastBody else "fit the forecast";

        /// Returns a page of the likely duplicates, the most likely first.
        fn duplicates(&self, query: &DuplicatesQuery, at: &ReadOptions) -> DuplicatesBody
            else "list duplicates";

        /// Returns what an erasure would remove.
        fn preview_erasure(&self, request: &ErasureRequest) -> ErasurePreviewBody
            else "preview an erasure";

        /// Begins the erasure of a person. A repetition with the same id returns its receipt.
        fn erase(&self, id: &str, request: &ErasureRequest) -> ErasureBody else "erase a person";

        /// Returns the receipt of an erasure.
        fn erasure(&self, id: &str) -> ErasureBody else "read an erasure";

        /// Returns a page of receipts, newest first.
        fn erasures(&self, query: &ErasuresQuery) -> ErasuresBody else "list erasures";

        /// Accepts new messages of a suppressed person again.
        fn lift_suppression(&self, id: &str) -> ErasureBody else "lift a suppression";

        /// Declares the profiles that a page connects with an erased person to be other people.
        fn dismiss_claimants(&self, id: &str) -> ErasureBody else "dismiss claimants";

        /// Returns the effect that a fact would have, with the consents that it would change.
        fn fact_effect(&self, statement: &FactStatement, at: &ReadOptions) -> FactEffectBody
            else "preview the consents of a fact";

        /// Streams all that is held on one person: a [`SubjectBody`](crate::profiles::SubjectBody),
        /// or a page.
        fn export_subject(&self, key: &str, query: SubjectQuery) -> NdjsonStream
            else "export a person";

        /// Returns the findings of [`doctor`](Self::doctor) with the warnings about the workspace.
        fn doctor_report(&self) -> DoctorReport else "check the workspace";

        /// Returns the [`sources`](Self::sources) with all that their connectors have left out.
        fn sources_report(&self) -> SourcesReport else "report on the sources";

        /// Returns the layout with its moves, and the plan.
        fn layout(&self) -> LayoutsBody else "read the layout";
    }
}
