//! The use case of another system: it delivers an event to its connector.
//!
//! ```text
//! request ─► signature ─► mapping ─► ingest ─► context, if it is asked for ─► reply
//! ```
//!
//! - Success means that the messages are durable.
//! - An invalid message fails its event, so that the system sends it again. The others are stored,
//!   and are duplicates then.

use std::collections::BTreeSet;
use std::sync::Arc;

use acquaint_access::{Caller, Scope, now};
use acquaint_api::ErrorCode;
use acquaint_api::audit::Surface;
use acquaint_api::context::ContextQuery;
use acquaint_api::limits::BATCH_PARSED_BYTES_MAX;
use acquaint_api::tracking::json::parsed_bytes;
use acquaint_api::tracking::{Message, RejectReason, Verdict, VerdictKind};
use acquaint_connector::{BODY_BYTES_MAX, Error as ConnectorError, Protocol, Request};
use acquaint_error::Error;
use acquaint_identity::Trust;
use acquaint_ingest::IngestOptions;
use acquaint_profile::WorkspaceId;
use acquaint_replica::ReadGuarantee;
use futures::future::BoxFuture;

use super::Authorized;
use super::scopes::ReadOne;
use crate::Node;
use crate::connectors::{Listening, Outcome};

/// The messages that are parsed without a pause.
const STEP_MESSAGES: usize = 64;

/// The way to one connector. Each use case checks the sender itself.
pub struct ConnectorAccess {
    node: Arc<Node>,
    workspace: WorkspaceId,
    listening: Listening,
}

/// An event that a connector has taken.
pub struct Delivered {
    /// The body of the reply.
    pub reply: String,
    /// The verdicts on the messages.
    pub verdicts: Vec<Verdict>,
    outcome: Outcome,
}

