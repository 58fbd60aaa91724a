//! A private network: a namespace for each node, joined by a bridge, with links that can be cut.
//!
//! ```text
//!   test (10.77.0.254) ── bridge ─┬─ node 0 (10.77.0.1)
//!                                 ├─ node 1 (10.77.0.2)
//!                                 └─ node 2 (10.77.0.3)
//! ```
//!
//! - A cut has a direction: the receiver drops the packets of the sender. The test always reaches
//!   every node, like a client on the same side of a partition.
//! - Everything is in namespaces of the calling thread ([`crate::isolated`]) and is removed with
//!   them.

use std::net::{Ipv4Addr, SocketAddr};
use std::process::Command;

use crate::nodes::Host;

/// The address of the test in the private network.
const TEST: &str = "10.77.0.254/24";
const HTTP_PORT: u16 = 8080;
const PEER_PORT: u16 = 8090;

/// The private network of a test's nodes.
#[derive(Debug)]
pub struct Network {
    nodes: u8,
}

impl Network {
    /// Sets up the network. Call it in a test with a private network ([`crate::isolated`]).
    pub fn new(nodes: u8) -> Self {
        run("ip", "link add bridge type bridge");
        run("ip", &format!("addr add {TEST} dev bridge"));
        run("ip", "link set bridge up");
        let network = Self { nodes };
        for node in 0..nodes {
            let (namespace, address) = (namespace(node), network.address(node));
            run("ip", &format!("netns add {namespace}"));
            run(
                "ip",
                &format!("link add to-{namespace} type veth peer name eth0 netns {namespace}"),
            );
            run("ip", &format!("link set to-{namespace} master bridge up"));
            run("ip", &format!("-n {namespace} addr add {address}/24 dev eth0"));
            run("ip", &format!("-n {namespace} link set eth0 up"));
            run("ip", &format!("-n {namespace} link set lo up"));
            in_namespace(node, "nft add table inet cuts");
            in_namespace(
                node,
                "nft add chain inet cuts arriving { type filter hook input priority 0 ; }",
            );
        }
        network
    }

    /// The addresses and the network namespace of a node.
    pub fn host(&self, node: u8) -> Host {
        Host {
            address: SocketAddr::from((self.address(node), HTTP_PORT)),
            peer_address: Some(SocketAddr::from((self.address(node), PEER_PORT))),
            namespace: Some(namespace(node)),
            tls: true,
            environment: Vec::new(),
        }
    }

    /// Drops all packets from one node to another.
    pub fn cut(&self, from: u8, to: u8) {
        let address = self.address(from);
        in_namespace(to, &format!("nft add rule inet cuts arriving ip saddr {address} drop"));
    }

    /// Drops the packets of the connections that one node opens to another. Those that the other
    /// one opens still work.
    pub fn block(&self, from: u8, to: u8) {
        let sent = format!("ip saddr {} tcp dport {PEER_PORT}", self.address(from));
        in_namespace(to, &format!("nft add rule inet cuts arriving {sent} drop"));
    }

    /// Removes all cuts.
    pub fn heal(&self) {
        for node in 0..self.nodes {
            in_namespace(node, "nft flush chain inet cuts arriving");
        }
    }

    fn address(&self, node: u8) -> Ipv4Addr {
        assert!(node < self.nodes, "there is no node {node}");
        Ipv4Addr::new(10, 77, 0, node + 1)
    }
}

fn namespace(node: u8) -> String {
    format!("node-{node}")
}

fn in_namespace(node: u8, command: &str) {
    run("ip", &format!("netns exec {} {command}", namespace(node)));
}

fn run(program: &str, arguments: &str) {
    let output = Command::new(program)
        .args(arguments.split_whitespace())
        .output()
        .unwrap_or_else(|error| panic!("cannot run {program}: {error}"));
    assert!(
        output.status.success(),
        "{program} {arguments}: {}",
        String::from_utf8_lossy(&output.stderr)
    );
}
