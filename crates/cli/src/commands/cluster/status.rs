//! `acquaint cluster status`: the nodes and the Raft groups, as one node sees them.

use std::time::Duration;

use acquaint_api::cluster::{ClusterBody, NodeBody, ReplicaBody};
use clap::Args;

use super::names::Names;
use super::start::until_caught_up;
use crate::connect::{Connection, scheme};
use crate::exit::Exit;
use crate::terminal::{self, ago, grouped, printable, table};

#[derive(Debug, Args)]
pub(super) struct Status {
    /// Print the status as JSON
    #[arg(long)]
    json: bool,
    /// Do not wait for a node that is starting
    #[arg(long)]
    no_wait: bool,
    #[command(flatten)]
    connection: Connection,
}

pub(super) async fn status(arguments: Status) -> anyhow::Result<Exit> {
    let client = arguments.connection.client()?;
    let mut cluster = match arguments.no_wait {
        true => client.cluster().await?,
        false => until_caught_up(&client).await?,
    };
    // A node without contact to a majority serves no requests.
    if cluster.ready
        && let Err(error) = client.ready().await
    {
        cluster.ready = false;
        cluster.problems.push(error.to_string());
    }
    match arguments.json {
        true => terminal::print_json(&cluster)?,
        false => {
            // The status is of use without the names, too.
            let names = Names::read(&client).await.unwrap_or_default();
            terminal::print(&status_text(&cluster, &names))?;
        }
    }
    match cluster.cluster.is_some() && cluster.ready {
        true => Ok(Exit::Success),
        false => Ok(Exit::Failure),
    }
}

fn status_text(cluster: &ClusterBody, names: &Names) -> String {
    let Some(id) = &cluster.cluster else {
        return unformed_text(cluster);
    };
    let ready = if cluster.ready { "ready" } else { "not ready" };
    let node = cluster.node.map_or("?".to_owned(), |node| node.to_string());
    let layout = cluster.layout.map(|version| format!(", layout {version}")).unwrap_or_default();
    let mut text = format!(
        "cluster {id}, seen by node {node} ({ready}), command version {}{layout}\n",
        cluster.commands
    );
    for problem in &cluster.problems {
        text.push_str(&format!("! {}\n", printable(problem)));
    }
    text.push('\n');
    // A node that was never configured for a cluster lists no members.
    if !cluster.nodes.is_empty() {
        text.push_str(&nodes_table(cluster, names));
        text.push('\n');
    }
    text.push_str(&groups_table(cluster));
    text
}

fn unformed_text(cluster: &ClusterBody) -> String {
    let address = cluster.http_address.as_deref().unwrap_or("http://<this-node>");
    let (program, scheme) = (terminal::program(), scheme(address));
    format!(
        "this node belongs to no cluster yet\n\
         create a cluster:  {program} cluster init --url {address}\n\
         join a cluster:    {program} cluster join --url {address} --member {scheme}://<member>\n"
    )
}

fn nodes_table(cluster: &ClusterBody, names: &Names) -> String {
    let heading = [
        "node",
        "name",
        "role",
        "leads",
        "caught up",
        "last contact",
        "version",
        "peer address",
        "http address",
        "zone",
    ];
    let row = |node: &NodeBody| {
        let draining = if node.draining { " (draining)" } else { "" };
        let caught_up = match node.caught_up {
            Some(true) => "yes",
            Some(false) => "no",
            None => "",
        };
        let last_contact = match node.silent_ms {
            _ if cluster.node == Some(node.node) => "this node".to_owned(),
            Some(silent_ms) => ago(Duration::from_millis(silent_ms)),
            None => String::new(),
        };
        [
            node.node.to_string(),
            names.node(node.node).name.unwrap_or_default(),
            format!("{}{draining}", node.role_name()),
            node.leads.to_string(),
            caught_up.to_owned(),
            last_contact,
            printable(&node.program),
            printable(&node.peer_address),
            printable(&node.http_address),
            printable(node.zone.as_deref().unwrap_or_default()),
        ]
    };
    table(heading, cluster.nodes.iter().map(row))
}

