//! Gives old identity rules the living algorithm, and finds the changes of rules that were
//! rejected.

use std::ops::ControlFlow;

use acquaint_access::Workspace;
use acquaint_config::names;
use acquaint_identity::{NameRules, Rules, RulesRow};
use acquaint_profile::{Timestamp, WorkspaceId};
use acquaint_replica::matching;
use acquaint_storage::row::AuditRow;
use acquaint_storage::{AuditClass, Key, KeyRange, Order, Store, codec};
use toml::{Table, Value};

use crate::Error;
use crate::old::identity::OldRules;

/// The keys that release 25b63bb named differently: section, earlier name, present name.
const RENAMED: [(&str, &str, &str); 5] = [
    ("own_namespaces", "before_things", "before_assets"),
    ("own_namespaces", "after_things", "after_assets"),
    ("thresholds", "operator_foreign_min", "staff_foreign_min"),
    ("limits", "profile_nodes_max", "profile_vertices_max"),
    ("limits", "region_nodes_max", "region_vertices_max"),
];

/// The outcome in the audit record of a change of rules that came too early.
const CONFLICT: &str = "rules_conflict";

/// The time after which the audit record of a build is that of another request.
const REQUEST_MS: i64 = 1_000;

/// The row of some old rules. It keeps their text and their author.
pub(super) fn living(workspace: &Workspace, old: OldRules) -> Result<RulesRow, Error> {
    let OldRules { compiled, has_last_algorithm, text, author, reason, at_ms } = old;
    let rules = match compiled {
        Some(rules) if has_last_algorithm => Ok(rules),
        // A text that is invalid today must not keep the data from being converted.
        Some(rules) => Ok(compile(workspace, &text).unwrap_or(rules)),
        None => compile(workspace, &text),
    };
    let rules = rules.map_err(|cause| {
        let name = &workspace.name;
        Error::Refused(format!("cannot convert the identity rules of workspace `{name}`: {cause}"))
    })?;
    let matching = matching::of(workspace, matching::VertexIds::Separate);
    Ok(RulesRow { rules, matching, text, author, reason, at_ms })
}

/// Compiles a text over today's standard rules.
fn compile(workspace: &Workspace, text: &str) -> Result<Rules, String> {
    let mut file: Table = toml::from_str(text).map_err(|error| error.to_string())?;
    file.remove("algorithm");
    for (section, earlier, present) in RENAMED {
        if let Some(Value::Table(keys)) = file.get_mut(section)
            && let Some(value) = keys.remove(earlier)
        {
            keys.insert(present.to_owned(), value);
        }
    }
    if let Some(Value::Table(nicknames)) = file.get_mut("nicknames") {
        nicknames.iter_mut().for_each(|(_, groups)| keep_single_words(groups));
    }
    let text = toml::to_string(&file).map_err(|error| error.to_string())?;
    Rules::parse(&text, &names(&workspace.namespaces)).map_err(|error| error.to_string())
}

/// Removes the nicknames of several words, which never matched and are an error today.
fn keep_single_words(groups: &mut Value) {
    let Value::Array(groups) = groups else { return };
    groups.retain_mut(|group| {
        let Value::Array(names) = group else { return true };
        names.retain(|name| name.as_str().is_none_or(|one| !NameRules::spelled(one).contains(' ')));
        names.len() > 1
    });
}

/// Whether every request to switch to an epoch was rejected.
///
/// An old group rejected a change while its resolver had work left, which only that resolver could
/// tell. The audit log has the answer. A request without one may have had either outcome.
pub(super) fn was_switch_rejected(
    store: &Store,
    workspace: WorkspaceId,
    epoch: u32,
) -> Result<bool, Error> {
    let object = epoch.to_string();
    let mut all_rejected = None;
    for_each_change(store, workspace, |_, record| {
        if record.action == "switch_rules" && record.object == object {
            *all_rejected.get_or_insert(true) &= record.outcome.as_deref() == Some(CONFLICT);
        }
    })?;
    Ok(all_rejected == Some(true))
}

/// The same for the request that has made these rules. Its record follows their time.
pub(super) fn was_build_rejected(
    store: &Store,
    workspace: WorkspaceId,
    rules: &OldRules,
) -> Result<bool, Error> {
    let request = rules.at_ms..rules.at_ms.saturating_add(REQUEST_MS);
    let mut is_rejected = None;
    for_each_change(store, workspace, |time, record| {
        if record.action == "build_rules" && request.contains(&time.0) {
            is_rejected.get_or_insert(record.outcome.as_deref() == Some(CONFLICT));
        }
    })?;
    Ok(is_rejected == Some(true))
}

/// Calls `visit` with the audit records of the changes in a workspace, oldest first.
fn for_each_change(
    store: &Store,
    workspace: WorkspaceId,
    mut visit: impl FnMut(Timestamp, AuditRow),
) -> Result<(), Error> {
    let mut read = |key: &[u8], row: &[u8]| -> Result<(), Error> {
        if let Key::AuditRecord { time, .. } = Key::decode(key)? {
            visit(time, codec::decode(row)?);
        }
        Ok(())
    };
    let mut result = Ok(());
    let records = KeyRange::audit_records(workspace, AuditClass::Changes);
    store.view().for_each(&records, Order::Ascending, |key, row| {
        result = read(key, row);
        if result.is_ok() { ControlFlow::Continue(()) } else { ControlFlow::Break(()) }
    })?;
    result
}
