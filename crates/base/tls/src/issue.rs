//! Issues the certificates of a cluster, for `acquaint cert` and for tests.
//!
//! An authority belongs to one cluster: its own certificate has the URI `acquaint://<cluster>/ca`,
//! and everything that it issues names this cluster.

use std::time::{Duration, SystemTime, UNIX_EPOCH};

use rcgen::{
    BasicConstraints, CertificateParams, DnType, ExtendedKeyUsagePurpose, IsCa, Issuer, KeyPair,
    KeyUsagePurpose, SanType, date_time_ymd,
};
use rustls::pki_types::CertificateDer;
use rustls::pki_types::pem::PemObject;

use crate::node_name::{cluster_of_authority, other_uri};
use crate::{Error, NodeName, is_name};

/// The tolerance for clocks that are behind that of the issuer.
const CLOCK_TOLERANCE: Duration = Duration::from_secs(86_400);

/// The time in which a certificate is valid.
#[derive(Clone, Copy, Debug)]
pub struct Validity {
    /// The begin.
    pub from: SystemTime,
    /// The end.
    pub until: SystemTime,
}

impl Validity {
    /// Valid from now on, for this number of days.
    #[must_use]
    pub fn days(days: u32) -> Self {
        let now = SystemTime::now();
        let length = Duration::from_secs(u64::from(days) * 86_400);
        Self { from: now - CLOCK_TOLERANCE, until: now + length }
    }
}

/// A new certificate with its key.
#[derive(Clone)]
pub struct Issued {
    /// The certificate in PEM form.
    pub certificate: String,
    /// The private key in PEM form.
    pub key: String,
}

/// The authority of a cluster.
pub struct Authority {
    cluster: String,
    issuer: Issuer<'static, KeyPair>,
}

impl Authority {
    /// Creates the authority of a cluster.
    ///
    /// # Errors
    /// The name of the cluster is invalid.
    pub fn create(cluster: &str, validity: Validity) -> Result<Issued, Error> {
        check_name(cluster)?;
        let uri = other_uri(cluster, "ca");
        let mut params = params(&format!("Acquaint CA {cluster}"), &uri, validity)?;
        // It signs nodes and clients, no other authorities.
        params.is_ca = IsCa::Ca(BasicConstraints::Constrained(0));
        params.key_usages = vec![KeyUsagePurpose::KeyCertSign, KeyUsagePurpose::CrlSign];
        let key = KeyPair::generate()?;
        let certificate = params.self_signed(&key)?.pem();
        Ok(Issued { certificate, key: key.serialize_pem() })
    }

    /// Reads an authority in PEM form.
    ///
    /// # Errors
    /// The certificate or the key is invalid, or [`create`](Self::create) did not make it.
    pub fn open(certificate: &str, key: &str) -> Result<Self, Error> {
        let issuer = Issuer::from_ca_cert_pem(certificate, KeyPair::from_pem(key)?)?;
        let parsed = CertificateDer::from_pem_slice(certificate.as_bytes());
        let cluster = parsed.ok().and_then(|parsed| cluster_of_authority(&parsed));
        Ok(Self { cluster: cluster.ok_or(Error::NoCluster)?, issuer })
    }

    /// The cluster of the authority.
    #[must_use]
    pub fn cluster(&self) -> &str {
        &self.cluster
    }

    /// Issues the certificate of a node. `hosts` are the names and addresses under which clients
    /// reach its HTTP API.
    ///
    /// # Errors
    /// The name of the node or a host is invalid.
    pub fn issue_node(
        &self,
        node: &str,
        hosts: &[String],
        validity: Validity,
    ) -> Result<Issued, Error> {
        check_name(node)?;
        let name = NodeName { cluster: self.cluster.clone(), node: node.to_owned() };
        let mut params = params(node, &name.to_string(), validity)?;
        params.subject_alt_names.extend(CertificateParams::new(hosts)?.subject_alt_names);
        // A node accepts connections of other nodes and opens some.
        let purposes = [ExtendedKeyUsagePurpose::ServerAuth, ExtendedKeyUsagePurpose::ClientAuth];
        params.extended_key_usages = purposes.into();
        self.issue(params)
    }

    /// Issues the certificate of an HTTP client.
    ///
    /// # Errors
    /// The name is invalid.
    pub fn issue_client(&self, client: &str, validity: Validity) -> Result<Issued, Error> {
        check_name(client)?;
        let uri = other_uri(&self.cluster, &format!("client/{client}"));
        let mut params = params(client, &uri, validity)?;
        params.extended_key_usages = vec![ExtendedKeyUsagePurpose::ClientAuth];
        self.issue(params)
    }

    fn issue(&self, mut params: CertificateParams) -> Result<Issued, Error> {
        params.is_ca = IsCa::ExplicitNoCa;
        params.key_usages = vec![KeyUsagePurpose::DigitalSignature];
        params.use_authority_key_identifier_extension = true;
        let key = KeyPair::generate()?;
        let certificate = params.signed_by(&key, &self.issuer)?.pem();
        Ok(Issued { certificate, key: key.serialize_pem() })
    }
}

fn check_name(name: &str) -> Result<(), Error> {
    is_name(name).then_some(()).ok_or_else(|| Error::InvalidName(name.to_owned()))
}

fn params(common_name: &str, uri: &str, validity: Validity) -> Result<CertificateParams, Error> {
    let mut params = CertificateParams::default();
    params.distinguished_name.push(DnType::CommonName, common_name);
    params.subject_alt_names = vec![SanType::URI(uri.try_into()?)];
    let since_1970 = |time: SystemTime| time.duration_since(UNIX_EPOCH).unwrap_or_default();
    params.not_before = date_time_ymd(1970, 1, 1) + since_1970(validity.from);
    params.not_after = date_time_ymd(1970, 1, 1) + since_1970(validity.until);
    Ok(params)
}
