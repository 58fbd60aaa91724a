//! Applies interactions to the state of an anchors group.
//!
//! ```text
//! message ─► seen? ─ yes ─► duplicate: the outcome names the strand's last outbox row
//!              │ no
//!              ├─► mark, interaction row, part of the feed row
//!              ├─► notable? ─► row on its shelf of the index, and one for each of its things
//!              ├─► rollup of the anchor; for a weak anchor, that of its day too
//!              └─► strand: evidence changed? ─► outbox row
//! ```
//!
//! - The key of a message is (message id, strand). The same id under other identifiers of the same
//!   anchor is another message. Both rows get a flag, so that they do not depend on the order.
//! - A message under the id of a thing is no evidence. Its strand only names its source.
//! - Rollups and strands are taken from their heads once per command, and put back at its end.
//! - A command writes one outbox row for each changed (strand, source), with the evidence at its
//!   end.
//! - The heads that a command needs are fetched together, before its first message is applied.
//! - The size of the new interaction rows is added to that of the workspace in this group.

use std::collections::btree_map::Entry;
use std::collections::{BTreeMap, BTreeSet};

use acquaint_consensus::At;
use acquaint_identity::{Contribution, Evidence, EvidenceIdentifier, Source};
use acquaint_profile::reading::{Reading, Tie};
use acquaint_profile::{Day, Flags, IdentifierId, Interaction, StrandId, Timestamp, WorkspaceId};
use acquaint_storage::command::{IngestBatch, IngestMessage, MessageOutcome, StrandPlace};
use acquaint_storage::row::{
    AddedInteractions, Causes, FeedChange, FeedPosition, InteractionRow, OutboxRow, ReadingRow,
    RefoldsRow, RollupRow, SeenRow, StoredBytesRow, StrandRow,
};
use acquaint_storage::{
    Anchor, Batch, Error, InteractionId, Key, MessageHash, Read, RollupId, RollupUpdate,
};

use super::content::Content;
use super::outbox::Output;
use super::seen::{MessageAt, Seen};
use super::{notable, refold};
use crate::rollups::indexed;

/// The messages of one workspace in a command that is being applied.
pub(super) struct Ingest {
    at: At,
    workspace: WorkspaceId,
    /// The sequence number of its first outbox row. Earlier ones are those of other workspaces.
    first_seq: u32,
    /// The added interactions by anchor, strand and day.
    added: BTreeMap<(IdentifierId, StrandId, Day), Content>,
    rollups: BTreeMap<RollupId, RollupUpdate>,
    strands: BTreeMap<StrandPlace, StrandRow>,
    /// The (strand, source) pairs with changed evidence, with the sequence numbers and the causes
    /// of their outbox rows.
    outbox: BTreeMap<(StrandPlace, String), (u32, Causes)>,
    /// The size of the new interaction rows.
    stored_bytes: usize,
    refolds: RefoldsRow,
    rules: ReadingRow,
}

/// The location of an interaction.
#[derive(Clone, Copy)]
struct InteractionLocation {
    anchor: IdentifierId,
    strand: StrandId,
    message: MessageHash,
    row: InteractionId,
}

impl Ingest {
    pub(super) fn new(at: At, workspace: WorkspaceId, first_seq: u32) -> Self {
        Self {
            at,
            workspace,
            first_seq,
            added: BTreeMap::new(),
            rollups: BTreeMap::new(),
            strands: BTreeMap::new(),
            outbox: BTreeMap::new(),
            stored_bytes: 0,
            refolds: RefoldsRow::default(),
            rules: ReadingRow::default(),
        }
    }

    /// Applies every message, in order, and returns their outcomes.
    pub(super) fn run(
        mut self,
        command: IngestBatch,
        output: &mut Output,
        batch: &mut Batch<'_>,
    ) -> Result<Vec<MessageOutcome>, Error> {
        self.refolds = refold::refolds(batch)?;
        self.rules = refold::reading(self.workspace, batch)?;
        let locations: Vec<InteractionLocation> =
            command.messages.iter().map(InteractionLocation::of).collect();
        batch.fetch_heads(locations.iter().map(|location| self.anchor(location)))?;
        let mut outcomes = Vec::with_capacity(locations.len());
        for (location, message) in locations.iter().zip(command.messages) {
            outcomes.push(self.message(*location, message, batch)?);
        }
        for (outcome, location) in outcomes.iter_mut().zip(&locations) {
            let strand = self.strands.get(&location.place());
            outcome.outbox = strand.and_then(|row| row.last_outbox);
        }
        self.count_bytes(batch)?;
        self.report(output);
        self.write(output, batch)?;
        Ok(outcomes)
    }

