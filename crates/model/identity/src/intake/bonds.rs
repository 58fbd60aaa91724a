//! Links and claims between the vertices of evidence, as exact counts.

use std::sync::Arc;

use crate::intake::authority::Authority;
use crate::intake::day_changes::DayChanges;
use crate::intake::logins;
use crate::model::{Evidence, LinkRow, Rank, RowValue, SortedMap, Stage, VertexRow};
use crate::ownership::kept_browsers;
use crate::store::bonds::{Bonds, End};
use crate::store::graph::Graph;
use crate::worklist::Worklist;
use crate::worklist::invalidate::{self, LinkChange};

/// A counted state of evidence, with the authority with which it is counted.
pub(super) type Counted<'a> = Option<(&'a Evidence, &'a Authority)>;

/// The change that evidence makes to a bond.
struct BondChange {
    days: DayChanges,
    references: i32,
    aliases: i32,
    vouched: i32,
}

impl BondChange {
    fn between(old: Option<&Evidence>, new: Option<&Evidence>) -> Self {
        let is_alias = |evidence: Option<&Evidence>| {
            i32::from(evidence.is_some_and(Evidence::is_server_alias))
        };
        Self {
            days: DayChanges::between(old.map(|e| &e.days), new.map(|e| &e.days)),
            references: i32::from(new.is_some()) - i32::from(old.is_some()),
            aliases: is_alias(new) - is_alias(old),
            vouched: 0,
        }
    }

    fn is_empty(&self) -> bool {
        self.days.is_empty() && self.references == 0 && self.aliases == 0 && self.vouched == 0
    }
}

/// Updates the links and claims between the vertices of evidence.
pub(super) fn replace_bonds<E>(
    graph: &mut Graph<'_, E>,
    vertices: &[End],
    old: Counted<'_>,
    new: Counted<'_>,
    work: &mut Worklist,
) -> Result<(), E> {
    let mut change = BondChange::between(old.map(|(e, _)| e), new.map(|(e, _)| e));
    for (at, a) in vertices.iter().enumerate() {
        for (other, b) in vertices.iter().enumerate().skip(at + 1) {
            let relation =
                |state: Counted<'_>| state.and_then(|(_, authority)| authority.relation(at, other));
            let (was, is) = (relation(old), relation(new));
            let vouched = |state: Counted<'_>| {
                i32::from(state.is_some_and(|(_, authority)| authority.is_vouched(at, other)))
            };
            change.vouched = vouched(new) - vouched(old);
            // The evidence changed, or appeared, or disappeared.
            if was == is || old.is_none() || new.is_none() {
                if let Some(bonds) = is.or(was)
                    && !change.is_empty()
                {
                    replace_bond(graph, bonds, (*a, *b), &change, work)?;
                }
                continue;
            }
            // The relation changed. The class of a login depends on it, also if other evidence
            // keeps the link.
            count_kiosk(graph, *a, *b, 0, work)?;
            count_kiosk(graph, *b, *a, 0, work)?;
            if let Some(bonds) = was {
                let mut gone = BondChange::between(old.map(|(e, _)| e), None);
                gone.vouched = -vouched(old);
                replace_bond(graph, bonds, (*a, *b), &gone, work)?;
            }
            if let Some(bonds) = is {
                let mut come = BondChange::between(None, new.map(|(e, _)| e));
                come.vouched = vouched(new);
                replace_bond(graph, bonds, (*a, *b), &come, work)?;
            }
        }
    }
    Ok(())
}

