//! Dependencies between rows: a change of a row enqueues the tasks that read it.

use std::collections::BTreeSet;

use crate::model::{
    Class, Evidence, KeyId, Placement, Rank, Rules, Scope, Stage, StrandId, VertexRow,
};
use crate::ownership::attribution;
use crate::ownership::membership::{attributes_per_strand, sync_member_rows};
use crate::people::staff;
use crate::store::bonds::{Bonds, End};
use crate::store::graph::Graph;
use crate::worklist::Worklist;
use crate::worklist::neighbours::{followers, has_rival, kept, neighbours};

/// The change of a link.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum LinkChange {
    /// Nothing that other rows depend on.
    None,
    /// A day was added or removed.
    Days,
    /// An alias from a server key was added or removed.
    Alias,
    /// The link appeared or disappeared.
    Existence,
}

/// A vertex is new, or its kind changed.
pub(crate) fn vertex_changed<E>(
    graph: &mut Graph<'_, E>,
    vertex: KeyId,
    work: &mut Worklist,
) -> Result<(), E> {
    let rules = graph.rules;
    if let Some(row) = graph.vertex(vertex)? {
        let stage = if rules.is_person(row) {
            Stage::PEOPLE
        } else {
            Stage::ownership(rules.namespace(row.rank).layer)
        };
        work.add(stage, vertex);
    }
    Ok(())
}

/// A vertex gained or lost an identifier, which may be the one that names it.
pub(crate) fn identifiers_changed<E>(
    graph: &mut Graph<'_, E>,
    vertex: KeyId,
    work: &mut Worklist,
) -> Result<(), E> {
    work.touch(vertex);
    let placement = graph.vertex(vertex)?.map(|row| row.placement.clone());
    if let Some(Placement::Profile { .. }) = placement {
        let stage = partition_stage(graph, vertex)?;
        work.add(stage, vertex);
    }
    vertex_changed(graph, vertex, work)
}

/// The stage that computes the profile of a vertex that forms one.
fn partition_stage<E>(graph: &mut Graph<'_, E>, vertex: KeyId) -> Result<Stage, E> {
    let rules = graph.rules;
    Ok(match graph.vertex(vertex)? {
        Some(row) if !rules.is_person(row) => Stage::grouping(rules.namespace(row.rank).layer),
        _ => Stage::PEOPLE,
    })
}

/// A link changed.
pub(crate) fn link_changed<E>(
    graph: &mut Graph<'_, E>,
    a: End,
    b: End,
    change: LinkChange,
    work: &mut Worklist,
) -> Result<(), E> {
    if change == LinkChange::None {
        return Ok(());
    }
    let rules = graph.rules;
    let person = |row: Option<&VertexRow>| row.is_some_and(|row| rules.is_person(row));
    match (person(graph.vertex(a.0)?), person(graph.vertex(b.0)?)) {
        (true, true) => people_link(graph, a, b, change, work)?,
        (true, false) => asset_link(graph, b, a, change, work)?,
        (false, true) => asset_link(graph, a, b, change, work)?,
        (false, false) => {
            let layer = |end: End| rules.namespace(end.1).layer;
            for end in [a, b] {
                if layer(end) >= layer(a).max(layer(b)) {
                    work.add(Stage::ownership(layer(end)), end.0);
                }
            }
        }
    }
    Ok(())
}

/// The claim that two vertices belong together changed.
pub(crate) fn claim_changed<E>(
    graph: &Graph<'_, E>,
    bonds: Bonds,
    (a, b): (End, End),
    change: LinkChange,
    work: &mut Worklist,
) {
    if change == LinkChange::None {
        return;
    }
    let layer = |end: End| graph.rules.namespace(end.1).layer;
    for end in [a, b] {
        if bonds == Bonds::Mails && change == LinkChange::Existence && layer(end) > 0 {
            work.add(Stage::CO_OCCURRENCE, end.0);
        }
        match layer(end) {
            // People follow no asset.
            0 if layer(a) == layer(b) => work.add(Stage::PEOPLE, end.0),
            0 => {}
            layer => work.add(Stage::ownership(layer), end.0),
        }
    }
}

/// The claims of a vertex may count now, or count no more.
fn claims_changed<E>(
    graph: &mut Graph<'_, E>,
    vertex: KeyId,
    ranks: &BTreeSet<Rank>,
    work: &mut Worklist,
) -> Result<(), E> {
    let Some(own) = graph.vertex(vertex)?.map(|row| row.rank) else {
        return Ok(());
    };
    for rank in ranks {
        for bonds in [Bonds::Mails, Bonds::Claims] {
            for other in kept(graph, bonds, vertex, *rank)? {
                claim_changed(graph, bonds, ((vertex, own), other), LinkChange::Existence, work);
            }
        }
    }
    Ok(())
}

