//! The clock of the use cases.

use std::time::{SystemTime, UNIX_EPOCH};

use acquaint_profile::Timestamp;

/// The current time. A write reads it once, and the command carries it from there on. A read uses
/// it to find out which preferences have expired.
pub fn now() -> Timestamp {
    let since = SystemTime::now().duration_since(UNIX_EPOCH).unwrap_or_default();
    Timestamp(i64::try_from(since.as_millis()).unwrap_or(i64::MAX))
}
