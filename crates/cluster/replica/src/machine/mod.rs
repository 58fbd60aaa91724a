//! The replicated state machines, one for each kind of group.
//!
//! - A state machine reads only its command and its batch. It uses no clock, no configuration, and
//!   no memory that its rows do not hold too. Equal logs therefore give equal rows on every
//!   replica.
//! - An unknown command or an undecodable row stops the replica. Skipping it would let the replicas
//!   diverge.
//! - A refusal is an outcome, and not an error.

pub(crate) mod access_keys;
pub(crate) mod anchors;
pub(crate) mod audit;
pub(crate) mod configured_keys;
mod content;
pub(crate) mod detached;
mod fence;
mod identity;
mod ingest;
pub(crate) mod layout;
pub(crate) mod lifecycle;
pub mod members;
mod notable;
mod outbox;
pub(crate) mod peer_proof;
mod reemit;
mod refold;
pub(crate) mod registry;
mod revoke;
mod rules;
mod seen;
pub(crate) mod segments;
mod slots;
pub(crate) mod webhooks;
mod writing;

pub(crate) use anchors::AnchorsMachine;
pub(crate) use identity::IdentityMachine;
pub(crate) use registry::RegistryMachine;
pub(crate) use rules::left;
