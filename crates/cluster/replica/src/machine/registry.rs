//! The state machine of the registry: workspaces, access keys, the slot map, the nodes of the
//! cluster, the audit log, and webhooks.

use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};

use acquaint_consensus::{At, Machine};
use acquaint_feed::FeedWriter;
use acquaint_identity::Source;
use acquaint_profile::WorkspaceId;
use acquaint_storage::command::{AnnotatorRow, LifecycleCommand, RegistryCommand, RegistryOutcome};
use acquaint_storage::row::{
    AllChanged, BackupRow, FeedChange, OrderSources, PrivacyPolicyRow, QuotasRow, SettingRow,
    SourceRow, StoryRules, WorkspaceNameRow, WorkspaceRow, consent_purposes_setting,
    opt_outs_setting, things_setting, trait_rules_setting,
};
use acquaint_storage::{Batch, Error, Key, NameHash, Read, SlotMap, codec};
use bytes::Bytes;
use parking_lot::Mutex;
use tokio::sync::watch;

use super::access_keys::{self, Rotation};
use super::{audit, lifecycle, members, peer_proof, segments, webhooks};
use crate::workspaces::Workspaces;

/// The setting with the slot map.
pub const SLOT_MAP: &str = "slot_map";

/// The state machine of the registry.
pub struct RegistryMachine {
    workspaces: Arc<Workspaces>,
    /// Whether `workspaces` differs from the rows. Counts of messages, audit records and webhooks
    /// do not change it.
    is_stale: AtomicBool,
    /// Whether `workspaces` has been reloaded since the last hint.
    is_news: AtomicBool,
    /// The applied index at which `workspaces` was reloaded last.
    applied: watch::Sender<u64>,
    feed: FeedWriter,
    /// The erasures that are applied but not readable yet.
    saved: Mutex<Vec<lifecycle::Saved>>,
}

impl RegistryMachine {
    /// The state machine. It reloads `workspaces` after each write.
    pub fn new(workspaces: Arc<Workspaces>, feed: FeedWriter) -> Self {
        Self {
            workspaces,
            is_stale: AtomicBool::new(true),
            is_news: AtomicBool::new(false),
            applied: watch::Sender::new(0),
            feed,
            saved: Mutex::default(),
        }
    }

    /// Changes after each write that changes the workspaces, their keys, or the nodes.
    pub fn hints(&self) -> watch::Receiver<u64> {
        self.applied.subscribe()
    }
}

