//! Workspaces and access keys: a copy of the registry's rows in memory.
//!
//! - The copy is replaced as a whole after each write of the registry.
//! - Write keys and tokens are stored as digests only. The lookup compares digests, so its duration
//!   reveals nothing about a key.
//! - Each start creates the workspaces of the configuration that are missing.
//!   Secret, region and namespaces of a workspace are fixed, and a difference is an error.
//! - Each key records the hour of its latest use. A worker writes it to the registry.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;
use std::sync::atomic::{AtomicI64, Ordering};

use acquaint_access::{
    Caller, LoginSecret, Memo, PrivacyPolicy, Scope, StoredExperience, Workspace, now,
};
use acquaint_api::audit::Surface;
use acquaint_identity::Trust;
use acquaint_profile::{WorkspaceId, Zone};
use acquaint_storage::row::{
    AccessKeyRow, AccessRight, ExperienceRow, PrivacyPolicyRow, QuotasRow, RetentionRow,
    SettingRow, StoryRules, UndoRow, WorkspaceRow, consent_purposes_setting, opt_outs_setting,
    trait_rules_setting,
};
use acquaint_storage::{GroupId, Key, KeyDigest, KeyRange, Order, Read, Store};
use arc_swap::ArcSwap;
use parking_lot::Mutex;

use crate::Erasures;
use crate::machine::access_keys::access_keys;
use crate::machine::members::members;

/// Workspaces of a cluster, at most.
pub const WORKSPACES_MAX: usize = 10_000;
/// Settings of a cluster, at most: one of each kind for a workspace or a node, and a few others.
const SETTINGS_MAX: usize = 16 * WORKSPACES_MAX;

/// The precision of the time at which a key was used.
const HOUR_MS: i64 = 3_600_000;

/// The rows of the registry in one view.
#[derive(Debug, Default)]
struct Table {
    workspaces: BTreeMap<WorkspaceId, Arc<Workspace>>,
    /// The number of workspaces by identity group.
    counts: BTreeMap<GroupId, usize>,
    keys: BTreeMap<KeyDigest, Holder>,
    /// See [`Workspaces::are_open`].
    is_open: bool,
    /// The nodes that have started and do not drain.
    serving_nodes: usize,
}

/// An access key, with the caller that it authenticates. An identity secret authenticates none.
#[derive(Debug)]
struct Holder {
    row: AccessKeyRow,
    caller: Caller,
    /// The hour of the latest use, in milliseconds since 1970.
    used_ms: AtomicI64,
}

/// The copy in memory.
pub struct Workspaces {
    store: Store,
    table: ArcSwap<Table>,
    /// The names of the workspaces that trust their pages, by the file of this node.
    trusting: Mutex<BTreeSet<String>>,
    /// Held during a reload, so that an older view never replaces a newer one.
    reloading: Mutex<()>,
    erasures: Erasures,
}

impl Workspaces {
    /// Reads the rows of the registry.
    pub fn open(store: Store) -> Result<Self, acquaint_storage::Error> {
        let workspaces = Self {
            store,
            table: ArcSwap::default(),
            trusting: Mutex::default(),
            reloading: Mutex::new(()),
            erasures: Erasures::default(),
        };
        workspaces.reload_erasures()?;
        workspaces.reload()?;
        Ok(workspaces)
    }

    /// The erasures. They are many, so they follow each change instead of being replaced.
    pub fn erasures(&self) -> &Erasures {
        &self.erasures
    }

    pub(crate) fn reload_erasures(&self) -> Result<(), acquaint_storage::Error> {
        self.erasures.reload(&self.store)
    }

    /// Sets the names of the workspaces that trust their pages.
    pub fn trust_pages_of(&self, names: BTreeSet<String>) -> Result<(), acquaint_storage::Error> {
        *self.trusting.lock() = names;
        self.reload()
    }

