//! Builds stores from a sample that has got rows and log entries which no sample has.

#![allow(clippy::unwrap_used)]

use std::collections::{BTreeMap, BTreeSet};

use acquaint_config::Config;
use acquaint_identity::{Contribution, EvidenceIdentifier, Rank};
use acquaint_profile::{
    Flags, Identifiers, Interaction, Kind, MessageId, Namespaces, Timestamp, Trust, Value,
    strand_id,
};
use acquaint_storage::command::REVOKE_INTERACTIONS_MAX;
use acquaint_storage::row::{EntryRow, InteractionRow, PayloadRow, PositionRow, WorkspaceRow};
use acquaint_storage::{
    Anchor, GroupId, InteractionId, Key, KeyRange, MessageHash, Order, Read, Slot, Store,
    StoreOptions,
};
use rocksdb::{DB, Options};
use serde::Serialize;

use super::tests::Sample;
use crate::old::anchors::OldMessage;

/// The variants of the old commands.
const INGEST: u32 = 0;
const FENCE: u32 = 8;

fn value(body: &impl Serialize) -> Vec<u8> {
    [vec![1, 0], bincode::serde::encode_to_vec(body, bincode::config::standard()).unwrap()].concat()
}

/// The fields of an interaction in the formats 1 to 3.
fn released(one: &Interaction) -> impl Serialize {
    let head = (&one.message_id, one.kind, &one.event, &one.channel, one.time, one.received);
    let content = (&one.identifiers, &one.traits, &one.properties, &one.context);
    (head, content, &one.source, one.trust, one.flags)
}

/// A sample with flat rows, and one of its revoked messages.
struct Edited {
    sample: Sample,
    revoked: OldMessage,
    /// The key of that message.
    key: Vec<u8>,
    group: GroupId,
    last: PositionRow,
}

impl Edited {
    fn new() -> Self {
        let sample = Sample::of("e4eb9d30");
        let (old, map) = sample.open();
        let all = (0..Slot::COUNT).flat_map(|slot| old.interactions(slot, &[]).unwrap());
        let (key, _, revoked) =
            all.map(Result::unwrap).find(|(.., one)| !one.revoked_by.is_empty()).unwrap();
        let group = map.group_of(Slot::of(&revoked.anchor));
        let last = old.last(group).unwrap().unwrap();
        Self { sample, revoked, key, group, last }
    }

    fn put(&self, family: &str, records: impl IntoIterator<Item = (Vec<u8>, Vec<u8>)>) {
        let path = self.sample.data().join("db");
        let families = DB::list_cf(&Options::default(), &path).unwrap();
        let db = DB::open_cf(&Options::default(), &path, families).unwrap();
        for (key, record) in records {
            db.put_cf(db.cf_handle(family).unwrap(), key, record).unwrap();
        }
    }

    fn append(&self, commands: Vec<Vec<u8>>) {
        let entries = (self.last.index + 1..).zip(commands).map(|(index, command)| {
            let key = [&self.group.number().to_be_bytes()[..], &index.to_be_bytes()].concat();
            let position = PositionRow { index, ..self.last };
            (key, value(&EntryRow { position, payload: PayloadRow::Command(command.into()) }))
        });
        self.put("log", entries);
    }

    /// Another message in the strand of the revoked one.
    fn sibling(&self, id: &str, time: Timestamp) -> Interaction {
        Interaction { message_id: id.parse().unwrap(), time, ..self.revoked.interaction.clone() }
    }

    fn contribution(&self, first_name: &str) -> impl serde::Serialize {
        let first_name = Some(first_name.to_owned());
        released_contribution(Contribution {
            first_name,
            ..self.revoked.contribution.clone().unwrap()
        })
    }

    fn ingest(&self, id: &str, time: Timestamp) -> Vec<u8> {
        let OldMessage { workspace, anchor, strand, interaction, .. } = &self.revoked;
        let identifiers = vec![EvidenceIdentifier {
            id: acquaint_identity::IdentifierId(anchor.0),
            rank: Rank(0),
            canonical: interaction.identifiers.anchor().value.clone(),
        }];
        let sibling = self.sibling(id, time);
        let message =
            (released(&sibling), false, strand, anchor, identifiers, self.contribution("ada"));
        value(&(INGEST, workspace, vec![message]))
    }
}

/// A contribution as the releases wrote it.
fn released_contribution(one: Contribution) -> impl serde::Serialize {
    (one.trust, one.alias, one.from_mail, one.day, one.first_name, one.birth_date)
}

