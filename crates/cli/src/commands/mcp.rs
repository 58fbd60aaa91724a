//! `acquaint mcp`: the tools for an agent on this machine, over standard input and output.

use std::sync::Arc;

use clap::Args;

use crate::connect::Connection;
use crate::exit::Exit;

/// The arguments of the tools.
#[derive(Debug, Args)]
pub(crate) struct Arguments {
    #[command(flatten)]
    connection: Connection,
}

pub(crate) async fn run(arguments: Arguments) -> anyhow::Result<Exit> {
    acquaint_mcp::serve_stdio(Arc::new(arguments.connection.client()?.for_agent())).await?;
    Ok(Exit::Success)
}