    /// Reads the rows of the registry again.
    pub fn reload(&self) -> Result<(), acquaint_storage::Error> {
        let _reloading = self.reloading.lock();
        let view = self.store.view();
        let (before, mut table) = (self.table.load(), Table::default());
        let mut identity_secrets: BTreeMap<WorkspaceId, Vec<LoginSecret>> = BTreeMap::new();
        let mut public_sources: BTreeMap<WorkspaceId, BTreeSet<String>> = BTreeMap::new();
        for (digest, row) in access_keys(&view)? {
            if let AccessRight::VerifyLogins(secret) = &row.right
                && row.revoked_ms.is_none()
            {
                let secret = LoginSecret { secret: secret.clone(), expires_ms: row.expires_ms };
                identity_secrets.entry(row.workspace).or_default().push(secret);
            }
            if let AccessRight::Write(Trust::Public) = row.right {
                public_sources.entry(row.workspace).or_default().insert(row.id.clone());
            }
            // The registry has a use only later.
            let holder = Holder::of(row);
            if let Some(known) = before.keys.get(&digest) {
                holder.used_ms.fetch_max(known.used_ms.load(Ordering::Relaxed), Ordering::Relaxed);
            }
            table.keys.insert(digest, holder);
        }
        table.is_open =
            table.keys.values().all(|key| key.row.workspace == AccessKeyRow::NO_WORKSPACE);
        let mut quotas = BTreeMap::new();
        let range = KeyRange::quotas();
        for (key, row) in view.scan::<QuotasRow>(&range, Order::Ascending, WORKSPACES_MAX)? {
            if let Key::Quotas { workspace } = key {
                quotas.insert(workspace, row);
            }
        }
        let (mut policies, mut stories) = (BTreeMap::new(), BTreeMap::new());
        let (mut experiences, mut retentions) = (BTreeMap::new(), BTreeMap::new());
        let (mut opt_outs, mut undos) = (BTreeMap::new(), BTreeMap::new());
        let (mut trait_rules, mut with_things) = (BTreeMap::new(), BTreeSet::new());
        let mut consent_purposes = BTreeMap::new();
        for (key, row) in view.scan(&KeyRange::settings(), Order::Ascending, SETTINGS_MAX)? {
            let Key::Setting { name } = key else { continue };
            match row {
                SettingRow::PrivacyPolicy(policy) => policies.extend([(name, policy)]),
                SettingRow::StoryRules(rules) => stories.extend([(name, rules)]),
                SettingRow::Experience(row) => experiences.extend([(name, row)]),
                SettingRow::Retention(row) => retentions.extend([(name, row)]),
                SettingRow::Undo(row) => undos.extend([(name, row)]),
                SettingRow::OptOuts(purposes) => opt_outs.extend([(name, purposes)]),
                SettingRow::ConsentPurposes(all) => consent_purposes.extend([(name, all)]),
                SettingRow::TraitRules(rules) => trait_rules.extend([(name, rules)]),
                SettingRow::Things(workspace) => with_things.extend([workspace]),
                _ => {}
            }
        }
        let range = KeyRange::workspaces();
        for (_, row) in view.scan::<WorkspaceRow>(&range, Order::Ascending, WORKSPACES_MAX)? {
            let secrets = identity_secrets.remove(&row.id).unwrap_or_default();
            let quotas = quotas.remove(&row.id).unwrap_or_default();
            let privacy = self.privacy_policy(&row, &mut policies);
            let story = stories.remove(&StoryRules::setting(row.id)).unwrap_or_default();
            let defined = experiences.remove(&ExperienceRow::setting(row.id)).unwrap_or_default();
            let experience = match before.workspaces.get(&row.id) {
                // The parsed form stays, since neither of its inputs has changed.
                Some(known) if known.stored_experience.row == defined && known.story == story => {
                    Arc::clone(&known.stored_experience)
                }
                _ => {
                    let zone = defined.settings.as_deref().and_then(zone_in).unwrap_or_default();
                    Arc::new(StoredExperience { row: defined, zone, parsed: Memo::default() })
                }
            };
            let mut workspace = Workspace::of(row, secrets, quotas, privacy, story, experience);
            workspace.namespaces = workspace.namespaces.with_vendor_ids();
            workspace.public_sources = public_sources.remove(&workspace.id).unwrap_or_default();
            workspace.trusts_pages = self.trusting.lock().contains(&workspace.name);
            workspace.retention = retentions.remove(&RetentionRow::setting(workspace.id));
            workspace.undo = undos.remove(&UndoRow::setting(workspace.id));
            workspace.opt_outs =
                opt_outs.remove(&opt_outs_setting(workspace.id)).unwrap_or_default();
            if let Some(all) = consent_purposes.remove(&consent_purposes_setting(workspace.id)) {
                workspace.set_consent_purposes(all);
            }
            if let Some(rules) = trait_rules.remove(&trait_rules_setting(workspace.id)) {
                workspace.set_trait_rules(rules);
            }
            workspace.set_things(with_things.contains(&workspace.id));
            *table.counts.entry(workspace.identity_group).or_default() += 1;
            table.workspaces.insert(workspace.id, Arc::new(workspace));
        }
        let members = members(&view)?;
        let serving = members.iter().filter(|(_, row)| row.commands > 0 && !row.draining);
        table.serving_nodes = serving.count();
        self.table.store(Arc::new(table));
        Ok(())
    }

