//! Digests that compare replicas: of the stored rows of a group, and of an identity partition.

mod partition_digest;
mod state_digest;

pub use partition_digest::PartitionDigest;
pub use state_digest::StateDigest;
