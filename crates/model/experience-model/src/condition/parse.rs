//! Parses conditions. Every field is either understood or an error with its place.

use acquaint_profile::{Channel, Currency, Value};
use serde_json::Value as Json;

use super::comparison::{OF_NUMBERS, OPERATORS, Type};
use super::named::{NAMED, Named, customer_measures};
use super::{Comparison, Condition, Events, Leaf, Node, Path, Source};
use crate::account::CLAIMS;
use crate::invalid::{Cursor, Invalid};
use crate::settings::Tone;
use crate::span::Span;

const LEAVES_MAX: usize = 64;
/// The deepest nesting of `all`, `any` and `not`.
const DEPTH_MAX: usize = 8;
/// The fields that name the kind of a condition. `channel` is last, because others can have it.
const KINDS: &[&str] = &[
    "all",
    "any",
    "not",
    "trait",
    "preference",
    "group",
    "identifier",
    "consent",
    "did",
    "did_not",
    "first_did",
    "last_did",
    "seen",
    "active_days",
    "measure",
    "stage",
    "emotion",
    "in_segment",
    "computed",
    "channel",
];
/// The fields that are neither a kind nor an operator.
const FURTHER: &[&str] = &[
    "where", "times", "within", "between", "sum", "then", "then_not", "scope", "currency", CLAIMS,
];

impl Condition {
    /// Parses the field `when` of a definition.
    pub fn parse(when: &Json) -> Result<Self, Invalid> {
        Self::read(&Cursor { json: when, pointer: "/when".to_owned() })
    }

    pub(crate) fn read(at: &Cursor<'_>) -> Result<Self, Invalid> {
        let mut leaves = Vec::new();
        Ok(Self { root: node(at, 0, &mut leaves)?, leaves })
    }
}

fn node(at: &Cursor<'_>, depth: usize, leaves: &mut Vec<Leaf>) -> Result<Node, Invalid> {
    let (kind, head) = kind(at)?;
    if let "all" | "any" | "not" = kind {
        at.only(&[kind])?;
        if depth == DEPTH_MAX {
            return Err(at.expected(format!("a depth of at most {DEPTH_MAX}")));
        }
        if kind == "not" {
            return Ok(Node::Not(Box::new(node(&head, depth + 1, leaves)?)));
        }
        let items = head.items(1, LEAVES_MAX)?;
        let parts = items.iter().map(|item| node(item, depth + 1, leaves));
        let parts = parts.collect::<Result<_, _>>()?;
        return Ok(if kind == "all" { Node::All(parts) } else { Node::Any(parts) });
    }
    if leaves.len() == LEAVES_MAX {
        return Err(at.expected(format!("at most {LEAVES_MAX} leaves in a condition")));
    }
    let (source, test) = leaf(kind, &head, at)?;
    let is_negated = kind == "did_not" || kind == "stage" && at.json["is"] == false;
    let (pointer, json) = (at.pointer.clone(), at.json.clone());
    leaves.push(Leaf { pointer, source, test, is_negated, json });
    Ok(Node::Leaf(leaves.len() - 1))
}

fn kind<'a>(at: &Cursor<'a>) -> Result<(&'static str, Cursor<'a>), Invalid> {
    let fields = at.fields()?;
    KINDS.iter().find_map(|kind| Some((*kind, at.get(kind)?))).ok_or_else(|| {
        let mut fields = fields.iter();
        match fields.find(|(name, _)| !OPERATORS.contains(name) && !FURTHER.contains(name)) {
            Some((name, at)) => Invalid::unknown(&at.pointer, "a condition", name, KINDS),
            None => at.expected(format!("a condition ({})", KINDS.join(", "))),
        }
    })
}

