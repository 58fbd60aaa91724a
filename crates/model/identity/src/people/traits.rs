//! Names and birth dates of a vertex, weighted by days, and the people whom they describe.

use std::cmp::Reverse;
use std::collections::BTreeSet;
use std::sync::Arc;

use crate::model::{
    Class, Day, Description, KeyId, RowKey, RowPrefix, RowValue, Rules, TraitKind, TraitRow,
    ValueId, VertexRow,
};
use crate::names::PersonName;
use crate::store::graph::Graph;

/// A value with its number of distinct days.
pub(crate) type WeightedValue = (String, u32);

/// The limit of names and birth dates that are read of a vertex. A vertex with more describes many
/// people, and belongs to none of them.
pub(crate) const TRAITS_READ_MAX: u32 = 16;

/// A name or birth date with the days on which it was given.
#[derive(Clone)]
pub(crate) struct Given {
    pub(crate) value: String,
    pub(crate) days: BTreeSet<Day>,
}

impl Given {
    pub(crate) fn weighted(&self) -> WeightedValue {
        (self.value.clone(), u32::try_from(self.days.len()).unwrap_or(u32::MAX))
    }
}

/// The differences between two first names of one person.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum Tolerance {
    /// Spellings and short forms.
    Forms,
    /// Typing errors, too.
    Slips,
}

/// Whether a vertex has more names than are read. They are those of many people.
pub(crate) fn has_too_many(row: &VertexRow) -> bool {
    row.traits > TRAITS_READ_MAX
}

/// The days of each person that the names describe, the most frequent first.
pub(crate) fn people(names: &[WeightedValue], rules: &Rules) -> Vec<u32> {
    days_of(by_person(names, Tolerance::Slips, rules), names)
}

/// The same by first names alone.
pub(crate) fn people_by_first_name(names: &[WeightedValue], rules: &Rules) -> Vec<u32> {
    days_of(by_first_name(names, Tolerance::Slips, rules), names)
}

fn days_of(people: Vec<Vec<usize>>, names: &[WeightedValue]) -> Vec<u32> {
    let days = |forms: Vec<usize>| forms.into_iter().map(|at| names[at].1).sum();
    let mut days: Vec<u32> = people.into_iter().map(days).collect();
    days.sort_unstable_by_key(|days| Reverse(*days));
    days
}

/// The indexes of the names of each person. A name that lacks a part is that of the most frequent
/// person whom it fits.
pub(crate) fn by_person(
    names: &[WeightedValue],
    tolerance: Tolerance,
    rules: &Rules,
) -> Vec<Vec<usize>> {
    let add = |people: &mut Vec<Vec<usize>>, at: usize| {
        let fits = |forms: &&mut Vec<usize>| {
            let known = forms.iter().map(|form| names[*form].0.as_str());
            let mut known = known.filter(|name| PersonName::has_last(name)).peekable();
            known.peek().is_none()
                || known.any(|one| !rules.names.have_two_last_names(one, &names[at].0))
        };
        match people.iter_mut().find(fits) {
            Some(forms) => forms.push(at),
            None => people.push(vec![at]),
        }
    };
    let mut people = Vec::new();
    for forms in by_first_name(names, tolerance, rules) {
        let mut namesakes = Vec::new();
        forms.into_iter().for_each(|at| add(&mut namesakes, at));
        people.append(&mut namesakes);
    }
    for at in in_order(names).into_iter().filter(|at| !PersonName::has_first(&names[*at].0)) {
        add(&mut people, at);
    }
    people
}

