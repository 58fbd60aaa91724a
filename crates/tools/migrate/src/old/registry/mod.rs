//! The rows of an old registry. All of them are primary data.

mod audit;
mod commands;
mod standings;

use acquaint_profile::reading::OptOuts;
use acquaint_profile::rollup::TraitRules;
use acquaint_profile::{IdentifierId, Timestamp, WorkspaceId};
use acquaint_storage::codec::Stored;
use acquaint_storage::command::{AnnotatorRow, COMMANDS, RegistryCommand};
use acquaint_storage::row::{
    AccessKeyRow, AccessRight, AttemptsRow, AuditExtentRow, AuditRow, AuditedCustomerRow,
    BackupRow, DeadLetterRow, DeliveryRow, ErasureRow, ExperienceRow, LayoutPlanRow, LayoutRow,
    MemberRow, PayloadRow, PeerProofRow, PrivacyPolicyRow, QuotasRow, RetentionRow, ScrubRow,
    SettingRow, SiteRow, SourceRow, StoryRules, SubscriptionRow, UndoRow, WebhookRow,
    WorkspaceNameRow, WorkspaceRow,
};
use acquaint_storage::{Batch, GroupId, Key, SlotMap};
use serde::Deserialize;

use self::audit::{OldAuditExtent, OldAuditRow};
use super::files::OldRow;
use super::{OldStore, Release, first, keys, value};
use crate::Error;

pub(crate) use commands::{OldRegistryCommand, command};

/// An access key of version 1: its workspace, its id and its permissions.
#[derive(Deserialize)]
struct FirstAccessKey(WorkspaceId, String, AccessRight);

impl From<FirstAccessKey> for AccessKeyRow {
    fn from(FirstAccessKey(workspace, id, right): FirstAccessKey) -> Self {
        Self::new(workspace, id, right)
    }
}

#[derive(Deserialize)]
enum Setting {
    SlotMap(SlotMap),
    Commands { _version: u16 },
    PeerProof(PeerProofRow),
    PrivacyPolicy(PrivacyPolicyRow),
    StoryRules(StoryRules),
    Experience(ExperienceRow),
    Scrub(ScrubRow),
    Retention(RetentionRow),
    BlankSamples(Timestamp),
    Layout(LayoutRow),
    LayoutPlan(LayoutPlanRow),
    Site(SiteRow),
    OptOuts(OptOuts),
    Backup(BackupRow),
    Undo(UndoRow),
    TraitRules(TraitRules),
    Annotator(AnnotatorRow),
    RefusalSweep { _slot: u16 },
    Things(WorkspaceId),
}

/// Decodes a setting. `None` if it has no meaning after the conversion.
fn setting(bytes: &[u8]) -> Result<Option<SettingRow>, Error> {
    Ok(Some(match value::decode::<Setting>("SettingRow", bytes)? {
        Setting::SlotMap(map) => SettingRow::SlotMap(map),
        Setting::PeerProof(row) => SettingRow::PeerProof(row),
        Setting::PrivacyPolicy(row) => SettingRow::PrivacyPolicy(row),
        Setting::StoryRules(rules) => SettingRow::StoryRules(rules),
        Setting::Experience(row) => SettingRow::Experience(row),
        Setting::Scrub(row) => SettingRow::Scrub(row),
        Setting::Retention(row) => SettingRow::Retention(row),
        Setting::BlankSamples(time) => SettingRow::BlankSamples(time),
        Setting::Layout(row) => SettingRow::Layout(row),
        Setting::LayoutPlan(row) => SettingRow::LayoutPlan(row),
        Setting::Site(row) => SettingRow::Site(row),
        Setting::OptOuts(purposes) => SettingRow::OptOuts(purposes),
        Setting::Backup(row) => SettingRow::Backup(row),
        Setting::Undo(row) => SettingRow::Undo(row),
        Setting::TraitRules(rules) => SettingRow::TraitRules(rules),
        Setting::Annotator(row) => SettingRow::Annotator(row),
        Setting::Things(workspace) => SettingRow::Things(workspace),
        Setting::Commands { .. } | Setting::RefusalSweep { .. } => return Ok(None),
    }))
}

fn access_key(release: Release, bytes: &[u8]) -> Result<AccessKeyRow, Error> {
    const NAME: &str = "AccessKeyRow";
    match (value::split(NAME, bytes)?, release) {
        ((1, body), Release::First) => value::body::<first::AccessKey>(NAME, body).map(Into::into),
        ((1, body), Release::Later) => value::body::<FirstAccessKey>(NAME, body).map(Into::into),
        ((2, body), _) => value::body(NAME, body),
        ((version, _), _) => Err(value::unknown_version(NAME, version)),
    }
}

fn erasure(bytes: &[u8]) -> Result<ErasureRow, Error> {
    let (version, body) = value::split("ErasureRow", bytes)?;
    super::erasure::decode(version, body)
}

