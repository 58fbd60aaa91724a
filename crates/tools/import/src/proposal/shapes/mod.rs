//! The decisions that rest on the shape of the values, and so hold in every language.
//!
//! A shape is weaker evidence than a name. It never decides on a person, a consent or money.

mod contacts;
mod customer_ids;
mod order_ids;
mod parts;
mod unread;

pub(crate) use self::customer_ids::IdColumn;
pub(super) use self::parts::SOON;
use super::sample::Column;
use crate::mapping::{WORDS, boolean, is_code};
use crate::tables::is_address;
use crate::values::cells::whole;
use crate::values::numbers::currency;

const ID_BYTES_MAX: usize = 64;
/// The whole numbers from which a rising order is no chance.
const RISING_MIN: usize = 3;

impl Column {
    /// Whether the values are single words with a digit, and no dates.
    pub(super) fn has_ids(&self) -> bool {
        let is_other_code = is_code(&self.name) && !WORDS.patterns.id.is_in(&self.name);
        self.values().next().is_some()
            && self.values().all(is_id)
            && !is_other_code
            && !self.has_dates()
    }

    /// Whether each row has an id of its own. Whole numbers are counts, unless they rise or the
    /// name says otherwise.
    pub(super) fn has_row_ids(&self) -> bool {
        let count = self.cells.len();
        if count < 2 || !self.has_ids() || 10 * self.distinct().len() < 9 * count {
            return false;
        }
        let numbers: Option<Vec<u64>> = self.values().map(|one| whole(one).parse().ok()).collect();
        WORDS.patterns.id.is_in(&self.name)
            || numbers.is_none_or(|all| all.len() >= RISING_MIN && all.is_sorted())
    }

    /// Whether the values are numbers with cents or with a currency.
    pub(super) fn has_amounts(&self) -> bool {
        let decimals = |value: &str| {
            let fraction = value.rsplit_once(['.', ',']).map_or("", |(_, fraction)| fraction);
            fraction.bytes().take_while(u8::is_ascii_digit).count()
        };
        self.kind() == ":number"
            && self
                .several(|one| decimals(one) == 2 || one.contains('$') || currency(one).is_some())
            && self.mostly(|one| decimals(one) <= 3)
    }

    /// Whether most values have several words, and are no times.
    pub(super) fn has_sentences(&self) -> bool {
        let is_sentence = |value: &&str| value.split_whitespace().nth(2).is_some();
        2 * self.values().filter(is_sentence).count() >= self.values().count().max(1)
            && self.kind().is_empty()
    }

    pub(super) fn has_addresses(&self) -> bool {
        self.mostly(is_address)
    }

    fn has_yes_and_no(&self) -> bool {
        self.kind() == ":bool"
            || self.distinct().len() > 1 && self.values().all(|value| boolean(value).is_some())
    }
}

fn is_id(value: &str) -> bool {
    let value = whole(value);
    value.len() <= ID_BYTES_MAX
        && acquaint_profile::ascii_digits(value).contains(|one: char| one.is_ascii_digit())
        && value.chars().all(|one| one.is_alphanumeric() || "-_#/".contains(one))
        && !value.starts_with('-')
}
