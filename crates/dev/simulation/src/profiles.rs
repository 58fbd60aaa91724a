//! Commands and reads for the state machines of the product. A key of a board is a customer with an
//! email address; a message is an interaction in one of the customer's browsers.

use std::collections::BTreeMap;
use std::time::Duration;

use acquaint_consensus::{Consensus, Group};
use acquaint_history::NumberSet;
use acquaint_identity::{
    Contribution, Day, EvidenceIdentifier, Fact, FactId, Rank, Reader, Rules, RulesRow, Statement,
    Trust,
};
use acquaint_profile::{
    Flags, Identifier, IdentifierId, Identifiers, Interaction, Kind, Namespaces, Profile, Sequence,
    Timestamp, Value, WorkspaceId, WorkspaceSecret,
};
use acquaint_replica::{Replica, newest_matching};
use acquaint_storage::command::{
    AnchorsCommand, IdentityCommand, IngestBatch, IngestMessage, RegistryCommand,
};
use acquaint_storage::row::{
    Causes, FeedChange, FeedChangeRow, InteractionRow, OrderSources, WatermarkRow, WorkspaceRow,
};
use acquaint_storage::{
    Anchor, Error, Graph, GroupId, Key, KeyRange, Order, PartitionId, Read, Slot, SlotMap, Store,
    codec,
};

use crate::clients::BoardKey;
use crate::driver::Driver;
use crate::machines::Collected;
use crate::runtime::HostRuntime;
use crate::settings::COLLECTOR;

const WORKSPACE: WorkspaceId = WorkspaceId(1);
/// The source of the messages.
const SOURCE: &str = "simulation";
/// The limit of rows per read.
const ROWS_MAX: usize = 100_000;
/// Messages per browser. Each new browser is new evidence.
const MESSAGES_PER_BROWSER: u32 = 3;
/// The browsers of a customer. With too many, the address would count as shared.
const BROWSERS: u32 = 16;
/// The time of the first message, and the interval between messages, in milliseconds.
const BEGIN_MS: i64 = 1_750_000_000_000;
const STEP_MS: i64 = 3_600_000;

fn secret() -> WorkspaceSecret {
    WorkspaceSecret::new([7; 32])
}

/// An identifier in a built-in namespace.
fn identifier(namespaces: &Namespaces, namespace: &str, value: &str) -> Option<Identifier> {
    let (_, spec) = namespaces.get(namespace)?;
    Identifier::parse(spec, value).ok()
}

/// The email address of a customer. Its slot belongs to the board.
fn mailbox(map: SlotMap, (board, key): BoardKey) -> Option<Identifier> {
    let namespaces = Namespaces::builtin();
    let mailboxes = (0..1_000).filter_map(|number| {
        let value = format!("customer-{key}-{number}@example.org");
        identifier(&namespaces, "email", &value)
    });
    let mut owned =
        mailboxes.filter(|mailbox| map.group_of(Slot::of(&mailbox.id(&secret()))) == board);
    owned.next()
}

fn anchor(map: SlotMap, board_key: BoardKey) -> IdentifierId {
    let id = mailbox(map, board_key).map(|mailbox| mailbox.id(&secret()));
    id.expect("of a thousand mailboxes one is in any share of the slots")
}

/// A batch with one message.
pub(crate) fn batch(
    map: SlotMap,
    board_key: BoardKey,
    message: u32,
    padding: usize,
) -> IngestBatch {
    let messages = ingest_message(map, board_key, message, padding);
    IngestBatch { workspace: WORKSPACE, messages: messages.into_iter().collect() }
}

/// The messages in the timeline of a customer on this node. `None` if the customer is unknown.
pub(crate) fn timeline(
    replica: &Replica<HostRuntime>,
    map: SlotMap,
    board_key: BoardKey,
) -> Result<Option<NumberSet>, acquaint_error::Error> {
    let key = mailbox(map, board_key).map_or_else(String::new, |mailbox| mailbox.to_string());
    let messages = Driver(replica).messages(WORKSPACE, &key)?;
    Ok(messages.map(|ids| ids.iter().filter_map(|id| id.parse().ok()).collect()))
}