fn leaf(kind: &str, head: &Cursor<'_>, at: &Cursor<'_>) -> Result<(Source, Comparison), Invalid> {
    let compared = |further: &[&str], values| {
        at.only(&[&[kind], further, OPERATORS].concat())?;
        Comparison::required_in(at, values)
    };
    let flag = || {
        at.only(&[kind, "is"])?;
        Ok(Comparison::is(Value::Bool(at.optional("is", Cursor::boolean)?.unwrap_or(true))))
    };
    let counted = || {
        let operators = if at.get("times").is_some() { &[] } else { OF_NUMBERS };
        at.only(&[&[kind, "within", "times"], operators].concat())?;
        Comparison::among(at, Type::Number)?.map_or_else(|| times(at), Ok)
    };
    let within = || at.optional("within", Span::parse);
    Ok(match kind {
        "trait" => {
            let path = Path(head.name()?.into());
            let test = compared(&[], Type::Any)?.of(&path);
            (Source::Trait(path), test)
        }
        "group" => {
            let path = Path(head.name()?.into());
            // Only a leaf that was stored before the field existed lacks it.
            let reads_claims = at.optional(CLAIMS, Cursor::boolean)?.unwrap_or(true);
            (Source::Group { path, reads_claims }, compared(&[CLAIMS], Type::Any)?)
        }
        "preference" => {
            let (topic, scope) = (head.name()?, at.optional("scope", Cursor::name)?);
            (Source::Preference { topic, scope }, compared(&["scope"], Type::Any)?)
        }
        "identifier" => (Source::Identifier(head.name()?), compared(&[], Type::Text)?),
        "computed" => (Source::Computed(head.name()?), compared(&[], Type::Any)?),
        "consent" => (Source::Consent(head.name()?), flag()?),
        "in_segment" => (Source::Segment(head.name()?), flag()?),
        "stage" => (Source::Stage, flag().and(Comparison::parse(head, Type::Text))?),
        "seen" => {
            at.only(&[kind, "within"])?;
            (Source::Seen(within()?), Comparison::is(Value::Bool(head.boolean()?)))
        }
        "active_days" => {
            at.only(&[kind, "within"])?;
            if let Some(Span::Milliseconds(_)) = within()? {
                return Err(at.require("within")?.expected("days or weeks, such as 30d"));
            }
            (Source::ActiveDays(within()?), Comparison::parse(head, Type::Number)?)
        }
        "channel" => {
            // It can also be the filter of a misspelled `did`.
            at.only(&[KINDS, FURTHER, OPERATORS].concat())?;
            (Source::Channel(channel(head)?, within()?), counted()?)
        }
        "measure" => measure(kind, &head.name()?, at)?,
        "emotion" => match format!("emotion.{}", head.name()?) {
            name if customer_measures().any(|known| known == name) => measure(kind, &name, at)?,
            _ => (Source::Emotion(head.name()?.to_lowercase(), within()?), counted()?),
        },
        _ => {
            let (events, test) = Events::parse(kind, at)?;
            (Source::Events(Box::new(events)), test)
        }
    })
}

fn measure(kind: &str, name: &str, at: &Cursor<'_>) -> Result<(Source, Comparison), Invalid> {
    let known = Vec::from_iter(customer_measures());
    let Some(index) = known.iter().position(|known| *known == name) else {
        return Err(Invalid::unknown(&at.require(kind)?.pointer, "a measure", name, &known));
    };
    let (_, data, values, measure) = NAMED[index];
    let is_amount = matches!(measure, Named::Aov | Named::ClvHistoric | Named::ClvPredicted);
    let further: &[&str] = if is_amount { &["currency"] } else { &[] };
    at.only(&[&[kind], further, OPERATORS].concat())?;
    let test = Comparison::required_in(at, values)?;
    if let Named::Class(survey) = measure {
        let classes = [Tone::Negative, Tone::Neutral, Tone::Positive].map(|one| survey.class(one));
        test.check_names(&at.pointer, "a class", &classes)?;
    }
    let currency = at.optional("currency", |at| {
        Currency::parse(&at.name()?).ok_or_else(|| at.expected("three letters such as EUR"))
    })?;
    Ok((Source::Measure(measure, currency, data), test))
}

/// The comparison in `times`, by default at least once.
pub(super) fn times(at: &Cursor<'_>) -> Result<Comparison, Invalid> {
    let times = at.optional("times", |times| Comparison::parse(times, Type::Number))?;
    Ok(times.unwrap_or_else(Comparison::positive))
}

pub(super) fn channel(at: &Cursor<'_>) -> Result<String, Invalid> {
    let channel = at.json.as_str().and_then(|name| name.parse::<Channel>().ok());
    Ok(channel.ok_or_else(|| at.expected("the name of a channel, such as web"))?.to_string())
}
