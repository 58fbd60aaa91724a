//! A program for release 0.2.0, commit 50c32ef0.
//!
//! It holds the public types of `acquaint-api` and `acquaint-client`, with the types of their
//! fields:
//!
//! - Every struct without a private field is built as a literal that names every field.
//! - Every enum that is not `non_exhaustive` is matched in full.
//! - `Service` is implemented, and every function of the client is called.

/// Builds each struct as a literal, from values of these types.
macro_rules! literals {
    ($($name:ident { $($field:ident: $type:ty),* $(,)? })*) => {$(
        const _: fn() -> $name = || $name { $($field: any::<$type>()),* };
    )*};
}

mod calls;
mod experience_literals;
mod matches;
mod operation_literals;
mod other_literals;
mod profile_literals;
mod service;

/// A value of any type.
fn any<T>() -> T {
    unreachable!("the program is never run")
}
