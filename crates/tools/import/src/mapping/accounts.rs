//! The membership in an account, from the row of a contact.

use serde_json::json;

use super::draft::Draft;
use crate::values::cells::is_missing;

/// Turns the members `groupId` and `account.…` of a contact into a further `group` message.
pub(crate) fn add_membership(contact: &mut Draft) {
    let traits = contact.message.remove("account");
    let is_contact = contact.message.get("type").is_some_and(|kind| kind == "identify");
    let id = contact.message.get("groupId").and_then(|id| id.as_str()).filter(|_| is_contact);
    match id {
        // A placeholder would make colleagues of strangers.
        Some(id) if is_missing(id) || is_zero(id) => {
            contact.remarks.push(format!("`{id}` is no id of an account, and is left out"));
        }
        Some(id) => contact.add_group(json!(id), traits.unwrap_or_else(|| json!({}))),
        None if traits.is_some() => {
            contact.remarks.push("the account is left out: it needs a contact with its id".into());
        }
        None => {}
    }
}

/// Whether an id is 0, also in the form with 18 characters that Salesforce exports.
fn is_zero(id: &str) -> bool {
    id == "000000000000000AAA" || id.bytes().all(|byte| byte == b'0')
}
