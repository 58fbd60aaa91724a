//! The changes of profiles, and the way from changed interactions to their profiles.

use std::collections::{BTreeMap, HashMap};

use acquaint_customer_view::{Attribution, ReadContext};
use acquaint_error::Error;
use acquaint_identity::{IdentifierId, ProfileView, Scope};
use acquaint_profile::{Day, StrandId};
use acquaint_storage::row::{AddedInteractions, FactSections};
use parking_lot::Mutex;

use crate::{Customer, Workers};

/// The members and strands of a profile that is kept until its evaluation.
const KEPT_PARTS_MAX: usize = 32;

/// The extent of the change of a profile. Each includes those before it.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Change {
    /// It has further routine events, which state nothing and have no words.
    Activity,
    /// It has further interactions of any kind, or other members.
    Content,
    /// Stored interactions may have changed or gone.
    Revision,
}

impl Change {
    pub(crate) fn of(added: &AddedInteractions) -> Self {
        match added.facts.contains(FactSections::ONLY_ACTIVITY) {
            true => Self::Activity,
            false if added.is_revision() => Self::Revision,
            false => Self::Content,
        }
    }

    /// Notes it for a subject, unless that has a greater one. Returns whether it did.
    pub(crate) fn raise<K: Ord>(self, changes: &mut BTreeMap<K, Self>, subject: K) -> bool {
        let is_greater = changes.get(&subject).is_none_or(|known| *known < self);
        if is_greater {
            changes.insert(subject, self);
        }
        is_greater
    }
}

/// Profile ids with their changes.
pub(crate) type Profiles = BTreeMap<IdentifierId, Change>;
/// The same for the strands and days under an anchor.
pub(crate) type Places = BTreeMap<(StrandId, Day), Change>;

/// A changed profile id.
pub struct Changed {
    /// The extent of the change.
    pub change: Change,
    /// Its profile, if the way from its interactions has found it.
    pub(crate) view: Option<ProfileView>,
}

impl Changed {
    /// The customer of this id. None if the id has ended.
    pub fn customer(
        &self,
        context: &ReadContext<'_>,
        id: IdentifierId,
    ) -> Result<Option<Customer>, Error> {
        let view = self.view.clone().map_or_else(|| context.customer(id), |view| Ok(Some(view)))?;
        Ok(view.map(Customer::new))
    }
}

/// The profiles that interactions reach through the ids of orders, tickets and the like.
pub(crate) fn through_things(
    workers: &mut Workers<'_>,
    anchors: &[(acquaint_profile::IdentifierId, Places)],
) -> Result<Profiles, Error> {
    let mut profiles = Profiles::new();
    if !workers.context().workspace.has_things() {
        return Ok(profiles);
    }
    let found = workers.map(anchors, |context, (anchor, places)| {
        let mut things = Vec::new();
        for (&(strand, day), &change) in places.iter().filter(|one| *one.1 != Change::Activity) {
            let behind = context.things_behind(*anchor, strand, day)?;
            things.extend(behind.into_iter().map(|thing| (thing, change)));
        }
        Ok(things)
    })?;
    // Many messages can be about one thing, whose customers are read once.
    let mut things = BTreeMap::new();
    for (thing, change) in found.into_iter().flatten() {
        change.raise(&mut things, thing);
    }
    let things = Vec::from_iter(things);
    let holders = workers.map(&things, |context, (thing, _)| context.holders_of(*thing))?;
    for ((_, change), holders) in things.into_iter().zip(holders) {
        for id in holders {
            change.raise(&mut profiles, id);
        }
    }
    Ok(profiles)
}

/// Finds the profiles of interactions, on several threads whose views have the same identity.
pub(crate) struct Owners<'a> {
    /// The profiles that need no lookup, unless they have a greater change.
    reported: &'a Mutex<Profiles>,
    found: Mutex<Found>,
}

#[derive(Default)]
struct Found {
    views: HashMap<IdentifierId, ProfileView>,
    /// The anchors that belong to one of them on all days.
    anchors: HashMap<IdentifierId, IdentifierId>,
}

impl<'a> Owners<'a> {
    pub(crate) fn new(reported: &'a Mutex<Profiles>) -> Self {
        Self { reported, found: Mutex::default() }
    }

    /// The profiles of some interactions under an anchor.
    pub(crate) fn of(
        &self,
        context: &ReadContext<'_>,
        anchor: acquaint_profile::IdentifierId,
        places: &Places,
    ) -> Result<Profiles, Error> {
        let known = self.found.lock().anchors.get(&IdentifierId(anchor.0)).copied();
        if let Some(whole) = known.zip(places.values().copied().max()) {
            return Ok([whole].into());
        }
        let (mut attribution, mut owners) = (Attribution::default(), Profiles::new());
        for (&(strand, day), change) in places {
            if let Some(id) = attribution.of(context, anchor, strand, day)? {
                change.raise(&mut owners, id);
            }
        }
        for (id, change) in &owners {
            self.look_up(context, *id, *change)?;
        }
        Ok(owners)
    }

    /// Reads a profile at once, because the context still has the rows that have led to it.
    fn look_up(
        &self,
        context: &ReadContext<'_>,
        id: IdentifierId,
        change: Change,
    ) -> Result<(), Error> {
        let is_reported = self.reported.lock().get(&id) >= Some(&change);
        if is_reported || self.found.lock().views.contains_key(&id) {
            return Ok(());
        }
        let Some(view) = context.customer(id)? else { return Ok(()) };
        // The memory of a step must not grow with the size of its profiles.
        if view.members.len() + view.strands.len() > KEPT_PARTS_MAX {
            return Ok(());
        }
        let mut found = self.found.lock();
        let whole = view.members.iter().filter(|member| member.scope == Scope::All);
        let anchors = whole.flat_map(|member| &member.identifiers).filter(|one| one.is_anchor);
        found.anchors.extend(anchors.map(|anchor| (anchor.id, id)));
        found.views.insert(id, view);
        Ok(())
    }

    pub(crate) fn into_views(self) -> HashMap<IdentifierId, ProfileView> {
        self.found.into_inner().views
    }
}
