//! `acquaint verify`: checks the signature of a receipt or of a report.

use std::io::Read;
use std::path::PathBuf;

use acquaint_api::erasure::ErasuresQuery;
use anyhow::Context;
use clap::Args;

use crate::connect::Connection;
use crate::exit::{Exit, InvalidArguments};
use crate::input::Input;
use crate::terminal;

/// The largest document.
const FILE_BYTES_MAX: u64 = 16 << 20;

/// The arguments of `verify`.
#[derive(Debug, Args)]
pub(crate) struct Arguments {
    /// JSON file with the receipt of an erasure or the report of a wrong merge; - for standard
    /// input
    file: PathBuf,
    /// Public key of the workspace; without it the node is asked, which needs the scope erase
    #[arg(long, value_name = "KEY", allow_hyphen_values = true)]
    public_key: Option<String>,
    #[command(flatten)]
    connection: Connection,
}

pub(crate) async fn run(arguments: Arguments) -> anyhow::Result<Exit> {
    let name = arguments.file.display();
    let mut bytes = Vec::new();
    let read = Input::open(&arguments.file)
        .and_then(|input| input.reader.take(FILE_BYTES_MAX + 1).read_to_end(&mut bytes));
    if read.with_context(|| format!("cannot read {name}"))? as u64 > FILE_BYTES_MAX {
        return Err(InvalidArguments(format!("{name} exceeds limit {FILE_BYTES_MAX} bytes")).into());
    }
    let document = serde_json::from_slice(&bytes)
        .with_context(|| format!("cannot verify {name}: it is not the output of --json"))?;
    // The key in a report proves nothing, because a forger would replace it too.
    let key = match arguments.public_key {
        Some(key) => key,
        None => {
            let query = ErasuresQuery { limit: Some(1), ..ErasuresQuery::default() };
            arguments.connection.client()?.erasures(&query).await?.public_key
        }
    };
    acquaint_node::verify(&document, &key).with_context(|| format!("cannot verify {name}"))?;
    terminal::print(&format!("valid: signed with the key {key}\n"))?;
    Ok(Exit::Success)
}