impl Machine for RegistryMachine {
    fn apply(&self, at: At, command: &[u8], batch: &mut Batch<'_>) -> Result<Bytes, Error> {
        let command = codec::decode::<RegistryCommand>(command)?;
        if !matches!(
            command,
            RegistryCommand::CountMessages { .. }
                | RegistryCommand::RecordAudit { .. }
                | RegistryCommand::PruneAudit { .. }
                | RegistryCommand::CreateWebhook { .. }
                | RegistryCommand::DeleteWebhook { .. }
                | RegistryCommand::ReplayWebhook { .. }
                | RegistryCommand::ReportWebhook { .. }
                | RegistryCommand::ChangeAnnotator { .. }
                | RegistryCommand::ChangeDelivery { .. }
                | RegistryCommand::RecordTransitions { .. }
                | RegistryCommand::SubscribeWebhook { .. }
                | RegistryCommand::Lifecycle(
                    LifecycleCommand::SaveErasures(_) | LifecycleCommand::Blank(..)
                )
        ) {
            self.is_stale.store(true, Ordering::Release);
        }
        let outcome = match command {
            RegistryCommand::DefineWorkspace(row) => define(row, batch)?,
            RegistryCommand::SetSlotMap(map) => set_slot_map(map, batch)?,
            RegistryCommand::Announce { node, member } => members::announce(node, member, batch)?,
            RegistryCommand::SetDraining { node, draining } => {
                members::set_draining(node, draining, batch)?
            }
            RegistryCommand::SetLayout(row) => super::layout::set(row, batch)?,
            RegistryCommand::PlanLayout(row) => super::layout::set_plan(row, batch),
            RegistryCommand::SetSite { node, site } => super::layout::set_site(node, site, batch)?,
            RegistryCommand::SetBackup(row) => {
                match row {
                    Some(row) => batch.put(&BackupRow::key(), &SettingRow::Backup(row)),
                    None => batch.delete(&BackupRow::key()),
                }
                RegistryOutcome::Done
            }
            RegistryCommand::Forget { node } => members::forget(node, batch)?,
            RegistryCommand::AllowCommands(version) => members::allow_commands(version, batch)?,
            RegistryCommand::SetOrderSources { workspace, names } => {
                self.order_sources(at, workspace, batch, |sources| sources.names = names)?
            }
            RegistryCommand::SetStoryRules { workspace, rules } => {
                let key = Key::Setting { name: StoryRules::setting(workspace) };
                batch.put(&key, &SettingRow::StoryRules(rules));
                let change = FeedChange::All(AllChanged::OrderSources);
                self.feed.put(at.index, [(workspace, change)], batch)?;
                RegistryOutcome::Done
            }
            RegistryCommand::SetOptOuts { workspace, opt_outs } => {
                let key = Key::Setting { name: opt_outs_setting(workspace) };
                batch.put(&key, &SettingRow::OptOuts(opt_outs));
                RegistryOutcome::Done
            }
            RegistryCommand::SetConsentPurposes { workspace, purposes } => {
                let key = Key::Setting { name: consent_purposes_setting(workspace) };
                batch.put(&key, &SettingRow::ConsentPurposes(purposes));
                let change = FeedChange::All(AllChanged::ConsentPurposes);
                self.feed.put(at.index, [(workspace, change)], batch)?;
                RegistryOutcome::Done
            }
            RegistryCommand::SetTraitRules { workspace, rules } => {
                let key = Key::Setting { name: trait_rules_setting(workspace) };
                batch.put(&key, &SettingRow::TraitRules(rules));
                RegistryOutcome::Done
            }
            RegistryCommand::ChangeAnnotator { workspace, change } => {
                let row = AnnotatorRow::read(workspace, batch)?.changed(change);
                batch.put(&AnnotatorRow::key(workspace), &SettingRow::Annotator(row));
                RegistryOutcome::Done
            }
            RegistryCommand::SeeServerOrder { workspace } => {
                self.order_sources(at, workspace, batch, |sources| sources.server_seen = true)?
            }
            RegistryCommand::SeeThing { workspace } => {
                let key = Key::Setting { name: things_setting(workspace) };
                batch.put(&key, &SettingRow::Things(workspace));
                self.feed.wake(workspace);
                RegistryOutcome::Done
            }
            RegistryCommand::CountMessages { node, sources } => {
                count_messages(node, sources, batch)?
            }
            RegistryCommand::SetQuotas { workspace, quotas } => {
                set_quotas(workspace, &quotas, batch)?
            }
            RegistryCommand::Admit { peer_address, http_address, key, expires_ms } => {
                let admitted = members::admit(at, peer_address, http_address, batch)?;
                peer_proof::issue_token(&admitted, key, expires_ms, batch);
                admitted
            }
            RegistryCommand::BindCertificate { node, name, token } => {
                peer_proof::bind(node, name, token, batch)?
            }
            RegistryCommand::ImportAccessKeys(keys) => access_keys::import(keys, batch)?,
            RegistryCommand::ConfigureAccessKeys(file) => access_keys::configure(&file, batch)?,
            RegistryCommand::CreateAccessKey { secret, key } => {
                access_keys::create(secret, &key, batch)?
            }
            RegistryCommand::RotateAccessKey {
                workspace,
                id,
                secret,
                identity_secret,
                at_ms,
                until_ms,
            } => {
                Rotation { workspace, id, secret, identity_secret, at_ms, until_ms }.apply(batch)?
            }
            RegistryCommand::RevokeAccessKey { workspace, id, at_ms } => {
                access_keys::revoke(workspace, &id, at_ms, batch)?
            }
            RegistryCommand::UseAccessKeys(used) => access_keys::record_use(used, batch)?,
            RegistryCommand::RecordAudit { records, limits } => {
                audit::record(at, records, &limits, batch)?
            }
            RegistryCommand::PruneAudit { workspace, limits } => {
                audit::prune(workspace, &limits, batch)?
            }
            RegistryCommand::SetPrivacyPolicy { workspace, text } => {
                set_privacy_policy(at, workspace, text, &self.feed, batch)?
            }
            RegistryCommand::CreateWebhook { workspace, id, webhook } => {
                webhooks::create(workspace, id, &webhook, batch)?
            }
            RegistryCommand::SubscribeWebhook { workspace, id, webhook, subscription } => {
                let outcome = webhooks::create(workspace, id, &webhook, batch)?;
                if outcome == RegistryOutcome::Done {
                    batch.put(&Key::Subscription { workspace, webhook: id }, &subscription);
                }
                outcome
            }
            RegistryCommand::SetExperience { workspace, row } => {
                self.feed.wake(workspace);
                segments::define(workspace, row, batch)?
            }
            RegistryCommand::RecordTransitions { workspace, after, rows, standings } => {
                self.feed.wake(workspace);
                segments::record(workspace, after, &rows, &standings, batch)?
            }
            RegistryCommand::Lifecycle(command) => {
                lifecycle::apply(at, command, &mut self.saved.lock(), batch)?
            }
            RegistryCommand::DeleteWebhook { workspace, id } => {
                webhooks::delete(workspace, id, batch)?
            }
            RegistryCommand::ReplayWebhook { workspace, id } => {
                self.feed.wake(workspace);
                webhooks::replay(workspace, id, batch)?
            }
            RegistryCommand::ChangeDelivery { workspace, id, change } => {
                webhooks::change_delivery(workspace, id, change, batch)?
            }
            RegistryCommand::ReportWebhook { workspace, id, report } => {
                webhooks::report(workspace, id, report, batch)?
            }
        };
        Ok(codec::encode(&outcome).into())
    }

