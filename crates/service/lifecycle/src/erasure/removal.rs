//! Removes the interactions and the facts of some planned erasures.
//!
//! The order keeps the rest of a person together until it is gone. Their anonymous days on a tablet
//! would otherwise belong to the partner for a moment.
//!
//! ```text
//! mentions by others ─► weak anchors ─► strong anchors ─► strands outside the graph ─► facts
//!                                                        interactions of vacated anchors ◄─┘
//! ```
//!
//! A long anchor of the person alone is only vacated in its stage. The profile is therefore gone
//! before most of its interactions are. A removal can pause after each command.

use std::collections::{BTreeMap, BTreeSet, VecDeque};
use std::mem::take;
use std::sync::Arc;
use std::time::{Duration, Instant};

use acquaint_access::Workspace;
use acquaint_api::limits::ERASURE_MEMBERS_MAX;
use acquaint_customer_view::ReadContext;
use acquaint_error::Error;
use acquaint_identity::{Day, EvidenceIdentifier, Fact, FactId, RowPrefix, Scope};
use acquaint_mentions::in_texts;
use acquaint_profile::{Identifier, IdentifierId, Interaction, StrandId, Timestamp, WorkspaceId};
use acquaint_replica::LocalReplica;
use acquaint_storage::command::{Edit, HoldChange, IdentityCommand, StrandPlace};
use acquaint_storage::row::{
    ErasedPart, ErasureRow, Hold, InteractionRow, Selection, Sweep, Tombstone,
};
use acquaint_storage::{Key, KeyRange, Order, Position};

use super::extent::Extent;
use super::facts::Facts;
use super::found::Found;
use super::mention;
use super::plan::{FUTURE_MS, identifier};
use super::stored::place;
use crate::{Lifecycle, rows};

/// The interactions beyond which a history is long.
const LONG_HISTORY: u64 = 5_000;
/// The interactions from which on an anchor is vacated.
const VACATED_ROWS_MIN: usize = 1_024;
/// The anchors that one removal vacates. Each command of their group reads their list.
const VACATED_MAX: usize = 64;
/// The pages of interactions that one view reads.
const VIEW_PAGES: usize = 256;

/// An anchor, or one of its strands.
type Place = (IdentifierId, Option<StrandId>);

/// The plans of some erasures, by what they name.
struct Plans {
    local: Arc<LocalReplica>,
    erasures: Vec<ErasureRow>,
    /// The parts, each with the time of its erasure.
    parts: BTreeMap<Place, Vec<(ErasedPart, Timestamp)>>,
    tombstones: BTreeMap<IdentifierId, Vec<Tombstone>>,
    /// The marked anchors that also have interactions of others.
    mixed: BTreeSet<IdentifierId>,
    /// The identifiers that leave the texts of others, each with the time of its erasure.
    searched: BTreeMap<IdentifierId, Timestamp>,
}

/// A step of a removal.
enum Step {
    /// Finds the steps for all that the graph leads to.
    Begin,
    /// Applies the plans to all interactions of these places.
    Visit(BTreeSet<Place>),
    Vacate(IdentifierId),
    /// Waits for the refolds of these anchors, as far as the next stage depends on them.
    Refold(BTreeSet<IdentifierId>),
    /// Waits for all refolds.
    Settle,
    /// Finds the facts, and the strands that no vertex leads to.
    LeaveGraph,
    EraseFacts(Facts),
    /// Ends the turn, because the rest is less urgent than the profiles of others.
    Pause,
}

/// The progress of some erasures that run together. Without it, they begin again.
pub(super) struct Removal {
    pub(super) workspace: WorkspaceId,
    plans: Arc<Plans>,
    steps: VecDeque<Step>,
    /// The last interaction that was read in the first place of the next step.
    after: Option<Position>,
    /// The revised strands.
    strands: BTreeSet<StrandPlace>,
    /// The safeguards that go with the people.
    obsolete: BTreeSet<FactId>,
}

impl Removal {
    pub(super) fn new(
        local: &Arc<LocalReplica>,
        workspace: WorkspaceId,
        erasures: Vec<ErasureRow>,
    ) -> Self {
        Self {
            workspace,
            plans: Arc::new(Plans::new(local, erasures)),
            steps: [Step::Begin].into(),
            after: None,
            strands: BTreeSet::new(),
            obsolete: BTreeSet::new(),
        }
    }

    pub(super) fn erasures(&self) -> &[ErasureRow] {
        &self.plans.erasures
    }
}

