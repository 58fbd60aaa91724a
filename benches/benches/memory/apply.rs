//! Apply: commands from their encoded form to rows in a batch, through the state machines of a
//! group.
//!
//! - Batches are not committed, so that every call sees the same state. `commit` measures the
//!   commit alone, and `large_rollup` includes it, both without a sync.
//! - Customers have 20 interactions each. The store is flushed, so rows come from its block cache.

use std::cell::Cell;

use acquaint_profile::Identifiers;
use acquaint_storage::codec;
use acquaint_storage::command::{AnchorsCommand, IdentityCommand, IngestBatch, ObserveRow};
use acquaint_storage::row::FeedPosition;
use divan::Bencher;
use divan::counter::ItemsCount;

use crate::machines::{ANCHORS, IDENTITY, Machines};
use crate::workspace::{WORKSPACE, Workspace, values};

const MESSAGES: [u32; 2] = [1, 100];
const CUSTOMERS: u32 = 1_000;
const INTERACTIONS: u32 = 20;
/// Traits of the large rollup: the maximum number, near the maximum size.
const LARGE_TRAITS: u32 = 256;
const LARGE_TRAIT_BYTES: usize = 1_900;

fn customer(workspace: &Workspace, number: u32) -> Identifiers {
    workspace.identifiers(&[
        ("user_id", &format!("user-{number}")),
        ("email", &format!("person{number}@example.com")),
        ("anonymous_id", &format!("browser-{number}")),
    ])
}

fn customers(workspace: &Workspace, numbers: std::ops::Range<u32>) -> Vec<Identifiers> {
    numbers.map(|number| customer(workspace, number)).collect()
}

/// Machines whose anchors group has interactions of customers 0 to `CUSTOMERS`.
fn loaded(workspace: &Workspace) -> Machines {
    let mut machines = Machines::new(workspace);
    let customers = customers(workspace, 0..CUSTOMERS);
    for number in 0..INTERACTIONS {
        let command = AnchorsCommand::Ingest(workspace.command(&customers, number));
        machines.apply_and_commit(ANCHORS, &command);
    }
    machines.store.flush().expect("the store can be flushed");
    machines
}

fn bench_ingest(bencher: Bencher, machines: &Machines, command: IngestBatch) {
    let messages = command.messages.len();
    let bytes = codec::encode(&AnchorsCommand::Ingest(command));
    bencher
        .counter(ItemsCount::new(messages))
        .with_inputs(|| machines.store.batch(ANCHORS))
        .bench_local_refs(|batch| machines.apply(ANCHORS, &bytes, batch));
}

#[divan::bench(args = MESSAGES)]
fn new_customers(bencher: Bencher, messages: u32) {
    let workspace = Workspace::new();
    let customers = customers(&workspace, CUSTOMERS..CUSTOMERS + messages);
    let command = workspace.command(&customers, 0);
    bench_ingest(bencher, &loaded(&workspace), command);
}

#[divan::bench(args = MESSAGES)]
fn known_customers(bencher: Bencher, messages: u32) {
    let workspace = Workspace::new();
    let command = workspace.command(&customers(&workspace, 0..messages), INTERACTIONS);
    bench_ingest(bencher, &loaded(&workspace), command);
}

#[divan::bench(args = MESSAGES)]
fn duplicates(bencher: Bencher, messages: u32) {
    let workspace = Workspace::new();
    let command = workspace.command(&customers(&workspace, 0..messages), 0);
    bench_ingest(bencher, &loaded(&workspace), command);
}

/// The traits in consecutive messages of a customer.
#[derive(Clone, Copy, Debug)]
enum Traits {
    None,
    /// The same six in each message.
    Repeated,
    /// One of the large ones in turn, so that the whole rollup is written.
    Different,
}

/// Applies and commits one message for a customer with a rollup of about 500 KB.
#[divan::bench(args = [Traits::None, Traits::Repeated, Traits::Different], sample_size = 1)]
fn large_rollup(bencher: Bencher, traits: Traits) {
    let workspace = Workspace::new();
    let mut machines = Machines::new(&workspace);
    let customer = customer(&workspace, 0);
    let text = "x".repeat(LARGE_TRAIT_BYTES);
    let command = |number, traits| {
        let mut interaction = workspace.interaction(&customer, number);
        let name = format!("trait-{}", number % LARGE_TRAITS);
        match traits {
            Traits::None => interaction.traits.clear(),
            Traits::Repeated => {}
            Traits::Different => interaction.traits = values([(name.as_str(), text.as_str())]),
        }
        let messages = vec![workspace.message(interaction)];
        AnchorsCommand::Ingest(IngestBatch { workspace: WORKSPACE, messages })
    };
    for number in 0..LARGE_TRAITS {
        machines.apply_and_commit(ANCHORS, &command(number, Traits::Different));
    }
    machines.store.flush().expect("the store can be flushed");
    let next = Cell::new(LARGE_TRAITS);
    bencher
        .with_inputs(|| command(next.replace(next.get() + 1), traits))
        .bench_local_refs(|command| machines.apply_and_commit(ANCHORS, command));
}

/// Commits the rows of one command for known customers. Each call has a different command, because
/// the messages of a committed command are duplicates without rows.
#[divan::bench(args = MESSAGES, sample_size = 1)]
fn commit(bencher: Bencher, messages: u32) {
    let workspace = Workspace::new();
    let machines = loaded(&workspace);
    let customers = customers(&workspace, 0..messages);
    let next = Cell::new(INTERACTIONS);
    let applied = || {
        let command = workspace.command(&customers, next.replace(next.get() + 1));
        let bytes = codec::encode(&AnchorsCommand::Ingest(command));
        let mut batch = machines.store.batch(ANCHORS);
        machines.apply(ANCHORS, &bytes, &mut batch);
        batch
    };
    bencher
        .counter(ItemsCount::new(messages))
        .with_inputs(applied)
        .bench_local_values(|batch| batch.commit().expect("the store can be written"));
}

/// Rows of an outbox for the identity group, with evidence of unknown people.
#[divan::bench(args = MESSAGES)]
fn observe_new_people(bencher: Bencher, rows: u32) {
    let workspace = Workspace::new();
    let machines = Machines::new(&workspace);
    let row = |number| ObserveRow {
        position: FeedPosition { index: 1, seq: number },
        workspace: WORKSPACE,
        evidence: workspace.evidence(&customer(&workspace, number), 0),
    };
    let bytes = codec::encode(&IdentityCommand::Observe {
        from: ANCHORS,
        rows: (0..rows).map(row).collect(),
    });
    bencher
        .counter(ItemsCount::new(rows))
        .with_inputs(|| machines.store.batch(IDENTITY))
        .bench_local_refs(|batch| machines.apply(IDENTITY, &bytes, batch));
}