    /// The policy of a workspace. It is read again only if it has changed.
    fn privacy_policy(
        &self,
        workspace: &WorkspaceRow,
        rows: &mut BTreeMap<String, PrivacyPolicyRow>,
    ) -> Arc<PrivacyPolicy> {
        let Some(row) = rows.remove(&PrivacyPolicyRow::setting(workspace.id)) else {
            return Arc::default();
        };
        if let Some(known) = self.get(workspace.id)
            && known.privacy.version() == row.version
        {
            return Arc::clone(&known.privacy);
        }
        let namespaces = workspace.namespaces.clone().with_vendor_ids();
        let policy = PrivacyPolicy::parse(&row.text, row.version, &namespaces);
        Arc::new(policy.unwrap_or_else(|error| {
            // Another version of the program has stored it. Reads with a purpose then fail.
            tracing::error!(workspace = %workspace.name, error, "cannot read the privacy policy");
            PrivacyPolicy::without_purposes(row.version)
        }))
    }

    /// The workspace with this id.
    pub fn get(&self, id: WorkspaceId) -> Option<Arc<Workspace>> {
        self.table.load().workspaces.get(&id).cloned()
    }

    /// The identity group of a workspace.
    pub fn identity_group(&self, id: WorkspaceId) -> Option<GroupId> {
        self.table.load().workspaces.get(&id).map(|workspace| workspace.identity_group)
    }

    /// The number of workspaces in an identity group.
    pub fn count_in(&self, group: GroupId) -> usize {
        self.table.load().counts.get(&group).copied().unwrap_or(0)
    }

    /// The workspace with this name.
    pub fn by_name(&self, name: &str) -> Option<Arc<Workspace>> {
        let table = self.table.load();
        let mut workspaces = table.workspaces.values();
        workspaces.find(|workspace| workspace.name == name).cloned()
    }

    /// All workspaces, in order of their numbers.
    pub fn all(&self) -> Vec<Arc<Workspace>> {
        self.table.load().workspaces.values().cloned().collect()
    }

    /// Whether the cluster has several workspaces, which then share the nodes.
    pub fn are_several(&self) -> bool {
        self.table.load().workspaces.len() > 1
    }

    /// The number of nodes among which the rates of a workspace are divided.
    pub fn serving_nodes(&self) -> usize {
        self.table.load().serving_nodes.max(1)
    }

    /// The number of the next workspace.
    pub fn next_id(&self) -> WorkspaceId {
        let table = self.table.load();
        let last = table.workspaces.last_key_value();
        WorkspaceId(last.map_or(1, |(id, _)| id.0 + 1))
    }

    /// Whether callers need no key: the cluster never had one.
    pub fn are_open(&self) -> bool {
        self.table.load().is_open
    }

