//! The bytes of every key and of every version of every stored type, frozen in `tests/frozen`.
//!
//! A file there is never edited: when a test here fails, the code is wrong. A type that must change
//! takes the next version, reads the old one, and gets a new file.
//! `ACQUAINT_TEST_FREEZE=1` writes the files that are missing.
#![allow(clippy::unwrap_used, reason = "a test fails by panicking")]

use std::{
    collections::{BTreeMap, BTreeSet},
    fmt::Debug,
    fs,
    path::PathBuf,
};

use acquaint_identity as identity;
use acquaint_profile::{IdentifierId, WorkspaceId, rollup::Consent};
use acquaint_storage::{
    GroupId, InteractionId, Key, KeyDigest, Manifest, MessageHash, NameHash, Slot, SlotMap,
    SnapshotFile,
    codec::{self, Stored},
    command::{
        AnchorsCommand, AnchorsOutcome, IdentityCommand, IdentityOutcome, ObserveRow,
        RevokeStatements, RulesRefusal,
    },
    row::{
        AccessKeyRow, Added, AddedInteractions, AllChanged, AuditExtentRow, AuditedCustomerRow,
        ChangeRow, EntryRow, FactSections, FeedChange, FeedChangeRow, FeedCursor, FeedEntryRow,
        IdentityRow, InteractionRow, MembersRow, MembershipRow, NodeRow, OutboxRow, PayloadRow,
        PeerProofRow, PositionRow, PrivacyPolicyRow, ProfileChangeRow, RefoldSumsRow, RefoldsRow,
        Revocation, RollupRow, SeenRow, Selection, SettingRow, StoredBytesRow,
        StrandInteractionRow, StrandRow, Sweep, VoteRow, WatermarkRow, WorkspaceNameRow,
    },
};
use data_encoding::HEXLOWER;

use crate::samples::{self, POSITION, ROW, STRAND, TIME, WORKSPACE};

/// The lines `name hexadecimal` of a frozen file.
pub(crate) fn frozen(file: &str, now: &[(&str, Vec<u8>)]) -> BTreeMap<String, Vec<u8>> {
    // Asked when run: work trees share a target directory, and the build of one serves the others.
    let crate_dir = std::env::var_os("CARGO_MANIFEST_DIR").expect("cargo tells where the crate is");
    let path = PathBuf::from(crate_dir).join("tests/frozen").join(file);
    if !path.exists() && std::env::var_os("ACQUAINT_TEST_FREEZE").is_some() {
        let lines = now.iter().map(|(name, bytes)| format!("{name} {}\n", HEXLOWER.encode(bytes)));
        fs::write(&path, lines.collect::<String>()).unwrap();
    }
    let text =
        fs::read_to_string(&path).unwrap_or_else(|error| panic!("{}: {error}", path.display()));
    let line = |line: &str| {
        let (name, bytes) = line.split_once(' ').unwrap();
        (name.to_owned(), HEXLOWER.decode(bytes.as_bytes()).unwrap())
    };
    text.lines().map(line).collect()
}

/// The samples encode to the frozen bytes, and the frozen bytes decode to the samples.
pub(crate) fn check<T: Stored + PartialEq + Debug>(samples: &[(&str, T)]) {
    check_file(&format!("{}.v{}.txt", T::NAME, samples[0].1.version()), samples);
}

/// Like [`check`], for variants that were added after the file of their version was frozen.
pub(crate) fn check_file<T: Stored + PartialEq + Debug>(file: &str, samples: &[(&str, T)]) {
    let now: Vec<_> = samples.iter().map(|(name, value)| (*name, codec::encode(value))).collect();
    let frozen = frozen(file, &now);
    assert_eq!(frozen.len(), samples.len(), "{file}");
    for ((name, bytes), (_, value)) in now.iter().zip(samples) {
        assert_eq!(HEXLOWER.encode(bytes), HEXLOWER.encode(&frozen[*name]), "{file}: {name}");
        assert_eq!(&codec::decode::<T>(&frozen[*name]).unwrap(), value, "{file}: {name}");
    }
}

