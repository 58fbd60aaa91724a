//! Typing errors in first names.

use super::person_name::{Parts, words};
use super::{Agreement, NameRules, last_names};

/// The shortest first name in which one typing error is recognised, and two.
const ONE_EDIT_CHARS_MIN: usize = 4;
const TWO_EDITS_CHARS_MIN: usize = 7;

/// A typing error that makes one first name of another.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Slip {
    /// Two letters are swapped, or one is doubled. Parents do not name twins like this.
    Clear,
    /// Letters are added, omitted or changed, as also between the names of twins.
    Possible,
}

impl NameRules {
    /// The typing error between the texts of two names, in either order.
    ///
    /// There is none between two known names (Mario, Maria), names that rhyme (Jayden, Kayden), a
    /// name and its feminine form, or names with different last names.
    pub(crate) fn slip(&self, a: &str, b: &str, edits_max: u32) -> Option<Slip> {
        let (a, b) = (Parts::of(a), Parts::of(b));
        let mut differing = words(a.first).zip(words(b.first)).filter(|(a, b)| a != b);
        let (one, other) = differing.next()?;
        if differing.next().is_some()
            || self.are_two_first_names(one, other)
            || last_names::compare(a.last, b.last) == Agreement::Different
        {
            return None;
        }
        let edits = strsim::osa_distance(one, other);
        let mut letters = [one, other].map(|word| word.chars().collect::<Vec<char>>());
        letters.sort_by_key(Vec::len);
        let [short, long] = letters;
        let allowed = usize::from(long.len() >= ONE_EDIT_CHARS_MIN)
            + usize::from(short.len() >= TWO_EDITS_CHARS_MIN);
        if edits > allowed.min(usize::try_from(edits_max).unwrap_or(usize::MAX)) {
            return None;
        }
        if edits == 1 && is_swapped_or_doubled(&short, &long) {
            return Some(Slip::Clear);
        }
        let rhymes = short[0] != long[0] && short != long[1..];
        let is_feminine = one.ends_with('a') != other.ends_with('a');
        (!rhymes && !is_feminine).then_some(Slip::Possible)
    }
}

/// Whether the only edit between two words swaps two letters or doubles one.
pub(super) fn is_swapped_or_doubled(short: &[char], long: &[char]) -> bool {
    if short.len() == long.len() {
        return short.iter().zip(long).filter(|(a, b)| a != b).count() == 2;
    }
    let added = short.iter().zip(long).take_while(|(a, b)| a == b).count();
    added > 0 && long[added] == long[added - 1]
}