fn replace_bond<E>(
    graph: &mut Graph<'_, E>,
    bonds: Bonds,
    (a, b): (End, End),
    by: &BondChange,
    work: &mut Worklist,
) -> Result<(), E> {
    let (key, back) = bonds.keys(a, b);
    let mut link = graph.link_at(&key)?.map(Arc::unwrap_or_clone).unwrap_or_default();
    let state = |link: &LinkRow| (link.aliases > 0, link.vouched > 0, link.recurs());
    let (before, was) = (link.references, state(&link));
    link.references = link.references.saturating_add_signed(by.references);
    link.aliases = link.aliases.saturating_add_signed(by.aliases);
    link.vouched = link.vouched.saturating_add_signed(by.vouched);
    let other_days = by.days.count(&mut link.days);
    let appeared_or_ended = before == 0 || link.references == 0;
    let change = if appeared_or_ended || was.2 != link.recurs() {
        LinkChange::Existence
    } else if was != state(&link) {
        LinkChange::Alias
    } else if other_days {
        LinkChange::Days
    } else {
        LinkChange::None
    };
    let appeared = i32::from(before == 0) - i32::from(link.references == 0);
    if appeared != 0 && bonds == Bonds::Links {
        count_kiosk(graph, a, b, appeared, work)?;
        count_kiosk(graph, b, a, appeared, work)?;
    }
    let recurs = i32::from(link.recurs()) - i32::from(was.2);
    if link.references == 0 {
        graph.delete(back)?;
        graph.delete(key)?;
    } else {
        if before == 0 || recurs != 0 {
            graph.put(back, if link.recurs() { RowValue::Recurring } else { RowValue::Mark })?;
        }
        graph.put(key, link)?;
    }
    if appeared != 0 || recurs != 0 {
        let by = NeighbourChange { bonds, appeared, recurs };
        count_neighbour(graph, (a, b), by, work)?;
        count_neighbour(graph, (b, a), by, work)?;
    }
    if appeared != 0 && bonds == Bonds::Links {
        logins::update_marks(graph, (a, b), appeared > 0, work)?;
        logins::update_marks(graph, (b, a), appeared > 0, work)?;
    }
    if appeared != 0 {
        kept_browsers::bond_changed(graph, bonds, (a, b), appeared > 0, work)?;
    }
    match bonds {
        Bonds::Links => invalidate::link_changed(graph, a, b, change, work),
        Bonds::Mails | Bonds::Claims => {
            invalidate::claim_changed(graph, bonds, (a, b), change, work);
            Ok(())
        }
    }
}

/// Updates the number of kiosks of a login after a link to an asset that is a kiosk already. (An
/// asset that becomes a kiosk updates its logins itself.)
fn count_kiosk<E>(
    graph: &mut Graph<'_, E>,
    (login, rank): End,
    (asset, _): End,
    by: i32,
    work: &mut Worklist,
) -> Result<(), E> {
    let rules = graph.rules;
    if rules.namespace(rank).exclusive
        && graph.vertex(asset)?.is_some_and(|row| rules.is_kiosk(row))
        && let Some(row) = graph.vertex_mut(login)?
    {
        row.kiosks = row.kiosks.saturating_add_signed(by);
        // A link can also appear because its evidence is counted again, with more authority.
        work.add(Stage::STAFF, login);
    }
    Ok(())
}

/// A neighbour that appeared, disappeared, or began or ceased to recur.
#[derive(Clone, Copy)]
struct NeighbourChange {
    bonds: Bonds,
    appeared: i32,
    recurs: i32,
}

impl NeighbourChange {
    fn apply(self, row: &mut VertexRow, towards: Rank, sign: i32) {
        let add = |counts: &mut SortedMap<Rank, u32>, by: i32| {
            let count = counts.get_or_default(towards);
            *count = count.saturating_add_signed(by * sign);
            if *count == 0 {
                counts.remove(&towards);
            }
        };
        match self.bonds {
            Bonds::Links => {
                add(&mut row.neighbours, self.appeared);
                add(&mut row.recurring, self.recurs);
            }
            Bonds::Mails => add(&mut row.mails, self.appeared),
            Bonds::Claims => add(&mut row.claims, self.appeared),
        }
    }
}

/// Updates the numbers of neighbours at one end of a bond.
fn count_neighbour<E>(
    graph: &mut Graph<'_, E>,
    ((vertex, _), (_, towards)): (End, End),
    by: NeighbourChange,
    work: &mut Worklist,
) -> Result<(), E> {
    let rules = graph.rules;
    let Some(row) = graph.vertex_mut(vertex)? else {
        return Ok(());
    };
    if rules.is_calm(row, towards) {
        let was_described = rules.is_described(row);
        by.apply(row, towards, 1);
        if rules.is_within_cap(row, towards) && rules.is_described(row) == was_described {
            return Ok(());
        }
        by.apply(row, towards, -1);
    }
    let state = |row: &VertexRow| {
        let is_described = rules.is_described(row);
        let exceeded = (rules.claims_too_many(row, towards), rules.mails_too_many(row, towards));
        (rules.hubs(row), rules.is_public(row), exceeded, is_described)
    };
    let was = state(row);
    by.apply(row, towards, 1);
    if was != state(row) {
        let after = row.clone();
        let mut before = after.clone();
        by.apply(&mut before, towards, -1);
        invalidate::hub_changed(graph, vertex, &before, &after, work)?;
    }
    Ok(())
}