#[test]
fn a_message_stays_revoked_in_a_strand_beyond_the_limit_of_a_revocation() {
    let edited = Edited::new();
    let OldMessage { workspace, anchor, strand, interaction, revoked_by, .. } = &edited.revoked;
    let row = |interaction: Interaction, first_name, revoked_by| {
        // Without traits, the stored name counts.
        let interaction = Interaction { traits: BTreeMap::new(), ..interaction };
        let contribution = edited.contribution(first_name);
        value(&(released(&interaction), strand, contribution, revoked_by))
    };
    let earlier = (1..=REVOKE_INTERACTIONS_MAX as i64).map(|number| {
        let time = Timestamp(interaction.time.0 - number);
        let id = format!("earlier-{number}");
        let hash = InteractionId::of(MessageHash::of(&id), strand);
        let key = [&edited.key[..23], &(time.0 as u64 ^ (1 << 63)).to_be_bytes(), &hash.0].concat();
        (key, row(edited.sibling(&id, time), "ada", BTreeSet::new()))
    });
    let own = (edited.key.clone(), row(interaction.clone(), "mallory", revoked_by.clone()));
    edited.put("data", earlier.chain([own]));

    let store = edited.sample.new_store("new");
    edited.sample.build(&store).unwrap();
    let strand = Anchor::new(*workspace, *anchor).strand(*strand, &store.view()).unwrap().unwrap();
    let names = &strand.sources[&interaction.source].first_names;
    assert!(names.contains_key("ada") && !names.contains_key("mallory"), "{names:?}");
}

#[test]
fn the_log_stores_neither_a_duplicate_nor_a_message_behind_the_fence() {
    let edited = Edited::new();
    let OldMessage { workspace, anchor, interaction, .. } = &edited.revoked;
    let at = |milliseconds| Timestamp(interaction.time.0 + milliseconds);
    // The index of the registry, the time of the erasure, its suppressions, and no device.
    let marks = BTreeMap::from([((workspace, anchor), (1_u64, (at(5), 0_u32, false)))]);
    edited.append(vec![
        edited.ingest("logged-before", at(1)),
        value(&(FENCE, marks)),
        edited.ingest("logged-fenced", at(2)),
        edited.ingest("logged-after", at(6)),
        edited.ingest("logged-after", at(7)),
    ]);

    let store = edited.sample.new_store("new");
    edited.sample.build(&store).unwrap();
    let range = KeyRange::interactions(*workspace, anchor);
    let rows = store.view().scan::<InteractionRow>(&range, Order::Ascending, usize::MAX).unwrap();
    let all =
        rows.iter().map(|(_, row)| (row.interaction.message_id.as_str(), row.interaction.time));
    let logged = Vec::from_iter(all.filter(|(id, _)| id.starts_with("logged-")));
    assert_eq!(logged, [("logged-before", at(1)), ("logged-after", at(6))]);
}

#[test]
fn the_orders_of_pages_count_again_if_only_imports_have_sent_others() {
    let edited = Edited::new();
    let (old, map) = edited.sample.open();
    let stored = (0..Slot::COUNT).flat_map(|slot| old.interactions(slot, &[]).unwrap());
    let mut sent = Vec::from_iter(stored.map(Result::unwrap));
    sent.retain(|(.., one)| one.interaction.trust == Trust::Server);
    // Empty commands in place of the unapplied ones, which have an order too.
    let mut emptied = Vec::new();
    for group in (0..map.anchors_groups).map(GroupId::Anchors) {
        for entry in old.unapplied(group, 0).unwrap() {
            let index = entry.unwrap().0;
            let key = [&group.number().to_be_bytes()[..], &index.to_be_bytes()].concat();
            let position = PositionRow { index, ..old.last(group).unwrap().unwrap() };
            let payload = PayloadRow::Command(Vec::<u8>::new().into());
            emptied.push((key, value(&EntryRow { position, payload })));
        }
    }
    drop(old);
    let (.., order) = sent.iter().find(|(.., one)| one.interaction.is_order()).unwrap();
    let (workspace, anchor) = (order.workspace, order.anchor);
    // Whether only servers count, and whether the orders of one customer are imported ones.
    let converted = |name: &str| {
        let store = edited.sample.new_store(name);
        edited.sample.build(&store).unwrap();
        let row: WorkspaceRow =
            store.view().get(&Key::Workspace { id: workspace }).unwrap().unwrap();
        let range = KeyRange::interactions(workspace, &anchor);
        let rows = store.view().scan::<InteractionRow>(&range, Order::Ascending, usize::MAX);
        let is_flagged =
            |(_, row): &(Key, InteractionRow)| row.interaction.flags.contains(Flags::ORDER_SOURCE);
        (row.order_sources.server_seen, rows.unwrap().iter().any(is_flagged))
    };
    assert_eq!(converted("sent"), (true, false));

    let imported = sent.into_iter().zip(1..).map(|((key, _, mut one), run)| {
        one.interaction.set_import_run(Some(run));
        let contribution = released_contribution(one.contribution.unwrap());
        (key, value(&(released(&one.interaction), one.strand, contribution, one.revoked_by)))
    });
    edited.put("data", imported);
    assert_eq!(converted("logged"), (true, false));
    edited.put("log", emptied);
    assert_eq!(converted("imported"), (false, true));
}

