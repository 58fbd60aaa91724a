//! Rollups: the content of a profile, as a sum over interactions.
//!
//! ```text
//! interaction ── Rollup::of ──► rollup ─┐
//! interaction ── Rollup::of ──► rollup ─┼─ merge ──► rollup of an anchor ─┐
//!       …                              ┘                                 ├─ fold ──► profile
//!                                           rollup of another anchor ────┘
//! ```
//!
//! - A rollup is a commutative monoid: order, batching and grouping do not change it.
//! - It depends on the content of interactions, never on their time of receipt.
//! - All numbers are integers. Sums are wide enough never to overflow or saturate.
//! - Every part is bounded by a named constant and records whether data was dropped (`truncated`).

mod answer_book;
mod consent;
mod days;
mod decisions;
mod facts;
mod last_alias;
mod latest;
mod ledger;
mod not_taken;
mod order_book;
mod parts;
mod precedence;
mod preference;
mod purchases;
mod ranked_traits;
mod repeats;
mod sample;
mod scores;
mod sender;
mod spellings;
mod story_sum;
mod tally;
mod trait_rules;

use serde::{Deserialize, Serialize};

pub use answer_book::{ANSWERS_MAX, AnswerBook};
pub use consent::Consent;
pub use days::Days;
pub(crate) use decisions::Decider;
pub use decisions::{BROWSER_PURPOSES_MAX, BROWSERS_MAX, Decisions};
pub use last_alias::LastAlias;
pub use latest::{Entry, InForce, Latest, Ranked, StatementKey};
pub use not_taken::{FactNotTaken, facts_not_taken};
pub use order_book::{ORDER_ENTRIES_MAX, ORDER_SENDERS_MAX, OrderBook};
pub use parts::{Fields, PartReader, Parts};
pub use precedence::{Keep, Precedence};
pub use preference::{Origin, Preference, PreferenceKey, folded_name};
pub use purchases::{Orders, Purchases};
pub use repeats::{Effect, Rivals};
pub use sample::{Sample, SampleKey};
pub use scores::{Scores, SurveyType};
pub use sender::Sender;
pub use spellings::{same_trait, standard_trait};
pub use story_sum::StorySum;
pub use tally::Tally;
pub use trait_rules::{TraitRule, TraitRules};

use crate::reading::{OptOuts, Reading};
use crate::{Channel, Currency, Interaction, Kind, Map, Monoid, Trust, Value};

/// The maximum number of traits.
pub const TRAITS_MAX: usize = 256;
/// The maximum size of a trait, measured by [`Value::size_bytes`].
pub const TRAIT_BYTES_MAX: usize = 4_096;
/// The same for a preference value, and for the traits of a group.
pub const FACT_BYTES_MAX: usize = 2_048;
/// The maximum length of the name of a trait, topic, scope, purpose, event or group, in bytes.
pub const FACT_NAME_BYTES_MAX: usize = 256;
/// The maximum number of preferences, counted over topics, scopes and origins.
pub const PREFERENCES_MAX: usize = 128;
/// The maximum number of consent purposes.
pub const CONSENTS_MAX: usize = 64;
/// The maximum number of groups.
pub const GROUPS_MAX: usize = 32;
/// The maximum number of channels.
pub const CHANNELS_MAX: usize = 32;
/// The maximum number of event names.
pub const EVENTS_MAX: usize = 256;
/// The maximum number of currencies.
pub const CURRENCIES_MAX: usize = 16;
/// The number of message types.
pub const KINDS_MAX: usize = 6;

/// The value of each trait.
pub type Traits = Latest<String, Value, TRAITS_MAX>;
/// The newest consent for each purpose.
pub type Consents = Latest<String, Consent, CONSENTS_MAX>;

/// The sum of interactions.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Rollup {
    /// The number of interactions, with the first and the last time.
    pub seen: Tally,
    /// Interactions by channel.
    pub channels: Sample<Channel, Tally, CHANNELS_MAX>,
    /// Interactions by message type.
    pub kinds: Sample<Kind, Tally, KINDS_MAX>,
    /// Track messages by event name.
    pub events: Sample<String, Tally, EVENTS_MAX>,
    /// The newest value of each trait, or that which its rule chooses. Null means removed.
    #[serde(with = "ranked_traits")]
    pub traits: Traits,
    /// The newest value of each preference.
    pub preferences: Latest<PreferenceKey, Preference, PREFERENCES_MAX>,
    /// The newest consent for each purpose.
    pub consents: Consents,
    /// The groups of the customer, each with its newest traits.
    pub groups: Latest<String, Map, GROUPS_MAX>,
    /// Orders and refunds of the sources that count, by currency: see
    /// [`Interaction::is_of_order_source`].
    pub purchases: Sample<Currency, Purchases, CURRENCIES_MAX>,
    /// Orders and refunds of all other sources, by currency.
    pub claimed_purchases: Sample<Currency, Purchases, CURRENCIES_MAX>,
    /// The answers to surveys. Like the story, they need the standard names of a [`Reading`].
    pub surveys: AnswerBook,
    /// Sentiment scores, from −1 to 1.
    pub sentiment: Scores,
    /// The days with a visit.
    pub active_days: Days,
    /// The part for the story.
    pub story: StorySum,
    /// The decisions on consents by their senders.
    pub decisions: Decisions,
    /// The latest change of the login.
    pub last_alias: Option<LastAlias>,
    /// The latest removal from each group by a server. One from all groups has the empty id.
    pub removals: Latest<String, bool, GROUPS_MAX>,
}

