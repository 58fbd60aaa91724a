//! Operator facts. The identity group decides on them, as on every change of its state.

use std::sync::Arc;

use acquaint_access::{Action, Caller, Operation, Workspace, now};
use acquaint_api::limits::FACT_TEXT_BYTES_MAX;
use acquaint_api::profiles::{FactBody, FactRequest, FactStatement, RevocationBody};
use acquaint_api::review::PreviewBody;
use acquaint_api::{ErrorCode, ProfileKey};
use acquaint_error::Error;
use acquaint_identity::{
    EvidenceIdentifier, Fact, FactId, FactRow, Rank, Reader, Refusal, RevokedMessage, RowKey,
    RowValue, Source, Statement, Undo,
};
use acquaint_ingest::stored_source;
use acquaint_profile::{Identifier, IdentifierId, Timestamp};
use acquaint_reports::revocation;
use acquaint_storage::Graph;
use acquaint_storage::command::{IdentityCommand, IdentityOutcome};
use acquaint_storage::row::ALL_CUSTOMERS;
use rand::RngExt;

use super::revoke_statements::opt_outs_of;
use crate::Node;

impl Node {
    /// Adds a fact. Lookups that begin after the return show its effect, or report pending work.
    pub async fn put_fact(
        &self,
        caller: &Caller,
        request: &FactRequest,
    ) -> Result<FactBody, Error> {
        // The time ranks facts, and an erasure undoes only earlier ones.
        let at = self.local.clock().steady();
        let id = new_fact_id(at);
        let operation =
            self.operation_of_fact(caller, Action::StateFact, id, &request.statement)?;
        let state = async {
            self.keep_opt_outs(caller, &request.statement).await?;
            self.state_fact(caller, id, at, request).await
        };
        self.audit.audited_change(caller, operation, state).await
    }

    /// Adds a fact of an export, with its id and time. Repeating it changes nothing.
    pub async fn restore_fact(&self, caller: &Caller, fact: &FactBody) -> Result<FactBody, Error> {
        if let FactStatement::Safeguard { safeguard } = &fact.statement {
            return self.restore_safeguard(caller, fact, safeguard).await.map(|()| fact.clone());
        }
        let (id, at) = id_and_time(&fact.id, &fact.time, false)?;
        let request = FactRequest {
            statement: fact.statement.clone(),
            author: fact.author.clone(),
            reason: fact.reason.clone(),
        };
        let operation = self.operation_of_fact(caller, Action::RestoreFact, id, &fact.statement)?;
        self.audit
            .audited_change(caller, operation, self.state_fact(caller, id, at, &request))
            .await
    }

    /// The effect that a fact would have now. Nothing is written.
    pub async fn preview_fact(
        &self,
        caller: &Caller,
        statement: &FactStatement,
    ) -> Result<PreviewBody, Error> {
        if let FactStatement::RevokeMessage { .. } = statement {
            // The anchors groups compute its effect on the evidence, not the resolver.
            let message = "cannot preview `revoke_message`: state the fact, and undo it if needed";
            return Err(Error::refused(ErrorCode::InvalidRequest, message));
        }
        let workspace = self.local.workspace(caller.workspace)?;
        let statement = self.statement(&workspace, statement)?;
        let (at, author, reason) = (now(), String::new(), String::new());
        self.check_unerased(&workspace, &statement.ends(), at).await?;
        let fact = Fact { id: new_fact_id(at), statement, author, reason, at_ms: at.0 };
        self.reports.preview(caller, fact).await
    }

