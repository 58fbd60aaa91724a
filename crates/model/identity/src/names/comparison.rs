//! Compares names: whether they can be, or are, those of one person.

use super::person_name::{GAPS, Parts, words};
use super::spelling::{is_initial, is_same, is_unspaced};
use super::{NameRules, PersonName, first_names, last_names};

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

impl NameRules {
    /// Compares two names. The order of the two does not matter.
    ///
    /// - Further first names add to the first one: Anna is Anna Maria. A person can also be called
    ///   by a later one, but Maria may be the mother of Anna Maria, so these are only compatible.
    /// - Last names change by marriage. Different ones contradict nothing, but equal first names
    ///   then corroborate nothing.
    /// - First and last name may be exchanged.
    /// - Gaps do not count: Xiao Ming is Xiaoming.
    #[must_use]
    pub fn compare(&self, a: &PersonName, b: &PersonName) -> Agreement {
        self.compare_texts(a.as_str(), b.as_str())
    }

    /// Like [`compare`](Self::compare), for the texts of two names.
    pub(crate) fn compare_texts(&self, a: &str, b: &str) -> Agreement {
        let (a, b) = self.divided_alike(a, b);
        if is_joined_last_first(a, b) || is_joined_last_first(b, a) {
            return Agreement::Same;
        }
        match self.first_names(a.first, b.first) {
            Agreement::Same if last_names::compare(a.last, b.last) == Agreement::Different => {
                Agreement::Compatible
            }
            Agreement::Different => self.exchanged(a, b),
            agreement => agreement,
        }
    }

    /// Whether the texts of two names both have a last name, and these are surely two. Whether
    /// that is a marriage or another person is for the caller to decide.
    ///
    /// It is false for parts of a double name, forms by gender, typing errors, names in two
    /// scripts, and a last name that the other text has among its first names.
    #[must_use]
    pub fn have_two_last_names(&self, a: &str, b: &str) -> bool {
        let (a, b) = self.divided_alike(a, b);
        let is_exchanged = |a: Parts<'_>, b: Parts<'_>| {
            words(a.first).any(|first| words(b.last).any(|last| is_same(first, last)))
        };
        last_names::are_two(a.last, b.last) && !is_exchanged(a, b) && !is_exchanged(b, a)
    }

    /// The parts of two names. A first name with a gap can have been taken for a full name, so one
    /// text is divided later if that gives it the first name of the other.
    fn divided_alike<'a>(&self, a: &'a str, b: &'a str) -> (Parts<'a>, Parts<'a>) {
        let (of_a, of_b) = (Parts::of(a), Parts::of(b));
        let like = |text: &'a str, own: Parts<'a>, other: Parts<'a>| {
            let letters = |part: &str| words(part).map(str::len).sum::<usize>();
            if letters(own.first) >= letters(other.first) {
                return own;
            }
            let is_like = |parts: &Parts<'a>| self.is_same_without_gaps(parts.first, other.first);
            Parts::later(text).find(is_like).unwrap_or(own)
        };
        (like(a, of_a, of_b), like(b, of_b, of_a))
    }

    /// Whether two first parts differ in their gaps at most. An initial makes no other name of a
    /// known one: Daniel A. is not Daniela.
    fn is_same_without_gaps(&self, a: &str, b: &str) -> bool {
        let has_initial = |spaced: &str, joined: &str| {
            spaced.rsplit_once(GAPS).is_some_and(|(name, last)| {
                is_initial(last) && self.are_two_first_names(name, joined)
            })
        };
        is_same(a, b) && !has_initial(a, b) && !has_initial(b, a)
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
        if !is_short && self.is_same_without_gaps(a, b) {
            return Agreement::Same;
        }
        if !is_short && self.are_forms(first_a, first_b) {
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
        // Maria de Lourdes and Maria de Fatima share no further name.
        let agrees = |a: &str| {
            let is_one = |b: &str| self.can_abbreviate(a, b) || self.are_forms(a, b);
            b.clone().any(|b| is_one(b) && !(a == b && last_names::is_particle(a)))
        };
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
        // A last name alone in the field for the first name.
        let alone = |a: Parts<'_>, b: Parts<'_>| a.last.is_empty() && a.first == b.last;
        if alone(a, b) || alone(b, a) { Agreement::Compatible } else { Agreement::Different }
    }
}

/// Whether `a` is the last and the first name of `b` without a gap, as in Chinese and Japanese.
fn is_joined_last_first(a: Parts<'_>, b: Parts<'_>) -> bool {
    let has_both = !b.first.is_empty() && !b.last.is_empty() && !is_initial(b.last);
    has_both && a.last.is_empty() && a.first.strip_prefix(b.last) == Some(b.first)
}

/// Whether the only word of `a` consists of the initials of `b`: JP is Jean-Paul.
fn are_initials_of(a: &str, b: &str) -> bool {
    let initials = words(b).filter_map(|word| word.chars().next());
    words(b).count() > 1 && initials.eq(a.chars())
}