impl Lifecycle {
    /// Continues a removal for about this time. Returns whether it is complete.
    pub(super) async fn continue_removal(
        &self,
        removal: &mut Removal,
        time: Duration,
    ) -> Result<bool, Error> {
        let workspace = removal.workspace;
        if let Some(Step::Begin) = removal.steps.front() {
            let recorded = removal.erasures().iter().flat_map(|row| row.plan.safeguards.values());
            self.state_safeguards(workspace, Vec::from_iter(recorded.cloned())).await?;
        }
        // Another removal can have changed the graph since the last turn.
        let mut turn = self.safeguard_erasures(workspace, removal.erasures()).await?;
        self.record_safeguards(removal, &turn.stated).await?;
        turn.obsolete.append(&mut removal.obsolete);
        let end = Instant::now() + time;
        while let Some(step) = removal.steps.pop_front() {
            let pauses = matches!(step, Step::Pause);
            self.do_step(removal, step, end).await?;
            if !removal.steps.is_empty() && (pauses || Instant::now() >= end) {
                removal.obsolete = turn.obsolete;
                return Ok(false);
            }
        }
        self.finish_revisions(workspace, take(&mut removal.strands)).await?;
        self.end_turn(turn).await?;
        Ok(true)
    }

    /// Keeps safeguards for a restore. That repeats all erasures of a removal, so one has them.
    async fn record_safeguards(&self, removal: &Removal, facts: &[Fact]) -> Result<(), Error> {
        let Some(first) = removal.erasures().first().filter(|_| !facts.is_empty()) else {
            return Ok(());
        };
        let record = |row: &mut ErasureRow| {
            let room = ERASURE_MEMBERS_MAX.saturating_sub(row.plan.safeguards.len());
            row.plan.safeguards.extend(facts.iter().take(room).map(|fact| (fact.id, fact.clone())));
            row.progress.is_in_ledger = false;
        };
        self.change_erasures(removal.workspace, &[place(first)], record).await
    }

    async fn do_step(&self, removal: &mut Removal, step: Step, end: Instant) -> Result<(), Error> {
        let (workspace, plans) = (removal.workspace, Arc::clone(&removal.plans));
        match step {
            Step::Begin => {
                removal.steps = self.read(workspace, move |context| plans.steps(context)).await?;
            }
            Step::Visit(places) => self.visit(removal, places).await?,
            Step::Vacate(anchor) => self.change_hold(workspace, anchor, HoldChange::Vacate).await?,
            Step::Refold(anchors) => {
                // Once the evidence of an anchor is gone, nobody reads its rollups.
                let is_awaited = |sweep: &Sweep| {
                    let anchor = sweep.anchor.filter(|anchor| anchors.contains(anchor));
                    anchor.is_some_and(|anchor| {
                        sweep.selection != Selection::RevisedAnchor || !plans.has_whole(anchor)
                    })
                };
                if !self.refold_until(end, &is_awaited).await? {
                    removal.steps.push_front(Step::Refold(anchors));
                }
            }
            Step::Settle => {
                if !self.refold_until(end, &|_| true).await? {
                    removal.steps.push_front(Step::Settle);
                }
            }
            Step::LeaveGraph => {
                let (facts, places) =
                    self.read(workspace, move |context| plans.outside_graph(context)).await?;
                removal.steps.push_front(Step::EraseFacts(facts));
                stage(places).into_iter().rev().for_each(|step| removal.steps.push_front(step));
            }
            Step::EraseFacts(facts) => {
                // Without a fact that keeps two people apart, remaining evidence would merge them.
                self.local.catch_up().await?;
                let group = self.local.workspace(workspace)?.identity_group;
                for fact in self.read(workspace, move |context| facts.erased(context)).await? {
                    let command = IdentityCommand::EraseFact { workspace, fact };
                    self.local.replica().decide(group, &command, self.local.wait_max()).await?;
                }
            }
            Step::Pause => {}
        }
        Ok(())
    }

    /// Applies the plans to the next interactions of some places. The rest is the next step.
    async fn visit(&self, removal: &mut Removal, mut places: BTreeSet<Place>) -> Result<(), Error> {
        let (workspace, plans) = (removal.workspace, Arc::clone(&removal.plans));
        let mut after = removal.after.take();
        let read = self.read(workspace, move |context| {
            Ok((plans.find(context, &mut places, &mut after)?, places, after))
        });
        let (found, places, after) = read.await?;
        removal.after = after;
        removal.strands.extend(self.apply(workspace, found).await?);
        if !places.is_empty() {
            removal.steps.push_front(Step::Visit(places));
        }
        Ok(())
    }
}

