//! Changes of the identity rules: build an epoch, switch to it, cancel it, or return to an earlier
//! one.

use acquaint_access::{Action, Caller, Workspace, now};
use acquaint_api::ErrorCode;
use acquaint_api::profiles::{BuildingBody, EpochBody, RulesBody, RulesRequest, RulesTextBody};
use acquaint_config::names;
use acquaint_error::Error;
use acquaint_identity::{EpochBuild, Rules, RulesRow};
use acquaint_profile::Timestamp;
use acquaint_replica::{ServingRules, rules_row};
use acquaint_storage::command::{IdentityCommand, IdentityOutcome};
use acquaint_storage::{Graph, PartitionId, Read};

use crate::Node;
use crate::admin::facts::bounded;

/// Previous epochs in a response, at most.
const EARLIER_MAX: usize = 64;

impl Node {
    /// The serving rules of a workspace, with the epoch that is being built and earlier ones.
    pub async fn rules(&self, caller: &Caller) -> Result<RulesBody, Error> {
        let rules = async {
            let workspace = self.local.workspace(caller.workspace)?;
            self.epochs_of(&workspace)
        };
        self.audit.audited_read(caller, Action::ReadRules, rules).await
    }

    fn epochs_of(&self, workspace: &Workspace) -> Result<RulesBody, Error> {
        let (view, serving) = self.local.serving(workspace)?;
        let serving_rules = &serving.rules;
        let epoch = |epoch| epoch_body(&view, serving_rules.partition, epoch);
        let building = match serving_rules.epochs.building {
            Some(next) => Some(BuildingBody {
                rules: epoch(next.epoch)?.ok_or_else(|| unknown_epoch(next.epoch))?,
                per_mille: next.cursor.per_mille(),
                ready: self.is_built(&view, serving_rules)?,
            }),
            None => None,
        };
        let serving = serving_rules.epochs.serving;
        let mut earlier = Vec::new();
        for number in (1..=serving_rules.epochs.last).rev() {
            let is_now = serving_rules.epochs.building.map(|next| next.epoch) == Some(number);
            if number == serving || is_now {
                continue;
            }
            // The rules of the oldest epochs are deleted first.
            match epoch(number)? {
                Some(body) if earlier.len() < EARLIER_MAX => earlier.push(body),
                _ => break,
            }
        }
        Ok(RulesBody {
            serving: epoch(serving)?.ok_or_else(|| unknown_epoch(serving))?,
            building,
            leaving: serving_rules.epochs.retiring.map(|leaving| leaving.epoch),
            earlier,
        })
    }

    /// The rules of an epoch, as the text that was submitted.
    pub async fn rules_text(&self, caller: &Caller, epoch: u32) -> Result<RulesTextBody, Error> {
        let text = async {
            let workspace = self.local.workspace(caller.workspace)?;
            let (view, serving) = self.local.serving(&workspace)?;
            let partition = serving.rules.partition;
            let row = rules_row(&view, PartitionId { epoch, ..partition })?;
            let row = row.ok_or_else(|| unknown_epoch(epoch))?;
            Ok(RulesTextBody { epoch: body(epoch, &row), rules: row.text })
        };
        self.audit.audited_read(caller, Action::ReadRules.on(&epoch.to_string()), text).await
    }

    /// Begins to build a partition by new rules. The serving partition continues, and new input
    /// enters both.
    pub async fn build_rules(
        &self,
        caller: &Caller,
        request: &RulesRequest,
    ) -> Result<EpochBody, Error> {
        self.local.check_space()?;
        let workspace = self.local.workspace(caller.workspace)?;
        for (name, text) in [("author", &request.author), ("reason", &request.reason)] {
            bounded(name, text)?;
        }
        if request.epoch.is_some() {
            // The rules of the epoch are read on this node.
            self.local.barrier().await?;
        }
        let mut row = self.wanted(&workspace, request)?;
        row.author.clone_from(&request.author);
        row.reason.clone_from(&request.reason);
        row.at_ms = now().0;
        let command = IdentityCommand::BuildRules { workspace: workspace.id, rules: row.clone() };
        let change = self.change_rules(&workspace, &command);
        match self.audit.audited_change(caller, Action::BuildRules, change).await? {
            IdentityOutcome::Building { epoch } => Ok(body(epoch, &row)),
            other => Err(unexpected(&other)),
        }
    }

