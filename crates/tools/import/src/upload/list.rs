//! A named list of the customers of a file, for a segment.
//!
//! Membership is a trait in a message of its own. So the rows keep their derived ids, a row that
//! is stored already still joins, and undo and erasure need nothing new.

use serde_json::{Value, json};

use crate::mapping::member;
use crate::messages::{derive_id, identifiers};

/// A list.
#[derive(Clone)]
pub struct List(String);

impl List {
    /// The characters of a name.
    pub const NAME_CHARS_MAX: usize = 48;

    /// The list with a name such as `Spring fair`, which becomes `spring_fair`.
    pub fn named(text: &str) -> Result<Self, String> {
        let ascii = any_ascii::any_ascii(text);
        let (name, max) = (member(&ascii), Self::NAME_CHARS_MAX);
        if name.len() > max || !ascii.contains(char::is_alphanumeric) {
            return Err(format!("the name of a segment needs 1 to {max} letters and digits"));
        }
        Ok(Self(name))
    }

    /// The name of its segment.
    pub fn name(&self) -> &str {
        &self.0
    }

    /// The condition of its segment.
    pub fn condition(&self) -> Value {
        json!({"trait": self.trait_name(), "is": true})
    }

    pub(super) fn trait_name(&self) -> String {
        format!("list_{}", self.0)
    }

    /// The message by which the customer of a row joins. It has the time of the row, and where
    /// possible one identifier, so that it is no evidence of identity.
    pub(super) fn membership(&self, row: &str) -> Option<String> {
        let row: Value = serde_json::from_str(row).ok()?;
        let mut message = json!({"type": "identify", "traits": {self.trait_name(): true}});
        let key = if row["userId"].is_null() { "anonymousId" } else { "userId" };
        message[key] = row[key].clone();
        // Several customers can use one browser.
        if key == "anonymousId" && !row[key].as_str().is_some_and(|id| id.starts_with("contact-")) {
            let others = identifiers(row.as_object()?).into_iter().map(|one| {
                json!({"type": one.namespace.as_str(), "id": one.value, "collection": "users"})
            });
            message["context"] = json!({"externalIds": Vec::from_iter(others)});
        }
        message["messageId"] = derive_id(&message.to_string()).into();
        if let Some(time) = row.get("timestamp") {
            message["timestamp"] = time.clone();
        }
        Some(message.to_string())
    }
}
