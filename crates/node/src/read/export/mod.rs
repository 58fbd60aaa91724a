//! Exports all data of a workspace as NDJSON. The order depends only on the stored data.
//!
//! Profiles come first, in order of their root, then interactions, in order of (slot, anchor, time,
//! row), then operator facts, in order of their ids. All are orders of keys, so an export needs
//! bounded memory. Slots are fixed, so the order does not depend on the number of groups.
//!
//! - Each interaction occurs once, under the profile that it is attributed to. An interaction
//!   without a customer belongs to the profile of the shared or blocked identifier, which is listed
//!   like others.
//! - Lines contain no time of receipt and no position, so equal sets of messages give equal bytes.
//! - An export can be imported into an empty workspace with the same settings, which then has the
//!   same export. Facts are last, because they can refer to messages.
//! - Under a purpose, or with masked identifiers, lines contain only what is visible, and each says
//!   what is missing. Such an export cannot be imported.
//! - Preferences are exported with their expiry, even after it, so that the output does not depend
//!   on the clock.
//! - All lines come from one view. It is released when the receiver stops reading, because it keeps
//!   old rows on disk.

pub(super) mod chunks;
pub(super) mod evidence;

use std::ops::ControlFlow;

use acquaint_api::ProfileKey;
use acquaint_api::profiles::{ExportLine, WithheldBody};
use acquaint_identity::KeyId;
use acquaint_profile::Timestamp;
use acquaint_storage::row::InteractionRow;
use acquaint_storage::{Key, KeyRange, Order, Slot, codec};

use self::chunks::{Chunks, Ended};
use crate::Error;
use crate::read::context::ReadContext;
use crate::read::fold::attribution::Attribution;
use crate::read::render::{self, ProfileJson, ProfileLine};
use crate::read::{LookupOptions, facts};

/// Profiles or facts in one read.
const ROWS: usize = 256;

/// A time before the expiry of every preference.
const ALWAYS: Timestamp = Timestamp::MIN;

/// An export. It ends early if the receiver is gone, or does not read.
pub(crate) struct Export<'a> {
    context: ReadContext<'a>,
    chunks: Chunks<'a>,
}

impl<'a> Export<'a> {
    pub(crate) fn new(context: ReadContext<'a>, chunks: Chunks<'a>) -> Self {
        Self { context, chunks }
    }

    /// Writes the whole export. It blocks, so it needs a thread of its own.
    pub(crate) fn run(mut self) -> Result<(), Error> {
        let done = self.profiles().and_then(|()| self.interactions()).and_then(|()| self.facts());
        self.chunks.end(done)
    }

    fn profiles(&mut self) -> Result<(), Ended> {
        let options = LookupOptions::default();
        let mut after: Option<KeyId> = None;
        loop {
            let page = self.context.resolve(|resolver| resolver.profiles(after, ROWS))?;
            let Some(last) = page.last() else {
                return Ok(());
            };
            after = Some(last.root);
            for view in &page {
                let folded = self.context.fold(view)?;
                let disclosed = self.context.disclosed_of(view, &folded);
                let mut withheld = disclosed.withheld(|_| true, true);
                if let Some(reason) = self.context.disclosure.restriction() {
                    withheld.push(WithheldBody { field: "facts".to_owned(), reason });
                }
                let profile = ProfileJson {
                    context: &self.context,
                    disclosed: &disclosed,
                    view,
                    folded: &folded,
                    options: &options,
                    at: ALWAYS,
                    interactions: None,
                    interactions_truncated: false,
                    withheld,
                };
                self.chunks.line(&ProfileLine(profile))?;
            }
        }
    }

    /// Writes the interactions, one after the other, as a single one can have a quarter of a
    /// megabyte.
    fn interactions(&mut self) -> Result<(), Ended> {
        let Self { context, chunks } = self;
        let mut owners = Attribution::default();
        let mut consents = Consents::default();
        for slot in (0..Slot::COUNT).filter_map(Slot::new) {
            let range = KeyRange::workspace_interactions(slot, context.workspace.id);
            let mut written = Ok(());
            context.view.for_each(&range, Order::Ascending, |key, row| {
                written = interaction(context, &mut owners, &mut consents, key, row)
                    .map_err(Ended::from)
                    .and_then(|line| line.map_or(Ok(()), |line| chunks.line(&line)));
                if written.is_ok() { ControlFlow::Continue(()) } else { ControlFlow::Break(()) }
            })?;
            written?;
        }
        Ok(())
    }

    /// Writes the facts in force. They are about several customers, so all of them are left out if
    /// any data is not visible.
    fn facts(&mut self) -> Result<(), Ended> {
        if self.context.disclosure.restriction().is_some() {
            return Ok(());
        }
        let mut after = None;
        loop {
            let page = self.context.resolve(|resolver| resolver.facts(after, ROWS))?;
            let Some(last) = page.last() else {
                return Ok(());
            };
            after = Some(last.fact.id);
            for row in page.iter().filter(|row| row.undone.is_none()) {
                let fact = facts::body(&self.context, row);
                self.chunks.line(&ExportLine::Fact(Box::new(fact)))?;
            }
        }
    }
}

/// The line of an interaction, if it is visible.
fn interaction(
    context: &ReadContext<'_>,
    owners: &mut Attribution,
    consents: &mut Consents,
    key: &[u8],
    row: &[u8],
) -> Result<Option<ExportLine>, Error> {
    let Key::Interaction { anchor, time, .. } = Key::decode(key)? else {
        return Err(Error::Inconsistent("unexpected key among the interactions".into()));
    };
    let row: InteractionRow = codec::decode(row)?;
    let interaction = &row.interaction;
    // Only a complete export has the fact that revokes it.
    if interaction.is_taken_back() && context.disclosure.restriction().is_some() {
        return Ok(None);
    }
    let owner = owners.of(context, anchor, row.strand, time.day())?;
    let profile_id = owner.map(render::profile_id);
    let has_consent = consents.has_consent(context, profile_id.as_deref())?;
    let identifiers = interaction.identifiers.iter().map(|one| one.value.as_str());
    let disclosed = context.disclosure.of_customer(context.workspace, identifiers, has_consent);
    Ok(disclosed.shows(interaction).then(|| ExportLine::Interaction {
        profile_id,
        interaction: Box::new(render::exported(&disclosed, interaction)),
    }))
}

/// Whether customers have granted the consent that the purpose needs. The result is cached for the
/// last one, because interactions of a customer are mostly adjacent.
#[derive(Default)]
struct Consents {
    last: Option<(String, bool)>,
}

impl Consents {
    fn has_consent(
        &mut self,
        context: &ReadContext<'_>,
        profile_id: Option<&str>,
    ) -> Result<bool, Error> {
        if !context.disclosure.needs_consent() {
            return Ok(true);
        }
        // No customer is known who could have granted it.
        let Some(profile_id) = profile_id else {
            return Ok(false);
        };
        if let Some((known, has_consent)) = &self.last
            && known == profile_id
        {
            return Ok(*has_consent);
        }
        let has_consent = match context.profile(&ProfileKey::Profile(profile_id.to_owned())) {
            Ok(view) => context.has_consent(&view)?,
            Err(Error::Refused { .. } | Error::Shared { .. }) => false,
            Err(error) => return Err(error),
        };
        self.last = Some((profile_id.to_owned(), has_consent));
        Ok(has_consent)
    }
}
