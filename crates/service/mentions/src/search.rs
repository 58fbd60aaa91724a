//! Reads all interactions of a workspace, for those that have a person only in their texts.
//!
//! No index leads to them. The scan goes in steps of a bounded size, which can use different views.

use std::ops::ControlFlow;

use acquaint_customer_view::{Attribution, ReadContext};
use acquaint_error::Error;
use acquaint_profile::{Identifier, IdentifierId, Interaction, StrandId};
use acquaint_replica::rollups::rollup_in;
use acquaint_storage::row::InteractionRow;
use acquaint_storage::{Key, KeyRange, Slot, codec};

use super::texts::{InTexts, in_texts};

/// The interactions of one step.
const STEP_ROWS: usize = 4_096;

/// A message with wanted identifiers in its texts.
pub struct TextMention {
    /// The key of the interaction.
    pub key: Key,
    /// Its anchor and strand.
    pub place: (IdentifierId, StrandId),
    /// The interaction.
    pub row: InteractionRow,
    /// The identifiers. There is a sender only if nobody else is known to have sent the message.
    pub found: InTexts,
}

/// The position of a scan.
#[derive(Clone, Debug, Default)]
pub struct TextScan {
    slot: u16,
    /// The last interaction that was read in the slot.
    after: Option<Key>,
}

impl TextScan {
    /// A scan that begins at this slot.
    pub fn at(slot: u16) -> Self {
        Self { slot, after: None }
    }

    /// The first slot that is not finished.
    pub fn slot(&self) -> u16 {
        self.slot
    }

    /// The anchor in which the last step has ended.
    pub fn anchor(&self) -> Option<IdentifierId> {
        if let Some(Key::Interaction { anchor, .. }) = self.after { Some(anchor) } else { None }
    }

    /// Whether it has read all interactions.
    pub fn is_done(&self) -> bool {
        self.slot >= Slot::COUNT
    }

    /// Does one step, and visits its messages with wanted identifiers until `visit` breaks.
    pub fn advance(
        &mut self,
        context: &ReadContext<'_>,
        is_wanted: &dyn Fn(&Identifier) -> bool,
        visit: &mut dyn FnMut(TextMention) -> Result<ControlFlow<()>, Error>,
    ) -> Result<(), Error> {
        let mut owners = Attribution::default();
        let mut rows = 0;
        let mut goes_on = |key: &[u8], row: &[u8]| -> Result<bool, Error> {
            rows += 1;
            let mention = mention(context, &mut owners, is_wanted, key, row)?;
            let flow = mention.map(&mut *visit).transpose()?;
            Ok(rows < STEP_ROWS && flow.is_none_or(|flow| flow.is_continue()))
        };
        while let Some(slot) = Slot::new(self.slot) {
            let all = KeyRange::workspace_interactions(slot, context.workspace.id);
            let mut last = None;
            context.view.sweep(&self.after.iter().fold(all, KeyRange::after), |key, row| {
                last = match goes_on(key, row) {
                    Ok(true) => return ControlFlow::Continue(()),
                    Ok(false) => Some(Key::decode(key).map_err(Error::from)),
                    Err(error) => Some(Err(error)),
                };
                ControlFlow::Break(())
            })?;
            self.after = last.transpose()?;
            if self.after.is_some() {
                break;
            }
            self.slot += 1;
        }
        Ok(())
    }
}

/// A stored interaction, if it has wanted identifiers in its texts.
fn mention(
    context: &ReadContext<'_>,
    owners: &mut Attribution,
    is_wanted: &dyn Fn(&Identifier) -> bool,
    key: &[u8],
    row: &[u8],
) -> Result<Option<TextMention>, Error> {
    let row: InteractionRow = codec::decode(row)?;
    let mut found = in_texts(context.workspace, &row.interaction, is_wanted);
    if found.identifiers.is_empty() {
        return Ok(None);
    }
    let key = Key::decode(key)?;
    let Key::Interaction { anchor, .. } = key else { return Ok(None) };
    let place = (anchor, row.strand);
    if found.sender.is_some() && !is_of_guest(context, owners, place, &row.interaction)? {
        found.sender = None;
    }
    Ok(Some(TextMention { key, place, row, found }))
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
    let refuses = rollup_in(context.workspace, message).refused().next().is_some();
    if refuses || !message.identifiers.iter().all(is_device) {
        return Ok(false);
    }
    let owner = owners.of(context, anchor, strand, message.time.day())?;
    let owner = owner.map(|id| context.customer(id)).transpose()?.flatten();
    Ok(owner.iter().flat_map(|view| &view.members).all(|member| context.is_device(member.rank)))
}
