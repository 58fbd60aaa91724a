//! An old message, as an interaction of a store or as a line of an export.

use acquaint_profile::{Flags, Interaction, Trust, Value};
use serde_json::Value as Json;

/// The namespace of the ids that other systems have for a customer.
const VENDOR_IDS: &str = "vendor_id";

/// The parts of a message that an amendment reads or changes.
pub(super) trait Message {
    fn id(&self) -> &str;
    fn source(&self) -> &str;
    fn channel(&self) -> &str;
    /// The name of a tracked event.
    fn event(&self) -> Option<&str>;
    fn vendor_ids(&self) -> Vec<&str>;
    /// Whether its traits, or those of its context, have this member.
    fn has_trait(&self, name: &str) -> bool;
    fn has_context(&self, name: &str) -> bool;
    fn property(&self, name: &str) -> Option<Json>;
    fn mark_context(&mut self, name: &str);
    fn mark_properties(&mut self, name: &str);
    /// Flags the order of a server, unless a list of sources has decided. Returns whether it has.
    fn mark_order_source(&mut self) -> bool;
    fn rename_property(&mut self, from: &str, to: &str);
    /// Makes it another event, without properties.
    fn replace_event(&mut self, event: &str);
}

impl Message for Interaction {
    fn id(&self) -> &str {
        self.message_id.as_str()
    }

    fn source(&self) -> &str {
        &self.source
    }

    fn channel(&self) -> &str {
        self.channel.as_str()
    }

    fn event(&self) -> Option<&str> {
        self.tracked_event()
    }

    fn vendor_ids(&self) -> Vec<&str> {
        let ids = self.identifiers.iter().filter(|one| one.namespace.as_str() == VENDOR_IDS);
        ids.map(|one| one.value.as_str()).collect()
    }

    fn has_trait(&self, name: &str) -> bool {
        self.traits.contains_key(name)
            || self.context.get("traits").is_some_and(|traits| traits.get(name).is_some())
    }

    fn has_context(&self, name: &str) -> bool {
        self.context.contains_key(name)
    }

    fn property(&self, name: &str) -> Option<Json> {
        self.properties.get(name).map(Value::to_json)
    }

    fn mark_context(&mut self, name: &str) {
        self.context.insert(name.to_owned(), Value::Bool(true));
    }

    fn mark_properties(&mut self, name: &str) {
        self.properties.insert(name.to_owned(), Value::Bool(true));
    }

    fn mark_order_source(&mut self) -> bool {
        let is_open = self.trust == Trust::Server
            && !self.flags.contains(Flags::ORDER_SOURCE)
            && !self.flags.contains(Flags::NO_ORDER_SOURCE);
        if is_open {
            self.flags |= Flags::ORDER_SOURCE;
        }
        is_open
    }

    fn rename_property(&mut self, from: &str, to: &str) {
        if let Some(value) = self.properties.remove(from) {
            self.properties.insert(to.to_owned(), value);
        }
    }

    fn replace_event(&mut self, event: &str) {
        self.event = Some(event.to_owned());
        self.properties.clear();
    }
}

/// The object of a line. A member of another type than an export's stays, and the node rejects it.
impl Message for Json {
    fn id(&self) -> &str {
        self["messageId"].as_str().unwrap_or_default()
    }

    fn source(&self) -> &str {
        self["source"].as_str().unwrap_or_default()
    }

    fn channel(&self) -> &str {
        self["channel"].as_str().unwrap_or_default()
    }

    fn event(&self) -> Option<&str> {
        self["event"].as_str().filter(|_| self["type"] == "track")
    }

    fn vendor_ids(&self) -> Vec<&str> {
        let all = self["identifiers"].as_array().into_iter().flatten().filter_map(Json::as_str);
        all.filter_map(|one| one.strip_prefix(VENDOR_IDS)?.strip_prefix(':')).collect()
    }

    fn has_trait(&self, name: &str) -> bool {
        self["traits"].get(name).or(self["context"]["traits"].get(name)).is_some()
    }

    fn has_context(&self, name: &str) -> bool {
        self["context"].get(name).is_some()
    }

    fn property(&self, name: &str) -> Option<Json> {
        self["properties"].get(name).cloned()
    }

    fn mark_context(&mut self, name: &str) {
        insert(self, "context", name, true.into());
    }

    fn mark_properties(&mut self, name: &str) {
        insert(self, "properties", name, true.into());
    }

    fn mark_order_source(&mut self) -> bool {
        let is_open = self["trust"] == "server" && self["orderSource"].is_null();
        if is_open {
            self["orderSource"] = true.into();
        }
        is_open
    }

    fn rename_property(&mut self, from: &str, to: &str) {
        let properties = self.get_mut("properties").and_then(Json::as_object_mut);
        if let Some(value) = properties.and_then(|all| all.remove(from)) {
            insert(self, "properties", to, value);
        }
    }

    fn replace_event(&mut self, event: &str) {
        if let Some(members) = self.as_object_mut() {
            members.insert("event".to_owned(), event.into());
            members.remove("properties");
        }
    }
}

/// Puts a value into a section of a line, such as its context.
pub(crate) fn insert(line: &mut Json, section: &str, name: &str, value: Json) {
    let Some(members) = line.as_object_mut() else { return };
    let section = members.entry(section).or_insert_with(|| Json::Object(Default::default()));
    if let Some(section) = section.as_object_mut() {
        section.insert(name.to_owned(), value);
    }
}
