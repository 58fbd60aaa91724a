//! `acquaint connector try`: the messages that a connector makes of an event. It needs no node.

use std::fs::File;
use std::io::Read;
use std::path::{Path, PathBuf};

use acquaint_api::tracking::Message;
use acquaint_node::Connector;
use acquaint_node::config::{Config, ConfigError};
use acquaint_node::connector::{
    BODY_BYTES_MAX, Converter, Effort, Error, Mapping, Protocol, Request, presets,
};
use anyhow::{Context, anyhow, bail, ensure};
use clap::{Args, Subcommand};

use crate::config_source::ConfigSource;
use crate::exit::Exit;
use crate::terminal::{self, printable};

/// The arguments of `connector`.
#[derive(Debug, Args)]
pub(crate) struct Arguments {
    #[command(subcommand)]
    command: Command,
}

#[derive(Debug, Subcommand)]
enum Command {
    /// Print the messages of an event as NDJSON; checks no signature and stores nothing
    Try(Trial),
}

#[derive(Debug, Args)]
struct Trial {
    /// A connector of the configuration, as NAME or WORKSPACE/NAME, or else a preset
    name: String,
    /// The body of the request; - is standard input
    file: PathBuf,
    /// A header of the request, such as 'X-Shopify-Topic: orders/updated'; repeatable
    #[arg(long = "header", short = 'H', value_name = "HEADER", value_parser = header)]
    headers: Vec<(String, String)>,
    /// The query of the request, without the question mark
    #[arg(long)]
    query: Option<String>,
    #[command(flatten)]
    source: ConfigSource,
}

pub(crate) fn run(arguments: Arguments) -> anyhow::Result<Exit> {
    let Command::Try(Trial { name, file, headers, query, source }) = arguments.command;
    let converter = converter(&name, &source)?;
    let body = read(&file, converter.protocol())
        .with_context(|| format!("cannot read {}", file.display()))?;
    let request = Request { headers, query: query.unwrap_or_default(), body };
    let event = converter.convert(&request, Effort::Full).map_err(|error| match &error {
        Error::Mapping { raised: Some(raised), .. } => anyhow!("{error}: {}", printable(raised)),
        _ => error.into(),
    })?;
    for message in &event.messages {
        terminal::print(&format!("{message}\n"))?;
    }
    if let Some(key) = &event.context_key {
        eprintln!("the reply has the context of {}", printable(key));
    }
    for (reason, count) in &event.left_out {
        eprintln!("{count} left out: {}", printable(reason));
    }
    if event.messages.is_empty() && event.context_key.is_none() {
        eprintln!("no message{}", advice(converter, &request));
    }
    for (number, message) in (1..).zip(&event.messages) {
        if let Err(rejection) = Message::from_connector(message.as_bytes()) {
            bail!("a node would reject message {number}: {}", printable(&rejection.detail));
        }
    }
    Ok(Exit::Success)
}

/// Compiles all connectors. A failure has the exit code of an invalid configuration.
pub(super) fn compile(config: &Config) -> Result<Vec<Connector>, ConfigError> {
    Connector::all(config).map_err(|error| ConfigError::Conflict {
        key: "workspace.connector",
        message: error.to_string(),
    })
}

fn advice(converter: Converter, request: &Request) -> &'static str {
    let as_test = converter.with_test_events().and_then(|one| one.convert(request, Effort::Full));
    if as_test.is_ok_and(|event| !event.messages.is_empty()) {
        ": a test event needs a connector with `options.test = true` in --config"
    } else if request.headers.is_empty() {
        ": if a header has the type of the event, add --header"
    } else {
        ""
    }
}

fn header(text: &str) -> Result<(String, String), &'static str> {
    let (name, value) = text.split_once(':').ok_or("expected NAME: VALUE")?;
    Ok((name.trim().to_owned(), value.trim().to_owned()))
}

fn converter(name: &str, source: &ConfigSource) -> anyhow::Result<Converter> {
    let (config, _) = source.layers(Vec::new()).load()?;
    let mut named = compile(&config)?.into_iter().filter(|one| {
        name == one.config.name || name == format!("{}/{}", one.workspace, one.config.name)
    });
    if let Some(connector) = named.next() {
        ensure!(named.next().is_none(), "several workspaces have `{name}`: use WORKSPACE/{name}");
        return Ok(connector.converter);
    }
    if !presets().contains(&name) {
        let presets = presets().join(", ");
        bail!("unknown connector `{name}`: expected one of the file in --config, or {presets}");
    }
    let no_keys = toml::Table::new();
    let protocol = Protocol::new(Some(name), &no_keys)?;
    let converter = Converter::new(name, &protocol, Mapping::preset(name)?, &no_keys);
    converter.with_context(|| format!("cannot try `{name}` without a connector in --config"))
}

/// The content of a file, without the line break that an editor adds to a form.
fn read(path: &Path, protocol: &Protocol) -> anyhow::Result<Vec<u8>> {
    let input: Box<dyn Read> = match path == Path::new("-") {
        true => Box::new(std::io::stdin()),
        false => Box::new(File::open(path)?),
    };
    let mut body = Vec::new();
    input.take(BODY_BYTES_MAX as u64 + 1).read_to_end(&mut body)?;
    if body.len() > BODY_BYTES_MAX {
        ensure!(protocol.reads_start(), "size in bytes exceeds limit {BODY_BYTES_MAX}");
        return Ok(body[..BODY_BYTES_MAX].to_vec());
    }
    Ok(body.trim_ascii_end().to_vec())
}
