//! Hashes that keys contain instead of names.
//!
//! Each is a SHA-256 over a tag and the parts, cut to its size. Every part is preceded by its
//! length, so that different lists of parts never give the same input. Frozen.

use std::fmt;

use acquaint_profile::{Interaction, Sequence, StrandId};
use serde::{Deserialize, Serialize};
use sha2::{Digest, Sha256};

use super::hex;

/// The hash of a message id.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub struct MessageHash(pub [u8; 16]);

/// The hash of message id and strand, with the sequence in place of its first half. It orders the
/// interactions of one millisecond.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub struct InteractionId(pub [u8; 16]);

/// The hash of a workspace name.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub struct NameHash(pub [u8; 16]);

/// The hash of an access key (a write key or an API token).
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub struct KeyDigest(pub [u8; 32]);

impl MessageHash {
    /// Hashes a message id.
    pub fn of(message_id: &str) -> Self {
        Self(first_half(hash("message", &[message_id.as_bytes()])))
    }

    /// Hashes the stored form of the properties of a message.
    pub(crate) fn of_properties(message: &Interaction) -> Option<Self> {
        let bytes = bincode::serde::encode_to_vec(&message.properties, bincode::config::standard());
        Some(Self(first_half(hash("properties", &[&bytes.ok()?]))))
    }
}

impl InteractionId {
    /// The id of the interaction that a message without a sequence creates for a strand.
    pub fn of(message: MessageHash, strand: &StrandId) -> Self {
        Self(first_half(hash("interaction", &[&message.0, &strand.0])))
    }

    /// The id of the same interaction with a sequence.
    #[must_use]
    pub fn with_sequence(mut self, sequence: Sequence) -> Self {
        // Messages without one keep their ids, which page tokens and old logs contain.
        if sequence != Sequence::NONE {
            self.0[..8].copy_from_slice(&sequence.to_bytes());
        }
        self
    }
}

impl NameHash {
    /// Hashes a workspace name.
    pub fn of(name: &str) -> Self {
        Self(first_half(hash("workspace", &[name.as_bytes()])))
    }
}

impl KeyDigest {
    /// Hashes an access key. Access keys are long and random, so a fast hash is enough.
    pub fn of(key: &str) -> Self {
        Self(hash("access key", &[key.as_bytes()]))
    }
}

/// Prints a hash as lower-case hexadecimal.
macro_rules! display {
    ($($hash:ident),+) => {
        $(
            impl fmt::Display for $hash {
                fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
                    f.write_str(&hex(&self.0))
                }
            }
        )+
    };
}

display!(MessageHash, InteractionId, NameHash);

/// Prints only the first bytes, which do not help to guess the key.
impl fmt::Display for KeyDigest {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}…", hex(&self.0[..4]))
    }
}

impl fmt::Debug for KeyDigest {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "KeyDigest({self})")
    }
}

fn hash(tag: &str, parts: &[&[u8]]) -> [u8; 32] {
    let mut hasher = Sha256::new();
    for part in std::iter::once(&tag.as_bytes()).chain(parts) {
        hasher.update((part.len() as u64).to_be_bytes());
        hasher.update(part);
    }
    hasher.finalize().into()
}

fn first_half(hash: [u8; 32]) -> [u8; 16] {
    let mut half = [0; 16];
    half.copy_from_slice(&hash[..16]);
    half
}
