//! The tables of CSV files and workbooks: their header, and their rows alone or in groups.

mod grouped_rows;
pub(crate) mod kept_rows;
mod missing_results;
mod parquet;
#[cfg(test)]
mod stream_tests;
mod survey_headers;
mod table;
pub(crate) mod workbook;

pub(crate) use grouped_rows::GroupedRows;
pub(crate) use parquet::refuse_parquet;
pub(crate) use table::{Shape, Table, is_address};
pub(crate) use workbook::{Unpack, is_packed};
