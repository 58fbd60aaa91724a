//! The rows of a list, each under the key by which the next run knows it.
//!
//! The key is the login, or else the anonymous id, which stands for all identifiers of the row. So
//! two people who share one address or card stay two rows.

use std::collections::HashMap;

use serde_json::{Value, json};

use super::{ROWS_MAX, hash};
use crate::error::Error;
use crate::mapping::{Members, consents, object};
use crate::messages::{ADDRESSES, Entry, Item, Reject, identifier};
use crate::values::cells::{self, NAMESPACES};

/// The size of all messages of a list.
const BYTES_MAX: usize = 1 << 30;

/// The messages of a file, in its order.
#[derive(Default)]
pub(super) struct Rows {
    /// Each with the hash of its key. A reject and a message without an identifier have none.
    pub(super) all: Vec<(Option<String>, Result<Entry, Reject>)>,
    /// The lines that repeat the customer of an earlier one, and are joined to it.
    pub(super) repeats: u64,
}

/// All messages and rejects of a list.
pub(super) fn read(lines: impl Iterator<Item = Item>) -> Result<Vec<Result<Entry, Reject>>, Error> {
    let (mut items, mut count, mut bytes) = (Vec::new(), 0, 0);
    for item in lines {
        let item = item?;
        count += usize::from(!item.as_ref().is_ok_and(|entry| entry.is_further));
        bytes += item.as_ref().map_or_else(|one| one.content.len(), |one| one.json.len());
        if count > ROWS_MAX || bytes > BYTES_MAX {
            let limit = format!("{ROWS_MAX} rows and {} MiB of messages", BYTES_MAX >> 20);
            return Err(Error::Invalid(format!("a snapshot exceeds limit {limit}")));
        }
        items.push(item);
    }
    Ok(items)
}

impl Rows {
    pub(super) fn of(items: Vec<Result<Entry, Reject>>) -> Result<Self, Error> {
        let (mut rows, mut places) = (Self::default(), HashMap::<String, usize>::new());
        for item in items {
            let key = item.as_ref().ok().map(key_of).transpose()?.flatten();
            let earlier = key.as_ref().and_then(|key| places.get(key)).copied();
            match (earlier.map(|place| &mut rows.all[place].1), item) {
                (Some(Ok(first)), Ok(later)) => {
                    rows.repeats += u64::from(!later.is_further);
                    join(first, &later)?;
                }
                (_, item) => {
                    places.extend(key.clone().map(|key| (key, rows.all.len())));
                    rows.all.push((key, item));
                }
            }
        }
        Ok(rows)
    }
}

pub(super) fn parsed(entry: &Entry) -> Result<Members, Error> {
    serde_json::from_str(&entry.json).map_err(Error::Preview)
}

fn key_of(entry: &Entry) -> Result<Option<String>, Error> {
    let message = parsed(entry)?;
    let kind = message.get("type").and_then(Value::as_str);
    if !entry.is_further && kind != Some("identify") {
        let line = entry.line;
        return Err(Error::Invalid(format!(
            "a snapshot is a list of contacts, but line {line} is no contact"
        )));
    }
    let of = |namespace, member| identifier(&NAMESPACES, namespace, message.get(member));
    let Some(customer) = of("user_id", "userId").or_else(|| of("anonymous_id", "anonymousId"))
    else {
        return Ok(None);
    };
    Ok(Some(hash(&match kind {
        Some("identify") => customer.to_string(),
        Some("group") => json!([customer.to_string(), message.get("groupId")]).to_string(),
        _ => json!([customer.to_string(), message.get("messageId")]).to_string(),
    })))
}

/// Adds a later row of the same customer. Its traits hold, but no refusal and no address is lost.
fn join(first: &mut Entry, later: &Entry) -> Result<(), Error> {
    let (mut message, later) = (parsed(first)?, Value::Object(parsed(later)?));
    let invalid = |reason| Error::Invalid(format!("line {}: {reason}", first.line));
    for (name, value) in later["traits"].as_object().into_iter().flatten() {
        let old =
            object(&mut message, "traits").map_err(invalid)?.insert(name.clone(), value.clone());
        if let Some(old) = old.filter(|old| old != value && !first.is_further) {
            keep_address(&mut message, name, &old);
        }
    }
    let context = &later["context"];
    for (purpose, one) in
        context["consent"]["categoryPreferences"].as_object().into_iter().flatten()
    {
        consents::put(&mut message, purpose, *one == true).map_err(invalid)?;
    }
    context["externalIds"].as_array().into_iter().flatten().for_each(|id| add_id(&mut message, id));
    first.json = Value::Object(message).to_string();
    Ok(())
}

/// Keeps an email address or a phone that is no longer a trait of the message as its identifier.
pub(super) fn keep_address(message: &mut Members, name: &str, value: &Value) {
    if !ADDRESSES.contains(&name) {
        return;
    }
    let text = value.as_str().map_or_else(|| value.to_string(), str::to_owned);
    for one in cells::identifiers(name, &text) {
        if identifier(&NAMESPACES, name, Some(&one.as_str().into())).is_some() {
            add_id(message, &json!({"type": name, "id": one, "collection": "users"}));
        }
    }
}

pub(super) fn add_id(message: &mut Members, id: &Value) {
    if let Ok(context) = object(message, "context")
        && let Value::Array(all) = context.entry("externalIds").or_insert(json!([]))
        && !all.contains(id)
    {
        all.push(id.clone());
    }
}
