//! The files with a certificate, its key and the accepted authorities, in PEM form.

use std::path::{Path, PathBuf};
use std::sync::Arc;

use rustls::RootCertStore;
use rustls::pki_types::pem::PemObject;
use rustls::pki_types::{CertificateDer, PrivateKeyDer};

use crate::Error;

/// The paths of the files.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct TlsFiles {
    /// The certificate, followed by those of intermediate authorities.
    pub certificate: PathBuf,
    /// The private key of the certificate.
    pub key: PathBuf,
    /// The certificates of the authorities whose nodes and clients are accepted.
    pub authorities: Option<PathBuf>,
}

/// The bytes of the files at one time.
#[derive(PartialEq, Eq)]
pub(crate) struct Contents {
    certificate: Vec<u8>,
    key: Vec<u8>,
    authorities: Option<Vec<u8>>,
}

/// The parsed files.
pub(crate) struct Credentials {
    pub(crate) chain: Vec<CertificateDer<'static>>,
    pub(crate) key: PrivateKeyDer<'static>,
    /// Empty without a file of authorities.
    pub(crate) authorities: Arc<RootCertStore>,
}

impl TlsFiles {
    pub(crate) fn read(&self) -> Result<Contents, Error> {
        Ok(Contents {
            certificate: read(&self.certificate)?,
            key: read(&self.key)?,
            authorities: self.authorities.as_deref().map(read).transpose()?,
        })
    }

    pub(crate) fn parse(&self, contents: &Contents) -> Result<Credentials, Error> {
        let key = PrivateKeyDer::from_pem_slice(&contents.key);
        let key = key.map_err(|error| unusable(&self.key, format!("no private key: {error}")))?;
        let mut authorities = RootCertStore::empty();
        if let (Some(path), Some(bytes)) = (&self.authorities, &contents.authorities) {
            for authority in certificates(path, bytes)? {
                let added = authorities.add(authority);
                added.map_err(|error| unusable(path, error.to_string()))?;
            }
        }
        Ok(Credentials {
            chain: certificates(&self.certificate, &contents.certificate)?,
            key,
            authorities: Arc::new(authorities),
        })
    }

    /// Reads and parses the files.
    pub(crate) fn load(&self) -> Result<Credentials, Error> {
        self.parse(&self.read()?)
    }

    /// The error of credentials that contradict each other.
    pub(crate) fn mismatch(&self, reason: impl ToString) -> Error {
        Error::Mismatch { path: self.certificate.clone(), reason: reason.to_string() }
    }
}

fn read(path: &Path) -> Result<Vec<u8>, Error> {
    std::fs::read(path).map_err(|source| Error::Unreadable { path: path.to_owned(), source })
}

fn certificates(path: &Path, bytes: &[u8]) -> Result<Vec<CertificateDer<'static>>, Error> {
    let certificates: Result<Vec<_>, _> = CertificateDer::pem_slice_iter(bytes).collect();
    let certificates = certificates.map_err(|error| unusable(path, error.to_string()))?;
    match certificates.is_empty() {
        true => Err(unusable(path, "no certificate in PEM form".to_owned())),
        false => Ok(certificates),
    }
}

fn unusable(path: &Path, reason: String) -> Error {
    Error::Unusable { path: path.to_owned(), reason }
}
