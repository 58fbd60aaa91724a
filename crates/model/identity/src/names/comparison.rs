//! Compares names: whether they can be, or are, those of one person.

use super::person_name::{Parts, words};
use super::spelling::{is_initial, is_same, is_unspaced};
use super::{NameRules, PersonName, first_names};

/// The result of a comparison of two names.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Agreement {
    /// The names are one. This corroborates that two people are one.
    Same,
    /// The names do not contradict each other: `J.` and James, Maria and Anna Maria, or one first
    /// name with two last names.
    Compatible,
    /// The names are those of two people.
    Different,
}

/// The limit of a first word that cannot identify a last name: von, de, la, bin.
const PARTICLE_BYTES_MAX: usize = 3;

/// The shortest last name in which a typing error is recognised. Meyer is Meier, but Lee is not
/// Lea.
const SLIP_CHARS_MIN: usize = 5;

impl NameRules {
    /// Compares two names. The order of the two does not matter.
    ///
    /// - Further first names add to the first one: Anna is Anna Maria. A person can also be called
    ///   by a later one, but Maria may be the mother of Anna Maria, so these are only compatible.
    /// - Last names change by marriage. Different ones contradict nothing, but equal first names
    ///   then corroborate nothing.
    /// - First and last name may be exchanged.
    #[must_use]
    pub fn compare(&self, a: &PersonName, b: &PersonName) -> Agreement {
        self.compare_texts(a.as_str(), b.as_str())
    }

    /// Like [`compare`](Self::compare), for the texts of two names.
    pub(crate) fn compare_texts(&self, a: &str, b: &str) -> Agreement {
        let (a, b) = (Parts::of(a), Parts::of(b));
        match self.first_names(a.first, b.first) {
            Agreement::Same if last_names(a.last, b.last) == Agreement::Different => {
                Agreement::Compatible
            }
            Agreement::Different => self.exchanged(a, b),
            agreement => agreement,
        }
    }

    /// Whether both texts are known first names of different people. Such names are no typing
    /// errors of each other.
    #[must_use]
    pub fn are_two_first_names(&self, a: &str, b: &str) -> bool {
        first_names::is_known(a) && first_names::is_known(b) && !self.are_forms(a, b)
    }

    fn first_names(&self, a: &str, b: &str) -> Agreement {
        let (Some(first_a), Some(first_b)) = (words(a).next(), words(b).next()) else {
            return Agreement::Compatible;
        };
        let is_short = is_initial(first_a) || is_initial(first_b);
        if is_short && self.can_abbreviate(first_a, first_b) {
            return Agreement::Compatible;
        }
        if !is_short && (is_same(a, b) || self.are_forms(first_a, first_b)) {
            let further = |part| words(part).skip(1);
            return self.further_names(further(a), further(b));
        }
        let has_further = a.contains(' ') || b.contains(' ');
        let is_shared = has_further
            && words(a).any(|a| words(b).any(|b| !is_initial(a) && self.are_forms(a, b)));
        let is_part = |a: &str, b: &str| is_unspaced(a) && (a.starts_with(b) || a.ends_with(b));
        if is_shared
            || are_initials_of(a, b)
            || are_initials_of(b, a)
            || is_part(a, b)
            || is_part(b, a)
        {
            return Agreement::Compatible;
        }
        Agreement::Different
    }

    /// Compares the names after an equal first one. Jean-Luc is not Jean-Pierre.
    fn further_names<'a>(
        &self,
        a: impl Iterator<Item = &'a str> + Clone,
        b: impl Iterator<Item = &'a str> + Clone,
    ) -> Agreement {
        let agrees = |a: &str| b.clone().any(|b| self.can_abbreviate(a, b) || self.are_forms(a, b));
        let is_one_sided = a.clone().next().is_none() || b.clone().next().is_none();
        if is_one_sided || a.clone().any(agrees) { Agreement::Same } else { Agreement::Different }
    }

    /// Whether one word is an initial of the other.
    fn can_abbreviate(&self, a: &str, b: &str) -> bool {
        is_initial(a) && first_names::has_initial(b, a)
            || is_initial(b) && first_names::has_initial(a, b)
    }

    /// Compares names with different first names, of which one may be in the other field.
    fn exchanged(&self, a: Parts<'_>, b: Parts<'_>) -> Agreement {
        let same = |a, b| self.first_names(a, b) == Agreement::Same;
        if same(a.first, b.last) && same(b.first, a.last) {
            return Agreement::Same;
        }
        // A last name alone in the field for the first name, or both names without a space between
        // them, as in Chinese and Japanese.
        let alone = |a: Parts<'_>, b: Parts<'_>| {
            let rest = a.first.strip_prefix(b.last).unwrap_or("-");
            a.last.is_empty() && !b.last.is_empty() && (rest.is_empty() || rest == b.first)
        };
        if alone(a, b) || alone(b, a) { Agreement::Compatible } else { Agreement::Different }
    }
}

/// Whether the only word of `a` consists of the initials of `b`: JP is Jean-Paul.
fn are_initials_of(a: &str, b: &str) -> bool {
    let initials = words(b).filter_map(|word| word.chars().next());
    words(b).count() > 1 && initials.eq(a.chars())
}

/// Whether one last name is the other with one letter added, omitted, changed or swapped.
fn is_slip(a: &str, b: &str) -> bool {
    let is_long = |text: &str| text.chars().count() >= SLIP_CHARS_MIN;
    is_long(a)
        && is_long(b)
        && a.chars().next() == b.chars().next()
        && strsim::osa_distance(a, b) == 1
}

/// Compares last names. A double name agrees with each of its parts. A name with a typing error
/// agrees with the correct one.
pub(super) fn last_names(a: &str, b: &str) -> Agreement {
    if a.is_empty() || b.is_empty() {
        return Agreement::Compatible;
    }
    let agrees = |a: &str, b: &str| {
        let is_abbreviated = is_initial(a) && b.starts_with(a) || is_initial(b) && a.starts_with(b);
        is_abbreviated || a.len() > PARTICLE_BYTES_MAX && is_same(a, b) || is_slip(a, b)
    };
    let is_shared = words(a).any(|a| words(b).any(|b| agrees(a, b)));
    if is_same(a, b) || is_shared { Agreement::Same } else { Agreement::Different }
}