#[test]
fn keys_are_frozen() {
    let keys = samples::keys::all();
    let now: Vec<_> = keys.iter().map(|(name, key)| (*name, key.encode())).collect();
    let frozen = frozen("keys.txt", &now);
    assert_eq!(frozen.len(), keys.len());
    for (name, key) in keys {
        assert_eq!(HEXLOWER.encode(&key.encode()), HEXLOWER.encode(&frozen[name]), "{name}");
        assert_eq!(Key::decode(&frozen[name]).unwrap(), key, "{name}");
    }
}

#[test]
fn deliveries_of_webhooks_are_frozen() {
    use acquaint_storage::command::{DeliveryChange, RegistryCommand};
    use acquaint_storage::row::{DeliveryRow, PendingMessage, WebhookRow};

    let key = Key::Delivery { workspace: WORKSPACE, webhook: 300 };
    let bytes = &frozen("keys.delivery.txt", &[("delivery", key.encode())])["delivery"];
    assert_eq!((&key.encode(), &Key::decode(bytes).unwrap()), (bytes, &key));
    let WebhookRow { secret, sent, failure, .. } = samples::registry::webhook();
    let message =
        PendingMessage { id: "msg_1".to_owned(), body: "{}".to_owned(), end: sent.clone() };
    let (pending, earlier_secrets) = (Some(message.clone()), vec![(secret.clone(), TIME)]);
    check(&[("delivery", DeliveryRow { pending, earlier_secrets, is_disabled: true })]);
    let command =
        |change| RegistryCommand::ChangeDelivery { workspace: WORKSPACE, id: 300, change };
    let commands = [
        ("prepare", command(DeliveryChange::Prepare { after: sent, message })),
        ("disable", command(DeliveryChange::Disable(failure.unwrap()))),
        ("rotate", command(DeliveryChange::Rotate { secret, at: TIME, until: TIME })),
    ];
    check_file("RegistryCommand.v1.delivery.txt", &commands);
}

#[test]
fn attempts_of_webhooks_are_frozen() {
    use acquaint_storage::command::{Command, DeliveryChange, RegistryCommand};
    use acquaint_storage::row::{AttemptsRow, WebhookAttempt};

    let key = Key::Attempts { workspace: WORKSPACE, webhook: 300 };
    let bytes = &frozen("keys.attempts.txt", &[("attempts", key.encode())])["attempts"];
    assert_eq!((&key.encode(), &Key::decode(bytes).unwrap()), (bytes, &key));
    let [id, kind, error] = ["msg_1", "customers.changed", "no response"].map(String::from);
    let attempt = WebhookAttempt { time: TIME, id, kind, changes: 3, error: Some(error) };
    check(&[("attempts", AttemptsRow(vec![attempt.clone()]))]);
    let change = DeliveryChange::Record(attempt);
    let command = RegistryCommand::ChangeDelivery { workspace: WORKSPACE, id: 300, change };
    assert_eq!(command.since(), 10);
    check_file("RegistryCommand.v1.attempts.txt", &[("record", command)]);
}

#[test]
fn stories_are_frozen() {
    use acquaint_profile::reading::{Aliases, Reading, Shelf};
    use acquaint_profile::{Rollup, Value};
    use acquaint_storage::command::RegistryCommand;
    use acquaint_storage::row::{NotableRow, ReadingRow, StoryRules};

    let (workspace, anchor) = (WORKSPACE, IdentifierId([0xA1; 16]));
    let (slot, shelf) = (Slot::of(&anchor), Shelf::Contacts);
    let keys = [
        (
            "notable",
            Key::Notable { slot, workspace, anchor, public: true, shelf, time: TIME, row: ROW },
        ),
        ("aliases", Key::Aliases { group: GroupId::Anchors(2), workspace }),
    ];
    let bytes = frozen("keys.story.txt", &keys.clone().map(|(name, key)| (name, key.encode())));
    for (name, key) in keys {
        assert_eq!((&key.encode(), &Key::decode(&bytes[name]).unwrap()), (&bytes[name], &key));
    }
    let named = |own: &str, standard: &str| [(own.to_owned(), standard.to_owned())].into();
    let aliases =
        Aliases { events: named("sale", "order_completed"), properties: named("no", "order_id") };
    let mut order = samples::tracked();
    let properties =
        serde_json::json!({"no": 7, "total": "5 EUR", "products": [{"sku": "k", "price": 5}]});
    order.properties = Value::map_from_json("", properties).unwrap();
    order.event = Some("Sale".to_owned());
    let sum = (Rollup::of(&order).with_story(&Reading::of(&order, &aliases)), false);
    check(&[("order", RollupRow::new(sum.0.clone(), false))]);
    check(&[("order", RefoldSumsRow { last: None, total: sum.clone(), day: sum })]);
    check(&[("notable", NotableRow)]);
    let row = ReadingRow { aliases: aliases.clone(), ..ReadingRow::default() };
    check_file("Aliases.v1.txt", &[("aliases", row)]);
    let rules = StoryRules { aliases: aliases.clone(), separate_orders: ["pos".to_owned()].into() };
    check_file("SettingRow.v1.story.txt", &[("rules", SettingRow::StoryRules(rules.clone()))]);
    let command = RegistryCommand::SetStoryRules { workspace, rules };
    check_file("RegistryCommand.v1.story.txt", &[("rules", command)]);
    let command = AnchorsCommand::IndexStories { workspace, aliases };
    check_file("AnchorsCommand.v1.story.txt", &[("index", command)]);
}

