//! The population: numbered customers that workloads refer to, and their way into a store.

mod additions;
mod customers;
mod definitions;
mod load;
mod marker;
mod regular;

pub use additions::Additions;
pub use customers::{ANCHORS, Customer, Talker};
pub(crate) use customers::{mixed, time, uuid};
pub use load::{Loaded, load, send_messages};
pub use marker::Population;
pub use regular::Regular;
