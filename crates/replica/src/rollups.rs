//! The function from an interaction to its rollup, by its version.
//!
//! - Replicas store what it computes, so they have to compute the same. Each interaction names the
//!   version in its flags, which the node that received it has set.
//! - A version has the number of the command version that introduced it. New messages have the
//!   newest one that every node knows.
//! - A change of the function is a new version: the old ones stay, because stored interactions are
//!   read again. A test with frozen results (`crates/profile/tests/laws/frozen.rs`) notices it.

use std::sync::OnceLock;

use acquaint_profile::{Interaction, Rollup};
use acquaint_storage::{Error, Store};

use crate::machine::members::FIRST_COMMANDS;
use crate::proposals;

/// A function from an interaction to its rollup.
type Function = fn(&Interaction) -> Rollup;

/// A later version with its function. Only tests of upgrades set it.
pub static LATER: OnceLock<(u16, Function)> = OnceLock::new();

/// The rollup of one interaction. This is the only caller of [`Rollup::of`] in this crate.
#[expect(clippy::disallowed_methods, reason = "the version is known here")]
pub fn rollup_of(interaction: &Interaction) -> Result<Rollup, Error> {
    match (interaction.flags.rollup_version(), LATER.get()) {
        (1, _) => Ok(Rollup::of(interaction)),
        (version, Some((later, function))) if version == *later => Ok(function(interaction)),
        (version, later) => {
            Err(Error::UnknownRollup { version, known: later.map_or(1, |(later, _)| *later) })
        }
    }
}

/// The version for new messages.
pub fn version_of_new(store: &Store) -> Result<u16, crate::Error> {
    match LATER.get() {
        Some((later, _)) if *later <= proposals::allowed(store)? => Ok(*later),
        _ => Ok(FIRST_COMMANDS),
    }
}
