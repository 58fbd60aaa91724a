//! The sections of the configuration.

pub(crate) mod access;
pub(crate) mod access_check;
pub(crate) mod aliases;
pub(crate) mod annotation;
pub(crate) mod backup;
pub(crate) mod changes;
pub(crate) mod cluster;
pub(crate) mod connector;
mod consent_purposes;
pub(crate) mod duplicates;
pub(crate) mod experience;
pub(crate) mod oauth;
pub(crate) mod opt_outs;
pub(crate) mod scrub;
pub(crate) mod search;
pub(crate) mod tls;
