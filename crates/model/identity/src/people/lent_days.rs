//! The days on which a login was identified as another person than its holder.
//!
//! A chat that a customer starts for a relative names the relative once. Its further messages have
//! only the login and the browser, so these say nothing about their person on that day.

use std::collections::{BTreeMap, BTreeSet};

use crate::model::{Class, Day, KeyId, ValueId, VertexRow};
use crate::people::login_evidence::evidence_of;
use crate::store::graph::Graph;

/// The limit of such days of one asset; the latest are kept.
const DAYS_MAX: usize = 64;

type DaysByAsset = BTreeMap<KeyId, BTreeSet<Day>>;

/// Those days by device or browser, unless the login was given the contacts of its holder there,
/// too. A phone or card of the holder has the days on which it was given with the name of another.
pub(super) fn of<E>(
    graph: &Graph<'_, E>,
    (login, row): (KeyId, &VertexRow),
    class: &Class,
) -> Result<DaysByAsset, E> {
    let rules = graph.rules;
    let mut lent = DaysByAsset::new();
    let mut own = DaysByAsset::new();
    let Class::Proxy { foreign, traits } = class else { return Ok(lent) };
    // A safeguard alone keeps contacts apart, and knows no other person.
    if traits.is_empty() {
        return Ok(lent);
    }
    for evidence in evidence_of(graph, login, row)? {
        let vertices = graph.vertices_of(&evidence);
        let given = evidence.first_names.iter().chain(&evidence.birth_dates);
        let of_others = given.filter(|(value, _)| traits.contains(&ValueId::of(value)));
        let is_for_another = vertices.iter().any(|(vertex, _)| foreign.contains(vertex));
        for (asset, rank) in vertices.iter().filter(|(_, rank)| !rules.names_people(*rank)) {
            if rules.is_contact(*rank) && !foreign.contains(asset) {
                lent.entry(*asset)
                    .or_default()
                    .extend(of_others.clone().flat_map(|(_, days)| days));
            } else if rules.is_device(*rank) && evidence.identified_at.is_some() {
                let days = if is_for_another { &mut lent } else { &mut own };
                days.entry(*asset).or_default().extend(&evidence.days);
            }
        }
    }
    lent.retain(|asset, days| {
        let others =
            days.iter().rev().filter(|day| own.get(asset).is_none_or(|own| !own.contains(*day)));
        *days = others.take(DAYS_MAX).copied().collect();
        !days.is_empty()
    });
    Ok(lent)
}
