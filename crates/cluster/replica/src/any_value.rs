//! The result of work on another thread, without its type.

use std::any::{Any, type_name};

use acquaint_error::Error;

/// A value of any type. Code that only passes it on is compiled once, and not for each type.
pub struct AnyValue(Box<dyn Any + Send>);

impl AnyValue {
    /// Hides the type of a value.
    pub fn new(value: impl Any + Send) -> Self {
        Self(Box::new(value))
    }

    /// The value. It fails if `T` is not its type.
    pub fn take<T: Any>(self) -> Result<T, Error> {
        let other = |_| Error::Inconsistent(format!("a result is no {}", type_name::<T>()));
        self.0.downcast().map(|value| *value).map_err(other)
    }
}
