//! Partitions computed in memory.

use std::convert::Infallible;

use acquaint_identity::{Effects, Evidence, Fact, Memory, Resolver, Rules};

use crate::error::EvaluationError;

/// The limit of resolver steps: far more than any evidence needs.
const STEPS_MAX: u32 = 1_000_000;

/// States of evidence that the resolver observes at once.
const BATCH: usize = 256;

/// The partition of the evidence and the facts under these rules.
pub(crate) fn partition(
    rules: &Rules,
    evidence: &[Evidence],
    facts: &[Fact],
) -> Result<Memory, EvaluationError> {
    let mut memory = Memory::default();
    for batch in evidence.chunks(BATCH) {
        memory.apply(observed(&memory, rules, batch));
    }
    for fact in facts {
        apply_fact(&mut memory, rules, fact)?;
    }
    finish(&mut memory, rules)?;
    Ok(memory)
}

/// The effects of a batch of evidence.
pub(crate) fn observed(memory: &Memory, rules: &Rules, batch: &[Evidence]) -> Effects {
    infallible(Resolver::new(memory, rules).observe(batch))
}

/// Applies a fact that the node has in force.
pub(crate) fn apply_fact(
    memory: &mut Memory,
    rules: &Rules,
    fact: &Fact,
) -> Result<(), EvaluationError> {
    let effects = infallible(Resolver::new(memory, rules).fact(fact));
    memory.apply(effects?);
    Ok(())
}

/// Completes pending work: only a partition without any can be compared.
pub(crate) fn finish(memory: &mut Memory, rules: &Rules) -> Result<(), EvaluationError> {
    for _ in 0..STEPS_MAX {
        if infallible(Resolver::new(memory, rules).pending(1)).is_empty() {
            return Ok(());
        }
        let effects = infallible(Resolver::new(memory, rules).step());
        memory.apply(effects);
    }
    Err(EvaluationError::Steps(STEPS_MAX))
}

/// The result of reading memory, which cannot fail.
pub(crate) fn infallible<T>(result: Result<T, Infallible>) -> T {
    match result {
        Ok(value) => value,
        Err(never) => match never {},
    }
}
