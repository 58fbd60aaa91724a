//! First names and birth dates of a vertex, weighted by days.

use std::cmp::Reverse;
use std::sync::Arc;

use crate::model::{
    Class, KeyId, RowKey, RowPrefix, RowValue, Rules, TraitKind, TraitRow, VertexRow,
};
use crate::store::graph::Graph;

/// A value with its number of distinct days.
pub(crate) type WeightedValue = (String, u32);

/// The limit of names and birth dates that are read of a vertex. A vertex with more describes many
/// people, and belongs to none of them.
const TRAITS_READ_MAX: u32 = 16;

/// Whether a vertex has more names than are read. They are those of many people.
pub(crate) fn has_too_many(row: &VertexRow) -> bool {
    row.traits > TRAITS_READ_MAX
}

/// The days of each person that the names describe, the most frequent first. Spellings and short
/// forms count as the most frequent form of the name.
pub(crate) fn people(names: &[WeightedValue], rules: &Rules) -> Vec<u32> {
    let mut in_order: Vec<&WeightedValue> = names.iter().collect();
    in_order.sort_by_key(|(name, days)| (Reverse(*days), name.clone()));
    let people = by_person(&in_order, |(name, days)| (name, *days), |a, b| rules.same_name(a, b));
    let mut days: Vec<u32> = people.into_iter().map(|(_, days)| days).collect();
    days.sort_unstable_by_key(|days| Reverse(*days));
    days
}

/// The same, with typing errors as the name that they stand for. Two errors of one name can be far
/// from each other, so a chain of errors is one person.
pub(crate) fn people_despite_slips<'a>(names: &'a [WeightedValue], rules: &Rules) -> Vec<u32> {
    let mut rest: Vec<&WeightedValue> = names.iter().collect();
    rest.sort_by_key(|(name, days)| (*days, Reverse(name)));
    let mut people = Vec::new();
    while let Some(main) = rest.pop() {
        let add_slips = |forms: &mut Vec<&'a WeightedValue>, rest: &mut Vec<&'a WeightedValue>| {
            while let Some(at) = rest.iter().position(|(name, _)| {
                forms.iter().any(|(form, _)| rules.slip(form, name).is_some())
            }) {
                forms.push(rest.remove(at));
            }
        };
        let mut forms = vec![main];
        add_slips(&mut forms, &mut rest);
        // Short forms make no chain: Sam does not join Samuel and Samantha.
        let short: Vec<_> = rest
            .extract_if(.., |(name, _)| forms.iter().any(|(form, _)| rules.same_name(form, name)))
            .collect();
        forms.extend(short);
        add_slips(&mut forms, &mut rest);
        people.push(forms.iter().map(|(_, days)| days).sum());
    }
    people.sort_unstable_by_key(|days| Reverse(*days));
    people
}

/// The first name of each person, with the days of all names that are the same.
fn by_person<'a, T>(
    names: &'a [T],
    read: impl Fn(&'a T) -> (&'a str, u32),
    same: impl Fn(&str, &str) -> bool,
) -> Vec<(&'a T, u32)> {
    let mut people: Vec<(&T, u32)> = Vec::new();
    for one in names {
        let (name, days) = read(one);
        match people.iter_mut().find(|(known, _)| same(read(known).0, name)) {
            Some((_, sum)) => *sum = sum.saturating_add(days),
            None => people.push((one, days)),
        }
    }
    people
}

/// Whether no person has more than half of the days.
pub(crate) fn is_none_dominant(people: &[u32]) -> bool {
    let all: u32 = people.iter().sum();
    people.first().is_some_and(|first| first.saturating_mul(2) <= all)
}

/// The first names of a vertex.
pub(crate) fn first_names<E>(
    graph: &Graph<'_, E>,
    vertex: KeyId,
    row: &VertexRow,
) -> Result<Vec<WeightedValue>, E> {
    Ok(weighted(trait_rows(graph, vertex, row, TraitKind::FirstName)?.iter()))
}

/// The name of the person whom a mailbox belongs to: the one with most days. Of two with equally
/// many it is the earlier one, because a mailbox exists before others type it.
pub(crate) fn owner_name<E>(
    graph: &Graph<'_, E>,
    mailbox: KeyId,
    row: &VertexRow,
) -> Result<Option<String>, E> {
    let order = |name: &TraitRow, days: u32| {
        (Reverse(days), name.days.keys().next().copied(), name.value.clone())
    };
    let mut names = trait_rows(graph, mailbox, row, TraitKind::FirstName)?;
    names.sort_by_key(|name| order(name, count_days(name)));
    let same = |a: &str, b: &str| graph.rules.near_name(a, b);
    let people = by_person(&names, |name| (&name.value, count_days(name)), same);
    let owner = people.into_iter().min_by_key(|(name, days)| order(name, *days));
    Ok(owner.map(|(name, _)| name.value.clone()))
}

fn count_days(row: &TraitRow) -> u32 {
    u32::try_from(row.days.len()).unwrap_or(u32::MAX)
}

/// The first names and the birth dates of a vertex.
pub(crate) fn names_and_dates<E>(
    graph: &Graph<'_, E>,
    vertex: KeyId,
    row: &VertexRow,
) -> Result<(Vec<WeightedValue>, Vec<WeightedValue>), E> {
    let rows = all_trait_rows(graph, vertex, row)?;
    let of = |wanted| weighted(rows.iter().filter(|(kind, _)| *kind == wanted).map(|(_, row)| row));
    Ok((of(TraitKind::FirstName), of(TraitKind::BirthDate)))
}

fn weighted<'a>(rows: impl Iterator<Item = &'a Arc<TraitRow>>) -> Vec<WeightedValue> {
    let mut found: Vec<WeightedValue> =
        rows.map(|row| (row.value.clone(), count_days(row))).collect();
    found.sort();
    found
}

fn trait_rows<E>(
    graph: &Graph<'_, E>,
    vertex: KeyId,
    row: &VertexRow,
    wanted: TraitKind,
) -> Result<Vec<Arc<TraitRow>>, E> {
    let rows = all_trait_rows(graph, vertex, row)?.into_iter();
    Ok(rows.filter(|(kind, _)| *kind == wanted).map(|(_, row)| row).collect())
}

/// The names and dates of a vertex with their kinds, without those that a login gave for others.
fn all_trait_rows<E>(
    graph: &Graph<'_, E>,
    vertex: KeyId,
    row: &VertexRow,
) -> Result<Vec<(TraitKind, Arc<TraitRow>)>, E> {
    if row.traits == 0 || row.traits > TRAITS_READ_MAX {
        return Ok(Vec::new());
    }
    let limit = usize::try_from(row.traits).unwrap_or(usize::MAX);
    let rows = graph.scan(&RowPrefix::Traits(vertex), None, limit)?;
    let is_foreign =
        |value| matches!(&row.class, Class::Proxy { traits, .. } if traits.contains(&value));
    let found = rows.into_iter().filter_map(|(key, value)| match (key, value) {
        (RowKey::Trait { kind, value, .. }, RowValue::Trait(row)) if !is_foreign(value) => {
            Some((kind, row))
        }
        _ => None,
    });
    Ok(found.collect())
}
