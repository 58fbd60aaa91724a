//! Raft groups and their numbers.
//!
//! The number of a group is part of its log keys and of the keys of its own rows. It is frozen.

use std::fmt;

use serde::{Deserialize, Serialize};

/// A Raft group.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub enum GroupId {
    /// Stores workspaces, access keys, settings and nodes.
    Registry,
    /// Stores the identity graphs of the workspaces assigned to it.
    Identity(u16),
    /// Stores the interactions and rollups of a range of slots.
    Anchors(u16),
}

impl GroupId {
    /// The maximum number of groups of each kind.
    pub const PER_KIND_MAX: u16 = 0x1000;

    /// The number of the group.
    pub fn number(self) -> u16 {
        match self {
            Self::Registry => 0,
            Self::Identity(k) => 0x1000 | (k % Self::PER_KIND_MAX),
            Self::Anchors(k) => 0x2000 | (k % Self::PER_KIND_MAX),
        }
    }

    /// The group with this number, if the number is valid.
    pub fn from_number(number: u16) -> Option<Self> {
        match number {
            0 => Some(Self::Registry),
            0x1000..=0x1FFF => Some(Self::Identity(number & 0x0FFF)),
            0x2000..=0x2FFF => Some(Self::Anchors(number & 0x0FFF)),
            _ => None,
        }
    }

    /// The section (first two bytes of the key) for the group's own rows in CF data, which belong
    /// to no slot.
    pub(crate) fn section(self) -> u16 {
        match self {
            Self::Registry => 0x3000,
            other => other.number(),
        }
    }

    /// The group that owns a section, unless the section is a slot.
    pub(crate) fn of_section(section: u16) -> Option<Self> {
        match section {
            0x3000 => Some(Self::Registry),
            0x1000..=0x2FFF => Self::from_number(section),
            _ => None,
        }
    }
}

impl fmt::Display for GroupId {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Registry => f.write_str("registry"),
            Self::Identity(k) => write!(f, "identity-{k}"),
            Self::Anchors(k) => write!(f, "anchors-{k}"),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn numbers_are_frozen_and_go_both_ways() {
        for (group, number, section) in [
            (GroupId::Registry, 0x0000, 0x3000),
            (GroupId::Identity(0), 0x1000, 0x1000),
            (GroupId::Identity(7), 0x1007, 0x1007),
            (GroupId::Anchors(0), 0x2000, 0x2000),
            (GroupId::Anchors(0x0FFF), 0x2FFF, 0x2FFF),
        ] {
            assert_eq!(group.number(), number);
            assert_eq!(group.section(), section);
            assert_eq!(GroupId::from_number(number), Some(group));
            assert_eq!(GroupId::of_section(section), Some(group));
        }
        assert_eq!(GroupId::from_number(0x3000), None);
        assert_eq!(GroupId::from_number(1), None);
    }
}
