//! TLS of the HTTP API.

use std::sync::Arc;
use std::{fmt, io};

use rustls::ServerConfig;
use rustls::server::WebPkiClientVerifier;
use tokio::net::TcpStream;
use tokio_rustls::{TlsAcceptor, TlsStream};

use crate::files::{Credentials, TlsFiles};
use crate::reload::Reloaded;
use crate::{Error, node_name, provider};

/// The protocols that a client can choose, most preferred first.
const PROTOCOLS: [&[u8]; 2] = [b"h2", b"http/1.1"];

/// The TLS of a server for HTTP clients. Cloning it is cheap.
#[derive(Clone)]
pub struct ServerTls(Arc<Reloaded<Version>>);

struct Version {
    acceptor: TlsAcceptor,
    expires_at: i64,
}

impl fmt::Debug for ServerTls {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("ServerTls").field("expires_at", &self.expires_at()).finish_non_exhaustive()
    }
}

impl ServerTls {
    /// Reads the files. With `require_client`, clients need a certificate of the authorities. Call
    /// it within a runtime.
    ///
    /// # Errors
    /// A file is not readable, or the files do not fit together.
    pub fn open(files: &TlsFiles, require_client: bool) -> Result<Self, Error> {
        let make = move |files: &TlsFiles, from| version(files, from, require_client);
        Ok(Self(Reloaded::open(files, make)?))
    }

    /// Checks that the files can be used.
    ///
    /// # Errors
    /// As for [`open`](Self::open).
    pub fn check(files: &TlsFiles, require_client: bool) -> Result<(), Error> {
        version(files, files.load()?, require_client).map(drop)
    }

    /// Encrypts a connection.
    ///
    /// # Errors
    /// The client is not acceptable, or the connection ended.
    pub async fn accept(&self, socket: TcpStream) -> io::Result<TlsStream<TcpStream>> {
        let accepted = self.0.get().acceptor.accept(socket).await?;
        Ok(accepted.into())
    }

    /// The time after which the certificate is not valid, in seconds since 1970.
    #[must_use]
    pub fn expires_at(&self) -> i64 {
        self.0.get().expires_at
    }
}

fn version(
    files: &TlsFiles,
    credentials: Credentials,
    require_client: bool,
) -> Result<Version, Error> {
    let mismatch = |error: &dyn ToString| files.mismatch(error.to_string());
    let builder = ServerConfig::builder_with_provider(Arc::new(provider()))
        .with_safe_default_protocol_versions()
        .map_err(|error| mismatch(&error))?;
    let builder = if require_client {
        let authorities = credentials.authorities;
        let verifier =
            WebPkiClientVerifier::builder_with_provider(authorities, Arc::new(provider()));
        builder.with_client_cert_verifier(verifier.build().map_err(|error| mismatch(&error))?)
    } else {
        builder.with_no_client_auth()
    };
    let expires_at = credentials.chain.first().and_then(|first| node_name::expiry(first));
    let config = builder.with_single_cert(credentials.chain, credentials.key);
    let mut config = config.map_err(|error| mismatch(&error))?;
    config.alpn_protocols = PROTOCOLS.map(<[u8]>::to_vec).into();
    let acceptor = TlsAcceptor::from(Arc::new(config));
    Ok(Version { acceptor, expires_at: expires_at.unwrap_or_default() })
}