/// The old graph has two customers. An alias in the log stands for any join by the new rules.
#[tokio::test(flavor = "multi_thread")]
async fn an_opt_out_outlasts_the_later_grant_of_a_profile_that_was_another() {
    let edited = Edited::new();
    let (old, map) = edited.sample.open();
    let mut logins = BTreeMap::new();
    for row in (0..Slot::COUNT).flat_map(|slot| old.interactions(slot, &[]).unwrap()) {
        let (.., one) = row.unwrap();
        let login = one.interaction.identifiers.anchor().clone();
        if login.namespace.as_str() == "user_id"
            && one.workspace == edited.revoked.workspace
            // These are separate customers without names, which an alias can join.
            && login.value.starts_with("visitor-")
            && map.group_of(Slot::of(&one.anchor)) == edited.group
        {
            logins.insert(login.value.clone(), (login, one));
        }
    }
    drop(old);
    let [(a, first), (b, second), ..] = &Vec::from_iter(logins.into_values())[..] else { panic!() };
    let time = Timestamp(first.interaction.time.0.max(second.interaction.time.0));
    let logged = |of: &OldMessage, strand, interaction: Interaction| {
        let alias = interaction.kind == Kind::Alias;
        let trust = acquaint_identity::Trust::Server;
        let given =
            Contribution { alias, trust, from_mail: false, ..of.contribution.clone().unwrap() };
        let identifiers = Vec::<EvidenceIdentifier>::new();
        let message = (
            released(&interaction),
            false,
            strand,
            of.anchor,
            identifiers,
            released_contribution(given),
        );
        value(&(INGEST, of.workspace, vec![message]))
    };
    let message = |of: &OldMessage, id: &str, logins, after_ms| Interaction {
        message_id: id.parse().unwrap(),
        kind: Kind::Track,
        event: Some("Consent Updated".to_owned()),
        time: Timestamp(time.0 + after_ms),
        identifiers: Identifiers::new(&Namespaces::builtin(), logins).unwrap(),
        traits: BTreeMap::new(),
        properties: BTreeMap::from([
            ("purpose".to_owned(), Value::String("letters".to_owned())),
            ("granted".to_owned(), Value::Bool(id == "grant")),
        ]),
        context: BTreeMap::new(),
        source: "backend".to_owned(),
        trust: Trust::Server,
        flags: Flags::NONE,
        ..of.interaction.clone()
    };
    let strand = |ids: &[_]| strand_id(ids, Trust::Server, false);
    let alias = message(first, "alias", vec![a.clone(), b.clone()], 0);
    let alias =
        Interaction { kind: Kind::Alias, event: None, properties: BTreeMap::new(), ..alias };
    edited.append(vec![
        logged(first, strand(&[first.anchor]), message(first, "opt-out", vec![a.clone()], 10)),
        logged(second, strand(&[second.anchor]), message(second, "grant", vec![b.clone()], 20)),
        logged(first, strand(&[first.anchor, second.anchor]), alias),
    ]);

    let config = Config { data_dir: edited.sample.data(), ..toml::from_str("").unwrap() };
    crate::convert(vec![edited.sample.data()], config, false).await.unwrap().unwrap();
    let store = Store::open(&StoreOptions::new(edited.sample.data())).unwrap();
    let mut copies = Vec::new();
    for one in [first, second] {
        let range = KeyRange::interactions(one.workspace, &one.anchor);
        let rows = store.view().scan::<InteractionRow>(&range, Order::Ascending, usize::MAX);
        let all = rows.unwrap().into_iter().map(|(_, row)| row.interaction);
        copies.extend(all.filter(|one| one.message_id.is(MessageId::COPY) && one.time > time));
    }
    let after_grant = copies.iter().filter(|copy| copy.time.0 == time.0 + 21);
    assert_eq!(after_grant.count(), 1, "{copies:?}");
}
