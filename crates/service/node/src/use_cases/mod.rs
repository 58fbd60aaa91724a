//! The use cases of a node. Routes, console and tools reach each through the same function.
//!
//! ```text
//! route ───────────────────────┐
//! console, tool ─► NodeService ┴─► Authorized<scope> ─► waits for the guarantee ─► a part
//! ```
//!
//! - A use case is a method of [`Authorized`] with its scope, so no caller reaches it without the
//!   scope. Those of the cluster are methods of [`ClusterAccess`], which records them.
//! - The use case of a [plain operation](acquaint_api::operations) has the name and the arguments
//!   of its declaration. Its route and its method of `Service` call it, or do not compile.
//! - A token for one customer has only the use cases of `customer`. All others refuse it.
//! - A read takes its guarantee, waits for it, and reports its freshness with the outcome.
//! - Futures are boxed, because the compiler copies the body of an `async fn` into each crate that
//!   awaits it. The lookup of one key is the exception: a cached response needs no allocation.

mod accounts;
mod administration;
mod annotation;
mod authorized;
mod cluster;
mod connectors;
mod customer;
mod customers;
mod erasure;
mod experience;
mod exports;
mod facts;
mod forwarding;
mod imports;
mod messages;
mod read;
pub mod scopes;
mod service;

pub use authorized::Authorized;
pub use cluster::{ClusterAccess, NOT_READY};
pub use connectors::{ConnectorAccess, Delivered, DeliveryError};
pub use read::{Chunks, Reached, Read};
pub use service::NodeService;
