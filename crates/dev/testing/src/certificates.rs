//! Certificates of test nodes, from an authority of this process.
//!
//! The HTTP clients of the harness trust this authority, so that a test can use a node with TLS as
//! any other one.

use std::fs;
use std::path::{Path, PathBuf};
use std::sync::LazyLock;

use acquaint_tls::{Authority, Issued, TlsFiles, Validity};

/// The cluster that the certificates name.
pub const CLUSTER: &str = "tests";

static AUTHORITY: LazyLock<Issued> =
    LazyLock::new(|| Authority::create(CLUSTER, Validity::days(30)).expect("the name is valid"));

/// An HTTP client that trusts the nodes of this process.
pub fn client_builder() -> reqwest::ClientBuilder {
    acquaint_tls::install_default_provider();
    let authority = reqwest::Certificate::from_pem(AUTHORITY.certificate.as_bytes());
    let authority = authority.expect("the authority has a valid certificate");
    reqwest::Client::builder().tls_certs_only([authority])
}

/// Issues the certificate of a node for this host, and writes its files.
///
/// # Panics
/// The name or the host is invalid, or the directory is not writable.
pub fn certificate(directory: &Path, node: &str, host: &str) -> TlsFiles {
    let authority = Authority::open(&AUTHORITY.certificate, &AUTHORITY.key);
    let authority = authority.expect("the authority is valid");
    let issued = authority.issue_node(node, &[host.to_owned()], Validity::days(1));
    write_certificate(directory, node, &issued.expect("the names are valid"), &AUTHORITY)
}

/// Writes the files of a node: its certificate, its key, and the authority that it accepts.
///
/// # Panics
/// The directory is not writable.
pub fn write_certificate(
    directory: &Path,
    node: &str,
    issued: &Issued,
    authority: &Issued,
) -> TlsFiles {
    let write = |ending: &str, text: &str| -> PathBuf {
        let path = directory.join(format!("{node}.{ending}"));
        fs::write(&path, text).expect("the directory is writable");
        path
    };
    TlsFiles {
        certificate: write("crt", &issued.certificate),
        key: write("key", &issued.key),
        authorities: Some(write("ca", &authority.certificate)),
    }
}