#[test]
fn slots_groups_and_hashes_are_frozen() {
    let slot = |byte| Slot::of(&IdentifierId([byte; 16])).number();
    assert_eq!([slot(0), slot(1), slot(0xFF)], [3338, 2676, 1826]);
    let (message, name) = (MessageHash::of("m-1"), NameHash::of("default"));
    let texts = [
        ("message", message.0.to_vec()),
        ("interaction", InteractionId::of(message, &STRAND).0.to_vec()),
        ("name", name.0.to_vec()),
        ("digest", KeyDigest::of("wk_1").0.to_vec()),
    ];
    let frozen = frozen("hashes.txt", &texts);
    texts.iter().for_each(|(name, hash)| {
        assert_eq!(HEXLOWER.encode(hash), HEXLOWER.encode(&frozen[*name]), "{name}")
    });
}

#[test]
fn rows_of_anchors_are_frozen() {
    let sources = BTreeMap::from([("web-key".to_owned(), samples::evidence())]);
    let added = Added { anchor: IdentifierId([0xA1; 16]), strand: STRAND, time: TIME, row: ROW };
    let change = ChangeRow { workspace: WORKSPACE, added: vec![added, added] };
    check(&[
        (
            "track",
            InteractionRow {
                interaction: samples::tracked(),
                strand: STRAND,
                contribution: samples::contribution(),
                revoked_by: BTreeSet::new(),
            },
        ),
        (
            "identify",
            InteractionRow {
                interaction: samples::identified(),
                strand: STRAND,
                contribution: samples::contribution(),
                revoked_by: BTreeSet::from([identity::FactId([0xFA; 16])]),
            },
        ),
    ]);
    check(&[("seen", SeenRow { strand: STRAND, reused: true, time: TIME, row: ROW })]);
    let rollup = |has_texts| RollupRow::new(samples::rollup(), has_texts);
    check(&[("main", RollupRow { has_overflow: true, ..rollup(false) })]);
    let second = &frozen("RollupRow.v2.txt", &[])["rollup"];
    assert_eq!(codec::decode::<RollupRow>(second).unwrap(), rollup(false));
    let first = &frozen("RollupRow.v1.txt", &[])["rollup"];
    assert_eq!(codec::decode::<RollupRow>(first).unwrap(), rollup(true));
    check(&[
        ("new", StrandRow { sources: sources.clone(), last_outbox: None }),
        ("known", StrandRow { sources, last_outbox: Some(POSITION) }),
    ]);
    check(&[("strand-interaction", StrandInteractionRow)]);
    let (evidence, causes) = (samples::evidence(), Default::default());
    check(&[("outbox", OutboxRow { workspace: WORKSPACE, evidence, causes })]);
    check(&[("change", change)]);
    check(&[("position", POSITION)]);
}

