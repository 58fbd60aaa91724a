//! Extracts the facts of an interaction. The rules are documented in `docs/reference/messages.md`.
//!
//! - A fact with an invalid member is not taken. The interaction itself is still kept and counted.
//! - A fact with a name or value above its size limit is not taken either, and its part of the
//!   rollup is marked as truncated. Such a value of a trait still ends the earlier one.
//! - An empty field of a form states nothing.

use std::borrow::Cow;
use std::collections::BTreeMap;

use super::precedence::Given;
use super::{
    Consent, Entry, FACT_BYTES_MAX, FACT_NAME_BYTES_MAX, FactNotTaken, LastAlias, Latest, Origin,
    Preference, PreferenceKey, Purchases, Rollup, Scores, StatementKey, SurveyType,
    TRAIT_BYTES_MAX, Tally,
};
use crate::interaction::FactEvent;
use crate::reading::SCORES;
use crate::value::{Amount, map_size_bytes};
use crate::{
    Currency, Flags, Interaction, Kind, Money, Monoid, Thousandths, Timestamp, Trust, Value,
};

/// The confidence of an inferred preference that does not state one.
const INFERRED_CONFIDENCE: Thousandths = Thousandths(500);

/// The expectation of a text that is a name.
const NAME: &str = "text of at most 256 bytes";
/// The expectation of a value that is stored as a fact.
const VALUE: &str = "at most 2048 bytes";

/// The rollup of an interaction.
pub(super) fn of(interaction: &Interaction) -> Rollup {
    let mut rollup = Rollup::empty();
    let once = Tally::once(interaction.time);
    rollup.seen = once;
    rollup.channels.add(interaction.channel.clone(), &once);
    rollup.kinds.add(interaction.kind, &once);
    rollup.active_days.insert(interaction.time);
    rollup.last_alias = LastAlias::of(interaction);

    let mut facts = Facts { interaction, rollup, not_taken: Vec::new(), takes: true };
    facts.read();
    facts.rollup
}

/// The facts that the rollup of an interaction does not contain.
pub(super) fn not_taken(interaction: &Interaction) -> Vec<FactNotTaken> {
    let mut facts =
        Facts { interaction, rollup: Rollup::empty(), not_taken: Vec::new(), takes: false };
    facts.read();
    facts.not_taken
}

struct Facts<'a> {
    interaction: &'a Interaction,
    rollup: Rollup,
    not_taken: Vec<FactNotTaken>,
    /// Whether anybody reads the rollup. If not, the frequent facts are only checked.
    takes: bool,
}

impl<'a> Facts<'a> {
    fn read(&mut self) {
        let interaction = self.interaction;
        // In all other kinds of message, the traits are those of the person.
        if interaction.kind == Kind::Group {
            self.group();
        } else {
            self.traits(&interaction.traits, Given::Stated);
        }
        if let Some(Value::Map(traits)) = interaction.context.get("traits") {
            let given = if interaction.states_in_context() { Given::Stated } else { Given::Cached };
            self.traits(&traits.unpack(), given);
        }
        if let Some(categories) =
            interaction.context.get("consent").and_then(|c| c.get("categoryPreferences"))
        {
            self.consent_categories(&categories);
        }
        if let Some(sentiment) = self.property("sentiment") {
            let range = -Thousandths::ONE.0..=Thousandths::ONE.0;
            match Thousandths::parse(sentiment).filter(|score| range.contains(&score.0)) {
                Some(score) => self.rollup.sentiment = Scores::one(self.entry(score)),
                None => self.refuse("sentiment", "a number from -1 to 1"),
            }
        }
        if let (Kind::Track, Some(event)) = (interaction.kind, &interaction.event) {
            self.event(event);
        }
    }

