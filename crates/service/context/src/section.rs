//! The sections of a card.

/// A section, in the order of the card.
///
/// The importance decides which facts have a place. It is documented in `docs/guides/agents.md`.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum Section {
    Customer,
    Avoid,
    Open,
    Topic,
    Near,
    LastContact,
    Orders,
    Problems,
    Account,
    Notes,
    Preferences,
    Consents,
    Feelings,
    Value,
    Traits,
    Activity,
    Closed,
    Contacts,
    Measures,
}

impl Section {
    /// The sections of a position, in the order of its digests. New ones go to the end.
    pub(crate) const ALL: [Self; 17] = [
        Self::Customer,
        Self::Avoid,
        Self::Open,
        Self::LastContact,
        Self::Preferences,
        Self::Consents,
        Self::Feelings,
        Self::Value,
        Self::Traits,
        Self::Activity,
        Self::Contacts,
        Self::Orders,
        Self::Problems,
        Self::Notes,
        Self::Closed,
        Self::Measures,
        Self::Account,
    ];

    /// The index of its digest in a position.
    pub(crate) fn index(self) -> usize {
        Self::ALL.iter().take_while(|section| **section != self).count()
    }

    /// The heading, and the name in lists.
    pub(crate) fn as_str(self) -> &'static str {
        match self {
            Self::Customer => "customer",
            Self::Avoid => "avoid",
            Self::Open => "open matters",
            Self::Topic => "about the topic",
            Self::Near => "partly about the topic",
            Self::LastContact => "last contact",
            Self::Orders => "orders",
            Self::Problems => "problems",
            Self::Account => "others in the account",
            Self::Notes => "internal notes",
            Self::Preferences => "preferences",
            Self::Consents => "consents",
            Self::Feelings => "feelings",
            Self::Value => "value",
            Self::Traits => "traits",
            Self::Activity => "activity",
            Self::Closed => "closed matters",
            Self::Contacts => "earlier contacts",
            Self::Measures => "measures",
        }
    }

    /// The importance of its facts.
    pub(crate) fn importance(self) -> u64 {
        match self {
            Self::Customer => 1_000,
            Self::Avoid => 400,
            Self::Open | Self::Topic | Self::Near => 600,
            Self::LastContact => 600,
            Self::Orders | Self::Problems => 600,
            Self::Notes | Self::Account => 400,
            Self::Preferences => 200,
            Self::Consents => 160,
            Self::Feelings => 200,
            Self::Value => 200,
            Self::Traits | Self::Measures => 100,
            Self::Activity => 300,
            Self::Closed => 200,
            Self::Contacts => 250,
        }
    }

    /// Whether its facts stay in it if a search finds them: the heading says what holds now.
    pub(crate) fn keeps_its_facts(self) -> bool {
        !matches!(
            self,
            Self::Topic
                | Self::Orders
                | Self::Problems
                | Self::Notes
                | Self::Activity
                | Self::Closed
                | Self::Contacts
        )
    }

    /// Whether a card always has its first fact.
    pub(crate) fn is_required(self) -> bool {
        matches!(self, Self::Customer | Self::LastContact)
    }
}
