//! 128-bit ids, and the hashing that makes them from canonical text.
//!
//! - The id of an identifier or a key is an HMAC-SHA-256 under the workspace's secret, cut to 128
//!   bits. Without the secret, stored rows do not reveal whether a known email is among them, and
//!   equal values in two workspaces have different ids.
//! - Each kind of id is hashed in its own domain: an identifier and a key with equal text have
//!   different ids.
//! - The bytes are frozen, because row keys contain them.

use std::fmt;

use hmac::Mac;
use serde::{Deserialize, Serialize};
use sha2::{Digest, Sha256};

use crate::{Trust, WorkspaceSecret};

macro_rules! id {
    ($(#[$doc:meta])* $name:ident) => {
        $(#[$doc])*
        #[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
        pub struct $name(pub [u8; 16]);

        impl fmt::Debug for $name {
            fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
                write!(f, concat!(stringify!($name), "({})"), self)
            }
        }

        impl fmt::Display for $name {
            fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
                f.write_str(&data_encoding::HEXLOWER.encode(&self.0))
            }
        }
    };
}

id! {
    /// The id of an identifier: 128 bits of the HMAC of its canonical form. Row keys contain this
    /// id, never the plain value.
    IdentifierId
}
id! {
    /// The id of a strand, which is an exact set of identifiers in one trust class.
    StrandId
}
id! {
    /// The id of a matching key, which is a vertex of the identity graph. All identifiers with the
    /// same matching key share it.
    KeyId
}

/// The id of the strand with these identifiers and this trust class. Order and repetition do not
/// matter. Links in mails form strands of their own.
///
/// - Trust classes have strands of their own, so a public message cannot pass for the message of a
///   server with the same id and identifiers.
/// - A plain hash is enough, because the identifier ids are already keyed.
pub fn strand_id(identifiers: &[IdentifierId], trust: Trust, from_mail: bool) -> StrandId {
    let mut ids = identifiers.to_vec();
    ids.sort_unstable();
    ids.dedup();
    let mut hash = Sha256::new();
    hash.update(b"acquaint strand 1\0");
    for id in ids {
        hash.update(id.0);
    }
    // Ids have 16 bytes, so this byte cannot belong to one.
    match trust {
        Trust::Server => {}
        Trust::Verified => hash.update(b"v"),
        Trust::Public => hash.update(b"p"),
    }
    if from_mail {
        hash.update(b"m");
    }
    StrandId(first_16(&hash.finalize()))
}

/// The keyed hash of `namespace:value` in a domain of its own.
pub(crate) fn keyed(
    secret: &WorkspaceSecret,
    domain: &[u8],
    namespace: &str,
    value: &str,
) -> [u8; 16] {
    let mut mac = secret.keyed();
    // A namespace contains no NUL, so the boundary between the parts is unambiguous.
    for part in [domain, b"\0", namespace.as_bytes(), b"\0", value.as_bytes()] {
        mac.update(part);
    }
    first_16(&mac.finalize().into_bytes())
}

/// The hash of bytes that contain no secret.
pub(crate) fn plain(domain: &[u8], bytes: &[u8]) -> [u8; 16] {
    let mut hash = Sha256::new();
    hash.update(domain);
    hash.update(b"\0");
    hash.update(bytes);
    first_16(&hash.finalize())
}

fn first_16(hash: &[u8]) -> [u8; 16] {
    let mut bytes = [0; 16];
    bytes.copy_from_slice(&hash[..16]);
    bytes
}
