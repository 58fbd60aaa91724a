//! `acquaint restore`: a backup becomes the data directory of a node of a new cluster.

use std::num::{NonZeroU16, NonZeroU64};
use std::path::PathBuf;

use acquaint_backup::{
    Archive, NewNode, Reapplied, RestoreOptions, Restored, RestoredShare, Share,
};
use acquaint_node::Timestamp;
use clap::{Args, value_parser};

use super::source::Source;
use crate::exit::{Exit, InvalidArguments};
use crate::terminal::{self, counted, printable, program};

const WITHOUT_CONFIG: &str = "! the conversion has not seen your keys and connectors, so an ended \
    key of the file can work again:\n  unless this is a drill, repeat the restore with --config\n";

/// The arguments of a restore.
#[derive(Debug, Args)]
pub(crate) struct Arguments {
    #[command(flatten)]
    source: Source,
    /// The new data directory; it must be empty or absent
    #[arg(long, value_name = "DIR")]
    data_dir: PathBuf,
    /// Restore the last point up to this time, such as 2026-03-01T12:00:00Z; the last of all by
    /// default
    #[arg(long, value_name = "TIME", value_parser = Timestamp::parse_rfc3339)]
    at: Option<Timestamp>,
    /// Number of anchors groups; by default that of a given configuration, or else of the backup
    #[arg(long, value_name = "NUMBER", value_parser = value_parser!(u16).range(1..=256))]
    anchors_groups: Option<u16>,
    /// Number of identity groups; by default the higher one of the backup and the configuration
    #[arg(long, value_name = "NUMBER", value_parser = value_parser!(u16).range(1..=16))]
    identity_groups: Option<u16>,
    /// Begin with this base, if a newer one is damaged
    #[arg(long, value_name = "NUMBER")]
    base: Option<u64>,
    /// Bring back people who were erased, and keys that were revoked or rotated, after the point
    #[arg(long)]
    without_ledger: bool,
    /// Do without this lost object of the ledger, such as erasures/000000000007; repeatable
    #[arg(long = "skip-object", value_name = "NAME", conflicts_with = "without_ledger")]
    skipped: Vec<String>,
    #[command(flatten)]
    layout: NewLayout,
}

/// The arguments for the share of one node.
#[derive(Debug, Args)]
struct NewLayout {
    /// Restore one node's share of a cluster with this node; repeat it for each:
    /// `HOST:PORT[,zone=NAME][,capacity=BYTES]`, with its peer address
    #[arg(long = "node", value_name = "NODE", value_parser = new_node, requires = "new_cluster")]
    nodes: Vec<NewNode>,
    /// Any text that is the same on all these nodes, and new for each restored cluster
    #[arg(long, value_name = "NAME", requires = "nodes")]
    new_cluster: Option<String>,
    /// Number of nodes that hold each anchors group; 3 by default
    #[arg(long, value_name = "NUMBER", requires = "nodes")]
    replicas: Option<u16>,
    /// The node whose share to restore; cluster.peer_address by default. A backup of an earlier
    /// release needs `all`, which writes a folder for each node
    #[arg(long, value_name = "HOST:PORT", requires = "nodes")]
    share: Option<String>,
}

impl NewLayout {
    fn into_share(self, configured: &str) -> Result<Option<Share>, InvalidArguments> {
        let Some(name) = self.new_cluster else { return Ok(None) };
        let address = self.share.unwrap_or_else(|| configured.to_owned());
        if address.is_empty() {
            return Err(InvalidArguments(
                "name this node with --share, or with --config".to_owned(),
            ));
        }
        Ok(Some(Share { name, nodes: self.nodes, replicas: self.replicas.unwrap_or(3), address }))
    }
}

fn new_node(text: &str) -> Result<NewNode, String> {
    let mut parts = text.split(',');
    let address = parts.next().unwrap_or_default().to_owned();
    let (host, port) = address.rsplit_once(':').unwrap_or_default();
    if host.is_empty() || host.contains(['/', ' ']) || port.parse::<NonZeroU16>().is_err() {
        return Err("expected a peer address, such as node-2.internal:7400".to_owned());
    }
    let mut node = NewNode { address, ..NewNode::default() };
    for part in parts {
        match part.split_once('=') {
            Some(("zone", zone)) => zone.clone_into(&mut node.zone),
            Some(("capacity", bytes)) => {
                let bytes = bytes.parse::<NonZeroU64>();
                let bytes = bytes.map_err(|_| "expected a capacity in bytes, above 0")?;
                node.capacity_bytes = Some(bytes.get());
            }
            _ => return Err(format!("unknown `{part}`: expected zone=NAME or capacity=BYTES")),
        }
    }
    Ok(node)
}

