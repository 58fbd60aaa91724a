//! Short runs of bytes, which are handled many at a time and without a call.

use super::BYTES;

/// Most runs are shorter. Copying so many bytes and dropping the surplus needs no call.
pub(super) const RUN_BYTES: usize = 32;

/// The number of first bytes that stand for themselves, up to sixteen. It can be too small at the
/// end, but is 0 only if there is none.
#[inline(always)]
pub(super) fn plain_bytes(bytes: &[u8]) -> usize {
    match bytes.first_chunk() {
        Some(first) => {
            let high_bits = u128::from_le_bytes(*first) & u128::from_le_bytes([BYTES; 16]);
            high_bits.trailing_zeros() as usize / 8
        }
        None => usize::from(bytes.first().is_some_and(|byte| *byte < BYTES)),
    }
}

/// Appends the start of `from`, and returns its end. `None` if it is too short.
#[inline(always)]
pub(super) fn append<'a>(from: &'a [u8], length: usize, to: &mut Vec<u8>) -> Option<&'a [u8]> {
    let ((run, rest), end) = (from.split_at_checked(length)?, to.len() + length);
    match from.first_chunk::<RUN_BYTES>() {
        Some(longer) if length <= RUN_BYTES => to.extend_from_slice(longer),
        _ => to.extend_from_slice(run),
    }
    to.truncate(end);
    Some(rest)
}