    /// Reports the added interactions to the local feed.
    fn report(&self, output: &mut Output) {
        let added: Vec<AddedInteractions> = (self.added.iter())
            .map(|(&(anchor, strand, day), content)| AddedInteractions {
                anchor,
                strand,
                day,
                facts: content.facts(),
                effects: content.effects(),
            })
            .collect();
        let change = (!added.is_empty()).then_some(FeedChange::Interactions(added));
        let causes = self.added.values().map(|content| content.causes).collect();
        output.report_caused(self.workspace, change, causes);
    }

    /// Adds the size of the new rows to that of the workspace.
    fn count_bytes(&self, batch: &mut Batch<'_>) -> Result<(), Error> {
        if self.stored_bytes > 0 {
            let key = Key::StoredBytes { group: self.at.group, workspace: self.workspace };
            let known = batch.get::<StoredBytesRow>(&key)?.unwrap_or_default();
            let bytes = known.bytes.saturating_add(self.stored_bytes as u64);
            batch.put(&key, &StoredBytesRow { bytes });
        }
        Ok(())
    }

    fn message(
        &mut self,
        location: InteractionLocation,
        message: IngestMessage,
        batch: &mut Batch<'_>,
    ) -> Result<MessageOutcome, Error> {
        let IngestMessage { mut interaction, by_day, identifiers, contribution, causes, .. } =
            message;
        self.load_strand(&location, batch)?;
        let met = self.message_at(&location).seen(location.strand, batch)?;
        if let Seen::Duplicate(first) = &met {
            self.repeat(&location, first, &interaction, causes, batch)?;
            return Ok(MessageOutcome { duplicate: true, ..MessageOutcome::default() });
        }
        let time = interaction.time;
        let id_reused = self.mark_seen(&location, time, met, batch)?;
        if id_reused {
            interaction.flags |= Flags::ID_REUSED;
        }
        self.follow_refolds(&location, &mut interaction, batch)?;
        let kept_apart = self.roll_up(&location, &interaction, by_day, causes, batch)?
            || interaction.is_taken_back();
        if !interaction.is_by_id() {
            let strand = (self.workspace, location.anchor, location.strand);
            let source = &interaction.source;
            refold::add_late_evidence(&mut self.refolds, strand, source, &contribution, batch);
        }
        self.observe(&location, &interaction, identifiers, &contribution, causes, batch)?;
        self.stored_bytes += batch.put_measured(
            &self.interaction_key(&location, time),
            &InteractionRow {
                interaction,
                strand: location.strand,
                contribution,
                revoked_by: BTreeSet::new(),
            },
        );
        self.anchor(&location).add_to_strand(location.strand, (time, location.row), batch)?;
        Ok(MessageOutcome { duplicate: false, id_reused, kept_apart, outbox: None })
    }

    /// Adds to a stored message what only its duplicate has.
    fn repeat(
        &mut self,
        location: &InteractionLocation,
        first: &SeenRow,
        duplicate: &Interaction,
        causes: Causes,
        batch: &mut Batch<'_>,
    ) -> Result<(), Error> {
        // The stored message has the sequence of its first receipt.
        let stored = InteractionLocation { row: first.row, ..*location };
        let key = self.interaction_key(&stored, first.time);
        // The undo of an earlier run must leave what this one has stated too.
        if let Some(&run) = duplicate.import_mark().first() {
            refold::change_mark(self.workspace, &key, |one| one.add_import_run(run), batch)?;
        }
        // A later version can take an order back from the customer to whom it had moved.
        if duplicate.may_move_order() {
            let raise = |one: &mut Interaction| one.raise_record_version(duplicate);
            if refold::change_mark(self.workspace, &key, raise, batch)? {
                let things = Reading::of(duplicate, &self.rules.aliases).things();
                for order in things.iter().filter(|one| one.tie == Tie::PlacesMovable) {
                    let place = (order.thing(), AddedInteractions::OF_VERSION, Day(0));
                    self.added.entry(place).or_default().add_move(causes);
                }
            }
        }
        Ok(())
    }

