//! The names of events that contain facts.

/// An event whose properties state a fact.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum FactEvent {
    /// An order.
    OrderCompleted,
    /// A refund.
    OrderRefunded,
    /// An answer to a survey.
    SurveyAnswered,
    /// A preference that the customer stated.
    PreferenceStated,
    /// A preference that follows from the behaviour of the customer.
    PreferenceInferred,
    /// A consent, granted or refused.
    ConsentUpdated,
}

impl FactEvent {
    const NAMES: [(FactEvent, &str); 6] = [
        (FactEvent::OrderCompleted, "order completed"),
        (FactEvent::OrderRefunded, "order refunded"),
        (FactEvent::SurveyAnswered, "survey answered"),
        (FactEvent::PreferenceStated, "preference stated"),
        (FactEvent::PreferenceInferred, "preference inferred"),
        (FactEvent::ConsentUpdated, "consent updated"),
    ];

    /// Whether it states a preference or a consent, which holds until a later one replaces it.
    pub fn is_statement(self) -> bool {
        matches!(self, Self::PreferenceStated | Self::PreferenceInferred | Self::ConsentUpdated)
    }

    /// The event with this name, in any of its spellings: `Order Completed`, `order_completed`,
    /// `order-completed`.
    pub fn of(event: &str) -> Option<Self> {
        let spells = |name: &str| {
            let letters = event.bytes().zip(name.bytes());
            event.len() == name.len()
                && letters.into_iter().all(|(given, expected)| match given {
                    b'_' | b'-' => expected == b' ',
                    letter => letter.to_ascii_lowercase() == expected,
                })
        };
        Self::NAMES.into_iter().find(|(_, name)| spells(name)).map(|(event, _)| event)
    }
}