impl Plans {
    fn new(local: &Arc<LocalReplica>, erasures: Vec<ErasureRow>) -> Self {
        let (mut parts, mut tombstones) =
            (BTreeMap::<_, Vec<_>>::new(), BTreeMap::<_, Vec<_>>::new());
        let (mut mixed, mut searched) = (BTreeSet::new(), BTreeMap::new());
        for row in &erasures {
            // The rows are in the order of their times.
            searched.extend(Extent::of(&row.plan).proven.into_iter().map(|id| (id, row.time)));
            for part in &row.plan.parts {
                parts.entry((part.anchor, part.strand)).or_default().push((part.clone(), row.time));
            }
            row.tombstones()
                .for_each(|(id, tombstone)| tombstones.entry(id).or_default().push(tombstone));
            mixed.extend(
                row.plan.own.iter().filter(|(_, own)| own.anchors_others).map(|(id, _)| *id),
            );
        }
        Self { local: Arc::clone(local), erasures, parts, tombstones, mixed, searched }
    }

    /// The other strands that name a person, then the parts by namespace, weakest first.
    fn steps(&self, context: &ReadContext<'_>) -> Result<VecDeque<Step>, Error> {
        let (mut vertices, mut mentions) = (BTreeSet::new(), BTreeSet::new());
        for id in self.tombstones.keys() {
            vertices.extend(rows::vertex_of(context, *id)?);
        }
        for vertex in vertices {
            rows::each_evidence(context, RowPrefix::VertexEvidence(vertex), |place, _| {
                if self.parts_of(place).next().is_none() {
                    mentions.insert((place.anchor, Some(place.strand)));
                }
            })?;
        }
        let mut ranks = BTreeMap::<u8, BTreeSet<Place>>::new();
        for (part, _) in self.parts.values().flatten() {
            ranks.entry(part.rank).or_default().insert((part.anchor, part.strand));
        }
        let vacated = self.long_anchors(context)?;
        let mut steps = VecDeque::from(stage(mentions));
        for places in ranks.into_values().rev() {
            steps.extend(places.intersection(&vacated).map(|(anchor, _)| Step::Vacate(*anchor)));
            let is_left = |(anchor, _): &Place| !vacated.contains(&(*anchor, None));
            steps.extend(stage(places.into_iter().filter(is_left).collect()));
        }
        steps.push_back(Step::LeaveGraph);
        if !vacated.is_empty() {
            steps.extend([Step::Pause, Step::Visit(vacated)]);
        }
        steps.push_back(Step::Settle);
        Ok(steps)
    }

    /// The anchors to vacate: those with many interactions, all of which are of a person.
    fn long_anchors(&self, context: &ReadContext<'_>) -> Result<BTreeSet<Place>, Error> {
        let workspace = context.workspace.id;
        let count = |range: KeyRange, max: usize| {
            context.view.scan_keys(&range, Order::Ascending, max).map(|keys| keys.len())
        };
        let long = self.erasures.iter().filter(|row| is_long(row));
        let mut anchors = BTreeSet::new();
        for ErasedPart { anchor, .. } in long.flat_map(|row| &row.plan.parts) {
            if anchors.len() < VACATED_MAX
                && self.has_whole(*anchor)
                && count(KeyRange::interactions(workspace, anchor), VACATED_ROWS_MIN)?
                    == VACATED_ROWS_MIN
                && context.anchor(*anchor).strands(None, Hold::STRANDS_MAX, &context.view)?.len()
                    < Hold::STRANDS_MAX
            {
                anchors.insert((*anchor, None));
            }
        }
        Ok(anchors)
    }

    /// Whether a person has all strands and all days of an anchor.
    fn has_whole(&self, anchor: IdentifierId) -> bool {
        let mut parts = self.parts.get(&(anchor, None)).into_iter().flatten();
        parts.any(|(part, _)| part.scope == Scope::All)
    }

    /// The facts, and the strands of revoked sources and messages that can name a person.
    fn outside_graph(&self, context: &ReadContext<'_>) -> Result<(Facts, BTreeSet<Place>), Error> {
        let (workspace, facts) = (context.workspace, Facts::read(context, &self.erasures)?);
        let is_marked = |one: &EvidenceIdentifier| {
            let named = identifier(workspace, one.rank, &one.canonical);
            named.is_some_and(|named| self.tombstones.contains_key(&workspace.common_id(&named)))
        };
        let mut places: BTreeSet<_> =
            facts.strands.iter().map(|one| (one.anchor, Some(one.strand))).collect();
        for source in &facts.sources {
            rows::each_evidence(context, RowPrefix::Withheld(*source), |place, evidence| {
                if evidence.identifiers.iter().any(is_marked) {
                    places.insert((place.anchor, Some(place.strand)));
                }
            })?;
        }
        Ok((facts, places))
    }

