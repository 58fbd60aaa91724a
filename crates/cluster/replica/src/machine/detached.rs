//! State machines without a running group, which apply commands to a store at rest.

use std::sync::Arc;

use acquaint_consensus::Machine;
use acquaint_error::Error;
use acquaint_feed::FeedWriter;
use acquaint_storage::{GroupId, Store};

use super::{AnchorsMachine, IdentityMachine, RegistryMachine};
use crate::Workspaces;

/// The state machine of a group. Its hints reach no reader.
pub fn detached_machine(group: GroupId, store: &Store) -> Result<Box<dyn Machine>, Error> {
    let (feed, store) = (FeedWriter::new(group, Arc::default()), store.clone());
    Ok(match group {
        GroupId::Registry => {
            Box::new(RegistryMachine::new(Arc::new(Workspaces::open(store)?), feed))
        }
        GroupId::Identity(_) => {
            Box::new(IdentityMachine::new(group, store, Vec::new(), Arc::default(), feed))
        }
        GroupId::Anchors(_) => Box::new(AnchorsMachine::new(feed)),
    })
}
