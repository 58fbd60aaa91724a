//! The commands of an old registry.

use std::collections::BTreeSet;

use acquaint_profile::reading::OptOuts;
use acquaint_profile::rollup::TraitRules;
use acquaint_profile::{IdentifierId, IdentitySecret, Timestamp, WorkspaceId};
use acquaint_storage::command::{
    AnnotatorChange, AuditLimits, DeliveryChange, LifecycleCommand, RegistryCommand as Living,
    Trace, WebhookReport,
};
use acquaint_storage::row::{
    AccessKeyRow, BackupRow, ErasureRow, ExperienceRow, LayoutPlanRow, LayoutRow, MemberRow,
    QuotasRow, RetentionRow, SiteRow, SourceRow, StandingsRow, StoryRules, SubscriptionRow,
    TransitionsRow, UndoRow, WebhookRow, WorkspaceRow,
};
use acquaint_storage::{KeyDigest, SlotMap};
use serde::Deserialize;

use super::audit::OldAuditRecord;
use super::standings::{FirstStandings, FirstTransitions, Standings};
use super::{FirstAccessKey, upgraded};
use crate::Error;
use crate::old::erasure::OldErasureRow;
use crate::old::{Release, first, value};

const NAME: &str = "command of the registry";

/// The variants whose payloads had another form in the first release.
const DEFINE_WORKSPACE: u8 = 0;
const SET_ACCESS_KEYS: u8 = 1;

/// A command that can change primary data.
#[derive(Debug)]
pub(crate) enum OldRegistryCommand {
    /// Replaces all access keys.
    SetAccessKeys(Vec<(KeyDigest, AccessKeyRow)>),
    /// One that has the same meaning today.
    Living(Box<Living>),
}

/// Decodes a command. `None` if it has no meaning after the conversion.
pub(crate) fn command(release: Release, bytes: &[u8]) -> Result<Option<OldRegistryCommand>, Error> {
    let command = match (value::variant(NAME, bytes)?, release) {
        (DEFINE_WORKSPACE, Release::First) => {
            Command::DefineWorkspace(value::fields::<first::Workspace>(NAME, bytes)?.into())
        }
        (SET_ACCESS_KEYS, Release::First) => {
            return Ok(Some(set_access_keys::<first::AccessKey>(value::fields(NAME, bytes)?)));
        }
        _ => value::decode(NAME, bytes)?,
    };
    Ok(command.translated())
}

fn set_access_keys<K: Into<AccessKeyRow>>(keys: Vec<(KeyDigest, K)>) -> OldRegistryCommand {
    let keys = keys.into_iter().map(|(digest, key)| (digest, key.into()));
    OldRegistryCommand::SetAccessKeys(keys.collect())
}

#[derive(Deserialize)]
enum Command {
    DefineWorkspace(WorkspaceRow),
    SetAccessKeys(Vec<(KeyDigest, FirstAccessKey)>),
    SetSlotMap(SlotMap),
    Admit(String, String),
    Announce(u64, MemberRow),
    SetDraining(u64, bool),
    Forget(u64),
    AllowCommands { _version: u16 },
    SetOrderSources(WorkspaceId, BTreeSet<String>),
    SeeServerOrder(WorkspaceId),
    CountMessages(u64, Vec<(WorkspaceId, SourceRow)>),
    SetQuotas(WorkspaceId, QuotasRow),
    AdmitWithToken(String, String, [u8; 32], i64),
    BindCertificate(u64, String, Option<[u8; 32]>),
    ImportAccessKeys(Vec<(KeyDigest, AccessKeyRow)>),
    CreateAccessKey(KeyDigest, AccessKeyRow),
    RotateAccessKey(WorkspaceId, String, KeyDigest, Option<IdentitySecret>, i64, i64),
    RevokeAccessKey(WorkspaceId, String, i64),
    UseAccessKeys(Vec<(KeyDigest, i64)>),
    RecordAudit(Vec<OldAuditRecord>, AuditLimits),
    PruneAudit(WorkspaceId, AuditLimits),
    SetPrivacyPolicy(WorkspaceId, String),
    CreateWebhook(WorkspaceId, u64, WebhookRow),
    DeleteWebhook(WorkspaceId, u64),
    ReplayWebhook(WorkspaceId, u64),
    ReportWebhook(WorkspaceId, u64, WebhookReport),
    ChangeDelivery(WorkspaceId, u64, DeliveryChange),
    SetStoryRules(WorkspaceId, StoryRules),
    SetExperience(WorkspaceId, ExperienceRow),
    RecordTransitions(Recorded<FirstTransitions, FirstStandings>),
    SubscribeWebhook(WorkspaceId, u64, WebhookRow, SubscriptionRow),
    Lifecycle(Lifecycle),
    SetLayout(LayoutRow),
    PlanLayout(LayoutPlanRow),
    SetSite(u64, SiteRow),
    SetOptOuts(WorkspaceId, OptOuts),
    SetBackup(Option<BackupRow>),
    RecordAudiences(Recorded<TransitionsRow, Standings>),
    SetTraitRules(WorkspaceId, TraitRules),
    ChangeAnnotator(WorkspaceId, AnnotatorChange),
    SeeThing(WorkspaceId),
}