pub(crate) async fn run(arguments: Arguments) -> anyhow::Result<Exit> {
    let Arguments {
        source,
        data_dir,
        at,
        anchors_groups,
        identity_groups,
        base,
        without_ledger,
        skipped,
        layout,
    } = arguments;
    let (config, settings) = source.place.settings.layers(Vec::new()).load()?;
    let is_configured = source.place.settings.config.is_some()
        || settings.0.iter().any(|one| one.key == "anchors_groups" && one.origin != "default");
    let anchors_groups = anchors_groups.or(is_configured.then_some(config.anchors_groups));
    let share = layout.into_share(&config.cluster.peer_address)?;
    let identity_groups_min = config.identity_groups;
    let archive = Archive::current(source.archives(config.clone(), None).await?).await?;
    let first = format!("restored cluster {} into {}\n", archive.cluster, data_dir.display());
    let options = RestoreOptions {
        data_dir,
        at,
        base,
        anchors_groups,
        identity_groups,
        identity_groups_min,
        share,
        without_ledger,
        skipped,
    };
    let mut progress = super::progress();
    let progress = move |done, all| progress(format!("{done} of {}", counted(all, "object")));
    crate::commands::convert::log_progress(&config)?;
    let (restored, converted) =
        acquaint_migrate::restore(archive, options, config, progress).await?;
    let warning = if source.place.settings.config.is_none() { WITHOUT_CONFIG } else { "" };
    let converted = converted.map(|report| format!("{report}\n{warning}")).unwrap_or_default();
    terminal::print(&(converted + &first + &report(&restored)))?;
    Ok(Exit::Success)
}

/// The lines about the erasures and the ends of keys that the data lacked.
pub(crate) fn ledger_report(Reapplied { ended_keys, erasures, unread }: &Reapplied) -> String {
    let mut text = String::new();
    if *erasures > 0 {
        let erasures = counted(*erasures, "later erasure");
        text += &format!("! the node applies {erasures} before it serves\n");
    }
    for key in ended_keys {
        text +=
            &format!("! the key `{}` was revoked or rotated later, and stays so\n", printable(key));
    }
    if !unread.is_empty() {
        text += "! the ledger of the backup was not read, or not all of it:\n";
        text.extend(unread.iter().map(|reason| format!("    {}\n", printable(reason))));
        text += "  people who were erased later can be back, and revoked keys can work again:\n  \
                 repeat these erasures and revocations\n";
    }
    text
}

fn report(
    Restored { cluster, time, anchors_groups, webhooks, reapplied, shares, warnings }: &Restored,
) -> String {
    let program = program();
    let mut text = format!(
        "it has everything acknowledged before {time}\n\
         ! later writes are lost, also changes of consent: send them again\n"
    );
    if *webhooks > 0 {
        let webhooks = counted(*webhooks, "webhook");
        text += &format!(
            "! disabled {webhooks}: after those writes, `{program} webhook replay ID` enables one\n"
        );
    }
    text += &ledger_report(reapplied);
    text.extend(warnings.iter().map(|warning| format!("! {}\n", printable(warning))));
    for RestoredShare { node, groups, address, folder } in shares {
        let groups = Vec::from_iter(groups.iter().map(ToString::to_string)).join(", ");
        text += &format!("node {node} holds {groups}\n");
        if let Some(folder) = folder {
            text += &format!("  the folder {folder} is the data directory of {address}\n");
        }
    }
    if let Some(share) = shares.first() {
        text += &match share.folder {
            Some(_) => format!("next: copy each folder to its node of cluster {cluster}\n"),
            None => format!("next: restore the other shares; each must name cluster {cluster}\n"),
        };
        return text
            + &format!(
                "then start all nodes with anchors_groups = {anchors_groups}\n\
                 if they replace the old cluster, run `{program} backup create`\n"
            );
    }
    text + &format!(
        "next: start a node on it with anchors_groups = {anchors_groups}; it forms cluster {cluster}\n\
         if it replaces the old cluster, join the other nodes and run `{program} backup create`\n"
    )
}