    fn event(&mut self, event: &str) {
        if event.len() > FACT_NAME_BYTES_MAX {
            self.rollup.events.truncated = true;
            self.refuse("event", NAME);
            return;
        }
        if self.takes {
            self.rollup.events.add(event.to_owned(), &Tally::once(self.interaction.time));
        }
        match FactEvent::of(event) {
            Some(FactEvent::OrderCompleted) => self.order(),
            Some(FactEvent::OrderRefunded) => self.refund(),
            Some(FactEvent::SurveyAnswered) => self.survey(),
            Some(FactEvent::PreferenceStated) => self.preference(Origin::Stated),
            Some(FactEvent::PreferenceInferred) => self.preference(Origin::Inferred),
            Some(FactEvent::ConsentUpdated) => self.consent(),
            None => {}
        }
    }

    fn traits(&mut self, traits: &BTreeMap<String, Value>, given: Given) {
        for (name, value) in traits {
            match (name.as_str(), value) {
                _ if value.is_empty_field() => {}
                ("preferences", Value::Map(preferences)) => {
                    self.stated(&preferences.unpack(), given)
                }
                _ if name.len() > FACT_NAME_BYTES_MAX => {
                    self.rollup.traits.truncated = true;
                    self.refuse("traits", "names of at most 256 bytes");
                }
                _ if value.size_bytes() > TRAIT_BYTES_MAX => {
                    self.rollup.traits.truncated = true;
                    self.refuse(format!("traits.{name}"), "at most 4096 bytes");
                    // The earlier value is outdated, although the new one does not fit.
                    self.put_trait(name, &Value::Null, given);
                }
                _ => self.put_trait(name, value, given),
            }
        }
    }

    fn put_trait(&mut self, name: &str, value: &Value, given: Given) {
        if !self.takes {
            return;
        }
        let key = self.key(name.to_owned());
        // `traits` is read first, and takes precedence over `context.traits`.
        if !self.rollup.traits.entries.contains_key(&key) {
            let mut entry = self.entry(value.clone());
            entry.precedence.given = given;
            self.rollup.traits.put(key, entry);
        }
    }

    fn group(&mut self) {
        let (Some(group), traits) = (&self.interaction.event, &self.interaction.traits) else {
            return self.refuse("groupId", NAME);
        };
        if group.len() > FACT_NAME_BYTES_MAX || map_size_bytes(traits) > FACT_BYTES_MAX {
            self.rollup.groups.truncated = true;
            return self.refuse("traits", VALUE);
        }
        self.put_first(|rollup| &mut rollup.groups, group.clone(), traits.clone().into());
    }

    /// Reads `traits.preferences`: each topic has a plain value, or a map with the properties of a
    /// preference event.
    fn stated(&mut self, preferences: &BTreeMap<String, Value>, given: Given) {
        for (topic, value) in preferences {
            match value {
                _ if value.is_empty_field() => {}
                Value::Map(members) if members.get("value").is_some() => {
                    self.put_preference(topic, Origin::Stated, &members.unpack(), given);
                }
                value => {
                    let members = BTreeMap::from([("value".to_owned(), value.clone())]);
                    self.put_preference(topic, Origin::Stated, &members, given);
                }
            }
        }
    }

    fn preference(&mut self, origin: Origin) {
        let interaction = self.interaction;
        match text(interaction.properties.get("topic")) {
            Some(topic) => {
                self.put_preference(topic, origin, &interaction.properties, Given::Stated)
            }
            None => self.refuse("topic", NAME),
        }
    }

    fn put_preference(
        &mut self,
        topic: &str,
        origin: Origin,
        members: &BTreeMap<String, Value>,
        given: Given,
    ) {
        let (scope, mut preference) = match read_preference(origin, members) {
            Ok(read) => read,
            Err((member, expected)) => return self.refuse(member, expected),
        };
        preference.is_cached = given == Given::Cached;
        let is_set = |name: &str| members.get(name) == Some(&Value::Bool(true));
        // A control character in a topic has no meaning for anybody.
        let topic = topic.replace(char::is_control, " ");
        let topic = match is_set("several") {
            true => PreferenceKey::topic_of(&topic, &preference.value),
            false => topic,
        };
        if is_set("removed") {
            preference.value = Value::Null;
        }
        let names = [Some(topic.as_str()), scope.as_deref()];
        let is_long = names.into_iter().flatten().any(|name| name.len() > FACT_NAME_BYTES_MAX);
        if is_long || preference.value.size_bytes() > FACT_BYTES_MAX {
            self.rollup.preferences.truncated = true;
            let expected = if is_long { NAME } else { VALUE };
            return self.refuse(if is_long { "topic" } else { "value" }, expected);
        }
        let key = PreferenceKey { topic, scope, origin };
        self.put_first(|rollup| &mut rollup.preferences, key, preference);
    }

