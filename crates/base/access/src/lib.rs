//! Callers, and what they may do and see: scopes, privacy policies, masks, audited actions.
//!
//! - It reads no store. A [`Workspace`] and a [`Caller`] are all that a decision needs.
//! - Every response about customers is rendered with a [`Disclosure`].

mod action;
mod caller;
mod clock;
mod error;
mod line;
mod memo;
mod operation;
mod privacy;
mod scope;
mod trail;
mod workspace;

pub use action::Action;
pub use caller::{Caller, Confinement, ISSUED_PREFIX};
pub use clock::now;
pub use error::Error;
pub use line::line_of;
pub use memo::Memo;
pub use operation::Operation;
pub use privacy::disclosed::{Disclosed, DisclosedValue};
pub use privacy::disclosure::Disclosure;
pub use privacy::names::Names;
pub use privacy::policy::{POLICY_BYTES_MAX, PrivacyPolicy};
pub use privacy::purpose::Purpose;
pub use privacy::redactor::without_contacts;
pub use privacy::third_parties::{Mention, ThirdParties};
pub use scope::Scope;
pub use trail::Trail;
pub use workspace::{LoginSecret, StoredExperience, Workspace};
