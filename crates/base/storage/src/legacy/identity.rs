//! The identity rules and operator facts in a store of release 25b63bb.
//!
//! That release refused a build or a switch while earlier work was pending, which only its resolver
//! can tell. Such a command counts as accepted if it is not applied yet.

use std::collections::BTreeMap;

use acquaint_identity::{Fact, FactId, FactRow, RowKey, RowPrefix};
use acquaint_profile::WorkspaceId;

use super::frozen::{self, IdentityCommand, LegacyRules};
use crate::row::WorkspaceRow;
use crate::{Error, GroupId, Key, KeyRange, Read, Store, codec};

/// The only identity group of the release.
const GROUP: GroupId = GroupId::Identity(0);

/// The primary identity data of a workspace.
#[derive(Default)]
pub struct LegacyIdentity {
    /// The rules of the epochs that are kept.
    pub rules: BTreeMap<u32, LegacyRules>,
    /// The serving epoch.
    pub serving: u32,
    /// The epoch that is being built.
    pub building: Option<u32>,
    /// The last epoch. 0 if the workspace has no rules yet.
    pub last: u32,
    /// The facts. A revoked message has the strand ids of the release.
    pub facts: BTreeMap<FactId, FactRow>,
}

type Identities = BTreeMap<WorkspaceId, LegacyIdentity>;

pub(super) fn read(store: &Store, workspaces: &[WorkspaceRow]) -> Result<Identities, Error> {
    let mut all = Identities::new();
    for workspace in workspaces {
        all.insert(workspace.id, stored(store, workspace.id)?);
    }
    super::unapplied(store, GROUP, |command| {
        if codec::variant(command) != Some(frozen::OBSERVE) {
            apply(&mut all, frozen::decode(command)?);
        }
        Ok(())
    })?;
    Ok(all)
}

fn stored(store: &Store, workspace: WorkspaceId) -> Result<LegacyIdentity, Error> {
    let (view, key) = (store.view(), |row| Key::identity(GROUP, workspace, 0, row));
    let epochs = view.get_bytes(&key(RowKey::Epochs), frozen::fields::<frozen::EpochsRow>)?;
    let (serving, building, _, last) = epochs.unwrap_or_default();
    let building = building.map(|(epoch, _)| epoch);
    let mut identity = LegacyIdentity { serving, building, last, ..LegacyIdentity::default() };
    for epoch in 1..=last {
        if let Some(rules) = view.get_bytes(&key(RowKey::Rules { epoch }), frozen::fields)? {
            identity.rules.insert(epoch, rules);
        }
    }
    for (_, row) in super::all(store, &KeyRange::identity(GROUP, workspace, 0, &RowPrefix::Facts))?
    {
        let (fact, undone): (frozen::Fact, _) = frozen::fields(&row)?;
        let fact = Fact::from(fact);
        identity.facts.insert(fact.id, FactRow { fact, undone });
    }
    Ok(identity)
}

fn apply(all: &mut Identities, command: IdentityCommand) {
    match command {
        IdentityCommand::Observe | IdentityCommand::Step { .. } => {}
        IdentityCommand::DefineWorkspace(workspace, rules) => {
            let one = all.entry(workspace).or_default();
            if one.last == 0 {
                (one.serving, one.last) = (1, 1);
                one.rules.insert(1, rules);
            }
        }
        IdentityCommand::State(workspace, fact) => {
            let (facts, fact) = (&mut all.entry(workspace).or_default().facts, Fact::from(fact));
            facts.entry(fact.id).or_insert(FactRow { fact, undone: None });
        }
        IdentityCommand::UndoFact(workspace, fact, undo) => {
            if let Some(row) = all.entry(workspace).or_default().facts.get_mut(&fact) {
                row.undone.get_or_insert(undo);
            }
        }
        IdentityCommand::BuildRules(workspace, rules) => {
            let one = all.entry(workspace).or_default();
            if one.building.is_none() {
                one.last += 1;
                one.building = Some(one.last);
                one.rules.insert(one.last, rules);
            }
        }
        IdentityCommand::SwitchRules(workspace, epoch) => {
            let one = all.entry(workspace).or_default();
            one.serving = one.building.take_if(|next| *next == epoch).unwrap_or(one.serving);
        }
        IdentityCommand::CancelRules(workspace, epoch) => {
            all.entry(workspace).or_default().building.take_if(|next| *next == epoch);
        }
    }
}
