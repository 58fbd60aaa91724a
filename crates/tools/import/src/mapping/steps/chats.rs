//! The rows of a chat that are not one message of their customer's conversation as they stand.
//!
//! - A request and its answer become one transcript. As two messages with one time, they would
//!   invent a first response.
//! - A reply loses the identifiers of the employee who wrote it. A node joins it by its
//!   conversation.

use acquaint_profile::reading::Side;
use serde_json::Value;

use crate::mapping::draft::{Draft, Members, object};

/// Reads the members `chat.…`.
pub(super) fn complete(row: &mut Draft) -> Result<(), String> {
    let Some(chat) = row.message.remove("chat") else { return Ok(()) };
    if chat["senders"] == true && is_reply(&row.message) {
        row.message.retain(|name, _| !["userId", "anonymousId", "traits"].contains(&name.as_str()));
        if let Some(Value::Object(context)) = row.message.get_mut("context") {
            context.remove("externalIds");
        }
    }
    let turns = [("Customer", "question"), ("Answer", "answer")].into_iter();
    let turns =
        turns.filter_map(|(side, member)| Some(format!("{side}: {}", chat[member].as_str()?)));
    let transcript = Vec::from_iter(turns).join("\n");
    if transcript.is_empty() {
        return Ok(());
    }
    match object(&mut row.message, "properties")?.insert("transcript".to_owned(), transcript.into())
    {
        None => Ok(()),
        Some(_) => Err("`transcript` has two values".to_owned()),
    }
}

/// Whether an employee or a bot writes.
pub(crate) fn is_reply(message: &Members) -> bool {
    let side = message.get("properties").and_then(|all| Side::parse(all["from"].as_str()?));
    side.is_some_and(|side| side != Side::Customer)
}
