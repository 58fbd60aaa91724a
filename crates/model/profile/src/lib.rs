//! Identifiers, interactions, and the algebra that folds them into profiles.
//!
//! This crate gives the same result on every node and in every release. It is pure: no clock, no
//! randomness, no IO, no floats, no iteration over hash maps (`clippy.toml` forbids them), and no
//! dependency on another crate of this workspace.
//!
//! - [`Identifier`]: a namespace and a value in *canonical form*. The form is frozen, because
//!   identifier ids, and therefore row keys, are made from it. A [`MatchingKey`] is shared by all
//!   spellings of an identifier; its form may change with an epoch of the identity rules.
//! - [`Interaction`]: a normalized message. Its *anchor* (the strongest identifier) determines
//!   where it is stored. Its *strand* (the exact set of identifiers) is evidence that they belong
//!   together.
//! - [`Rollup`]: the sum of interactions, a commutative [`Monoid`]. Order, batching and grouping do
//!   not change it.
//! - [`reading`]: the role of an interaction in the story of its customer.
//! - [`fold`]: adds rollups up to a [`Profile`].
//!
//! ```text
//!               canonical form          HMAC under the workspace's secret
//! raw value ──► Identifier ───────────► IdentifierId ──► anchor, strand, ProfileId
//!                   │ rules of an epoch
//!                   └─────► MatchingKey ──► KeyId ──► vertex of the identity graph
//!
//! Interaction ──► Rollup ──(merge)──► Rollup ──(fold)──► Profile
//! ```
#![warn(clippy::float_arithmetic)]

mod consent_purposes;
mod consent_sum;
mod consents_in_force;
mod digest;
mod error;
#[cfg(test)]
mod fuzz;
mod identifier;
mod identity_secret;
mod interaction;
mod monoid;
mod name_traits;
mod preferences_in_force;
mod profile;
pub mod readable;
pub mod reading;
pub mod rollup;
mod settlement;
pub mod system;
mod value;
mod workspace;

pub use consent_purposes::{
    BUILTIN_PURPOSES, ConsentPurposes, MARKETING, WIDE_PURPOSES, builtin_purpose, purpose_key,
    same_purpose, unknown_purpose,
};
pub use consent_sum::{ConsentSum, Place};
pub use digest::{IdentifierId, KeyId, StrandId, strand_id};
pub use error::Error;
pub use identifier::{
    CustomNamespace, Form, Identifier, Identifiers, MatchingKey, Namespace, NamespaceSpec,
    Namespaces, ProfileId, Strength, ascii_digits,
};
pub use identity_secret::IdentitySecret;
pub use interaction::{
    Annotation, Browser, Channel, FactEvent, Flags, Inference, Interaction, Kind, MessageId,
    Sequence, Trust,
};
pub use monoid::{Monoid, Semilattice};
pub use name_traits::{FIRST_NAME_TRAITS, FULL_NAME_TRAITS, LAST_NAME_TRAITS};
pub use profile::{Profile, fold};
pub use rollup::{Orders, Rollup};
pub use settlement::{Doubt, OrderMessage, OrderRules, Refund, Settlement};
pub use value::{AsJson, Currency, Day, List, Map, Money, Thousandths, Timestamp, Value, Zone};
pub use workspace::{Region, WorkspaceId, WorkspaceSecret};