/// The trust of a vertex changed: the statements of other sources count for it now.
pub(crate) fn trust_changed<E>(
    graph: &mut Graph<'_, E>,
    vertex: KeyId,
    before: &VertexRow,
    after: &VertexRow,
    work: &mut Worklist,
) -> Result<(), E> {
    let rules = graph.rules;
    if rules.namespace(after.rank).exclusive {
        work.add(Stage::STAFF, vertex);
    } else if rules.names_people(after.rank) {
        work.add(Stage::MAILBOX, vertex);
    }
    let is_within = |rank: &Rank| !rules.claims_too_many(after, *rank);
    let ranks = after.claims.keys().copied().filter(is_within).collect();
    claims_changed(graph, vertex, &ranks, work)?;
    if rules.hubs(before) != rules.hubs(after) || rules.is_public(before) != rules.is_public(after)
    {
        return hub_changed(graph, vertex, before, after, work);
    }
    vertex_changed(graph, vertex, work)
}

fn asset_link<E>(
    graph: &mut Graph<'_, E>,
    asset: End,
    person: End,
    change: LinkChange,
    work: &mut Worklist,
) -> Result<(), E> {
    work.add(Stage::ownership(graph.rules.namespace(asset.1).layer), asset.0);
    if change == LinkChange::Existence {
        work.add(Stage::CO_OCCURRENCE, asset.0);
        // Phones and cards tell whether a mailbox is a placeholder.
        let rules = graph.rules;
        if rules.namespace(asset.1).describes && !rules.namespace(person.1).exclusive {
            work.add(Stage::MAILBOX, person.0);
        }
        // A mailbox that is used elsewhere, too, is no typing error of another one.
        if !rules.namespace(person.1).exclusive && has_rival(graph, person)? {
            work.add(Stage::PEOPLE, person.0);
        }
    }
    Ok(())
}

fn people_link<E>(
    graph: &mut Graph<'_, E>,
    a: End,
    b: End,
    change: LinkChange,
    work: &mut Worklist,
) -> Result<(), E> {
    for (mailbox, login) in [(a, b), (b, a)] {
        let rules = graph.rules;
        let exclusive = |rank: Rank| rules.namespace(rank).exclusive;
        if exclusive(login.1) && !exclusive(mailbox.1) {
            enqueue_mailbox(graph, mailbox.0, change != LinkChange::Days, work)?;
        }
        // Two names are those of staff only if they were given with several addresses.
        if exclusive(login.1)
            && !exclusive(mailbox.1)
            && change == LinkChange::Existence
            && graph.vertex(login.0)?.is_some_and(|row| row.traits > 1)
        {
            work.add(Stage::STAFF, login.0);
        }
        // A login with a second neighbour is no guest, and can have moved on to that one.
        let has_others =
            |row: &VertexRow| row.neighbours.get(&mailbox.1).is_some_and(|all| *all > 1);
        if exclusive(login.1)
            && (exclusive(mailbox.1)
                || change == LinkChange::Existence
                || graph.vertex(login.0)?.is_some_and(has_others))
        {
            enqueue_mailboxes(graph, login.0, change != LinkChange::Days, work)?;
        }
        if !graph.rules.names_people(mailbox.1) {
            work.add(Stage::CO_OCCURRENCE, mailbox.0);
        }
    }
    if change == LinkChange::Days && in_one_stable_profile(graph, a.0, b.0)? {
        return Ok(());
    }
    work.add(Stage::PEOPLE, a.0);
    work.add(Stage::PEOPLE, b.0);
    Ok(())
}

/// Whether both vertices are in one stable profile, which further days on links and traits cannot
/// change.
fn in_one_stable_profile<E>(graph: &mut Graph<'_, E>, a: KeyId, b: KeyId) -> Result<bool, E> {
    let root = |row: Option<&VertexRow>| match row.map(|row| &row.placement) {
        Some(Placement::Profile { root }) => Some(*root),
        _ => None,
    };
    let (Some(root), other) = (root(graph.vertex(a)?), root(graph.vertex(b)?)) else {
        return Ok(false);
    };
    if other != Some(root) {
        return Ok(false);
    }
    let profile = graph.profile(root)?;
    Ok(profile.is_some_and(|profile| profile.stable && profile.contested == 0))
}

