//! The HTTP server of a node: the tracking API, the profile API, health, metrics and documentation.
//!
//! This crate translates between HTTP and the use cases of [`acquaint_node::Authorized`]:
//!
//! - `server` accepts connections, also while the node is starting;
//! - `checked_router` applies the checks around every request, by the classes in `route_table`;
//! - `access` authenticates the caller: a handler can only reach the node through its extractors;
//! - `request` reads bodies and parameters;
//! - `routes` has the plain operations in `routes::declared`, the tracking API in
//!   `routes::tracking`, and one file for each other resource.
//!
//! Invariants:
//!
//! - Every error response is JSON in one of the two forms of the API.
//! - Everything that is read, decompressed, queued or streamed has a limit.
//! - A successful tracking response has a verdict for every message. If an outcome is unknown, the
//!   whole response is 503, and it is safe to repeat the request.
//! - The OpenAPI document at `/openapi.json` contains every route.

mod access;
mod app;
mod arrival;
mod checked_router;
mod clients;
mod compression;
mod entity_tag;
mod extractors;
mod failure;
mod json_text;
mod metrics;
mod openapi;
mod options;
mod places;
mod request;
mod route_table;
mod router;
mod routes;
mod server;

pub use access::BootstrapAuth;
pub use options::Options;
pub use route_table::{Class, classify};
pub use server::{Error, Server, router, serve};
