//! The neighbours of an asset that can determine its owner, and those that its names refuse.

use std::collections::BTreeMap;
use std::sync::Arc;

use crate::model::{
    Class, Description, KeyId, LinkRow, Placement, Rank, Reason, RowValue, Rules, Trust, VertexRow,
};
use crate::ownership::kept_browsers::{self, Kept};
use crate::ownership::membership::has_no_owner;
use crate::ownership::refused_owners::{self, Lead, Refusals};
use crate::people::traits::{names_and_dates, people, typed};
use crate::store::bonds::Bonds;
use crate::store::graph::Graph;

/// A vertex that an asset can follow.
pub(super) struct Leader {
    pub(super) vertex: KeyId,
    pub(super) row: Arc<VertexRow>,
    /// The neighbour of the asset: the vertex itself, or a mailbox, phone or card that it shares.
    pub(super) neighbour: KeyId,
    /// The bond between the asset and this neighbour.
    pub(super) link: Arc<LinkRow>,
    /// The weight of the bond, if the neighbour has too many browsers.
    kept: Kept,
}

impl Leader {
    pub(super) fn holder(&self) -> Option<KeyId> {
        self.row.placement.holder(self.vertex)
    }
}

/// Neighbours of an asset that can determine its owner, by precedence.
pub(super) type Neighbours = BTreeMap<(Credibility, Source), Vec<Leader>>;

/// The credibility of evidence about the owner of an asset, in order of precedence.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Credibility {
    /// The most trusted sources saw the two together.
    Stated,
    /// They saw a mail to the person opened on the asset. It may have been forwarded.
    Mailed,
    /// They saw the two together, but only a page's message keeps the browser beyond the cap.
    Spare,
    /// Less trusted sources saw the two together.
    Claimed,
}

/// The kinds of neighbours that determine an owner, in order of precedence.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Source {
    People,
    /// People who share a mailbox, and have the name that was typed on the asset.
    Sharer,
    /// Assets of a stronger layer.
    Layer(u8),
    SameLayer,
}

/// The neighbours of an asset.
#[derive(Default)]
pub(crate) struct Surroundings {
    /// Those that can determine its owner.
    pub(super) near: Neighbours,
    /// Whether any is of its own layer.
    pub(super) same_layer: bool,
    /// The people of linked neighbours whom it does not follow.
    pub(crate) refused: Refusals,
    /// The same of claims and mails. Anyone can add them, so they are not stored.
    pub(crate) refused_claims: Refusals,
    /// Whether several people gave a shared mailbox with it.
    pub(super) has_several_names: bool,
}

impl Surroundings {
    /// Adds a neighbour of an asset on which these names were typed.
    fn add<E>(
        &mut self,
        graph: &mut Graph<'_, E>,
        (asset, row): (KeyId, &VertexRow),
        typed: &Description,
        (bonds, mut leader): (Bonds, Leader),
    ) -> Result<(), E> {
        let rules = graph.rules;
        let layer = rules.namespace(leader.row.rank).layer;
        let mut source = match leader.row.placement {
            _ if rules.is_person(&leader.row) => Source::People,
            _ if layer < rules.namespace(row.rank).layer => Source::Layer(layer),
            Placement::Owned { direct: true, .. } => Source::SameLayer,
            _ => return Ok(()),
        };
        let is_admitted = match bonds {
            Bonds::Links => true,
            Bonds::Mails => !rules.mails_too_many(&leader.row, row.rank),
            Bonds::Claims => rules.admits_claim(row, &leader.row, &leader.link),
        };
        // A claim leaves no name on the neighbour, so its names count as those on a device do.
        let is_device = rules.is_device(row.rank) || bonds == Bonds::Claims;
        match refused_owners::lead(graph, (typed, is_device), (leader.vertex, &leader.row))? {
            Lead::Owner => {}
            Lead::Refused(person, reason) => return self.refuse(graph, bonds, person, reason),
            Lead::Sharer(sharer) => {
                let Some(of_sharer) = graph.shared_vertex(sharer)? else { return Ok(()) };
                (leader.vertex, leader.row) = (sharer, of_sharer);
                source = source.max(Source::Sharer);
            }
        }
        let credibility = match bonds {
            _ if leader.kept == Kept::AsSpare => Credibility::Spare,
            Bonds::Links => Credibility::Stated,
            Bonds::Mails => Credibility::Mailed,
            // No trusted evidence mentions the asset, so this is as credible as a link.
            Bonds::Claims if row.trust() == Trust::Public => Credibility::Stated,
            Bonds::Claims => Credibility::Claimed,
        };
        if is_admitted && can_determine_owner(&leader.row, asset, row, rules) {
            self.near.entry((credibility, source)).or_default().push(leader);
        }
        Ok(())
    }

