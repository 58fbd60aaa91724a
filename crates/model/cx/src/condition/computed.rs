//! The definitions of computed traits. `docs/reference/computed-traits.md` describes them.

use std::collections::BTreeSet;

use serde_json::Value as Json;

use super::{Data, Events, Path};
use crate::invalid::{Cursor, Invalid};

/// The most items in the value of `unique` and `recent`.
const ITEMS_MAX: usize = 100;
/// The items of `recent` without a `limit`.
const RECENT_ITEMS_DEFAULT: usize = 5;
/// The longest description.
const SAYS_BYTES_MAX: usize = 1_024;

const OPERATORS: [(&str, Operator); 11] = [
    ("count", Operator::Count),
    ("sum", Operator::Sum),
    ("mean", Operator::Mean),
    ("min", Operator::Min),
    ("max", Operator::Max),
    ("first", Operator::First),
    ("last", Operator::Last),
    ("most_frequent", Operator::MostFrequent),
    ("unique", Operator::Unique),
    ("unique_count", Operator::UniqueCount),
    ("recent", Operator::Recent),
];

/// A function from the selected events to a value.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum Operator {
    Count,
    Sum,
    Mean,
    Min,
    Max,
    First,
    Last,
    MostFrequent,
    Unique,
    UniqueCount,
    Recent,
}

/// The definition of a value that follows from the events of a customer.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct ComputedTrait {
    pub(crate) events: Events,
    pub(crate) operator: Operator,
    /// None for `count`, and for the time of the first or the last event.
    pub(crate) property: Option<Path>,
    /// The most items of a list.
    pub(crate) limit: usize,
    is_in_context: bool,
}

impl ComputedTrait {
    /// Parses a definition.
    pub fn parse(definition: &Json) -> Result<Self, Invalid> {
        let at = Cursor { json: definition, pointer: String::new() };
        at.only(&["of", "op", "property", "limit", "says", "context"])?;
        at.optional("says", check_description)?;
        let events = events(&at.require("of")?)?;
        let operator = operator(&at.require("op")?)?;
        Ok(Self {
            events,
            operator,
            property: property(&at, operator)?,
            limit: limit(&at, operator)?,
            is_in_context: at.optional("context", Cursor::boolean)?.unwrap_or_default(),
        })
    }

    /// Whether the context of a customer has it.
    pub fn is_in_context(&self) -> bool {
        self.is_in_context
    }

    /// Whether another definition gives the same values.
    pub fn computes_as(&self, other: &Self) -> bool {
        *self == Self { is_in_context: self.is_in_context, ..other.clone() }
    }

    /// The property whose content the value has. A count and a time have none.
    pub fn shown_property(&self) -> Option<&str> {
        let path = self.property.as_ref().filter(|_| self.operator != Operator::UniqueCount);
        path.map(|path| &*path.0)
    }

    /// The data that decides the value.
    pub fn reads(&self) -> BTreeSet<Data> {
        let event = || self.events.name.written.clone();
        let mut data = BTreeSet::from([Data::Event(event())]);
        for path in self.paths() {
            data.extend([Data::Property(event(), path.head().to_owned()), Data::Texts]);
        }
        data
    }

    /// The properties that it reads.
    pub(crate) fn paths(&self) -> impl Iterator<Item = Path> {
        self.events.paths().chain(self.property.clone())
    }
}

fn check_description(at: &Cursor<'_>) -> Result<(), Invalid> {
    match at.json.as_str() {
        Some(text) if text.len() <= SAYS_BYTES_MAX => Ok(()),
        _ => Err(at.expected(format!("a text of at most {SAYS_BYTES_MAX} bytes"))),
    }
}

fn events(at: &Cursor<'_>) -> Result<Events, Invalid> {
    at.only(&["did", "where", "channel", "within", "between", "before", "after"])?;
    let (events, _) = Events::parse("did", at)?;
    Ok(events)
}

fn operator(at: &Cursor<'_>) -> Result<Operator, Invalid> {
    let given = at.json.as_str().unwrap_or_default();
    let found = OPERATORS.iter().find(|(name, _)| *name == given);
    found.map(|(_, operator)| *operator).ok_or_else(|| {
        Invalid::unknown(&at.pointer, "an operator", given, &OPERATORS.map(|(name, _)| name))
    })
}

fn property(at: &Cursor<'_>, operator: Operator) -> Result<Option<Path>, Invalid> {
    match (at.get("property"), operator) {
        (Some(given), Operator::Count) => {
            Err(given.expected("no property beside `count`: `unique_count` counts values"))
        }
        (Some(given), _) => Ok(Some(Path(given.name()?.into()))),
        (None, Operator::Count | Operator::First | Operator::Last) => Ok(None),
        (None, _) => Err(Invalid::new("/property", "the name of a property of the events")),
    }
}

fn limit(at: &Cursor<'_>, operator: Operator) -> Result<usize, Invalid> {
    match (at.get("limit"), operator) {
        (None, Operator::Recent) => Ok(RECENT_ITEMS_DEFAULT),
        (None, _) => Ok(ITEMS_MAX),
        (Some(given), Operator::Recent | Operator::Unique) => {
            let limit = given.json.as_u64().and_then(|limit| usize::try_from(limit).ok());
            let valid = limit.filter(|limit| (1..=ITEMS_MAX).contains(limit));
            valid.ok_or_else(|| given.expected(format!("an integer from 1 to {ITEMS_MAX}")))
        }
        (Some(given), _) => Err(given.expected("a limit only beside `recent` and `unique`")),
    }
}
