//! The result of comparing the states of a group's replicas.

use std::collections::BTreeMap;

use acquaint_storage::{GroupId, StateDigest};
use acquaint_transport::NodeId;
use serde::{Deserialize, Serialize};

/// The digests of all replicas of a group at one log position.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Comparison {
    /// The group.
    pub group: GroupId,
    /// The index of the log position.
    pub index: u64,
    /// The digest of each replica, or `None` if it did not answer in time.
    pub digests: BTreeMap<NodeId, Option<StateDigest>>,
    /// The replicas that differ from the majority, or from the leader if there is no majority.
    /// Their nodes stop.
    pub diverged: Vec<NodeId>,
}

impl Comparison {
    /// Whether all known digests are equal.
    #[must_use]
    pub fn agrees(&self) -> bool {
        let mut known = self.digests.values().flatten();
        let first = known.next();
        known.all(|digest| Some(digest) == first)
    }
}

pub(super) fn diverged(
    digests: &BTreeMap<NodeId, Option<StateDigest>>,
    leader: NodeId,
) -> Vec<NodeId> {
    let mut counts: BTreeMap<(u128, u64), usize> = BTreeMap::new();
    for digest in digests.values().flatten() {
        *counts.entry((digest.hash, digest.rows)).or_default() += 1;
    }
    let most = counts.iter().find(|(_, count)| **count * 2 > digests.len());
    let right = match most {
        Some((&(hash, rows), _)) => Some(StateDigest { hash, rows }),
        None => digests.get(&leader).copied().flatten(),
    };
    let Some(right) = right else {
        return Vec::new();
    };
    let differs = |digest: &Option<StateDigest>| digest.is_some_and(|digest| digest != right);
    let wrong = digests.iter().filter(|(_, digest)| differs(digest));
    wrong.map(|(node, _)| *node).collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    fn digests(hashes: &[Option<u128>]) -> BTreeMap<NodeId, Option<StateDigest>> {
        let digest = |hash: Option<u128>| hash.map(|hash| StateDigest { hash, rows: 1 });
        (1..).map(NodeId).zip(hashes.iter().copied().map(digest)).collect()
    }

    #[test]
    fn whoever_differs_from_most_has_diverged() {
        let check = |hashes: &[Option<u128>], expected: &[u64]| {
            let expected: Vec<NodeId> = expected.iter().copied().map(NodeId).collect();
            assert_eq!(diverged(&digests(hashes), NodeId(1)), expected, "{hashes:?}");
        };
        check(&[Some(7), Some(7), Some(7)], &[]);
        check(&[Some(7), Some(8), Some(7)], &[2]);
        check(&[Some(8), Some(7), Some(7)], &[1]);
        check(&[Some(7), None, Some(7)], &[]);
        // There is no majority, so the leader's digest counts.
        check(&[Some(7), Some(8), Some(9)], &[2, 3]);
        check(&[Some(7), Some(8)], &[2]);
        check(&[Some(7), None, Some(8)], &[3]);
        check(&[None, Some(7), Some(8)], &[]);
    }
}
