//! The evidence of a node, as its export streams it.

use acquaint_api::profiles::{EvidenceLine, PartitionBody};
use acquaint_identity::{
    ALGORITHM, Evidence, EvidenceIdentifier, Fact, MatchingFunction, MatchingKey, MatchingTable,
    Rules,
};
use serde_json::Value;

use crate::error::EvaluationError;

/// The input of a node's partition, and the digest of the partition that the node has.
#[derive(Debug)]
pub struct LiveEvidence {
    /// The serving rules, with the matching keys of the evidence.
    pub rules: Rules,
    /// The facts in force.
    pub facts: Vec<Fact>,
    /// One state for each strand and source.
    pub evidence: Vec<Evidence>,
    /// The node's own partition.
    pub partition: PartitionBody,
}

/// Collects the lines of `GET /v1/identity/evidence`.
#[derive(Debug, Default)]
pub struct EvidenceReader {
    rules: Option<Rules>,
    facts: Vec<Fact>,
    evidence: Vec<Evidence>,
    matching: MatchingTable,
    partition: Option<PartitionBody>,
}

impl EvidenceReader {
    /// Adds a line.
    ///
    /// # Errors
    /// The line is not in the form of this version.
    pub fn line(&mut self, line: &[u8]) -> Result<(), EvaluationError> {
        match serde_json::from_slice(line)? {
            EvidenceLine::Rules(rules) => {
                let algorithm: u32 = serde_json::from_value(rules["algorithm"].clone())?;
                if algorithm != ALGORITHM {
                    return Err(EvaluationError::Algorithm(algorithm));
                }
                self.rules = Some(serde_json::from_value(rules)?);
            }
            EvidenceLine::Fact { fact, keys } => {
                let fact: Fact = serde_json::from_value(fact)?;
                self.keys(fact.statement.ends(), keys)?;
                self.facts.push(fact);
            }
            EvidenceLine::Evidence { evidence, keys } => {
                let evidence: Evidence = serde_json::from_value(evidence)?;
                self.keys(&evidence.identifiers, keys)?;
                self.evidence.push(evidence);
            }
            EvidenceLine::Partition(partition) => self.partition = Some(partition),
        }
        Ok(())
    }

    fn keys<'e>(
        &mut self,
        identifiers: impl IntoIterator<Item = &'e EvidenceIdentifier>,
        keys: Value,
    ) -> Result<(), EvaluationError> {
        let keys: Vec<MatchingKey> = serde_json::from_value(keys)?;
        for (identifier, key) in identifiers.into_iter().zip(keys) {
            self.matching.insert(identifier, key);
        }
        Ok(())
    }

    /// The evidence, once all lines were added. The partition is the last line, so with it nothing
    /// is missing.
    ///
    /// # Errors
    /// The rules or the partition are missing.
    pub fn finish(self) -> Result<LiveEvidence, EvaluationError> {
        let rules = self.rules.ok_or(EvaluationError::Incomplete("rules"))?;
        Ok(LiveEvidence {
            rules: Rules { matching: MatchingFunction::new(self.matching), ..rules },
            facts: self.facts,
            evidence: self.evidence,
            partition: self.partition.ok_or(EvaluationError::Incomplete("partition"))?,
        })
    }
}