    /// Flags an interaction of a revoked source, and adds it to a refold of its anchor.
    fn follow_refolds(
        &self,
        location: &InteractionLocation,
        interaction: &mut Interaction,
        batch: &mut Batch<'_>,
    ) -> Result<(), Error> {
        let refolds = &self.refolds;
        refold::flag_revoked(interaction, self.workspace, refolds, &self.rules);
        refold::mark_annotation(interaction, self.workspace, refolds);
        let refolding = refolds.sweeps.front().map(|sweep| (sweep.workspace, sweep.anchor));
        if refolding == Some((self.workspace, Some(location.anchor))) {
            refold::add_late(interaction, location.row, &self.rules, batch)?;
        }
        Ok(())
    }

    /// Marks a message as seen. Returns whether the anchor has the same id under other identifiers.
    /// Then both interactions get the flag, so that the flags do not depend on the order.
    fn mark_seen(
        &self,
        location: &InteractionLocation,
        time: Timestamp,
        met: Seen,
        batch: &mut Batch<'_>,
    ) -> Result<bool, Error> {
        let at = self.message_at(location);
        let own = SeenRow { strand: location.strand, reused: false, time, row: location.row };
        let Seen::IdReused(first) = met else {
            at.put(None, own, batch)?;
            return Ok(false);
        };
        let (front, behind) = own.share_id(first);
        at.put(None, front, batch)?;
        at.put(Some(behind.strand), behind, batch)?;
        // With two of them already, the first one has its flag.
        if !first.reused {
            let met = InteractionLocation { row: first.row, ..*location };
            let key = self.interaction_key(&met, first.time);
            if let Some(mut row) = batch.get::<InteractionRow>(&key)? {
                row.interaction.flags |= Flags::ID_REUSED;
                batch.put(&key, &row);
            }
        }
        Ok(true)
    }

    /// Adds an interaction to its rollups. Returns whether a fact has no effect, because a server's
    /// statement in the rollup of the anchor takes precedence.
    fn roll_up(
        &mut self,
        location: &InteractionLocation,
        interaction: &Interaction,
        by_day: bool,
        causes: Causes,
        batch: &mut Batch<'_>,
    ) -> Result<bool, Error> {
        let (own, shelved) = indexed(interaction, &self.rules);
        if let Some(shelved) = &shelved {
            notable::put((self.anchor(location), location.row), interaction, shelved, batch)?;
        }
        let place = (location.anchor, location.strand, interaction.time.day());
        let has_texts = interaction.has_texts();
        let ids = self.rollup_ids(location, interaction, by_day);
        let content = self.added.entry(place).or_default();
        content.causes.add(causes);
        content.has_words |= shelved.is_some()
            || has_texts && interaction.notes().chain(interaction.own_texts()).next().is_some();
        let own = RollupRow::new(own, has_texts);
        let mut kept_apart = false;
        for id in ids {
            let rollup = match self.rollups.entry(id) {
                Entry::Occupied(rollup) => rollup.into_mut(),
                Entry::Vacant(empty) => empty.insert(RollupUpdate::begin(id, batch)?),
            };
            // The rollup of a day is a part of that of the anchor.
            if id.day.is_none() {
                content.add(&own.rollup, rollup.sum_before(&own.rollup, batch)?);
            }
            kept_apart |= rollup.add(&own, batch)?;
        }
        Ok(kept_apart)
    }

    /// The rollups of an interaction: that of its anchor, and for a weak anchor that of its day.
    fn rollup_ids(
        &self,
        location: &InteractionLocation,
        interaction: &Interaction,
        by_day: bool,
    ) -> impl Iterator<Item = RollupId> + use<> {
        let of_day = by_day.then(|| Some(interaction.time.day()));
        let (workspace, anchor) = (self.workspace, location.anchor);
        [None].into_iter().chain(of_day).map(move |day| RollupId { workspace, anchor, day })
    }

