//! The cluster as the serving node sees it: nodes, groups, layout, workers, and moves of leaders.
//!
//! Only a leader has the progress of its followers. The page shows unknown values as unknown.
//! It says *server* for a node and *part* for a group. The names of commands have a column.

mod words;

use acquaint_api::cluster::{
    ClusterBody, LayoutBody, LayoutGroupBody, NodeBody, NodeRole, ReplicaBody, TransferBody,
    WorkerBody, WorkerState,
};
use acquaint_api::{Service, ServiceError};
use maud::{Markup, html};

use crate::layout::{Area, Page};
use crate::request::Fields;
use crate::view::{Url, card, heading, minute, number, problem, sentence, table, text, zone_name};
use words::size;

/// The silence after which a node is shown as unreachable: many missed heartbeats.
const SILENT_MS_MAX: u64 = 3_000;
/// The column with the names that commands, logs and metrics use.
const TECHNICAL: &str = "Technical name";
const LAYOUT: &str = "Where the data is kept";

pub(super) async fn page(service: &dyn Service) -> Result<Page, ServiceError> {
    let (cluster, workers) = (service.cluster().await?, service.workers().await?);
    let layout = match cluster.layout {
        Some(_) => service.layout().await.map_or_else(
            |error| card(LAYOUT, problem(&error)),
            |layouts| card(LAYOUT, layout(&layouts.current)),
        ),
        None => html! {},
    };
    Ok(Area::Cluster.page("Cluster", content(&cluster, &layout, &workers.workers)))
}

pub(super) async fn move_leader(service: &dyn Service, form: &Fields) -> Result<Url, ServiceError> {
    let (group, node): (String, u64) = (form.required("group")?, form.required("node")?);
    service.transfer_leader(&group, &TransferBody { to: node }).await?;
    Ok(Url::of("/cluster"))
}

fn content(cluster: &ClusterBody, layout: &Markup, workers: &[WorkerBody]) -> Markup {
    let nodes = html! { @for one in &cluster.nodes { (node(cluster, one)) } };
    let groups = html! { @for one in &cluster.groups { (group(one)) } };
    let workers = html! { @for one in workers { (worker(one)) } };
    let of_nodes =
        ["Server", "State", "Role", "Location", "Parts led", "Address", "Version", TECHNICAL];
    let of_groups =
        ["Part", "Leader", "Changes saved", "Changes waiting", "Changes to copy", TECHNICAL];
    let since = format!("Since, {}", zone_name());
    let of_workers = ["Task", "State", since.as_str(), "Errors", TECHNICAL];
    let titled = |title, columns: &[&str], rows| card(title, table(title, columns, rows));
    html! {
        (heading("Cluster", "The servers that hold your data, as this one sees them. Each part of \
                             the data has a leader: the server that saves its changes first."))
        label.check hidden {
            input type="checkbox" data-refreshes="state" checked; "Keep up to date"
        }
        #state .stack {
            (problems(cluster))
            @if cluster.nodes.is_empty() {
                p.notice { "Acquaint runs on a single server, in version " (cluster.program) "." }
            } @else {
                (titled("Servers", &of_nodes, nodes))
            }
            (layout)
            (titled("Parts of the data", &of_groups, groups))
            (titled("Background work", &of_workers, workers))
        }
        @if cluster.nodes.len() > 1 { (card("Move a leader", move_form(cluster))) }
    }
}

fn is_silent(node: &NodeBody) -> bool {
    // A new leader has had no response at all from a follower that stopped before the election.
    node.silent_ms.map_or(node.caught_up == Some(false), |silence| silence > SILENT_MS_MAX)
}

fn problems(cluster: &ClusterBody) -> Markup {
    let leads = cluster.groups.iter().any(|group| group.role == "leader");
    let silent = cluster.nodes.iter().filter(|node| is_silent(node)).count();
    html! {
        @for problem in &cluster.problems {
            p.notice.bad { "Tell an engineer: " (sentence(problem)) }
        }
        @if silent > 0 {
            p.notice.bad { "Unreachable: " (silent) " of " (cluster.nodes.len()) " servers." }
        } @else if cluster.layout.is_none() && !leads {
            p.notice { "This server leads no part, so it cannot tell which servers are down." }
        } @else if cluster.problems.is_empty() {
            p.notice.good { "This server reports no problem." }
        }
    }
}