#[test]
fn rows_of_identity_are_frozen() {
    let rows: Vec<_> =
        samples::graph_rows().into_iter().map(|(name, row)| (name, IdentityRow(row))).collect();
    check(&rows);
    let days = identity::SortedMap::from([(identity::Day(7), 2)]);
    let login = identity::LoginRow { days, shares_no_mailbox: true };
    check_file("IdentityRow.v1.login.txt", &[("login", IdentityRow(login.into()))]);
    let ids = |bytes: &[u8]| {
        bytes.iter().map(|byte| identity::IdentifierId([*byte; 16])).collect::<BTreeSet<_>>()
    };
    let change = |cause| ProfileChangeRow {
        workspace: WORKSPACE,
        change: identity::ProfileChange { old: ids(&[1, 2]), new: ids(&[1]), cause },
    };
    check(&[
        ("strand", change(identity::Cause::Strand(identity::StrandId(STRAND.0)))),
        ("undo", change(identity::Cause::Undo(identity::FactId([0xFA; 16])))),
        ("step", change(identity::Cause::Step)),
        ("rules", change(identity::Cause::Rules(300))),
    ]);
    check(&[("watermark", WatermarkRow { position: POSITION })]);
    check(&[("feed", samples::profile_feed())]);
}

#[test]
fn rows_of_the_feed_are_frozen() {
    let (number, previous) = (300, 70_000);
    let row = |change| FeedChangeRow { number, previous, change, causes: Default::default() };
    let added = AddedInteractions {
        anchor: IdentifierId([0xA1; 16]),
        strand: STRAND,
        day: TIME.day(),
        facts: FactSections::SENTIMENT.with(FactSections::TRAITS),
    };
    let id = identity::IdentifierId([1; 16]);
    let change = identity::ProfileChange {
        old: BTreeSet::new(),
        new: BTreeSet::from([id]),
        cause: identity::Cause::Step,
    };
    check(&[("entry", FeedEntryRow { previous: 300, workspaces: vec![WORKSPACE] })]);
    check(&[
        ("interactions", row(FeedChange::Interactions(vec![added]))),
        ("profiles", row(FeedChange::Profiles { changes: vec![change], members: vec![id] })),
        ("rules", row(FeedChange::All(AllChanged::Rules(300)))),
        ("order-sources", row(FeedChange::All(AllChanged::OrderSources))),
        ("too-many", row(FeedChange::All(AllChanged::TooMany))),
    ]);
    let policy = row(FeedChange::All(AllChanged::Policy));
    check_file("FeedChangeRow.v1.policy.txt", &[("policy", policy)]);
    let groups = [(GroupId::Registry, 12), (GroupId::Anchors(2), 300)];
    check(&[("cursor", groups.into_iter().collect::<FeedCursor>())]);
}

#[test]
fn rows_of_the_registry_are_frozen() {
    check(&[("workspace", samples::registry::workspace())]);
    check(&[("name", WorkspaceNameRow { id: WorkspaceId(7) })]);
    check(&[
        ("token", samples::registry::token()),
        ("identity-secret", samples::registry::identity_secret()),
    ]);
    let first = frozen("AccessKeyRow.v1.txt", &[]);
    let read = |name: &str| codec::decode::<AccessKeyRow>(&first[name]).unwrap();
    assert_eq!(read("write"), samples::registry::first_write_key().into());
    assert_eq!(read("identity-secret"), samples::registry::identity_secret());
    assert_eq!(read("token").right, samples::registry::token().right);
    check(&[
        ("slot-map", SettingRow::SlotMap(SlotMap { version: 300, ..SlotMap::new(16) })),
        ("commands", SettingRow::Commands(2)),
        (
            "peer-token",
            SettingRow::PeerProof(PeerProofRow::Token { key: [0xAD; 32], expires_ms: 300 }),
        ),
        ("peer-certificate", SettingRow::PeerProof(PeerProofRow::Certificate("node-2".to_owned()))),
        (
            "privacy-policy",
            SettingRow::PrivacyPolicy(PrivacyPolicyRow {
                version: 300,
                text: "[purpose.support]".to_owned(),
            }),
        ),
    ]);
    check(&[("member", samples::registry::member())]);
    check(&[("source", samples::registry::source())]);
    check(&[("quotas", samples::registry::quotas())]);
    check(&[("stored-bytes", StoredBytesRow { bytes: 1 << 33 })]);
    check(&[("audit", samples::registry::audit_row())]);
    check(&[("audited-customer", AuditedCustomerRow)]);
    check(&[("audit-extent", AuditExtentRow { bytes: 300, oldest: TIME })]);
    check(&[("webhook", samples::registry::webhook())]);
    check(&[("dead-letter", samples::registry::dead_letter())]);
    let node = NodeRow {
        cluster: [0xC1; 16],
        node: 300,
        slot_map: SlotMap::new(16),
        peers: BTreeMap::from([(1, "node-1:7000".to_owned())]),
        is_first: false,
        generation: 0,
    };
    let first = &frozen("NodeRow.v1.txt", &[])["node"];
    assert_eq!(codec::decode::<NodeRow>(first).unwrap(), node);
    check(&[("node", NodeRow { generation: 7, ..node })]);
    check(&[("slot-map", SlotMap { version: 300, ..SlotMap::new(16) })]);
}

