//! Attacks on a node, and their effect on everybody else.
//!
//! ```text
//! attacker ─► workspace `tests` ─┐
//!                                ├─ node ─► worst /health/live, p99 of `other`, peak memory
//! watch ────► workspace `other` ─┘
//! ```
//!
//! - Each attack runs against the same node for a fixed time. Meanwhile, clients of another
//!   workspace look customers up and send messages, each time on a new connection.
//! - A bound that is exceeded fails the run. The table names the bound and the measured value.
//! - `make attack` runs the long form. The normal tests run a short one, with a smaller customer.
//!   It bounds memory and requires every request of the others to succeed, however late.

#![allow(clippy::unwrap_used)]

mod attacks;
mod sockets;
mod target;
mod watch;

use std::time::Duration;

use self::attacks::Attack;
use self::target::Target;
use self::watch::{Observed, Watch};

/// The size of a run.
#[derive(Clone, Copy, Debug)]
struct Scale {
    /// The duration of each attack.
    attack: Duration,
    /// The time to measure the node without an attack.
    quiet: Duration,
    /// Whether latencies have bounds. They need an optimised program and a quiet machine.
    is_timed: bool,
    /// The days on which the huge customer was seen. Each adds half a megabyte of traits.
    customer_days: u32,
}

const SHORT: Scale = Scale {
    attack: Duration::from_millis(800),
    quiet: Duration::from_secs(1),
    is_timed: false,
    customer_days: 24,
};
const LONG: Scale = Scale {
    attack: Duration::from_secs(8),
    quiet: Duration::from_secs(5),
    is_timed: true,
    customer_days: 128,
};

/// Runs every attack, prints a table, and panics if a bound was exceeded.
async fn run(scale: Scale) {
    let target = Target::start(scale.customer_days).await;
    let quiet = Watch::start(&target).during(tokio::time::sleep(scale.quiet)).await;
    println!("{}", Observed::header());
    println!("{}", quiet.row("no attack", &[]));
    let mut exceeded = Vec::new();
    for attack in Attack::ALL {
        let attacked = attack.run(&target, scale.attack);
        let observed = Watch::start(&target).during(attacked).await;
        let broken = observed.broken(&quiet, scale.is_timed);
        println!("{}", observed.row(attack.name(), &broken));
        exceeded.extend(broken.into_iter().map(|bound| format!("{}: {bound}", attack.name())));
    }
    target.server.assert_no_panic();
    assert!(exceeded.is_empty(), "bounds were exceeded:\n  {}", exceeded.join("\n  "));
}

#[tokio::test(flavor = "multi_thread")]
async fn short_attacks_stop_neither_the_node_nor_another_workspace() {
    run(SHORT).await;
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "takes minutes: make attack"]
async fn long_attacks_stop_neither_the_node_nor_another_workspace() {
    run(LONG).await;
}
