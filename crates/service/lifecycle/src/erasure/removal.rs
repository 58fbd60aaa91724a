//! Removes the interactions and the facts of some planned erasures.
//!
//! The order keeps the rest of a person together until it is gone. Their anonymous days on a tablet
//! would otherwise belong to the partner for a moment.
//!
//! ```text
//! mentions by others ─► weak anchors ─► strong anchors ─► strands outside the graph ─► facts
//! ```

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use acquaint_access::Workspace;
use acquaint_error::Error;
use acquaint_identity::{Day, EvidenceIdentifier, RowPrefix};
use acquaint_profile::{Identifier, IdentifierId, Interaction, StrandId, Timestamp, WorkspaceId};
use acquaint_query::ReadContext;
use acquaint_query::erased::in_texts;
use acquaint_storage::command::{
    AnchorsCommand, AnchorsOutcome, Edit, IdentityCommand, IngestBatch, IngestMessage, StrandPlace,
};
use acquaint_storage::row::{ErasedPart, ErasureRow, InteractionRow, Mark, StrandRow};
use acquaint_storage::{InteractionId, Key, KeyRange, MessageHash, Slot};

use super::extent::Extent;
use super::facts::Facts;
use super::mention;
use super::plan::{FUTURE_MS, identifier};
use crate::reviser::Revisions;
use crate::{Lifecycle, rows};

/// The pages of interactions that one view reads.
const VIEW_PAGES: usize = 256;

/// An anchor, or one of its strands.
type Place = (IdentifierId, Option<StrandId>);

/// The plans of some erasures, by what they name.
struct Plans {
    erasures: Vec<ErasureRow>,
    /// The parts, each with the time of its erasure.
    parts: BTreeMap<Place, Vec<(ErasedPart, Timestamp)>>,
    marks: BTreeMap<IdentifierId, Vec<Mark>>,
    /// The marked anchors that also have interactions of others.
    mixed: BTreeSet<IdentifierId>,
    /// The identifiers that leave the texts of others, each with the time of its erasure.
    searched: BTreeMap<IdentifierId, Timestamp>,
    /// The messages that the people have sent as guests.
    as_guests: BTreeSet<InteractionId>,
}

/// The changes that one view has found.
#[derive(Default)]
struct Found {
    revisions: Revisions,
    /// The messages of others, without the person.
    moved: Vec<IngestMessage>,
}

impl Lifecycle {
    pub(super) async fn remove(
        &self,
        workspace: WorkspaceId,
        erasures: Vec<ErasureRow>,
    ) -> Result<(), Error> {
        let (plans, mut strands) = (Arc::new(Plans::new(erasures)), BTreeSet::new());
        // Those of an interrupted attempt.
        self.finish_refolds().await?;
        let own = Arc::clone(&plans);
        for places in self.read(workspace, move |context| own.stages(context)).await? {
            strands.extend(self.visit(workspace, &plans, places).await?);
        }
        let own = Arc::clone(&plans);
        let (facts, places) =
            self.read(workspace, move |context| own.outside_graph(context)).await?;
        strands.extend(self.visit(workspace, &plans, places).await?);
        // Without a fact that keeps two people apart, remaining evidence would merge them.
        self.local.catch_up().await?;
        let group = self.local.workspace(workspace)?.identity_group;
        for fact in self.read(workspace, move |context| facts.erased(context)).await? {
            let command = IdentityCommand::EraseFact { workspace, fact };
            self.local.replica().decide(group, &command, self.local.wait_max()).await?;
        }
        self.finish_revisions(workspace, strands).await
    }

    /// Applies the plans to all interactions of some places. Returns the revised strands.
    async fn visit(
        &self,
        workspace: WorkspaceId,
        plans: &Arc<Plans>,
        mut places: BTreeSet<Place>,
    ) -> Result<BTreeSet<StrandPlace>, Error> {
        let (mut after, mut strands) = (None, BTreeSet::new());
        while !places.is_empty() {
            let plans = Arc::clone(plans);
            let read = self.read(workspace, move |context| {
                Ok((plans.find(context, &mut places, &mut after)?, places, after))
            });
            let found;
            (found, places, after) = read.await?;
            // The copy comes first. After a crash it is a duplicate.
            for (group, messages) in self.by_group(found.moved, |message| message.anchor) {
                let command = AnchorsCommand::Ingest(IngestBatch { workspace, messages });
                if !matches!(
                    self.local.propose(group, &command).await?,
                    AnchorsOutcome::Ingested(_)
                ) {
                    return Err(Error::Unavailable {
                        message: format!("{group} has refused a moved message"),
                    });
                }
            }
            strands.extend(self.revise(workspace, found.revisions).await?);
        }
        self.finish_refolds().await?;
        Ok(strands)
    }
}

impl Plans {
    fn new(erasures: Vec<ErasureRow>) -> Self {
        let (mut parts, mut marks) = (BTreeMap::<_, Vec<_>>::new(), BTreeMap::<_, Vec<_>>::new());
        let (mut mixed, mut searched, mut as_guests) =
            (BTreeSet::new(), BTreeMap::new(), BTreeSet::new());
        for row in &erasures {
            // The rows are in the order of their times.
            searched.extend(Extent::of(&row.plan).proven.into_iter().map(|id| (id, row.time)));
            as_guests.extend(row.plan.survey.iter().flat_map(|survey| &survey.guest_messages));
            for part in &row.plan.parts {
                parts.entry((part.anchor, part.strand)).or_default().push((part.clone(), row.time));
            }
            row.marks().for_each(|(id, mark)| marks.entry(id).or_default().push(mark));
            mixed.extend(
                row.plan.own.iter().filter(|(_, own)| own.anchors_others).map(|(id, _)| *id),
            );
        }
        Self { erasures, parts, marks, mixed, searched, as_guests }
    }

