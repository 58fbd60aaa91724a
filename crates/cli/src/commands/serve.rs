//! `acquaint serve`: a node and its HTTP API in one process.
//!
//! - The exit code is 0 after Ctrl-C or SIGTERM. It is another one after a failure of the node, so
//!   that a supervisor restarts it; acknowledged writes survive that.
//! - SIGHUP reloads the configuration.
//! - The HTTP address responds at once: with the state of the start-up, with instructions while the
//!   node belongs to no cluster, and then with the API.

use std::io::ErrorKind;
use std::net::SocketAddr;
use std::sync::{Arc, Weak};
use std::time::Duration;

use acquaint_http::{Options, Server};
use acquaint_node::config::{LogFormat, Override, listen_address};
use acquaint_node::{Config, Node, OpenFiles, StartupError, UnjoinedNode};
use acquaint_telemetry::{log, spans};
use clap::Args;
use tokio::net::{TcpListener, TcpSocket};
use tokio::signal::unix::{Signal, SignalKind, signal};

use crate::config_source::ConfigSource;
use crate::exit::{Exit, InvalidArguments, StartError};
use crate::{connect, supervisor, terminal};

/// The connections that the system holds until the node accepts them. A burst fills the 128 of the
/// standard library, and further clients then wait for a second.
const BACKLOG: u32 = 4_096;

/// The pause between two questions whether the node is ready.
const READY_POLL: Duration = Duration::from_millis(100);

/// The arguments of a node.
#[derive(Debug, Args)]
pub(crate) struct Arguments {
    #[command(flatten)]
    source: ConfigSource,
    /// Address or host name of the HTTP API, with the port; overrides the key `listen`
    #[arg(long, value_name = "HOST:PORT")]
    listen: Option<String>,
    /// Directory of the store; overrides the key `data_dir`
    #[arg(long, value_name = "DIR")]
    data_dir: Option<String>,
    /// Create a token with every scope and print it, if all others are lost; it is valid for a day
    #[arg(long)]
    recover_keys: bool,
}

pub(crate) async fn run(arguments: Arguments) -> anyhow::Result<Exit> {
    if let Some(listen) = &arguments.listen {
        // The configuration checks it again, but names no flag.
        listen_address(listen).map_err(|error| InvalidArguments(format!("--listen: {error}")))?;
    }
    let given = [("listen", arguments.listen), ("data_dir", arguments.data_dir)];
    let flags = given.into_iter().filter_map(|(key, value)| {
        let value = toml::Value::String(value?).to_string();
        let key = key.to_owned();
        Some(Override { key, value })
    });
    // A signal ends a process without a handler. One that arrives during the start waits.
    let (hangups, stop) = (signal(SignalKind::hangup())?, stopped());
    let sources = arguments.source.layers(flags.collect());
    let (config, settings) = sources.load()?;
    // Before anything is bound or created. A node for a cluster may still join one, and is refused
    // only when it forms one.
    if config.cluster.is_alone() {
        config.check_first_start()?;
    }
    // A new member would otherwise report an invalid mapping only when it joins its cluster.
    super::connector::compile(&config)?;
    super::annotation::check(&config)?;
    log::start(&config.log.level, config.log.format == LogFormat::Json)?;
    if !config.log.otlp_url.is_empty() {
        // The node has no id before it has joined a cluster.
        let instance = match config.cluster.peer_address.as_str() {
            "" => config.listen.to_string(),
            address => address.to_owned(),
        };
        spans::start(&config.log.otlp_url, config.log.otlp_percent, &instance)?;
    }
    for warning in config.warnings() {
        tracing::warn!("{warning}");
    }
    check_open_files(&config)?;
    let listener = bind(config.listen)?;
    let tls = config
        .server_tls()
        .map_err(|error| acquaint_node::Error::from(StartupError::from(error)))?;
    let scheme = if tls.is_some() { "https" } else { "http" };
    let server = Server::new(Options { tls, ..Options::of(&config) });
    let url = format!("{scheme}://{}", listener.local_addr()?);
    let health = match config.http.health_listen() {
        Some(address) => Some(bind(address)?),
        None => None,
    };
    let _health = health.map(|listener| server.answer_health(listener)).transpose()?;
    let running = server.run(listener, stop);
    tokio::pin!(running);
    let node = tokio::select! {
        node = start(&config, &server, &url) => node?,
        // Stopped before the node was ready. Its store can be open, and recovers as after a crash.
        ended = &mut running => {
            ended?;
            Exit::Success.now()
        }
    };
    node.set_config_sources(sources, settings);
    server.open(Arc::clone(&node))?;
    supervisor::notify("READY=1\nSTATUS=running");
    tokio::spawn(reload_at(hangups, Arc::downgrade(&node)));
    if arguments.recover_keys {
        tokio::spawn(recover_keys(Arc::clone(&node)));
    }
    terminal::print(&format!("serving {url} (documentation and test page: {url}/docs)\n"))?;
    until_it_ends(&node, running).await
}

