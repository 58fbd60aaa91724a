//! Searches all messages of a workspace for the addresses and numbers of erased people.
//!
//! ```text
//! step: next interactions ─► counts and hashes of the finds ─► their removal
//! ```
//!
//! - It begins when the profile is gone, so it delays no removal, and finds no message of hers.
//! - The erasures of a workspace share one pass. A later one waits for the next.
//! - Each erasure records the slot that the pass has reached, so a new leader continues there. A
//!   restore repeats the whole pass.

use std::collections::{BTreeMap, BTreeSet};
use std::ops::ControlFlow;
use std::sync::Arc;
use std::time::{Duration, Instant};

use acquaint_access::now;
use acquaint_api::limits::ERASURE_MESSAGES_MAX;
use acquaint_customer_view::ReadContext;
use acquaint_error::Error;
use acquaint_mentions::{TextMention, TextScan};
use acquaint_profile::{Identifier, IdentifierId, WorkspaceId};
use acquaint_replica::ErasurePlace;
use acquaint_storage::Key;
use acquaint_storage::command::{Edit, StrandPlace};
use acquaint_storage::row::{ErasureProgress, ErasureRow, MessagePrefix};

use super::extent::Extent;
use super::found::Found;
use super::removal::known_since;
use super::stored::{BATCH_ERASURES, place};
use crate::Lifecycle;

/// The erasures that share a pass.
const PASS_ERASURES: usize = 65_536;
/// The time of a turn for the refolds of its finds.
const REFOLD_TIME: Duration = Duration::from_secs(2);
/// The time after which a pass records its slot.
const SAVE_INTERVAL: Duration = Duration::from_secs(10);

/// The erasures that search for each identifier.
type Wanted = BTreeMap<IdentifierId, Vec<ErasurePlace>>;

/// One pass through the interactions of a workspace.
pub(super) struct Pass {
    pub(super) workspace: WorkspaceId,
    places: Vec<ErasurePlace>,
    wanted: Arc<Wanted>,
    scan: TextScan,
    /// The revised strands, if there are revisions that the graph may lack.
    unfinished: Option<BTreeSet<StrandPlace>>,
    saved: Instant,
}

/// What one step has found of one person.
#[derive(Default)]
struct Finds {
    /// The messages that the person has sent as a guest, with their anchors.
    as_guest: Vec<(IdentifierId, MessagePrefix)>,
    /// The number of messages that only lose the address.
    mentions: u64,
}

/// The result of one step.
#[derive(Default)]
struct Step {
    found: Found,
    finds: BTreeMap<ErasurePlace, Finds>,
}

impl Pass {
    fn new(workspace: WorkspaceId, slot: u16) -> Self {
        Self {
            workspace,
            places: Vec::new(),
            wanted: Arc::default(),
            scan: TextScan::at(slot),
            unfinished: None,
            saved: Instant::now(),
        }
    }

    fn add(&mut self, rows: &[ErasureRow]) {
        for row in rows {
            self.places.push(place(row));
            for id in Extent::of(&row.plan).proven {
                Arc::make_mut(&mut self.wanted).entry(id).or_default().push(place(row));
            }
        }
    }

    fn has_read_all(&self) -> bool {
        self.wanted.is_empty() || self.scan.is_done()
    }

    fn is_done(&self) -> bool {
        self.has_read_all() && self.unfinished.is_none()
    }
}

impl Lifecycle {
    /// Does the first step for erasures whose profiles have just gone. Returns whether that was the
    /// whole search, as in a small workspace.
    pub(super) async fn search_at_once(
        &self,
        workspace: WorkspaceId,
        rows: &[ErasureRow],
    ) -> Result<bool, Error> {
        let mut pass = Pass::new(workspace, 0);
        pass.add(rows);
        self.search_until(&mut pass, Instant::now()).await?;
        Ok(pass.is_done())
    }

    /// The pass that a workspace has begun, or else a new one. `None` if no erasure needs one.
    pub(super) async fn next_pass(&self, workspace: WorkspaceId) -> Result<Option<Pass>, Error> {
        let open = self.local.workspaces().erasures().read(workspace, |own| {
            let removed = own.open.iter().filter(|(_, progress)| progress.answers.is_some());
            Vec::from_iter(removed.filter_map(|(place, one)| Some((*place, one.search.slot()?))))
        });
        let mut open = open.unwrap_or_default();
        if open.iter().any(|(_, slot)| *slot > 0) {
            open.retain(|(_, slot)| *slot > 0);
        }
        open.truncate(PASS_ERASURES);
        let Some(slot) = open.iter().map(|(_, slot)| *slot).min() else { return Ok(None) };
        let mut pass = Pass::new(workspace, slot);
        for open in open.chunks(BATCH_ERASURES) {
            let mut places = Vec::from_iter(open.iter().map(|(place, _)| *place));
            while !places.is_empty() {
                pass.add(&self.load_next(workspace, &mut places).await?);
            }
        }
        Ok(Some(pass))
    }

