//! Takes the identifiers of an erased person out of another customer's message. Otherwise they
//! would join that customer.

use acquaint_access::Workspace;
use acquaint_mentions::remove_from_texts;
use acquaint_profile::{Identifier, IdentifierId, Identifiers, Strength, strand_id};
use acquaint_storage::command::IngestMessage;
use acquaint_storage::row::{Causes, InteractionRow};

/// The message without these identifiers and all equal values. `None` if it has no others.
pub(super) fn without(
    workspace: &Workspace,
    row: &InteractionRow,
    erased: &[&Identifier],
) -> Option<IngestMessage> {
    let mut interaction = row.interaction.clone();
    let others = interaction.identifiers.iter().filter(|one| !erased.contains(one)).cloned();
    interaction.identifiers = Identifiers::new(&workspace.namespaces, others.collect()).ok()?;
    remove_from_texts(workspace, &mut interaction, erased);
    let identifiers = workspace.evidence_identifiers(&interaction);
    let ids: Vec<_> = identifiers.iter().map(|one| IdentifierId(one.id.0)).collect();
    Some(IngestMessage {
        by_day: has_weak_anchor(workspace, &interaction.identifiers),
        strand: strand_id(&ids, interaction.trust, interaction.is_from_mail()),
        anchor: *ids.first()?,
        identifiers,
        contribution: row.contribution.clone(),
        causes: Causes::MAINTENANCE,
        interaction,
    })
}

pub(super) fn has_weak_anchor(workspace: &Workspace, identifiers: &Identifiers) -> bool {
    let spec = workspace.namespaces.get(identifiers.anchor().namespace.as_str());
    spec.is_some_and(|(_, spec)| spec.strength == Strength::Weak)
}
