//! The fold of a customer who is looked up after each message, kept from one lookup to the next.
//!
//! A message changes one of many anchors. Only its rollup is read, and only its increment is added:
//!
//! ```text
//! the last lookup          sum = a + b + c + d + e
//! after a message for c    sum + (c now − c then)
//! ```
//!
//! - A running sum belongs to one profile view, all of whose parts are whole anchors.
//! - It is far below the limits of a fold, at which the order of the rollups would matter.

use acquaint_profile::{IdentifierId, Monoid, Rollup};
use acquaint_storage::Footprint;
use acquaint_storage::row::RollupRow;

use super::extent::Part;
use super::{Fold, Folded, lags};
use crate::Error;

/// The number of anchors from which on a running sum is cheaper than a fold.
const ANCHORS_MIN: usize = 3;
/// The limit of the size of all rows in a running sum.
const ROWS_BYTES_MAX: usize = 128 << 10;
/// The size of a small rollup in memory. Each of its maps has room for eleven entries.
const ROLLUP_BYTES_MIN: usize = 2_048;
/// The ratio of the further memory of a rollup and its share of the sum to the size of its row.
const MEMORY_FACTOR: usize = 6;

/// A fold, with the rollups that it is the sum of.
pub(crate) struct RunningSum {
    pub(crate) folded: Folded,
    /// Empty if the fold cannot be continued.
    anchors: Vec<AddedAnchor>,
}

/// The traits, preferences and consents of a fold, compared with those of the last lookup.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum Facts {
    Same,
    /// They have changed, or were not compared.
    Changed,
}

/// An anchor, with the state of its rollup that the sum includes.
struct AddedAnchor {
    id: IdentifierId,
    rollup: Box<Rollup>,
    row_bytes: usize,
}

impl RunningSum {
    /// A fold that cannot be continued.
    pub(crate) fn once(folded: Folded) -> Self {
        Self { folded, anchors: Vec::new() }
    }

    /// Adds the parts of a profile to an empty fold, and keeps their rollups. `None`, without any
    /// read, if they are too few or not whole.
    pub(crate) fn begin(mut sum: Fold<'_>, parts: &[Part]) -> Result<Option<Self>, Error> {
        if parts.len() < ANCHORS_MIN || !parts.iter().all(Part::is_whole) {
            return Ok(None);
        }
        let ids: Vec<_> = parts.iter().map(|part| part.anchor).collect();
        let (mut anchors, mut rows_bytes) = (Vec::new(), 0);
        let found = sum.read_whole(&ids, |sum, id, row, row_bytes| {
            rows_bytes += row_bytes;
            if rows_bytes <= rows_bytes_max(sum) {
                anchors.push(AddedAnchor { id, rollup: Box::new(row.rollup.clone()), row_bytes });
            }
            sum.add(row, row_bytes);
        })?;
        sum.check_found(found, &ids)?;
        if anchors.len() < ids.len() {
            anchors.clear();
        }
        Ok(Some(Self { folded: sum.into(), anchors }))
    }

    /// Adds the changes after `since`, the footprint of the lookup that left this sum. `fold`
    /// gives the view and the limits. `None` if the profile must be folded again.
    pub(crate) fn advance(
        mut self,
        fold: &Fold<'_>,
        since: &Footprint,
    ) -> Result<Option<(Self, Facts)>, Error> {
        let (mut rows_bytes, mut facts) = (0, Facts::Same);
        for anchor in &mut self.anchors {
            let total = fold.total_of(anchor.id);
            let key = total.key();
            if !fold.view.reuse_row(&key, since) {
                let row = fold.view.multi_get_sized::<RollupRow>(&[key])?.pop().flatten();
                let (row, row_bytes) = total.complete(fold.view, row.ok_or_else(lags)?)?;
                let Some(increment) = anchor.rollup.advance(row.rollup) else {
                    return Ok(None);
                };
                if !(increment.traits.entries.is_empty()
                    && increment.preferences.entries.is_empty()
                    && increment.consents.entries.is_empty())
                {
                    facts = Facts::Changed;
                }
                self.folded.profile.rollup.absorb(increment);
                self.folded.has_texts |= row.has_texts;
                anchor.row_bytes = row_bytes;
            }
            rows_bytes += anchor.row_bytes;
            if rows_bytes > rows_bytes_max(fold) {
                return Ok(None);
            }
        }
        Ok(Some((self, facts)))
    }

    /// The sum for the next lookup. `None` if it cannot be continued.
    pub(crate) fn for_next(self) -> Option<Box<Self>> {
        (!self.anchors.is_empty()).then(|| Box::new(self))
    }

    /// Its approximate size in memory.
    pub(crate) fn bytes(&self) -> usize {
        let bytes = |anchor: &AddedAnchor| ROLLUP_BYTES_MIN + anchor.row_bytes * MEMORY_FACTOR;
        ROLLUP_BYTES_MIN + self.anchors.iter().map(bytes).sum::<usize>()
    }
}

fn rows_bytes_max(fold: &Fold<'_>) -> usize {
    ROWS_BYTES_MAX.min(fold.bytes_max / 2)
}