    /// The operation on a fact, with the customers that it names.
    fn operation_of_fact(
        &self,
        caller: &Caller,
        action: Action,
        id: FactId,
        statement: &FactStatement,
    ) -> Result<Operation, Error> {
        let workspace = self.local.workspace(caller.workspace)?;
        let keys = match statement {
            FactStatement::MustLink { a, b } | FactStatement::NeverLink { a, b } => vec![a, b],
            FactStatement::Block { key }
            | FactStatement::Split { key }
            | FactStatement::RevokeMessage { key, .. } => vec![key],
            FactStatement::Revoke { .. }
            | FactStatement::RevokeStatements { .. }
            | FactStatement::RevokeOptOuts { .. }
            | FactStatement::Safeguard { .. } => {
                return Ok(action.on(&id.to_string()).about([ALL_CUSTOMERS]));
            }
        };
        // An invalid key is refused later, and that outcome is recorded.
        let keys = keys.into_iter().filter_map(|key| key.parse::<ProfileKey>().ok());
        let customers = keys.filter_map(|key| workspace.identifier_id(&key));
        Ok(action.on(&id.to_string()).about(customers))
    }

    async fn state_fact(
        &self,
        caller: &Caller,
        id: FactId,
        at: Timestamp,
        request: &FactRequest,
    ) -> Result<FactBody, Error> {
        self.local.check_space()?;
        let workspace = self.local.workspace(caller.workspace)?;
        for (name, text) in [("author", &request.author), ("reason", &request.reason)] {
            bounded(name, text)?;
        }
        self.learn_of_erasures().await;
        self.check_id_unerased(&workspace, id)?;
        if let FactStatement::RevokeMessage { key, .. } = &request.statement {
            self.check_unerased(&workspace, &[&identifier(&workspace, key)?], at).await?;
            // The locations of the message are read on this node.
            self.local.catch_up().await?;
        }
        let fact = Fact {
            id,
            statement: self.statement(&workspace, &request.statement)?,
            author: request.author.clone(),
            reason: request.reason.clone(),
            at_ms: at.0,
        };
        self.check_unerased(&workspace, &fact.statement.ends(), at).await?;
        let command = IdentityCommand::State { workspace: workspace.id, fact: fact.clone() };
        self.decide(&workspace, &command).await?;
        self.confirm_unerased(&workspace, std::slice::from_ref(&fact)).await?;
        if let Statement::RevokeMessage(message) = &fact.statement {
            self.exclude_message(&workspace, &fact, message).await?;
        }
        let mut statement = request.statement.clone();
        if let Statement::RevokeStatements(Source(scope)) = &fact.statement {
            statement = revocation(scope, self.take_back(&workspace, &fact, scope).await?);
        }
        Ok(FactBody {
            id: fact.id.to_string(),
            statement,
            author: fact.author,
            reason: fact.reason,
            time: Timestamp(fact.at_ms).to_string(),
        })
    }

    /// Withdraws a fact, and with it every effect. Its row stays, and names the author of the
    /// withdrawal.
    pub async fn undo_fact(&self, caller: &Caller, id: &str) -> Result<(), Error> {
        self.local.check_space()?;
        let workspace = self.local.workspace(caller.workspace)?;
        let Ok(fact) = id.parse::<FactId>() else {
            return Err(unknown_fact());
        };
        self.local.barrier().await?;
        let known = self.stored_fact(&workspace, fact)?;
        let statement = &known.fact.statement;
        let undo = async {
            if let Statement::RevokeStatements(source) = statement
                && self.revoke_statements(workspace.id, &source.0, fact, false).await?.pending
            {
                let message = "the statements are still being restored: repeat the request";
                return Err(Error::Unavailable { message: message.to_owned() });
            }
            self.withdraw(&workspace, fact, &caller.source, "undone through the API").await?;
            match statement {
                Statement::RevokeMessage(message) => {
                    self.include_message(&workspace, fact, message).await
                }
                _ => Ok(()),
            }
        };
        let operation = Action::UndoFact.on(&fact.to_string()).about(customers(statement));
        self.audit.audited_change(caller, operation, undo).await
    }

