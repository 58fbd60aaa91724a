//! The consents and the external ids in the context of RudderStack's SDKs.

use acquaint_api::tracking::{Message, MessageKind, Note};
use acquaint_profile::Namespaces;
use serde_json::{Map, Value, json};

/// Copies the lists of `context.consentManagement` into `context.consent.categoryPreferences`, from
/// which consents are read. Of two contradictory entries, the opt-out holds.
pub(crate) fn with_consents(mut message: Message) -> Message {
    // An exported message states what it stated at its first receipt.
    let lists = message.context.get("consentManagement").filter(|_| message.recorded.is_none());
    let Some(lists) = lists else { return message };
    let (mut decisions, mut is_whole) = (Vec::new(), true);
    for (list, granted) in
        [(&lists["allowedConsentIds"], true), (&lists["deniedConsentIds"], false)]
    {
        is_whole &= list.is_array() || list.is_null();
        for id in list.as_array().into_iter().flatten() {
            match id {
                Value::String(id) if id.trim().is_empty() => {}
                Value::String(id) => decisions.push((id.trim().to_owned(), granted)),
                Value::Number(id) => decisions.push((id.to_string(), granted)),
                _ => is_whole = false,
            }
        }
    }
    for (purpose, granted) in decisions {
        let consent = object(&mut message.context, "consent");
        match consent.and_then(|consent| object(consent, "categoryPreferences")) {
            Some(all) if granted && all.contains_key(&purpose) => {}
            Some(all) => _ = all.insert(purpose, granted.into()),
            None => is_whole = false,
        }
    }
    message.notes.extend((!is_whole).then_some(Note::FactNotTaken));
    message
}

/// The object with this name, which is created if it is absent. `None` for another type.
fn object<'a>(of: &'a mut Map<String, Value>, name: &str) -> Option<&'a mut Map<String, Value>> {
    let member = of.entry(name).or_insert(Value::Null);
    if member.is_null() {
        *member = json!({});
    }
    member.as_object_mut()
}

/// The ids of `context.externalId: [{type, id}]` whose type is a namespace, with this namespace.
/// `brazeExternalId` is `braze_external_id`. The ids of a `group` call can be those of the group.
pub(super) fn external_ids<'a>(
    message: &'a Message,
    namespaces: &'a Namespaces,
) -> impl Iterator<Item = (String, &'a Value)> {
    let entries = message.context.get("externalId").filter(|_| message.kind != MessageKind::Group);
    entries.and_then(Value::as_array).into_iter().flatten().filter_map(|entry| {
        let namespace = snake_case(entry["type"].as_str()?);
        namespaces.get(&namespace).is_some().then_some((namespace, &entry["id"]))
    })
}

fn snake_case(name: &str) -> String {
    let (mut snake, mut is_in_word) = (String::new(), false);
    for letter in name.chars() {
        if is_in_word && letter.is_ascii_uppercase() {
            snake.push('_');
        }
        is_in_word = letter.is_ascii_lowercase() || letter.is_ascii_digit();
        snake.push(if " -.".contains(letter) { '_' } else { letter.to_ascii_lowercase() });
    }
    snake
}
