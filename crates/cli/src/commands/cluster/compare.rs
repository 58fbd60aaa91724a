//! `acquaint cluster compare`: the state digests of all replicas, group by group.

use acquaint_api::cluster::{ComparisonBody, ComparisonsBody, DigestBody};
use clap::Args;

use crate::connect::Connection;
use crate::exit::Exit;
use crate::terminal::{self, grouped, table};

/// The digits of a digest that are shown.
const DIGITS: usize = 12;

#[derive(Debug, Args)]
pub(super) struct Compare {
    /// Print the response of the API as JSON
    #[arg(long)]
    json: bool,
    #[command(flatten)]
    connection: Connection,
}

pub(super) async fn compare(arguments: Compare) -> anyhow::Result<Exit> {
    let states = arguments.connection.client()?.compare_states().await?;
    match arguments.json {
        true => terminal::print_json(&states)?,
        false => terminal::print(&comparison_text(&states))?,
    }
    match states.groups.iter().all(|group| group.agrees) {
        true => Ok(Exit::Success),
        false => Ok(Exit::Failure),
    }
}

fn comparison_text(states: &ComparisonsBody) -> String {
    let mut text = table(["group", "index", "agrees", "nodes"], states.groups.iter().map(row));
    for group in states.groups.iter().filter(|group| !group.agrees) {
        let nodes: Vec<String> = group.diverged.iter().map(u64::to_string).collect();
        text.push_str(&format!(
            "{} differs on node {}: see docs/operating/cluster.md before you restart a node\n",
            group.group,
            nodes.join(", ")
        ));
    }
    text
}

fn row(group: &ComparisonBody) -> [String; 4] {
    let nodes = group.digests.iter().map(|(node, digest)| {
        let digest = digest.as_ref().map_or("no response".to_owned(), short);
        format!("{node}: {digest}")
    });
    let nodes: Vec<String> = nodes.collect();
    let answered = group.digests.values().flatten().count();
    let agrees = match group.agrees {
        true if answered == nodes.len() => "yes".to_owned(),
        true => format!("{answered} of {}", nodes.len()),
        false => "NO".to_owned(),
    };
    [group.group.clone(), grouped(group.index), agrees, nodes.join("  ")]
}

fn short(digest: &DigestBody) -> String {
    digest.hash.chars().take(DIGITS).collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_diverged_replica_is_listed() {
        let digest = |hash: &str| Some(DigestBody { index: 1_200, hash: hash.repeat(8), rows: 7 });
        let states = ComparisonsBody {
            groups: vec![ComparisonBody {
                group: "identity-0".to_owned(),
                index: 1_200,
                agrees: false,
                digests: [(1, digest("aa")), (2, digest("bb")), (3, None)].into(),
                diverged: vec![2],
            }],
        };
        let expected = "group       index  agrees  nodes\n\
                        identity-0  1,200  NO      1: aaaaaaaaaaaa  2: bbbbbbbbbbbb  3: no response\n\
                        identity-0 differs on node 2: see docs/operating/cluster.md before you restart a node\n";
        assert_eq!(comparison_text(&states), expected);
    }
}
