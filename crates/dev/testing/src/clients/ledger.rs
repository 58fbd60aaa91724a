//! Compares the messages that clients sent with an export.
//!
//! - An acknowledged message is in the export exactly once, after any fault.
//! - A message with a lost response is in the export once or not at all. No other message is there.
//! - Profiles count every interaction once.

use std::collections::{BTreeMap, BTreeSet};

use serde_json::Value;

/// The sent and acknowledged messages, by message id.
#[derive(Clone, Debug, Default)]
pub struct SentMessages {
    sent: BTreeSet<String>,
    acknowledged: BTreeSet<String>,
}

impl SentMessages {
    /// Records a message. Call it before sending.
    pub fn send(&mut self, id: &str) {
        self.sent.insert(id.to_owned());
    }

    /// Whether a message was sent.
    pub fn was_sent(&self, id: &str) -> bool {
        self.sent.contains(id)
    }

    /// Records an acknowledgement.
    pub fn acknowledge(&mut self, id: &str) {
        assert!(self.sent.contains(id), "{id} was acknowledged and not sent");
        self.acknowledged.insert(id.to_owned());
    }

    /// Adds the messages of another client.
    pub fn extend(&mut self, other: &Self) {
        self.sent.extend(other.sent.iter().cloned());
        self.acknowledged.extend(other.acknowledged.iter().cloned());
    }

    /// The number of acknowledged messages.
    pub fn acknowledged(&self) -> usize {
        self.acknowledged.len()
    }

    /// Checks an export of a time without messages in flight.
    ///
    /// # Errors
    /// The first difference, in words.
    pub fn check(&self, export: &[u8]) -> Result<(), String> {
        let export = Export::read(export)?;
        self.check_messages(&export)?;
        let stored = export.messages.len() as u64;
        if export.counted != stored {
            return Err(format!(
                "{stored} interactions are stored and profiles count {}",
                export.counted
            ));
        }
        Ok(())
    }

    /// Checks the messages of any strong export. Profiles may not count those in flight yet.
    ///
    /// # Errors
    /// The first difference, in words.
    pub fn check_in_flight(&self, export: &[u8]) -> Result<(), String> {
        self.check_messages(&Export::read(export)?)
    }

    fn check_messages(&self, export: &Export) -> Result<(), String> {
        let lost: Vec<_> =
            self.acknowledged.iter().filter(|id| !export.messages.contains_key(*id)).collect();
        if !lost.is_empty() {
            return Err(format!(
                "{} of {} acknowledged messages are lost, such as {:?}",
                lost.len(),
                self.acknowledged.len(),
                &lost[..lost.len().min(5)]
            ));
        }
        for (id, times) in &export.messages {
            if !self.sent.contains(id) {
                return Err(format!("{id} is in the export and was never sent"));
            }
            if *times != 1 {
                return Err(format!("{id} is in the export {times} times"));
            }
        }
        Ok(())
    }
}

/// The part of an export that the ledger checks.
#[derive(Debug, Default)]
struct Export {
    /// The number of copies of each message.
    messages: BTreeMap<String, u32>,
    /// The sum of the interactions that profiles count.
    counted: u64,
}

impl Export {
    fn read(export: &[u8]) -> Result<Self, String> {
        let mut read = Self::default();
        for line in export.split(|byte| *byte == b'\n') {
            if line.is_empty() {
                continue;
            }
            let line: Value = serde_json::from_slice(line)
                .map_err(|error| format!("the export is not NDJSON: {error}"))?;
            if let Some(id) = line["interaction"]["messageId"].as_str() {
                *read.messages.entry(id.to_owned()).or_default() += 1;
            } else if let Some(count) = line["profile"]["seen"]["interactions"].as_u64() {
                read.counted += count;
            } else {
                return Err(format!("unexpected line in the export: {line}"));
            }
        }
        Ok(read)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn ledger() -> SentMessages {
        let mut ledger = SentMessages::default();
        ledger.send("a");
        ledger.send("b");
        ledger.acknowledge("a");
        ledger
    }

    fn export(counted: u64, ids: &[&str]) -> String {
        let mut lines = format!("{{\"profile\":{{\"seen\":{{\"interactions\":{counted}}}}}}}\n");
        for id in ids {
            lines += &format!("{{\"interaction\":{{\"messageId\":\"{id}\"}}}}\n");
        }
        lines
    }

    #[test]
    fn an_acknowledged_message_is_in_the_export_once() {
        let check = |counted, ids: &[&str]| ledger().check(export(counted, ids).as_bytes());
        assert_eq!(check(1, &["a"]), Ok(()));
        assert_eq!(check(2, &["a", "b"]), Ok(()));
        for (counted, ids, reason) in [
            (1, &["b"][..], "lost"),
            (2, &["a", "a"], "2 times"),
            (2, &["a", "c"], "never sent"),
            (2, &["a"], "profiles count 2"),
        ] {
            let error = check(counted, ids).expect_err(reason);
            assert!(error.contains(reason), "{error}");
        }
    }
}