fn groups_table(cluster: &ClusterBody) -> String {
    let heading =
        ["group", "leader", "this node", "term", "applied", "behind", "voters", "learners"];
    let row = |replica: &ReplicaBody| {
        let behind = |applied: u64| Some(replica.committed?.saturating_sub(applied));
        [
            replica.group.clone(),
            replica.leader.map_or("none".to_owned(), |leader| leader.to_string()),
            replica.role.clone(),
            replica.term.to_string(),
            number(replica.applied),
            number(replica.applied.and_then(behind)),
            list(&replica.voters),
            list(&replica.learners),
        ]
    };
    table(heading, cluster.groups.iter().map(row))
}

fn number(number: Option<u64>) -> String {
    number.map(grouped).unwrap_or_default()
}

fn list(nodes: &[u64]) -> String {
    let nodes: Vec<String> = nodes.iter().map(u64::to_string).collect();
    nodes.join(",")
}

#[cfg(test)]
mod tests {
    use acquaint_api::cluster::NodeRole;
    use expect_test::expect;

    use super::*;

    fn node(number: u64, role: NodeRole) -> NodeBody {
        NodeBody {
            node: number,
            peer_address: format!("n{number}:7400"),
            http_address: format!("http://n{number}:8080"),
            program: "1.0.0".to_owned(),
            role,
            read_replica: false,
            zone: Some(format!("z{number}")),
            draining: number == 2,
            leads: 3 - u32::try_from(number).unwrap_or(3),
            caught_up: Some(number < 3),
            silent_ms: Some(number * 6_000),
        }
    }

    fn cluster() -> ClusterBody {
        ClusterBody {
            cluster: Some("c0ffee".to_owned()),
            node: Some(1),
            peer_address: None,
            http_address: None,
            program: "1.0.0".to_owned(),
            formed: true,
            ready: true,
            commands: 7,
            read_replica: false,
            layout: None,
            problems: vec!["node 3 is silent".to_owned()],
            nodes: vec![
                node(1, NodeRole::Voter),
                node(2, NodeRole::Voter),
                node(3, NodeRole::Learner),
            ],
            groups: vec![ReplicaBody {
                group: "identity-0".to_owned(),
                role: "leader".to_owned(),
                leader: Some(1),
                term: 4,
                last_log: Some(1_205),
                committed: Some(1_204),
                applied: Some(1_200),
                purged: None,
                voters: vec![1, 2],
                learners: vec![3],
                in_flight_bytes: 0,
                followers: Vec::new(),
                digest: None,
            }],
        }
    }

    #[test]
    fn a_cluster_is_two_tables() {
        let names = Names::of(
            "acquaint_member_info{name=\"node-1\",node=\"1\"} 1\n\
             acquaint_member_info{name=\"node-2\",node=\"2\"} 1\n",
        );
        expect![[r#"
            cluster c0ffee, seen by node 1 (ready), command version 7
            ! node 3 is silent

            node  name    role              leads  caught up  last contact  version  peer address  http address    zone
            1     node-1  voter             2      yes        this node     1.0.0    n1:7400       http://n1:8080  z1
            2     node-2  voter (draining)  1      yes        12s ago       1.0.0    n2:7400       http://n2:8080  z2
            3             learner           0      no         18s ago       1.0.0    n3:7400       http://n3:8080  z3

            group       leader  this node  term  applied  behind  voters  learners
            identity-0  1       leader     4     1,200    4       1,2     3
        "#]].assert_eq(&status_text(&cluster(), &names));
    }

    #[test]
    fn a_node_without_a_cluster_gets_instructions() {
        let alone = ClusterBody {
            cluster: None,
            http_address: Some("https://n1:8080".to_owned()),
            problems: Vec::new(),
            ..cluster()
        };
        expect![[r#"
            this node belongs to no cluster yet
            create a cluster:  acquaint cluster init --url https://n1:8080
            join a cluster:    acquaint cluster join --url https://n1:8080 --member https://<member>
        "#]]
        .assert_eq(&status_text(&alone, &Names::default()));
    }
}
