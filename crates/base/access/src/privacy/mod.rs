//! The visible data of customers, for each caller: purposes, consents and masks.
//!
//! ```text
//! privacy policy ─┐
//! caller ─────────┴─► Disclosure ──────────────► Disclosed ─► renderers
//!                     one for each request   ▲   one for each customer
//!                                  consents ─┘
//! ```
//!
//! - A read context needs a [`Disclosure`], and a renderer a [`Disclosed`]. So no response can be
//!   written without them.
//! - Renderers, the search and the feed ask the same [`Purpose`](purpose::Purpose).
//! - Identifiers also occur in texts, such as a page address or the reason of a fact. A
//!   [`Redactor`](redactor::Redactor) finds them there.

pub(crate) mod disclosed;
pub(crate) mod disclosure;
mod known;
mod mask;
mod measurable;
pub(crate) mod names;
mod own_view;
pub(crate) mod policy;
pub(crate) mod purpose;
pub(crate) mod redactor;
pub(crate) mod third_parties;

pub(crate) use disclosed::Disclosed;
pub(crate) use disclosure::Disclosure;
pub(crate) use names::Names;
pub(crate) use policy::PrivacyPolicy;
