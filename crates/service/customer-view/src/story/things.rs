//! Finds the messages that name nobody, and belong to a customer through the id of a thing.
//!
//! ```text
//! own reports ─► names of their things ─► anchors with a rollup ─► the customer's steps there
//! ```
//!
//! A workspace that has never had such a message reads nothing for them.

use std::collections::BTreeMap;
use std::ops::ControlFlow;

use acquaint_error::Error;
use acquaint_profile::reading::{Reading, Role};
use acquaint_profile::{IdentifierId, Timestamp};
use acquaint_storage::row::InteractionRow;
use acquaint_storage::{Key, KeyRange, Order, Read, RollupId};
use acquaint_story::{Holding, Holdings, Report};

use crate::fold::astray;
use crate::fold::kept::Row;
use crate::timeline::Merge;
use crate::{Part, ReadContext, TimelineOptions};

/// The keys in one read.
const KEYS_AT_ONCE: usize = 256;

/// The things of a customer by their anchors.
type Held = BTreeMap<IdentifierId, Holding>;

/// The times and keys of a customer's steps under the anchor of each thing that has any messages.
pub type Steps = BTreeMap<IdentifierId, Vec<(Timestamp, Key)>>;

/// The things in a customer's reports.
#[derive(Default)]
pub struct Joined {
    /// The anchors of the things.
    pub anchors: Vec<IdentifierId>,
    /// Their steps that the customer does not have already.
    pub rows: Vec<Row>,
    /// Whether the limit of their size has left some out.
    pub truncated: bool,
}

impl ReadContext<'_> {
    /// The things in a customer's own reports.
    pub fn join<'r>(&self, own: impl Iterator<Item = &'r Report>) -> Result<Joined, Error> {
        if !self.workspace.has_things() {
            return Ok(Joined::default());
        }
        let (mut own, mut holdings) = (Vec::from_iter(own), Holdings::default());
        own.iter().for_each(|report| holdings.add(report));
        let held = self.anchors(holdings);
        let (anchors, mut rows) = (held.keys().copied().collect(), Vec::new());
        let mut bytes_left = self.part_bytes_max / 4;
        for (anchor, holding) in self.with_messages(held)? {
            rows.extend(self.steps(anchor, holding, &mut bytes_left)?);
        }
        if !rows.is_empty() {
            own.sort_unstable_by_key(|report| report.time);
            rows.retain(|row| !self.repeats(row, &own));
        }
        Ok(Joined { anchors, rows, truncated: bytes_left == 0 })
    }

    /// The steps of the things that any interaction in these parts names, whatever its age.
    pub fn steps_of_things(&self, parts: &[Part]) -> Result<Steps, Error> {
        let mut found = Steps::new();
        if !self.workspace.has_things() {
            return Ok(found);
        }
        for (anchor, holding) in self.with_messages(self.held_in(parts)?)? {
            let (spent, mut bytes_left) = (self.view.spent(), self.part_bytes_max);
            let steps = self.steps(anchor, holding, &mut bytes_left)?;
            found.insert(anchor, steps.into_iter().map(|row| (row.position.0, row.key)).collect());
            self.view.refund(self.view.spent() - spent);
        }
        Ok(found)
    }

    fn held_in(&self, parts: &[Part]) -> Result<Held, Error> {
        let mut merge = Merge::new(self, parts, &TimelineOptions::default(), Order::Descending)?;
        let mut holdings = Holdings::default();
        while !merge.is_empty() {
            for (_, key) in merge.take(KEYS_AT_ONCE)? {
                let spent = self.view.spent();
                let row = self.view.get::<InteractionRow>(&key)?.ok_or_else(astray)?;
                // Only one of them is in memory at a time.
                self.view.refund(self.view.spent() - spent);
                let reading = Reading::of(&row.interaction, &self.workspace.story.aliases);
                if reading.role != Role::Routine {
                    holdings.add(&Report::of(&reading, &reading));
                }
            }
        }
        Ok(self.anchors(holdings))
    }

    fn anchors(&self, holdings: Holdings) -> Held {
        let anchor = |name: &str| Some(self.workspace.thing(name)?.id(&self.workspace.secret));
        holdings.0.into_iter().filter_map(|(name, own)| Some((anchor(&name)?, own))).collect()
    }

    fn with_messages(&self, mut held: Held) -> Result<Held, Error> {
        let total = |anchor| RollupId { workspace: self.workspace.id, anchor, day: None }.key();
        let (keys, mut exist) = (Vec::from_iter(held.keys().copied().map(total)), Vec::new());
        for keys in keys.chunks(KEYS_AT_ONCE) {
            exist.extend(self.view.multi_contains(keys)?);
        }
        let mut exist = exist.into_iter();
        held.retain(|_, _| exist.next() == Some(true));
        Ok(held)
    }

    /// The customer's steps among the latest messages of a thing, oldest first.
    fn steps(
        &self,
        anchor: IdentifierId,
        mut holding: Holding,
        bytes_left: &mut usize,
    ) -> Result<Vec<Row>, Error> {
        let (workspace, aliases) = (self.workspace.id, &self.workspace.story.aliases);
        let range = KeyRange::interactions_between(workspace, &anchor, holding.since(), None);
        let mut latest = Vec::new();
        if *bytes_left > 0 {
            self.view.for_each(&range, Order::Descending, |key, bytes| {
                *bytes_left = bytes_left.saturating_sub(bytes.len());
                latest.push(Key::decode(key).map(|key| Row::decode(key, bytes)));
                if *bytes_left > 0 { ControlFlow::Continue(()) } else { ControlFlow::Break(()) }
            })?;
        }
        let rows = latest.into_iter().rev().map(|row| row?);
        let mut rows = rows.collect::<Result<Vec<Row>, Error>>()?;
        if let Some(oldest) = rows.first().filter(|_| *bytes_left == 0) {
            holding.lacks_steps_until(oldest.interaction.time);
        }
        rows.retain(|row| holding.takes(&Reading::of(&row.interaction, aliases)));
        Ok(rows)
    }

    /// Whether a step adds nothing to reports that are sorted by time.
    fn repeats(&self, row: &Row, own: &[&Report]) -> bool {
        let (step, time) =
            (Reading::of(&row.interaction, &self.workspace.story.aliases), row.interaction.time);
        let later = &own[own.partition_point(|report| report.time < time)..];
        later.iter().take_while(|one| one.time == time).any(|one| one.is_repeated_by(&step))
    }
}
