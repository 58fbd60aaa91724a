//! The consents of the rollups of a profile. They count by the links of their anchors, so a sum
//! keeps them apart.

use acquaint_profile::rollup::{Consents, Decisions};
use acquaint_profile::{IdentifierId, Rollup};

/// The consents of some rollups, each with its anchor.
#[derive(Default)]
pub struct AnchorConsents(pub(crate) Vec<(IdentifierId, Consents, Decisions)>);

impl AnchorConsents {
    /// Adds those of a rollup. Most rollups have none.
    pub fn add(&mut self, anchor: IdentifierId, rollup: &Rollup) {
        if !rollup.consents.entries.is_empty() {
            self.0.push((anchor, rollup.consents.clone(), rollup.decisions.clone()));
        }
    }
}
