//! The hosts of a new cluster, and the names of their nodes.
//!
//! A parsed host or name has only letters, digits, `-`, `.` and `:`, and begins with no `-`. It is
//! therefore plain text in TOML, in YAML, in a path and in an argument of ssh.

use std::fmt;
use std::net::{IpAddr, Ipv4Addr, Ipv6Addr, SocketAddr};
use std::str::FromStr;

/// A cluster of fewer nodes tolerates no failure.
const NODES_MIN: usize = 3;
/// The limits of DNS.
const HOST_BYTES_MAX: usize = 253;
const LABEL_BYTES_MAX: usize = 63;

/// A machine, as other machines reach it.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) enum Host {
    Address(IpAddr),
    /// In lower case.
    Name(String),
}

impl FromStr for Host {
    type Err = &'static str;

    fn from_str(text: &str) -> Result<Self, Self::Err> {
        if let Ok(address) = text.parse::<IpAddr>() {
            return match address.is_unspecified() || address.is_multicast() {
                true => Err("expected the address of one machine"),
                false => Ok(Self::Address(address)),
            };
        }
        let is_label = |label: &str| {
            (1..=LABEL_BYTES_MAX).contains(&label.len())
                && label.trim_matches('-') == label
                && label.bytes().all(|byte| byte.is_ascii_alphanumeric() || byte == b'-')
        };
        // A URL reads a host that ends in a number as an address, such as 10.0.1 for 10.0.0.1.
        let last = text.rsplit('.').next().unwrap_or_default();
        let is_number = last.bytes().all(|byte| byte.is_ascii_digit());
        match text.len() <= HOST_BYTES_MAX && text.split('.').all(is_label) && !is_number {
            true => Ok(Self::Name(text.to_ascii_lowercase())),
            false => Err("expected a host name or an IP address without a scheme or a port, such \
                          as node-1.internal or 10.0.0.1"),
        }
    }
}

impl fmt::Display for Host {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Address(address) => address.fmt(f),
            Self::Name(name) => f.write_str(name),
        }
    }
}

impl Host {
    /// The address that others dial.
    pub(super) fn with_port(&self, port: u16) -> String {
        match self {
            Self::Address(address) => SocketAddr::new(*address, port).to_string(),
            Self::Name(name) => format!("{name}:{port}"),
        }
    }

    /// The address that the node binds.
    pub(super) fn listen(&self, port: u16) -> String {
        // The host itself may not do: its address can be translated, and many systems resolve their
        // own name to loopback.
        let any = match self {
            _ if self.is_loopback() => return self.with_port(port),
            Self::Address(IpAddr::V6(_)) => IpAddr::from(Ipv6Addr::UNSPECIFIED),
            _ => IpAddr::from(Ipv4Addr::UNSPECIFIED),
        };
        SocketAddr::new(any, port).to_string()
    }

    fn is_loopback(&self) -> bool {
        match self {
            Self::Address(address) => address.is_loopback(),
            Self::Name(name) => name == "localhost",
        }
    }
}

/// An argument `[NAME=]HOST`.
#[derive(Clone, Debug)]
pub(super) struct NamedHost {
    name: Option<String>,
    host: Host,
}

impl FromStr for NamedHost {
    type Err = &'static str;

    fn from_str(text: &str) -> Result<Self, Self::Err> {
        match text.split_once('=') {
            None => Ok(Self { name: None, host: text.parse()? }),
            Some((name, host)) if is_node_name(name) => {
                Ok(Self { name: Some(name.to_owned()), host: host.parse()? })
            }
            Some(_) => {
                Err("expected a name other than `ca`: a lower-case letter, then lower-case \
                            letters, digits, `-` or `.`, 63 at most")
            }
        }
    }
}

/// Commands read a number as a node id, and `cert create-node ca` would replace the authority.
fn is_node_name(text: &str) -> bool {
    acquaint_tls::is_name(text) && text.starts_with(char::is_alphabetic) && text != "ca"
}

/// A node of the new cluster.
#[derive(Debug)]
pub(super) struct Node {
    pub(super) name: String,
    pub(super) host: Host,
}

/// The nodes of these hosts. By default, a node has the first label of its host's name, or else its
/// position: `node-2`.
pub(super) fn nodes(hosts: Vec<NamedHost>) -> Result<Vec<Node>, String> {
    let mut nodes: Vec<Node> = Vec::new();
    for NamedHost { name, host } in hosts {
        let label = host.to_string().split('.').next().map(str::to_owned);
        let name = name.or(label.filter(|label| is_node_name(label)));
        let name = name.unwrap_or_else(|| format!("node-{}", nodes.len() + 1));
        for Node { name: other_name, host: other } in &nodes {
            if *other == host {
                return Err(format!("{host} is named twice: each node needs a machine of its own"));
            }
            if *other_name == name {
                return Err(format!(
                    "{other} and {host} would both be the node `{name}`: name them with NAME=HOST"
                ));
            }
            if other.is_loopback() != host.is_loopback() {
                return Err(format!(
                    "only one of {other} and {host} is on loopback, so the other cannot reach it"
                ));
            }
        }
        nodes.push(Node { name, host });
    }
    if nodes.len() < NODES_MIN {
        return Err(format!(
            "it needs at least {NODES_MIN} hosts to tolerate the failure of one, and has {}",
            nodes.len()
        ));
    }
    Ok(nodes)
}
