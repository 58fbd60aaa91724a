//! `acquaint demo`: a local node, a sample and a lookup in one command.
//!
//! - Reads and webhooks pass through the HTTP API, as with any other client.
//! - The demo fails unless all identifiers of the customer lead to the same profile.
//! - It is safe to repeat: messages that the store already has count as duplicates.
//! - The sample ends at the first run on a store.

mod accounts;
mod connectors;
mod population;
mod sources;

use std::io::ErrorKind;
use std::net::{Ipv4Addr, SocketAddr};
use std::path::{Path, PathBuf};
use std::sync::Arc;

use acquaint_api::context::ContextQuery;
use acquaint_api::profiles::ProfileBody;
use acquaint_api::{ProfileQuery, TimelineQuery};
use acquaint_client::Client;
use acquaint_node::{Config, Node};
use acquaint_sample::{Options, generate, generate_until};
use anyhow::{Context, bail, ensure};
use clap::Args;
use jiff::{SignedDuration, Timestamp};
use tokio::net::TcpListener;
use tokio::sync::oneshot;

use self::accounts::COMPANY;
use super::serve;
use crate::connect::url_flag;
use crate::exit::{Exit, InvalidArguments};
use crate::terminal::{
    fitted, grouped, interaction_text, name_of, open_in_browser, padded, print, profile_text,
    program, quoted,
};

/// The variable that ends the demo after its checks.
const EXIT_VARIABLE: &str = "DEMO_EXIT";
/// The file that marks a directory as made by the demo, which may therefore remove it. It has
/// the end of the sample, or is empty if the store has the sample of 2025.
const MARKER: &str = "made-by-acquaint-demo";
/// The number of ports to try after an occupied one.
const PORTS_MAX: u16 = 20;
const TIMELINE_ROWS: usize = 12;
/// The budget of the context that the demo shows.
const CONTEXT_TOKENS: usize = 600;
/// Keys are padded to this width.
const KEY_WIDTH: usize = 40;
/// Less than the default, so that the demo runs on a nearly full disk.
const DISK_FREE_BYTES_MIN: u64 = 256 << 20;

/// The arguments of the demo.
#[derive(Debug, Args)]
pub(crate) struct Arguments {
    /// Port on 127.0.0.1; the next free one if it is occupied, any free one for 0
    #[arg(long, value_name = "PORT", default_value_t = 8080)]
    port: u16,
    /// Directory of the store
    #[arg(long, default_value = "data/demo", value_name = "DIR")]
    data_dir: PathBuf,
    /// Remove the store of an earlier demo
    #[arg(long)]
    fresh: bool,
    /// Number of customers in the sample
    #[arg(long, value_name = "NUMBER", default_value_t = Options::default().customers)]
    customers: u32,
    /// Number of interactions in the sample
    #[arg(long, value_name = "NUMBER", default_value_t = Options::default().interactions)]
    interactions: u32,
    /// Seed of the sample; each seed gives another shop
    #[arg(long, value_name = "NUMBER", default_value_t = Options::default().seed)]
    seed: u64,
}

pub(crate) async fn run(arguments: Arguments) -> anyhow::Result<Exit> {
    let options = Options {
        customers: arguments.customers,
        interactions: arguments.interactions,
        seed: arguments.seed,
    };
    options.check().map_err(InvalidArguments)?;
    acquaint_telemetry::log::start("warn", false)?;
    let end = prepare(&arguments.data_dir, arguments.fresh)?;
    if end.is_none_or(|end| end.duration_until(Timestamp::now()) > SignedDuration::from_hours(24)) {
        eprintln!("the store has an older sample: --fresh replaces it by one that ends today");
    }
    let listener = listen(arguments.port).await?;
    let address = listener.local_addr()?;
    let mut config = Config {
        data_dir: arguments.data_dir.clone(),
        listen: address,
        disk_free_bytes_min: DISK_FREE_BYTES_MIN,
        workspaces: vec![connectors::workspace(address)?],
        ..Config::default()
    };
    // The batches of the import take seconds in a build for development.
    config.log.slow_request_ms = 60_000;
    let exits = std::env::var_os(EXIT_VARIABLE).is_some_and(|set| set == "1");
    // A node that stops at once has no address to open.
    let place = if exits { String::new() } else { format!(" on http://{address}") };
    print(&format!(
        "1. starting a node{place} with its store in {}\n",
        arguments.data_dir.display()
    ))?;
    super::convert::at_start(&config).await?;
    let node = Node::open(config.clone()).await?;

    let (stop, stopped) = oneshot::channel::<()>();
    let served = Arc::clone(&node);
    let server = tokio::spawn(async move {
        let stopped = async {
            // A dropped sender means stop, too.
            let _ = stopped.await;
        };
        serve::serve(served, &config, listener, stopped).await
    });
    let client = Client::new(&format!("http://{address}"))?;
    let shown = show(node, &client, &options, end).await;
    let mut server = server;
    if let Ok(keys) = &shown
        && !exits
    {
        print(&next_steps(client.address(), keys))?;
        let console = format!("{}/console", client.address());
        print(&format!("\nSee the customers in the console: {console}\n"))?;
        open_in_browser(&console);
        tokio::select! {
            ended = &mut server => return ended?,
            () = serve::stopped() => {}
        }
    }
    drop(stop);
    let ended = server.await?;
    shown?;
    if exits {
        print(&after_the_end(&arguments.data_dir))?;
    }
    ended
}

