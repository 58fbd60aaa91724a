//! Settings in environment variables.

/// A number from an environment variable, or the default.
pub(crate) fn setting(name: &str, default: usize) -> usize {
    match std::env::var(name) {
        Err(_) => default,
        Ok(text) => text.parse().unwrap_or_else(|_| panic!("{name} is a number")),
    }
}
