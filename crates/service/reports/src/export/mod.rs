//! Exports all data of a workspace as NDJSON. The order depends only on the stored data.
//!
//! Profiles come first, in order of their root, then interactions, in order of (slot, anchor, time,
//! row), then operator facts and safeguards, in order of their ids. All are orders of keys, so an
//! export needs bounded memory. Slots are fixed, so the order does not depend on the number of
//! groups.
//!
//! - Each interaction occurs once, under the profile that it is attributed to. An interaction
//!   without a customer belongs to the profile of the shared or blocked identifier, which is listed
//!   like others.
//! - Lines contain no position, so equal sets of stored messages give equal bytes.
//! - An export can be imported into an empty workspace with the same settings, which then has the
//!   same export. Facts are last, because they can refer to messages.
//! - Under a purpose, or with masked identifiers, lines contain only what is visible, and each says
//!   what is missing. Such an export cannot be imported.
//! - A profile is that of a lookup, so expired preferences and grants have ended. Their
//!   interactions keep the statements as they were made.
//! - A purpose that needs a consent has only customers. A shared identifier grants none.
//! - All lines come from one view. It is released when the receiver stops reading, because it keeps
//!   old rows on disk.

pub(crate) mod chunks;
pub(crate) mod evidence;

use std::collections::BTreeMap;
use std::ops::ControlFlow;

use acquaint_access::{Disclosed, now};
use acquaint_api::profiles::{ExportLine, WithheldBody};
use acquaint_customer_view::{Attribution, ReadContext, TimelinePosition, identifiers, profile_id};
use acquaint_error::Error;
use acquaint_identity::{IdentifierId, KeyId};
use acquaint_profile::Interaction;
use acquaint_profile::reading::{Reading, ThingEntry};
use acquaint_query::LookupOptions;
use acquaint_query::render::{self, ProfileJson, ProfileLine};
use acquaint_storage::row::InteractionRow;
use acquaint_storage::{Key, KeyRange, Order, Slot, codec};

use self::chunks::{Chunks, Ended};
use crate::facts;

/// Profiles or facts in one read.
const ROWS: usize = 256;

/// The size of the identifiers of all cached customers. Finding them takes 24 bytes for each byte.
const CACHED_BYTES_MAX: usize = 256 << 10;
/// The share of a customer without identifiers in that size.
const CUSTOMER_BYTES: usize = 64;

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
                let needs_consent = self.context.disclosure().needs_consent();
                if self.context.is_left_behind(view)
                    || self.context.is_session(view)?
                    || needs_consent && !self.context.is_customer(view)?
                {
                    continue;
                }
                let mut folded = self.context.fold(view)?;
                let listed = self.context.listed(view, &mut folded.profile)?;
                let at = now();
                let disclosed = self.context.disclosed_of(view, &folded);
                let mut withheld = disclosed.withheld(|_| true, true);
                if let Some(reason) = self.context.disclosure().restriction() {
                    withheld.push(WithheldBody { field: "facts".to_owned(), reason });
                }
                let profile = ProfileJson {
                    claimants: Default::default(),
                    assurance: Default::default(),
                    context: &self.context,
                    disclosed: &disclosed,
                    view: &listed,
                    folded: &folded,
                    options: &options,
                    at,
                    story: None,
                    experience: Default::default(),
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
        let Self { context, chunks, .. } = self;
        let mut customers = Customers::default();
        for slot in (0..Slot::COUNT).filter_map(Slot::new) {
            let range = KeyRange::workspace_interactions(slot, context.workspace.id);
            let mut written = Ok(());
            context.view.for_each(&range, Order::Ascending, |key, row| {
                written = interaction(context, &mut customers, chunks, key, row);
                if written.is_ok() { ControlFlow::Continue(()) } else { ControlFlow::Break(()) }
            })?;
            written?;
        }
        Ok(())
    }

    /// Writes the facts in force. They are about several customers, so all of them are left out if
    /// any data is not visible.
    fn facts(&mut self) -> Result<(), Ended> {
        if self.context.disclosure().restriction().is_some() {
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
                if let Some(fact) = facts::body(&self.context, row)? {
                    self.chunks.line(&ExportLine::Fact(Box::new(fact)))?;
                }
            }
        }
    }
}

/// Writes the line of an interaction, if it is visible.
fn interaction<'c>(
    context: &'c ReadContext<'_>,
    customers: &mut Customers<'c>,
    chunks: &mut Chunks<'_>,
    key: &[u8],
    row: &[u8],
) -> Result<(), Ended> {
    let Key::Interaction { anchor, time, row: id, .. } = Key::decode(key)? else {
        return Err(Error::Inconsistent("unexpected key among the interactions".into()).into());
    };
    let row: InteractionRow = codec::decode(row)?;
    // Only a complete export has the fact that revokes it.
    if row.interaction.is_taken_back() && context.disclosure().restriction().is_some() {
        return Ok(());
    }
    let owner = if row.interaction.is_by_id() {
        customers.of_step(context, &row.interaction, (time, id))?
    } else {
        customers.owners.of(context, anchor, row.strand, time.day())?
    };
    let disclosed = customers.disclosed(context, owner)?;
    if !disclosed.shows(&row.interaction) {
        return Ok(());
    }
    chunks.line(&render::exported(disclosed, owner.map(profile_id), &row.interaction))
}

/// The customers of the latest interactions, with their visible data.
#[derive(Default)]
struct Customers<'c> {
    owners: Attribution,
    /// The thing of the last step, and the customers of its steps, which are adjacent.
    thing: Option<acquaint_profile::IdentifierId>,
    of_steps: BTreeMap<TimelinePosition, IdentifierId>,
    cached: BTreeMap<Option<IdentifierId>, Disclosed<'c>>,
    cached_bytes: usize,
}

impl<'c> Customers<'c> {
    /// The profile id of a step that names nobody, if it belongs to exactly one customer.
    fn of_step(
        &mut self,
        context: &ReadContext<'_>,
        step: &Interaction,
        position: TimelinePosition,
    ) -> Result<Option<IdentifierId>, Error> {
        let entries = Reading::of(step, &context.workspace.story.aliases).things();
        let Some(thing) = entries.first().map(ThingEntry::thing) else { return Ok(None) };
        if self.thing.replace(thing) != Some(thing) {
            self.of_steps = context.owners_of_steps(thing)?;
        }
        Ok(self.of_steps.get(&position).copied())
    }

    /// The visible data of the profile with this id, as in its timeline.
    fn disclosed(
        &mut self,
        context: &'c ReadContext<'_>,
        id: Option<IdentifierId>,
    ) -> Result<&Disclosed<'c>, Error> {
        let disclosure = context.disclosure();
        // Other callers see the same of every customer.
        let id = id.filter(|_| disclosure.needs_consent() || disclosure.hides_identifiers());
        if !self.cached.contains_key(&id) {
            if self.cached_bytes > CACHED_BYTES_MAX {
                (self.cached, self.cached_bytes) = Default::default();
            }
            let view = id.map(|id| context.customer(id)).transpose()?.flatten();
            let bytes: usize = view.iter().flat_map(identifiers).map(str::len).sum();
            self.cached_bytes += CUSTOMER_BYTES + bytes;
            let disclosed = match &view {
                Some(view) => context.disclosed(view)?,
                None => disclosure.of_customer(context.workspace, [], !disclosure.needs_consent()),
            };
            self.cached.insert(id, disclosed);
        }
        Ok(&self.cached[&id])
    }
}
