//! Notes the customers of a read for its audit record. A read without a record pays one comparison.

use acquaint_access::Trail;
use acquaint_api::ProfileKey;
use acquaint_error::Error;
use acquaint_identity::{IdentifierId, Lookup, ProfileView};
use acquaint_storage::row::ShownPart;
use acquaint_telemetry::Trace;

use crate::context::ReadContext;
use crate::fold::extent::{Part, extent};
use crate::profile_id;

impl ReadContext<'_> {
    /// The context of a read with this trail. It must end with [`Self::complete_trail`].
    pub fn with_trail(mut self, trail: Option<Trail>) -> Self {
        self.trail = trail;
        self
    }

    /// Notes the customer of a key whose response or profile comes from a cache.
    pub fn note_cached(&self, key: &ProfileKey, id: IdentifierId) -> Result<(), Error> {
        // A cache lacks the parts of a profile. They are those of this view, since it is valid.
        if self.trail.is_some() {
            return self.profile_of(key).map(drop);
        }
        Trace::current().count_profile(|| profile_id(id));
        Ok(())
    }

    /// Notes a profile whose data the response has.
    pub fn note_shown(&self, view: &ProfileView) {
        if let Some(trail) = &self.trail {
            let parts = extent(&self.workspace.namespaces, view);
            let parts = parts.iter().map(ShownPart::from).chain(self.bare_mailboxes(view));
            trail.note_shown(view, parts.collect());
        }
    }

    /// The mailboxes of a profile that have no interactions of their own.
    ///
    /// An address is the data of its owner, also if it came in another person's message. A phone is
    /// left out, because its next owner has no part in the reads about the former one.
    fn bare_mailboxes(&self, view: &ProfileView) -> Vec<ShownPart> {
        let mailboxes = view.members.iter().filter(|one| self.namespace(one.rank.0) == "email");
        let bare = mailboxes.flat_map(|one| &one.identifiers).filter(|one| !one.is_anchor);
        let anchors = bare.map(|one| acquaint_profile::IdentifierId(one.id.0));
        anchors.map(|anchor| ShownPart { anchor, strand: None, days: None }).collect()
    }

    /// The same by its profile id, which it returns.
    pub fn noted(&self, id: IdentifierId) -> IdentifierId {
        if let Some(trail) = &self.trail {
            trail.note_unresolved(id);
        }
        id
    }

    /// Notes a profile id that the response has without data, and returns it.
    pub fn named(&self, id: IdentifierId) -> IdentifierId {
        if let Some(trail) = &self.trail {
            trail.note_named(id);
        }
        id
    }

    /// Finds the parts of the profiles that were noted by their ids.
    pub fn complete_trail(&self) {
        let Some(trail) = &self.trail else { return };
        for id in trail.take_unresolved() {
            match self.apart(|| self.present_profile(id)) {
                Ok(Some(view)) => self.note_shown(&view),
                Ok(None) => {}
                // The response is ready, and does not fail for the details of its record.
                Err(_) => trail.note_incomplete(),
            }
        }
    }

    /// The profile to which an id leads, also if a merge has replaced the id.
    fn present_profile(&self, id: IdentifierId) -> Result<Option<ProfileView>, Error> {
        let Some(vertex) = self.resolve(|resolver| resolver.resolve(id))? else { return Ok(None) };
        Ok(match self.resolve(|resolver| resolver.lookup(vertex))? {
            Lookup::Profile(view) => Some(view),
            _ => None,
        })
    }
}

impl From<&Part> for ShownPart {
    fn from(part: &Part) -> Self {
        let days = part.days.as_ref().map(|days| days.iter().map(|one| (*one.start(), *one.end())));
        Self { anchor: part.anchor, strand: part.strand, days: days.map(Iterator::collect) }
    }
}
