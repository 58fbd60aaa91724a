//! The layout, its plan and the sites of the nodes, as rows of the registry.

use acquaint_storage::command::RegistryOutcome;
use acquaint_storage::row::{LayoutPlanRow, LayoutRow, SettingRow, SiteRow};
use acquaint_storage::{Batch, Error, Key, Read};

fn key() -> Key {
    Key::Setting { name: LayoutRow::SETTING.to_owned() }
}

fn plan_key() -> Key {
    Key::Setting { name: LayoutPlanRow::SETTING.to_owned() }
}

pub(super) fn site_key(node: u64) -> Key {
    Key::Setting { name: SiteRow::setting(node) }
}

/// The last plan, unless it was applied.
pub fn layout_plan(rows: &impl Read) -> Result<Option<LayoutPlanRow>, Error> {
    Ok(match rows.get(&plan_key())? {
        Some(SettingRow::LayoutPlan(row)) => Some(row),
        _ => None,
    })
}

/// The site of a node, once it has reported it.
pub fn site(rows: &impl Read, node: u64) -> Result<Option<SiteRow>, Error> {
    Ok(match rows.get(&site_key(node))? {
        Some(SettingRow::Site(row)) => Some(row),
        _ => None,
    })
}

/// The layout of the cluster. Without one, every node holds every group.
pub fn layout(rows: &impl Read) -> Result<Option<LayoutRow>, Error> {
    Ok(match rows.get(&key())? {
        Some(SettingRow::Layout(row)) => Some(row),
        _ => None,
    })
}

pub(super) fn set(row: LayoutRow, batch: &mut Batch<'_>) -> Result<RegistryOutcome, Error> {
    let refused = |reason| Ok(RegistryOutcome::Refused { reason });
    let known = layout(batch)?.unwrap_or_default();
    if row.version != known.version + 1 && row != known {
        return refused(format!("the layout has changed to version {}: plan again", known.version));
    }
    for (group, hosts) in &row.groups {
        if hosts.voters.is_empty() {
            return refused(format!("{group} would have no voter"));
        }
        for &node in hosts.voters.union(&hosts.learners) {
            if !batch.contains(&Key::Node { node })? {
                return refused(format!("node {node} has left the cluster: plan again"));
            }
        }
    }
    let planned = layout_plan(batch)?.map(|plan| plan.layout);
    if planned.is_some_and(|plan| plan.replicas == row.replicas && plan.groups == row.groups) {
        batch.delete(&plan_key());
    }
    batch.put(&key(), &SettingRow::Layout(row));
    Ok(RegistryOutcome::Done)
}

pub(super) fn set_plan(row: LayoutPlanRow, batch: &mut Batch<'_>) -> RegistryOutcome {
    batch.put(&plan_key(), &SettingRow::LayoutPlan(row));
    RegistryOutcome::Done
}

pub(super) fn set_site(
    node: u64,
    row: SiteRow,
    batch: &mut Batch<'_>,
) -> Result<RegistryOutcome, Error> {
    if !batch.contains(&Key::Node { node })? {
        return Ok(RegistryOutcome::UnknownNode);
    }
    batch.put(&site_key(node), &SettingRow::Site(row));
    Ok(RegistryOutcome::Done)
}