    fn refresh(&self) -> Result<(), Error> {
        for (old, new) in self.saved.lock().drain(..) {
            self.workspaces.erasures().replace(old.as_ref(), &new);
        }
        if self.is_stale.swap(false, Ordering::AcqRel) {
            self.workspaces.reload()?;
            self.is_news.store(true, Ordering::Release);
        }
        self.feed.publish();
        Ok(())
    }

    fn restored(&self) -> Result<(), Error> {
        self.feed.restored();
        self.saved.lock().clear();
        self.workspaces.reload_erasures()?;
        self.is_stale.store(true, Ordering::Release);
        self.refresh()
    }

    fn published(&self, index: u64) {
        if self.is_news.swap(false, Ordering::AcqRel) {
            self.applied.send_replace(index);
        }
    }
}

impl RegistryMachine {
    /// Changes the sources whose orders count, and with them every profile of a workspace.
    fn order_sources(
        &self,
        at: At,
        workspace: WorkspaceId,
        batch: &mut Batch<'_>,
        change: impl FnOnce(&mut OrderSources),
    ) -> Result<RegistryOutcome, Error> {
        let key = Key::Workspace { id: workspace };
        let Some(mut row) = batch.get::<WorkspaceRow>(&key)? else {
            return Ok(refused("unknown workspace"));
        };
        let before = row.order_sources.clone();
        change(&mut row.order_sources);
        if row.order_sources != before {
            batch.put(&key, &row);
            let change = FeedChange::All(AllChanged::OrderSources);
            self.feed.put(at.index, [(workspace, change)], batch)?;
        }
        Ok(RegistryOutcome::Done)
    }
}

