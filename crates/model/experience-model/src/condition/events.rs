//! Conditions on events: `did`, `did_not`, `first_did` and `last_did`.

use acquaint_profile::Value;
use acquaint_profile::reading::plain_name;

use super::comparison::{Comparison, OF_NUMBERS, Type, time};
use super::{Path, parse};
use crate::invalid::{Cursor, Invalid};
use crate::span::Span;
use crate::zone::When;

/// The properties in one `where`.
const FILTERS_MAX: usize = 16;

/// The name of an event.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(crate) struct Name {
    pub(crate) written: String,
    pub(crate) plain: String,
}

/// A selection of events, and the value that is taken of them.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(crate) struct Events {
    pub(crate) name: Name,
    pub(crate) filters: Vec<(Path, Comparison)>,
    pub(crate) channel: Option<String>,
    pub(crate) within: Option<Span>,
    pub(crate) not_within: Option<Span>,
    pub(crate) before: Option<When>,
    pub(crate) after: Option<When>,
    pub(crate) take: Take,
}

#[derive(Debug, Clone, PartialEq, Eq)]
pub(crate) enum Take {
    Count,
    /// The sum of a property. It is missing unless the count passes.
    Sum(Path, Comparison),
    /// Whether the first event of the name is selected.
    First,
    Last,
    /// Whether another event follows one of them in time.
    Then(Name, Span),
    /// Whether the time after the last one has run out without another event.
    ThenNot(Name, Span),
}

impl Name {
    fn parse(at: &Cursor<'_>) -> Result<Self, Invalid> {
        let written = at.name()?;
        Ok(Self { plain: plain_name(&written).into_owned(), written })
    }
}

impl Events {
    /// Parses a leaf whose kind is `head`.
    pub(super) fn parse(head: &str, at: &Cursor<'_>) -> Result<(Self, Comparison), Invalid> {
        let (take, test) = Self::parse_take(head, at)?;
        let mut own = Self {
            name: Name::parse(&at.require(head)?)?,
            filters: at.optional("where", filters)?.unwrap_or_default(),
            channel: at.optional("channel", parse::channel)?,
            within: None,
            not_within: None,
            before: None,
            after: at.optional("after", time)?,
            take,
        };
        if !matches!(own.take, Take::Then(..) | Take::ThenNot(..)) {
            own.within = at.optional("within", Span::parse)?;
        }
        if let Some(before) = at.get("before") {
            (own.not_within, own.before) = (Span::parse(&before).ok(), time(&before).ok());
            if own.not_within.is_none() && own.before.is_none() {
                return Err(before.expected("a duration such as 30d, or a day such as 2026-01-31"));
            }
        }
        if let Some(between) = at.get("between") {
            let ends = between.items(2, 2)?;
            let (far, near) = (Span::parse(&ends[0])?, Span::parse(&ends[1])?);
            if own.within.or(own.not_within).is_some() {
                return Err(between.expected("either `between`, or `within` and `before`"));
            }
            if far.ms() <= near.ms() {
                return Err(between.expected(r#"the longer duration first, as in ["90d", "30d"]"#));
            }
            (own.within, own.not_within) = (Some(far), Some(near));
        }
        Ok((own, test))
    }

    fn parse_take(head: &str, at: &Cursor<'_>) -> Result<(Take, Comparison), Invalid> {
        let common = [head, "where", "channel", "within", "between", "before", "after"];
        let only = |further: &[&str]| at.only(&[&common, further].concat());
        let is_true = Comparison::is(Value::Bool(true));
        if let "first_did" | "last_did" = head {
            only(&[])?;
            return Ok((if head == "first_did" { Take::First } else { Take::Last }, is_true));
        }
        if let Some(then) = ["then", "then_not"].into_iter().find(|name| at.get(name).is_some()) {
            only(&[then])?;
            let take = if then == "then" { Take::Then } else { Take::ThenNot };
            let span = Span::parse(&at.require("within")?)?;
            return Ok((take(Name::parse(&at.require(then)?)?, span), is_true));
        }
        let times = parse::times(at)?;
        let Some(sum) = at.get("sum") else {
            if let Some(loose) = OF_NUMBERS.iter().find_map(|name| at.get(name)) {
                return Err(loose.expected("a comparison within `times`, or beside `sum`"));
            }
            only(&["times", "sum", "then", "then_not"])?;
            return Ok((Take::Count, times));
        };
        only(&[&["times", "sum"], OF_NUMBERS].concat())?;
        // Here `before` and `after` select events, and do not compare the sum.
        let mut json = at.json.clone();
        json.as_object_mut()
            .into_iter()
            .for_each(|all| all.retain(|name, _| !common.contains(&&**name)));
        let rest = Cursor { json: &json, pointer: at.pointer.clone() };
        let take = Take::Sum(Path(sum.name()?.into()), times);
        Ok((take, Comparison::required_in(&rest, Type::Number)?))
    }

    /// The properties that it reads.
    pub(crate) fn paths(&self) -> impl Iterator<Item = Path> {
        let summed = if let Take::Sum(path, _) = &self.take { Some(path) } else { None };
        self.filters.iter().map(|(path, _)| path).chain(summed).cloned()
    }
}

fn filters(at: &Cursor<'_>) -> Result<Vec<(Path, Comparison)>, Invalid> {
    let fields = at.fields()?;
    if fields.len() > FILTERS_MAX {
        return Err(at.expected(format!("at most {FILTERS_MAX} properties")));
    }
    let filters = fields.iter().map(|(name, at)| {
        let path = Path(at.checked_name(name)?.into());
        let test = Comparison::parse(at, Type::Any)?.of(&path);
        Ok((path, test))
    });
    filters.collect()
}
