//! The layout, as a row of the registry.

use acquaint_storage::command::RegistryOutcome;
use acquaint_storage::row::{LayoutRow, SettingRow};
use acquaint_storage::{Batch, Error, Key, Read};

fn key() -> Key {
    Key::Setting { name: LayoutRow::SETTING.to_owned() }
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
    batch.put(&key(), &SettingRow::Layout(row));
    Ok(RegistryOutcome::Done)
}