/// Enqueues a mailbox whose class depends on its logins and names: it has several of either. With
/// `names`, also one with a single login, which can have another name.
fn enqueue_mailbox<E>(
    graph: &mut Graph<'_, E>,
    mailbox: KeyId,
    names: bool,
    work: &mut Worklist,
) -> Result<(), E> {
    let rules = graph.rules;
    if let Some(row) = graph.vertex(mailbox)? {
        let logins = rules.logins(row);
        let is_named = names && logins > 0 && row.traits > 0;
        let has_others = !row.foreign.is_empty() || row.class != Class::Plain;
        if logins > 1 || row.traits > 1 || is_named || has_others {
            work.add(Stage::MAILBOX, mailbox);
        }
    }
    Ok(())
}

/// Enqueues the mailboxes of a login. With `names`, its name may have changed.
fn enqueue_mailboxes<E>(
    graph: &mut Graph<'_, E>,
    login: KeyId,
    names: bool,
    work: &mut Worklist,
) -> Result<(), E> {
    for (mailbox, _) in neighbours(graph, login, Rules::is_mailbox)? {
        enqueue_mailbox(graph, mailbox, names, work)?;
    }
    Ok(())
}

/// The use of a login changed, which says whether it was given up or belongs to a guest.
pub(crate) fn login_seen<E>(
    graph: &mut Graph<'_, E>,
    login: KeyId,
    work: &mut Worklist,
) -> Result<(), E> {
    enqueue_mailboxes(graph, login, false, work)
}

/// A first name or birth date of a vertex appeared, disappeared, or changed its days.
pub(crate) fn traits_changed<E>(
    graph: &mut Graph<'_, E>,
    vertex: KeyId,
    appeared: bool,
    work: &mut Worklist,
) -> Result<(), E> {
    let rules = graph.rules;
    let Some(row) = graph.shared_vertex(vertex)? else {
        return Ok(());
    };
    // The names on a device stand in for those of its messages without one.
    if appeared && row.attributed_strands > 0 && rules.is_device(row.rank) {
        work.add(Stage::STRANDS, vertex);
    }
    if !rules.is_person(&row) {
        work.add(Stage::ownership(rules.namespace(row.rank).layer), vertex);
        return Ok(());
    }
    if appeared || !in_one_stable_profile(graph, vertex, vertex)? {
        work.add(Stage::PEOPLE, vertex);
    }
    if rules.namespace(row.rank).exclusive {
        if row.traits + u32::from(appeared) > 1 {
            work.add(Stage::STAFF, vertex);
        }
        if appeared || row.traits > 1 {
            enqueue_mailboxes(graph, vertex, true, work)?;
        }
    } else {
        enqueue_mailbox(graph, vertex, false, work)?;
        if appeared {
            work.add(Stage::MAILBOX, vertex);
        }
    }
    Ok(())
}

/// A vertex became a hub towards a namespace, or stopped being one.
pub(crate) fn hub_changed<E>(
    graph: &mut Graph<'_, E>,
    vertex: KeyId,
    before: &VertexRow,
    after: &VertexRow,
    work: &mut Worklist,
) -> Result<(), E> {
    let rules = graph.rules;
    let (was, is) = (rules.hubs(before), rules.hubs(after));
    let turned_public = rules.is_public(before) != rules.is_public(after);
    let turned_kiosk = rules.is_kiosk(before) != rules.is_kiosk(after);
    let ranks: BTreeSet<Rank> =
        before.neighbours.keys().chain(after.neighbours.keys()).copied().collect();
    if rules.is_mailbox(after.rank) {
        work.add(Stage::MAILBOX, vertex);
    }
    for rank in ranks {
        let turned = was.get(&rank) != is.get(&rank);
        let may_be_staff = turned_kiosk && rules.namespace(rank).exclusive;
        if !turned && !may_be_staff {
            continue;
        }
        if turned {
            for (device, _) in kept(graph, Bonds::Mails, vertex, rank)? {
                work.add(Stage::CO_OCCURRENCE, device);
            }
        }
        // A vertex that has just turned has at most one neighbour more than its cap. The links to
        // the logins of a kiosk stop together with those to other people.
        for (other, rank) in kept(graph, Bonds::Links, vertex, rank)? {
            if turned {
                link_changed(
                    graph,
                    (vertex, after.rank),
                    (other, rank),
                    LinkChange::Existence,
                    work,
                )?;
            }
            if may_be_staff {
                if let Some(login) = graph.vertex_mut(other)? {
                    let by = if rules.is_kiosk(after) { 1 } else { -1 };
                    login.kiosks = login.kiosks.saturating_add_signed(by);
                }
                work.add(Stage::STAFF, other);
            }
        }
    }
    let turned_described = rules.is_described(before) != rules.is_described(after);
    let counts_now = |rank: &Rank| {
        let is_mailed = rules.mails_too_many(after, *rank);
        let (was, is) = (rules.claims_too_many(before, *rank), rules.claims_too_many(after, *rank));
        was != is || rules.mails_too_many(before, *rank) != is_mailed || turned_described && !is
    };
    let claimed = after.claims.keys().chain(before.claims.keys());
    let claimed = claimed.chain(after.mails.keys()).chain(before.mails.keys()).copied();
    claims_changed(graph, vertex, &claimed.filter(counts_now).collect(), work)?;
    if turned_public {
        work.add(Stage::CO_OCCURRENCE, vertex);
        work.add(Stage::ALL_ASSETS, vertex);
    }
    if rules.namespace(after.rank).exclusive
        && (before.attributed_strands > 0 || rules.is_busy(after))
    {
        // The strands of a busy login that are about customers depend on its hub sides.
        work.add(Stage::STRANDS, vertex);
    }
    let serves_many = |row: &VertexRow| (rules.is_crowd(row), rules.is_busy(row));
    if serves_many(before) != serves_many(after) {
        return eligibility_changed(graph, vertex, work);
    }
    vertex_changed(graph, vertex, work)
}

