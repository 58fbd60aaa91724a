//! Messages that name nobody, and are stored under the id of an order, a ticket or the like.

use acquaint_access::Workspace;
use acquaint_profile::reading::{Reading, is_name_of_thing};
use acquaint_profile::{Identifiers, Interaction};

/// The identifiers of a message before its thing is known.
pub(crate) fn provisional(workspace: &Workspace) -> Option<Identifiers> {
    named(workspace, "thing/unknown")
}

/// The identifiers of a step without a customer. None unless it has a thing.
pub(crate) fn of_step(workspace: &Workspace, step: &Interaction) -> Option<Identifiers> {
    named(workspace, &Reading::of(step, &workspace.story.aliases).thing_of_step()?)
}

/// Whether these identifiers of an exported message are those of a thing.
pub(crate) fn are_of_thing(workspace: &Workspace, identifiers: &Identifiers) -> bool {
    matches!(&**identifiers, [only]
        if workspace.namespaces.is_vendor_id(only.namespace.as_str())
            && is_name_of_thing(&only.value))
}

fn named(workspace: &Workspace, name: &str) -> Option<Identifiers> {
    Identifiers::new(&workspace.namespaces, vec![workspace.thing(name)?]).ok()
}
