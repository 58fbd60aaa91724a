//! The population: numbered customers that workloads refer to, and their way into a store.

mod customers;
mod load;
mod marker;

pub use customers::{ANCHORS, Customer, Talker};
pub(crate) use customers::{mixed, time, uuid};
pub use load::{Loaded, load};
pub use marker::Population;
