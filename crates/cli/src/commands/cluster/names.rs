//! The names of nodes, which are those in their certificates.
//!
//! Every member knows the names of all others, also of stopped ones, and has them in its metrics.
//! A node without TLS has no name.

use std::collections::BTreeMap;
use std::fmt;

use acquaint_client::{Client, ClientError};
use anyhow::Context;

use crate::commands::status::label;
use crate::exit::UnknownNode;
use crate::terminal::printable;

/// The names by node id.
#[derive(Default)]
pub(super) struct Names(BTreeMap<u64, String>);

impl Names {
    pub(super) async fn read(client: &Client) -> Result<Self, ClientError> {
        Ok(Self::of(&client.metrics().await?))
    }

    pub(super) fn of(metrics: &str) -> Self {
        let series = metrics.lines().filter(|line| line.starts_with("acquaint_member_info{"));
        let named = |line| Some((label(line, "node").parse().ok()?, label(line, "name")));
        Self(series.filter_map(named).map(|(id, name)| (id, printable(name))).collect())
    }

    pub(super) fn node(&self, id: u64) -> Node {
        Node { id, name: self.0.get(&id).cloned() }
    }
}

/// A node in a message: `node 10 (node-2)`.
pub(super) struct Node {
    pub(super) id: u64,
    pub(super) name: Option<String>,
}

impl Node {
    /// The node that an argument names by its id or by its name.
    pub(super) async fn find(client: &Client, argument: &str) -> anyhow::Result<Self> {
        // The cluster checks an id itself, so ids also work where a proxy hides the metrics.
        if let Ok(id) = argument.parse() {
            return Ok(Self { id, name: None });
        }
        let names = Names::read(client).await.context("cannot read the names of the nodes")?;
        if let Some((id, _)) = names.0.iter().find(|(_, name)| *name == argument) {
            return Ok(names.node(*id));
        }
        let expected = match Vec::from_iter(names.0.into_values()).join(", ") {
            none if none.is_empty() => "an id, since this node knows no names".to_owned(),
            names => format!("an id, or one of {names}"),
        };
        Err(UnknownNode(format!("unknown node `{argument}`: expected {expected}")).into())
    }
}

impl fmt::Display for Node {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match &self.name {
            Some(name) => write!(f, "node {} ({name})", self.id),
            None => write!(f, "node {}", self.id),
        }
    }
}
