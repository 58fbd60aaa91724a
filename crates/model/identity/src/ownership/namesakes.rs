//! The person of a mailbox, phone or card, compared with the names in a message or on an asset.
//!
//! - Each vertex of a person has the description of its whole profile, so a comparison reads no
//!   other vertex than the owner.
//! - A phone or card with the name of another person is *lent*. It stays with its owner, and the
//!   messages of the other person do not go to the owner.

use std::collections::BTreeSet;

use crate::model::{
    Class, Day, Description, KeyId, Placement, RowKey, RowPrefix, Rules, Stage, ValueId, VertexRow,
};
use crate::ownership::membership::sync_member_rows;
use crate::people::traits::{Given, Tolerance, given, has_too_many};
use crate::people::users::{User, Users, foreign_to};
use crate::store::graph::Graph;
use crate::worklist::Worklist;
use crate::worklist::neighbours::{followers, neighbours};

/// The result of the names that were given with a phone or card.
#[derive(Default)]
pub(super) struct Usage {
    /// Whether several people use it, so that it has no owner.
    pub(super) is_shared: bool,
    /// Its main user, if its owner has no name.
    person: Description,
    foreign: BTreeSet<ValueId>,
}

impl Usage {
    /// The usage of a phone or card whose owners were seen with it on these days.
    pub(super) fn of<E>(
        graph: &mut Graph<'_, E>,
        (asset, row): (KeyId, &VertexRow),
        owners: &[KeyId],
        days: BTreeSet<Day>,
    ) -> Result<Self, E> {
        let rules = graph.rules;
        if row.traits == 0 || !rules.is_contact(row.rank) {
            return Ok(Self::default());
        }
        let (names, dates) = given(graph, asset, row)?;
        let mut people = Vec::new();
        for owner in owners {
            people.extend(graph.vertex(*owner)?.map(|row| row.person.clone()));
        }
        let mut usage = match people.iter().all(|person| person.names.is_empty()) {
            true => Self::by_names(&names, &dates, rules),
            false => Self::by_owners(&people, days, &names, rules),
        };
        usage.is_shared |= has_too_many(row);
        // Of several dates, each can be another person's while that of the owner is unknown.
        let is_foreign = |date: &&Given| {
            people.iter().any(|person| match person.birth_dates.is_empty() {
                true => dates.len() > 1,
                false => !person.birth_dates.contains(&date.value),
            })
        };
        usage.foreign.extend(dates.iter().filter(is_foreign).map(|date| ValueId::of(&date.value)));
        Ok(usage)
    }

    fn by_names(names: &[Given], dates: &[Given], rules: &Rules) -> Self {
        let users = Users::of(names, Tolerance::Slips, rules);
        let Some(main) = users.first() else { return Self::default() };
        Self {
            is_shared: users.are_several(rules),
            person: Description { names: main.names.clone(), ..Description::default() },
            foreign: foreign_to(main, names, dates),
        }
    }

    fn by_owners(
        owners: &[Description],
        days: BTreeSet<Day>,
        names: &[Given],
        rules: &Rules,
    ) -> Self {
        // The names of a former owner are foreign in the time of the next one.
        let is_theirs =
            |name: &Description| owners.iter().all(|one| one.contradiction(name, rules).is_none());
        let users = Users::with_known(names, (days, is_theirs), Tolerance::Slips, rules);
        let is_of_another = |main: &User| {
            !main.is_known
                && u32::try_from(main.days.len()).is_ok_and(|days| days >= rules.name_days_min)
        };
        Self {
            is_shared: users.are_several(rules) || users.first().is_some_and(is_of_another),
            person: Description::default(),
            foreign: users.known().map(|owner| foreign_to(owner, names, &[])).unwrap_or_default(),
        }
    }

    /// Adds the names of the people for whom a login has used the asset.
    pub(super) fn add_others_of(&mut self, login: &VertexRow, asset: KeyId) {
        if let Class::Proxy { traits, .. } = &login.class
            && login.lent_days.contains_key(&asset)
        {
            self.foreign.extend(traits);
        }
    }

    /// Stores it in the row of the asset. The caller writes the member rows.
    pub(super) fn store<E>(
        self,
        graph: &mut Graph<'_, E>,
        asset: KeyId,
        work: &mut Worklist,
    ) -> Result<(), E> {
        if graph.vertex(asset)?.is_some_and(|row| row.foreign != self.foreign)
            && let Some(row) = graph.vertex_mut(asset)?
        {
            row.foreign = self.foreign;
            work.add(Stage::STRANDS, asset);
            work.add(Stage::ALL_ASSETS, asset);
        }
        describe(graph, asset, &self.person, work)
    }
}

/// Removes the usage of an asset that a fact has made a part of a person.
pub(super) fn clear<E>(
    graph: &mut Graph<'_, E>,
    asset: KeyId,
    work: &mut Worklist,
) -> Result<(), E> {
    let rules = graph.rules;
    if graph
        .vertex(asset)?
        .is_some_and(|row| !rules.names_people(row.rank) && !row.foreign.is_empty())
        && let Some(row) = graph.vertex_mut(asset)?
    {
        row.foreign.clear();
        work.add(Stage::STRANDS, asset);
        sync_member_rows(graph, asset, work)?;
    }
    Ok(())
}