pub(super) fn refused(reason: impl Into<String>) -> RegistryOutcome {
    RegistryOutcome::Refused { reason: reason.into() }
}

fn define(row: WorkspaceRow, batch: &mut Batch<'_>) -> Result<RegistryOutcome, Error> {
    let by_id = Key::Workspace { id: row.id };
    let by_name = Key::WorkspaceName { name: NameHash::of(&row.name) };
    if let Some(known) = batch.get::<WorkspaceRow>(&by_id)? {
        let fixed = WorkspaceRow { order_sources: known.order_sources.clone(), ..row };
        return Ok(if known == fixed {
            RegistryOutcome::Done
        } else {
            refused("workspace number is already in use")
        });
    }
    if batch.contains(&by_name)? {
        return Ok(refused("workspace name is already in use"));
    }
    batch.put(&by_name, &WorkspaceNameRow { id: row.id });
    batch.put(&by_id, &row);
    Ok(RegistryOutcome::Done)
}

fn set_quotas(
    workspace: WorkspaceId,
    quotas: &QuotasRow,
    batch: &mut Batch<'_>,
) -> Result<RegistryOutcome, Error> {
    if !batch.contains(&Key::Workspace { id: workspace })? {
        return Ok(refused("unknown workspace"));
    }
    batch.put(&Key::Quotas { workspace }, quotas);
    Ok(RegistryOutcome::Done)
}

/// Stores another policy under the next version.
fn set_privacy_policy(
    at: At,
    workspace: WorkspaceId,
    text: String,
    feed: &FeedWriter,
    batch: &mut Batch<'_>,
) -> Result<RegistryOutcome, Error> {
    if !batch.contains(&Key::Workspace { id: workspace })? {
        return Ok(refused("unknown workspace"));
    }
    let key = Key::Setting { name: PrivacyPolicyRow::setting(workspace) };
    let version = match batch.get(&key)? {
        Some(SettingRow::PrivacyPolicy(known)) if known.text == text => {
            return Ok(RegistryOutcome::Done);
        }
        Some(SettingRow::PrivacyPolicy(known)) => known.version + 1,
        _ => 1,
    };
    batch.put(&key, &SettingRow::PrivacyPolicy(PrivacyPolicyRow { version, text }));
    // Before the first policy, no purpose has a copy.
    if version > 1 {
        feed.put(at.index, [(workspace, FeedChange::All(AllChanged::Policy))], batch)?;
    }
    Ok(RegistryOutcome::Done)
}

/// Keeps the row with more messages, so that a command of unknown fate can arrive late.
fn count_messages(
    node: u64,
    sources: Vec<(WorkspaceId, SourceRow)>,
    batch: &mut Batch<'_>,
) -> Result<RegistryOutcome, Error> {
    for (workspace, mut row) in sources {
        if let Some(time) = lifecycle::blank_samples_through(workspace, batch)? {
            row.totals.blank_samples(time);
        }
        let source = Source(row.name.clone()).id();
        let key = Key::Source { workspace, source, node };
        let known = batch.get::<SourceRow>(&key)?;
        if known.is_none_or(|known| known.totals.messages() < row.totals.messages()) {
            batch.put(&key, &row);
        }
    }
    Ok(RegistryOutcome::Done)
}

/// Further identity groups need no new version: no slot moves, so positions stay valid.
fn set_slot_map(map: SlotMap, batch: &mut Batch<'_>) -> Result<RegistryOutcome, Error> {
    let key = Key::Setting { name: SLOT_MAP.to_owned() };
    if let Some(SettingRow::SlotMap(known)) = batch.get(&key)?
        && known.with_identity_groups(map.identity_groups) != map
        && known.version >= map.version
    {
        return Ok(refused("the slot map has this version already"));
    }
    batch.put(&key, &SettingRow::SlotMap(map));
    Ok(RegistryOutcome::Done)
}
