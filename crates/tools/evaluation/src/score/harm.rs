//! The harm of a partition: customers whose profile shows the content of another person.
//!
//! - A customer's profile is the one with most of her content, then with most of her messages.
//! - Harm and own content are reported together, because keeping all messages apart harms nobody.
//! - Messages of every class count. A class says whether a resolver could know the person, and a
//!   customer who sees a stranger's order does not care.

use std::cmp::Reverse;
use std::collections::{BTreeMap, BTreeSet};

use serde::Serialize;

use super::message::{Content, Message};
use super::signs::Signs;

/// The customers who see the content of others, and the share of their own that they see.
#[derive(Debug, Default, Serialize)]
#[serde(rename_all = "camelCase")]
pub struct HarmReport {
    /// The persons of the truth with a message in the export.
    pub customers: u64,
    /// Customers whose profile has content of another person.
    pub harmed: u64,
    /// Their share of all customers.
    pub harmed_share: f64,
    /// Harmed customers by the kind of this content. A customer can count for several.
    pub harmed_by: BTreeMap<Content, u64>,
    /// Harmed customers with such content that a name or an identifier tells from their own.
    pub preventable: u64,
    /// Their share of all customers.
    pub preventable_share: f64,
    /// Messages of customers with content.
    pub content: u64,
    /// Of those, the ones in the profile of their customer.
    pub own_content: u64,
    /// Their share of all content; 1 without any.
    pub own_content_share: f64,
}

/// The messages of one person in one profile.
#[derive(Default)]
struct Part<'m> {
    content: Vec<&'m Message>,
    messages: u64,
    /// The position of the first message. It breaks a tie in the same way for every resolver.
    first: usize,
}

/// The parts of all profiles.
#[derive(Default)]
struct Profiles<'m> {
    /// The parts by profile and person.
    parts: BTreeMap<u32, BTreeMap<u32, Part<'m>>>,
    /// The persons who have a kind of content in a profile.
    authors: BTreeMap<(u32, Content), BTreeSet<u32>>,
}

impl HarmReport {
    /// The harm if each message is in the profile at its position.
    pub(super) fn of(messages: &[Message], profiles: &[Option<u32>], signs: &Signs<'_>) -> Self {
        assert_eq!(messages.len(), profiles.len(), "each message has a place");
        let profiles = Profiles::of(messages, profiles);
        let has_content = |one: &&Message| one.person.is_some() && !one.content.is_empty();
        let mut report = Self {
            customers: signs.persons(),
            content: messages.iter().filter(has_content).count() as u64,
            harmed_by: BTreeMap::from(Content::ALL.map(|content| (content, 0))),
            ..Self::default()
        };
        for (customer, profile) in profiles.of_customers() {
            let parts = &profiles.parts[&profile];
            report.own_content += parts[&customer].content.len() as u64;
            let foreign = profiles.foreign_content(profile, customer);
            if foreign.is_empty() {
                continue;
            }
            report.harmed += 1;
            for content in foreign {
                *report.harmed_by.entry(content).or_default() += 1;
            }
            let mut others = parts.iter().filter(|(person, _)| **person != customer);
            let is_preventable =
                others.any(|(person, part)| signs.tell_apart(&part.content, *person, customer));
            report.preventable += u64::from(is_preventable);
        }
        report.with_shares()
    }

    fn with_shares(self) -> Self {
        let share = |part: u64, all: u64| (all > 0).then(|| part as f64 / all as f64);
        Self {
            harmed_share: share(self.harmed, self.customers).unwrap_or(0.0),
            preventable_share: share(self.preventable, self.customers).unwrap_or(0.0),
            own_content_share: share(self.own_content, self.content).unwrap_or(1.0),
            ..self
        }
    }
}

impl<'m> Profiles<'m> {
    fn of(messages: &'m [Message], profiles: &[Option<u32>]) -> Self {
        let mut all = Self::default();
        for (position, (message, profile)) in messages.iter().zip(profiles).enumerate() {
            let (Some(person), Some(profile)) = (message.person, *profile) else { continue };
            let part = all.parts.entry(profile).or_default().entry(person);
            let part = part.or_insert_with(|| Part { first: position, ..Part::default() });
            part.messages += 1;
            if !message.content.is_empty() {
                part.content.push(message);
            }
            for content in &message.content {
                all.authors.entry((profile, *content)).or_default().insert(person);
            }
        }
        all
    }

    /// The profile of each customer who has one.
    fn of_customers(&self) -> BTreeMap<u32, u32> {
        let mut best = BTreeMap::new();
        for (profile, parts) in &self.parts {
            for (person, part) in parts {
                let ranked = (part.content.len(), part.messages, Reverse(part.first), *profile);
                let known = best.entry(*person).or_insert(ranked);
                *known = ranked.max(*known);
            }
        }
        best.into_iter().map(|(person, (.., profile))| (person, profile)).collect()
    }

    /// The kinds of content that other persons have in the profile of a customer.
    fn foreign_content(&self, profile: u32, customer: u32) -> Vec<Content> {
        let is_foreign = |content: &Content| {
            let authors = self.authors.get(&(profile, *content));
            authors.into_iter().flatten().any(|person| *person != customer)
        };
        Content::ALL.into_iter().filter(is_foreign).collect()
    }
}
