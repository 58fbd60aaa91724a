//! The name that an email address contains.

use super::{Agreement, NameRules, PersonName, first_names, last_names, spelling};

/// The shortest first name that is recognised within a longer word.
const NAME_CHARS_MIN: usize = 4;

/// The relation of an email address to a name.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum MailboxName {
    /// The address contains the first name: `deborah.ington@` and Deborah.
    This,
    /// The address contains another first name: `peter.marlow@` and Ruth.
    Other,
    /// The address contains no name, or one that may be a last name.
    Unknown,
}

impl NameRules {
    /// Whether one address or name can be a typing error of the other, with at most so many edits.
    ///
    /// Members of a family share a last name and a provider, and differ in the first letter, in a
    /// number, or in a first name. These are other addresses. Two exchanged digits are an error.
    pub(crate) fn is_misspelled(&self, a: &str, b: &str, edits_max: u32) -> bool {
        // Most pairs differ here already, and the exact distance is costly.
        let length = |text: &str| u32::try_from(text.chars().count()).unwrap_or(u32::MAX);
        if a.chars().next() != b.chars().next() || length(a).abs_diff(length(b)) > edits_max {
            return false;
        }
        let digits = |text: &str| text.chars().filter(char::is_ascii_digit).collect::<Vec<_>>();
        let sorted = |mut digits: Vec<char>| {
            digits.sort_unstable();
            digits
        };
        let edits = u32::try_from(strsim::osa_distance(a, b)).unwrap_or(u32::MAX);
        let have_one_number =
            digits(a) == digits(b) || edits == 1 && sorted(digits(a)) == sorted(digits(b));
        let words = |text: &str| spelling::words(text.split('@').next().unwrap_or_default());
        let are_names = |(a, b): (String, String)| a != b && self.are_two_first_names(&a, &b);
        have_one_number && edits <= edits_max && !words(a).into_iter().zip(words(b)).any(are_names)
    }

    /// Whether an email address contains the first name of the text of a name.
    pub(crate) fn is_in_mailbox(&self, name: &str, address: &str) -> bool {
        let local_part = address.split('@').next().unwrap_or_default();
        self.mailbox_name(&PersonName::of_text(name), local_part) == MailboxName::This
    }

    /// Whether an email address contains another first name than the text of a name, or its last
    /// name with another initial: `peter.marlow@`, `petermarlow@` or `pmarlow@`, and Ruth Marlow.
    pub(crate) fn is_mailbox_of_another(&self, name: &str, address: &str) -> bool {
        let Some((local_part, _)) = address.split_once('@') else { return false };
        let name = PersonName::of_text(name);
        let found = self.mailbox_name(&name, local_part);
        if found != MailboxName::Unknown || name.last().chars().count() < NAME_CHARS_MIN {
            return found == MailboxName::Other;
        }
        let (letters, last) = (spelling::words(local_part).concat(), name.last().replace(' ', ""));
        let rest = letters.strip_prefix(&last).or_else(|| letters.strip_suffix(&last));
        rest.is_some_and(|rest| {
            (spelling::is_initial(rest) || first_names::is_known(rest))
                && name
                    .first()
                    .split(' ')
                    .all(|first| self.compare_texts(rest, first) == Agreement::Different)
        })
    }

    /// Compares a name with the part of an email address before the `@`.
    #[must_use]
    pub fn mailbox_name(&self, name: &PersonName, local_part: &str) -> MailboxName {
        let mailbox = spelling::words(local_part);
        let first = super::person_name::words(name.first());
        let first: Vec<&str> = first.filter(|word| !spelling::is_initial(word)).collect();
        if first.is_empty() {
            return MailboxName::Unknown;
        }
        let contains = |word: &String| {
            first.iter().any(|first| self.are_forms(word, first) || is_joined(word, first, name))
        };
        if mailbox.iter().any(contains) {
            return MailboxName::This;
        }
        // A single word can be a last name: `peter@` can be Ruth Peter.
        let has_other_words = mailbox.len() > 1 || !name.last().is_empty();
        let is_other = |word: &String| {
            word.chars().count() >= NAME_CHARS_MIN
                && first_names::is_known(word)
                && last_names::compare(word, name.last()) != Agreement::Same
        };
        if has_other_words && mailbox.iter().any(is_other) {
            return MailboxName::Other;
        }
        MailboxName::Unknown
    }
}

/// Whether the word consists of the first name and the last name, in either order. Without a known
/// last name, the word may begin with the first name if it is no longer first name itself.
fn is_joined(word: &str, first: &str, name: &PersonName) -> bool {
    if first.chars().count() < NAME_CHARS_MIN {
        return false;
    }
    let last = name.last().replace(' ', "");
    if last.is_empty() {
        return word.starts_with(first) && !first_names::is_known(word);
    }
    word.strip_prefix(first) == Some(&last) || word.strip_suffix(first) == Some(&last)
}
