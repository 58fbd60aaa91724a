//! The addresses that a node listens on.
//!
//! - A host name such as `localhost` is resolved when the configuration is read, so that an unknown
//!   one is an error with its line.

use std::net::{SocketAddr, ToSocketAddrs};

use serde::de::{Deserialize, Deserializer, Error};

/// Parses `HOST:PORT`. Of several addresses of a host, an IPv4 address is preferred, since the
/// clients of this program use 127.0.0.1 by default.
pub fn listen_address(text: &str) -> Result<SocketAddr, String> {
    let has_port =
        text.rsplit_once(':').is_some_and(|(host, port)| !host.is_empty() && !port.is_empty());
    if !has_port {
        return Err(format!(
            "invalid address `{text}`: expected HOST:PORT, such as 127.0.0.1:8080"
        ));
    }
    let found = text.to_socket_addrs();
    let found = found.map_err(|error| format!("cannot resolve address `{text}`: {error}"))?;
    let found: Vec<SocketAddr> = found.collect();
    let preferred = found.iter().find(|address| address.is_ipv4()).or(found.first());
    preferred.copied().ok_or_else(|| format!("cannot resolve address `{text}`: it has no address"))
}

/// An address to listen on, from a key of the configuration.
pub(crate) fn resolved<'de, D: Deserializer<'de>>(deserializer: D) -> Result<SocketAddr, D::Error> {
    listen_address(&String::deserialize(deserializer)?).map_err(D::Error::custom)
}
