//! The driver: sends the operations of many connections at a pace and times each.

mod drive;
mod mirror;
mod pace;
mod session;

pub use drive::{Plan, drive};
pub(crate) use mirror::Mirror;
pub use pace::Pace;
pub use session::{Session, Work};
