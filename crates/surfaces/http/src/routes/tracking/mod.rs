//! The tracking API of the SDKs of Segment and RudderStack.

mod batch_forms;
pub(crate) mod cors;
mod endpoints;
mod error_schema;
#[cfg(test)]
mod fuzz;
mod parse;
pub(crate) mod schema;
mod settings;
mod source_config;

pub(crate) use endpoints::{
    TrackingAnswer, body_bytes_max, document, is_endpoint, method_not_allowed, paths, router,
};
pub(crate) use error_schema::TrackingError;
