//! Rows of an import that are stored without the name in their anonymous id, or without a vendor
//! id.
//!
//! An import tells people at one address apart by a suffix of the id that it derives, which depends
//! on the other rows of the list. A vendor id depends on the mapping. With other identifiers, the
//! same row would count again in a repeated import, so it is looked up before the proposal.

use acquaint_access::Workspace;
use acquaint_api::tracking::VerdictKind;
use acquaint_error::Error;
use acquaint_profile::{Identifier, Identifiers, Interaction, StrandId, strand_id};
use acquaint_storage::row::SeenRow;
use acquaint_storage::{Key, MessageHash, Read, Slot};

use crate::Ingest;
use crate::ingest::NormalizedRequest;
use crate::statements::without_name;

impl Ingest {
    /// Removes such rows from a request, as duplicates.
    pub(crate) async fn drop_stored_contacts(
        &self,
        workspace: &Workspace,
        request: &mut NormalizedRequest,
    ) -> Result<(), Error> {
        for entry in &mut request.entries {
            let mut wanted = Vec::new();
            for (position, message) in entry.batch.messages.messages.iter().enumerate() {
                for strand in earlier_strands(workspace, &message.interaction) {
                    let keys = [None, Some(strand)].map(|strand| Key::Seen {
                        slot: Slot::of(&message.anchor),
                        workspace: workspace.id,
                        anchor: message.anchor,
                        message: MessageHash::of(message.interaction.message_id.as_str()),
                        strand,
                    });
                    wanted.push((position, strand, keys));
                }
            }
            if wanted.is_empty() {
                continue;
            }
            let store = self.local.store().clone();
            let stored = self.local.read_disk(move || {
                let (view, mut stored) = (store.view(), Vec::new());
                for (position, strand, keys) in wanted {
                    for key in keys {
                        if view.get::<SeenRow>(&key)?.is_some_and(|row| row.strand == strand) {
                            stored.push(position);
                            break;
                        }
                    }
                }
                stored.dedup();
                Ok(stored)
            });
            for position in Box::pin(stored).await?.into_iter().rev() {
                entry.batch.messages.messages.remove(position);
                let verdict = &mut request.verdicts[entry.indexes.remove(position)];
                verdict.verdict = VerdictKind::Duplicate;
            }
        }
        request.entries.retain(|entry| !entry.indexes.is_empty());
        Ok(())
    }
}

/// The other strands that an earlier import can have given an interaction.
fn earlier_strands(workspace: &Workspace, interaction: &Interaction) -> Vec<StrandId> {
    let (all, namespaces) = (&interaction.identifiers, &workspace.namespaces);
    let is_vendor_id = |one: &Identifier| namespaces.is_vendor_id(one.namespace.as_str());
    let others = || all.iter().filter(|one| !is_vendor_id(one));
    let strand = |identifiers: Vec<Identifier>| {
        let ids = Identifiers::new(namespaces, identifiers).ok()?.ids(&workspace.secret);
        Some(strand_id(&ids, interaction.trust, interaction.is_from_mail()))
    };
    let mut strands = Vec::new();
    if all.iter().any(is_vendor_id) {
        strands.extend(strand(others().cloned().collect()));
    }
    if all.iter().any(|one| without_name(one).is_some()) {
        let plain = others().map(|one| without_name(one).unwrap_or_else(|| one.clone()));
        strands.extend(strand(plain.collect()));
    }
    strands
}
