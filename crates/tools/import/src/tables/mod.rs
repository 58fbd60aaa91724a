//! The tables of CSV files and workbooks: their header, and their rows alone or by order.

pub(crate) mod kept_rows;
mod missing_results;
mod order_rows;
mod parquet;
#[cfg(test)]
mod stream_tests;
mod survey_headers;
mod table;
pub(crate) mod workbook;

pub(crate) use order_rows::OrderRows;
pub(crate) use parquet::refuse_parquet;
pub(crate) use table::{Shape, Table, is_address};
pub(crate) use workbook::{Unpack, is_packed};