    fn stored_fact(&self, workspace: &Workspace, fact: FactId) -> Result<Arc<FactRow>, Error> {
        let (view, serving) = self.local.serving(workspace)?;
        match Graph::new(&view, serving.rules.partition).get(&RowKey::Fact { fact })? {
            Some(RowValue::Fact(known)) => Ok(known),
            _ => Err(unknown_fact()),
        }
    }

    /// Takes back the statements of a source, unless the fact has been undone since its export. If
    /// the groups refuse, the fact is withdrawn.
    async fn take_back(
        &self,
        workspace: &Workspace,
        fact: &Fact,
        source: &str,
    ) -> Result<Option<RevocationBody>, Error> {
        if self.stored_fact(workspace, fact.id)?.undone.is_some() {
            return Ok(None);
        }
        let done = self.revoke_statements(workspace.id, source, fact.id, true).await;
        if let Err(Error::Refused { message, .. }) = &done {
            self.revoke_statements(workspace.id, source, fact.id, false).await?;
            self.withdraw(workspace, fact.id, &fact.author, message).await?;
        }
        done.map(Some)
    }

    pub(super) async fn withdraw(
        &self,
        workspace: &Workspace,
        fact: FactId,
        author: &str,
        reason: &str,
    ) -> Result<(), Error> {
        let command = IdentityCommand::UndoFact {
            workspace: workspace.id,
            fact,
            undo: Undo { author: author.to_owned(), reason: reason.to_owned(), at_ms: now().0 },
        };
        self.decide(workspace, &command).await
    }

    /// Removes a message from the evidence of its anchors. If they refuse, the fact is withdrawn,
    /// since it would have no effect.
    async fn exclude_message(
        &self,
        workspace: &Workspace,
        fact: &Fact,
        message: &RevokedMessage,
    ) -> Result<(), Error> {
        for location in &message.strands {
            let done =
                self.revoke_message(workspace, *location, &message.message_id, fact.id, true).await;
            if let Err(Error::Refused { code, message: why }) = done {
                self.withdraw(workspace, fact.id, &fact.author, &why).await?;
                self.include_message(workspace, fact.id, message).await?;
                return Err(Error::refused(code, why));
            }
            done?;
        }
        Ok(())
    }

    /// Reverts [`Node::exclude_message`].
    async fn include_message(
        &self,
        workspace: &Workspace,
        fact: FactId,
        message: &RevokedMessage,
    ) -> Result<(), Error> {
        for location in &message.strands {
            self.revoke_message(workspace, *location, &message.message_id, fact, false).await?;
        }
        Ok(())
    }

    pub(crate) fn statement(
        &self,
        workspace: &Workspace,
        given: &FactStatement,
    ) -> Result<Statement, Error> {
        match given {
            FactStatement::MustLink { a, b } => {
                Ok(Statement::MustLink(identifier(workspace, a)?, identifier(workspace, b)?))
            }
            FactStatement::NeverLink { a, b } => {
                Ok(Statement::NeverLink(identifier(workspace, a)?, identifier(workspace, b)?))
            }
            FactStatement::Block { key } => Ok(Statement::Block(identifier(workspace, key)?)),
            FactStatement::RevokeMessage { key, message } => {
                bounded("message", message)?;
                let identifier = identifier(workspace, key)?;
                let strands = self.find_message(workspace, &identifier, message)?;
                Ok(Statement::RevokeMessage(RevokedMessage {
                    message_id: message.clone(),
                    identifier,
                    strands,
                }))
            }
            FactStatement::Split { key } => Ok(Statement::Split(identifier(workspace, key)?)),
            FactStatement::RevokeStatements { source, .. } => {
                bounded("source", source)?;
                Ok(Statement::RevokeStatements(Source(stored_source(source).to_owned())))
            }
            FactStatement::RevokeOptOuts { source, from, to, .. } => {
                bounded("source", source)?;
                let scope = opt_outs_of(stored_source(source), from, to.as_deref())?;
                Ok(Statement::RevokeStatements(Source(scope.to_string())))
            }
            FactStatement::Revoke { source } => {
                bounded("source", source)?;
                Ok(Statement::Revoke(Source(source.clone())))
            }
            FactStatement::Safeguard { .. } => {
                let message = "cannot state a safeguard: only the import of an export restores one";
                Err(Error::refused(ErrorCode::InvalidRequest, message))
            }
        }
    }

