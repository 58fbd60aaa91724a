//! The language of segments and stages. `docs/reference/conditions.md` describes it.
//!
//! - A condition is true or false. A missing value fails every comparison, and `not`, `is_not`,
//!   `not_in` and `did_not` are exact complements.
//! - Every leaf compares the values of one source.

mod comparison;
mod computed;
mod events;
mod named;
mod parse;
mod path;
mod reads;

use acquaint_profile::Currency;
use acquaint_profile::reading::Data;
use serde_json::Value as Json;

pub(crate) use comparison::{Comparison, Test};
pub use computed::ComputedTrait;
pub(crate) use computed::Operator;
pub(crate) use events::{Events, Name, Take};
pub use named::customer_measures;
pub(crate) use named::{Named, text_measures};
pub(crate) use path::{IN_CONTEXT, Path, Paths, items};

use crate::span::Span;

/// A condition on a customer.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Condition {
    pub(crate) root: Node,
    pub(crate) leaves: Vec<Leaf>,
}

#[derive(Debug, Clone, PartialEq, Eq)]
pub(crate) enum Node {
    All(Vec<Node>),
    Any(Vec<Node>),
    Not(Box<Node>),
    /// The index of a leaf.
    Leaf(usize),
}

#[derive(Debug, Clone, PartialEq, Eq)]
pub(crate) struct Leaf {
    pub(crate) pointer: String,
    pub(crate) source: Source,
    pub(crate) test: Comparison,
    pub(crate) is_negated: bool,
    pub(crate) json: Json,
}

/// The origin of the values that a leaf compares.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(crate) enum Source {
    Trait(Path),
    Group {
        path: Path,
        reads_claims: bool,
    },
    Preference {
        topic: String,
        scope: Option<String>,
    },
    Identifier(String),
    Consent(String),
    Events(Box<Events>),
    Seen(Option<Span>),
    Channel(String, Option<Span>),
    ActiveDays(Option<Span>),
    Emotion(String, Option<Span>),
    /// A measure, with the data that it reads.
    Measure(Named, Option<Currency>, &'static [Data]),
    Stage,
    Segment(String),
    Computed(String),
}

impl Condition {
    /// The computed traits that it names.
    pub fn computed(&self) -> impl Iterator<Item = &str> {
        self.leaves.iter().filter_map(|leaf| match &leaf.source {
            Source::Computed(name) => Some(name.as_str()),
            _ => None,
        })
    }

    /// The segments that it names.
    pub fn segments(&self) -> impl Iterator<Item = &str> {
        self.leaves.iter().filter_map(|leaf| match &leaf.source {
            Source::Segment(name) => Some(name.as_str()),
            _ => None,
        })
    }
}