    fn consent(&mut self) {
        let properties = &self.interaction.properties;
        match (text(properties.get("purpose")), properties.get("granted")) {
            (None, _) => self.refuse("purpose", NAME),
            (Some(purpose), Some(Value::Bool(false))) => {
                self.put_consent(purpose, Consent::Refused)
            }
            (Some(purpose), Some(Value::Bool(true))) => {
                match expiry(properties.get("expires_at")) {
                    Ok(None) => self.put_consent(purpose, Consent::Granted),
                    Ok(Some(expires)) => self.put_consent(purpose, Consent::GrantedUntil(expires)),
                    Err((member, expected)) => self.refuse(member, expected),
                }
            }
            _ => self.refuse("granted", "true or false"),
        }
    }

    fn consent_categories(&mut self, categories: &Value) {
        const MEMBER: &str = "context.consent.categoryPreferences";
        match categories {
            Value::Map(categories) => {
                for (purpose, granted) in categories.iter() {
                    match granted {
                        Value::Bool(true) => self.put_consent(purpose, Consent::Granted),
                        Value::Bool(false) => self.put_consent(purpose, Consent::Refused),
                        _ => self.refuse(MEMBER, "true or false for each purpose"),
                    }
                }
            }
            Value::Null => {}
            _ => self.refuse(MEMBER, "a JSON object"),
        }
    }

    fn put_consent(&mut self, purpose: &str, consent: Consent) {
        if purpose.len() > FACT_NAME_BYTES_MAX {
            self.rollup.consents.truncated = true;
            return self.refuse("purpose", NAME);
        }
        let is_doubtful =
            consent != Consent::Refused && self.interaction.flags.contains(Flags::TIME_DOUBTFUL);
        let consent = if is_doubtful { Consent::Doubtful(consent.expires()) } else { consent };
        // The event and the context of one message may disagree. The greater entry wins, which is
        // the refusal.
        let entry = self.entry(consent);
        let key = self.key(purpose.to_owned());
        self.rollup.consents.put(key, entry);
    }

    fn order(&mut self) {
        let (amount, currency) = self.amount(["revenue", "total", "value"]);
        self.purchase(currency, &Purchases::order(amount, self.interaction.time));
    }

    fn refund(&mut self) {
        // Some senders write the refunded amount as a negative number.
        let (amount, currency) = self.amount(["total", "revenue", "value"]);
        self.purchase(currency, &Purchases::refunds(1, Money(amount.0.abs())));
    }

    fn purchase(&mut self, currency: Currency, purchase: &Purchases) {
        let rollup = &mut self.rollup;
        let counted = self.interaction.is_of_order_source();
        let part = if counted { &mut rollup.purchases } else { &mut rollup.claimed_purchases };
        part.add(currency, purchase);
    }

    /// Only checks an answer. It enters the ledger together with the story.
    fn survey(&mut self) {
        let Some(survey) = text(self.property("survey")).and_then(SurveyType::parse) else {
            return self.refuse("survey", "nps, csat or ces");
        };
        let score = SCORES.into_iter().find_map(|name| self.property(name));
        match score.and_then(Thousandths::parse) {
            Some(score) if survey.takes(score) => {}
            _ if survey == SurveyType::Nps => self.refuse("score", "a number from 0 to 10"),
            _ => self.refuse("score", "a number from 0 to 100"),
        }
    }

