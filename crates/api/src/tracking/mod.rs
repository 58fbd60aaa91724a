//! Tracking messages, their verdicts and their sources.

pub mod json;
mod message;
mod recorded;
mod source;
mod verdict;

pub use json::quote_long_numbers;
pub use message::{Message, MessageKind, parse_message};
pub use recorded::Recorded;
pub use source::{
    ConnectorBody, ConnectorEventsBody, LeftOutBody, RemarkBody, SampleBody, SourceBody,
    SourcesBody,
};
pub use verdict::{Note, RejectReason, Rejection, Report, Verdict, VerdictKind};
