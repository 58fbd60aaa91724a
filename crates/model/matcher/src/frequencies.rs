//! The term frequencies: an equal rare name says more than an equal common one.

use std::collections::HashMap;
use std::collections::hash_map::Entry;

use crate::field::FIELDS;
use crate::model::ASSUMED_PEOPLE;
use crate::record::term;
use crate::{Field, Record};

/// The further records with a value that can all be duplicates of one person.
const OWN_RECORDS: f64 = 6.0;

/// The number of records with each value.
#[derive(Debug, Default)]
pub(crate) struct Frequencies {
    counts: HashMap<u64, u32>,
    totals: [u32; FIELDS],
}

impl Frequencies {
    /// Adds a record (`1`) or removes it (`-1`).
    pub(crate) fn count(&mut self, record: &Record, by: i32) {
        for field in record.fields() {
            self.totals[field as usize] = self.total(field).saturating_add_signed(by);
            for value in record.values(field) {
                match self.counts.entry(term(field, value)) {
                    Entry::Occupied(last) if by < 0 && *last.get() == 1 => _ = last.remove(),
                    entry => {
                        let count = entry.or_default();
                        *count = count.saturating_add_signed(by);
                    }
                }
            }
        }
    }

    /// The number of records with this field.
    pub(crate) fn total(&self, field: Field) -> u32 {
        self.totals[field as usize]
    }

    /// The probability that a stranger has this value. With little data it is near `usual`.
    /// `counted` is the number of the compared records that are among the counted ones.
    pub(crate) fn share(&self, field: Field, value: &str, usual: f64, counted: u32) -> f64 {
        let count = self.counts.get(&term(field, value)).copied().unwrap_or(0);
        let others = f64::from(count.saturating_sub(counted));
        let total = f64::from(self.total(field).max(1));
        ((others + 1.0) / (total + 1.0 / usual))
            .max((others - OWN_RECORDS) / (total + ASSUMED_PEOPLE))
            .min(1.0)
    }
}