    /// The other strands that name a person, then the parts by namespace, weakest first.
    fn stages(&self, context: &ReadContext<'_>) -> Result<Vec<BTreeSet<Place>>, Error> {
        let (mut vertices, mut mentions) = (BTreeSet::new(), BTreeSet::new());
        for id in self.marks.keys() {
            vertices.extend(rows::vertex_of(context, *id)?);
        }
        for vertex in vertices {
            rows::each_evidence(context, RowPrefix::VertexEvidence(vertex), |place, _| {
                if self.parts_of(place).next().is_none() {
                    mentions.insert((place.anchor, Some(place.strand)));
                }
            })?;
        }
        let texts =
            self.erasures.iter().flat_map(|row| &row.plan.survey).flat_map(|one| &one.texts);
        mentions.extend(texts.map(|(anchor, strand)| (*anchor, Some(*strand))));
        let mut ranks = BTreeMap::<u8, BTreeSet<Place>>::new();
        for (part, _) in self.parts.values().flatten() {
            ranks.entry(part.rank).or_default().insert((part.anchor, part.strand));
        }
        Ok([mentions].into_iter().chain(ranks.into_values().rev()).collect())
    }

    /// The facts, and the strands of revoked sources and messages that can name a person.
    fn outside_graph(&self, context: &ReadContext<'_>) -> Result<(Facts, BTreeSet<Place>), Error> {
        let (workspace, facts) = (context.workspace, Facts::read(context, &self.erasures)?);
        let is_marked = |one: &EvidenceIdentifier| {
            let named = identifier(workspace, one.rank, &one.canonical);
            named.is_some_and(|named| self.marks.contains_key(&workspace.common_id(&named)))
        };
        let mut places: BTreeSet<_> =
            facts.strands.iter().map(|one| (one.anchor, Some(one.strand))).collect();
        for source in &facts.sources {
            rows::each_evidence(context, RowPrefix::SourceStrands(*source), |place, evidence| {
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
        after: &mut Option<Key>,
    ) -> Result<Found, Error> {
        let (workspace, mut found) = (context.workspace.id, Found::default());
        for _ in 0..VIEW_PAGES {
            let Some(&(anchor, strand)) = places.first().filter(|_| !found.revisions.is_full())
            else {
                break;
            };
            let page = rows::interactions(&context.view, workspace, anchor, strand, after)?;
            for (key, row) in &page {
                self.decide(context.workspace, anchor, key, row, &mut found);
            }
            if page.len() < rows::PAGE_ROWS {
                *after = None;
                places.pop_first();
                // An interrupted attempt can have left empty rows.
                found.revisions.strands.extend(strands_of(context, (anchor, strand))?);
            }
        }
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
        if parts.any(|(part, time)| part.scope.contains(day) && since <= *time)
            || matches!(key, Key::Interaction { row, .. } if self.as_guests.contains(row))
        {
            return found.revisions.push(key, *strand, Edit::Erase);
        }
        let is_weak = mention::has_weak_anchor(workspace, &interaction.identifiers);
        let is_erased = |one: &&Identifier| {
            let mut marks = self.marks.get(&workspace.common_id(one)).into_iter().flatten();
            marks.any(|mark| mark.rejects(since, is_weak))
        };
        let mut erased: Vec<_> = interaction.identifiers.iter().filter(is_erased).collect();
        if erased.first() == Some(&interaction.identifiers.anchor())
            && !self.mixed.contains(&anchor)
        {
            return found.revisions.push(key, *strand, Edit::Erase);
        }
        let in_texts = in_texts(workspace, interaction, &|one| {
            self.searched.get(&workspace.common_id(one)).is_some_and(|time| since <= *time)
        });
        erased.extend(&in_texts.identifiers);
        if !erased.is_empty() {
            found.replace(workspace, key, row, mention::without(workspace, row, &erased));
        }
    }
}

impl Found {
    /// Replaces a message of others by what remains of it. With other identifiers, it moves.
    fn replace(
        &mut self,
        workspace: &Workspace,
        key: &Key,
        old: &InteractionRow,
        rest: Option<IngestMessage>,
    ) {
        let Some(rest) = rest else { return self.revisions.push(key, old.strand, Edit::Erase) };
        let IngestMessage { anchor, strand, interaction, .. } = rest.clone();
        let row = InteractionId::of(MessageHash::of(interaction.message_id.as_str()), &strand);
        let (slot, workspace, time) = (Slot::of(&anchor), workspace.id, interaction.time);
        let new_key = Key::Interaction { slot, workspace, anchor, time, row };
        if new_key != *key {
            self.revisions.push(key, old.strand, Edit::Erase);
            self.moved.push(rest);
        }
        // Ingest would flag the id as reused, and knows no revocations of the message.
        let exact = InteractionRow { interaction, strand, ..old.clone() };
        self.revisions.push(&new_key, strand, Edit::Replace(Box::new(exact)));
    }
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
        rows::each(
            &context.view,
            KeyRange::strands(context.workspace.id, &anchor),
            |key, row: StrandRow| {
                if let (Key::Strand { strand, .. }, true) = (key, row.sources.is_empty()) {
                    strands.push(strand);
                }
                Ok(())
            },
        )?;
    }
    Ok(strands.into_iter().map(|strand| StrandPlace { anchor, strand }).collect())
}