    fn load_strand(
        &mut self,
        location: &InteractionLocation,
        batch: &Batch<'_>,
    ) -> Result<(), Error> {
        let anchor = self.anchor(location);
        if let Entry::Vacant(strand) = self.strands.entry(location.place()) {
            strand.insert(anchor.strand(location.strand, batch)?.unwrap_or_default());
        }
        Ok(())
    }

    fn observe(
        &mut self,
        location: &InteractionLocation,
        interaction: &Interaction,
        identifiers: Vec<EvidenceIdentifier>,
        contribution: &Contribution,
        causes: Causes,
        batch: &mut Batch<'_>,
    ) -> Result<(), Error> {
        let anchor = self.anchor(location);
        let place = location.place();
        let strand = self.strands.entry(place).or_default();
        let source = &interaction.source;
        if !strand.sources.contains_key(source) {
            let silent = Evidence::new(
                acquaint_identity::StrandId(location.strand.0),
                Source(source.clone()),
                acquaint_identity::IdentifierId(location.anchor.0),
                identifiers,
            );
            strand.sources.insert(source.clone(), silent);
            if interaction.is_by_id() {
                // Retention and revocations find an anchor by its strands.
                anchor.put_strand(place.strand, strand.clone(), batch)?;
            }
        }
        let Some(evidence) = strand.sources.get_mut(source).filter(|_| !interaction.is_by_id())
        else {
            return Ok(());
        };
        let changed = evidence.add(contribution);
        if changed {
            let own = u32::try_from(self.outbox.len()).unwrap_or(u32::MAX);
            let next = self.first_seq.saturating_add(own);
            let (seq, known) = self.outbox.entry((place, source.clone())).or_insert((next, causes));
            known.add(causes);
            let position = FeedPosition { index: self.at.index, seq: *seq };
            strand.last_outbox = strand.last_outbox.max(Some(position));
        }
        Ok(())
    }

    /// Writes rollups, changed strands and the outbox.
    fn write(mut self, output: &mut Output, batch: &mut Batch<'_>) -> Result<(), Error> {
        for rollup in self.rollups.into_values() {
            rollup.write(batch)?;
        }
        let mut rows = Vec::with_capacity(self.outbox.len());
        let mut written = None;
        for ((place, source), (seq, causes)) in self.outbox {
            let strand = self.strands.get_mut(&place).expect("a changed strand was read");
            // The sources of a strand are adjacent, so it is written before the first one leaves.
            if written.replace(place) != Some(place) {
                let anchor = Anchor::new(self.workspace, place.anchor);
                anchor.put_strand(place.strand, strand.clone(), batch)?;
            }
            let evidence = strand.sources.remove(&source).expect("a changed source has evidence");
            rows.push((seq, OutboxRow { workspace: self.workspace, evidence, causes }));
        }
        rows.sort_unstable_by_key(|(seq, _)| *seq);
        for (seq, row) in rows {
            let position = output.emit_row(row);
            debug_assert_eq!(position.seq, seq, "the strand names this row");
        }
        Ok(())
    }

    fn anchor(&self, location: &InteractionLocation) -> Anchor {
        Anchor::new(self.workspace, location.anchor)
    }

    fn message_at(&self, location: &InteractionLocation) -> MessageAt {
        MessageAt { anchor: self.anchor(location), message: location.message }
    }

    fn interaction_key(&self, location: &InteractionLocation, time: Timestamp) -> Key {
        self.anchor(location).interaction_key((time, location.row))
    }
}

impl InteractionLocation {
    fn place(&self) -> StrandPlace {
        StrandPlace { anchor: self.anchor, strand: self.strand }
    }

    fn of(message: &IngestMessage) -> Self {
        let (anchor, strand) = (message.anchor, message.strand);
        let hash = MessageHash::of(message.interaction.message_id.as_str());
        Self {
            anchor,
            strand,
            message: hash,
            row: InteractionId::of(hash, &strand).with_sequence(message.interaction.sequence),
        }
    }
}
