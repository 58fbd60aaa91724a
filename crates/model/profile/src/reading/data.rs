//! The parts of the data of customers: what a condition reads, and what a purpose shows.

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
    pub const EXPERIENCE: &'static [Self] =
        &[Self::Orders, Self::Surveys, Self::Sentiment, Self::Activity, Self::Interactions];
}
