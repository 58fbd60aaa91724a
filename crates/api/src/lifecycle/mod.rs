//! The end of personal data.

pub mod erasure;
pub mod imports;
pub mod retention;
pub mod scrub;
