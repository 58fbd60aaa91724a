//! The people at one address, who keep their anonymous ids from run to run.
//!
//! An import gives the first name at an address the plain id, and each other one an id with the
//! hash of the name. In a list that changes, the next person would take over the first one's
//! profile.

use std::collections::HashMap;

use serde_json::Value;

use super::hash;
use super::rows::parsed;
use super::state::{Resident, State};
use crate::error::Error;
use crate::messages::{ADDRESSES, Entry, Reject, identifiers, name_hash};

/// The length of a derived id without the hash of a name.
const PLAIN_BYTES: usize = "contact-".len() + 24;

/// A row at an address.
struct Named {
    line: u64,
    name: u32,
    has_plain_id: bool,
}

/// Gives each such row the id that its name had. Returns the residents by line.
pub(super) fn keep_ids(
    items: &mut [Result<Entry, Reject>],
    state: &State,
) -> Result<HashMap<u64, Resident>, Error> {
    let mut addresses: HashMap<String, Vec<Named>> = HashMap::new();
    for entry in items.iter().flatten().filter(|entry| !entry.is_further) {
        if let Some((plain, named)) = Named::of(entry)? {
            addresses.entry(plain).or_default().push(named);
        }
    }
    let (mut residents, mut new_ids) = (HashMap::new(), HashMap::new());
    for (plain, rows) in addresses {
        let stored = |id: &str| state.rows.get(&hash(&format!("anonymous_id:{id}")));
        let with_name = |name: u32| format!("{plain}-{name:08x}");
        let first = stored(&plain).and_then(|row| row.resident);
        let is_shared = first.is_some_and(|first| first.is_shared)
            || rows.iter().any(|row| row.name != rows[0].name);
        let owner = match first {
            // The only person at an address can change their name.
            Some(_) if !is_shared => Some(rows[0].name),
            Some(first) => Some(first.name),
            // Nobody has the plain id at the address of an organisation.
            None if rows.iter().all(|row| !row.has_plain_id) => None,
            None => {
                rows.iter().map(|row| row.name).find(|name| stored(&with_name(*name)).is_none())
            }
        };
        for Named { line, name, has_plain_id } in rows {
            residents.insert(line, Resident { name, is_shared });
            match (owner == Some(name), has_plain_id) {
                (true, false) => drop(new_ids.insert(line, plain.clone())),
                (false, true) => drop(new_ids.insert(line, with_name(name))),
                _ => {}
            }
        }
    }
    for entry in items.iter_mut().flatten() {
        if let Some(id) = new_ids.get(&entry.line) {
            let mut message = parsed(entry)?;
            message.insert("anonymousId".to_owned(), id.as_str().into());
            entry.json = Value::Object(message).to_string();
        }
    }
    Ok(residents)
}

impl Named {
    /// The row with the plain id of its addresses, unless another identifier tells it apart.
    fn of(entry: &Entry) -> Result<Option<(String, Self)>, Error> {
        // Most rows of most lists have a login.
        if !entry.json.contains("\"contact-") {
            return Ok(None);
        }
        let message = parsed(entry)?;
        let id = message.get("anonymousId").and_then(Value::as_str).unwrap_or_default();
        let has_only_addresses = !message.contains_key("userId")
            && identifiers(&message).iter().all(|one| ADDRESSES.contains(&one.namespace.as_str()));
        let plain =
            id.get(..PLAIN_BYTES).filter(|_| id.starts_with("contact-") && has_only_addresses);
        Ok(plain.zip(name_hash(&message)).map(|(plain, name)| {
            (plain.to_owned(), Self { line: entry.line, name, has_plain_id: plain == id })
        }))
    }
}