/// Creates the directory. An existing one must be empty or made by the demo. Returns the end of its
/// sample.
fn prepare(data_dir: &Path, fresh: bool) -> anyhow::Result<Option<Timestamp>> {
    let marker = data_dir.join(MARKER);
    let in_use = data_dir.read_dir().is_ok_and(|mut entries| entries.next().is_some());
    if in_use && !marker.exists() {
        bail!(InvalidArguments(format!(
            "{} is not a directory of the demo: --data-dir selects another one",
            data_dir.display()
        )));
    }
    if in_use && !fresh {
        let end = std::fs::read_to_string(&marker);
        return Ok(end.with_context(|| format!("cannot read {}", marker.display()))?.parse().ok());
    }
    if in_use {
        std::fs::remove_dir_all(data_dir)
            .with_context(|| format!("cannot remove {}", data_dir.display()))?;
    }
    let end = Timestamp::now();
    std::fs::create_dir_all(data_dir)
        .and_then(|()| std::fs::write(&marker, end.to_string()))
        .map(|()| Some(end))
        .with_context(|| format!("cannot write to {}", data_dir.display()))
}

/// Listens on the port, or on the next free one.
async fn listen(port: u16) -> anyhow::Result<TcpListener> {
    for candidate in port..=port.saturating_add(PORTS_MAX) {
        let address = SocketAddr::from((Ipv4Addr::LOCALHOST, candidate));
        match TcpListener::bind(address).await {
            Ok(listener) => return Ok(listener),
            Err(error) if error.kind() == ErrorKind::AddrInUse => {
                eprintln!("port {candidate} is occupied, trying the next one");
            }
            Err(error) => return Err(error).with_context(|| format!("cannot listen on {address}")),
        }
    }
    bail!("no free port from {port} on: --port selects another one, and 0 any free one")
}

/// Loads the sample, looks up one customer and checks that the responses agree. Returns the keys
/// of the customer.
async fn show(
    node: Arc<Node>,
    client: &Client,
    options: &Options,
    end: Option<Timestamp>,
) -> anyhow::Result<Vec<String>> {
    let sample = end.map_or_else(|| generate(options), |end| generate_until(options, end));
    print(&format!(
        "2. importing {} interactions of {} fictional customers over eight channels, and {} duplicates\n",
        grouped(options.interactions.into()),
        grouped(options.customers.into()),
        grouped(sample.duplicates as u64),
    ))?;
    population::define(client).await?;
    sources::load(&node, &sample).await?;
    let showcase = &sample.showcase;
    let mut keys = showcase.keys.clone();
    // The sample of 2025 has no end from which the times of the webhooks could follow.
    if let Some(end) = end {
        let count = connectors::send(client.address(), showcase, end).await?;
        print(&format!(
            "   and {count} signed webhooks as from Shopify, Stripe, Zendesk and Twilio\n"
        ))?;
        keys.push(connectors::KEY.to_owned());
        accounts::send(&node, showcase, end).await?;
    }
    print(&format!("3. looking up {} by {} identifiers\n", showcase.name, keys.len()))?;
    let id = same_profile(client, &keys).await?;
    print(&format!("   all lead to one profile: {id}\n\n"))?;
    present(client, &id).await?;
    if end.is_some() {
        accounts::present(client).await?;
    }
    present_context(client, &id).await?;
    population::present(client).await?;
    Ok(sample.showcase.keys)
}