/// The indexes of the names with each first name. Two errors of one name can be far from each
/// other, so a chain of errors is one name.
fn by_first_name(names: &[WeightedValue], tolerance: Tolerance, rules: &Rules) -> Vec<Vec<usize>> {
    let name = |at: &usize| names[*at].0.as_str();
    let add_slips = |forms: &mut Vec<usize>, rest: &mut Vec<usize>| {
        while tolerance == Tolerance::Slips
            && let Some(at) = rest.iter().position(|other| {
                forms.iter().any(|form| rules.slip(name(form), name(other)).is_some())
            })
        {
            forms.push(rest.remove(at));
        }
    };
    let mut rest = in_order(names);
    rest.retain(|at| PersonName::has_first(name(at)));
    let mut groups = Vec::new();
    while !rest.is_empty() {
        let mut forms = vec![rest.remove(0)];
        add_slips(&mut forms, &mut rest);
        // Short forms make no chain: Sam does not join Samuel and Samantha.
        let is_form =
            |other: &mut usize| forms.iter().any(|at| rules.same_name(name(at), name(other)));
        let short: Vec<usize> = rest.extract_if(.., is_form).collect();
        forms.extend(short);
        add_slips(&mut forms, &mut rest);
        groups.push(forms);
    }
    groups
}

/// The indexes of the values, the most frequent first.
fn in_order(values: &[WeightedValue]) -> Vec<usize> {
    let mut indexes: Vec<usize> = (0..values.len()).collect();
    indexes.sort_by_key(|at| (Reverse(values[*at].1), &values[*at].0));
    indexes
}

/// Whether no person has more than half of the days.
pub(crate) fn is_none_dominant(people: &[u32]) -> bool {
    let all: u32 = people.iter().sum();
    people.first().is_some_and(|first| first.saturating_mul(2) <= all)
}

/// The names and the birth dates of a vertex.
pub(crate) fn names_and_dates<E>(
    graph: &Graph<'_, E>,
    vertex: KeyId,
    row: &VertexRow,
) -> Result<(Vec<WeightedValue>, Vec<WeightedValue>), E> {
    let weighted =
        |row: &TraitRow| (row.value.clone(), u32::try_from(row.days.len()).unwrap_or(u32::MAX));
    read(graph, vertex, row, weighted)
}

/// The same with their days.
pub(crate) fn given<E>(
    graph: &Graph<'_, E>,
    vertex: KeyId,
    row: &VertexRow,
) -> Result<(Vec<Given>, Vec<Given>), E> {
    let given = |row: &TraitRow| Given {
        value: row.value.clone(),
        days: row.days.keys().copied().collect(),
    };
    read(graph, vertex, row, given)
}

/// The same without any weight.
pub(crate) fn typed<E>(
    graph: &Graph<'_, E>,
    vertex: KeyId,
    row: &VertexRow,
) -> Result<Description, E> {
    let (names, dates) = read(graph, vertex, row, |row| row.value.clone())?;
    Ok(Description { names: names.into_iter().collect(), birth_dates: dates.into_iter().collect() })
}

/// The names and dates of a vertex in order, without those that a login gave for others.
fn read<E, T>(
    graph: &Graph<'_, E>,
    vertex: KeyId,
    row: &VertexRow,
    form: impl Fn(&TraitRow) -> T,
) -> Result<(Vec<T>, Vec<T>), E> {
    if row.traits == 0 || has_too_many(row) {
        return Ok((Vec::new(), Vec::new()));
    }
    let limit = usize::try_from(row.traits).unwrap_or(usize::MAX);
    let is_foreign = |value: &ValueId| matches!(&row.class, Class::Proxy { traits, .. } if traits.contains(value));
    let mut rows: Vec<(TraitKind, Arc<TraitRow>)> = Vec::new();
    for found in graph.scan(&RowPrefix::Traits(vertex), None, limit)? {
        if let (RowKey::Trait { kind, value, .. }, RowValue::Trait(row)) = found
            && !is_foreign(&value)
        {
            rows.push((kind, row));
        }
    }
    rows.sort_by(|a, b| a.1.value.cmp(&b.1.value));
    let of = |wanted| {
        rows.iter().filter(|(kind, _)| *kind == wanted).map(|(_, row)| form(row)).collect()
    };
    Ok((of(TraitKind::FirstName), of(TraitKind::BirthDate)))
}
