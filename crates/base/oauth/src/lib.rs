//! Access tokens of an OAuth authorization server: signed JWTs (RFC 9068).
//!
//! ```text
//! issuer ─► metadata (RFC 8414, or OpenID discovery) ─► public keys ─► memory
//! token ─► signature, issuer, audience, times ─► subject and scopes
//! ```
//!
//! - The check of a token sends no request. No member of a token selects an address.
//! - Only signatures with public keys count. `none` and shared secrets are rejected.
//! - The last keys stay in use while the issuer does not respond.

mod claims;
mod discovery;
mod error;
mod issuer;
mod verifier;

pub use claims::{Grant, TokenForm};
pub use discovery::check_address;
pub use error::Error;
pub use issuer::Issuer;