    /// The secrets of the access keys of a workspace.
    pub fn access_keys(&self, workspace: WorkspaceId) -> Vec<(KeyDigest, AccessKeyRow)> {
        let table = self.table.load();
        let keys = table.keys.iter().filter(|(_, holder)| holder.row.workspace == workspace);
        keys.map(|(digest, holder)| (*digest, holder.current())).collect()
    }

    /// The secrets of the access keys of all workspaces.
    pub fn all_access_keys(&self) -> BTreeMap<KeyDigest, AccessKeyRow> {
        self.table.load().keys.iter().map(|(digest, holder)| (*digest, holder.current())).collect()
    }

    /// The hours in which keys were used, if the registry does not have them yet.
    pub fn unwritten_uses(&self, max: usize) -> Vec<(KeyDigest, i64)> {
        let table = self.table.load();
        let used = table.keys.iter().filter_map(|(digest, holder)| {
            let used_ms = holder.current().used_ms;
            (used_ms > holder.row.used_ms).then_some((*digest, used_ms?))
        });
        used.take(max).collect()
    }

    /// The caller with this write key.
    pub fn holder_of_write_key(&self, key: &str) -> Option<Caller> {
        self.holder(KeyDigest::of(key), |right| matches!(right, AccessRight::Write(_)))
    }

    /// The caller with this token.
    pub fn holder_of_token(&self, token: &str) -> Option<Caller> {
        self.holder_of_digest(KeyDigest::of(token))
    }

    /// The same by the digest of the token.
    pub fn holder_of_digest(&self, token: KeyDigest) -> Option<Caller> {
        self.holder(token, |right| matches!(right, AccessRight::Token(_)))
    }

    /// The time at which the key with this digest expires, in milliseconds since 1970.
    pub fn expiry_of(&self, key: KeyDigest) -> Option<i64> {
        self.table.load().keys.get(&key)?.row.expires_ms
    }

    fn holder(&self, key: KeyDigest, is_of_kind: fn(&AccessRight) -> bool) -> Option<Caller> {
        let table = self.table.load();
        let holder = table.keys.get(&key)?;
        let now = now().0;
        if !is_of_kind(&holder.row.right)
            || !holder.row.is_valid(now)
            || holder.row.workspace == AccessKeyRow::NO_WORKSPACE
        {
            return None;
        }
        let hour = now - now.rem_euclid(HOUR_MS);
        // A plain load first: the hour rarely changes, and many threads read it.
        if holder.used_ms.load(Ordering::Relaxed) != hour {
            holder.used_ms.store(hour, Ordering::Relaxed);
        }
        Some(holder.caller.clone())
    }
}

impl Holder {
    fn of(row: AccessKeyRow) -> Self {
        let (trust, scopes) = match &row.right {
            AccessRight::Write(trust) => (*trust, BTreeSet::from([Scope::Ingest])),
            AccessRight::Token(names) => {
                let scopes = Scope::ALL.into_iter();
                let scopes = scopes.filter(|scope| names.contains(scope.as_str()));
                (Trust::Server, scopes.collect())
            }
            AccessRight::VerifyLogins(_) => (Trust::Public, BTreeSet::new()),
        };
        let caller = Caller {
            workspace: row.workspace,
            source: row.id.clone(),
            trust,
            scopes: Arc::new(scopes),
            purposes: Arc::new(row.purposes.clone()),
            messages_per_second: row.messages_per_second,
            reason: String::new(),
            surface: Surface::Api,
            confinement: None,
            proof: None,
        };
        let used_ms = AtomicI64::new(row.used_ms.unwrap_or(i64::MIN));
        Self { row, caller, used_ms }
    }

    /// The row with the latest use.
    fn current(&self) -> AccessKeyRow {
        let used_ms = self.used_ms.load(Ordering::Relaxed);
        let used_ms = (used_ms > i64::MIN).then_some(used_ms);
        AccessKeyRow { used_ms, ..self.row.clone() }
    }
}

/// The time zone that the stored settings of measures name.
fn zone_in(settings: &str) -> Option<Zone> {
    let settings: serde_json::Value = serde_json::from_str(settings).ok()?;
    Zone::named(settings["time_zone"].as_str()?.trim())
}
