//! Writes the configuration to the registry at every start.
//!
//! - Fixed settings are compared. Anchors, ids and matching keys depend on them, so a difference is
//!   an error that says what to do.
//! - Changes are proposed like every change of state. Repeating them changes nothing.

use std::collections::{BTreeMap, BTreeSet};

use acquaint_access::{Workspace, now};
use acquaint_config::{AuditReadsConfig, OrdersConfig, QuotasConfig, WorkspaceConfig};
use acquaint_error::Error;
use acquaint_identity::{Rules, RulesRow};
use acquaint_profile::{Namespaces, OrderRules, Region, WorkspaceId, WorkspaceSecret};
use acquaint_replica::proposals::propose_repeatable;
use acquaint_replica::{SLOT_MAP, ServingRules, matching};
use acquaint_storage::command::{
    AnchorsCommand, AnchorsOutcome, IdentityCommand, IdentityOutcome, RegistryCommand,
    RegistryOutcome,
};
use acquaint_storage::row::{NodeRow, OrderSources, SettingRow, WorkspaceRow};
use acquaint_storage::{GroupId, Key, Read, SlotMap, Store};
use rand::RngExt;

use super::follow_file::begin_to_follow;
use crate::node::DEFAULT_WORKSPACE;
use crate::{Node, StartupError};

/// The slot map in the registry, or else that of the data directory. The directory has further
/// identity groups first.
pub(crate) fn slot_map(store: &Store, row: &NodeRow) -> Result<SlotMap, Error> {
    let key = Key::Setting { name: SLOT_MAP.to_owned() };
    match store.view().get(&key)? {
        Some(SettingRow::SlotMap(map)) => {
            Ok(map.with_identity_groups(row.slot_map.identity_groups))
        }
        _ => Ok(row.slot_map),
    }
}

/// Creates missing workspaces, and applies their keys, privacy policies and quotas.
pub(crate) async fn provision(node: &Node, lost: &BTreeSet<GroupId>) -> Result<(), Error> {
    register(node, RegistryCommand::SetSlotMap(*node.local.slot_map())).await?;
    set_slots(node, lost).await?;
    let open = [default_workspace()];
    let config = node.local.config();
    let configured = match config.workspaces.as_slice() {
        [] => &open,
        workspaces => workspaces,
    };
    for workspace in configured {
        define(node, workspace).await?;
    }
    begin_to_follow(node).await?;
    configured.iter().for_each(|workspace| warn_of_unknown_sources(node, workspace));
    Ok(())
}

/// Sets the slot map of every anchors group that is not lost, once.
async fn set_slots(node: &Node, lost: &BTreeSet<GroupId>) -> Result<(), Error> {
    let map = *node.local.slot_map();
    let groups = (0..map.anchors_groups).map(GroupId::Anchors);
    for group in groups.filter(|group| !lost.contains(group)) {
        let known = node.local.store().view().get::<SlotMap>(&Key::Slots { group })?;
        if known.is_some_and(|known| known.version >= map.version) {
            continue;
        }
        let command = AnchorsCommand::SetSlots(map);
        let committed =
            propose_repeatable(node.local.store(), node.local.group(group)?, &command).await?;
        node.local.wait_applied(group, committed.index).await?;
        match committed.outcome {
            AnchorsOutcome::SlotsSet => {}
            other => {
                return Err(Error::Inconsistent(format!(
                    "unexpected outcome of setting the slots of {group}: {other:?}"
                )));
            }
        }
    }
    Ok(())
}

fn default_workspace() -> WorkspaceConfig {
    WorkspaceConfig {
        name: DEFAULT_WORKSPACE.to_owned(),
        secret: None,
        region: Region::default().to_string(),
        login_addresses: None,
        email_in_properties: false,
        trust_pages: false,
        namespaces: Vec::new(),
        identity_rules: None,
        privacy: None,
        identity_secrets: Vec::new(),
        write_keys: Vec::new(),
        tokens: Vec::new(),
        connectors: Vec::new(),
        default_preferences: BTreeMap::new(),
        orders: OrdersConfig::default(),
        aliases: Default::default(),
        consent_purposes: Default::default(),
        opt_outs: Default::default(),
        trait_rules: Default::default(),
        annotation: None,
        duplicates: Default::default(),
        quotas: QuotasConfig::default(),
        audit: AuditReadsConfig::default(),
    }
}