#[test]
fn rows_of_the_log_are_frozen() {
    let position = PositionRow { term: 300, node: 1, index: 70_000 };
    let members = MembersRow {
        voters: vec![BTreeSet::from([1, 2]), BTreeSet::from([1])],
        addresses: BTreeMap::from([(1, "127.0.0.1:7000".to_owned())]),
    };
    let entry = |payload| EntryRow { position, payload };
    check(&[("position", position)]);
    check(&[
        ("blank", entry(PayloadRow::Blank)),
        ("command", entry(PayloadRow::Command(vec![1, 0, 2].into()))),
        ("members", entry(PayloadRow::Members(members.clone()))),
    ]);
    check(&[("membership", MembershipRow { position: Some(position), members })]);
    check(&[("vote", VoteRow { term: 300, node: 1, committed: true })]);
}

#[test]
fn commands_of_anchors_are_frozen() {
    check(&samples::anchors::commands());
    check(&samples::anchors::outcomes());
    for (name, command) in samples::anchors::commands() {
        let is_ingest = matches!(command, AnchorsCommand::Ingest(_));
        let told = AnchorsCommand::is_ingest(&codec::encode(&command));
        assert_eq!(told, is_ingest, "{name}");
    }
}

#[test]
fn commands_of_identity_are_frozen() {
    let (evidence, causes) = (samples::evidence(), Default::default());
    let row = ObserveRow { position: POSITION, workspace: WORKSPACE, evidence, causes };
    let (a, b) = (samples::evidence_identifier(0x11), samples::evidence_identifier(0x22));
    let state =
        |statement| IdentityCommand::State { workspace: WORKSPACE, fact: samples::fact(statement) };
    let fact = identity::FactId([0xFA; 16]);
    let commands = [
        (
            "define",
            IdentityCommand::DefineWorkspace { workspace: WORKSPACE, rules: samples::rules_row() },
        ),
        (
            "build-rules",
            IdentityCommand::BuildRules { workspace: WORKSPACE, rules: samples::rules_row() },
        ),
        ("switch-rules", IdentityCommand::SwitchRules { workspace: WORKSPACE, epoch: 300 }),
        ("cancel-rules", IdentityCommand::CancelRules { workspace: WORKSPACE, epoch: 300 }),
        (
            "observe",
            IdentityCommand::Observe { from: GroupId::Anchors(2), rows: vec![row.clone()] },
        ),
        ("must-link", state(identity::Statement::MustLink(a.clone(), b.clone()))),
        ("never-link", state(identity::Statement::NeverLink(a.clone(), b))),
        ("block", state(identity::Statement::Block(a.clone()))),
        (
            "revoke-message",
            state(identity::Statement::RevokeMessage(identity::RevokedMessage {
                message_id: "m-1".to_owned(),
                strands: BTreeSet::from([(a.id, identity::StrandId(STRAND.0))]),
                identifier: a,
            })),
        ),
        ("undo", IdentityCommand::UndoFact { workspace: WORKSPACE, fact, undo: samples::undo() }),
        ("split", state(identity::Statement::Split(samples::evidence_identifier(0x11)))),
        (
            "revoke-source",
            state(identity::Statement::Revoke(identity::Source("web-key".to_owned()))),
        ),
        ("step", IdentityCommand::Step { workspace: WORKSPACE }),
        (
            "overtake",
            IdentityCommand::Overtake {
                from: GroupId::Anchors(2),
                rows: vec![row],
                through: POSITION,
            },
        ),
    ];
    check(&commands);
    for (name, command) in commands {
        let is_observe =
            matches!(command, IdentityCommand::Observe { .. } | IdentityCommand::Overtake { .. });
        let told = IdentityCommand::is_observe(&codec::encode(&command));
        assert_eq!(told, is_observe, "{name}");
    }
    check(&[
        ("defined", IdentityOutcome::Defined),
        ("observed", IdentityOutcome::Observed { watermark: POSITION, pending: true }),
        ("taken", IdentityOutcome::Taken { pending: true }),
        ("refused", IdentityOutcome::Refused(identity::Refusal::SameVertex)),
        ("unknown", IdentityOutcome::UnknownWorkspace),
        ("stepped", IdentityOutcome::Stepped { pending: true }),
        ("building", IdentityOutcome::Building { epoch: 300 }),
        ("settled", IdentityOutcome::Settled),
        ("building-already", IdentityOutcome::NotNow(RulesRefusal::Building { epoch: 300 })),
        ("leaving-still", IdentityOutcome::NotNow(RulesRefusal::Leaving { epoch: 300 })),
        ("not-building", IdentityOutcome::NotNow(RulesRefusal::NotBuilding { epoch: 300 })),
        ("not-ready", IdentityOutcome::NotNow(RulesRefusal::NotReady { epoch: 300 })),
    ]);
}

