//! Gives the opt-outs that are stored under addresses to all customers of these addresses.
//!
//! Earlier releases copied an opt-out only at its arrival, or not at all.

use acquaint_customer_view::ReadContext;
use acquaint_ingest::CopyCursor;
use acquaint_profile::{IdentifierId, StrandId};
use acquaint_storage::{Anchor, KeyRange, Slot};

use super::Settling;
use super::changes::{Change, ChangesFile, Kind};
use crate::Error;

/// The strands of one read.
const PAGE_STRANDS: usize = 4_096;

/// A walk through the anchors of a workspace.
#[derive(Default)]
struct Anchors {
    slot: u16,
    /// The last strand that was read in the slot, with its anchor.
    after: Option<(Anchor, StrandId)>,
}

impl Anchors {
    /// The next anchors that are addresses. Strands have the namespace, which rollups lack.
    fn next_addresses(&mut self, context: &ReadContext<'_>) -> Result<Vec<IdentifierId>, Error> {
        let mut addresses = Vec::new();
        let mut room = PAGE_STRANDS;
        while let Some(slot) = Slot::new(self.slot).filter(|_| room > 0) {
            let heads = KeyRange::heads(slot, context.workspace.id);
            let page = Anchor::strands_in(heads, self.after, room, &context.view)?;
            room -= page.len();
            for (stored @ Anchor { id: anchor, .. }, strand, row) in page {
                let is_new =
                    self.after.replace((stored, strand)).is_none_or(|(last, _)| last != stored);
                let mut identifiers = row.sources.values().flat_map(|one| &one.identifiers);
                // A revoked strand has no evidence, and its opt-outs hold all the same.
                let own = identifiers.find(|one| one.id.0 == anchor.0);
                if is_new && own.is_none_or(|own| context.is_address(own.rank)) {
                    addresses.push(anchor);
                }
            }
            if room > 0 {
                *self = Self { slot: self.slot + 1, after: None };
            }
        }
        Ok(addresses)
    }
}

impl Settling<'_> {
    pub(super) async fn copy_by_addresses(&self, changes: &mut ChangesFile) -> Result<(), Error> {
        let mut anchors = Anchors::default();
        while anchors.slot < Slot::COUNT {
            let addresses = self.read(|context| anchors.next_addresses(context)).await?;
            let mut cursor = CopyCursor::new(addresses);
            while !cursor.is_done() {
                let copies = self.read(|context| Ok(cursor.advance(context)?)).await?;
                self.store_copies(copies, changes).await?;
            }
            let crowded = cursor.crowded().iter().map(|id| Change::of(Kind::Crowd, *id));
            changes.add(&self.workspace.name, Vec::from_iter(crowded))?;
        }
        Ok(())
    }
}
