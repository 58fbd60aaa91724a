//! Mutual TLS between nodes.
//!
//! - Both sides present a certificate that names a node of the same cluster, see [`NodeName`]. The
//!   caller checks the name of the node that it has dialled ([`SecuredPeer::node`]).
//! - A stranger sees the certificate of a node, as at every TLS server, and nothing else.
//! - Sessions are not resumed: each connection verifies the certificates as they are now.

use std::sync::Arc;
use std::{fmt, io};

use rustls::client::danger::{HandshakeSignatureValid, ServerCertVerified, ServerCertVerifier};
use rustls::client::{Resumption, verify_server_cert_signed_by_trust_anchor};
use rustls::crypto::{WebPkiSupportedAlgorithms, verify_tls12_signature, verify_tls13_signature};
use rustls::pki_types::{CertificateDer, ServerName, UnixTime};
use rustls::server::{NoServerSessionStorage, ParsedCertificate, WebPkiClientVerifier};
use rustls::version::TLS13;
use rustls::{ClientConfig, DigitallySignedStruct, RootCertStore, ServerConfig, SignatureScheme};
use tokio::net::TcpStream;
use tokio_rustls::{TlsAcceptor, TlsConnector, TlsStream};

use crate::files::{Credentials, TlsFiles};
use crate::reload::Reloaded;
use crate::{Error, NodeName, node_name, provider};

/// The label of the value that identifies a connection.
const CHANNEL_LABEL: &[u8] = b"EXPORTER-acquaint-peer";

/// The TLS of a node for connections with other nodes. Cloning it is cheap.
#[derive(Clone)]
pub struct PeerTls(Arc<Reloaded<Version>>);

struct Version {
    name: NodeName,
    acceptor: TlsAcceptor,
    connector: TlsConnector,
    expires_at: i64,
}

/// An encrypted connection with an authenticated node of the same cluster.
pub struct SecuredPeer {
    /// The connection.
    pub stream: TlsStream<TcpStream>,
    /// The name of the other node.
    pub node: String,
    /// A secret that only the two ends of this connection know. It binds proofs to the connection.
    pub channel: [u8; 32],
}

impl fmt::Debug for PeerTls {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("PeerTls").field("expires_at", &self.expires_at()).finish_non_exhaustive()
    }
}

impl PeerTls {
    /// Reads the files. Call it within a runtime.
    ///
    /// # Errors
    /// A file is not readable, the files do not fit together, or the certificate names no node.
    pub fn open(files: &TlsFiles) -> Result<Self, Error> {
        Ok(Self(Reloaded::open(files, version)?))
    }

    /// Checks that the files can be used.
    ///
    /// # Errors
    /// As for [`open`](Self::open).
    pub fn check(files: &TlsFiles) -> Result<(), Error> {
        version(files, files.load()?).map(drop)
    }

    /// The name of this node.
    #[must_use]
    pub fn name(&self) -> NodeName {
        self.0.get().name.clone()
    }

    /// The time after which the certificate is not valid, in seconds since 1970.
    #[must_use]
    pub fn expires_at(&self) -> i64 {
        self.0.get().expires_at
    }

    /// Encrypts a connection that another node has opened.
    ///
    /// # Errors
    /// The other end is no node of the cluster, or the connection ended.
    pub async fn accept(&self, socket: TcpStream) -> io::Result<SecuredPeer> {
        let version = self.0.get();
        let stream = version.acceptor.accept(socket).await?;
        let (_, connection) = stream.get_ref();
        let channel = connection.export_keying_material([0; 32], CHANNEL_LABEL, None);
        let channel = channel.map_err(io::Error::other)?;
        version.secured(stream.into(), channel)
    }

    /// Encrypts a connection that this node has opened.
    ///
    /// # Errors
    /// The other end is no node of the cluster, or the connection ended.
    pub async fn connect(&self, socket: TcpStream) -> io::Result<SecuredPeer> {
        let version = self.0.get();
        // The URI of the certificate is verified instead of a host name.
        let address = ServerName::IpAddress(socket.peer_addr()?.ip().into());
        let stream = version.connector.connect(address, socket).await?;
        let (_, connection) = stream.get_ref();
        let channel = connection.export_keying_material([0; 32], CHANNEL_LABEL, None);
        let channel = channel.map_err(io::Error::other)?;
        version.secured(stream.into(), channel)
    }
}

