//! Finds email addresses and phone numbers in the values of a message.
//!
//! An address counts in any text. A number counts only in a member that is named like a phone
//! number, since ids and amounts have the same form.

use std::convert::Infallible;

use acquaint_access::{Mention, ThirdParties, Workspace};
use acquaint_profile::{Identifier, Interaction, Value};

/// The properties with the address of the sender: their paths in lower case, with letters only.
const OF_SENDER: [&str; 8] = [
    "email",
    "emailaddress",
    "customeremail",
    "useremail",
    "contactemail",
    "buyeremail",
    "billingemail",
    "billingaddressemail",
];
/// The parts of names of members with a phone number.
const OF_PHONES: [&str; 3] = ["phone", "mobile", "tel"];

/// The wanted identifiers in the values of a message.
#[derive(Default)]
pub struct InTexts {
    /// The identifiers, as the message spells them.
    pub identifiers: Vec<Identifier>,
    /// The one that a property gives as the address of the sender, as in an order of a guest.
    pub sender: Option<Identifier>,
}

/// Searches the properties, traits, context and name of a message.
pub fn in_texts(
    workspace: &Workspace,
    message: &Interaction,
    is_wanted: &dyn Fn(&Identifier) -> bool,
) -> InTexts {
    let mut walk = Walk { workspace, message, is_wanted, found: InTexts::default() };
    let Interaction { properties, traits, context, event, .. } = message;
    for (members, path) in [(properties, Some("")), (traits, None), (context, None)] {
        members.iter().for_each(|(name, value)| walk.member(path, name, value));
    }
    event.iter().for_each(|event| walk.text(event));
    walk.found
}

/// The valid email addresses in a text, also in the encoding of URLs.
pub(super) fn addresses(workspace: &Workspace, text: &str) -> Vec<Identifier> {
    let mut found = Vec::new();
    if text.contains('@') || text.contains("%40") {
        let Ok(_) = ThirdParties::new([], []).remove(text, |mention, value| {
            if mention == Mention::Address {
                found.extend(parsed(workspace, "email", value));
            }
            Ok::<_, Infallible>(false)
        });
    }
    found
}

/// The valid identifiers in a field.
fn parsed(workspace: &Workspace, namespace: &str, field: &str) -> Vec<Identifier> {
    let Some((_, spec)) = workspace.namespaces.get(namespace) else { return Vec::new() };
    let values = Identifier::values(spec, field);
    values.iter().filter_map(|value| Identifier::parse(spec, value).ok()).collect()
}

struct Walk<'a> {
    workspace: &'a Workspace,
    message: &'a Interaction,
    is_wanted: &'a dyn Fn(&Identifier) -> bool,
    found: InTexts,
}

impl Walk<'_> {
    /// `parent` is the path of the map, as long as it can lead to the address of the sender.
    fn member(&mut self, parent: Option<&str>, name: &str, value: &Value) {
        self.text(name);
        let letters = name.chars().filter(char::is_ascii_alphabetic);
        let letters: String = letters.map(|letter| letter.to_ascii_lowercase()).collect();
        let path = parent.map(|parent| [parent, &letters].concat());
        let path = path.filter(|path| OF_SENDER.iter().any(|one| one.starts_with(path)));
        self.value(path.as_deref(), OF_PHONES.iter().any(|part| letters.contains(part)), value);
    }

    fn value(&mut self, path: Option<&str>, is_phone: bool, value: &Value) {
        match value {
            Value::Map(map) => map.iter().for_each(|(name, one)| self.member(path, name, &one)),
            Value::List(list) => list.iter().for_each(|one| self.value(None, is_phone, &one)),
            Value::Int(number) if is_phone => self.phones(&number.to_string()),
            Value::String(text) => {
                self.text(text);
                if is_phone {
                    self.phones(text);
                } else if path.is_some_and(|path| OF_SENDER.contains(&path))
                    && let [only] = &parsed(self.workspace, "email", text)[..]
                    && self.found.identifiers.contains(only)
                {
                    self.found.sender = Some(only.clone());
                }
            }
            _ => {}
        }
    }

    fn text(&mut self, text: &str) {
        self.add(addresses(self.workspace, text));
    }

    fn phones(&mut self, field: &str) {
        self.add(parsed(self.workspace, "phone", field));
    }

    /// Identity knows the identifiers of the message, so they are no find.
    fn add(&mut self, identifiers: Vec<Identifier>) {
        for one in identifiers {
            let is_known =
                self.message.identifiers.contains(&one) || self.found.identifiers.contains(&one);
            if !is_known && (self.is_wanted)(&one) {
                self.found.identifiers.push(one);
            }
        }
    }
}
