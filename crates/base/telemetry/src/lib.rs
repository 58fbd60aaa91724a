//! The log of a process, and the traces of its requests.
//!
//! ```text
//! traceparent, or a new id ─► Trace of the task ─┬─► every log line and error
//!                                                ├─► threads for reads, commands to a leader
//!                                                └─► a span for a collector (OTLP)
//! ```
//!
//! - The id of a request is its W3C trace id, so logs and traces need no mapping.
//! - A request costs one allocation and no formatting until a line is logged.
//! - Traces contain no identifier of a customer and no credential.

mod error;
pub mod log;
mod request_id;
pub mod spans;
mod trace;

pub use error::Error;
pub use request_id::{RequestId, TraceParent};
pub use trace::Trace;
