//! The stored messages and facts that have decided on the profiles of some customers.
//!
//! ```text
//! their vertices ─► strands ─► further vertices ─► strands … ─► messages of these strands
//! ```
//!
//! - Messages of third people count too: they make a phone shared, or give it another owner.
//! - The graph has no index of revoked evidence. The facts that revoke it lead to its strands.

use std::collections::{BTreeMap, BTreeSet};

use acquaint_api::review::wrong_merge::ReportGap;
use acquaint_customer_view::timeline::Merge;
use acquaint_customer_view::{Part, ReadContext, TimelineOptions, TimelinePosition, astray};
use acquaint_error::Error;
use acquaint_identity::{
    Contribution, Evidence, EvidenceIdentifier, FactRow, KeyId, Member, MemberIdentifier,
    ProfileView, Reader, RowKey, RowPrefix, RowValue, Scope, Source, Statement,
};
use acquaint_profile::{IdentifierId, Interaction, MessageId, StrandId, Strength, Timestamp};
use acquaint_storage::row::InteractionRow;
use acquaint_storage::{Key, Order, Read, Slot};

use super::gaps::Gaps;
use crate::export::chunks::Ended;
use crate::subject::vertex;

/// The messages of one report.
const MESSAGES_MAX: usize = 50_000;
/// The strands of one report.
const STRANDS_MAX: usize = 4_096;
/// The strands of a vertex that is not the customers' own. With more, it links nobody.
const FOREIGN_STRANDS_MAX: usize = 256;
/// The rounds of the search: own vertices, those that were seen with them, and their other users.
const ROUNDS: usize = 3;
/// The rows or keys in one read.
const PAGE_ROWS: usize = 64;

const HUB: &str = "They have used an identifier of very many people, such as a till, and only some of \
    its messages were replayed. A period that began through it can be too long, or wrong.";

/// An anchor, and a strand under it.
pub(super) type Place = (IdentifierId, StrandId);

/// The part of a stored message that a replay needs.
pub(super) struct Message {
    pub(super) received: Timestamp,
    pub(super) position: TimelinePosition,
    pub(super) place: Place,
    pub(super) id: MessageId,
    pub(super) source: Source,
    pub(super) contribution: Contribution,
}

impl Message {
    /// Whether a part of a profile has it.
    pub(super) fn is_in(&self, part: &Part) -> bool {
        let (anchor, strand) = self.place;
        part.anchor == anchor
            && part.strand.is_none_or(|own| own == strand)
            && part.has(self.position)
    }

    /// Reads the whole message.
    pub(super) fn interaction(&self, context: &ReadContext<'_>) -> Result<Interaction, Error> {
        let (anchor, _) = self.place;
        let (time, row) = self.position;
        let workspace = context.workspace.id;
        let key = Key::Interaction { slot: Slot::of(&anchor), workspace, anchor, time, row };
        Ok(context.view.get::<InteractionRow>(&key)?.ok_or_else(astray)?.interaction)
    }
}

/// The inputs of a replay.
#[derive(Default)]
pub(super) struct Inputs {
    /// The messages in the order of their receipt.
    pub(super) messages: Vec<Message>,
    /// The identifiers of each strand.
    pub(super) strands: BTreeMap<Place, Vec<EvidenceIdentifier>>,
    /// The facts about them, undone ones included.
    pub(super) facts: Vec<FactRow>,
    /// Whether only a part of the strands of some vertex is among them.
    has_hub: bool,
}

/// The facts of the workspace, with the ways between vertices that only they know.
#[derive(Default)]
pub(super) struct Facts {
    rows: Vec<FactRow>,
    revoked: BTreeMap<KeyId, BTreeSet<Place>>,
    /// The identifiers of the revoked strands, and whether each is the anchor of one.
    revoked_identifiers: BTreeMap<IdentifierId, (EvidenceIdentifier, bool)>,
    must_links: BTreeMap<KeyId, BTreeSet<KeyId>>,
}

impl Facts {
    pub(super) fn read(context: &ReadContext<'_>, gaps: &mut Gaps) -> Result<Self, Error> {
        let mut facts = Self::default();
        gaps.bounded(context, "decisions of operators", || {
            each_row(context, &RowPrefix::Facts, |_, row| {
                if let RowValue::Fact(row) = row {
                    facts.rows.push(FactRow::clone(&row));
                }
                Ok(())
            })
        })?;
        let rows = std::mem::take(&mut facts.rows);
        // The latest fact is most likely that of the split.
        gaps.bounded(context, "revoked messages", || {
            rows.iter().rev().try_for_each(|row| facts.add_ways(context, row))
        })?;
        Ok(Self { rows, ..facts })
    }

