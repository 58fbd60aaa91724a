//! The names and identifiers that tell the message of one person from those of another.
//!
//! Signs follow from the truth and the messages alone, so every resolver is held to the same ones.
//! A message has a sign against a customer if it has one of these:
//!
//! - A first name, last name or birth date that she never gave, if she gave another.
//! - A login, address, number or card that she never used. At least two of the messages with it,
//!   and more than half, must be from this person, which excludes a typing error and a placeholder.
//!
//! A sign also holds for the person's other messages from that device or browser: for all of them
//! if the customer never used it, and otherwise for those of the same day.

use std::collections::{BTreeMap, BTreeSet};

use super::message::{Key, Message};

/// The messages of a person with an identifier, from which it can be a sign.
const USES_MIN: u64 = 2;

/// The names and identifiers of all persons.
#[derive(Default)]
pub(super) struct Signs<'m> {
    persons: BTreeMap<u32, Person<'m>>,
    /// The messages with each key.
    uses: BTreeMap<u32, u64>,
}

#[derive(Default)]
struct Person<'m> {
    messages: Vec<&'m Message>,
    /// The values of each standard trait.
    names: BTreeMap<&'static str, BTreeSet<&'m str>>,
    /// The person's messages with each key.
    uses: BTreeMap<u32, u64>,
}

impl<'m> Signs<'m> {
    pub(super) fn of(messages: &'m [Message]) -> Self {
        let mut signs = Self::default();
        for message in messages {
            let Some(person) = message.person else { continue };
            let person = signs.persons.entry(person).or_default();
            person.messages.push(message);
            for (field, value) in &message.names {
                person.names.entry(field).or_default().insert(value);
            }
            for key in &message.keys {
                *person.uses.entry(key.number).or_default() += 1;
                *signs.uses.entry(key.number).or_default() += 1;
            }
        }
        signs
    }

    /// The number of persons.
    pub(super) fn persons(&self) -> u64 {
        self.persons.len() as u64
    }

    /// Whether a sign tells any of these messages of a person from those of the customer.
    pub(super) fn tell_apart(&self, messages: &[&Message], person: u32, customer: u32) -> bool {
        let person = &self.persons[&person];
        let customer = &self.persons[&customer];
        let has_sign = |message: &Message| self.has_sign(message, person, customer);
        if messages.iter().copied().any(has_sign) {
            return true;
        }
        let visits = |message: &Message| -> Vec<_> {
            let devices = message.keys.iter().filter(|key| !key.describes_person());
            let day = |key: &Key| customer.has_used(key).then(|| message.time.day());
            devices.map(|key| (key.number, day(key))).collect()
        };
        let asked: BTreeSet<_> = messages.iter().copied().flat_map(visits).collect();
        let telling = person.messages.iter().copied().filter(|message| has_sign(message));
        telling.flat_map(visits).any(|visit| asked.contains(&visit))
    }

    fn has_sign(&self, message: &Message, person: &Person<'_>, customer: &Person<'_>) -> bool {
        let has_other_name = message.names.iter().any(|(field, value)| {
            customer.names.get(field).is_some_and(|given| !given.contains(value.as_str()))
        });
        let is_personal = |key: &Key| {
            let uses = person.uses[&key.number];
            key.describes_person() && uses >= USES_MIN && 2 * uses > self.uses[&key.number]
        };
        has_other_name || message.keys.iter().any(|key| is_personal(key) && !customer.has_used(key))
    }
}

impl Person<'_> {
    fn has_used(&self, key: &Key) -> bool {
        self.uses.contains_key(&key.number)
    }
}