/// The reason why a connector has not taken an event.
#[derive(Debug, thiserror::Error)]
pub enum DeliveryError {
    /// The request or the connector is at fault.
    #[error(transparent)]
    Connector(#[from] ConnectorError),
    /// The node cannot serve it at the moment.
    #[error(transparent)]
    Node(#[from] Error),
}

impl ConnectorAccess {
    /// The connector with these names, if this node has it.
    pub fn find(node: &Arc<Node>, workspace: &str, name: &str) -> Option<Self> {
        let listening = node.connectors.find(workspace, name)?;
        let workspace = node.local.workspaces().by_name(workspace)?.id;
        Some(Self { node: Arc::clone(node), workspace, listening })
    }

    /// The name, which is the source of the messages.
    pub fn name(&self) -> &str {
        &self.listening.connector.config.name
    }

    /// The protocol of the system.
    pub fn protocol(&self) -> &Protocol {
        self.listening.connector.converter.protocol()
    }

    /// The reply to a test of the URL.
    pub fn handshake(&self, request: &Request) -> Result<String, DeliveryError> {
        let reply = self.listening.connector.verifier.handshake(request);
        reply.map_err(DeliveryError::from).inspect_err(|error| self.count_failure(error))
    }

    /// Counts a request that the server has refused before the connector could read it.
    pub fn count_refusal(&self, code: ErrorCode) {
        let tally = &self.listening.tally;
        let reason = match code {
            ErrorCode::TooLarge => format!("size of the body exceeds limit {BODY_BYTES_MAX} bytes"),
            ErrorCode::InvalidEncoding => "cannot decompress the body".to_owned(),
            code => return tally.count(Outcome::Deferred, Some(deferral(code))),
        };
        // Its sender is not proved, and a stranger must not raise the alert of invalid events.
        tally.leave_out(Outcome::Invalid, &reason, 1);
    }

    /// Takes an event.
    pub fn deliver(&self, request: Request) -> BoxFuture<'_, Result<Delivered, DeliveryError>> {
        Box::pin(async move {
            let delivered =
                self.take(request).await.inspect_err(|error| self.count_failure(error))?;
            self.listening.tally.count(delivered.outcome, None);
            Ok(delivered)
        })
    }

    async fn take(&self, request: Request) -> Result<Delivered, DeliveryError> {
        let connector = &self.listening.connector;
        connector.verifier.verify(&request, now().0 / 1_000)?;
        let event = self.node.connectors.convert(&self.listening, request).await?;
        let verdicts = self.store(event.messages).await?;
        let context = match &event.context_key {
            Some(key) => self.context(key).await?,
            None => None,
        };
        let outcome = if verdicts.iter().any(|one| one.verdict != VerdictKind::Rejected) {
            Outcome::Stored
        } else if event.context_key.is_some() {
            Outcome::Answered
        } else {
            Outcome::Ignored
        };
        let (reply, tally) =
            (connector.converter.reply(context.as_deref())?, &self.listening.tally);
        for (reason, count) in &event.left_out {
            tally.leave_out(outcome, reason, *count);
        }
        for reason in verdicts.iter().filter_map(|verdict| verdict.reason) {
            tally.leave_out(outcome, &rejection(reason), 1);
        }
        Ok(Delivered { reply, verdicts, outcome })
    }

    async fn store(&self, texts: Vec<String>) -> Result<Vec<Verdict>, DeliveryError> {
        if texts.is_empty() {
            return Ok(Vec::new());
        }
        let (mut messages, mut text_bytes) = (Vec::with_capacity(texts.len()), 0);
        for text in texts {
            text_bytes += parsed_bytes(text.as_bytes());
            if text_bytes > BATCH_PARSED_BYTES_MAX {
                let limit = BATCH_PARSED_BYTES_MAX;
                return Err(failed(format!("size of the parsed messages exceeds limit {limit}")));
            }
            messages.push(Message::from_connector(text.as_bytes()));
            if messages.len() % STEP_MESSAGES == 0 {
                tokio::task::yield_now().await;
            }
        }
        let caller = self.caller(Scope::Ingest);
        let options = IngestOptions { text_bytes, ..IngestOptions::default() };
        let report = self.node.ingest.ingest_connector(&caller, messages, &options).await?;
        let mut reasons = report.verdicts.iter().filter_map(|verdict| verdict.reason);
        match reasons.find(|reason| self.is_fault_of_mapping(*reason)) {
            Some(reason) => Err(failed(rejection(reason))),
            None => Ok(report.verdicts),
        }
    }

    /// Whether a corrected mapping could save a rejected message.
    fn is_fault_of_mapping(&self, reason: RejectReason) -> bool {
        match reason {
            RejectReason::Erased | RejectReason::Expired => false,
            // A preset passes on what the system has, such as a withheld number.
            RejectReason::MissingIdentifier | RejectReason::InvalidIdentifier => {
                self.listening.connector.config.mapping.is_some()
            }
            _ => true,
        }
    }

    /// The context of the one customer with this key, as the purpose sees it.
    async fn context(&self, key: &str) -> Result<Option<String>, DeliveryError> {
        use ErrorCode::{IdentifierBlocked, IdentifierShared, InvalidKey, ProfileNotFound};
        let purposes = Arc::new(self.listening.connector.config.purpose.iter().cloned().collect());
        let caller = Caller { purposes, ..self.caller(Scope::ProfilesRead) };
        let reader = Authorized::<ReadOne>::new(&self.node, caller).map_err(Error::from)?;
        let query = ContextQuery::default();
        let read = reader.context(key, &query, &ReadGuarantee::default()).await?;
        // The texts of these errors can quote the key.
        match read.outcome.map_err(|error| error.code()) {
            Ok(context) => Ok(context.id.and(context.text)),
            Err(ProfileNotFound | IdentifierShared | IdentifierBlocked | InvalidKey) => Ok(None),
            Err(ErrorCode::InvalidRequest | ErrorCode::Forbidden) => {
                Err(failed("the privacy policy lacks the `purpose` of the connector".to_owned()))
            }
            Err(code) => Err(Error::refused(code, "cannot read the context").into()),
        }
    }

    fn caller(&self, scope: Scope) -> Caller {
        Caller {
            workspace: self.workspace,
            source: self.name().to_owned(),
            trust: Trust::Server,
            scopes: Arc::new(BTreeSet::from([scope])),
            purposes: Arc::default(),
            messages_per_second: self.listening.connector.config.messages_per_second,
            reason: String::new(),
            surface: Surface::Connector,
            confinement: None,
            proof: None,
        }
    }

    fn count_failure(&self, error: &DeliveryError) {
        let (outcome, reason) = match error {
            DeliveryError::Connector(ConnectorError::Unauthorized(reason)) => {
                (Outcome::Unauthorized, reason.clone())
            }
            DeliveryError::Connector(ConnectorError::Body(_)) => {
                (Outcome::Invalid, error.to_string())
            }
            DeliveryError::Connector(_) => (Outcome::Failed, error.to_string()),
            // Its text can name a customer.
            DeliveryError::Node(error) => (Outcome::Deferred, deferral(error.code())),
        };
        if matches!(outcome, Outcome::Invalid | Outcome::Failed) {
            let (workspace, connector) = (&self.listening.connector.workspace, self.name());
            tracing::warn!(workspace, connector, reason, "a connector cannot take an event");
        }
        self.listening.tally.count(outcome, Some(reason));
    }
}

fn rejection(reason: RejectReason) -> String {
    format!("a message is rejected as `{}`", reason.as_str())
}

fn deferral(code: ErrorCode) -> String {
    format!("the node reports `{}`", code.as_str())
}

fn failed(reason: String) -> DeliveryError {
    ConnectorError::Mapping { reason, raised: None }.into()
}
