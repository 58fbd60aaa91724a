//! The wait for a node that is starting.
//!
//! A node binds its address before it opens its store, and then says that it is starting. So a
//! closed port gets a short time, and a node that responds a long one. A fault of TLS gets none.

use std::time::{Duration, Instant};

use acquaint_api::cluster::ClusterBody;
use acquaint_client::{Client, ClientError};
use anyhow::{Context, bail};

use crate::connect::Fault;
use crate::terminal;

/// The time limit for a process to bind its address.
const LISTENING_WITHIN: Duration = Duration::from_secs(10);
/// The time limit for a node to open its store.
const OPEN_WITHIN: Duration = Duration::from_secs(120);
/// The time limit for an open node to catch up. It is short, since the majority may be lost, and
/// the status is then what the user needs.
const CAUGHT_UP_WITHIN: Duration = Duration::from_secs(10);
/// The time limit for a node to become ready.
const READY_WITHIN: Duration = Duration::from_secs(120);
/// The interval between two status requests.
pub(super) const POLL: Duration = Duration::from_millis(500);
/// A shorter wait is not worth a line.
const SILENCE_MAX: Duration = Duration::from_secs(1);

/// The words by which a node of any version says that it is starting.
const STARTING: &str = "the node is starting";

/// The status of a node, once it has opened its store.
pub(super) async fn until_open(client: &Client) -> anyhow::Result<ClusterBody> {
    let mut wait = Wait::new(client);
    loop {
        let error = match client.cluster().await {
            Ok(status) => return Ok(status),
            Err(error) => error,
        };
        let (step, limit) = match &error {
            ClientError::Connection { source, .. } if Fault::of(source) == Fault::NotListening => {
                ("listen", LISTENING_WITHIN)
            }
            ClientError::Refused { message, .. } if message.starts_with(STARTING) => {
                ("open its store", OPEN_WITHIN)
            }
            _ => return Err(error.into()),
        };
        if !wait.pause(step, limit).await {
            let (address, seconds) = (client.address(), limit.as_secs());
            return Err(error)
                .with_context(|| format!("cannot use the node at {address} after {seconds} s"));
        }
    }
}

/// The status of a node, once it has caught up after its start or has had the time for it.
pub(super) async fn until_caught_up(client: &Client) -> anyhow::Result<ClusterBody> {
    let mut status = until_open(client).await?;
    let mut wait = Wait::new(client);
    while status.problems.iter().any(|problem| problem.starts_with(STARTING))
        && wait.pause("catch up", CAUGHT_UP_WITHIN).await
    {
        status = client.cluster().await?;
    }
    Ok(status)
}

/// Waits until the node belongs to a cluster and is ready.
pub(super) async fn until_ready(client: &Client) -> anyhow::Result<ClusterBody> {
    let mut wait = Wait::new(client);
    loop {
        match client.cluster().await {
            Ok(body) if body.formed && body.ready => return Ok(body),
            Err(error) if !error.is_retryable() => return Err(error.into()),
            _ if wait.pause("become ready", READY_WITHIN).await => {}
            Ok(body) => bail!(
                "the node at {} was not ready after {} s: {}; its log has details",
                client.address(),
                READY_WITHIN.as_secs(),
                terminal::printable(&body.problems.join("; "))
            ),
            Err(error) => return Err(error.into()),
        }
    }
}

/// A wait that reports each of its steps once.
struct Wait<'a> {
    address: &'a str,
    began: Instant,
    reported: &'static str,
}

impl<'a> Wait<'a> {
    fn new(client: &'a Client) -> Self {
        Self { address: client.address(), began: Instant::now(), reported: "" }
    }

    /// Pauses before the next request. Returns false if the time is over.
    async fn pause(&mut self, step: &'static str, limit: Duration) -> bool {
        if self.began.elapsed() >= limit {
            return false;
        }
        if self.began.elapsed() >= SILENCE_MAX && self.reported != step {
            self.reported = step;
            let (address, seconds) = (self.address, limit.as_secs());
            eprintln!("waiting up to {seconds} s for the node at {address} to {step}");
        }
        tokio::time::sleep(POLL).await;
        true
    }
}
