//! The pairs that are worth a comparison: those that share a rare value, or any two values.
//!
//! In each pass a record meets a bounded number of others, so the work grows with the number of
//! records, and not with its square.

use smallvec::SmallVec;

use crate::comparison::latin;
use crate::record::term;
use crate::{Field, Record};

/// The following records of its block that a record is compared with.
const WINDOW: usize = 5;
/// The limit of a block with one common value, and of one with two.
const SINGLE_BLOCK_MAX: usize = 6;
const DOUBLE_BLOCK_MAX: usize = 24;
/// The characters of a word that its key has. Typing errors after them do not matter.
const KEY_CHARS: usize = 6;

/// The classes of keys. The fields of one class can be exchanged.
pub(crate) const CLASSES: [&[Field]; 7] = [
    &[Field::FirstName, Field::LastName],
    &[Field::BirthDate],
    &[Field::Street, Field::AddressLine],
    &[Field::PostalCode],
    &[Field::City, Field::BirthPlace, Field::Company],
    &[Field::HouseNumber],
    &[Field::Email, Field::Phone, Field::NationalId, Field::Number],
];
const NAMES: usize = 0;
const STREETS: usize = 2;
const CODES: usize = 6;

type Keys = SmallVec<u32, 4>;

/// The keys of a record in one class.
pub(crate) fn keys(record: &Record, class: &[Field]) -> Keys {
    let mut keys = Keys::new();
    for &field in class {
        for value in record.get(field).split(' ').filter(|word| !word.is_empty()).take(3) {
            let value = latin(value);
            let key = match field {
                Field::Email => value.split('@').next().unwrap_or_default(),
                _ if field.is_code() || field == Field::BirthDate => &value,
                _ => &value[..value.len().min(KEY_CHARS)],
            };
            keys.push(term(field, key) as u32);
        }
    }
    keys.sort_unstable();
    keys.dedup();
    keys
}

/// The candidate pairs, in order.
pub(crate) fn candidates(records: &[&Record]) -> Vec<[u32; 2]> {
    // Within a large block, similar records are then adjacent.
    let mut order: Vec<u32> = (0..records.len() as u32).collect();
    order.sort_by_key(|index| records[*index as usize]);
    let all: [Vec<Keys>; CLASSES.len()] = CLASSES
        .map(|class| order.iter().map(|index| keys(records[*index as usize], class)).collect());
    let mut pairs = Vec::new();
    let mut pass = |mut keyed: Vec<([u32; 2], u32)>, block_max: usize| {
        keyed.sort_unstable();
        for block in keyed.chunk_by(|a, b| a.0 == b.0).filter(|block| block.len() <= block_max) {
            for (at, (_, a)) in block.iter().enumerate() {
                for (_, b) in block[at + 1..].iter().take(WINDOW) {
                    let (a, b) = (order[*a as usize], order[*b as usize]);
                    pairs.push([a.min(b), a.max(b)]);
                }
            }
        }
    };
    for (first, of_first) in all.iter().enumerate() {
        let single = (0..)
            .zip(of_first)
            .flat_map(|(rank, keys)| keys.iter().map(move |key| ([*key, 0], rank)));
        pass(single.collect(), if first == CODES { DOUBLE_BLOCK_MAX } else { SINGLE_BLOCK_MAX });
        for (second, of_second) in all.iter().enumerate().take(CODES).skip(first) {
            let mut keyed = Vec::new();
            for (rank, (xs, ys)) in (0..).zip(of_first.iter().zip(of_second)) {
                for x in xs {
                    keyed.extend(
                        ys.iter().filter(|y| first != second || x < y).map(|y| ([*x, *y], rank)),
                    );
                }
            }
            // The most common name must be found, too.
            pass(
                keyed,
                if first == NAMES && second <= STREETS { usize::MAX } else { DOUBLE_BLOCK_MAX },
            );
        }
    }
    pairs.sort_unstable();
    pairs.dedup();
    pairs
}
