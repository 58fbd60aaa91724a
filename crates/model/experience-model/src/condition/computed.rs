//! The definitions of computed traits. `docs/reference/computed-traits.md` describes them.

use std::collections::BTreeSet;

use acquaint_profile::reading::Data;
use serde_json::Value as Json;

use super::{Events, Path};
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

/// Other events that take selected ones out: a purchase takes out the views of its product.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(crate) struct Unless {
    pub(crate) events: Events,
    /// The property in which both events agree.
    pub(crate) same: Path,
}

/// The definition of a value that follows from the events of a customer.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct ComputedTrait {
    pub(crate) events: Events,
    pub(crate) unless: Option<Unless>,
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
        let of = at.require("of")?;
        let events = events(&of, "unless")?;
        let operator = operator(&at.require("op")?)?;
        let property = property(&at, operator)?;
        Ok(Self {
            events,
            unless: of.optional("unless", |at| unless(at, property.as_ref()))?,
            operator,
            property,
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
        let mut data = BTreeSet::new();
        for (events, paths) in self.selections() {
            data.insert(Data::Event(events.name.written.clone()));
            data.extend(paths.iter().flat_map(|path| path.reads(&events.name.written)));
        }
        data
    }

    /// Each selection of events, with the properties that it reads of them.
    pub(crate) fn selections(&self) -> impl Iterator<Item = (&Events, BTreeSet<Path>)> {
        let same = self.unless.as_ref().map(|unless| unless.same.clone());
        let own = (&self.events, self.property.clone());
        let all = [own].into_iter().chain(self.unless.iter().map(|one| (&one.events, None)));
        all.map(move |(events, property)| {
            (events, events.paths().chain(property).chain(same.clone()).collect())
        })
    }
}

fn check_description(at: &Cursor<'_>) -> Result<(), Invalid> {
    match at.json.as_str() {
        Some(text) if text.len() <= SAYS_BYTES_MAX => Ok(()),
        _ => Err(at.expected(format!("a text of at most {SAYS_BYTES_MAX} bytes"))),
    }
}

/// A selection of events, beside which one further field can stand.
fn events(at: &Cursor<'_>, further: &str) -> Result<Events, Invalid> {
    at.only(&["did", "where", "channel", "within", "between", "before", "after", further])?;
    let mut json = at.json.clone();
    json.as_object_mut().map(|fields| fields.remove(further));
    let (events, _) = Events::parse("did", &Cursor { json: &json, pointer: at.pointer.clone() })?;
    Ok(events)
}

fn unless(at: &Cursor<'_>, property: Option<&Path>) -> Result<Unless, Invalid> {
    let events = events(at, "same")?;
    let same = at.optional("same", Cursor::name)?.map(|name| Path(name.into()));
    let expected = "the property in which both events agree, such as product_id";
    let missing = || Invalid::new(&format!("{}/same", at.pointer), expected);
    Ok(Unless { events, same: same.or_else(|| property.cloned()).ok_or_else(missing)? })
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