    pub(super) async fn decide(
        &self,
        workspace: &Workspace,
        command: &IdentityCommand,
    ) -> Result<(), Error> {
        let (group, within) = (workspace.identity_group, self.local.wait_max());
        match self.local.replica().decide(group, command, within).await? {
            IdentityOutcome::Taken { .. } => Ok(()),
            IdentityOutcome::Refused(Refusal::UnknownFact) => Err(unknown_fact()),
            IdentityOutcome::Refused(refusal) => {
                Err(Error::refused(ErrorCode::InvalidRequest, refusal.to_string()))
            }
            other => Err(Error::Inconsistent(format!("unexpected outcome of a fact: {other:?}"))),
        }
    }
}

/// The customers that a fact names.
pub(super) fn customers(statement: &Statement) -> Vec<IdentifierId> {
    let id = |identifier: &EvidenceIdentifier| IdentifierId(identifier.id.0);
    match statement {
        Statement::Revoke(_) | Statement::RevokeStatements(_) | Statement::Safeguard(_) => {
            vec![ALL_CUSTOMERS]
        }
        Statement::RevokeMessage(message) => vec![id(&message.identifier)],
        other => other.ends().into_iter().map(id).collect(),
    }
}

/// A new fact id: the time, by which facts are listed in order, then random bytes.
pub(crate) fn new_fact_id(at: Timestamp) -> FactId {
    let mut id: [u8; 16] = rand::rng().random();
    id[..8].copy_from_slice(&at.0.to_be_bytes());
    FactId(id)
}

/// The id and the time of an exported fact. Safeguards have their own range of ids.
pub(super) fn id_and_time(
    id: &str,
    time: &str,
    is_safeguard: bool,
) -> Result<(FactId, Timestamp), Error> {
    let invalid = |name: &str| {
        let message = format!("invalid `{name}`: expected that of an exported fact");
        Error::refused(ErrorCode::InvalidRequest, message)
    };
    let id = id.parse::<FactId>().ok().filter(|id| id.is_of_safeguard() == is_safeguard);
    let id = id.ok_or_else(|| invalid("id"))?;
    Ok((id, Timestamp::parse_rfc3339(time).map_err(|_| invalid("time"))?))
}

fn unknown_fact() -> Error {
    let message = "unknown fact id: GET /v1/facts lists the facts";
    Error::refused(ErrorCode::FactNotFound, message)
}

pub(crate) fn bounded(name: &str, text: &str) -> Result<(), Error> {
    if text.trim().is_empty() || text.len() > FACT_TEXT_BYTES_MAX {
        let message = format!("invalid `{name}`: expected 1 to {FACT_TEXT_BYTES_MAX} bytes");
        return Err(Error::refused(ErrorCode::InvalidRequest, message));
    }
    Ok(())
}

/// The identifier that a fact names. No message needs to contain it yet.
pub(super) fn identifier(workspace: &Workspace, text: &str) -> Result<EvidenceIdentifier, Error> {
    let refused =
        |error: acquaint_profile::Error| Error::refused(ErrorCode::InvalidKey, error.to_string());
    let Ok(ProfileKey::Identifier { namespace, value }) = text.parse() else {
        let message = "invalid identifier: expected `namespace:value`";
        return Err(Error::refused(ErrorCode::InvalidKey, message));
    };
    let (rank, spec) = workspace.namespaces.require(&namespace).map_err(refused)?;
    let identifier = Identifier::parse(spec, &value).map_err(refused)?;
    Ok(workspace.evidence_identifier(&identifier, Rank(rank)))
}