async fn define(node: &Node, configured: &WorkspaceConfig) -> Result<(), Error> {
    let namespaces = namespaces(configured)?;
    let region: Region = configured.region.parse().map_err(|error| {
        let name = &configured.name;
        Error::Configuration(format!("invalid region of workspace `{name}`: {error}"))
    })?;
    let known = node.local.workspaces().by_name(&configured.name);
    let id = match known {
        Some(known) => {
            compare(&known, configured, &namespaces, region)?;
            known.id
        }
        None => {
            let secret = configured.secret_bytes().unwrap_or_else(random_secret);
            let row = WorkspaceRow {
                id: node.local.workspaces().next_id(),
                name: configured.name.clone(),
                secret: WorkspaceSecret::new(secret),
                region,
                namespaces: namespaces.clone(),
                identity_group: emptiest_identity_group(node),
                order_sources: OrderSources::default(),
            };
            let id = row.id;
            match register(node, RegistryCommand::DefineWorkspace(row)).await {
                Ok(()) => id,
                // Another node has created a workspace with this name at the same time.
                Err(error) => match node.local.workspaces().by_name(&configured.name) {
                    Some(known) => {
                        compare(&known, configured, &namespaces, region)?;
                        known.id
                    }
                    None => return Err(error),
                },
            }
        }
    };
    define_rules(node, id, configured, &namespaces).await?;
    set_order_sources(node, id, configured).await
}

/// The first of the identity groups with the fewest workspaces.
fn emptiest_identity_group(node: &Node) -> u16 {
    let count = |number: &u16| node.local.workspaces().count_in(GroupId::Identity(*number));
    (0..node.local.slot_map().identity_groups).min_by_key(count).unwrap_or(0)
}

/// Replaces the order sources of a workspace if they differ.
async fn set_order_sources(
    node: &Node,
    workspace: WorkspaceId,
    configured: &WorkspaceConfig,
) -> Result<(), Error> {
    let names = &configured.orders.sources;
    if node.local.workspace(workspace)?.order_sources.names == *names {
        return Ok(());
    }
    register(node, RegistryCommand::SetOrderSources { workspace, names: names.clone() }).await
}

async fn define_rules(
    node: &Node,
    workspace: WorkspaceId,
    configured: &WorkspaceConfig,
    namespaces: &Namespaces,
) -> Result<(), Error> {
    let settings = node.local.workspace(workspace)?;
    let (group, view) = (settings.identity_group, node.local.store().view());
    let serving_rules = node.local.epochs().serving_rules(&view, group, workspace)?;
    drop(view);
    if let Some(serving_rules) = serving_rules {
        return warn_of_other_rules(&serving_rules, configured, namespaces);
    }
    let rules = RulesRow {
        rules: first_rules(configured, namespaces)?,
        matching: matching::of(&settings, matching::VertexIds::AsIdentifiers),
        text: configured.rules_text().to_owned(),
        author: "acquaint".to_owned(),
        reason: "first rules of the workspace".to_owned(),
        at_ms: now().0,
    };
    let command = IdentityCommand::DefineWorkspace { workspace, rules };
    match node.local.propose(group, &command).await? {
        IdentityOutcome::Defined => Ok(()),
        other => Err(Error::Inconsistent(format!(
            "unexpected outcome of defining workspace {}: {other:?}",
            workspace.0
        ))),
    }
}

pub(super) async fn register(node: &Node, command: RegistryCommand) -> Result<(), Error> {
    match node.local.register(command).await? {
        RegistryOutcome::Done => Ok(()),
        RegistryOutcome::Refused { reason } => Err(Error::Configuration(reason)),
        other => Err(Error::Inconsistent(format!("unexpected outcome of the registry: {other:?}"))),
    }
}

