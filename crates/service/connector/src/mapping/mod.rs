//! Mappings: programs in the language of jq, with limits.
//!
//! ```text
//! text ─► parser of jaq ─► compiler ─► terms ─► machine, with a budget ─► values
//! ```
//!
//! The interpreter of jaq cannot be stopped, and one of its operations can take any amount of
//! memory. So only its parser is used, and every operation here pays for its work.

mod budget;
#[cfg(test)]
mod comparison;
mod compiler;
mod functions;
mod json;
mod machine;
mod operators;
mod paths;
mod pattern;
mod search;
mod term;
#[cfg(test)]
mod tests;
mod texts;
mod times;
mod value;

pub(crate) use budget::Budget;
pub use budget::Effort;
pub(crate) use texts::short_digest;
pub(crate) use value::Value;

use crate::{Error, preset};
use budget::Stop;
use term::Program;

/// The most values that a run emits.
const OUTPUTS_MAX: usize = 10_000;
/// The largest size of all values that a run emits.
const OUTPUT_BYTES_MAX: usize = 16 << 20;

/// A compiled mapping.
#[derive(Debug)]
pub struct Mapping {
    program: Program,
    /// The name of its preset, unless an operator wrote it.
    pub(crate) preset: Option<&'static str>,
}

impl Mapping {
    /// Compiles a mapping. It can use the definitions that the presets share.
    pub fn parse(text: &str) -> Result<Self, Error> {
        let invalid = |reason| Error::Definition(format!("invalid mapping: {reason}"));
        Ok(Self { program: compiler::compile(text).map_err(invalid)?, preset: None })
    }

    /// The mapping of a preset.
    pub fn preset(name: &str) -> Result<Self, Error> {
        let preset = preset::find(name)?;
        Ok(Self { preset: Some(preset.name), ..Self::parse(preset.mapping)? })
    }

    /// The values that the mapping emits for an input.
    pub fn run(&self, input: &serde_json::Value) -> Result<Vec<serde_json::Value>, Error> {
        let budget = Budget::new(Effort::Full);
        let input = Value::parse(input.to_string().as_bytes(), &budget)?;
        let outputs = self.outputs(input, &budget)?;
        Ok(outputs.iter().map(|output| serde_json::json!(output)).collect())
    }

    pub(crate) fn outputs(&self, input: Value, budget: &Budget) -> Result<Vec<Value>, Error> {
        let (mut outputs, mut bytes) = (Vec::new(), 0);
        machine::run(&self.program, input, budget, &mut |output| {
            bytes += output.bytes();
            if outputs.len() == OUTPUTS_MAX {
                return Err(Stop::Limit("number of messages", OUTPUTS_MAX));
            }
            if bytes > OUTPUT_BYTES_MAX {
                return Err(Stop::Limit("size of the messages in bytes", OUTPUT_BYTES_MAX));
            }
            outputs.push(output);
            Ok(())
        })?;
        Ok(outputs)
    }
}
