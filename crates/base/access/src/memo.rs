//! A place for one computed value whose type only a higher crate knows.

use std::any::Any;
use std::sync::OnceLock;

/// A value that is computed at its first use, and then kept.
///
/// Its owner does not name the type, and so does not depend on the crate that defines it. All users
/// of one memo must name the same type.
#[derive(Debug, Default)]
pub struct Memo(OnceLock<Box<dyn Any + Send + Sync>>);

impl Memo {
    /// The value, if it has been computed.
    pub fn get<T: Any>(&self) -> Option<&T> {
        self.0.get().map(|value| typed(&**value))
    }

    /// The value. Only the first call computes it.
    pub fn get_or_init<T: Any + Send + Sync>(&self, compute: impl FnOnce() -> T) -> &T {
        typed(&**self.0.get_or_init(|| Box::new(compute())))
    }
}

fn typed<T: Any>(value: &(dyn Any + Send + Sync)) -> &T {
    value.downcast_ref().expect("all users of a memo name the same type")
}
