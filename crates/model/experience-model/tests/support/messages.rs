//! Makes interactions, and a customer of them.

use std::collections::{BTreeMap, BTreeSet};

use acquaint_experience_model::{Customer, Definitions, History, Statements};
use acquaint_profile::reading::{Aliases, Reading};
use acquaint_profile::{
    Flags, Identifier, Identifiers, Interaction, Kind, Namespaces, OrderRules, Rollup, Sequence,
    Timestamp, Trust, Value, fold,
};

/// A message of a server on the channel `web`. The event `identify` sets traits.
pub(crate) fn message(time: i64, event: &str, fields: serde_json::Value) -> Interaction {
    let namespaces = Namespaces::builtin();
    let email = namespaces.get("email").expect("it is built in").1;
    let email = Identifier::parse(email, "ada@shop.example").expect("an address");
    let fields = Value::map_from_json("fields", fields).expect("an object");
    let (kind, traits, properties) = match event {
        "identify" => (Kind::Identify, fields, BTreeMap::new()),
        _ => (Kind::Track, BTreeMap::new(), fields),
    };
    Interaction {
        message_id: format!("m{time}-{}", event.replace(' ', "")).parse().expect("an id"),
        kind,
        event: Some(event.to_owned()),
        channel: "web".parse().expect("a channel"),
        time: Timestamp(time),
        sequence: Sequence::NONE,
        received: Timestamp(time),
        identifiers: Identifiers::new(&namespaces, vec![email]).expect("one identifier"),
        traits,
        properties,
        context: BTreeMap::new(),
        source: "server".to_owned(),
        trust: Trust::Server,
        flags: Flags::NONE,
    }
}

pub(crate) fn with_customer<T>(
    sent: &[Interaction],
    definitions: &Definitions,
    ask: impl FnOnce(&Customer<'_>) -> T,
) -> T {
    let (aliases, mut history) = (Aliases::default(), History::default());
    for reading in sent.iter().map(|interaction| Reading::of(interaction, &aliases)) {
        // A node can meet an interaction both in the timeline and in the index.
        (0..2).for_each(|_| history.add(&reading, &reading, definitions));
        history.statements.extend(Statements::of(definitions, || Rollup::of(reading.interaction)));
    }
    with_history(sent, &history, definitions, ask)
}

pub(crate) fn with_history<T>(
    sent: &[Interaction],
    history: &History,
    definitions: &Definitions,
    ask: impl FnOnce(&Customer<'_>) -> T,
) -> T {
    let (aliases, none) = (Aliases::default(), BTreeSet::new());
    let profile =
        fold(sent.iter().map(|one| Rollup::of(one).with_story(&Reading::of(one, &aliases))));
    let identifiers = Vec::from_iter(sent[0].identifiers.iter().cloned());
    let rules = OrderRules { sources: &none, separate: &none, servers_only: false };
    ask(&Customer::new(&profile, &identifiers, history, rules, &aliases, definitions))
}