impl Rollup {
    /// The rollup of one interaction. That of a revoked one or of a copy has only its opt-outs.
    pub fn of(interaction: &Interaction) -> Self {
        let rollup = facts::of(interaction);
        if interaction.is_counted() {
            return rollup;
        }
        let mut consents = rollup.consents;
        consents.entries.retain(|_, entry| entry.value == Consent::Refused);
        Self { consents, ..Self::empty() }
    }

    /// Adds the refusals of an opt-out to the rollup of its interaction, also to a revoked one.
    #[must_use]
    pub fn with_opt_out(mut self, reading: &Reading<'_>, opt_outs: &OptOuts) -> Self {
        let public = reading.interaction.trust == Trust::Public;
        for purpose in opt_outs.refused(reading) {
            let entry = Entry::of(reading.interaction, Consent::Refused);
            self.consents.put(StatementKey { subject: purpose.to_owned(), public }, entry);
        }
        self
    }

    /// The purposes that it has a refusal for.
    pub fn refused(&self) -> impl Iterator<Item = &str> {
        let entries = self.consents.entries.iter();
        let refusals = entries.filter(|(_, entry)| entry.value == Consent::Refused);
        refusals.map(|(key, _)| key.subject.as_str())
    }

    /// Whether a trusted statement of this rollup keeps a statement in `other` from taking effect.
    pub fn overrules(&self, other: &Self) -> bool {
        let is_grant = |entry: &Entry<Consent>| entry.value != Consent::Refused;
        self.traits.overrules(&other.traits)
            || self.consents.overrules_where(&other.consents, is_grant)
            || self.preferences.overrules(&other.preferences)
            || self.groups.overrules(&other.groups)
            || other.story.ledger.is_empty()
                && !other.claimed_purchases.entries.is_empty()
                && self.has_counted_orders()
    }

    /// Whether it has an order of a source that counts.
    pub(crate) fn has_counted_orders(&self) -> bool {
        self.purchases.entries.values().any(|purchases| purchases.orders > 0)
    }

    /// The parts in which data was dropped, by their names in the API.
    pub fn truncated(&self) -> impl Iterator<Item = &'static str> {
        let has_lost_sums = self.purchases.truncated || self.claimed_purchases.truncated;
        let parts = [
            ("channels", self.channels.truncated),
            ("events", self.events.truncated),
            ("traits", self.traits.truncated),
            ("preferences", self.preferences.truncated),
            ("consents", self.consents.truncated),
            ("groups", self.groups.truncated),
            ("orders", has_lost_sums || self.story.ledger.is_truncated()),
            ("surveys", self.surveys.is_truncated()),
            ("activeDays", self.active_days.truncated),
        ];
        parts.into_iter().filter(|(_, truncated)| *truncated).map(|(name, _)| name)
    }
}

impl Monoid for Rollup {
    fn empty() -> Self {
        Rollup {
            seen: Tally::empty(),
            channels: Sample::empty(),
            kinds: Sample::empty(),
            events: Sample::empty(),
            traits: Latest::empty(),
            preferences: Latest::empty(),
            consents: Latest::empty(),
            groups: Latest::empty(),
            purchases: Sample::empty(),
            claimed_purchases: Sample::empty(),
            surveys: AnswerBook::empty(),
            sentiment: Scores::empty(),
            active_days: Days::empty(),
            story: StorySum::empty(),
            decisions: Decisions::empty(),
            last_alias: None,
            removals: Latest::empty(),
        }
    }

    fn merge(&mut self, other: &Self) {
        self.seen.merge(&other.seen);
        self.channels.merge(&other.channels);
        self.kinds.merge(&other.kinds);
        self.events.merge(&other.events);
        self.traits.merge(&other.traits);
        self.preferences.merge(&other.preferences);
        self.consents.merge(&other.consents);
        self.groups.merge(&other.groups);
        self.removals.merge(&other.removals);
        self.purchases.merge(&other.purchases);
        self.claimed_purchases.merge(&other.claimed_purchases);
        self.surveys.merge(&other.surveys);
        self.sentiment.merge(&other.sentiment);
        self.active_days.merge(&other.active_days);
        self.story.merge(&other.story);
        self.decisions.merge(&other.decisions);
        if other.last_alias > self.last_alias {
            self.last_alias.clone_from(&other.last_alias);
        }
    }

    fn absorb(&mut self, other: Self) {
        self.seen.absorb(other.seen);
        self.channels.absorb(other.channels);
        self.kinds.absorb(other.kinds);
        self.events.absorb(other.events);
        self.traits.absorb(other.traits);
        self.preferences.absorb(other.preferences);
        self.consents.absorb(other.consents);
        self.groups.absorb(other.groups);
        self.removals.absorb(other.removals);
        self.purchases.absorb(other.purchases);
        self.claimed_purchases.absorb(other.claimed_purchases);
        self.surveys.absorb(other.surveys);
        self.sentiment.absorb(other.sentiment);
        self.active_days.absorb(other.active_days);
        self.story.absorb(other.story);
        self.decisions.absorb(other.decisions);
        self.last_alias = self.last_alias.take().max(other.last_alias);
    }
}
