//! The values in cells: numbers, dates, phones, lists, and marks for a missing value.

pub(crate) mod cells;
mod date_spellings;
mod dates;
pub(crate) mod numbers;
pub(crate) mod phones;
pub(crate) mod secrets;

pub use dates::{DateOrder, Dates, time_zone};
