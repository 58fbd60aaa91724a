//! Searches that employees make for one customer, each from what they remember.

use std::collections::HashMap;

use acquaint_identity::NameRules;
use acquaint_profile::ProfileId;

use super::population::{Customer, Dice};

/// The kinds of questions.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum Kind {
    /// The name, as it is written.
    Name,
    /// The name with a typing error in the last name.
    Typo,
    /// A nickname and the last name.
    Nickname,
    /// A name in another script, typed in Latin letters, and the city.
    Script,
    /// The first name and the last four digits of the phone number.
    LastDigits,
    /// Seven digits from the middle of the phone number.
    MiddleDigits,
    /// The street with a typing error, the house number, and the city.
    Address,
    /// Words from a chat, and the first name.
    Chat,
    /// The beginning of the email address.
    Email,
}

impl Kind {
    pub(crate) const ALL: [Self; 9] = [
        Self::Name,
        Self::Typo,
        Self::Nickname,
        Self::Script,
        Self::LastDigits,
        Self::MiddleDigits,
        Self::Address,
        Self::Chat,
        Self::Email,
    ];
}

/// A search, with the customer that it is for.
#[derive(Debug)]
pub(crate) struct Question {
    pub(crate) kind: Kind,
    pub(crate) query: String,
    pub(crate) answer: ProfileId,
}

/// Up to `each` questions of each kind. Only customers whom the remembered facts identify are asked
/// for: in a large population, some kinds identify no customer.
pub(crate) fn questions(customers: &[Customer], each: usize, seed: u64) -> Vec<Question> {
    let mut dice = Dice(seed);
    let mut questions = Vec::new();
    for kind in Kind::ALL {
        let mut known: HashMap<String, usize> = HashMap::new();
        for customer in customers {
            *known.entry(remembered(kind, customer)).or_default() += 1;
        }
        let mut found = 0;
        // A bound for small populations, in which a kind can be rare.
        for _ in 0..each * 1_000 {
            let customer = &customers[dice.below(customers.len())];
            if found == each {
                break;
            }
            if known[&remembered(kind, customer)] == 1
                && let Some(query) = query(kind, customer, &mut dice)
            {
                questions.push(Question { kind, query, answer: customer.id });
                found += 1;
            }
        }
    }
    questions
}

/// The facts that a question of this kind uses, without errors.
fn remembered(kind: Kind, customer: &Customer) -> String {
    let Customer { first, last, phone, street, city, .. } = customer;
    match kind {
        Kind::Name | Kind::Typo | Kind::Nickname => format!("{first} {last}"),
        Kind::Script => format!("{first} {last} {city}"),
        Kind::LastDigits => format!("{first} {}", &phone[phone.len() - 4..]),
        Kind::MiddleDigits => phone[4..11].to_owned(),
        Kind::Address => format!("{street} {city}"),
        Kind::Chat => {
            format!("{first} {} {} {}", customer.colour, customer.product, customer.problem.1)
        }
        Kind::Email => customer.email.clone(),
    }
}

fn query(kind: Kind, customer: &Customer, dice: &mut Dice) -> Option<String> {
    let Customer { first, last, phone, street, city, email, in_script, .. } = customer;
    Some(match kind {
        Kind::Script => {
            in_script.as_ref()?;
            format!("{first} {last} {city}")
        }
        Kind::Name if in_script.is_none() => format!("{first} {last}"),
        Kind::Typo if in_script.is_none() => format!("{first} {}", misspelt(last, dice)),
        Kind::Nickname if in_script.is_none() => {
            let forms: Vec<String> = NameRules::standard().other_forms(first).into_iter().collect();
            let form = forms.get(dice.below(forms.len().max(1)))?;
            format!("{form} {last}")
        }
        Kind::Name | Kind::Typo | Kind::Nickname => return None,
        Kind::LastDigits => format!("{first} {}", &phone[phone.len() - 4..]),
        Kind::MiddleDigits => phone[4..11].to_owned(),
        Kind::Address => {
            let (name, number) = street.rsplit_once(' ')?;
            format!("{} {number} {city}", misspelt(name, dice))
        }
        Kind::Chat => {
            let Customer { colour, product, problem, .. } = customer;
            format!("{} {colour} {product} {first}", problem.1)
        }
        Kind::Email => email.split_once('@')?.0.to_owned(),
    })
}

/// The text with one typing error: a letter is missing, doubled, or swapped with the next one.
fn misspelt(text: &str, dice: &mut Dice) -> String {
    let mut letters: Vec<char> = text.chars().collect();
    let place = 1 + dice.below(letters.len() - 2);
    match dice.below(3) {
        0 => drop(letters.remove(place)),
        1 => letters.insert(place, letters[place]),
        _ => letters.swap(place, place + 1),
    }
    letters.into_iter().collect()
}