    fn add_ways(&mut self, context: &ReadContext<'_>, row: &FactRow) -> Result<(), Ended> {
        match &row.fact.statement {
            Statement::MustLink(a, b) => {
                let ends = [vertex(context, a), vertex(context, b)];
                for end in ends {
                    self.must_links.entry(end).or_default().extend(ends);
                }
            }
            Statement::RevokeMessage(message) if row.undone.is_none() => {
                for (anchor, strand) in &message.strands {
                    let place = (IdentifierId(anchor.0), StrandId(strand.0));
                    self.add_revoked(context, place, &identifiers(context, place)?);
                }
            }
            Statement::Revoke(source) if row.undone.is_none() => {
                each_row(context, &RowPrefix::Withheld(source.id()), |_, row| {
                    if let RowValue::Evidence(evidence) = row {
                        self.add_revoked(context, place_of(&evidence), &evidence.identifiers);
                    }
                    Ok(())
                })?;
            }
            _ => {}
        }
        Ok(())
    }

    fn add_revoked(&mut self, context: &ReadContext<'_>, place: Place, of: &[EvidenceIdentifier]) {
        for identifier in of {
            self.revoked.entry(vertex(context, identifier)).or_default().insert(place);
            let id = IdentifierId(identifier.id.0);
            let known = self.revoked_identifiers.entry(id);
            known.or_insert_with(|| (identifier.clone(), false)).1 |= id == place.0;
        }
    }

    /// The profile that an identifier of revoked messages would have alone. If a guest's only order
    /// is revoked, the graph no longer knows her, but her data was shown all the same.
    pub(super) fn revoked_profile(
        &self,
        context: &ReadContext<'_>,
        id: IdentifierId,
    ) -> Option<ProfileView> {
        let (identifier, is_anchor) = self.revoked_identifiers.get(&id)?.clone();
        let root = vertex(context, &identifier);
        let EvidenceIdentifier { id, rank, canonical } = identifier;
        let key = canonical.clone();
        let identifiers = vec![MemberIdentifier { id, canonical, is_anchor }];
        Some(ProfileView {
            root,
            canonical: id,
            members: vec![Member { vertex: root, rank, key, scope: Scope::All, identifiers }],
            strands: Vec::new(),
            standings: Default::default(),
            pending: false,
            truncated: false,
            capped: false,
        })
    }
}

impl Inputs {
    /// The inputs around some profiles.
    pub(super) fn around(
        context: &ReadContext<'_>,
        views: &[ProfileView],
        facts: &Facts,
        gaps: &mut Gaps,
    ) -> Result<Self, Error> {
        let mut inputs = Self::default();
        let mut vertices = BTreeSet::new();
        gaps.bounded(context, "identifiers", || {
            inputs.find_strands(context, views, facts, &mut vertices)
        })?;
        if inputs.has_hub {
            gaps.add(ReportGap::Limit, HUB);
        }
        gaps.bounded(context, "messages", || inputs.read_messages(context))?;
        inputs.messages.sort_by_key(|message| (message.received, message.position));

        vertices.extend(inputs.strands.values().flatten().map(|one| vertex(context, one)));
        let sources = BTreeSet::from_iter(inputs.messages.iter().map(|message| &message.source));
        let matters = |row: &&FactRow| match &row.fact.statement {
            Statement::Revoke(source) => sources.contains(source),
            Statement::RevokeMessage(message) => {
                vertices.contains(&vertex(context, &message.identifier))
            }
            Statement::Safeguard(one) => one.subjects().iter().any(|one| vertices.contains(one)),
            other => other.ends().into_iter().any(|end| vertices.contains(&vertex(context, end))),
        };
        let facts = facts.rows.iter().filter(matters).cloned().collect();
        Ok(Self { facts, ..inputs })
    }

