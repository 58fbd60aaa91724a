//! The data that a condition reads, so that a purpose can allow or refuse it.

use super::events::Take;
use super::{Leaf, Path, Source};

/// A part of the data of customers.
#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord)]
pub enum Data {
    /// A trait.
    Trait(String),
    /// The preferences on a topic.
    Preference(String),
    /// The consent to a purpose.
    Consent(String),
    /// The identifiers of a namespace.
    Identifier(String),
    /// The groups.
    Groups,
    /// The orders.
    Orders,
    /// The answers to surveys.
    Surveys,
    /// The sentiment.
    Sentiment,
    /// The times, days and channels of visits.
    Activity,
    /// The events with a name, as the condition spells it.
    Event(String),
    /// A property of such events: the event, then the property. Aliases decide on its section.
    Property(String, String),
    /// The context of messages, such as their campaign.
    Context,
    /// All interactions.
    Interactions,
    /// Values in which a mask can hide an identifier.
    Texts,
}

impl Data {
    /// The data of friction, bad experiences and risk.
    pub(crate) const EXPERIENCE: &'static [Self] =
        &[Self::Orders, Self::Surveys, Self::Sentiment, Self::Activity, Self::Interactions];
}

impl Path {
    /// The data that it reads of these events.
    pub(crate) fn reads(&self, event: &str) -> impl Iterator<Item = Data> {
        let property = Data::Property(event.to_owned(), self.head().to_owned());
        [property, Data::Texts].into_iter().chain(self.in_context().map(|_| Data::Context))
    }
}

impl Leaf {
    /// The data of this leaf, without that of other definitions.
    pub(crate) fn reads(&self) -> Vec<Data> {
        match &self.source {
            Source::Trait(path) => vec![Data::Trait(path.head().to_owned()), Data::Texts],
            Source::Group { .. } => vec![Data::Groups, Data::Texts],
            Source::Preference { topic, .. } => vec![Data::Preference(topic.clone()), Data::Texts],
            Source::Identifier(namespace) => vec![Data::Identifier(namespace.clone()), Data::Texts],
            Source::Consent(purpose) => vec![Data::Consent(purpose.clone())],
            Source::Seen(_) | Source::ActiveDays(_) => vec![Data::Activity],
            Source::Channel(..) => vec![Data::Activity, Data::Interactions],
            Source::Emotion(..) => vec![Data::Sentiment, Data::Interactions, Data::Texts],
            Source::Measure(.., data) => data.to_vec(),
            Source::Stage | Source::Segment(_) | Source::Computed(_) => Vec::new(),
            Source::Events(events) => {
                let event = || events.name.written.clone();
                let mut data = vec![Data::Event(event())];
                if let Take::Then(next, _) | Take::ThenNot(next, _) = &events.take {
                    data.push(Data::Event(next.written.clone()));
                }
                for path in events.paths() {
                    data.extend(path.reads(&events.name.written));
                }
                data
            }
        }
    }
}
