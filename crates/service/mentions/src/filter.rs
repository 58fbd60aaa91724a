//! Takes the identifiers of an erased person out of the values of another message.

use std::collections::BTreeMap;

use acquaint_access::Workspace;
use acquaint_profile::{Identifier, Interaction, MessageId, Value};

use super::texts::addresses;

/// The length from which on a value is also replaced within longer texts. A shorter one, such as
/// the login `42`, occurs by chance.
const DISTINCTIVE_BYTES: usize = 6;
const ERASED: &str = "[erased]";

/// Removes these identifiers and all equal values. A message id that has one is replaced too.
pub fn remove_from_texts(workspace: &Workspace, message: &mut Interaction, erased: &[&Identifier]) {
    let filter = Filter { workspace, erased };
    for map in [&mut message.traits, &mut message.properties, &mut message.context] {
        *map = filter.map(std::mem::take(map));
    }
    message.event = message.event.take().map(|event| filter.text(event));
    let id = message.message_id.as_str();
    if filter.text(id.to_owned()) != id {
        message.message_id = MessageId::derived(workspace.secret.pseudonym(id).as_bytes());
    }
}

struct Filter<'a> {
    workspace: &'a Workspace,
    erased: &'a [&'a Identifier],
}

impl Filter<'_> {
    fn map(&self, map: BTreeMap<String, Value>) -> BTreeMap<String, Value> {
        let mut kept = BTreeMap::new();
        for (name, value) in map {
            let Some(value) = self.value(value) else { continue };
            let name = unique_name(self.text(name), |name| kept.contains_key(name));
            kept.insert(name, value);
        }
        kept
    }

    fn value(&self, value: Value) -> Option<Value> {
        match value {
            Value::String(text) => self.field(text).map(|text| Value::String(self.text(text))),
            Value::Int(number) if number.to_string().len() >= DISTINCTIVE_BYTES => {
                self.field(number.to_string()).map(|_| value)
            }
            Value::List(list) => {
                Some(Value::List(list.iter().filter_map(|item| self.value(item)).collect()))
            }
            Value::Map(map) => Some(Value::Map(self.map(map.unpack()).into())),
            other => Some(other),
        }
    }

    /// A text without the values that ingest reads as an erased identifier, in any spelling. `None`
    /// if it is one such value.
    fn field(&self, mut text: String) -> Option<String> {
        let Workspace { namespaces, region, .. } = self.workspace;
        for erased in self.erased {
            let Some((_, spec)) = namespaces.get(erased.namespace.as_str()) else { continue };
            for raw in Identifier::values(spec, &text) {
                let key = Identifier::parse(spec, &raw).map(|one| one.matching_key(spec, region));
                if key.is_ok_and(|key| key == erased.matching_key(spec, region)) {
                    text = (raw.trim() != text.trim()).then(|| text.replace(&raw, ERASED))?;
                }
            }
        }
        Some(text)
    }

    /// Replaces the identifiers within a text, in any letter case.
    fn text(&self, mut text: String) -> String {
        for erased in self.erased.iter().filter(|one| one.value.len() >= DISTINCTIVE_BYTES) {
            let plain = erased.value.to_ascii_lowercase();
            for value in [plain.replace('@', "%40").replace('+', "%2b"), plain] {
                for (start, found) in text.to_ascii_lowercase().rmatch_indices(&value) {
                    text.replace_range(start..start + found.len(), ERASED);
                }
            }
        }
        // A spelling whose place is unknown takes the whole text with it.
        let id = |one: &Identifier| self.workspace.common_id(one);
        let is_erased = |one: &Identifier| self.erased.iter().any(|erased| id(erased) == id(one));
        let remains = addresses(self.workspace, &text).iter().any(is_erased);
        if remains { ERASED.to_owned() } else { text }
    }
}

/// The name of a member, with a number if a replacement has made it equal to another one.
pub fn unique_name(name: String, is_taken: impl Fn(&str) -> bool) -> String {
    if !is_taken(&name) {
        return name;
    }
    let mut numbered = (2..u32::MAX).map(|number| format!("{name} ({number})"));
    numbered.find(|one| !is_taken(one)).unwrap_or_default()
}
