//! The owners of assets (phones, cards, devices, browsers), and the profiles that interactions
//! belong to.

pub(crate) mod attribution;
pub(crate) mod exclusion;
pub(crate) mod kept_browsers;
pub(crate) mod membership;
pub(crate) mod owner;
pub(crate) mod refused_owners;
