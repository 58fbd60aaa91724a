//! Keeps two members of an old cluster from becoming two clusters.
//!
//! A member converts only if no other one accepts connections on its peer address. It listens on
//! its own address first, so of two that start together, at least one finds the other.

use std::convert::Infallible;
use std::time::Duration;

use acquaint_config::Config;
use acquaint_error::Error;
use acquaint_replica::members::members;
use acquaint_storage::legacy::LegacyStore;
use tokio::net::{TcpListener, TcpStream};

use crate::StartupError;

const CONNECT_TIMEOUT: Duration = Duration::from_secs(2);

/// Checks the other members. The listener must stay open during the conversion.
pub(super) async fn check_stopped(
    old: &LegacyStore,
    config: &Config,
) -> Result<Option<TcpListener>, Error> {
    let refused = |reason: &str| {
        Error::Configuration(format!(
            "cannot convert the data of release 25b63bb: {reason}; stop all nodes, start one that \
             was caught up, and join the others with empty data directories"
        ))
    };
    if !old.node.is_first && old.workspaces.is_empty() {
        return Err(refused("this node has not received the data of its cluster"));
    }
    let Some(listen) = config.cluster.peer_listen() else { return Ok(None) };
    let bound = TcpListener::bind(listen).await;
    let listener = bound.map_err(|source| StartupError::PeerListen { listen, source })?;
    let members = members(&old.store.view())?;
    for (node, member) in members {
        let address = member.peer_address;
        if node.0 == old.node.node || address == config.cluster.peer_address {
            continue;
        }
        if let Ok(Ok(_)) = tokio::time::timeout(CONNECT_TIMEOUT, TcpStream::connect(&address)).await
        {
            return Err(refused(&format!("node {node} is running at {address}")));
        }
    }
    Ok(Some(listener))
}

/// Accepts the checks of other members, which would fill the queue of the listener.
pub(super) async fn answer(listener: Option<TcpListener>) -> Infallible {
    if let Some(listener) = &listener {
        while listener.accept().await.is_ok() {}
    }
    std::future::pending().await
}
