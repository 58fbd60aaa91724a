//! Records the workspaces with orders that can move. Older releases did not look for them.

use std::ops::ControlFlow;

use acquaint_profile::WorkspaceId;
use acquaint_profile::reading::Tie;
use acquaint_replica::LocalReplica;
use acquaint_storage::command::RegistryCommand;
use acquaint_storage::{GroupId, Key, KeyRange};

use crate::Error;

/// Makes the reads of these workspaces look for the things of their customers.
pub(super) async fn see_movable_orders(local: &LocalReplica) -> Result<(), Error> {
    for workspace in local.workspaces().all() {
        if !workspace.has_things() && has_movable_order(local, workspace.id)? {
            local.register(RegistryCommand::SeeThing { workspace: workspace.id }).await?;
        }
    }
    Ok(())
}

fn has_movable_order(local: &LocalReplica, workspace: WorkspaceId) -> Result<bool, Error> {
    let view = local.store().view();
    let mut is_found = false;
    for group in (0..local.slot_map().anchors_groups).map(GroupId::Anchors) {
        view.sweep(&KeyRange::things(group, workspace), |key, _| {
            is_found |=
                matches!(Key::decode(key), Ok(Key::OfThing { tie: Tie::PlacesMovable, .. }));
            if is_found { ControlFlow::Break(()) } else { ControlFlow::Continue(()) }
        })?;
    }
    Ok(is_found)
}