/// A vertex became able or unable to own assets: enqueues everything that was seen with it. Its
/// member rows are written at once, so that no strand is attributed by an outdated scope.
pub(crate) fn eligibility_changed<E>(
    graph: &mut Graph<'_, E>,
    vertex: KeyId,
    work: &mut Worklist,
) -> Result<(), E> {
    vertex_changed(graph, vertex, work)?;
    sync_member_rows(graph, vertex, work)?;
    work.add(Stage::CO_OCCURRENCE, vertex);
    work.add(Stage::ALL_ASSETS, vertex);
    // Its scope stays the same if its strands were attributed separately for another reason.
    if graph.vertex(vertex)?.is_some_and(|row| row.attributed_strands > 0) {
        work.add(Stage::STRANDS, vertex);
    }
    let Some(rank) = graph.vertex(vertex)?.map(|row| row.rank) else {
        return Ok(());
    };
    for (other, other_rank) in neighbours(graph, vertex, |_, _| true)? {
        link_changed(graph, (vertex, rank), (other, other_rank), LinkChange::Existence, work)?;
        work.add(Stage::CO_OCCURRENCE, other);
    }
    for (follower, rank) in followers(graph, vertex)? {
        work.add(Stage::ownership(graph.rules.namespace(rank).layer), follower);
        work.add(Stage::CO_OCCURRENCE, follower);
    }
    Ok(())
}

/// A strand appeared, disappeared, or changed its names.
pub(crate) fn strand_changed<E>(
    graph: &mut Graph<'_, E>,
    strand: StrandId,
    vertices: &[End],
    old: Option<&Evidence>,
    new: Option<&Evidence>,
    work: &mut Worklist,
) -> Result<(), E> {
    let Some(evidence) = new.or(old) else {
        return Ok(());
    };
    // Days only matter beside names.
    let is_same =
        old.zip(new).is_some_and(|(old, new)| !old.describes_person() && !new.describes_person());
    if !is_same
        && let Some(anchor) = graph.anchor_of(evidence)
        && may_be_attributed(graph, anchor)?
    {
        work.add_strand(anchor, strand);
    }
    if old.is_some() && new.is_some() {
        return Ok(());
    }
    if new.is_none() {
        attribution::remove(graph, strand, work)?;
    }
    for (vertex, _) in vertices {
        if staff::may_change_class(graph, *vertex, evidence, new.is_some())? {
            work.add(Stage::STAFF, *vertex);
        }
    }
    Ok(())
}

/// Whether the strand is, or may have to be, attributed separately. If its anchor loses its owner
/// later, that change enqueues all strands of the anchor.
fn may_be_attributed<E>(graph: &mut Graph<'_, E>, anchor: KeyId) -> Result<bool, E> {
    let rules = graph.rules;
    let per_strand = |row: &VertexRow| {
        let is_strands = |scope: &Scope| *scope == Scope::Strands;
        row.attributed_strands > 0
            || attributes_per_strand(row, rules)
            || row.holders.values().any(is_strands)
    };
    Ok(graph.vertex(anchor)?.is_some_and(per_strand))
}
