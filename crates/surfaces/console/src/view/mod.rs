//! The pieces that pages are made of. Each is a pure function from responses to markup.

pub(crate) mod account;
pub(crate) mod cards;
mod interaction;
pub(crate) mod members;
mod parts;
pub(crate) mod plots;
pub(crate) mod story;
mod text;
pub(crate) mod trend;
mod url;

pub(crate) use interaction::{changes, hit, interaction};
pub(crate) use parts::{
    card, empty, heading, hidden, incomplete, more, options, problem, table, tabs,
};
pub(crate) use text::{counted, day, identifier, minute, number, sentence, spaced, text};
pub(crate) use url::Url;
