//! Rows of an import that are stored without the name in their anonymous id.
//!
//! An import tells people at one address apart by a suffix of the id that it derives. Release
//! e4eb9d30 wrote none. With other identifiers, its rows would count again in a repeated import.
//! They are found before the proposal, so that replicas of every version apply the same entries.

use acquaint_access::Workspace;
use acquaint_api::tracking::VerdictKind;
use acquaint_error::Error;
use acquaint_profile::{Identifier, Identifiers, Interaction, StrandId, strand_id};
use acquaint_storage::row::SeenRow;
use acquaint_storage::{Key, MessageHash, Read, Slot};

use crate::Ingest;
use crate::ingest::NormalizedRequest;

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
                if let Some(strand) = plain_strand(workspace, &message.interaction) {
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

/// The strand that an interaction has without the name in its anonymous id, if there is one.
fn plain_strand(workspace: &Workspace, interaction: &Interaction) -> Option<StrandId> {
    let all = &interaction.identifiers;
    all.iter().find_map(without_name)?;
    let plain = all.iter().map(|one| without_name(one).unwrap_or_else(|| one.clone()));
    let plain = Identifiers::new(&workspace.namespaces, plain.collect()).ok()?;
    Some(strand_id(&plain.ids(&workspace.secret), interaction.trust, interaction.is_from_mail()))
}

/// The derived id of an address, for that of one person at it.
pub(crate) fn without_name(identifier: &Identifier) -> Option<Identifier> {
    let (digits, name) = identifier.value.strip_prefix("contact-")?.split_once('-')?;
    (identifier.namespace.as_str() == "anonymous_id" && (digits.len(), name.len()) == (24, 8))
        .then(|| Identifier { value: format!("contact-{digits}"), ..identifier.clone() })
}