/// The description of the person to whom a vertex belongs through this holder.
pub(crate) fn person_of<E>(
    graph: &mut Graph<'_, E>,
    row: &VertexRow,
    holder: KeyId,
) -> Result<Description, E> {
    let mut person = graph.vertex(holder)?.map(|row| row.person.clone()).unwrap_or_default();
    if person.names.is_empty() {
        person.names.clone_from(&row.person.names);
    }
    Ok(person)
}

/// The people who have given a mailbox, phone or card, and do not own it.
pub(crate) fn sharers(row: &VertexRow) -> &BTreeSet<KeyId> {
    match &row.placement {
        Placement::Unowned { sharers } => sharers,
        _ => &row.sharers,
    }
}

/// The only sharer of a vertex whom a description fits, if it has their first name or birth date.
pub(super) fn sharer_like<E>(
    graph: &mut Graph<'_, E>,
    row: &VertexRow,
    given: &Description,
) -> Result<Option<KeyId>, E> {
    let rules = graph.rules;
    let mut found = Vec::new();
    for sharer in sharers(row).iter().filter(|_| !given.is_empty() && !row.is_isolated()) {
        let fits = |row: &VertexRow| {
            row.person.corroborates(given, rules)
                && row.person.contradiction(given, rules).is_none()
        };
        if graph.vertex(*sharer)?.is_some_and(fits) {
            found.push(*sharer);
        }
    }
    Ok(if let [only] = found[..] { Some(only) } else { None })
}

/// Gives a vertex the description of its person, and enqueues all that is compared with it.
pub(crate) fn describe<E>(
    graph: &mut Graph<'_, E>,
    vertex: KeyId,
    person: &Description,
    work: &mut Worklist,
) -> Result<(), E> {
    if graph.vertex(vertex)?.is_none_or(|row| row.person == *person) {
        return Ok(());
    }
    if let Some(row) = graph.vertex_mut(vertex)? {
        row.person = person.clone();
    }
    let mut near: BTreeSet<KeyId> = assets_of(graph, vertex)?.into_iter().collect();
    near.insert(vertex);
    near.extend(shared_by(graph, vertex)?);
    for (key, _) in graph.scan(&RowPrefix::Members(vertex), None, usize::MAX)? {
        if let RowKey::Member { vertex: held, .. } = key {
            near.insert(held);
        }
    }
    let rules = graph.rules;
    for other in near {
        let Some(row) = graph.shared_vertex(other)? else { continue };
        if row.attributed_strands > 0 {
            work.add(Stage::STRANDS, other);
        }
        let further = match other != vertex && rules.is_contact(row.rank) {
            true => assets_of(graph, other)?,
            false => Vec::new(),
        };
        for asset in further.into_iter().chain([other]).filter(|asset| *asset != vertex) {
            enqueue_if_named(graph, asset, work)?;
        }
    }
    Ok(())
}

/// Enqueues the assets that can follow a person as the sharer of a mailbox, phone or card.
pub(super) fn sharer_moved<E>(
    graph: &mut Graph<'_, E>,
    person: KeyId,
    work: &mut Worklist,
) -> Result<(), E> {
    for contact in shared_by(graph, person)? {
        for asset in assets_of(graph, contact)? {
            if enqueue_if_named(graph, asset, work)? {
                work.add(Stage::SHARED_ASSETS, asset);
            }
        }
    }
    Ok(())
}

fn enqueue_if_named<E>(
    graph: &mut Graph<'_, E>,
    asset: KeyId,
    work: &mut Worklist,
) -> Result<bool, E> {
    let rules = graph.rules;
    let named = graph.vertex(asset)?.filter(|row| row.traits > 0 && !rules.is_person(row));
    if let Some(row) = named {
        work.add(Stage::ownership(rules.namespace(row.rank).layer), asset);
    }
    Ok(named.is_some())
}

/// The assets that were seen with a vertex, or are claimed to belong to it.
fn assets_of<E>(graph: &mut Graph<'_, E>, vertex: KeyId) -> Result<Vec<KeyId>, E> {
    let mut assets = neighbours(graph, vertex, |rules, rank| !rules.names_people(rank))?;
    assets.extend(followers(graph, vertex)?);
    Ok(assets.into_iter().map(|(asset, _)| asset).collect())
}

/// The mailboxes, phones and cards that have a vertex among their sharers.
fn shared_by<E>(graph: &mut Graph<'_, E>, person: KeyId) -> Result<Vec<KeyId>, E> {
    let mut found = Vec::new();
    for (contact, _) in neighbours(graph, person, Rules::is_contact)? {
        if graph.vertex(contact)?.is_some_and(|row| sharers(row).contains(&person)) {
            found.push(contact);
        }
    }
    Ok(found)
}
