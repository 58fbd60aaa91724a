//! The `[tls]` section: certificates of this node, and the addresses that need them.
//!
//! - With a certificate, the HTTP API uses TLS. With authorities as well, so do connections between
//!   nodes, where both sides present a certificate.
//! - An address that other machines can reach needs TLS, unless `insecure` is set.

use std::net::SocketAddr;

use acquaint_tls::{PeerTls, ServerTls, TlsFiles};
use serde::{Deserialize, Serialize};

use crate::config::{Config, is_loopback};

/// The certificates of this node, as PEM files. Changed files are used within seconds.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
#[serde(default, deny_unknown_fields)]
pub struct TlsConfig {
    /// The certificate of this node, followed by those of intermediate authorities. Empty: the HTTP
    /// API does not use TLS.
    pub certificate_file: String,
    /// The private key of the certificate.
    pub key_file: String,
    /// The certificates of the authorities that issue those of the nodes. Empty: connections
    /// between nodes do not use TLS.
    pub ca_file: String,
    /// Whether HTTP clients need a certificate of these authorities.
    pub require_client_certificate: bool,
    /// Whether addresses that other machines can reach may be served without TLS.
    pub insecure: bool,
}

type Problem = (&'static str, String);

impl Config {
    /// The files for the TLS of the HTTP API, if it is configured.
    pub fn server_tls_files(&self) -> Option<TlsFiles> {
        let tls = &self.tls;
        files(&tls.certificate_file, &tls.key_file, &tls.ca_file)
    }

    /// The files for the TLS between nodes, if it is configured.
    pub fn peer_tls_files(&self) -> Option<TlsFiles> {
        let (tls, cluster) = (&self.tls, &self.cluster);
        if cluster.is_alone() || tls.ca_file.is_empty() {
            return None;
        }
        files(&cluster.certificate_file, &cluster.key_file, &tls.ca_file)
            .or_else(|| self.server_tls_files())
    }

    /// Opens the certificate of the HTTP API, if it is configured. Call it within a runtime.
    pub fn server_tls(&self) -> Result<Option<ServerTls>, acquaint_tls::Error> {
        let require_client = self.tls.require_client_certificate;
        let files = self.server_tls_files();
        files.map(|files| ServerTls::open(&files, require_client)).transpose()
    }

    /// Opens the certificate for connections between nodes, if it is configured. Call it within a
    /// runtime.
    pub fn peer_tls(&self) -> Result<Option<PeerTls>, acquaint_tls::Error> {
        self.peer_tls_files().as_ref().map(PeerTls::open).transpose()
    }

    /// Checks that the configured certificates can be used.
    pub fn check_certificates(&self) -> Result<(), acquaint_tls::Error> {
        if let Some(files) = self.server_tls_files() {
            ServerTls::check(&files, self.tls.require_client_certificate)?;
        }
        self.peer_tls_files().as_ref().map_or(Ok(()), PeerTls::check)
    }

    /// The addresses that other machines can reach without TLS, with the keys that would change it.
    pub(crate) fn plain_addresses(&self) -> Vec<(&'static str, SocketAddr, &'static str)> {
        let api = self.server_tls_files().is_none();
        let api = api.then_some(("listen", self.listen, "tls.certificate_file and tls.key_file"));
        let peer = self.cluster.peer_listen().filter(|_| self.peer_tls_files().is_none());
        let needed = "tls.certificate_file, tls.key_file and tls.ca_file";
        let peer = peer.map(|address| ("cluster.peer_listen", address, needed));
        let plain = api.into_iter().chain(peer);
        plain.filter(|(_, address, _)| !is_loopback(address.ip())).collect()
    }

    /// Checks that the settings fit together. The files themselves are read at the start.
    pub(crate) fn check_tls(&self) -> Result<(), Problem> {
        let (tls, cluster) = (&self.tls, &self.cluster);
        for (key, certificate, private_key) in [
            ("tls.certificate_file", &tls.certificate_file, &tls.key_file),
            ("cluster.certificate_file", &cluster.certificate_file, &cluster.key_file),
        ] {
            if certificate.is_empty() != private_key.is_empty() {
                return Err((key, "set the certificate and its key, or neither".to_owned()));
            }
        }
        if tls.require_client_certificate
            && (self.server_tls_files().is_none() || tls.ca_file.is_empty())
        {
            let message = "needs tls.certificate_file, tls.key_file and tls.ca_file".to_owned();
            return Err(("tls.require_client_certificate", message));
        }
        if !tls.ca_file.is_empty() && !cluster.is_alone() && self.peer_tls_files().is_none() {
            let message = "needs tls.certificate_file and tls.key_file, or those of [cluster]";
            return Err(("tls.ca_file", message.to_owned()));
        }
        match self.plain_addresses().first() {
            Some((key, address, needed)) if !tls.insecure => Err((
                *key,
                format!(
                    "{address} is reachable from other machines, which needs TLS: set {needed} \
                     (`acquaint cert` creates them), or tls.insecure = true on a network that you trust"
                ),
            )),
            _ => Ok(()),
        }
    }
}

fn files(certificate: &str, key: &str, authorities: &str) -> Option<TlsFiles> {
    (!certificate.is_empty()).then(|| TlsFiles {
        certificate: certificate.into(),
        key: key.into(),
        authorities: (!authorities.is_empty()).then(|| authorities.into()),
    })
}