    /// Continues a pass until about this time, and records its progress. Returns whether it is done.
    pub(super) async fn continue_pass(&self, pass: &mut Pass, end: Instant) -> Result<bool, Error> {
        let workspace = pass.workspace;
        self.search_until(pass, end).await?;
        if pass.is_done() {
            // An earlier leader can have left a hold, and with it an address in a rollup.
            self.release_holds(workspace).await?;
            self.trim_outboxes().await?;
            self.wait_for_search().await;
            let finish = |row: &mut ErasureRow| row.progress.search.finish(now());
            self.change_erasures(workspace, &pass.places, finish).await?;
        } else if pass.unfinished.is_none() && pass.saved.elapsed() >= SAVE_INTERVAL {
            let slot = pass.scan.slot();
            let advance = |row: &mut ErasureRow| row.progress.search.advance_to(slot);
            self.change_erasures(workspace, &pass.places, advance).await?;
            pass.saved = Instant::now();
        }
        Ok(pass.is_done())
    }

    /// Does one step, and further ones until this time.
    async fn search_until(&self, pass: &mut Pass, end: Instant) -> Result<(), Error> {
        let workspace = pass.workspace;
        self.local.catch_up().await?;
        while !pass.has_read_all() {
            let (mut scan, wanted) = (pass.scan.clone(), Arc::clone(&pass.wanted));
            let read = move |context: &ReadContext<'_>| {
                Ok((Step::read(context, &wanted, &mut scan)?, scan))
            };
            let (step, scan) = self.read(workspace, read).await?;
            // They are recorded first, because nothing finds a removed message again.
            for (place, finds) in &step.finds {
                self.change_erasures(workspace, &[*place], |row| finds.add_to(row)).await?;
            }
            let strands = self.apply(workspace, step.found).await?;
            if !step.finds.is_empty() || !strands.is_empty() {
                pass.unfinished.get_or_insert_default().extend(strands);
            }
            pass.scan = scan;
            if Instant::now() >= end {
                break;
            }
        }
        // The refold of a long anchor takes several turns.
        if pass.unfinished.is_some()
            && self.refold_until(Instant::now() + REFOLD_TIME, &|_| true).await?
        {
            self.finish_revisions(workspace, pass.unfinished.take().unwrap_or_default()).await?;
        }
        Ok(())
    }
}

impl Step {
    fn read(
        context: &ReadContext<'_>,
        wanted: &Wanted,
        scan: &mut TextScan,
    ) -> Result<Self, Error> {
        let mut step = Self::default();
        let resumed = scan.anchor();
        let is_wanted = |one: &Identifier| wanted.contains_key(&context.workspace.common_id(one));
        scan.advance(context, &is_wanted, &mut |mention| {
            step.decide(context, wanted, &mention);
            let is_full = step.found.revisions.is_full();
            Ok(if is_full { ControlFlow::Break(()) } else { ControlFlow::Continue(()) })
        })?;
        step.found.revisions.moved_between(resumed, scan.anchor());
        Ok(step)
    }

    fn decide(&mut self, context: &ReadContext<'_>, wanted: &Wanted, mention: &TextMention) {
        let TextMention { key, row, found, .. } = mention;
        let since = known_since(&row.interaction);
        // A message from after an erasure keeps the address.
        let erasures_of = |one: &Identifier| {
            let all = wanted.get(&context.workspace.common_id(one)).into_iter().flatten();
            all.filter(move |(time, _)| since <= *time).copied()
        };
        let senders = BTreeSet::from_iter(found.sender.iter().flat_map(erasures_of));
        if let (Key::Interaction { anchor, row: id, .. }, false) = (key, senders.is_empty()) {
            for place in senders {
                self.finds.entry(place).or_default().as_guest.push((*anchor, (*id).into()));
            }
            return self.found.revisions.push(key, row.strand, Edit::Erase);
        }
        let erased = found.identifiers.iter().filter(|one| erasures_of(one).next().is_some());
        let erased = Vec::from_iter(erased);
        for place in BTreeSet::from_iter(erased.iter().copied().flat_map(erasures_of)) {
            self.finds.entry(place).or_default().mentions += 1;
        }
        if !erased.is_empty() {
            self.found.strip(context.workspace, key, row, &erased);
        }
    }
}

impl Finds {
    fn add_to(&self, ErasureRow { plan, progress, .. }: &mut ErasureRow) {
        plan.interactions += self.as_guest.len() as u64;
        let survey = &mut plan.survey;
        survey.mentions += self.mentions;
        let known: usize = survey.messages.values().map(BTreeSet::len).sum();
        let room = ERASURE_MESSAGES_MAX.saturating_sub(known);
        survey.lacks_messages |= self.as_guest.len() > room;
        for (anchor, message) in self.as_guest.iter().take(room) {
            survey.messages.entry(*anchor).or_default().insert(*message);
        }
        // Only a later scrub and a later base lack the finds, and the ledger needs the new hashes.
        *progress = ErasureProgress {
            answers: progress.answers,
            search: progress.search,
            is_in_ledger: progress.is_in_ledger && self.as_guest.is_empty(),
            ..progress.restarted()
        };
    }
}
