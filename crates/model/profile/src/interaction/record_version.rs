//! The version of the record from which a connector has last repeated the placement of an order.
//!
//! Each webhook of a shop repeats the placement as a duplicate. The stored message keeps the
//! greatest version among them, so their order of arrival does not matter.

use super::Interaction;
use crate::{Timestamp, Value};

/// The member of the context. It has a list of times, of which the first that differs decides.
const VERSION: &str = "recordVersion";

impl Interaction {
    /// The version. It is empty if the message states none.
    pub fn record_version(&self) -> Vec<Timestamp> {
        let Some(Value::List(times)) = self.context.get(VERSION) else { return Vec::new() };
        times.iter().filter_map(|time| Timestamp::parse_rfc3339(time.as_str()?).ok()).collect()
    }

    /// Takes the version of a duplicate, if that is later. Returns whether it has.
    pub fn raise_record_version(&mut self, duplicate: &Self) -> bool {
        let is_later = duplicate.record_version() > self.record_version();
        if let Some(version) = duplicate.context.get(VERSION).filter(|_| is_later) {
            self.context.insert(VERSION.to_owned(), version.clone());
        }
        is_later
    }
}