    /// The first valid amount of these properties, and its currency. Without one, the amount is 0.
    fn amount(&mut self, names: [&'static str; 3]) -> (Money, Currency) {
        let given = self.property("currency");
        let stated = text(given).and_then(Currency::parse);
        if stated.is_none() && given.is_some() {
            self.refuse("currency", "three letters such as EUR");
        }
        for name in names {
            let Some(value) = self.property(name) else {
                continue;
            };
            let amount = Amount::parse(value).filter(|amount| amount.fits(stated));
            if let Some(Amount { money, currency }) = amount {
                return (money, stated.or(currency).unwrap_or(Currency::NONE));
            }
            self.refuse(name, "an amount with one meaning, such as 1234.50");
        }
        (Money(0), stated.unwrap_or(Currency::NONE))
    }

    fn refuse(&mut self, member: impl Into<Cow<'static, str>>, expected: &'static str) {
        let fact = FactNotTaken { member: member.into(), expected };
        if !self.not_taken.contains(&fact) {
            self.not_taken.push(fact);
        }
    }

    /// A property. `null` and empty text count as absent.
    fn property(&self, name: &str) -> Option<&'a Value> {
        let value = self.interaction.properties.get(name)?;
        let is_absent = match value {
            Value::Null => true,
            Value::String(text) => text.trim().is_empty(),
            _ => false,
        };
        (!is_absent).then_some(value)
    }

    fn entry<V>(&self, value: V) -> Entry<V> {
        Entry::of(self.interaction, value)
    }

    fn key<K>(&self, subject: K) -> StatementKey<K> {
        StatementKey { subject, public: self.interaction.trust == Trust::Public }
    }

    /// Adds a value, unless this message has already set one: `traits` takes precedence over
    /// `context.traits`.
    fn put_first<K: Ord + Clone, V: Ord + Clone, const MAX: usize>(
        &mut self,
        part: fn(&mut Rollup) -> &mut Latest<K, V, MAX>,
        subject: K,
        value: V,
    ) {
        let key = self.key(subject);
        let entry = self.entry(value);
        let latest = part(&mut self.rollup);
        if !latest.entries.contains_key(&key) {
            latest.put(key, entry);
        }
    }
}

/// The scope and the preference. An error has the invalid member and the expectation.
fn read_preference(
    origin: Origin,
    members: &BTreeMap<String, Value>,
) -> Result<(Option<String>, Preference), (&'static str, &'static str)> {
    let member = |name: &str| members.get(name).filter(|value| **value != Value::Null);
    let scope = match member("scope") {
        Some(scope) => Some(text(Some(scope)).ok_or(("scope", NAME))?.to_owned()),
        None => None,
    };
    let range = Thousandths(0)..=Thousandths::ONE;
    let confidence = match (member("confidence"), origin) {
        (Some(confidence), _) => Thousandths::parse(confidence)
            .filter(|confidence| range.contains(confidence))
            .ok_or(("confidence", "a number from 0 to 1"))?,
        (None, Origin::Stated) => Thousandths::ONE,
        (None, Origin::Inferred) => INFERRED_CONFIDENCE,
    };
    let expires = expiry(member("expires_at"))?;
    let value = members.get("value").cloned().unwrap_or(Value::Null);
    Ok((scope, Preference { value, confidence, expires, is_cached: false }))
}

/// The time in `expires_at`. The error has the member and its expected form.
fn expiry(value: Option<&Value>) -> Result<Option<Timestamp>, (&'static str, &'static str)> {
    let expires = value.filter(|value| **value != Value::Null).map(|expires| {
        let time = expires.as_str().and_then(|text| Timestamp::parse_rfc3339(text).ok());
        time.ok_or(("expires_at", "a time such as 2026-01-31T12:00:00Z"))
    });
    expires.transpose()
}

/// The trimmed text, if the value is a non-empty string.
fn text(value: Option<&Value>) -> Option<&str> {
    value?.as_str().map(str::trim).filter(|text| !text.is_empty())
}
