//! Writes annotations into the rows of their originals.
//!
//! No rollup, strand or index changes. An annotation that arrives after its original was deleted or
//! reduced stores nothing.

use std::collections::BTreeSet;

use acquaint_profile::{Flags, Interaction, WorkspaceId};
use acquaint_storage::command::{AnchorsOutcome, Annotate, Original};
use acquaint_storage::row::{
    AddedInteractions, FactSections, FeedChange, InteractionRow, RefoldsRow, RevokedScope,
    ValueEffects,
};
use acquaint_storage::{Batch, Error};

use super::revise::{count_bytes, sized_row};
use crate::machine::outbox::Output;

/// Applies the command.
pub(crate) fn annotate(
    Annotate { workspace, annotations }: Annotate,
    output: &mut Output,
    batch: &mut Batch<'_>,
) -> Result<AnchorsOutcome, Error> {
    let refolds = super::refolds(batch)?;
    let (mut changed, mut stored) = (BTreeSet::new(), 0);
    for (original, annotation) in annotations {
        let key = original.key(workspace);
        let Some((mut row, old_bytes)) = sized_row(&key, batch)? else { continue };
        let InteractionRow { interaction, strand, .. } = &mut row;
        if Original::of(&key, interaction) != Some(original)
            || interaction.is_annotated_for(&annotation.source)
        {
            continue;
        }
        interaction.set_annotation(Some(annotation));
        mark_annotation(interaction, workspace, &refolds);
        changed.insert(AddedInteractions {
            anchor: original.anchor,
            strand: *strand,
            day: original.time.day(),
            facts: FactSections::SENTIMENT,
            effects: ValueEffects::default(),
        });
        let new_bytes = batch.put_measured(&key, &row);
        count_bytes(workspace, old_bytes, new_bytes, batch)?;
        stored += 1;
    }
    let change = (stored > 0).then(|| FeedChange::Interactions(Vec::from_iter(changed)));
    output.report(workspace, change);
    Ok(AnchorsOutcome::Annotated(stored))
}

/// Notes in an annotation whether its source is revoked.
pub(crate) fn mark_annotation(
    original: &mut Interaction,
    workspace: WorkspaceId,
    refolds: &RefoldsRow,
) {
    if let Some(mut annotation) = original.stored_annotation() {
        let scope = RevokedScope::Statements(annotation.source.clone());
        annotation.is_revoked = refolds.revocation(workspace, &scope).is_some();
        original.set_annotation(Some(annotation));
    }
}

/// The same in the sweep of a source, which counts it. Returns whether it is of this source.
pub(super) fn sweep(
    original: &mut Interaction,
    workspace: WorkspaceId,
    scope: &RevokedScope,
    refolds: &mut RefoldsRow,
) -> bool {
    if original.stored_annotation().is_none_or(|annotation| annotation.source != scope.source()) {
        return false;
    }
    mark_annotation(original, workspace, refolds);
    let sources = refolds.revoked.get_mut(&workspace);
    if let Some(revocation) = sources.and_then(|sources| sources.get_mut(scope)) {
        revocation.interactions += 1;
    }
    true
}

/// Gives a replacement the annotation of the stored row, which can have arrived or have been
/// revoked since the sender read it. One without its words has none.
pub(super) fn carry_over(old: &Interaction, new: &mut Interaction) {
    let Some(mut annotation) = old.stored_annotation() else { return };
    if let Some(revised) = new.stored_annotation().filter(|one| one.source == annotation.source) {
        annotation.inference = revised.inference;
    }
    let has_words = !new.flags.contains(Flags::REDUCED);
    new.set_annotation(has_words.then_some(annotation));
}
