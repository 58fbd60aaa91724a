//! Messages that are stored in another form. A replica would count them again, so they are looked
//! up before the proposal.
//!
//! - An import tells people at one address apart by a suffix of the id that it derives, which
//!   depends on the other rows of the list. A vendor id depends on the mapping.
//! - A mail has the id `line-HASH` in an import, and `CONNECTOR:mail-HASH` in a connector.

use acquaint_access::Workspace;
use acquaint_api::tracking::VerdictKind;
use acquaint_error::Error;
use acquaint_profile::{
    Identifier, Identifiers, Interaction, MessageId, StrandId, Trust, strand_id,
};
use acquaint_storage::command::IngestMessage;
use acquaint_storage::{Anchor, MessageHash};

use crate::ingest::NormalizedRequest;
use crate::normalize::Origin;
use crate::statements::without_name;
use crate::{Ingest, accepted_message};

/// The preset of connectors for mail, and the start of the ids that the reader of mails gives.
const MAIL_PRESET: &str = "mail";
const MAIL_PREFIX: &str = "mail-";

/// Another form of a message, under the same anchor.
struct Twin {
    message: MessageHash,
    /// Without one, any identifiers match.
    strand: Option<StrandId>,
}

impl Ingest {
    /// Makes duplicates of such messages.
    pub(crate) async fn drop_stored_twins(
        &self,
        origin: Origin,
        workspace: &Workspace,
        request: &mut NormalizedRequest,
    ) -> Result<(), Error> {
        let connectors =
            if origin == Origin::Import { self.mail_connectors(workspace) } else { Vec::new() };
        for entry in &mut request.entries {
            let mut wanted = Vec::new();
            for (position, message) in entry.batch.messages.messages.iter().enumerate() {
                for twin in twins(origin, workspace, &connectors, &message.interaction) {
                    wanted.push((position, Anchor::new(workspace.id, message.anchor), twin));
                }
            }
            if wanted.is_empty() {
                continue;
            }
            let store = self.local.store().clone();
            let stored = self.local.read_disk(move || {
                let (view, mut stored) = (store.view(), Vec::new());
                for (position, anchor, Twin { message, strand }) in wanted {
                    let mark = match strand {
                        Some(strand) => anchor.mark_in(message, strand, &view)?,
                        None => anchor.mark((message, None), &view)?,
                    };
                    stored.extend(mark.map(|_| (position, strand)));
                }
                stored.dedup_by_key(|(position, _)| *position);
                Ok(stored)
            });
            for (position, strand) in Box::pin(stored).await?.into_iter().rev() {
                // A row goes on in its stored form, so that this gets the mark of the run.
                let message = &mut entry.batch.messages.messages[position];
                if let Some(row) = strand.and_then(|one| in_strand(workspace, message, one)) {
                    *message = row;
                    continue;
                }
                entry.batch.messages.messages.remove(position);
                let verdict = &mut request.verdicts[entry.indexes.remove(position)];
                verdict.verdict = VerdictKind::Duplicate;
            }
        }
        request.entries.retain(|entry| !entry.indexes.is_empty());
        Ok(())
    }

    /// The names of the connectors that can read mails.
    fn mail_connectors(&self, workspace: &Workspace) -> Vec<String> {
        let configured = &self.local.config().workspaces;
        let own = configured.iter().filter(|one| one.name == workspace.name);
        own.flat_map(|one| &one.connectors)
            .filter(|one| one.preset.as_deref().is_none_or(|preset| preset == MAIL_PRESET))
            .map(|one| one.name.clone())
            .collect()
    }
}

fn twins(
    origin: Origin,
    workspace: &Workspace,
    connectors: &[String],
    interaction: &Interaction,
) -> Vec<Twin> {
    let id = interaction.message_id.as_str();
    // Only an import gives a mail an anonymous id, so the strands of its two forms differ.
    let of_mail = |id: String| Twin { message: MessageHash::of(&id), strand: None };
    let may_be_mail = interaction.is_from_mail() && interaction.trust == Trust::Server;
    if origin == Origin::Connector {
        let hash = id.split_once(':').and_then(|(_, own)| own.strip_prefix(MAIL_PREFIX));
        let imported = hash.filter(|_| may_be_mail).map(|one| format!("{}{one}", MessageId::LINE));
        return Vec::from_iter(imported.map(of_mail));
    }
    let of_row = |(strand, _)| Twin { message: MessageHash::of(id), strand: Some(strand) };
    let mut twins = Vec::from_iter(earlier_strands(workspace, interaction).into_iter().map(of_row));
    if let Some(hash) = id.strip_prefix(MessageId::LINE).filter(|_| may_be_mail) {
        twins.extend(connectors.iter().map(|name| of_mail(format!("{name}:{MAIL_PREFIX}{hash}"))));
    }
    twins
}

/// A message with the identifiers of one of its earlier strands.
fn in_strand(
    workspace: &Workspace,
    message: &IngestMessage,
    strand: StrandId,
) -> Option<IngestMessage> {
    let earlier = earlier_strands(workspace, &message.interaction);
    let (_, identifiers) = earlier.into_iter().find(|(own, _)| *own == strand)?;
    let interaction = Interaction { identifiers, ..message.interaction.clone() };
    Some(IngestMessage { causes: message.causes, ..accepted_message(workspace, interaction) })
}

/// The other strands that an earlier import can have given an interaction, with their identifiers.
fn earlier_strands(
    workspace: &Workspace,
    interaction: &Interaction,
) -> Vec<(StrandId, Identifiers)> {
    let (all, namespaces) = (&interaction.identifiers, &workspace.namespaces);
    let is_vendor_id = |one: &Identifier| namespaces.is_vendor_id(one.namespace.as_str());
    let others = || all.iter().filter(|one| !is_vendor_id(one));
    let strand = |identifiers: Vec<Identifier>| {
        let identifiers = Identifiers::new(namespaces, identifiers).ok()?;
        let ids = identifiers.ids(&workspace.secret);
        Some((strand_id(&ids, interaction.trust, interaction.is_from_mail()), identifiers))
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
