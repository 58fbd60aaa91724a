//! The calls of the HTTP API: one method per route.

mod keys;
pub(crate) mod personalization;
mod statements;
mod tallies;

use acquaint_api::audit::AuditQuery;
use acquaint_api::changes::{
    ChangesBody, ChangesQuery, DeadLettersBody, DeliveriesBody, DeliveryBody, NewWebhookBody,
    WebhookSecretBody, WebhooksBody,
};
use acquaint_api::cluster::{
    AdmissionBody, AdmitBody, ClusterBody, ComparisonsBody, DrainBody, QuotasBody, TransferBody,
    WorkersBody, WorkspacesBody,
};
use acquaint_api::keys::RotateKeyBody;
use acquaint_api::privacy::{PolicyBody, PolicyRequest};
use acquaint_api::profiles::{
    ConsentPurposesBody, ConsentPurposesQuery, DoctorBody, EpochBody, ExplanationBody, FactBody,
    FactRequest, FactsBody, GraphBody, HealthBody, IdentifiersBody, LookupBody, LookupRequest,
    ProfileBody, ProfileQuery, RebuildBody, RebuildRequest, RecallQuery, RulesBody, RulesRequest,
    RulesTextBody, SubjectQuery, TimelinePage, TimelineQuery, TraitHistoryBody, TraitHistoryQuery,
};
use acquaint_api::search::{SearchBody, SearchRequest};
use acquaint_api::story::{ConversationsPage, MattersPage, OrdersPage, StoryQuery};
use acquaint_api::tracking::{Report, SourcesBody, SourcesReport};
use acquaint_api::{DoctorReport, ReadOptions};
use reqwest::{Method, RequestBuilder, Response};

use crate::client::parameters;
use crate::{Client, ClientError};

