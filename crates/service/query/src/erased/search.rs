//! Reads all interactions of a workspace, for those that have a person only in their texts.
//!
//! No index leads to them. The size of the workspace bounds the time.

use std::ops::ControlFlow;

use acquaint_error::Error;
use acquaint_profile::{Identifier, IdentifierId, Interaction, StrandId};
use acquaint_replica::rollups::rollup_in;
use acquaint_storage::row::InteractionRow;
use acquaint_storage::{Key, KeyRange, Slot, SlotMap, codec};
use acquaint_usage::stored_bytes;

use super::texts::{InTexts, in_texts};
use crate::{Attribution, ReadContext};

/// The size of the interactions of a workspace up to which they are searched.
pub const SEARCHED_BYTES_MAX: u64 = 256 << 20;

/// A message with wanted identifiers in its texts.
pub struct TextMention {
    /// The key of the interaction.
    pub key: Key,
    /// Its anchor and strand.
    pub place: (IdentifierId, StrandId),
    /// The interaction.
    pub interaction: Interaction,
    /// The identifiers. There is a sender only if nobody else is known to have sent the message.
    pub found: InTexts,
}

/// Whether the workspace is small enough for [`search_texts`].
pub fn is_searchable(context: &ReadContext<'_>, slots: &SlotMap) -> Result<bool, Error> {
    Ok(stored_bytes(&context.view, slots, context.workspace.id)? <= SEARCHED_BYTES_MAX)
}

/// Visits the messages with wanted identifiers in their texts.
pub fn search_texts(
    context: &ReadContext<'_>,
    is_wanted: &dyn Fn(&Identifier) -> bool,
    visit: &mut dyn FnMut(TextMention) -> Result<(), Error>,
) -> Result<(), Error> {
    let mut owners = Attribution::default();
    let mut read = |key: &[u8], row: &[u8]| {
        let InteractionRow { interaction, strand, .. } = codec::decode(row)?;
        let mut found = in_texts(context.workspace, &interaction, is_wanted);
        if found.identifiers.is_empty() {
            return Ok(());
        }
        let key = Key::decode(key)?;
        let Key::Interaction { anchor, .. } = key else { return Ok(()) };
        let place = (anchor, strand);
        if found.sender.is_some() && !is_of_guest(context, &mut owners, place, &interaction)? {
            found.sender = None;
        }
        visit(TextMention { key, place, interaction, found })
    };
    for slot in (0..Slot::COUNT).filter_map(Slot::new) {
        let mut done = Ok(());
        let range = KeyRange::workspace_interactions(slot, context.workspace.id);
        context.view.sweep(&range, |key, row| {
            done = read(key, row);
            if done.is_ok() { ControlFlow::Continue(()) } else { ControlFlow::Break(()) }
        })?;
        done?;
    }
    Ok(())
}

/// Whether a message and its customer have only devices. One with a refusal does not count, since
/// its removal could put a grant of the browser in force.
fn is_of_guest(
    context: &ReadContext<'_>,
    owners: &mut Attribution,
    (anchor, strand): (IdentifierId, StrandId),
    message: &Interaction,
) -> Result<bool, Error> {
    let is_device =
        |one| context.place_in_graph(one).is_some_and(|(rank, _)| context.is_device(rank));
    let refuses =
        rollup_in(context.workspace, message).is_ok_and(|rollup| rollup.refused().next().is_some());
    if refuses || !message.identifiers.iter().all(is_device) {
        return Ok(false);
    }
    let owner = owners.of(context, anchor, strand, message.time.day())?;
    let owner = owner.map(|id| context.customer(id)).transpose()?.flatten();
    Ok(owner.iter().flat_map(|view| &view.members).all(|member| context.is_device(member.rank)))
}
