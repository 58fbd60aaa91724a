//! The owners of assets (phones, cards, devices, browsers), and the profiles that interactions
//! belong to.

pub(crate) mod attribution;
pub(crate) mod exclusion;
pub(crate) mod kept_browsers;
mod kept_owners;
pub(crate) mod membership;
mod named_days;
pub(crate) mod namesakes;
pub(crate) mod owner;
pub(crate) mod periods;
pub(crate) mod refused_owners;
pub(crate) mod surroundings;
