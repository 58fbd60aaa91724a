//! The mapping of a table: the targets of its columns, and the message of a row or an order.

mod column_names;
pub(crate) mod consents;
mod csv_mapping;
mod csv_target;
mod draft;
mod layouts;
pub(crate) mod orders;
mod words;

pub(crate) use column_names::{comparable, is_code, member, numbered};
pub use csv_mapping::Assignment;
pub(crate) use csv_mapping::{Columns, Mapping};
pub use csv_target::Formats;
pub(crate) use csv_target::{Target, boolean};
pub(crate) use draft::{Draft, Members};
pub(crate) use layouts::{Layout, Layouts};
pub(crate) use words::WORDS;
