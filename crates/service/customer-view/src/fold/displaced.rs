//! The values of a profile that later statements under other anchors have displaced.

use acquaint_error::Error;
use acquaint_identity::ProfileView;
use acquaint_profile::rollup::{PartReader, Parts};
use acquaint_profile::{IdentifierId, Monoid, Rollup, Timestamp};

use super::extent::extent;
use crate::ReadContext;

/// The parts of a profile that are compared.
const PARTS_MAX: usize = 1_024;

/// What decides whether a statement that repeats a value of its anchor changes a profile.
#[derive(Default)]
pub struct Displaced {
    /// The anchors that belong to the profile as a whole. Nothing is known about any other.
    anchors: Vec<IdentifierId>,
    /// The latest time of a displaced trait or group, or of a removal from a group.
    last: Option<Timestamp>,
}

impl Displaced {
    /// Whether the profile has kept its values when statements of this time or later ones were
    /// repeated under an anchor.
    pub fn is_unchanged(&self, anchor: IdentifierId, since: Timestamp) -> bool {
        self.anchors.contains(&anchor) && self.last.is_none_or(|last| last < since)
    }
}

impl ReadContext<'_> {
    /// Compares the traits and groups of the parts of a profile.
    pub fn displaced(&self, view: &ProfileView) -> Result<Displaced, Error> {
        let parts = extent(&self.workspace.namespaces, view);
        if view.truncated || parts.len() > PARTS_MAX {
            return Ok(Displaced::default());
        }
        let mut sum = self.empty_fold();
        sum.reader = PartReader::new(Parts { traits: true, groups: true, ..Parts::default() });
        let mut whole = Rollup::empty();
        let mut stated = Vec::new();
        let mut removed = None;
        for part in &parts {
            sum.add_part(part)?;
            if sum.is_full() {
                return Ok(Displaced::default());
            }
            let Rollup { traits, groups, removals, .. } =
                std::mem::replace(&mut sum.rollup, Rollup::empty());
            whole.traits.merge(&traits);
            whole.groups.merge(&groups);
            removed = removed.max(removals.entries.values().map(|entry| entry.time).max());
            stated.push((traits, groups));
        }
        whole.traits.join_spellings();
        let of_traits = whole.traits.last_displaced(stated.iter().map(|(traits, _)| traits));
        let of_groups = whole.groups.last_displaced(stated.iter().map(|(_, groups)| groups));
        let anchors = parts.iter().filter(|part| part.is_whole()).map(|part| part.anchor);
        Ok(Displaced { anchors: anchors.collect(), last: of_traits.max(of_groups).max(removed) })
    }
}
