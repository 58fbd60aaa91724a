//! Changes valid inputs into nearly valid ones.

use std::ops::Range;

use rand::rngs::ChaCha8Rng;
use rand::seq::IndexedRandom;
use rand::{RngExt, SeedableRng};

/// The size of an input.
const INPUT_BYTES_MAX: usize = 64 << 10;

/// The number of changes of one input.
const CHANGES_MAX: usize = 8;

/// Bytes at the limits of types, structure of text, and the bytes that begin a longer number in
/// stored values.
const BYTES: [u8; 13] = [0, 1, 0x7F, 0x80, 0xFF, b'"', b'\\', b'{', b'[', b',', 251, 252, 253];

/// Numbers at the limits of types, which are lengths in some places.
const NUMBERS: [u64; 10] = [
    0,
    1,
    0x7FFF,
    0xFFFF,
    0x10_0000,
    0x7FFF_FFFF,
    0xFFFF_FFFF,
    0x7FFF_FFFF_FFFF_FFFF,
    0x8000_0000_0000_0000,
    u64::MAX,
];

/// Texts in place of a number or a word.
const TEXTS: [&str; 20] = [
    "0",
    "-1",
    "-0.0",
    "1e999",
    "1e-2147483648",
    "9223372036854775808",
    "18446744073709551616",
    "123456789012345678901234567890",
    "NaN",
    "null",
    "\\u0000",
    "\\ud83d",
    "\u{0}",
    "\u{301}",
    "\u{feff}",
    "\u{202e}",
    "\u{ff10}",
    "\u{1f469}\u{200d}\u{1f4bb}",
    "%2525",
    "\r\n",
];

/// Makes inputs from a corpus.
#[derive(Debug)]
pub(crate) struct Mutator {
    pub(crate) corpus: Vec<Vec<u8>>,
}

impl Mutator {
    /// The input of a seed.
    pub(crate) fn input(&self, seed: u64) -> Vec<u8> {
        let mut rng = ChaCha8Rng::seed_from_u64(seed);
        let mut input = self.any(&mut rng).to_vec();
        for _ in 0..CHANGES_MAX {
            self.change(&mut input, &mut rng);
            input.truncate(INPUT_BYTES_MAX);
            // Few changes keep most of the structure.
            if rng.random_bool(0.5) {
                break;
            }
        }
        input
    }

    fn any(&self, rng: &mut ChaCha8Rng) -> &[u8] {
        self.corpus.choose(rng).map_or(&[], Vec::as_slice)
    }

    fn change(&self, input: &mut Vec<u8>, rng: &mut ChaCha8Rng) {
        let part = any_part(input.len(), rng);
        let at = part.start;
        match rng.random_range(0..9) {
            0 => {
                if let Some(byte) = input.get_mut(at) {
                    *byte ^= 1_u8 << rng.random_range(0..8);
                }
            }
            1 => {
                if let (Some(byte), Some(chosen)) = (input.get_mut(at), BYTES.choose(rng)) {
                    *byte = *chosen;
                }
            }
            2 => drop(input.drain(part)),
            3 => input.truncate(at),
            4 => {
                let repeated = input[part].to_vec();
                let times = INPUT_BYTES_MAX / repeated.len().max(1);
                let times = times.min(1_usize << rng.random_range(0..16));
                input.splice(at..at, repeated.repeat(times));
            }
            5 => {
                let other = self.any(rng);
                let of_other = any_part(other.len(), rng);
                input.splice(part, other[of_other].iter().copied());
            }
            6 => {
                let moved: Vec<u8> = input.drain(part).collect();
                let to = rng.random_range(0..=input.len());
                input.splice(to..to, moved);
            }
            7 => write_number(&mut input[at..], rng),
            _ => write_text(input, at, rng),
        }
    }
}

/// A part of so many bytes. Short parts are more frequent than long ones.
fn any_part(bytes: usize, rng: &mut ChaCha8Rng) -> Range<usize> {
    let start = rng.random_range(0..=bytes);
    let longest = (bytes - start).min(1_usize << rng.random_range(0..16));
    start..start + rng.random_range(0..=longest)
}

/// Writes a number of one to eight bytes over the first bytes.
fn write_number(over: &mut [u8], rng: &mut ChaCha8Rng) {
    let number = NUMBERS.choose(rng).copied().unwrap_or_default();
    let width = 1_usize << rng.random_range(0..4);
    let bytes = if rng.random() {
        number.to_le_bytes()[..width].to_vec()
    } else {
        number.to_be_bytes()[8 - width..].to_vec()
    };
    for (byte, new) in over.iter_mut().zip(bytes) {
        *byte = new;
    }
}

/// Replaces the next word or number by another text.
fn write_text(input: &mut Vec<u8>, at: usize, rng: &mut ChaCha8Rng) {
    let length = |of_word: bool, bytes: &[u8]| {
        bytes.iter().take_while(|byte| byte.is_ascii_alphanumeric() == of_word).count()
    };
    let start = at + length(false, &input[at..]);
    let end = start + length(true, &input[start..]);
    let text = TEXTS.choose(rng).copied().unwrap_or_default();
    input.splice(start..end, text.bytes());
}

#[cfg(test)]
mod tests {
    use std::collections::BTreeSet;

    use super::*;

    #[test]
    fn an_input_depends_on_its_seed_and_is_bounded() {
        let corpus = vec![b"{\"a\":[1,2]}".to_vec(), vec![0xFF; INPUT_BYTES_MAX], Vec::new()];
        let mutator = Mutator { corpus };
        let inputs: Vec<Vec<u8>> = (0..2_000).map(|seed| mutator.input(seed)).collect();
        assert!(inputs.iter().all(|input| input.len() <= INPUT_BYTES_MAX));
        assert!(inputs.iter().zip(0..).all(|(input, seed)| *input == mutator.input(seed)));
        let different: BTreeSet<&Vec<u8>> = inputs.iter().collect();
        assert!(different.len() > 1_000, "{}", different.len());
    }
}
