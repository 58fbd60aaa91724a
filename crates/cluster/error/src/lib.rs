//! The error that use cases and workers return: a stable code, and a message that says what to do.
//!
//! - A refusal is a mistake of the caller, and is not logged.
//! - `Unavailable` means that the outcome is unknown. The same request can be repeated safely.
//! - `Internal` is a fault of the node. The code that converts it into a response logs it, once.
//! - It knows the store and the groups, and no part above them. Such a part declares its
//!   own errors, and gives them a code as a [`Cause`].

mod cause;
mod error;

pub use cause::{Cause, PartError};
pub use error::Error;
