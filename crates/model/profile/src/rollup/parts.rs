//! Reads only some parts of a stored rollup.
//!
//! The encoding has no lengths of parts, so a reader walks over the others. It borrows their texts,
//! builds no map, and only counts their entries.

use std::cell::Cell;
use std::fmt;
use std::marker::PhantomData;

use serde::Deserialize;
use serde::de::{Deserializer, SeqAccess, Visitor};

use super::ranked_traits::RankedTraits;
use super::{
    CURRENCIES_MAX, EVENTS_MAX, GROUPS_MAX, Latest, ORDER_ENTRIES_MAX, OrderBook, Origin,
    PREFERENCES_MAX, Precedence, Purchases, Rollup, Sample, StorySum, TRAITS_MAX, Tally,
};
use crate::reading::{OrderStep, System, Told};
use crate::{Currency, Money, Monoid, Sequence, Thousandths, Timestamp, Value};

/// A choice among the large parts of a rollup. The small ones, such as consents, are always read.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
#[allow(missing_docs, reason = "the names are those of the parts")]
pub struct Parts {
    pub events: bool,
    pub traits: bool,
    pub preferences: bool,
    pub groups: bool,
    pub ledger: bool,
}

impl Parts {
    /// The whole rollup.
    pub const ALL: Self =
        Self { events: true, traits: true, preferences: true, groups: true, ledger: true };
}

/// The fields of a stored value, one after the other.
pub trait Fields<'a> {
    /// The error for other bytes.
    type Error;

    /// Decodes the next field.
    fn next<T: Deserialize<'a>>(&mut self) -> Result<T, Self::Error>;
}

/// Reads the chosen parts of the rollups of one sum. The others stay empty, but keep their
/// `truncated`.
#[derive(Debug)]
pub struct PartReader {
    parts: Parts,
    events: Passed,
    traits: Passed,
    preferences: Passed,
    groups: Passed,
    order_entries: Passed,
    /// Those of the ledger. One limit is below both of theirs.
    senders_and_currencies: Passed,
    is_ledger_truncated: Cell<bool>,
}

/// The number of entries that were not read.
#[derive(Debug, Default)]
struct Passed(Cell<usize>);

impl Passed {
    fn add(&self, entries: usize) {
        self.0.set(self.0.get() + entries);
    }

    fn may_exceed(&self, read: usize, max: usize) -> bool {
        self.0.get() > 0 && self.0.get() + read > max
    }

    /// Walks over a map with its flag, and returns the flag.
    fn map<'a, T: Deserialize<'a>, F: Fields<'a>>(&self, fields: &mut F) -> Result<bool, F::Error> {
        let (Count::<T>(entries, _), truncated) = fields.next()?;
        self.add(entries);
        Ok(truncated)
    }
}

impl PartReader {
    /// A reader of these parts.
    pub fn new(parts: Parts) -> Self {
        Self {
            parts,
            events: Passed::default(),
            traits: Passed::default(),
            preferences: Passed::default(),
            groups: Passed::default(),
            order_entries: Passed::default(),
            senders_and_currencies: Passed::default(),
            is_ledger_truncated: Cell::new(false),
        }
    }

    /// The chosen parts.
    pub fn parts(&self) -> Parts {
        self.parts
    }

    /// Whether the sum of the whole rollups could have another [`Rollup::truncated`] than this one.
    pub fn may_hide_truncation(&self, sum: &Rollup) -> bool {
        let (order_entries, senders_and_currencies) = sum.story.ledger.size();
        self.events.may_exceed(sum.events.entries.len(), EVENTS_MAX)
            || self.traits.may_exceed(sum.traits.entries.len(), TRAITS_MAX)
            || self.preferences.may_exceed(sum.preferences.entries.len(), PREFERENCES_MAX)
            || self.groups.may_exceed(sum.groups.entries.len(), GROUPS_MAX)
            || self.order_entries.may_exceed(order_entries, ORDER_ENTRIES_MAX)
            || self.senders_and_currencies.may_exceed(senders_and_currencies, CURRENCIES_MAX)
            || self.is_ledger_truncated.get()
    }