/// Compares the fixed settings.
fn compare(
    known: &Workspace,
    configured: &WorkspaceConfig,
    namespaces: &Namespaces,
    region: Region,
) -> Result<(), Error> {
    let name = &known.name;
    let frozen = |setting, detail| Err(StartupError::FrozenSetting { setting, detail }.into());
    let exact =
        |namespaces: &Namespaces| namespaces.clone().with_exact_logins().declared().to_vec();
    if let Some(given) = configured.login_addresses
        && namespaces.declared() != known.namespaces.declared()
        && exact(namespaces) == exact(&known.namespaces)
    {
        return frozen(
            "workspace.login_addresses",
            format!(
                "workspace `{name}` was created with login_addresses = {}, and its identity graph depends \
                 on it: restore it, or import into a new workspace",
                !given
            ),
        );
    }
    if exact(namespaces) != exact(&known.namespaces) {
        let order: Vec<&str> =
            known.namespaces.declared().iter().map(|spec| spec.name.as_str()).collect();
        return frozen(
            "workspace.namespace",
            format!(
                "the namespaces of workspace `{name}` are {}, and the location of its interactions \
                 depends on them: restore them, or import into a new workspace",
                order.join(", ")
            ),
        );
    }
    if region != known.region {
        return frozen(
            "workspace.region",
            format!(
                "workspace `{name}` has region {}, and the configuration {region}: restore it, or import \
                 into a new workspace",
                known.region
            ),
        );
    }
    if let Some(secret) = configured.secret_bytes()
        && WorkspaceSecret::new(secret) != known.secret
    {
        return frozen(
            "workspace.secret",
            format!(
                "workspace `{name}` has another secret, and every id depends on it: restore it, or remove \
                 it from the configuration"
            ),
        );
    }
    Ok(())
}

fn random_secret() -> [u8; 32] {
    rand::rng().random()
}

fn namespaces(configured: &WorkspaceConfig) -> Result<Namespaces, Error> {
    configured.all_namespaces().map_err(|error| {
        let name = &configured.name;
        Error::Configuration(format!("invalid namespaces of workspace `{name}`: {error}"))
    })
}

/// The first rules of a workspace.
fn first_rules(configured: &WorkspaceConfig, namespaces: &Namespaces) -> Result<Rules, Error> {
    configured.rules(namespaces).map_err(|error| {
        let name = &configured.name;
        Error::Configuration(format!("invalid identity_rules of workspace `{name}`: {error}"))
    })
}

/// Warns if the rules file differs from the serving rules. The file is used only when the workspace
/// is created.
fn warn_of_other_rules(
    serving_rules: &ServingRules,
    configured: &WorkspaceConfig,
    namespaces: &Namespaces,
) -> Result<(), Error> {
    let Some(file) = &configured.identity_rules else {
        return Ok(());
    };
    let rules = first_rules(configured, namespaces)?;
    let changes = serving_rules.rules.changes_to(&rules);
    if let Some(first) = changes.first() {
        let file = file.path().display();
        tracing::warn!(
            workspace = %configured.name,
            differences = changes.len(),
            first = %first,
            "the workspace keeps its identity rules, which differ from {file}: preview the change with \
             `acquaint identity what-if --rules {file}`, and make it with \
             `acquaint identity apply --rules {file}`"
        );
    }
    Ok(())
}

/// Warns if orders can come from a source that is no key. Its name may be misspelt, or its key is
/// created later.
fn warn_of_unknown_sources(node: &Node, configured: &WorkspaceConfig) {
    let Some(workspace) = node.local.workspaces().by_name(&configured.name) else { return };
    let known = node.local.workspaces().access_keys(workspace.id);
    for source in configured.orders.sources.union(&configured.orders.separate) {
        let is_key = known.iter().any(|(_, key)| key.id == *source);
        let is_connector = configured.connectors.iter().any(|connector| connector.name == *source);
        if source != OrderRules::ALL_SOURCES && !is_key && !is_connector {
            tracing::warn!(
                workspace = %configured.name,
                source,
                "workspace.orders names a key that does not exist: `acquaint key list` lists the ids"
            );
        }
    }
}