/// The id of the profile that all keys must lead to.
async fn same_profile(client: &Client, keys: &[String]) -> anyhow::Result<String> {
    let query = ProfileQuery::default();
    let mut first: Option<ProfileBody> = None;
    for key in keys {
        let profile =
            client.profile(key, &query).await.with_context(|| format!("cannot look up {key}"))?;
        print(&format!("   {} {}\n", padded(key, KEY_WIDTH), profile.id))?;
        match &first {
            None => first = Some(profile),
            Some(first) => {
                ensure!(*first == profile, "{key} leads to another profile than {}", keys[0])
            }
        }
    }
    let first = first.context("the sample has no customer to look up")?;
    Ok(first.id)
}

async fn present(client: &Client, id: &str) -> anyhow::Result<()> {
    let profile = client.profile(id, &ProfileQuery::default()).await?;
    ensure!(name_of(&profile).is_some(), "the profile {id} has no name");
    print(&fitted(&profile_text(&profile)))?;
    let query = TimelineQuery { limit: Some(TIMELINE_ROWS), ..TimelineQuery::default() };
    let page = client.timeline(id, &query).await?;
    ensure!(!page.interactions.is_empty(), "the timeline of {id} is empty");
    print(&format!("\nLatest {} interactions\n", page.interactions.len()))?;
    for interaction in &page.interactions {
        print(&fitted(&format!("  {}\n", interaction_text(interaction))))?;
    }
    Ok(())
}

async fn present_context(client: &Client, id: &str) -> anyhow::Result<()> {
    let query = ContextQuery { budget: Some(CONTEXT_TOKENS), ..ContextQuery::default() };
    let context = acquaint_context::context(client, id, &query, Timestamp::now()).await?;
    let text = context.text.context("the customer has no context")?;
    print(&format!("\n4. what an agent needs to know, in {} tokens\n\n{text}", context.tokens))?;
    Ok(())
}

/// The addresses and commands to try while the node serves.
fn next_steps(address: &str, keys: &[String]) -> String {
    let (program, url) = (program(), url_flag(address));
    let key = |key: Option<&String>| quoted(key.map_or("", String::as_str));
    let (first, last) = (key(keys.first()), key(keys.last()));
    format!(
        "\nNext steps:\n\
         \x20 {address}/console/experience   trends, the journey map, comments of detractors\n\
         \x20 {address}/docs                 documentation and test page of the API\n\
         \x20 {address}/metrics              metrics of the node\n\
         \x20 {program} context {first} --topic delivery{url}\n\
         \x20 {program} lookup {first}{url}\n\
         \x20 {program} lookup {first} --fields traits --verbose{url}\n\
         \x20 {program} orders {first}{url}\n\
         \x20 {program} matters {first} --state overdue{url}\n\
         \x20 {program} timeline {first} --channel chat{url}\n\
         \x20 {program} explain {first} {last}{url}\n\
         \x20 {program} account show {COMPANY}{url}\n\
         \x20 {program} measure nps --within 90d --by week{url}\n\
         \x20 {program} segment explain promise_overdue {first}{url}\n\
         \x20 {program} export --output export.ndjson{url}\n\
         An AI agent finds its tools at {address}/mcp (docs/guides/agents.md has the configuration).\n\
         Ctrl-C stops the demo. Its store stays, and a second run adds only duplicates.\n"
    )
}

/// The command that serves the store again after the node has stopped.
fn after_the_end(data_dir: &Path) -> String {
    format!(
        "\nThe node has stopped, and its store stays. To serve it again:\n  {} serve --data-dir {}\n",
        program(),
        quoted(&data_dir.to_string_lossy())
    )
}

#[cfg(test)]
mod tests {
    #![allow(clippy::unwrap_used)]

    use super::*;

    #[test]
    fn only_a_directory_of_the_demo_is_removed() {
        let directory = tempfile::tempdir().unwrap();
        let path = directory.path().join("demo");
        let end = prepare(&path, true).unwrap().unwrap();
        std::fs::write(path.join("row"), "x").unwrap();
        assert_eq!(prepare(&path, false).unwrap(), Some(end), "a second run has the same sample");
        std::fs::write(path.join(MARKER), "").unwrap();
        assert_eq!(prepare(&path, false).unwrap(), None);
        assert!(path.join("row").exists());
        prepare(&path, true).unwrap();
        assert!(!path.join("row").exists());

        let precious = directory.path().join("precious");
        std::fs::create_dir(&precious).unwrap();
        std::fs::write(precious.join("letter"), "x").unwrap();
        assert!(prepare(&precious, true).is_err());
        assert!(precious.join("letter").exists());
    }

    #[tokio::test]
    async fn an_occupied_port_leads_to_the_next_one() {
        let taken = listen(0).await.unwrap();
        let port = taken.local_addr().unwrap().port();
        let next = listen(port).await.unwrap();
        assert!(next.local_addr().unwrap().port() > port);
    }
}