fn node(cluster: &ClusterBody, node: &NodeBody) -> Markup {
    let (tone, state) = match node.caught_up {
        _ if cluster.node == Some(node.node) => ("good", "this server"),
        _ if is_silent(node) => ("bad", "unreachable"),
        Some(true) => ("good", "up to date"),
        Some(false) => ("warn", "catching up"),
        None if node.leads > 0 => ("good", "leading"),
        None => ("", "unknown here"),
    };
    html! {
        tr {
            th scope="row" { "Server " (node.node) }
            td { span.badge.(tone) { (state) } }
            td {
                (words::role(node))
                @if node.role == NodeRole::Admitted { " " span.badge.warn { "joining" } }
                @if node.draining { " " span.badge.warn { "handing over" } }
            }
            td { @if let Some(zone) = &node.zone { (text(zone)) } @else { span.quiet { "none" } } }
            td { (node.leads) " of " (cluster.groups.len()) }
            td { (text(&node.http_address)) }
            td { (text(&node.program)) }
            td {
                code { "node " (node.node) }
                small { code { (node.role_name()) @if node.draining { ", draining" } } }
            }
        }
    }
}

fn group(group: &ReplicaBody) -> Markup {
    let applied = group.applied.unwrap_or(0);
    html! {
        tr {
            th scope="row" { (words::part(&group.group)) }
            td {
                @if let Some(leader) = group.leader { "Server " (leader) }
                @else { span.badge.bad { "no leader" } }
            }
            td {
                @if group.role == "remote" { span.quiet { "on other servers" } }
                @else { (number(applied)) }
            }
            td { (number(group.committed.unwrap_or(0).saturating_sub(applied))) }
            td {
                @for follower in &group.followers {
                    span.badge.warn[follower.lag_entries > 0] {
                        "server " (follower.node) ": " (number(follower.lag_entries))
                    } " "
                }
                @if group.role != "leader" { span.quiet { "shown on the leader" } }
                @else if group.followers.is_empty() { span.quiet { "no copies" } }
            }
            td { code { (group.group) } small { code { "term " (group.term) } } }
        }
    }
}

fn layout(layout: &LayoutBody) -> Markup {
    let nodes = html! {
        @for node in &layout.nodes {
            tr {
                th scope="row" { "Server " (node.node) }
                td { (text(&node.zone)) }
                td { (node.anchors_groups) }
                td { (size(node.bytes)) }
                td { (size(node.capacity_bytes)) }
            }
        }
    };
    let groups = html! { @for group in &layout.groups { (hosts(layout, group)) } };
    let of_nodes = ["Server", "Location", "Parts with interactions", "Holds", "Capacity"];
    html! {
        .stack {
            p {
                "Layout version " (layout.version) ". Copies of each interaction: "
                @if let Some(count) = layout.replicas { (count) } @else { "all servers" } ". "
                @if layout.settled { span.badge.good { "in place" } }
                @else { span.badge.warn { (size(layout.move_bytes)) " to move" } }
            }
            @for warning in &layout.warnings { p.notice { (sentence(warning)) } }
            (table("Shares", &of_nodes, nodes))
            (table("Hosts", &["Part", "Size", "Kept on", "Moves"], groups))
        }
    }
}

fn hosts(layout: &LayoutBody, group: &LayoutGroupBody) -> Markup {
    let voters = layout.nodes.iter().filter(|node| group.voters.contains(&node.node));
    let moves = layout.moves.iter().filter(|one| one.group == group.group);
    html! {
        tr {
            th scope="row" { (words::part(&group.group)) }
            td { (group.bytes.map_or("unknown".to_owned(), size)) }
            td {
                @for node in voters {
                    span.badge {
                        "server " (node.node) @if !node.zone.is_empty() { " in " (node.zone) }
                    } " "
                }
            }
            td {
                @for one in moves {
                    span.badge.warn {
                        (one.step.phrase()) " server " (one.node)
                        @if let Some(bytes) = one.copied_bytes { ": " (size(bytes)) }
                    } " "
                }
            }
        }
    }
}

fn worker(worker: &WorkerBody) -> Markup {
    let (tone, state) = match worker.state {
        WorkerState::Working => ("good", "working"),
        WorkerState::Idle => ("good", "nothing to do"),
        WorkerState::Standby => ("", "on standby"),
        WorkerState::Retrying => ("warn", "trying again"),
        WorkerState::Stopped => ("", "stopped"),
    };
    html! {
        tr {
            th scope="row" { (words::task(&worker.name)) }
            td { span.badge.(tone) { (state) } }
            td { (minute(&worker.since)) }
            td {
                (number(worker.errors))
                @if let Some(error) = &worker.last_error {
                    small { "last on " (minute(&error.time)) }
                    details { summary { "For engineers" } code { (text(&error.message)) } }
                }
            }
            td { code { (worker.name) } }
        }
    }
}

fn move_form(cluster: &ClusterBody) -> Markup {
    let voters = cluster.nodes.iter().filter(|node| node.role == NodeRole::Voter && !node.draining);
    html! {
        form.controls method="post" action=(Url::of("/cluster/move")) {
            label {
                "Part" select name="group" {
                    @for one in &cluster.groups {
                        option value=(one.group) { (words::part(&one.group)) }
                    }
                }
            }
            label {
                "New leader"
                select name="node" {
                    @for one in voters { option value=(one.node) { "Server " (one.node) } }
                }
            }
            button { "Move" }
        }
    }
}
