//! Lists of names in a privacy policy.

use acquaint_profile::reading::is_internal_trait;
use acquaint_profile::{purpose_key, same_purpose};

/// The names that a purpose includes.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Names {
    /// All names.
    All,
    /// These names. One with a `*` at the end stands for all that begin with it.
    Listed(Vec<String>),
    /// The same for consent purposes, each in all its spellings.
    Purposes(Vec<String>),
    /// Those of these traits that are not internal.
    NotInternal(Box<Self>),
}

impl Names {
    /// The names of a list.
    pub fn of(list: Vec<String>) -> Self {
        if list.iter().any(|name| name == "*") { Self::All } else { Self::Listed(list) }
    }

    /// Adds the names of another list.
    pub fn add(&mut self, other: Self) {
        match (&mut *self, other) {
            (Self::Listed(names), Self::Listed(others))
            | (Self::Purposes(names), Self::Purposes(others)) => names.extend(others),
            _ => *self = Self::All,
        }
    }

    /// Whether the list has this name.
    pub fn include(&self, name: &str) -> bool {
        match self {
            Self::All => true,
            Self::NotInternal(names) => names.include(name) && !is_internal_trait(name),
            Self::Listed(names) => names.iter().any(|listed| match listed.strip_suffix('*') {
                Some(start) => name.starts_with(start),
                None => name == listed,
            }),
            Self::Purposes(names) => names.iter().any(|listed| match listed.strip_suffix('*') {
                Some(start) => purpose_key(name).starts_with(&purpose_key(start)),
                None => same_purpose(name, listed),
            }),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_star_stands_for_all_endings() {
        let names =
            |names: &[&str]| Names::of(names.iter().map(|name| (*name).to_owned()).collect());
        for (listed, name, expected) in [
            (&["Order *", "page"][..], "Order Completed", true),
            (&["Order *", "page"], "page", true),
            (&["Order *", "page"], "pages", false),
            (&["Order *", "page"], "order completed", false),
            (&["*"], "anything", true),
            (&[], "anything", false),
        ] {
            assert_eq!(names(listed).include(name), expected, "{listed:?} {name}");
        }
        let mut sum = names(&["a"]);
        sum.add(names(&["b"]));
        assert!(sum.include("a") && sum.include("b") && !sum.include("c"));
        sum.add(Names::All);
        assert_eq!(sum, Names::All);
    }
}
