//! The limits of access keys and workspaces, which a request passes before its proposal.

pub(crate) mod rates;
pub(crate) mod shares;
