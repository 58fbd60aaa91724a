//! Properties of every graph, over random scripts.
//!
//! - A property is a way to draw scripts ([`random`]). The checks are the same for all ([`run`]):
//!   the rows equal a computation of everything at once, their counts are exact, every vertex is
//!   found ([`coverage`]), an independent oracle finds every stored refusal and no second login
//!   without a reason ([`oracle`]), and no public key changes the customers of servers
//!   ([`attacks`]).
//! - Every test here except those in [`found`] is a property.
//!   `make graphs GRAPHS=100000` distributes this number of scripts over them.

mod attacks;
mod browsers;
mod build;
mod convergence;
mod coverage;
mod explained;
mod found;
mod households;
mod hubs;
mod oracle;
pub(super) mod random;
mod removals;
mod reported;
mod run;
mod script;
mod seeds;
mod shrink;
mod taking_back;

pub(crate) use coverage::everybody_is_found;

/// The graph after a script, which must pass all checks.
pub(crate) fn told(script: &str) -> super::World {
    run::run(&script::Script::parse(script)).unwrap()
}
