//! The marks in the head of an anchor. Each stands for two rows of a message. Frozen.
//!
//! ```text
//! mark          message (16), time (6), strand (16), sequence (8)
//! seen          message, zeros ─► strand, not reused, time, row
//! of a strand   strand, time, row ─► nothing
//! ```
//!
//! - The `row` is the sequence and a half of the hash of message and strand. The hash is computed
//!   when one of the two is read.
//! - All marks are the value of one row, in a table of their own.
//! - Rows of another form, such as those of a reused message id, stay as they are.
//! - A pack has no marks once one of the two tables has spilled.

use acquaint_profile::StrandId;

use super::pack::PackedRow;
use crate::keys::kind::{SEEN, STRAND_INTERACTION};
use crate::{InteractionId, MessageHash};

/// The table of the marks. It comes first, and no key has this letter.
pub(super) const MARKS: u8 = 0;
pub(super) const MARK_BYTES: usize = 46;
/// The sizes of the two rows, as the limits of their tables count them.
pub(super) const SEEN_BYTES: usize = 32 + 44;
pub(super) const OF_STRAND_BYTES: usize = 40 + 2;

/// The version and the key id, with which both values begin.
const HEADER: [u8; 2] = [1, 0];
/// The bytes before the time of a seen row: it is not reused, and a number of eight bytes follows.
const BEFORE_TIME: [u8; 2] = [0, 0xFD];

/// A message of an anchor.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(super) struct MessageMark([u8; MARK_BYTES]);

/// The rows of a mark.
pub(super) struct MarkRows {
    seen: [u8; SEEN_BYTES],
    of_strand: [u8; OF_STRAND_BYTES],
}

/// Whether marks stand for rows of this table.
pub(super) fn stand_for(table: u8) -> bool {
    table == SEEN || table == STRAND_INTERACTION
}

impl MessageMark {
    /// The marks in the value of their row.
    pub(super) fn all(value: &[u8]) -> impl ExactSizeIterator<Item = Self> {
        value.as_chunks().0.iter().copied().map(Self)
    }

    /// The mark of a seen row, and its rows, if the first of them is that row.
    fn of(seen: PackedRow<'_>) -> Option<(Self, MarkRows)> {
        let value = seen.value;
        let parts =
            [seen.rest.get(..16)?, value.get(20..26)?, value.get(2..18)?, value.get(28..36)?];
        let mark = Self(joined(&parts));
        let rows = mark.rows();
        (rows.seen() == seen).then_some((mark, rows))
    }

    /// Whether a row with this key can be one of the two. It needs no hash.
    pub(super) fn can_be(&self, table: u8, rest: &[u8]) -> bool {
        match table {
            SEEN => rest.starts_with(self.message()),
            _ => rest.starts_with(self.strand()) && rest[16..].starts_with(&self.time_of_key()),
        }
    }

    pub(super) fn rows(&self) -> MarkRows {
        let (message, strand) = (self.message(), self.strand());
        let hash = InteractionId::of(MessageHash(joined(&[message])), &StrandId(joined(&[strand])));
        let row = InteractionId(joined(&[&self.0[38..], &hash.0[8..]]));
        let time = self.time().to_le_bytes();
        MarkRows {
            seen: joined(&[message, &[0; 16], &HEADER, strand, &BEFORE_TIME, &time, &row.0]),
            of_strand: joined(&[strand, &self.time_of_key(), &row.0, &HEADER]),
        }
    }

    fn message(&self) -> &[u8] {
        &self.0[..16]
    }

    fn strand(&self) -> &[u8] {
        &self.0[22..38]
    }

    /// The time as a value has it: doubled, with the sign in the lowest bit.
    fn time(&self) -> u64 {
        u64::from_le_bytes(joined(&[&self.0[16..22], &[0; 2]]))
    }

    fn time_of_key(&self) -> [u8; 8] {
        let signed = (self.time() >> 1) ^ (self.time() & 1).wrapping_neg();
        (signed ^ 1 << 63).to_be_bytes()
    }
}

impl MarkRows {
    pub(super) fn seen(&self) -> PackedRow<'_> {
        let (rest, value) = self.seen.split_at(32);
        PackedRow { table: SEEN, rest, value }
    }

    pub(super) fn of_strand(&self) -> PackedRow<'_> {
        let (rest, value) = self.of_strand.split_at(40);
        PackedRow { table: STRAND_INTERACTION, rest, value }
    }
}

/// Removes the pairs of rows for which a mark can stand, and returns their marks.
pub(super) fn take_marks(rows: &mut Vec<PackedRow<'_>>) -> Vec<u8> {
    let (mut marks, mut at) = (Vec::new(), rows.partition_point(|row| row.table < SEEN));
    while let Some(&seen) = rows.get(at).filter(|row| row.table == SEEN) {
        let partner = |(mark, own): (MessageMark, MarkRows)| {
            Some((mark, rows.iter().rposition(|row| *row == own.of_strand())?))
        };
        let Some((mark, partner)) = MessageMark::of(seen).and_then(partner) else {
            at += 1;
            continue;
        };
        marks.extend_from_slice(&mark.0);
        // The partner is the later one.
        rows.remove(partner);
        rows.remove(at);
    }
    marks
}

/// Parts whose lengths add up to `N`.
fn joined<const N: usize>(parts: &[&[u8]]) -> [u8; N] {
    let (mut bytes, mut end) = ([0; N], 0);
    for part in parts {
        bytes[end..end + part.len()].copy_from_slice(part);
        end += part.len();
    }
    debug_assert_eq!(end, N);
    bytes
}
