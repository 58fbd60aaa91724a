//! Tests of stories, from interactions on.

#![allow(clippy::unwrap_used)]

mod conversations;
mod laws;
mod matters;
mod opt_outs;
mod orders;
mod own_words;
mod roles;
mod sequences;
mod states;
mod systems;
mod things;

use std::collections::BTreeSet;

use acquaint_profile::reading::{Aliases, Reading};
use acquaint_profile::{
    Flags, Identifier, Identifiers, Interaction, Kind, Namespaces, OrderRules, Profile, Rollup,
    Sequence, Timestamp, Trust, Value, fold,
};
use acquaint_story::{Report, Story};

static NONE: BTreeSet<String> = BTreeSet::new();
const DEFAULT: OrderRules<'_> = OrderRules { sources: &NONE, separate: &NONE, servers_only: false };

/// Interactions from lines `source: Event {properties}`, a minute apart. `web` is a public key.
fn script(lines: &str) -> Vec<Interaction> {
    let namespaces = Namespaces::builtin();
    let user = Identifier::parse(namespaces.require("user_id").unwrap().1, "ada").unwrap();
    let lines = lines.lines().map(str::trim).filter(|line| !line.is_empty());
    let interaction = |(minute, line): (i64, &str)| {
        let (source, rest) = line.split_once(": ").unwrap();
        let (event, properties) = rest.split_at(rest.find('{').unwrap());
        Interaction {
            message_id: format!("m{minute}").parse().unwrap(),
            kind: Kind::Track,
            event: Some(event.trim().to_owned()),
            channel: "server".parse().unwrap(),
            time: Timestamp(minute * 60_000),
            sequence: Sequence::NONE,
            received: Timestamp(0),
            identifiers: Identifiers::new(&namespaces, vec![user.clone()]).unwrap(),
            traits: Default::default(),
            properties: Value::map_from_json("", serde_json::from_str(properties).unwrap())
                .unwrap(),
            context: Default::default(),
            source: source.to_owned(),
            trust: if source == "web" { Trust::Public } else { Trust::Server },
            flags: Flags::NONE,
        }
    };
    (0..).zip(lines).map(interaction).collect()
}

fn profile(interactions: &[Interaction]) -> Profile {
    let aliases = Aliases::default();
    fold(interactions.iter().map(|one| Rollup::of(one).with_story(&Reading::of(one, &aliases))))
}

fn story(interactions: &[Interaction], rules: OrderRules<'_>) -> Story {
    let aliases = Aliases::default();
    let readings = interactions.iter().map(|one| Reading::of(one, &aliases));
    let reports = readings.map(|one| Report::of(&one, &one)).collect();
    Story::of(reports, &profile(interactions).order_rules(rules))
}
