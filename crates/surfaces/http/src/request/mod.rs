//! The parts of a request: body, path, query string, the guarantees of a read, and the permits that
//! it takes.

mod attempt;
pub(crate) mod body;
mod consistency;
pub(crate) mod exports;
pub(crate) mod extract;
pub(crate) mod origin;
pub(crate) mod permits;
pub(crate) mod traces;

pub(crate) use attempt::{AttemptHeaders, attempt};
pub(crate) use consistency::{
    Guarantees, NoParameters, PROOF, PURPOSE, ReadParameters, ReadQuery, guarantee, own_parameters,
    respond,
};
pub(crate) use extract::{JsonBody, Parameters, Segment};
