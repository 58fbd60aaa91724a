//! The coverage of a condition: the customers who have its fields, and the values that it cannot
//! compare. A preview shows it, so that nobody takes a misspelled name for an empty segment.

use std::collections::BTreeMap;

use acquaint_profile::Value;

use super::comparison::is_blank;
use crate::condition::{Comparison, Events, Leaf, Name, Path, Paths, Source, Take};
use crate::invalid::nearest;
use crate::work::ITEM_WORK;
use crate::{ComputedTrait, Condition, Moment};

/// The coverage of one field.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct FieldCoverage {
    /// The place of its leaf in the definition.
    pub pointer: String,
    /// The kind, such as `trait`.
    pub kind: &'static str,
    /// The name in the condition.
    pub name: String,
    /// The customers who have it.
    pub customers: u64,
    /// The values that could not be compared.
    pub not_compared: u64,
    /// The most similar name that customers have, if none has this one.
    pub nearest: Option<String>,
}

/// The coverage among the customers so far.
pub struct Coverage<'c> {
    fields: Vec<(Field<'c>, FieldCoverage)>,
    /// The names that customers have, by the kinds of the fields that were missing.
    known: BTreeMap<&'static str, Paths>,
}

/// A name in a condition that senders choose.
#[derive(Clone, Copy)]
enum Field<'c> {
    Trait(&'c Leaf, &'c Path),
    Group(&'c Leaf, &'c Path),
    Preference(&'c Leaf, &'c str),
    Computed(&'c Leaf, &'c str),
    Consent(&'c str),
    Channel(&'c str),
    Emotion(&'c str),
    Event(&'c Name),
    Property(&'c Name, &'c Path, Option<&'c Comparison>),
}

impl<'c> Coverage<'c> {
    /// The coverage among no customers.
    pub fn of(condition: &'c Condition) -> Self {
        let fields = condition.leaves.iter().flat_map(|leaf| {
            Field::all_of(leaf).into_iter().map(|field| (field, leaf.pointer.as_str()))
        });
        Self::of_fields(fields)
    }

    /// The same for a computed trait.
    pub fn of_computed(definition: &'c ComputedTrait) -> Self {
        let (own, mut fields) = (&definition.events, Field::of_events(&definition.events));
        fields.extend(definition.property.iter().map(|one| Field::Property(&own.name, one, None)));
        if let Some(unless) = &definition.unless {
            fields.extend(Field::of_events(&unless.events));
            fields.push(Field::Property(&unless.events.name, &unless.same, None));
            if definition.property.as_ref() != Some(&unless.same) {
                fields.push(Field::Property(&own.name, &unless.same, None));
            }
        }
        Self::of_fields(fields.into_iter().map(|field| (field, "/of")))
    }

    fn of_fields(fields: impl Iterator<Item = (Field<'c>, &'c str)>) -> Self {
        let fields = fields.map(|(field, pointer)| {
            let (kind, name) = field.kind_and_name();
            let (pointer, name) = (pointer.to_owned(), name.to_owned());
            let (customers, not_compared, nearest) = (0, 0, None);
            (field, FieldCoverage { pointer, kind, name, customers, not_compared, nearest })
        });
        Self { fields: fields.collect(), known: BTreeMap::new() }
    }

    /// Adds a customer, as far as the budget of work of the moment allows.
    pub fn add(&mut self, moment: &Moment<'_>) {
        let mut missing = BTreeMap::new();
        for (field, sum) in &mut self.fields {
            if moment.work.pay(moment.customer.events.len() * ITEM_WORK) {
                sum.customers += u64::from(field.is_in(moment, &mut sum.not_compared));
                missing.extend((sum.customers == 0).then_some((sum.kind, *field)));
            }
        }
        for (kind, field) in missing {
            field.add_names(moment, self.known.entry(kind).or_default());
        }
    }

    /// The fields, in the order of the definition.
    pub fn finish(self) -> Vec<FieldCoverage> {
        let fields = self.fields.into_iter().map(|(_, sum)| {
            let known = self.known.get(sum.kind).filter(|_| sum.customers == 0);
            let others = known.iter().flat_map(|known| &known.0).filter(|name| **name != sum.name);
            let others = Vec::from_iter(others.map(String::as_str));
            let nearest = in_context(&sum.name, &others).or_else(|| nearest(&sum.name, &others));
            FieldCoverage { nearest: nearest.map(str::to_owned), ..sum }
        });
        fields.collect()
    }
}

/// The path into the context that a name such as `campaign.name` or `utm_source` stands for.
fn in_context<'k>(name: &str, known: &[&'k str]) -> Option<&'k str> {
    let path = match name.strip_prefix("utm_") {
        _ if matches!(name, "campaign" | "utm_campaign") => "context.campaign.name".to_owned(),
        Some(member) => format!("context.campaign.{member}"),
        None => format!("context.{name}"),
    };
    known.iter().copied().find(|known| *known == path)
}

impl<'c> Field<'c> {
    fn of_events(events: &'c Events) -> Vec<Self> {
        let filters = events.filters.iter();
        let properties = filters.map(|(path, test)| Self::Property(&events.name, path, Some(test)));
        [Self::Event(&events.name)].into_iter().chain(properties).collect()
    }

    fn all_of(leaf: &'c Leaf) -> Vec<Self> {
        match &leaf.source {
            Source::Trait(path) => vec![Self::Trait(leaf, path)],
            Source::Group { path, .. } => vec![Self::Group(leaf, path)],
            Source::Preference { topic, .. } => vec![Self::Preference(leaf, topic)],
            Source::Computed(name) => vec![Self::Computed(leaf, name)],
            Source::Consent(purpose) => vec![Self::Consent(purpose)],
            Source::Channel(name, _) => vec![Self::Channel(name)],
            Source::Emotion(label, _) => vec![Self::Emotion(label)],
            Source::Events(events) => {
                let (name, mut fields) = (&events.name, Self::of_events(events));
                fields.extend(match &events.take {
                    Take::Sum(path, _) => Some(Self::Property(name, path, Some(&leaf.test))),
                    Take::Then(next, _) | Take::ThenNot(next, _) => Some(Self::Event(next)),
                    _ => None,
                });
                fields
            }
            _ => Vec::new(),
        }
    }

    fn kind_and_name(self) -> (&'static str, &'c str) {
        match self {
            Self::Trait(_, path) => ("trait", &path.0),
            Self::Group(_, path) => ("group trait", &path.0),
            Self::Preference(_, topic) => ("preference", topic),
            Self::Computed(_, name) => ("computed trait", name),
            Self::Consent(purpose) => ("consent", purpose),
            Self::Channel(name) => ("channel", name),
            Self::Emotion(label) => ("emotion", label),
            Self::Event(name) => ("event", &name.written),
            Self::Property(_, path, _) => ("property", &path.0),
        }
    }

    /// Whether a customer has the field. Counts the values that its comparison cannot read.
    fn is_in(self, moment: &Moment<'_>, not_compared: &mut u64) -> bool {
        let customer = moment.customer;
        let mut count = |values: &[Value], test: Option<&Comparison>| {
            let given = || values.iter().filter(|value| !is_blank(value));
            let paid = given().take_while(|value| moment.work.pay(ITEM_WORK + value.size_bytes()));
            *not_compared += paid
                .filter(|value| test.is_some_and(|test| !test.can_compare(value, moment)))
                .count() as u64;
            given().count()
        };
        match self {
            Self::Trait(leaf, _)
            | Self::Group(leaf, _)
            | Self::Preference(leaf, _)
            | Self::Computed(leaf, _) => count(&moment.observe(leaf).values, Some(&leaf.test)) > 0,
            Self::Consent(purpose) => customer.profile.consent(purpose).is_some(),
            Self::Channel(name) => customer.events.iter().any(|event| event.place.channel == name),
            Self::Emotion(label) => {
                customer.events.iter().any(|event| event.emotion.as_deref() == Some(label))
            }
            Self::Event(name) => !customer.named(&name.plain).is_empty(),
            Self::Property(name, path, test) => {
                let events = customer.named(&name.plain).iter();
                events.map(|event| count(&customer.values(event, path), test)).sum::<usize>() > 0
            }
        }
    }

    /// Adds the names of this kind that a customer has.
    fn add_names(self, moment: &Moment<'_>, known: &mut Paths) {
        let (customer, profile) = (moment.customer, moment.customer.profile);
        let events = customer.events.iter();
        match self {
            Self::Trait(..) => profile.traits().for_each(|(name, one)| known.add(name, &one.value)),
            Self::Group(..) => {
                customer.group_traits().for_each(|(name, value)| known.add(name, &value));
            }
            Self::Preference(..) => {
                let held = profile.preferences(moment.at);
                held.iter().for_each(|held| known.add_name(&held.subject.topic));
            }
            // The check of the condition has refused an unknown name.
            Self::Computed(..) => {}
            Self::Consent(_) => profile.consents().for_each(|held| known.add_name(held.subject)),
            Self::Channel(_) => events.for_each(|event| known.add_name(&event.place.channel)),
            Self::Emotion(_) => {
                events.flat_map(|one| &one.emotion).for_each(|one| known.add_name(one))
            }
            Self::Event(_) => {
                profile.rollup.events.entries.keys().for_each(|one| known.add_name(one))
            }
            Self::Property(..) => {
                customer.history.properties.0.iter().for_each(|one| known.add_name(one))
            }
        }
    }
}
