//! Cached rollups of a customer's anchors.
//!
//! Clients often look a customer up after each message. A message changes one of many anchors, so
//! only its rollup is read again:
//!
//! ```text
//! anchors of the profile   a  b  c  d  e        changed since the last lookup: c
//! the next lookup          a  b  d  e from memory  +  c from its row
//! ```

use std::sync::Arc;

use acquaint_profile::IdentifierId;
use acquaint_storage::row::RollupRow;
use acquaint_storage::{Footprint, View};

use super::Fold;
use crate::Error;

/// The number of anchors from which on rollups are cached. A cached rollup is copied into the sum,
/// and a new one is moved.
const ANCHORS_MIN: usize = 3;
/// The largest cached rollup, by the size of its row.
const ROW_BYTES_MAX: usize = 32 << 10;
/// The ratio of a rollup's size in memory to that of its row.
const MEMORY_FACTOR: usize = 4;

/// A cached rollup of an anchor.
#[derive(Clone)]
pub(crate) struct CachedRollup {
    anchor: IdentifierId,
    rollup: Arc<RollupRow>,
    row_bytes: usize,
}

impl CachedRollup {
    /// Its approximate size in memory.
    pub(crate) fn bytes(&self) -> usize {
        self.row_bytes * MEMORY_FACTOR
    }
}

/// The rollups that an earlier lookup of the same profile has read.
pub(crate) struct Earlier<'a> {
    pub(crate) footprint: &'a Footprint,
    pub(crate) rollups: &'a [CachedRollup],
}

impl Earlier<'_> {
    /// The rollup of an anchor, if its row is unchanged in this view.
    fn rollup(
        &self,
        view: &View<'_>,
        sum: &Fold<'_>,
        anchor: IdentifierId,
    ) -> Option<&CachedRollup> {
        let kept = self.rollups.iter().find(|kept| kept.anchor == anchor)?;
        view.reuse_row(&sum.rollup_key(anchor), self.footprint).then_some(kept)
    }
}

/// Adds up whole anchors. Returns the number of those with a rollup, and the rollups to cache.
pub(crate) fn add_anchors(
    sum: &mut Fold<'_>,
    view: &View<'_>,
    anchors: &[IdentifierId],
    earlier: Option<&Earlier<'_>>,
) -> Result<(usize, Vec<CachedRollup>), Error> {
    if anchors.len() < ANCHORS_MIN {
        return Ok((sum.add_whole(anchors)?, Vec::new()));
    }
    let mut found = 0;
    let mut kept = Vec::with_capacity(anchors.len());
    let mut others = Vec::new();
    for anchor in anchors {
        match earlier.and_then(|earlier| earlier.rollup(view, sum, *anchor)) {
            Some(known) => {
                view.spend(known.row_bytes)?;
                sum.add_cached(&known.rollup, known.row_bytes);
                kept.push(known.clone());
                found += 1;
            }
            None => others.push(*anchor),
        }
    }
    found += sum.read_whole(&others, |sum, anchor, rollup, row_bytes| {
        if row_bytes > ROW_BYTES_MAX {
            sum.add(rollup, row_bytes);
            return;
        }
        sum.add_cached(&rollup, row_bytes);
        kept.push(CachedRollup { anchor, rollup: Arc::new(rollup), row_bytes });
    })?;
    Ok((found, kept))
}
