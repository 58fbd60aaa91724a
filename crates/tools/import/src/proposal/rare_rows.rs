//! The rows after the start of a table that a proposal must see, in bounded memory.
//!
//! A row is rare if a cell has a new status or a new form, such as the first negative number or the
//! first day above 12, or if it is among the first to continue an order.

use std::collections::{HashMap, HashSet};
use std::hash::{DefaultHasher, Hash, Hasher};

use csv::StringRecord;

use crate::values::secrets::has_secret;

/// The different values up to which a column can be a status.
pub(super) const VALUES_MAX: usize = 64;
const FORMS_MAX: usize = 256;
/// The cells of each form that are kept. A single one would count as odd.
const WITNESSES: u8 = 2;
/// The rows that are kept because their order has several.
const CONTINUED_MAX: usize = 1_000;
/// The start of a cell that decides its form.
const FORM_BYTES: usize = 32;

/// The values and forms of the rows so far.
pub(super) struct RareRows {
    columns: Vec<Seen>,
    order_column: Option<usize>,
    /// The orders of the kept rows.
    orders: HashSet<String>,
    continued: usize,
}

#[derive(Clone, Default)]
struct Seen {
    values: HashMap<u64, u8>,
    forms: HashMap<u64, u8>,
    has_secret: bool,
}

impl RareRows {
    pub(super) fn new(columns: usize, order_column: Option<usize>) -> Self {
        Self {
            columns: vec![Seen::default(); columns],
            order_column,
            orders: HashSet::new(),
            continued: 0,
        }
    }

    /// Whether a row is kept. The rows at the start always are.
    pub(super) fn keeps(
        &mut self,
        row: &StringRecord,
        next: Option<&StringRecord>,
        is_at_start: bool,
    ) -> bool {
        let mut is_kept = is_at_start;
        for (seen, cell) in self.columns.iter_mut().zip(row) {
            is_kept |= seen.is_new(cell.trim());
        }
        let Some(index) = self.order_column.filter(|_| self.continued < CONTINUED_MAX) else {
            return is_kept;
        };
        let order = row.get(index).unwrap_or_default();
        let is_continued =
            self.orders.contains(order) || next.and_then(|next| next.get(index)) == Some(order);
        if is_continued && !order.is_empty() {
            self.continued += 1;
            is_kept = true;
        }
        if is_kept {
            self.orders.insert(order.to_owned());
        }
        is_kept
    }
}

impl Seen {
    fn is_new(&mut self, cell: &str) -> bool {
        let is_first_secret = !self.has_secret && has_secret(cell);
        self.has_secret |= is_first_secret;
        let is_new_value = self.values.len() <= VALUES_MAX && is_witness(&mut self.values, cell);
        let is_new_form = self.forms.len() < FORMS_MAX && is_witness(&mut self.forms, form(cell));
        is_first_secret || is_new_value || is_new_form
    }
}

fn is_witness(counts: &mut HashMap<u64, u8>, key: impl Hash) -> bool {
    let mut hasher = DefaultHasher::new();
    key.hash(&mut hasher);
    let count = counts.entry(hasher.finish()).or_default();
    *count = count.saturating_add(1);
    *count <= WITNESSES
}

/// The signs of a number or a date, with the class of its first two groups of digits.
fn form(cell: &str) -> Vec<u8> {
    if cell.starts_with(char::is_alphabetic) {
        return vec![b'a'];
    }
    let start = &cell.as_bytes()[..cell.len().min(FORM_BYTES)];
    let runs =
        start.chunk_by(|one, next| one.is_ascii_alphanumeric() && next.is_ascii_alphanumeric());
    let classes = runs.enumerate().map(|(index, run)| match run {
        [sign] if !sign.is_ascii_alphanumeric() => *sign,
        _ if index > 2 || !run.iter().all(u8::is_ascii_digit) => b'a',
        b"0" => b'0',
        [_, _] if run > b"12".as_slice() => b'd',
        [_] | [_, _] => b'm',
        [_, _, _] => b'3',
        _ => b'4',
    });
    classes.collect()
}