/// The id and the profile of a customer on this node.
pub(crate) fn profile(
    replica: Option<&Replica<HostRuntime>>,
    map: SlotMap,
    board_key: BoardKey,
) -> Result<Option<(acquaint_identity::IdentifierId, Profile)>, String> {
    let key = mailbox(map, board_key).map_or_else(String::new, |mailbox| mailbox.to_string());
    let replica = replica.ok_or("the node has no replica of the product")?;
    Driver(replica).profile(WORKSPACE, &key).map_err(|error| error.to_string())
}

/// The index after which the feed of a board begins on this node, and its changes by index.
pub(crate) fn feed(
    store: &Store,
    board: GroupId,
) -> Result<(u64, BTreeMap<u64, FeedChange>), Error> {
    let (view, range) = (store.view(), KeyRange::feed_changes(WORKSPACE, board));
    let (span, mut changes) = (view.feed_span(board)?, BTreeMap::new());
    for (key, row) in view.scan::<FeedChangeRow>(&range, Order::Ascending, ROWS_MAX)? {
        if let Key::FeedChange { index, .. } = key
            && (span.after + 1..=span.through).contains(&index)
        {
            changes.insert(index, row.change);
        }
    }
    Ok((span.after, changes))
}

/// States the fact with this number, about two identifiers that no message contains.
pub(crate) async fn state_fact(
    replica: &Replica<HostRuntime>,
    number: u32,
    within: Duration,
) -> Result<(), acquaint_error::Error> {
    let namespaces = Namespaces::builtin();
    let unseen = |side: &str| {
        let identifier = identifier(&namespaces, "loyalty_id", &format!("unseen-{side}-{number}"))?;
        evidence_identifier(&namespaces, &identifier)
    };
    let (Some(a), Some(b)) = (unseen("a"), unseen("b")) else {
        return Ok(());
    };
    let fact = Fact {
        id: FactId(u128::from(number).to_be_bytes()),
        statement: Statement::NeverLink(a, b),
        author: SOURCE.to_owned(),
        reason: "a client states it".to_owned(),
        at_ms: BEGIN_MS + i64::from(number),
    };
    Driver(replica).state_fact(WORKSPACE, fact, within).await
}

/// The numbers of the facts that a node lists.
pub(crate) fn facts(replica: &Replica<HostRuntime>) -> Result<NumberSet, acquaint_error::Error> {
    let facts = Driver(replica).facts(WORKSPACE)?.into_iter();
    Ok(facts.filter_map(|id| u128::from_be_bytes(id.0).try_into().ok()).collect())
}

fn ingest_message(
    map: SlotMap,
    board_key: BoardKey,
    message: u32,
    padding: usize,
) -> Option<IngestMessage> {
    let namespaces = Namespaces::builtin();
    let (GroupId::Anchors(number), key) = board_key else {
        return None;
    };
    let browser = format!("browser-{number}-{key}-{}", message / MESSAGES_PER_BROWSER % BROWSERS);
    let mailbox = mailbox(map, board_key)?;
    let browser = identifier(&namespaces, "anonymous_id", &browser)?;
    let identifiers = Identifiers::new(&namespaces, vec![mailbox, browser]).ok()?;
    let time = Timestamp(BEGIN_MS + i64::from(message) * STEP_MS);
    let padding = Value::String("x".repeat(padding));
    let interaction = Interaction {
        message_id: message.to_string().parse().ok()?,
        kind: Kind::Track,
        event: Some("simulated".to_owned()),
        channel: "web".parse().ok()?,
        time,
        sequence: Sequence::NONE,
        received: time,
        identifiers,
        traits: BTreeMap::new(),
        properties: BTreeMap::from([("padding".to_owned(), padding)]),
        context: BTreeMap::new(),
        source: SOURCE.to_owned(),
        trust: acquaint_profile::Trust::Server,
        flags: Flags::NONE,
    };
    let evidence = interaction.identifiers.iter();
    let evidence = evidence.filter_map(|identifier| evidence_identifier(&namespaces, identifier));
    Some(IngestMessage {
        by_day: false,
        causes: Causes::LIVE,
        strand: interaction.identifiers.strand(&secret(), interaction.trust),
        anchor: anchor(map, board_key),
        identifiers: evidence.collect(),
        contribution: Contribution {
            trust: Trust::Server,
            alias: false,
            from_mail: false,
            day: Day(time.day().0),
            first_name: None,
            birth_date: None,
            identified_at: None,
        },
        interaction,
    })
}

