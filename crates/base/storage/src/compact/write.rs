//! Finds the repetitions in a value, greedily by a hash of four bytes.

use std::ops::Range;
use std::sync::LazyLock;

use super::dictionary::{DICTIONARY, DICTIONARY_BYTES};
use super::runs::{RUN_BYTES, append, plain_bytes};
use super::{BYTES, COMPACT, COPY_MIN, FAR, LONG, MANY_BYTES, NEAR, NEAR_PAGES, WORD, ZEROS};

const HASH_BITS: u32 = 11;
const ZEROS_MAX: usize = COPY_MIN + (WORD - ZEROS) as usize - 1;
const WORD_MAX: usize = COPY_MIN + (NEAR - WORD) as usize - 1;
const NEAR_MAX: usize = COPY_MIN + (LONG - NEAR) as usize / NEAR_PAGES - 1;
const RUN_MAX: usize = 256;
const COPY_MAX: usize = COPY_MIN + u8::MAX as usize;
/// A shorter value has too little to gain.
const SEARCHED_BYTES_MIN: usize = 32;
/// After each so many places without a repetition, the search takes longer steps.
const MISSES_OF_A_STEP: usize = 128;
/// The zeros after the value, so that a whole run can be read at each of its places.
const SLACK_BYTES: usize = RUN_BYTES;

/// The latest place of each hash in the window, modulo 2¹⁶.
type Places = [u16; 1 << HASH_BITS];

static PLACES_OF_WORDS: LazyLock<Places> = LazyLock::new(|| {
    let mut places = [0; 1 << HASH_BITS];
    // The first place of a hash stays: it is the start of the longest run of zeros.
    for place in (0..DICTIONARY_BYTES - COPY_MIN).step_by(2).rev() {
        places[hash(four(&DICTIONARY, place))] = place as u16;
    }
    places
});

/// Writes compact forms, and keeps its buffers between them.
#[derive(Default)]
pub(crate) struct Compactor {
    /// The dictionary, the key and the value.
    window: Vec<u8>,
    codes: Vec<u8>,
}

impl Compactor {
    /// The value of the record of a loose row or a log entry.
    pub(crate) fn record<'a>(&'a mut self, key: &[u8], value: &'a [u8]) -> &'a [u8] {
        // A value that begins like a compact one would be taken for one.
        let is_plain_valid = value.first() != Some(&COMPACT);
        if is_plain_valid && value.len() < SEARCHED_BYTES_MIN {
            return value;
        }
        let compact = self.compact(COMPACT, key, value);
        if is_plain_valid && compact.len() >= value.len() { value } else { compact }
    }

    /// The byte `first`, and the compact form of a value after it.
    pub(crate) fn compact(&mut self, first: u8, key: &[u8], value: &[u8]) -> &[u8] {
        let Self { window, codes } = self;
        if window.is_empty() {
            window.extend_from_slice(&DICTIONARY);
        }
        window.truncate(DICTIONARY_BYTES);
        window.reserve(key.len() + value.len() + SLACK_BYTES);
        for part in [key, value, &[0; SLACK_BYTES]] {
            window.extend_from_slice(part);
        }
        codes.clear();
        codes.reserve(value.len());
        codes.push(first);
        write_codes(window, DICTIONARY_BYTES + key.len(), codes);
        codes
    }
}