    /// Makes the built partition of an epoch the serving one. Lookups after the response use it.
    pub async fn switch_rules(&self, caller: &Caller, epoch: u32) -> Result<(), Error> {
        let workspace = self.local.workspace(caller.workspace)?;
        let command = IdentityCommand::SwitchRules { workspace: workspace.id, epoch };
        let change = self.finish_rules_change(&workspace, &command);
        self.audit.audited_change(caller, Action::SwitchRules.on(&epoch.to_string()), change).await
    }

    /// Cancels the build of an epoch.
    pub async fn cancel_rules(&self, caller: &Caller, epoch: u32) -> Result<(), Error> {
        let workspace = self.local.workspace(caller.workspace)?;
        let command = IdentityCommand::CancelRules { workspace: workspace.id, epoch };
        let change = self.finish_rules_change(&workspace, &command);
        self.audit.audited_change(caller, Action::CancelRules.on(&epoch.to_string()), change).await
    }

    /// The rules in a request: a text, or the rules of an earlier epoch.
    fn wanted(&self, workspace: &Workspace, request: &RulesRequest) -> Result<RulesRow, Error> {
        let (view, serving) = self.local.serving(workspace)?;
        let partition = serving.rules.partition;
        let row_of = |epoch| {
            rules_row(&view, PartitionId { epoch, ..partition })?
                .ok_or_else(|| unknown_epoch(epoch))
        };
        match (&request.rules, request.epoch) {
            (Some(text), None) => {
                let rules = Rules::parse(text, &names(&workspace.namespaces))
                    .map_err(|error| Error::refused(ErrorCode::InvalidRules, error.to_string()))?;
                Ok(RulesRow {
                    // Safeguards name vertices, so these keep their ids.
                    matching: row_of(partition.epoch)?.matching,
                    rules,
                    text: text.clone(),
                    author: String::new(),
                    reason: String::new(),
                    at_ms: 0,
                })
            }
            (None, Some(epoch)) => row_of(epoch),
            _ => Err(Error::refused(
                ErrorCode::InvalidRequest,
                "expected either `rules`, the text of a rules file, or `epoch`, an earlier epoch",
            )),
        }
    }

    /// Whether the partition that is being built is complete.
    fn is_built<R: Read>(&self, rows: &R, serving_rules: &ServingRules) -> Result<bool, Error> {
        let Some((partition, cursor)) = serving_rules.building() else {
            return Ok(false);
        };
        let rules = self.local.epochs().rules(rows, partition)?;
        Ok(EpochBuild::new(&Graph::new(rows, partition), &rules, cursor).is_ready()?)
    }

    async fn finish_rules_change(
        &self,
        workspace: &Workspace,
        command: &IdentityCommand,
    ) -> Result<(), Error> {
        match self.change_rules(workspace, command).await? {
            IdentityOutcome::Settled => Ok(()),
            other => Err(unexpected(&other)),
        }
    }

    async fn change_rules(
        &self,
        workspace: &Workspace,
        command: &IdentityCommand,
    ) -> Result<IdentityOutcome, Error> {
        let outcome = self.local.propose(workspace.identity_group, command).await?;
        if let IdentityOutcome::NotNow(refusal) = outcome {
            return Err(Error::refused(ErrorCode::RulesConflict, refusal.to_string()));
        }
        self.local.replica().wake_steps(workspace.identity_group);
        Ok(outcome)
    }
}

fn epoch_body<R: Read>(
    rows: &R,
    partition: PartitionId,
    epoch: u32,
) -> Result<Option<EpochBody>, Error> {
    let row = rules_row(rows, PartitionId { epoch, ..partition })?;
    Ok(row.map(|row| body(epoch, &row)))
}

fn body(epoch: u32, row: &RulesRow) -> EpochBody {
    EpochBody {
        epoch,
        algorithm: row.matching.version,
        author: row.author.clone(),
        reason: row.reason.clone(),
        time: Timestamp(row.at_ms).to_string(),
    }
}

fn unknown_epoch(epoch: u32) -> Error {
    let message = format!("unknown epoch {epoch}: GET /v1/identity/rules lists the epochs");
    Error::refused(ErrorCode::InvalidRequest, message)
}

fn unexpected(outcome: &IdentityOutcome) -> Error {
    Error::Inconsistent(format!("unexpected outcome of a change of rules: {outcome:?}"))
}
