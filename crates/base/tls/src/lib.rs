//! TLS of a node: its certificate files, the identity that they prove, and their issue.
//!
//! ```text
//! certificate, key, authorities (PEM) ─► checked, reloaded when a file changes ─┬─► ServerTls: HTTP API
//!                                                                               └─► PeerTls: other nodes
//! ```
//!
//! - The certificate of a node has the URI `acquaint://<cluster>/node/<name>`. Other nodes accept
//!   it only if one of their authorities has signed it, it is valid now, and it names their
//!   cluster.
//! - Host names identify a node to HTTP clients only. Nodes identify each other by the URI, so an
//!   address can change without a new certificate.
//! - A change of the files that is not valid as a whole is logged, and the previous files stay in
//!   use.
//! - Cryptography is that of `ring`, which needs no C build beside the compiler.

mod error;
mod files;
mod issue;
mod node_name;
mod peer;
mod reload;
mod server;

pub use error::Error;
pub use files::TlsFiles;
pub use issue::{Authority, Issued, Validity};
pub use node_name::{NodeName, is_name};
pub use peer::{PeerTls, SecuredPeer};
pub use server::ServerTls;
/// An encrypted connection.
pub use tokio_rustls::TlsStream;

use rustls::crypto::CryptoProvider;

/// The cryptography of every connection.
#[expect(deprecated, reason = "post-quantum algorithms need a library with a C build")]
fn provider() -> CryptoProvider {
    rustls::crypto::ring::default_provider()
}

/// Makes `ring` the cryptography of libraries that use the default of the process, such as HTTP
/// clients. Repeating this changes nothing.
pub fn install_default_provider() {
    // An error means that a default is installed already.
    let _ = provider().install_default();
}
