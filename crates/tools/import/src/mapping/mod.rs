//! The mapping of a table: the targets of its columns, and the message of a row or an order.

pub(crate) mod accounts;
mod column_names;
mod columns;
pub(crate) mod consents;
mod csv_mapping;
mod csv_target;
mod draft;
mod formats;
mod item_sum;
mod kind;
mod layouts;
pub(crate) mod orders;
pub(crate) mod row_state;
pub(crate) mod steps;
pub(crate) mod vendor_ids;
mod words;

pub(crate) use column_names::{comparable, is_code, member, numbered};
pub(crate) use columns::Columns;
pub use csv_mapping::Assignment;
pub(crate) use csv_mapping::Mapping;
pub(crate) use csv_target::{Target, boolean, is_nothing};
pub(crate) use draft::{Draft, Members, object};
pub use formats::Formats;
pub use kind::Kind;
pub(crate) use layouts::{Evidence, Layout, Layouts, Sign};
pub(crate) use words::WORDS;