fn evidence_identifier(
    namespaces: &Namespaces,
    identifier: &Identifier,
) -> Option<EvidenceIdentifier> {
    let (rank, _) = namespaces.get(identifier.namespace.as_str())?;
    Some(EvidenceIdentifier {
        id: acquaint_identity::IdentifierId(identifier.id(&secret()).0),
        rank: Rank(rank),
        canonical: identifier.value.clone(),
    })
}

/// The stored messages of a customer.
pub(crate) fn interactions(
    store: &Store,
    map: SlotMap,
    board_key: BoardKey,
) -> Result<NumberSet, Error> {
    let range = KeyRange::interactions(WORKSPACE, &anchor(map, board_key));
    let rows = store.view().scan::<InteractionRow>(&range, Order::Ascending, ROWS_MAX)?;
    let numbers =
        rows.iter().filter_map(|(_, row)| row.interaction.message_id.as_str().parse().ok());
    Ok(numbers.collect())
}

/// Whether the identity group has received the whole outbox.
pub(crate) fn is_delivered(store: &Store, board: GroupId) -> Result<bool, Error> {
    let view = store.view();
    let watermark =
        view.get::<WatermarkRow>(&Key::Watermark { identity: COLLECTOR, from: board })?;
    let taken = watermark.map_or_else(Default::default, |row| row.position);
    let last_taken = Key::Outbox { group: board, index: taken.index, seq: taken.seq };
    let left = KeyRange::outbox(board).after(&last_taken);
    Ok(view.scan_bytes(&left, Order::Ascending, 1)?.is_empty())
}

/// All messages of a customer, if the identity group has exactly their evidence; otherwise none.
pub(crate) fn known_to_identity(
    store: &Store,
    map: SlotMap,
    board_key: BoardKey,
) -> Result<Vec<Collected>, Error> {
    let view = store.view();
    let anchor = Anchor::new(WORKSPACE, anchor(map, board_key));
    let partition = PartitionId { group: COLLECTOR, workspace: WORKSPACE, epoch: 1 };
    let graph = Graph::new(&view, partition);
    for (_, strand) in anchor.strands(None, ROWS_MAX, &view)? {
        for evidence in strand.sources.values() {
            let known = graph.evidence_of(evidence.anchor, evidence.strand, ROWS_MAX)?;
            if !known.iter().any(|known| **known == *evidence) {
                return Ok(Vec::new());
            }
        }
    }
    let taken =
        |message| Collected { from: board_key.0.number(), key: board_key.1, message, times: 1 };
    Ok(interactions(store, map, board_key)?.iter().map(taken).collect())
}

/// Creates the workspace.
pub(crate) async fn set_up(node: &Consensus<HostRuntime>, map: SlotMap) -> Result<(), String> {
    let namespaces = Namespaces::builtin();
    let named = namespaces.iter().map(|spec| (spec.name.as_str(), spec.exclusive));
    let rules = Rules::standard(&named.collect::<Vec<_>>());
    let region = "DE".parse().map_err(|error| format!("{error}"))?;
    let matching =
        newest_matching(&secret(), region, &namespaces, acquaint_replica::VertexIds::AsIdentifiers);
    let workspace = RegistryCommand::DefineWorkspace(WorkspaceRow {
        id: WORKSPACE,
        name: "simulated".to_owned(),
        secret: secret(),
        region,
        namespaces,
        identity_group: 0,
        order_sources: OrderSources::default(),
    });
    propose(node.group(GroupId::Registry).cloned(), codec::encode(&workspace)).await?;
    let boards = (0..map.anchors_groups).map(GroupId::Anchors);
    for board in boards {
        let slots = AnchorsCommand::SetSlots(map);
        propose(node.group(board).cloned(), codec::encode(&slots)).await?;
    }
    let identity = IdentityCommand::DefineWorkspace {
        workspace: WORKSPACE,
        rules: RulesRow {
            rules,
            matching,
            text: String::new(),
            author: SOURCE.to_owned(),
            reason: "a run begins".to_owned(),
            at_ms: BEGIN_MS,
        },
    };
    propose(node.group(COLLECTOR).cloned(), codec::encode(&identity)).await
}

async fn propose(group: Option<Group<HostRuntime>>, command: Vec<u8>) -> Result<(), String> {
    let group = group.ok_or("a group is missing")?;
    let proposed = group.propose_repeatable(command.into()).await;
    proposed.map(drop).map_err(|error| error.to_string())
}