impl Command {
    fn translated(self) -> Option<OldRegistryCommand> {
        Some(OldRegistryCommand::Living(Box::new(match self {
            Self::SetAccessKeys(keys) => return Some(set_access_keys(keys)),
            Self::AllowCommands { .. } => return None,
            Self::DefineWorkspace(payload) => Living::DefineWorkspace(payload),
            Self::SetSlotMap(payload) => Living::SetSlotMap(payload),
            // Such a node needed no token. It gets one that has expired.
            Self::Admit(peer_address, http_address) => {
                Living::Admit { peer_address, http_address, key: [0; 32], expires_ms: 0 }
            }
            Self::Announce(node, member) => Living::Announce { node, member: upgraded(member) },
            Self::SetDraining(node, draining) => Living::SetDraining { node, draining },
            Self::Forget(node) => Living::Forget { node },
            Self::SetOrderSources(workspace, names) => Living::SetOrderSources { workspace, names },
            Self::SeeServerOrder(workspace) => Living::SeeServerOrder { workspace },
            Self::CountMessages(node, sources) => Living::CountMessages { node, sources },
            Self::SetQuotas(workspace, quotas) => Living::SetQuotas { workspace, quotas },
            Self::AdmitWithToken(peer_address, http_address, key, expires_ms) => {
                Living::Admit { peer_address, http_address, key, expires_ms }
            }
            Self::BindCertificate(node, name, token) => {
                Living::BindCertificate { node, name, token }
            }
            Self::ImportAccessKeys(payload) => Living::ImportAccessKeys(payload),
            Self::CreateAccessKey(secret, key) => Living::CreateAccessKey { secret, key },
            Self::RotateAccessKey(workspace, id, secret, identity_secret, at_ms, until_ms) => {
                Living::RotateAccessKey { workspace, id, secret, identity_secret, at_ms, until_ms }
            }
            Self::RevokeAccessKey(workspace, id, at_ms) => {
                Living::RevokeAccessKey { workspace, id, at_ms }
            }
            Self::UseAccessKeys(payload) => Living::UseAccessKeys(payload),
            Self::RecordAudit(records, limits) => Living::RecordAudit {
                records: records.into_iter().map(Into::into).collect(),
                limits,
            },
            Self::PruneAudit(workspace, limits) => Living::PruneAudit { workspace, limits },
            Self::SetPrivacyPolicy(workspace, text) => Living::SetPrivacyPolicy { workspace, text },
            Self::CreateWebhook(workspace, id, webhook) => {
                Living::CreateWebhook { workspace, id, webhook }
            }
            Self::DeleteWebhook(workspace, id) => Living::DeleteWebhook { workspace, id },
            Self::ReplayWebhook(workspace, id) => Living::ReplayWebhook { workspace, id },
            Self::ReportWebhook(workspace, id, report) => {
                Living::ReportWebhook { workspace, id, report }
            }
            Self::ChangeDelivery(workspace, id, change) => {
                Living::ChangeDelivery { workspace, id, change }
            }
            Self::SetStoryRules(workspace, rules) => Living::SetStoryRules { workspace, rules },
            Self::SetExperience(workspace, row) => Living::SetExperience { workspace, row },
            Self::RecordTransitions(payload) => payload.living(),
            Self::SubscribeWebhook(workspace, id, webhook, subscription) => {
                Living::SubscribeWebhook { workspace, id, webhook, subscription }
            }
            Self::Lifecycle(payload) => Living::Lifecycle(payload.living()?),
            Self::SetLayout(payload) => Living::SetLayout(payload),
            Self::PlanLayout(payload) => Living::PlanLayout(payload),
            Self::SetSite(node, site) => Living::SetSite { node, site },
            Self::SetOptOuts(workspace, opt_outs) => Living::SetOptOuts { workspace, opt_outs },
            Self::SetBackup(payload) => Living::SetBackup(payload),
            Self::RecordAudiences(payload) => payload.living(),
            Self::SetTraitRules(workspace, rules) => Living::SetTraitRules { workspace, rules },
            Self::ChangeAnnotator(workspace, change) => {
                Living::ChangeAnnotator { workspace, change }
            }
            Self::SeeThing(workspace) => Living::SeeThing { workspace },
        })))
    }
}

/// Transitions of a workspace after those with a number, and the new standings.
#[derive(Deserialize)]
struct Recorded<T, S>(WorkspaceId, u64, Vec<T>, Vec<(IdentifierId, S)>);

impl<T: Into<TransitionsRow>, S: Into<StandingsRow>> Recorded<T, S> {
    fn living(self) -> Living {
        let Self(workspace, after, rows, standings) = self;
        Living::RecordTransitions {
            workspace,
            after,
            rows: rows.into_iter().map(Into::into).collect(),
            standings: standings.into_iter().map(|(id, row)| (id, row.into())).collect(),
        }
    }
}

#[derive(Deserialize)]
enum Lifecycle {
    SaveErasures(Vec<OldErasureRow>),
    Blank(WorkspaceId, Vec<Trace>),
    BeginScrub(Timestamp),
    ReportScrub(u64, u64, Timestamp),
    SaveRetention(WorkspaceId, RetentionRow),
    AnnounceUndo(WorkspaceId, UndoRow),
    SaveRefusalSweep { _workspace: WorkspaceId, _slot: u16 },
}

impl Lifecycle {
    fn living(self) -> Option<LifecycleCommand> {
        Some(match self {
            Self::SaveErasures(rows) => {
                LifecycleCommand::SaveErasures(rows.into_iter().map(ErasureRow::from).collect())
            }
            Self::Blank(workspace, traces) => LifecycleCommand::Blank(workspace, traces),
            Self::BeginScrub(time) => LifecycleCommand::BeginScrub(time),
            Self::ReportScrub(node, round, time) => {
                LifecycleCommand::ReportScrub { node, round, time }
            }
            Self::SaveRetention(workspace, row) => LifecycleCommand::SaveRetention(workspace, row),
            Self::AnnounceUndo(workspace, row) => LifecycleCommand::AnnounceUndo(workspace, row),
            Self::SaveRefusalSweep { .. } => return None,
        })
    }
}
