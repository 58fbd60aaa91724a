//! The primary data of an old identity group: the rules and the facts of its workspaces.

use acquaint_identity::{Fact, FactId, FactRow, Rules, Undo};
use acquaint_profile::WorkspaceId;
use acquaint_storage::GroupId;
use serde::Deserialize;
use serde::de::DeserializeOwned;

use super::{OldStore, Release, first, keys, value};
use crate::Error;

const ROW: &str = "row of an identity graph";
const COMMAND: &str = "command of an identity group";

/// The variants of the commands with evidence, which follows from the interactions.
const OBSERVE: u8 = 1;
const OVERTAKE: u8 = 8;

/// The last released version of the algorithm. Earlier ones had other standard rules.
const LAST_ALGORITHM: u32 = 3;

/// The rules of an epoch.
#[derive(Debug)]
pub(crate) struct OldRules {
    /// `None` in the first release, whose rules had another form.
    pub(crate) compiled: Option<Rules>,
    /// Whether they were compiled over today's standard rules.
    pub(crate) has_last_algorithm: bool,
    pub(crate) text: String,
    pub(crate) author: String,
    pub(crate) reason: String,
    pub(crate) at_ms: i64,
}

/// Compiled rules, the version and settings of their matching function, and their origin.
#[derive(Deserialize)]
struct RulesRow(Rules, (u32, Vec<u8>), String, String, String, i64);

impl From<RulesRow> for OldRules {
    fn from(RulesRow(rules, (algorithm, _), text, author, reason, at_ms): RulesRow) -> Self {
        let has_last_algorithm = algorithm == LAST_ALGORITHM;
        Self { compiled: Some(rules), has_last_algorithm, text, author, reason, at_ms }
    }
}

/// The epochs of a workspace.
#[derive(Clone, Copy, Debug)]
pub(crate) struct OldEpochs {
    pub(crate) serving: u32,
    pub(crate) building: Option<u32>,
    pub(crate) last: u32,
}

#[derive(Deserialize)]
enum BuildCursor {
    Evidence { _after: Option<([u8; 16], [u8; 16])> },
    Facts { _after: Option<[u8; 16]> },
    All,
}

/// The epoch that serves, is being built, is being removed, and the last one.
type EpochsRow = (u32, Option<(u32, BuildCursor)>, Option<(u32, bool)>, u32);

/// A command that can change rules or facts.
#[derive(Debug)]
pub(crate) enum OldIdentityCommand {
    DefineWorkspace(WorkspaceId, OldRules),
    State(WorkspaceId, Fact),
    UndoFact(WorkspaceId, FactId, Undo),
    EraseFact(WorkspaceId, FactId),
    BuildRules(WorkspaceId, OldRules),
    SwitchRules(WorkspaceId, u32),
    CancelRules(WorkspaceId, u32),
}

/// All commands, with the rules and the facts of a release. Those with evidence are never decoded.
#[derive(Deserialize)]
enum Command<R, F> {
    DefineWorkspace(WorkspaceId, R),
    Observe,
    State(WorkspaceId, F),
    UndoFact(WorkspaceId, FactId, Undo),
    Step { _workspace: WorkspaceId },
    BuildRules(WorkspaceId, R),
    SwitchRules(WorkspaceId, u32),
    CancelRules(WorkspaceId, u32),
    Overtake,
    EraseFact(WorkspaceId, FactId),
    StepByVertex { _workspace: WorkspaceId },
}

/// Decodes a command. `None` if it changes only what is computed again.
pub(crate) fn command(release: Release, bytes: &[u8]) -> Result<Option<OldIdentityCommand>, Error> {
    match (value::variant(COMMAND, bytes)?, release) {
        (OBSERVE | OVERTAKE, _) => Ok(None),
        (_, Release::First) => command_with::<first::Rules, first::Fact>(bytes),
        (_, Release::Later) => command_with::<RulesRow, Fact>(bytes),
    }
}

fn command_with<R, F>(bytes: &[u8]) -> Result<Option<OldIdentityCommand>, Error>
where
    R: DeserializeOwned + Into<OldRules>,
    F: DeserializeOwned + Into<Fact>,
{
    use OldIdentityCommand as Old;
    Ok(Some(match value::command::<Command<R, F>>(COMMAND, bytes)? {
        Command::DefineWorkspace(workspace, rules) => Old::DefineWorkspace(workspace, rules.into()),
        Command::State(workspace, fact) => Old::State(workspace, fact.into()),
        Command::UndoFact(workspace, fact, undo) => Old::UndoFact(workspace, fact, undo),
        Command::EraseFact(workspace, fact) => Old::EraseFact(workspace, fact),
        Command::BuildRules(workspace, rules) => Old::BuildRules(workspace, rules.into()),
        Command::SwitchRules(workspace, epoch) => Old::SwitchRules(workspace, epoch),
        Command::CancelRules(workspace, epoch) => Old::CancelRules(workspace, epoch),
        Command::Observe
        | Command::Overtake
        | Command::Step { .. }
        | Command::StepByVertex { .. } => return Ok(None),
    }))
}

pub(super) fn epochs(bytes: &[u8]) -> Result<OldEpochs, Error> {
    let (serving, building, _retiring, last): EpochsRow = value::fields(ROW, bytes)?;
    Ok(OldEpochs { serving, building: building.map(|(epoch, _)| epoch), last })
}

pub(super) fn rules(release: Release, bytes: &[u8]) -> Result<OldRules, Error> {
    match release {
        Release::First => value::fields::<first::Rules>(ROW, bytes).map(OldRules::from),
        Release::Later => value::fields::<RulesRow>(ROW, bytes).map(OldRules::from),
    }
}

pub(super) fn fact(release: Release, bytes: &[u8]) -> Result<FactRow, Error> {
    if release == Release::Later {
        return value::fields(ROW, bytes);
    }
    let (fact, undone): (first::Fact, _) = value::fields(ROW, bytes)?;
    Ok(FactRow { fact: fact.into(), undone })
}

impl OldStore {
    /// The epochs of a workspace. `None` if it has no rules yet.
    pub(crate) fn epochs(
        &self,
        group: GroupId,
        workspace: WorkspaceId,
    ) -> Result<Option<OldEpochs>, Error> {
        let row = self.row(&keys::of_inputs(group, workspace, keys::EPOCHS))?;
        row.map(|row| epochs(&row)).transpose()
    }

    /// The rules of an epoch. Those of the oldest epochs are not kept.
    pub(crate) fn rules(
        &self,
        group: GroupId,
        workspace: WorkspaceId,
        epoch: u32,
    ) -> Result<Option<OldRules>, Error> {
        let mut key = keys::of_inputs(group, workspace, keys::RULES);
        key.extend(epoch.to_be_bytes());
        self.row(&key)?.map(|row| rules(self.release(), &row)).transpose()
    }

    /// The facts of a workspace after a key, each with its key.
    pub(crate) fn facts(
        &self,
        group: GroupId,
        workspace: WorkspaceId,
        after: &[u8],
    ) -> Result<impl Iterator<Item = Result<(Vec<u8>, FactRow), Error>> + use<'_>, Error> {
        let rows = self.rows(&keys::of_inputs(group, workspace, keys::FACT), after)?;
        Ok(rows.map(|row| row.and_then(|(key, row)| Ok((key, fact(self.release(), &row)?)))))
    }
}
