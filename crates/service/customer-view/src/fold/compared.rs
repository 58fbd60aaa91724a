//! Compares the traits and groups of the anchors of a profile, for the feed of changes.

use acquaint_error::Error;
use acquaint_identity::ProfileView;
use acquaint_profile::rollup::{PartReader, Parts, Rivals, standard_trait};
use acquaint_profile::{IdentifierId, Monoid, Rollup};
use acquaint_storage::row::{AddedInteractions, FactSections};

use super::extent::extent;
use crate::ReadContext;

/// The parts of a profile that are compared.
const PARTS_MAX: usize = 1_024;

/// The comparison of the parts of a profile.
pub struct Compared {
    /// The anchor of each part, if all of it belongs to the profile. An effect on any other anchor
    /// says nothing about its part.
    anchors: Vec<Option<IdentifierId>>,
    traits: Rivals,
    groups: Rivals,
}

impl Compared {
    /// The sections that some interactions state something for, but leave as they were.
    pub fn unchanged_by(&self, added: &AddedInteractions) -> FactSections {
        let mut unchanged = FactSections::default();
        let Some(part) = self.anchors.iter().position(|one| *one == Some(added.anchor)) else {
            return unchanged;
        };
        for (section, rivals, effect) in [
            (FactSections::TRAITS, &self.traits, added.effects.traits),
            (FactSections::GROUPS, &self.groups, added.effects.groups),
        ] {
            if effect.is_some_and(|effect| rivals.are_unchanged_by(part, &effect)) {
                unchanged = unchanged.with(section);
            }
        }
        unchanged
    }
}

impl ReadContext<'_> {
    /// Compares the parts of a profile. None if it is too large.
    pub fn compared(&self, view: &ProfileView) -> Result<Option<Compared>, Error> {
        let parts = extent(&self.workspace.namespaces, view);
        if view.truncated || parts.len() > PARTS_MAX {
            return Ok(None);
        }
        let mut sum = self.empty_fold();
        sum.reader = PartReader::new(Parts { traits: true, groups: true, ..Parts::default() });
        let mut traits = Vec::new();
        let mut groups = Vec::new();
        let mut removals = Vec::new();
        for part in &parts {
            sum.add_part(part)?;
            if sum.is_full() {
                return Ok(None);
            }
            let stated = std::mem::replace(&mut sum.rollup, Rollup::empty());
            traits.push(stated.traits);
            groups.push(stated.groups);
            removals.extend(stated.removals.entries.values().map(|entry| entry.time));
        }
        let mut groups = Rivals::of(&groups, |id| id);
        if let Some(last) = removals.into_iter().max() {
            groups.note_removal(last);
        }
        Ok(Some(Compared {
            anchors: parts.iter().map(|part| part.is_whole().then_some(part.anchor)).collect(),
            traits: Rivals::of(&traits, |name| standard_trait(name).unwrap_or(name)),
            groups,
        }))
    }
}
