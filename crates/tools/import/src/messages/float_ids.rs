//! Ids that a program has read as floating point numbers, and has written as `1001.0`.
//!
//! - They are mended after the id of their message is derived, so a stored row stays a duplicate.
//! - Identifiers stay as they are: a node compares them without the `.0`.

use serde_json::Value;

use crate::mapping::Members;

/// The ids by which a later message finds the order, the ticket or the account of a stored one.
const JOINING: [&str; 4] = ["order_id", "order_number", "ticket_id", "groupId"];

/// Removes the `.0` from the ids of a row. Returns one of them by which messages are joined.
pub(super) fn mend(message: &mut Members) -> Option<String> {
    let mut joining = message.get_mut("groupId").and_then(|value| mend_member("groupId", value));
    for part in ["properties", "traits"] {
        let members = message.get_mut(part).and_then(Value::as_object_mut);
        for (name, value) in members.into_iter().flatten() {
            joining = joining.or(mend_member(name, value));
        }
    }
    let products = message.get_mut("properties").and_then(|all| all.get_mut("products"));
    for product in products.and_then(Value::as_array_mut).into_iter().flatten() {
        for (name, value) in product.as_object_mut().into_iter().flatten() {
            mend_member(name, value);
        }
    }
    joining
}

fn mend_member(name: &str, value: &mut Value) -> Option<String> {
    let whole = value.as_str()?.strip_suffix(".0")?;
    let is_id = ["id", "sku"].contains(&name)
        || ["_id", "Id", "_number"].iter().any(|end| name.ends_with(end));
    if !is_id || whole.is_empty() || !whole.bytes().all(|byte| byte.is_ascii_digit()) {
        return None;
    }
    let written = JOINING.contains(&name).then(|| format!("{whole}.0"));
    *value = whole.to_owned().into();
    written
}