/// Writes the codes of a window from `start` on.
fn write_codes(window: &[u8], start: usize, codes: &mut Vec<u8>) {
    let (mut places, end) = (*PLACES_OF_WORDS, window.len() - SLACK_BYTES);
    for place in DICTIONARY_BYTES..start {
        places[hash(four(window, place))] = place as u16;
    }
    // The bytes from `unwritten` to `at` repeat nothing.
    let (mut unwritten, mut at) = (start, start);
    while at + COPY_MIN <= end {
        let bytes = four(window, at);
        let known = std::mem::replace(&mut places[hash(bytes)], at as u16);
        let mut from = at - usize::from((at as u16).wrapping_sub(known));
        if four(window, from) != bytes || from == at {
            at += 1 + (at - unwritten) / MISSES_OF_A_STEP;
            continue;
        }
        let is_word = from < DICTIONARY_BYTES;
        // In a large value, a place modulo 2¹⁶ can name any byte.
        if is_word && (from % 2 == 1 || from + COPY_MIN > DICTIONARY_BYTES) {
            at += 1;
            continue;
        }
        // The copy has to reach beyond the places that are known, or one of them would lie ahead.
        let earliest = unwritten.max(at - (COPY_MAX - COPY_MIN));
        while from > DICTIONARY_BYTES && at > earliest && window[from - 1] == window[at - 1] {
            (from, at) = (from - 1, at - 1);
        }
        let length_max = if is_word { WORD_MAX.min(DICTIONARY_BYTES - from) } else { COPY_MAX };
        let length = common(window, from, at, length_max.min(end - at));
        write_bytes(window, unwritten..at, codes);
        if length <= ZEROS_MAX
            && bytes == 0
            && window[at..at + length].iter().all(|byte| *byte == 0)
        {
            codes.push(ZEROS + (length - COPY_MIN) as u8);
        } else if is_word {
            codes.extend_from_slice(&[WORD + (length - COPY_MIN) as u8, (from / 2) as u8]);
        } else {
            write_copy(at - from, length, codes);
        }
        at += length;
        unwritten = at;
        // The bytes after a repetition often follow its next occurrence too.
        places[hash(four(window, at - 2))] = (at - 2) as u16;
    }
    write_bytes(window, unwritten..end, codes);
}

/// Writes the bytes of a window that repeat nothing.
#[inline(always)]
fn write_bytes(window: &[u8], Range { mut start, end }: Range<usize>, codes: &mut Vec<u8>) {
    while start < end {
        let plain = plain_bytes(&window[start..]).min(end - start);
        // Once a run has begun, further bytes in it are free.
        let run = if plain > 0 { plain } else { RUN_MAX.min(end - start) };
        if plain == 0 && run <= usize::from(MANY_BYTES - BYTES) {
            codes.push(BYTES + (run - 1) as u8);
        } else if plain == 0 {
            codes.extend_from_slice(&[MANY_BYTES, (run - 1) as u8]);
        }
        append(&window[start..], run, codes);
        start += run;
    }
}

#[inline(always)]
fn write_copy(distance: usize, length: usize, codes: &mut Vec<u8>) {
    let ([low, high], extra) = (((distance - 1) as u16).to_le_bytes(), length - COPY_MIN);
    if length <= NEAR_MAX && usize::from(high) < NEAR_PAGES {
        codes.extend_from_slice(&[NEAR + (extra * NEAR_PAGES) as u8 + high, low]);
    } else if high < FAR - LONG {
        codes.extend_from_slice(&[LONG + high, extra as u8, low]);
    } else {
        codes.extend_from_slice(&[FAR, extra as u8, low, high]);
    }
}

/// The number of equal bytes at two places, up to a limit.
#[inline(always)]
fn common(window: &[u8], from: usize, at: usize, length_max: usize) -> usize {
    let eight = |place: usize| u64::from_le_bytes(chunk(window, place));
    let mut length = 0;
    while length < length_max {
        let difference = eight(from + length) ^ eight(at + length);
        length += difference.trailing_zeros() as usize / 8;
        if difference != 0 {
            break;
        }
    }
    length.min(length_max)
}

#[inline(always)]
fn four(window: &[u8], place: usize) -> u32 {
    u32::from_le_bytes(chunk(window, place))
}

#[inline(always)]
fn chunk<const N: usize>(window: &[u8], place: usize) -> [u8; N] {
    *window[place..].first_chunk().expect("the window ends with zeros")
}

#[inline(always)]
fn hash(bytes: u32) -> usize {
    (bytes.wrapping_mul(0x9E37_79B1) >> (32 - HASH_BITS)) as usize
}
