//! The groups of a cluster, and the assignment of slots to its anchors groups.
//!
//! - Each group owns a contiguous range. The ranges differ in size by at most one slot; group `k`
//!   of `n` starts at `k × 4096 / n`.
//! - Every slot has exactly one owner.

use serde::{Deserialize, Serialize};

use crate::{GroupId, KeyRange, Slot, codec::Stored};

/// The groups of a cluster, and the assignment of slots to its anchors groups.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(from = "Encoded", into = "Encoded")]
pub struct SlotMap {
    /// The version, which increases with every change of the slots. It is part of a position token.
    pub version: u64,
    /// The number of anchors groups: 1 to [`Slot::COUNT`].
    pub anchors_groups: u16,
    /// The number of identity groups, at least 1.
    pub identity_groups: u16,
}

/// A map on disk, in which both numbers of groups share one integer.
#[derive(Serialize, Deserialize)]
struct Encoded {
    version: u64,
    /// The anchors groups in the lower half, and the identity groups after the first in the upper.
    groups: u32,
}

impl From<SlotMap> for Encoded {
    fn from(map: SlotMap) -> Self {
        let further = u32::from(map.identity_groups.saturating_sub(1));
        Self { version: map.version, groups: (further << 16) | u32::from(map.anchors_groups) }
    }
}

impl From<Encoded> for SlotMap {
    fn from(Encoded { version, groups }: Encoded) -> Self {
        let identity_groups = ((groups >> 16) as u16).saturating_add(1);
        Self { version, anchors_groups: groups as u16, identity_groups }
    }
}

impl SlotMap {
    /// The first version of a map with one identity group and this many anchors groups. The number
    /// is clamped to 1..=[`Slot::COUNT`].
    pub fn new(anchors_groups: u16) -> Self {
        Self {
            version: 1,
            anchors_groups: anchors_groups.clamp(1, Slot::COUNT),
            identity_groups: 1,
        }
    }

    /// The same map with at least this many identity groups. Their number never decreases, because
    /// a workspace keeps its group.
    #[must_use]
    pub fn with_identity_groups(self, count: u16) -> Self {
        Self { identity_groups: count.min(GroupId::PER_KIND_MAX).max(self.identity_groups), ..self }
    }

    /// The identity groups.
    pub fn identities(&self) -> impl Iterator<Item = GroupId> + use<> {
        (0..self.identity_groups).map(GroupId::Identity)
    }

    /// The anchors group that owns a slot.
    pub fn group_of(&self, slot: Slot) -> GroupId {
        let groups = u32::from(self.anchors_groups);
        // The inverse of `first_slot`: the largest k with k × 4096 / n ≤ slot.
        let k = ((u32::from(slot.number()) + 1) * groups - 1) / u32::from(Slot::COUNT);
        GroupId::Anchors(k as u16)
    }

    /// The first and the last slot of an anchors group. `None` if the group is not on the map.
    pub fn slots(&self, group: GroupId) -> Option<(Slot, Slot)> {
        match group {
            GroupId::Anchors(k) if k < self.anchors_groups => {
                let first = Slot::new(self.first_slot(k))?;
                Some((first, Slot::new(self.first_slot(k + 1) - 1)?))
            }
            _ => None,
        }
    }

    /// All groups of a node with this map: `registry`, the identity groups and the anchors groups.
    pub fn groups(&self) -> Vec<GroupId> {
        let anchors = (0..self.anchors_groups).map(GroupId::Anchors);
        [GroupId::Registry].into_iter().chain(self.identities()).chain(anchors).collect()
    }

    /// The key ranges that a group owns.
    pub fn ranges(&self, group: GroupId) -> Vec<KeyRange> {
        let own = KeyRange::sections(group.section(), group.section() + 1);
        match group {
            GroupId::Anchors(k) if k < self.anchors_groups => {
                vec![KeyRange::sections(self.first_slot(k), self.first_slot(k + 1)), own]
            }
            _ => vec![own],
        }
    }

    fn first_slot(&self, k: u16) -> u16 {
        (u32::from(k) * u32::from(Slot::COUNT) / u32::from(self.anchors_groups)) as u16
    }
}

impl Stored for SlotMap {
    const NAME: &'static str = "SlotMap";
    const VERSION: u8 = 1;
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::codec;

    #[test]
    fn both_numbers_of_groups_are_stored() {
        let (map, frozen) = (SlotMap::new(4).with_identity_groups(3), [1, 0, 1, 252, 4, 0, 2, 0]);
        assert_eq!(codec::encode(&map), frozen);
        assert_eq!(codec::decode::<SlotMap>(&frozen).ok(), Some(map));
    }

    #[test]
    fn every_slot_has_exactly_one_owner() {
        for groups in [1, 2, 3, 4, 5, 7, 16, 100, 4095, 4096] {
            let map = SlotMap::new(groups);
            for k in 0..groups {
                let (first, last) = map.slots(GroupId::Anchors(k)).expect("it is on the map");
                assert_eq!(map.group_of(first), map.group_of(last));
                for number in map.first_slot(k)..map.first_slot(k + 1) {
                    let slot = Slot::new(number).expect("below the count");
                    assert_eq!(
                        map.group_of(slot),
                        GroupId::Anchors(k),
                        "{groups} groups, slot {number}"
                    );
                }
            }
            assert_eq!(map.first_slot(groups), Slot::COUNT);
        }
    }
}
