//! The names of nodes in their certificates.
//!
//! A node id is bound to one name, and a name to one id. So a removed node, or one whose key was
//! stolen, cannot pose as another one, although the authority has signed its certificate.

use std::collections::BTreeMap;
use std::sync::Arc;

use parking_lot::RwLock;

use crate::node_id::NodeId;

/// The known names by node id. Cloning it is cheap.
#[derive(Clone, Default)]
pub(crate) struct PeerNames(Arc<RwLock<BTreeMap<NodeId, String>>>);

impl PeerNames {
    /// Replaces all names.
    pub(crate) fn set(&self, names: BTreeMap<NodeId, String>) {
        *self.0.write() = names;
    }

    /// Checks that the certificate of a peer fits its node id. Without TLS there is no name. The
    /// node ids without a known name accept every name that belongs to no other node.
    pub(crate) fn check(&self, node: NodeId, name: Option<&str>) -> Result<(), String> {
        let Some(name) = name else {
            return Ok(());
        };
        let names = self.0.read();
        let owner = names.iter().find(|(_, known)| *known == name).map(|(owner, _)| *owner);
        match (owner, names.get(&node)) {
            (Some(owner), _) if owner != node => {
                Err(format!("the certificate `{name}` belongs to node {owner}, not to node {node}"))
            }
            (_, Some(known)) if known != name => {
                Err(format!("node {node} has the certificate `{known}`, not `{name}`"))
            }
            _ => Ok(()),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_name_belongs_to_one_node() {
        let names = PeerNames::default();
        let names_of = |node, name| names.check(NodeId(node), name).is_ok();
        assert!(names_of(1, Some("one")), "nothing is known");
        names.set([(NodeId(1), "one".to_string()), (NodeId(2), "two".to_string())].into());
        assert!(names_of(1, Some("one")) && names_of(3, Some("three")) && names_of(1, None));
        assert!(!names_of(1, Some("two")), "the name of another node");
        assert!(!names_of(1, Some("three")), "another name");
        assert!(!names_of(3, Some("one")), "another id");
    }
}