impl Client {
    /// Stores messages, each the text of one JSON object. The report has their verdicts in the same
    /// order.
    pub async fn send<'a>(
        &self,
        messages: impl IntoIterator<Item = &'a str>,
    ) -> Result<Report, ClientError> {
        let request = self.batch(messages);
        self.read(request).await
    }

    /// Returns the consent purposes of the workspace. It fails if the one to check is unknown.
    pub async fn consent_purposes(
        &self,
        query: &ConsentPurposesQuery,
    ) -> Result<ConsentPurposesBody, ClientError> {
        self.read(self.authorized(Method::GET, &["v1", "consent-purposes"]).query(query)).await
    }

    /// Returns the sources with their messages by verdict, reason and note.
    pub async fn sources(&self) -> Result<SourcesBody, ClientError> {
        self.read(self.authorized(Method::GET, &["v1", "sources"])).await
    }

    /// Returns the same sources with all that their connectors have left out.
    pub async fn sources_report(&self) -> Result<SourcesReport, ClientError> {
        self.read(self.authorized(Method::GET, &["v1", "sources"])).await
    }

    /// Returns the profile of a customer.
    pub async fn profile(
        &self,
        key: &str,
        query: &ProfileQuery,
    ) -> Result<ProfileBody, ClientError> {
        self.read(self.profile_request(key, query)).await
    }

    /// The same with the other profiles that claim the address in the key.
    pub async fn profile_with_claimants(
        &self,
        key: &str,
        query: &ProfileQuery,
    ) -> Result<acquaint_api::profiles::ClaimedProfileBody, ClientError> {
        self.read(self.profile_request(key, query)).await
    }

    /// Returns the traits, preferences and consents at a time, RFC 3339.
    pub async fn profile_as_of(
        &self,
        key: &str,
        time: &str,
        query: &ProfileQuery,
    ) -> Result<ProfileBody, ClientError> {
        self.read(self.profile_request(key, query).query(&[("as_of", time)])).await
    }

    /// Returns the values that a trait has had.
    pub async fn trait_history(
        &self,
        key: &str,
        name: &str,
        query: &TraitHistoryQuery,
    ) -> Result<TraitHistoryBody, ClientError> {
        let path = ["v1", "profiles", key, "traits", name, "history"];
        let request = self.authorized(Method::GET, &path).query(&[("to", &query.to)]);
        self.read(request.query(&parameters(&query.at))).await
    }

    fn profile_request(&self, key: &str, query: &ProfileQuery) -> RequestBuilder {
        let mut given = vec![
            ("interactions", query.interactions.to_string()),
            ("verbose", query.verbose.to_string()),
        ];
        if !query.fields.is_empty() {
            given.push(("fields", query.fields.join(",")));
        }
        let request = self.authorized(Method::GET, &["v1", "profiles", key]);
        request.query(&given).query(&parameters(&query.at))
    }

    /// Returns many profiles. An unknown key does not affect the others.
    pub async fn profiles(&self, request: &LookupRequest) -> Result<LookupBody, ClientError> {
        self.read(self.authorized(Method::POST, &["v1", "profiles", "lookup"]).json(request)).await
    }

    /// Returns a page of the interactions of a customer, latest first.
    pub async fn timeline(
        &self,
        key: &str,
        query: &TimelineQuery,
    ) -> Result<TimelinePage, ClientError> {
        self.read(self.timeline_request(key, query)).await
    }

    /// Returns the interactions that fit a question best, or a page with the changes of traits.
    pub async fn recall(
        &self,
        key: &str,
        query: &RecallQuery,
    ) -> Result<TimelinePage, ClientError> {
        let given = [("q", query.q.as_deref()), ("changes", Some("true"))];
        self.read(self.timeline_request(key, &query.timeline).query(&given)).await
    }

    fn timeline_request(&self, key: &str, query: &TimelineQuery) -> RequestBuilder {
        let request = self.authorized(Method::GET, &["v1", "profiles", key, "timeline"]);
        let given = [
            ("channel", query.channel.clone()),
            ("event", query.event.clone()),
            ("from", query.from.clone()),
            ("to", query.to.clone()),
            ("limit", query.limit.map(|limit| limit.to_string())),
            ("page", query.page.map(|page| page.to_string())),
        ];
        request.query(&given).query(&parameters(&query.at))
    }

    /// Returns a page of the orders of a customer.
    pub async fn orders(&self, key: &str, query: &StoryQuery) -> Result<OrdersPage, ClientError> {
        self.read(self.story_request(key, "orders", query)).await
    }

    /// Returns a page of the matters of a customer.
    pub async fn matters(&self, key: &str, query: &StoryQuery) -> Result<MattersPage, ClientError> {
        self.read(self.story_request(key, "matters", query)).await
    }

    /// Returns a page of the conversations of a customer.
    pub async fn conversations(
        &self,
        key: &str,
        query: &StoryQuery,
    ) -> Result<ConversationsPage, ClientError> {
        self.read(self.story_request(key, "conversations", query)).await
    }

    fn story_request(&self, key: &str, part: &str, query: &StoryQuery) -> RequestBuilder {
        let given = [
            ("id", query.id.clone()),
            ("state", query.state.clone()),
            ("limit", query.limit.map(|limit| limit.to_string())),
            ("page", query.page.map(|page| page.to_string())),
        ];
        let request = self.authorized(Method::GET, &["v1", "profiles", key, part]);
        request.query(&given).query(&parameters(&query.at))
    }

    /// Returns all identifiers of a customer.
    pub async fn identifiers(
        &self,
        key: &str,
        at: &ReadOptions,
    ) -> Result<IdentifiersBody, ClientError> {
        let request = self.authorized(Method::GET, &["v1", "profiles", key, "identifiers"]);
        self.read(request.query(&parameters(at))).await
    }

    /// Returns the identifiers of a customer with their accepted and refused links.
    pub async fn graph(&self, key: &str, at: &ReadOptions) -> Result<GraphBody, ClientError> {
        let request = self.authorized(Method::GET, &["v1", "profiles", key, "graph"]);
        self.read(request.query(&parameters(at))).await
    }

    /// Explains why two keys belong to the same customer or to different ones.
    pub async fn explain(
        &self,
        a: &str,
        b: &str,
        at: &ReadOptions,
    ) -> Result<ExplanationBody, ClientError> {
        let request = self.authorized(Method::GET, &["v1", "explain"]);
        self.read(request.query(&[("a", a), ("b", b)]).query(&parameters(at))).await
    }

    /// Finds customers by a query.
    pub async fn search(
        &self,
        request: &SearchRequest,
        at: &ReadOptions,
    ) -> Result<SearchBody, ClientError> {
        let call = self.authorized(Method::POST, &["v1", "search"]).query(&parameters(at));
        self.read(call.json(request)).await
    }

    /// Returns the operator facts in force.
    pub async fn facts(&self) -> Result<FactsBody, ClientError> {
        self.read(self.authorized(Method::GET, &["v1", "facts"])).await
    }

    /// States an operator fact.
    pub async fn state_fact(&self, fact: &FactRequest) -> Result<FactBody, ClientError> {
        self.read(self.authorized(Method::POST, &["v1", "facts"]).json(fact)).await
    }

    /// States a fact of an export again. Repeating it changes nothing.
    pub async fn restore_fact(&self, fact: &FactBody) -> Result<FactBody, ClientError> {
        self.read(self.authorized(Method::PUT, &["v1", "facts", &fact.id]).json(fact)).await
    }

    /// Undoes an operator fact. Undoing a fact twice is not an error.
    pub async fn undo_fact(&self, id: &str) -> Result<(), ClientError> {
        self.command(self.authorized(Method::DELETE, &["v1", "facts", id])).await
    }

    /// Returns a page of the changes of customers.
    pub async fn changes(&self, query: &ChangesQuery) -> Result<ChangesBody, ClientError> {
        let given = [
            ("cursor", query.cursor.as_ref().map(ToString::to_string)),
            ("limit", query.limit.map(|limit| limit.to_string())),
            ("wait", (query.wait_seconds > 0).then(|| query.wait_seconds.to_string())),
            ("purpose", query.purpose.clone()),
        ];
        self.read(self.authorized(Method::GET, &["v1", "changes"]).query(&given)).await
    }

    /// Returns the webhooks of the workspace, without their secrets.
    pub async fn webhooks(&self) -> Result<WebhooksBody, ClientError> {
        self.read(self.authorized(Method::GET, &["v1", "webhooks"])).await
    }

    /// Creates a webhook. The response is the only one with its secret.
    pub async fn create_webhook(
        &self,
        webhook: &NewWebhookBody,
    ) -> Result<WebhookSecretBody, ClientError> {
        self.read(self.authorized(Method::POST, &["v1", "webhooks"]).json(webhook)).await
    }

    /// Deletes a webhook with its dead letters.
    pub async fn delete_webhook(&self, id: &str) -> Result<(), ClientError> {
        self.command(self.authorized(Method::DELETE, &["v1", "webhooks", id])).await
    }

    /// Returns the messages that a webhook did not deliver in time.
    pub async fn dead_letters(&self, id: &str) -> Result<DeadLettersBody, ClientError> {
        self.read(self.authorized(Method::GET, &["v1", "webhooks", id, "dead-letters"])).await
    }

    /// Gives a webhook a new secret. The earlier ones sign too for a time.
    pub async fn rotate_webhook(
        &self,
        id: &str,
        rotation: &RotateKeyBody,
    ) -> Result<WebhookSecretBody, ClientError> {
        self.read(self.authorized(Method::POST, &["v1", "webhooks", id]).json(rotation)).await
    }

    /// Returns the latest attempts to send to a webhook.
    pub async fn webhook_deliveries(&self, id: &str) -> Result<DeliveriesBody, ClientError> {
        self.read(self.authorized(Method::GET, &["v1", "webhooks", id, "deliveries"])).await
    }

    /// Sends a signed message without changes to a webhook, once.
    pub async fn test_webhook(&self, id: &str) -> Result<DeliveryBody, ClientError> {
        self.read(self.authorized(Method::POST, &["v1", "webhooks", id, "test"])).await
    }

    /// Sends the dead letters of a webhook again.
    pub async fn replay_webhook(&self, id: &str) -> Result<(), ClientError> {
        self.command(self.authorized(Method::POST, &["v1", "webhooks", id, "replay"])).await
    }

    /// Returns the problems of senders and identifiers that keep customers apart.
    pub async fn doctor(&self) -> Result<DoctorBody, ClientError> {
        self.read(self.authorized(Method::GET, &["v1", "identity", "doctor"])).await
    }

    /// Returns the same findings with the warnings about the workspace.
    pub async fn doctor_report(&self) -> Result<DoctorReport, ClientError> {
        self.read(self.authorized(Method::GET, &["v1", "identity", "doctor"])).await
    }

    /// Returns the epochs of the identity rules: serving, building, previous.
    pub async fn rules(&self) -> Result<RulesBody, ClientError> {
        self.read(self.authorized(Method::GET, &["v1", "identity", "rules"])).await
    }

    /// Returns the rules file of an epoch.
    pub async fn rules_text(&self, epoch: u32) -> Result<RulesTextBody, ClientError> {
        let epoch = epoch.to_string();
        self.read(self.authorized(Method::GET, &["v1", "identity", "rules", &epoch])).await
    }

    /// Starts to build a new epoch from other rules, beside the serving one.
    pub async fn build_rules(&self, request: &RulesRequest) -> Result<EpochBody, ClientError> {
        self.read(self.authorized(Method::POST, &["v1", "identity", "rules"]).json(request)).await
    }

    /// Makes a complete epoch the serving one.
    pub async fn switch_rules(&self, epoch: u32) -> Result<RulesBody, ClientError> {
        let path = ["v1", "identity", "rules", &epoch.to_string(), "switch"];
        self.read(self.authorized(Method::POST, &path)).await
    }

    /// Cancels the build of an epoch.
    pub async fn cancel_rules(&self, epoch: u32) -> Result<(), ClientError> {
        let epoch = epoch.to_string();
        self.command(self.authorized(Method::DELETE, &["v1", "identity", "rules", &epoch])).await
    }

    /// Derives a part of the identity evidence again from the stored interactions. Repeat the call
    /// with the returned cursor until there is none.
    pub async fn rebuild_identity(
        &self,
        request: &RebuildRequest,
    ) -> Result<RebuildBody, ClientError> {
        self.read(self.authorized(Method::POST, &["v1", "identity", "rebuild"]).json(request)).await
    }

    /// Returns the privacy policy of the workspace.
    pub async fn privacy_policy(&self) -> Result<PolicyBody, ClientError> {
        self.read(self.authorized(Method::GET, &["v1", "privacy"])).await
    }

    /// Replaces the privacy policy of the workspace.
    pub async fn set_privacy_policy(
        &self,
        request: &PolicyRequest,
    ) -> Result<PolicyBody, ClientError> {
        self.read(self.authorized(Method::PUT, &["v1", "privacy"]).json(request)).await
    }

    /// Streams all that is held on one person: a
    /// [`SubjectBody`](acquaint_api::profiles::SubjectBody), or a page.
    pub async fn export_subject(
        &self,
        key: &str,
        query: SubjectQuery,
    ) -> Result<Response, ClientError> {
        self.call(self.authorized(Method::GET, &["v1", "profiles", key, "export"]).query(&query))
            .await
    }

    /// Streams the identity evidence. Each line is an
    /// [`EvidenceLine`](acquaint_api::profiles::EvidenceLine).
    pub async fn evidence(&self) -> Result<Response, ClientError> {
        self.call(self.authorized(Method::GET, &["v1", "identity", "evidence"])).await
    }

    /// Streams the audit log. Each line is an [`AuditLine`](acquaint_api::audit::AuditLine).
    pub async fn audit(&self, query: &AuditQuery) -> Result<Response, ClientError> {
        let request = self.authorized(Method::GET, &["v1", "audit"]);
        let given = [
            ("customer", &query.customer),
            ("key", &query.key),
            ("action", &query.action),
            ("from", &query.from),
            ("to", &query.to),
        ];
        self.call(request.query(&given).query(&parameters(&query.at))).await
    }

    /// Returns the health of the node.
    pub async fn ready(&self) -> Result<HealthBody, ClientError> {
        self.read(self.request(Method::GET, &["health", "ready"])).await
    }

    /// Returns the nodes of the cluster and the replicas of the node that answers.
    pub async fn cluster(&self) -> Result<ClusterBody, ClientError> {
        self.read(self.authorized(Method::GET, &["v1", "cluster"])).await
    }

    /// Returns the background work of the node that answers.
    pub async fn workers(&self) -> Result<WorkersBody, ClientError> {
        self.read(self.authorized(Method::GET, &["v1", "cluster", "workers"])).await
    }

    /// Assigns an id to a new node. The node needs the response to join the cluster.
    pub async fn admit_node(&self, node: &AdmitBody) -> Result<AdmissionBody, ClientError> {
        self.read(self.authorized(Method::POST, &["v1", "cluster", "nodes"]).json(node)).await
    }

    /// Starts the replication to an admitted node.
    pub async fn add_learner(&self, node: u64) -> Result<(), ClientError> {
        self.command(self.node_command(node, "add-learner")).await
    }

    /// Makes a learner that has caught up a voter.
    pub async fn promote_node(&self, node: u64) -> Result<(), ClientError> {
        self.command(self.node_command(node, "promote")).await
    }

    /// Removes a node from the cluster permanently.
    pub async fn remove_node(&self, node: u64) -> Result<(), ClientError> {
        let path = ["v1", "cluster", "nodes", &node.to_string()];
        self.command(self.authorized(Method::DELETE, &path)).await
    }

    /// Moves all leaderships away from a node, or allows it to lead again.
    pub async fn drain_node(&self, node: u64, draining: bool) -> Result<(), ClientError> {
        self.command(self.node_command(node, "drain").json(&DrainBody { draining })).await
    }

    /// Moves the leadership of a group to a node.
    pub async fn transfer_leader(&self, group: &str, to: u64) -> Result<(), ClientError> {
        let path = ["v1", "cluster", "groups", group, "transfer-leader"];
        self.command(self.authorized(Method::POST, &path).json(&TransferBody { to })).await
    }

    /// Compares the state of all replicas of each group.
    pub async fn compare_states(&self) -> Result<ComparisonsBody, ClientError> {
        self.read(self.authorized(Method::POST, &["v1", "cluster", "compare"])).await
    }

    /// Returns all workspaces with their quotas and sizes.
    pub async fn workspaces(&self) -> Result<WorkspacesBody, ClientError> {
        self.read(self.authorized(Method::GET, &["v1", "cluster", "workspaces"])).await
    }

    /// Replaces the quotas of a workspace.
    pub async fn set_quotas(
        &self,
        workspace: &str,
        quotas: &QuotasBody,
    ) -> Result<(), ClientError> {
        let path = ["v1", "cluster", "workspaces", workspace, "quotas"];
        self.command(self.authorized(Method::PUT, &path).json(quotas)).await
    }
}

impl Client {
    fn node_command(&self, node: u64, command: &str) -> RequestBuilder {
        self.authorized(Method::POST, &["v1", "cluster", "nodes", &node.to_string(), command])
    }
}