    fn parts_of(&self, place: StrandPlace) -> impl Iterator<Item = &(ErasedPart, Timestamp)> {
        [None, Some(place.strand)]
            .into_iter()
            .filter_map(move |strand| self.parts.get(&(place.anchor, strand)))
            .flatten()
    }

    /// Reads the first places until a command is full, and removes the finished ones.
    fn find(
        &self,
        context: &ReadContext<'_>,
        places: &mut BTreeSet<Place>,
        after: &mut Option<Position>,
    ) -> Result<Found, Error> {
        let mut found = Found::default();
        for _ in 0..VIEW_PAGES {
            let Some(&(anchor, strand)) = places.first().filter(|_| !found.revisions.is_full())
            else {
                break;
            };
            let page = rows::interactions(&context.view, context.anchor(anchor), strand, after)?;
            for (key, row) in &page {
                self.decide(context.workspace, anchor, key, row, &mut found);
            }
            if page.len() < rows::PAGE_ROWS {
                *after = None;
                places.pop_first();
                // An interrupted attempt can have left empty rows.
                found.revisions.strands.extend(strands_of(context, (anchor, strand))?);
                found.revisions.pass(anchor, strand.is_none() && self.has_whole(anchor));
            }
        }
        found.revisions.moved_between(None, places.first().map(|(anchor, _)| *anchor));
        Ok(found)
    }

    fn decide(
        &self,
        workspace: &Workspace,
        anchor: IdentifierId,
        key: &Key,
        row: &InteractionRow,
        found: &mut Found,
    ) {
        let InteractionRow { interaction, strand, .. } = row;
        let day = Day(interaction.time.day().0);
        let mut parts = self.parts_of(StrandPlace { anchor, strand: *strand });
        let since = known_since(interaction);
        if parts.any(|(part, time)| part.scope.contains(day) && since <= *time) {
            return found.revisions.push(key, *strand, Edit::Erase);
        }
        let is_weak = mention::has_weak_anchor(workspace, &interaction.identifiers);
        let is_erased = |one: &&Identifier| {
            let mut tombstones =
                self.tombstones.get(&workspace.common_id(one)).into_iter().flatten();
            tombstones.any(|tombstone| tombstone.rejects(since, is_weak))
        };
        let mut erased: Vec<_> = interaction.identifiers.iter().filter(is_erased).collect();
        if erased.first() == Some(&interaction.identifiers.anchor())
            && !self.mixed.contains(&anchor)
        {
            return found.revisions.push(key, *strand, Edit::Erase);
        }
        let in_texts = in_texts(workspace, interaction, &|one| {
            let id = workspace.common_id(one);
            let mut time = self.searched.get(&id).copied();
            // A message that loses an identifier can move behind the search of another erasure.
            if !erased.is_empty() {
                let erasures = self.local.workspaces().erasures();
                time = time.max(
                    erasures
                        .read(workspace.id, |own| Some(own.tombstones.get(&id)?.time))
                        .flatten(),
                );
            }
            time.is_some_and(|time| since <= time)
        });
        erased.extend(&in_texts.identifiers);
        if !erased.is_empty() {
            found.strip(workspace, key, row, &erased);
        }
    }
}

/// Whether an erasure has a long history.
pub(super) fn is_long(row: &ErasureRow) -> bool {
    row.plan.interactions > LONG_HISTORY
}

/// The steps that remove the people from some places, before the next stage begins.
fn stage(places: BTreeSet<Place>) -> [Step; 2] {
    let anchors = places.iter().map(|(anchor, _)| *anchor).collect();
    [Step::Visit(places), Step::Refold(anchors)]
}

/// The event time, or the receipt if the sender's clock was ahead.
pub(super) fn known_since(interaction: &Interaction) -> Timestamp {
    // An export has only the day of a receipt.
    interaction.received.clamp(Timestamp(interaction.time.0 - FUTURE_MS), interaction.time)
}

/// The strands of a place that may be empty.
fn strands_of(
    context: &ReadContext<'_>,
    (anchor, strand): Place,
) -> Result<Vec<StrandPlace>, Error> {
    let mut strands = Vec::from_iter(strand);
    if strand.is_none() {
        rows::each_strand(&context.view, context.anchor(anchor), |strand, row| {
            strands.extend(row.sources.is_empty().then_some(strand));
        })?;
    }
    Ok(strands.into_iter().map(|strand| StrandPlace { anchor, strand }).collect())
}
