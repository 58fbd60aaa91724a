//! Keys and key ranges of all column families.
//!
//! - [`Key`] is the key of a row. `meta_key` has the keys of CF log and CF meta.
//! - All encoding and decoding of keys is in this module. The encodings are frozen.

mod anchor;
mod audit_class;
pub(crate) mod identity_key;
mod key;
mod key_bytes;
mod key_decoding;
mod key_hash;
mod key_range;
mod key_text;
mod meta_key;
mod partition_id;
mod short_key;
pub(crate) mod treatment;

pub use anchor::{Anchor, Position};
pub use audit_class::AuditClass;
pub use key::Key;
pub use key_hash::{InteractionId, KeyDigest, MessageHash, NameHash};
pub use key_range::KeyRange;
pub use meta_key::{LogMeta, StateMeta};
pub use partition_id::PartitionId;

pub(crate) use identity_key::is_table_of_every_command;
pub(crate) use key::kind;
pub(crate) use key_bytes::hex;
pub(crate) use meta_key::{FORMAT_MARKER_KEY, Meta, NODE_KEY, log_key, log_key_end, parse_log_key};
pub(crate) use short_key::ShortKey;