#[test]
fn commands_of_the_registry_are_frozen() {
    let map = SlotMap { version: 300, ..SlotMap::new(16) };
    check(&samples::registry::commands());
    check(&samples::registry::outcomes());
    let file =
        SnapshotFile { name: "000000.sst".to_owned(), bytes: 1000, crc32: 0xDEAD_BEEF, rows: 12 };
    check(&[(
        "manifest",
        Manifest {
            group: GroupId::Anchors(2),
            slot_map: map,
            applied: Some(vec![1, 2, 3]),
            membership: None,
            files: vec![file],
        },
    )]);
}

#[test]
fn refolds_are_frozen() {
    let (group, fact) = (GroupId::Anchors(2), identity::FactId([0xFA; 16]));
    for (key, bytes) in
        [(Key::Refolds { group }, b"\x20\x02f"), (Key::RefoldSums { group }, b"\x20\x02n")]
    {
        assert_eq!(key.encode(), bytes);
        assert_eq!(Key::decode(bytes).unwrap(), key);
    }
    let source = || "bot".to_owned();
    let sweep = |selection| Sweep {
        workspace: WORKSPACE,
        selection,
        slot: 300,
        after: Some(vec![1, 2]),
        anchor: Some(IdentifierId([0xA1; 16])),
    };
    let revocation = Revocation { facts: [fact].into(), interactions: 300, refusals: 2 };
    let revoked = [(WORKSPACE, [(source(), revocation)].into())].into();
    let sweeps = [Selection::DoubtfulGrants, Selection::Source(source())].map(sweep).into();
    check(&[("refolds", RefoldsRow { revoked, sweeps })]);
    let mut day = samples::rollup();
    day.consents.entries.first_entry().unwrap().get_mut().value = Consent::Doubtful(Some(TIME));
    let (last, total) = (Some((TIME, ROW, STRAND)), (samples::rollup(), true));
    check(&[("sums", RefoldSumsRow { last, total, day: (day, false) })]);
    let revoke = RevokeStatements { workspace: WORKSPACE, source: source(), fact, revoked: true };
    check_file(
        "AnchorsCommand.v1.refold.txt",
        &[("step", AnchorsCommand::Refold(None)), ("revoke", AnchorsCommand::Refold(Some(revoke)))],
    );
    check_file(
        "AnchorsOutcome.v1.refold.txt",
        &[("refolded", AnchorsOutcome::Refolded), ("too-many", AnchorsOutcome::TooManyRevocations)],
    );
    let statement = identity::Statement::RevokeStatements(identity::Source(source()));
    let fact = identity::Fact {
        id: fact,
        statement,
        author: "ops".into(),
        reason: "wrong".into(),
        at_ms: TIME.0,
    };
    check_file(
        "IdentityCommand.v1.statements.txt",
        &[("revoke-statements", IdentityCommand::State { workspace: WORKSPACE, fact })],
    );
}
