//! Keys that need no allocation: those of heads, of vertices and of cached rows.

use std::borrow::Borrow;
use std::cmp::Ordering;
use std::ops::Deref;

use acquaint_identity::KeyId;
use acquaint_profile::{IdentifierId, WorkspaceId};

use super::{identity_key, kind};
use crate::{GroupId, Slot};

const BYTES_MAX: usize = 31;

/// An encoded key, or a part of one. It is ordered as its bytes are.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct ShortKey {
    bytes: [u8; BYTES_MAX],
    len: u8,
}

impl ShortKey {
    /// `None` if the parts are too long.
    pub(crate) fn joined(parts: &[&[u8]]) -> Option<Self> {
        let mut bytes = [0; BYTES_MAX];
        let mut len = 0;
        for part in parts {
            bytes.get_mut(len..len + part.len())?.copy_from_slice(part);
            len += part.len();
        }
        Some(Self { bytes, len: len as u8 })
    }

    pub(crate) fn of_head(slot: Slot, workspace: WorkspaceId, anchor: &IdentifierId) -> Self {
        let section = slot.number().to_be_bytes();
        Self::joined(&[&section, &[kind::HEAD], &workspace.0.to_be_bytes(), &anchor.0])
            .expect("the key of a head has 23 bytes")
    }

    pub(crate) fn of_vertex(
        group: GroupId,
        workspace: WorkspaceId,
        epoch: u32,
        vertex: KeyId,
    ) -> Self {
        Self::joined(&[
            &group.section().to_be_bytes(),
            &[kind::IDENTITY],
            &workspace.0.to_be_bytes(),
            &epoch.to_be_bytes(),
            &[identity_key::RECORD],
            &vertex.0,
        ])
        .expect("the key of a vertex has 28 bytes")
    }
}

impl Deref for ShortKey {
    type Target = [u8];

    fn deref(&self) -> &[u8] {
        &self.bytes[..usize::from(self.len)]
    }
}

impl AsRef<[u8]> for ShortKey {
    fn as_ref(&self) -> &[u8] {
        self
    }
}

impl Borrow<[u8]> for ShortKey {
    fn borrow(&self) -> &[u8] {
        self
    }
}

impl Ord for ShortKey {
    fn cmp(&self, other: &Self) -> Ordering {
        (**self).cmp(&**other)
    }
}

impl PartialOrd for ShortKey {
    fn partial_cmp(&self, other: &Self) -> Option<Ordering> {
        Some(self.cmp(other))
    }
}