    /// Reads a rollup.
    pub fn rollup<'a, F: Fields<'a>>(&self, fields: &mut F) -> Result<Rollup, F::Error> {
        fn empty<K: Ord, V, const MAX: usize>(truncated: bool) -> Latest<K, V, MAX> {
            Latest { entries: [].into(), truncated }
        }
        Ok(Rollup {
            seen: fields.next()?,
            channels: fields.next()?,
            kinds: fields.next()?,
            events: match self.parts.events {
                true => fields.next()?,
                false => Sample {
                    truncated: self.events.map::<(&str, Tally), F>(fields)?,
                    ..Sample::empty()
                },
            },
            traits: match self.parts.traits {
                true => fields.next::<RankedTraits>()?.0,
                false => {
                    let truncated = self.traits.map::<Statement<&str, ValueForm>, F>(fields)?;
                    fields.next::<Count<Precedence>>()?;
                    empty(truncated)
                }
            },
            preferences: match self.parts.preferences {
                true => fields.next()?,
                false => empty(self.preferences.map::<PreferenceForm, F>(fields)?),
            },
            consents: fields.next()?,
            groups: match self.parts.groups {
                true => fields.next()?,
                false => empty(self.groups.map::<GroupForm, F>(fields)?),
            },
            purchases: fields.next()?,
            claimed_purchases: fields.next()?,
            surveys: fields.next()?,
            sentiment: fields.next()?,
            active_days: fields.next()?,
            story: self.story(fields)?,
            decisions: fields.next()?,
            last_alias: fields.next()?,
            removals: fields.next()?,
        })
    }

    /// Reads the story of a rollup.
    fn story<'a, F: Fields<'a>>(&self, fields: &mut F) -> Result<StorySum, F::Error> {
        if self.parts.ledger {
            return fields.next();
        }
        let (notable, books, mut is_truncated, _has_server_order): (_, Vec<BookForm>, bool, bool) =
            fields.next()?;
        for (_sender, Count(entries, _), Count(currencies, _), lacks_entries) in books {
            self.order_entries.add(entries);
            self.senders_and_currencies.add(1 + currencies);
            is_truncated |= lacks_entries;
        }
        self.is_ledger_truncated.set(self.is_ledger_truncated.get() || is_truncated);
        Ok(StorySum { notable, ledger: OrderBook::default() })
    }
}

// The forms of the stored types. A test of the storage compares them with the types themselves.

/// A key of [`Latest`], and its entry.
type Statement<'a, K, V> = ((K, bool), (Timestamp, Sequence, &'a str, V, &'a str));
type PreferenceForm<'a> = Statement<
    'a,
    (&'a str, Option<&'a str>, Origin),
    (ValueForm<'a>, Thousandths, Option<Timestamp>, bool),
>;
type GroupForm<'a> = Statement<'a, &'a str, Count<(&'a str, ValueForm<'a>)>>;
type BookForm<'a> = ((bool, &'a str, System), Count<OrderForm>, Count<(Currency, Purchases)>, bool);
type OrderForm = (
    (Timestamp, Sequence, OrderStep, Option<u64>),
    (Option<Money>, Option<Currency>, Option<u64>),
    Count<(u32, Money)>,
    (bool, Told),
);

/// A value. What it nests is decoded as a [`Value`], which bounds the depth.
#[derive(Deserialize)]
#[expect(dead_code, reason = "its bytes are only passed")]
enum ValueForm<'a> {
    Null,
    Bool(bool),
    Int(i64),
    Decimal(&'a str),
    String(&'a str),
    List(Count<Value>),
    Map(#[serde(borrow)] Count<(&'a str, Value)>),
}

/// The length of a list, or of a map as a list of pairs.
struct Count<T>(usize, PhantomData<T>);

impl<'de, T: Deserialize<'de>> Deserialize<'de> for Count<T> {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        deserializer.deserialize_seq(Self(0, PhantomData))
    }
}

impl<'de, T: Deserialize<'de>> Visitor<'de> for Count<T> {
    type Value = Self;

    fn expecting(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("a list")
    }

    fn visit_seq<A: SeqAccess<'de>>(mut self, mut list: A) -> Result<Self, A::Error> {
        while list.next_element::<T>()?.is_some() {
            self.0 += 1;
        }
        Ok(self)
    }
}