impl Version {
    /// Checks that the authenticated node belongs to this cluster.
    fn secured(&self, stream: TlsStream<TcpStream>, channel: [u8; 32]) -> io::Result<SecuredPeer> {
        let refused = |reason: String| io::Error::new(io::ErrorKind::PermissionDenied, reason);
        let certificates = stream.get_ref().1.peer_certificates();
        let certificate = certificates.and_then(<[_]>::first);
        let certificate =
            certificate.ok_or_else(|| refused("the peer has no certificate".to_owned()))?;
        let name = NodeName::of(certificate).map_err(|error| refused(error.to_string()))?;
        if name.cluster != self.name.cluster {
            return Err(refused(format!(
                "the certificate of the peer is for {name}, and this node belongs to cluster {}",
                self.name.cluster
            )));
        }
        Ok(SecuredPeer { stream, node: name.node, channel })
    }
}

fn version(files: &TlsFiles, credentials: Credentials) -> Result<Version, Error> {
    let mismatch = |error: &dyn ToString| files.mismatch(error.to_string());
    let Credentials { chain, key, authorities } = credentials;
    let first = chain.first().map_or(&[][..], |first| first);
    let (name, expires_at) = (NodeName::of(first)?, node_name::expiry(first).unwrap_or_default());

    let callers =
        WebPkiClientVerifier::builder_with_provider(authorities.clone(), Arc::new(provider()));
    // The names of the authorities are nothing that a stranger needs.
    let callers = callers.clear_root_hint_subjects().build();
    let server = ServerConfig::builder_with_provider(Arc::new(provider()))
        .with_protocol_versions(&[&TLS13])
        .map_err(|error| mismatch(&error))?
        .with_client_cert_verifier(callers.map_err(|error| mismatch(&error))?)
        .with_single_cert(chain.clone(), key.clone_key());
    let mut server = server.map_err(|error| mismatch(&error))?;
    server.session_storage = Arc::new(NoServerSessionStorage {});
    server.send_tls13_tickets = 0;

    let algorithms = provider().signature_verification_algorithms;
    let client = ClientConfig::builder_with_provider(Arc::new(provider()))
        .with_protocol_versions(&[&TLS13])
        .map_err(|error| mismatch(&error))?
        .dangerous()
        .with_custom_certificate_verifier(Arc::new(NodeVerifier { authorities, algorithms }))
        .with_client_auth_cert(chain, key);
    let mut client = client.map_err(|error| mismatch(&error))?;
    client.resumption = Resumption::disabled();
    client.enable_sni = false;
    Ok(Version {
        name,
        acceptor: TlsAcceptor::from(Arc::new(server)),
        connector: TlsConnector::from(Arc::new(client)),
        expires_at,
    })
}

/// Verifies the certificate of a dialled node: authority, validity and purpose, but no host name.
/// [`Version::secured`] checks the name of the node instead.
#[derive(Debug)]
struct NodeVerifier {
    authorities: Arc<RootCertStore>,
    algorithms: WebPkiSupportedAlgorithms,
}

impl ServerCertVerifier for NodeVerifier {
    fn verify_server_cert(
        &self,
        certificate: &CertificateDer<'_>,
        intermediates: &[CertificateDer<'_>],
        _address: &ServerName<'_>,
        _ocsp_response: &[u8],
        now: UnixTime,
    ) -> Result<ServerCertVerified, rustls::Error> {
        verify_server_cert_signed_by_trust_anchor(
            &ParsedCertificate::try_from(certificate)?,
            &self.authorities,
            intermediates,
            now,
            self.algorithms.all,
        )?;
        Ok(ServerCertVerified::assertion())
    }

    fn verify_tls12_signature(
        &self,
        message: &[u8],
        certificate: &CertificateDer<'_>,
        signature: &DigitallySignedStruct,
    ) -> Result<HandshakeSignatureValid, rustls::Error> {
        verify_tls12_signature(message, certificate, signature, &self.algorithms)
    }

    fn verify_tls13_signature(
        &self,
        message: &[u8],
        certificate: &CertificateDer<'_>,
        signature: &DigitallySignedStruct,
    ) -> Result<HandshakeSignatureValid, rustls::Error> {
        verify_tls13_signature(message, certificate, signature, &self.algorithms)
    }

    fn supported_verify_schemes(&self) -> Vec<SignatureScheme> {
        self.algorithms.supported_schemes()
    }
}