    /// Adds the strands around the profiles. It ends early if a limit leaves some out.
    fn find_strands(
        &mut self,
        context: &ReadContext<'_>,
        views: &[ProfileView],
        facts: &Facts,
        vertices: &mut BTreeSet<KeyId>,
    ) -> Result<(), Ended> {
        let members = || views.iter().flat_map(|view| &view.members);
        let mut next = BTreeSet::from_iter(members().map(|member| member.vertex));
        // A large revoked source is not read to its end, but its strands under own anchors are.
        for identifier in members().flat_map(|member| &member.identifiers) {
            let anchor = context.anchor(IdentifierId(identifier.id.0));
            for (_, row) in anchor.strands(None, STRANDS_MAX, &context.view)? {
                for evidence in row.sources.values() {
                    self.add_strand(place_of(evidence), evidence.identifiers.clone())?;
                }
            }
        }
        for round in 0..ROUNDS {
            let limit = if round == 0 { STRANDS_MAX } else { FOREIGN_STRANDS_MAX };
            for one in std::mem::take(&mut next) {
                if !vertices.insert(one) {
                    continue;
                }
                let (places, is_hub) = self.add_strands_of(context, one, facts, limit)?;
                self.has_hub |= is_hub;
                // The users of a hub have nothing to do with the two.
                let seen = places.iter().filter(|_| !is_hub).flat_map(|place| &self.strands[place]);
                next.extend(seen.map(|identifier| vertex(context, identifier)));
                next.extend(facts.must_links.get(&one).into_iter().flatten());
            }
        }
        Ok(())
    }

    /// Adds the strands with a vertex. Returns them, and whether it has more than the limit.
    fn add_strands_of(
        &mut self,
        context: &ReadContext<'_>,
        vertex: KeyId,
        facts: &Facts,
        limit: usize,
    ) -> Result<(Vec<Place>, bool), Ended> {
        let counted = context.rows().scan(&RowPrefix::VertexEvidence(vertex), None, limit)?;
        let mut places = Vec::new();
        for (key, _) in &counted {
            if let Some(evidence) = context.rows().indexed_evidence(key)? {
                places.push(place_of(&evidence));
                self.add_strand(place_of(&evidence), evidence.identifiers.clone())?;
            }
        }
        for place in facts.revoked.get(&vertex).into_iter().flatten().take(limit) {
            places.push(*place);
            self.add_strand(*place, identifiers(context, *place)?)?;
        }
        let is_hub = places.len() >= limit;
        Ok((places, is_hub))
    }

    fn add_strand(&mut self, place: Place, of: Vec<EvidenceIdentifier>) -> Result<(), Ended> {
        self.strands.insert(place, of);
        if self.strands.len() < STRANDS_MAX { Ok(()) } else { Err(Ended::Unheard) }
    }

    /// Reads the strands in turns, earliest first, so that a long one hides no link in another.
    fn read_messages(&mut self, context: &ReadContext<'_>) -> Result<(), Ended> {
        let options = TimelineOptions { is_earliest_first: true, ..TimelineOptions::default() };
        let mut unread = Vec::new();
        for &(anchor, strand) in self.strands.keys() {
            let part = Part { strand: Some(strand), ..Part::whole(anchor, Strength::Weak) };
            unread.push((anchor, Merge::new(context, &[part], &options, Order::Descending)?));
        }
        let mut turn = 1;
        while !unread.is_empty() {
            for (anchor, timeline) in &mut unread {
                for (position, key) in timeline.take(turn)? {
                    if self.messages.len() == MESSAGES_MAX {
                        return Err(Ended::Unheard);
                    }
                    let row = context.view.get::<InteractionRow>(&key)?.ok_or_else(astray)?;
                    if row.interaction.is_by_id() {
                        continue;
                    }
                    self.messages.push(Message {
                        received: row.interaction.received,
                        position,
                        place: (*anchor, row.strand),
                        id: row.interaction.message_id,
                        source: Source(row.interaction.source),
                        contribution: row.contribution,
                    });
                }
            }
            unread.retain(|(_, timeline)| !timeline.is_empty());
            turn = PAGE_ROWS.min(2 * turn);
        }
        Ok(())
    }
}

fn place_of(evidence: &Evidence) -> Place {
    (IdentifierId(evidence.anchor.0), StrandId(evidence.strand.0))
}

/// The identifiers of a strand. Its anchor keeps them, also if all of its messages are revoked.
fn identifiers(
    context: &ReadContext<'_>,
    (anchor, strand): Place,
) -> Result<Vec<EvidenceIdentifier>, Error> {
    let row = context.anchor(anchor).strand(strand, &context.view)?;
    let evidence = row.and_then(|row| row.sources.into_values().next());
    Ok(evidence.map(|evidence| evidence.identifiers).unwrap_or_default())
}

/// Visits the identity rows of a range.
fn each_row(
    context: &ReadContext<'_>,
    prefix: &RowPrefix,
    mut visit: impl FnMut(RowKey, RowValue) -> Result<(), Ended>,
) -> Result<(), Ended> {
    let mut after = None;
    loop {
        let page = context.rows().scan(prefix, after.as_ref(), PAGE_ROWS)?;
        let Some((last, _)) = page.last() else { return Ok(()) };
        after = Some(*last);
        page.into_iter().try_for_each(|(key, value)| visit(key, value))?;
    }
}
