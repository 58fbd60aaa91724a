//! A row as a message, before the parts with a time of their own become further messages.

use acquaint_profile::reading::ID_SYSTEM;
use serde_json::{Map, Value, json};

/// The traits by which a further message reaches the customer of its row.
const PERSON: [&str; 5] = ["email", "phone", "firstName", "lastName", "name"];

/// The members of a message.
pub(crate) type Members = Map<String, Value>;

/// The content of a row or of an order.
#[derive(Debug, Default)]
pub(crate) struct Draft {
    pub(crate) message: Members,
    /// Whether the table has events.
    pub(crate) is_event: bool,
    /// Whether its values are cells, which a spreadsheet can have changed.
    pub(crate) has_cells: bool,
    /// The message from which its id is derived, if that is not its own.
    pub(crate) stands_for: Option<Members>,
    /// Dated consents, later steps of an order, and a membership.
    pub(crate) further: Vec<Members>,
    /// The id of the customer in the system whose export the table is.
    pub(crate) vendor_id: Option<String>,
    /// The times of the row that can also mean a later moment, each with that moment.
    pub(crate) latest: Members,
    /// The values that were left out or kept as text.
    pub(crate) remarks: Vec<String>,
}

impl Draft {
    /// Adds an event of the same customer.
    pub(crate) fn add_event(&mut self, event: &str, time: Option<&Value>, mut properties: Value) {
        // The step is about a thing of the same system as its row.
        let system = self.message.get("properties").and_then(|all| all.get(ID_SYSTEM));
        if let Some(system) = system {
            properties[ID_SYSTEM] = system.clone();
        }
        let mut further = self.customer();
        let own = [("type", json!("track")), ("event", json!(event)), ("properties", properties)];
        let own = own.into_iter().chain(time.map(|time| ("timestamp", time.clone())));
        further.extend(own.map(|(name, value)| (name.to_owned(), value)));
        self.further.push(further);
    }

    /// Adds a `group` message of the same customer.
    pub(crate) fn add_group(&mut self, id: Value, traits: Value) {
        let mut further = self.customer();
        // Its `traits` are those of the account.
        if let Some(own) = further.insert("traits".to_owned(), traits) {
            further.entry("context").or_insert_with(|| json!({}))["traits"] = own;
        }
        further.extend([("type".to_owned(), json!("group")), ("groupId".to_owned(), id)]);
        self.further.push(further);
    }

    /// The members of a further message that name the customer and the time.
    fn customer(&self) -> Members {
        let only = |members: &Members, names: &[&str]| -> Members {
            let found = names.iter().filter_map(|name| members.get_key_value(*name));
            found.map(|(name, value)| (name.clone(), value.clone())).collect()
        };
        let mut further = only(&self.message, &["userId", "anonymousId", "timestamp"]);
        for (part, names) in
            [("traits", &PERSON[..]), ("context", &["externalIds", "channel", "undated"])]
        {
            if let Some(Value::Object(members)) = self.message.get(part) {
                further.insert(part.to_owned(), only(members, names).into());
            }
        }
        further
    }
}

/// The object at a member, which is added if it is missing.
pub(crate) fn object<'a>(map: &'a mut Members, key: &str) -> Result<&'a mut Members, String> {
    map.entry(key)
        .or_insert_with(|| Value::Object(Map::new()))
        .as_object_mut()
        .ok_or_else(|| format!("`{key}` has a value and cannot have members"))
}
