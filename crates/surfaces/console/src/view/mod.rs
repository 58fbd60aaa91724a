//! The pieces that pages are made of. Each is a function from responses to markup.

pub(crate) mod account;
pub(crate) mod cards;
mod interaction;
pub(crate) mod members;
mod parts;
pub(crate) mod plots;
pub(crate) mod story;
pub(crate) mod terms;
mod text;
mod url;
mod zone;

pub(crate) use interaction::{changes, hit, interaction};
pub(crate) use parts::{
    card, empty, heading, hidden, incomplete, limited, more, options, problem, table, tabs,
};
pub(crate) use text::{
    amount, counted, day, duration, identifier, minute, name_text, number, sentence, spaced, text,
    time_text, value,
};
pub(crate) use url::Url;
pub(crate) use zone::{in_zone, local, zone_name};