/// A node as it is once it runs this program. The version 0 says that it has never started.
fn upgraded(member: MemberRow) -> MemberRow {
    MemberRow { commands: if member.commands == 0 { 0 } else { COMMANDS }, ..member }
}

/// Writes the living form of a row.
pub(crate) fn carry_over(
    release: Release,
    key: &Key,
    bytes: &[u8],
    batch: &mut Batch<'_>,
) -> Result<(), Error> {
    match key {
        Key::Workspace { .. } if release == Release::First => {
            batch.put(key, &first::workspace(bytes)?);
        }
        Key::Workspace { .. } => batch.put(key, &same::<WorkspaceRow>(bytes)?),
        Key::WorkspaceName { .. } => batch.put(key, &same::<WorkspaceNameRow>(bytes)?),
        Key::AccessKey { .. } => batch.put(key, &access_key(release, bytes)?),
        Key::Setting { .. } => setting(bytes)?.iter().for_each(|row| batch.put(key, row)),
        Key::Node { .. } => batch.put(key, &upgraded(same(bytes)?)),
        Key::Source { .. } => batch.put(key, &same::<SourceRow>(bytes)?),
        Key::Quotas { .. } => batch.put(key, &same::<QuotasRow>(bytes)?),
        Key::AuditRecord { .. } => {
            batch.put(key, &AuditRow::from(value::decode::<OldAuditRow>("AuditRow", bytes)?));
        }
        Key::AuditedCustomer { .. } => batch.put(key, &same::<AuditedCustomerRow>(bytes)?),
        Key::AuditExtent { .. } => {
            let old = value::decode::<OldAuditExtent>("AuditExtentRow", bytes)?;
            batch.put(key, &AuditExtentRow::from(old));
        }
        Key::Webhook { .. } => batch.put(key, &same::<WebhookRow>(bytes)?),
        Key::Delivery { .. } => batch.put(key, &same::<DeliveryRow>(bytes)?),
        Key::Attempts { .. } => batch.put(key, &same::<AttemptsRow>(bytes)?),
        Key::DeadLetter { .. } => batch.put(key, &same::<DeadLetterRow>(bytes)?),
        Key::Subscription { .. } => batch.put(key, &same::<SubscriptionRow>(bytes)?),
        Key::Standings { .. } => batch.put(key, &standings::standings(bytes)?),
        Key::Transitions { .. } => batch.put(key, &standings::transitions(bytes)?),
        Key::Erasure { .. } => batch.put(key, &erasure(bytes)?),
        other => return Err(value::broken("key", format!("{other} is no row of the registry"))),
    }
    Ok(())
}

/// Decodes a row that has the body of its living type.
fn same<T: Stored>(bytes: &[u8]) -> Result<T, Error> {
    value::decode(T::NAME, bytes)
}

impl OldStore {
    /// The profile ids of a workspace whose applied standings have version 1.
    pub(crate) fn first_standings(
        &self,
        workspace: WorkspaceId,
    ) -> Result<impl Iterator<Item = Result<IdentifierId, Error>> + use<'_>, Error> {
        let prefix = [&keys::REGISTRY[..], b"m", &workspace.0.to_be_bytes()].concat();
        let profile = |(key, row): OldRow| match (keys::registry(&key)?, row.first()) {
            (Key::Standings { profile, .. }, Some(1)) => Ok::<_, Error>(Some(profile)),
            _ => Ok(None),
        };
        Ok(self.rows(&prefix, &[])?.filter_map(move |row| row.and_then(profile).transpose()))
    }

    /// The rows of the registry after a key.
    pub(crate) fn registry_rows(
        &self,
        after: &[u8],
    ) -> Result<impl Iterator<Item = Result<OldRow, Error>> + use<'_>, Error> {
        self.rows(&keys::REGISTRY, after)
    }

    /// The groups of the cluster. The node, or an unapplied entry, can know of further identity
    /// groups.
    pub(crate) fn slot_map(&self) -> Result<Option<SlotMap>, Error> {
        let mut known = Vec::new();
        if let Some(row) = self.row(&[&keys::REGISTRY[..], b"tslot_map"].concat())?
            && let Some(SettingRow::SlotMap(map)) = setting(&row)?
        {
            known.push(map);
        }
        known.extend(self.node()?.map(|node| node.slot_map));
        if self.is_whole(GroupId::Registry)? {
            for entry in self.unapplied(GroupId::Registry, 0)? {
                if let (_, PayloadRow::Command(bytes)) = entry?
                    && !bytes.is_empty()
                    && let Some(OldRegistryCommand::Living(living)) =
                        command(self.release(), &bytes)?
                    && let RegistryCommand::SetSlotMap(map) = *living
                {
                    known.push(map);
                }
            }
        }
        Ok(known.into_iter().reduce(|map, other| map.with_identity_groups(other.identity_groups)))
    }
}
