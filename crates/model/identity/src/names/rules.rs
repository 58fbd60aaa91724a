//! The lists of names that a workspace can change.

use std::collections::BTreeSet;

use serde::{Deserialize, Serialize};

use super::{first_names, spelling};

/// The rules of names. The default has no lists: it only changes the spelling.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct NameRules {
    /// Titles and suffixes, which are no part of a name.
    pub titles: BTreeSet<String>,
    /// Words and phrases that senders write where they have no name.
    pub stand_ins: BTreeSet<String>,
    /// Birth dates that forms and programs write where they have none, as `YYYY-MM-DD`.
    pub default_birth_dates: BTreeSet<String>,
    /// Whether the short forms of `config/names` count.
    pub nickname_list: bool,
    /// Further groups of first names that are forms of one name.
    pub nicknames: Vec<BTreeSet<String>>,
}

impl NameRules {
    /// The limit of words in a title or stand-in.
    pub const PHRASE_WORDS_MAX: usize = 4;

    /// The words of a text in the spelling in which the lists of these rules contain them.
    #[must_use]
    pub fn spelled(text: &str) -> String {
        spelling::words(text).join(" ")
    }

    /// The other forms of a first name: nicknames and the names that they stand for. The result is
    /// in the spelling of [`NameRules::spelled`].
    #[must_use]
    pub fn other_forms(&self, name: &str) -> BTreeSet<String> {
        let name = spelling::words(name).concat();
        let mut forms = BTreeSet::new();
        if self.nickname_list {
            forms.extend(first_names::forms(&name).map(str::to_owned));
        }
        let groups = self.nicknames.iter().filter(|names| names.contains(&name));
        forms.extend(groups.flatten().cloned());
        forms.remove(&name);
        forms
    }

    /// Whether the birth date is one that a person has entered.
    #[must_use]
    pub fn is_birth_date(&self, date: &str) -> bool {
        !self.default_birth_dates.contains(date)
    }

    /// Whether the word is a first name of `config/names`.
    #[must_use]
    pub fn is_first_name(word: &str) -> bool {
        first_names::is_known(word)
    }

    /// Whether both words can be the first name of one person.
    #[must_use]
    pub fn are_forms(&self, a: &str, b: &str) -> bool {
        spelling::is_same(a, b)
            || self.nickname_list && first_names::are_forms(a, b)
            || self.nicknames.iter().any(|names| names.contains(a) && names.contains(b))
    }
}