    fn refuse<E>(
        &mut self,
        graph: &mut Graph<'_, E>,
        bonds: Bonds,
        owner: KeyId,
        reason: Reason,
    ) -> Result<(), E> {
        let rules = graph.rules;
        // A phone or card without an owner is nobody whom a review could link.
        if graph.vertex(owner)?.is_some_and(|row| rules.is_person(row)) {
            let all =
                if bonds == Bonds::Links { &mut self.refused } else { &mut self.refused_claims };
            all.entry(owner).or_insert(reason);
        }
        Ok(())
    }
}

/// Reads the neighbours of an asset.
pub(crate) fn owner_candidates<E>(
    graph: &mut Graph<'_, E>,
    asset: KeyId,
    row: &VertexRow,
) -> Result<Surroundings, E> {
    let rules = graph.rules;
    let mut found = Surroundings::default();
    let own_layer = rules.namespace(row.rank).layer;
    let typed = typed(graph, asset, row)?;
    for (bonds, rank) in bonds(row, rules) {
        let layer = rules.namespace(rank).layer;
        // Claims within a layer could make two assets follow each other.
        let is_weaker = layer > own_layer || layer == own_layer && bonds != Bonds::Links;
        if is_weaker || rules.is_hub(row, rank) {
            continue;
        }
        found.same_layer |= layer == own_layer;
        for (key, value) in graph.scan(&bonds.towards(asset, rank), None, usize::MAX)? {
            let Some(neighbour) = Bonds::neighbour(&key) else {
                continue;
            };
            if let Some(leader) = leader(graph, (asset, row), (bonds, neighbour), value)? {
                found.add(graph, (asset, row), &typed, (bonds, leader))?;
            }
        }
    }
    found.has_several_names = found.refused.values().any(|reason| *reason == Reason::SharedMailbox)
        && people(&names_and_dates(graph, asset, row)?.0, rules).len() > 1;
    Ok(found)
}

/// A neighbour with its bond, unless the bond has stopped.
fn leader<E>(
    graph: &mut Graph<'_, E>,
    (asset, row): (KeyId, &VertexRow),
    (bonds, neighbour): (Bonds, KeyId),
    value: RowValue,
) -> Result<Option<Leader>, E> {
    let rules = graph.rules;
    let Some(other) = graph.shared_vertex(neighbour)? else {
        return Ok(None);
    };
    let (rank, recurs) = (other.rank, value.recurs());
    let has_stopped = bonds == Bonds::Links
        && (rules.stops(row, rank, recurs) || rules.stops(&other, row.rank, recurs));
    if has_stopped {
        return Ok(None);
    }
    let kept = kept_browsers::kept(graph, bonds, (neighbour, rank), (asset, row.rank))?;
    if kept == Kept::Not {
        return Ok(None);
    }
    let link = match value {
        RowValue::Link(link) => link,
        _ => {
            graph.link_at(&bonds.keys((asset, row.rank), (neighbour, rank)).0)?.unwrap_or_default()
        }
    };
    Ok(Some(Leader { vertex: neighbour, row: other, neighbour, link, kept }))
}

/// The namespaces of the neighbours of an asset that can determine its owner.
fn bonds(row: &VertexRow, rules: &Rules) -> Vec<(Bonds, Rank)> {
    let links = row.neighbours.keys().map(|rank| (Bonds::Links, *rank));
    let claims = row.claims.keys().map(|rank| (Bonds::Claims, *rank));
    let claims = claims.filter(|(_, rank)| !rules.claims_too_many(row, *rank));
    let mails = row.mails.keys().map(|rank| (Bonds::Mails, *rank));
    let mails = mails.filter(|(_, rank)| !rules.mails_too_many(row, *rank));
    links.chain(mails).chain(claims).collect()
}

/// Whether the neighbour can determine the owner of the asset.
fn can_determine_owner(other: &VertexRow, asset: KeyId, row: &VertexRow, rules: &Rules) -> bool {
    match &other.class {
        // A phone or card that staff typed belongs to a customer; a device that they carry is
        // theirs.
        Class::Staff { own } => {
            !other.is_blocked() && (rules.namespace(row.rank).layer > 1 || own.contains(&asset))
        }
        Class::Proxy { foreign, .. } if foreign.contains(&asset) => false,
        _ if rules.is_busy(other) => !other.is_blocked() && rules.namespace(row.rank).layer > 1,
        _ => !has_no_owner(other, rules),
    }
}
