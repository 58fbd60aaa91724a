//! The latest stored rows of a customer within the budget of a read, not decoded.
//!
//! Ascending ranges are several times quicker than the merge of a timeline, but cannot stop at the
//! latest rows. The merge therefore reads only what exceeds a window, and strands.

use std::cmp::Reverse;
use std::ops::{ControlFlow, Range};

use acquaint_customer_view::timeline::{Merge, ranges};
use acquaint_customer_view::{
    Part, ReadContext, TimelineOptions, TimelinePosition, astray, interactions_at_once, position_of,
};
use acquaint_error::Error;
use acquaint_profile::Interaction;
use acquaint_storage::row::InteractionRow;
use acquaint_storage::{Key, Order, codec};

/// The rows of a window. A page token has 16 bits for the number of a hit.
const ROWS_MAX: usize = 50_000;
/// Its size in quarters of the budget. The last quarter is for the response.
const PARTS_OF_BUDGET: usize = 3;
/// The size that a row has for its key.
const KEY_BYTES: usize = 56;
/// The name in `truncated` if a window was full.
pub(super) const BUDGET: &str = "budget";

/// Rows, latest first, numbered from 0.
pub(super) struct Window {
    bytes: Vec<u8>,
    rows: Vec<(TimelinePosition, Range<usize>)>,
    bytes_max: usize,
    /// Whether there are older rows.
    pub(super) truncated: bool,
}

impl Window {
    /// Reads the rows of the period of `options`, below its page.
    pub(super) fn read(
        context: &ReadContext<'_>,
        parts: &[Part],
        options: &TimelineOptions,
    ) -> Result<Self, Error> {
        let bytes_max = context.part_bytes_max.saturating_mul(PARTS_OF_BUDGET);
        let mut window = Self { bytes: Vec::new(), rows: Vec::new(), bytes_max, truncated: false };
        if !parts.iter().all(Part::is_contiguous) || !window.read_whole(context, parts, options)? {
            window.read_latest(context, parts, options)?;
        }
        refund(context);
        Ok(window)
    }

    /// Returns whether all rows have fit.
    fn read_whole(
        &mut self,
        context: &ReadContext<'_>,
        parts: &[Part],
        options: &TimelineOptions,
    ) -> Result<bool, Error> {
        for range in parts.iter().flat_map(|part| ranges(context, part, options)) {
            refund(context);
            let mut outcome = Ok(());
            context.view.for_each(&range, Order::Ascending, |key, row| {
                let position =
                    Key::decode(key).map_err(Error::from).and_then(|key| position_of(&key));
                outcome = position.map(|position| self.push(position, row));
                match outcome.is_err() || self.is_full() {
                    true => ControlFlow::Break(()),
                    false => ControlFlow::Continue(()),
                }
            })?;
            outcome?;
            if self.is_full() {
                return Ok(false);
            }
        }
        self.rows.sort_by_key(|(position, _)| Reverse(*position));
        Ok(true)
    }

    fn read_latest(
        &mut self,
        context: &ReadContext<'_>,
        parts: &[Part],
        options: &TimelineOptions,
    ) -> Result<(), Error> {
        self.bytes.clear();
        self.rows.clear();
        refund(context);
        let mut merge = Merge::new(context, parts, options, Order::Descending)?;
        while !merge.is_empty() {
            refund(context);
            let taken = merge.take(interactions_at_once(context.part_bytes_max))?;
            let (positions, keys): (Vec<_>, Vec<_>) = taken.into_iter().unzip();
            for (position, row) in positions.into_iter().zip(context.view.multi_get_encoded(&keys)?)
            {
                if self.is_full() {
                    self.truncated = true;
                    return Ok(());
                }
                self.push(position, &row.ok_or_else(astray)?);
            }
        }
        Ok(())
    }

    fn push(&mut self, position: TimelinePosition, row: &[u8]) {
        self.rows.push((position, self.bytes.len()..self.bytes.len() + row.len()));
        self.bytes.extend_from_slice(row);
    }

    fn is_full(&self) -> bool {
        self.len() >= ROWS_MAX || self.bytes.len() + self.len() * KEY_BYTES >= self.bytes_max
    }

    pub(super) fn len(&self) -> usize {
        self.rows.len()
    }

    /// Leaves a row and all older ones to the next window.
    pub(super) fn end_before(&mut self, row: usize) {
        self.rows.truncate(row);
        self.truncated = true;
    }

    pub(super) fn position(&self, row: usize) -> TimelinePosition {
        let (position, _) = self.rows[row];
        position
    }

    pub(super) fn interaction(&self, row: usize) -> Result<Interaction, Error> {
        let (_, place) = &self.rows[row];
        Ok(codec::decode::<InteractionRow>(&self.bytes[place.clone()])?.interaction)
    }
}

/// A window has its own limit, so that its end does not depend on what was read before it.
fn refund(context: &ReadContext<'_>) {
    context.view.refund(context.view.spent());
}