/// Reports a limit of open files that restricts the node.
fn check_open_files(config: &Config) -> Result<(), StartError> {
    const ADVICE: &str = "raise the hard limit (`ulimit -Hn`, `LimitNOFILE`)";
    let (OpenFiles(limit), min) = (OpenFiles::of_process(), OpenFiles::MIN);
    if limit < min {
        let message = format!("the limit of {limit} open files is below {min}: {ADVICE}");
        return Err(StartError(message));
    }
    let connections = Options::of(config).connections_max;
    if connections < Options::default().connections_max {
        tracing::warn!(
            "the limit of {limit} open files allows {connections} connections: {ADVICE}"
        );
    }
    Ok(())
}

/// Reads the configuration again at each signal.
async fn reload_at(mut signals: Signal, node: Weak<Node>) {
    while let Some(node) = signals.recv().await.and_then(|()| node.upgrade()) {
        if let Err(error) = node.reload().await {
            tracing::error!("{error}");
        }
    }
}

/// Prints a new token as soon as the cluster can store it.
async fn recover_keys(node: Arc<Node>) {
    while !node.is_ready() {
        tokio::time::sleep(READY_POLL).await;
    }
    let printed = match node.recover_keys().await {
        Ok(created) => {
            let (id, secret) = (created.key.id, created.secret);
            terminal::print(&format!("token `{id}`, valid for a day: {secret}\n"))
        }
        Err(error) => {
            tracing::error!(%error, "cannot create a token");
            return;
        }
    };
    if let Err(error) = printed {
        tracing::error!(%error, "cannot print the token");
    }
}

/// Opens the node. One that is configured for a cluster first waits until it belongs to one.
async fn start(config: &Config, server: &Server, url: &str) -> anyhow::Result<Arc<Node>> {
    super::convert::at_start(config).await?;
    if let Some(unformed) = UnjoinedNode::open(config)? {
        let program = terminal::program();
        let scheme = connect::scheme(url);
        // No certificate names an address such as 0.0.0.0.
        let is_any = config.listen.ip().is_unspecified();
        let own = if is_any { config.cluster.http_address.as_str() } else { url };
        terminal::print(&format!(
            "waiting on {url}: this node belongs to no cluster yet\n\
             create a cluster:  {program} cluster init --url {own}\n\
             join a cluster:    {program} cluster join --url {own} --member {scheme}://<member>\n"
        ))?;
        supervisor::notify("READY=1\nSTATUS=waiting for a cluster");
        server.form(unformed, config).await?;
    }
    Ok(Node::open(config.clone()).await?)
}

/// Binds the address before the store is opened, so that a second start fails without touching it.
fn bind(address: SocketAddr) -> Result<TcpListener, StartError> {
    let listen = || {
        let socket = match address {
            SocketAddr::V4(_) => TcpSocket::new_v4()?,
            SocketAddr::V6(_) => TcpSocket::new_v6()?,
        };
        // A restart can use the address at once.
        socket.set_reuseaddr(true)?;
        socket.bind(address)?;
        socket.listen(BACKLOG)
    };
    listen().map_err(|error: std::io::Error| {
        let advice = match error.kind() {
            ErrorKind::AddrInUse => {
                "; another node may be running: --listen selects another address"
            }
            _ => "",
        };
        StartError(format!("cannot listen on {address}: {error}{advice}"))
    })
}

/// Serves an open node until `stop` completes or the node fails.
pub(crate) async fn serve(
    node: Arc<Node>,
    config: &Config,
    listener: TcpListener,
    stop: impl Future<Output = ()>,
) -> anyhow::Result<Exit> {
    let server = Server::new(Options::of(config));
    server.open(Arc::clone(&node))?;
    until_it_ends(&node, server.run(listener, stop)).await
}

async fn until_it_ends(
    node: &Node,
    running: impl Future<Output = Result<(), acquaint_http::Error>>,
) -> anyhow::Result<Exit> {
    tokio::select! {
        ended = running => {
            node.shutdown().await;
            spans::finish();
            ended?;
            Ok(Exit::Success)
        }
        reason = node.failed() => {
            // No graceful shutdown: the state of the node is in doubt, so it must not respond.
            tracing::error!(reason, "node failed");
            eprintln!("acquaint: node failed: {reason}");
            Ok(Exit::Node)
        }
    }
}

/// Completes at the first Ctrl-C or SIGTERM after this call.
pub(crate) fn stopped() -> impl Future<Output = ()> {
    let signals = (signal(SignalKind::interrupt()), signal(SignalKind::terminate()));
    async move {
        let (Ok(mut interrupted), Ok(mut terminated)) = signals else {
            tracing::error!("cannot handle signals: end the process with kill");
            return std::future::pending().await;
        };
        tokio::select! {
            _ = interrupted.recv() => {}
            _ = terminated.recv() => {}
        }
        supervisor::notify("STOPPING=1");
        tracing::info!("stopping: finishing requests in flight");
    }
}
