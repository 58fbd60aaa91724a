//! The name of a node in its certificate: `acquaint://<cluster>/node/<name>`.

use std::fmt;

use x509_parser::extensions::GeneralName;
use x509_parser::prelude::{FromDer, X509Certificate};

use crate::Error;

const SCHEME: &str = "acquaint://";

/// The longest name of a cluster, a node or a client.
const NAME_BYTES_MAX: usize = 63;

/// The cluster and the name of a node, as its certificate states them.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct NodeName {
    /// The name of the cluster.
    pub cluster: String,
    /// The name of the node, unique in its cluster.
    pub node: String,
}

impl fmt::Display for NodeName {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{SCHEME}{}/node/{}", self.cluster, self.node)
    }
}

impl NodeName {
    /// Reads the name from the URIs of a certificate. Exactly one of them names a node.
    pub(crate) fn of(certificate: &[u8]) -> Result<Self, Error> {
        let mut names = uris(certificate).into_iter().filter_map(|uri| Self::parse(&uri));
        match (names.next(), names.next()) {
            (Some(name), None) => Ok(name),
            _ => Err(Error::NoNodeName),
        }
    }

    fn parse(uri: &str) -> Option<Self> {
        let (cluster, node) = uri.strip_prefix(SCHEME)?.split_once("/node/")?;
        let is_valid = is_name(cluster) && is_name(node);
        is_valid.then(|| Self { cluster: cluster.to_owned(), node: node.to_owned() })
    }
}

/// The URI of an authority or of a client.
pub(crate) fn other_uri(cluster: &str, path: &str) -> String {
    format!("{SCHEME}{cluster}/{path}")
}

/// The cluster of an authority's certificate.
pub(crate) fn cluster_of_authority(certificate: &[u8]) -> Option<String> {
    let cluster = |uri: String| Some(uri.strip_prefix(SCHEME)?.strip_suffix("/ca")?.to_owned());
    uris(certificate).into_iter().find_map(cluster).filter(|cluster| is_name(cluster))
}

/// Whether a text can name a cluster, a node or a client.
#[must_use]
pub fn is_name(text: &str) -> bool {
    let is_allowed = |byte: u8| byte.is_ascii_lowercase() || byte.is_ascii_digit();
    (1..=NAME_BYTES_MAX).contains(&text.len())
        && text.bytes().all(|byte| is_allowed(byte) || matches!(byte, b'-' | b'.'))
}

/// The time after which a certificate is not valid, in seconds since 1970.
pub(crate) fn expiry(certificate: &[u8]) -> Option<i64> {
    let (_, certificate) = X509Certificate::from_der(certificate).ok()?;
    Some(certificate.validity().not_after.timestamp())
}

fn uris(certificate: &[u8]) -> Vec<String> {
    let Ok((_, certificate)) = X509Certificate::from_der(certificate) else {
        return Vec::new();
    };
    let Ok(Some(names)) = certificate.subject_alternative_name() else {
        return Vec::new();
    };
    let uri = |name: &GeneralName<'_>| match name {
        GeneralName::URI(uri) => Some((*uri).to_owned()),
        _ => None,
    };
    names.value.general_names.iter().filter_map(uri).collect()
}

#[cfg(test)]
mod tests {
    #![allow(clippy::unwrap_used)]

    use super::*;

    #[test]
    fn a_uri_names_a_node_of_a_cluster() {
        let name = NodeName::parse("acquaint://shop/node/node-1.eu").unwrap();
        assert_eq!((&name.cluster[..], &name.node[..]), ("shop", "node-1.eu"));
        assert_eq!(name.to_string(), "acquaint://shop/node/node-1.eu");
        for other in [
            "acquaint://shop/client/ada",
            "acquaint://shop/node/",
            "acquaint:///node/node-1",
            "acquaint://shop/node/a/node/b",
            "acquaint://Shop/node/node-1",
            "spiffe://shop/node/node-1",
        ] {
            assert_eq!(NodeName::parse(other), None, "{other}");
        }
    }
}
