//! Copies a group between two stores of one process, by the stream that nodes send each other.

use super::{IncomingStream, OutgoingStream};
use crate::{Error, GroupId, SlotMap, SnapshotFiles, Store};

impl Store {
    /// Replaces the rows, the applied position and the membership of a group by those that
    /// `source` has now. The caller must not write to the group meanwhile.
    pub fn copy_group(&self, source: &Self, group: GroupId, map: &SlotMap) -> Result<(), Error> {
        let snapshot = self.receive_from(source, group, map)?;
        self.install(&snapshot)?;
        self.remove_snapshot(&snapshot)
    }

    /// Writes the present state of a group in `source` to files for [`Store::install`]. They
    /// replace those of an earlier call for this group.
    pub fn receive_from(
        &self,
        source: &Self,
        group: GroupId,
        map: &SlotMap,
    ) -> Result<SnapshotFiles, Error> {
        let mut outgoing = OutgoingStream::new(source, group, *map)?;
        let mut incoming = IncomingStream::new(self, outgoing.manifest().clone(), "copy")?;
        loop {
            let page = outgoing.next_page(usize::MAX)?;
            incoming.write(&page)?;
            if page.is_last {
                return incoming.finish();
            }
        }
    }
}
