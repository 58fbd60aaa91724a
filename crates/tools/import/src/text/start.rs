//! The first bytes of a source, by which its form is recognised.
//!
//! A pipe can deliver them one by one, and can then stay silent after a single short line.

use std::io::{self, BufRead};

/// The bytes that are enough without the end of a line.
const START_BYTES: usize = 4_096;

/// Reads what the source has ready, up to a limit. It waits for more only until `is_enough`.
pub(super) fn read_start(
    source: &mut impl BufRead,
    is_enough: impl Fn(&[u8]) -> bool,
) -> io::Result<Vec<u8>> {
    let mut start = Vec::new();
    while start.len() < START_BYTES && !is_enough(&start) {
        let ready = source.fill_buf()?;
        if ready.is_empty() {
            break;
        }
        let length = ready.len().min(START_BYTES - start.len());
        start.extend_from_slice(&ready[..length]);
        source.consume(length);
    }
    Ok(start)
}

/// Whether a line that is not blank has ended.
pub(super) fn has_line(start: &[u8]) -> bool {
    let mut text = start.iter().skip_while(|byte| !byte.is_ascii_graphic());
    text.any(|byte| matches!(byte, b'\n' | b'\r'))
}
