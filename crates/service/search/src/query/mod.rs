//! The query language. `docs/guides/search.md` describes it for users.
//!
//! ```text
//! any    = all { "OR" all }
//! all    = item { item }
//! item   = "-" item | "(" any ")" | [ field ":" ] value
//! value  = word | word "*" | '"' words '"' | range
//! range  = ( ">" | ">=" | "<" | "<=" ) text | text ".." text
//! ```

mod error;
#[cfg(test)]
mod fuzz;
mod parser;
mod plain_text;

pub use error::QueryError;

pub(crate) use plain_text::{bare, is_filler, is_key, read};

/// A part of a query.
#[derive(Clone, Debug, PartialEq)]
pub(crate) enum Node {
    /// Every part matches. Without parts, everyone does.
    All(Vec<Node>),
    /// At least one part matches.
    Any(Vec<Node>),
    /// The part does not match.
    Not(Box<Node>),
    /// A value, in one field or in any.
    Clause(Clause),
}

/// A value, in one field or in any.
#[derive(Clone, Debug, PartialEq)]
pub(crate) struct Clause {
    /// The name of the field.
    pub(crate) field: Option<String>,
    /// The value.
    pub(crate) value: Value,
    /// The place of the value in the query: the number of its first character, from 1.
    pub(crate) column: usize,
}

/// The value of a clause.
#[derive(Clone, Debug, PartialEq)]
pub(crate) enum Value {
    /// Text without spaces. It can have several words, such as an email address.
    Word {
        /// The text.
        text: String,
        /// Whether words that begin with it match, too.
        is_prefix: bool,
    },
    /// Words in this order.
    Phrase(String),
    /// A range of numbers or times. A missing end is open.
    Range {
        /// The lower end.
        from: Option<End>,
        /// The upper end.
        to: Option<End>,
    },
}

/// An end of a range.
#[derive(Clone, Debug, PartialEq)]
pub(crate) struct End {
    /// The number or time.
    pub(crate) text: String,
    /// Whether it belongs to the range.
    pub(crate) is_included: bool,
}
