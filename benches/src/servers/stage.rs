//! The loaded servers that consecutive benchmarks share, because a load takes over a minute.

use std::path::Path;

use acquaint_bench::Loaded;
use acquaint_testing::binary;

use super::node::Node;
use super::peers::{self, Peer};
use crate::harness::options::{CACHE_BYTES, Options};
use crate::peers::Postgres;

/// A node and PostgreSQL with the same population.
pub(crate) struct Stage {
    pub(crate) node: Node,
    pub(crate) postgres: Peer<Postgres>,
    pub(crate) loaded: Loaded,
}

impl Stage {
    pub(crate) async fn load(options: &Options, dir: &Path) -> Result<Self, String> {
        let node = Node::start(&binary(), CACHE_BYTES).await?;
        let loaded = node.load(options.population()).await?;
        let postgres = peers::postgres(dir, options.population(), CACHE_BYTES).await?;
        Ok(Self { node, postgres, loaded })
    }
}
