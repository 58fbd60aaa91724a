//! Operator facts: these two identifiers are one person, these two never are, this value means
//! nothing.
//!
//! - Facts are an observed-remove set: an undone fact stays as a row (who, when, why) and never
//!   comes back.

use std::collections::BTreeSet;

use serde::{Deserialize, Serialize};

use crate::model::{EvidenceIdentifier, FactId, IdentifierId, Safeguard, Source, StrandId};

/// The limit of facts per vertex. It bounds the number of facts that a repair reads.
pub const FACTS_PER_VERTEX_MAX: usize = 64;

/// The statement of a fact.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum Statement {
    /// The two identifiers are one person, regardless of hubs, names and limits.
    MustLink(EvidenceIdentifier, EvidenceIdentifier),
    /// The two identifiers are never in one profile.
    NeverLink(EvidenceIdentifier, EvidenceIdentifier),
    /// The value means nothing: it links no one.
    Block(EvidenceIdentifier),
    /// The evidence of one message does not count. The anchors groups remove it; this is the
    /// record.
    RevokeMessage(RevokedMessage),
    /// The identifier leaves its profile and forms one of its own, together with its assets.
    Split(EvidenceIdentifier),
    /// No evidence of the source counts: a write key, or an import.
    Revoke(Source),
    /// No interaction of the source counts, except for its refusals. The anchors groups take them
    /// back; this is the record. The text can also name a period, for its unproved opt-outs.
    RevokeStatements(Source),
    /// A decision stays, although the evidence that caused it is removed.
    Safeguard(Safeguard),
}

/// A revoked message.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct RevokedMessage {
    /// The id of the message.
    pub message_id: String,
    /// An identifier of the message, as the operator named it.
    pub identifier: EvidenceIdentifier,
    /// The anchors and strands under which the message is stored.
    pub strands: BTreeSet<(IdentifierId, StrandId)>,
}

impl Statement {
    /// The identifiers that the statement is about.
    #[must_use]
    pub fn ends(&self) -> Vec<&EvidenceIdentifier> {
        match self {
            Self::MustLink(a, b) | Self::NeverLink(a, b) => vec![a, b],
            Self::Block(a) | Self::Split(a) => vec![a],
            Self::Revoke(_)
            | Self::RevokeMessage(_)
            | Self::RevokeStatements(_)
            | Self::Safeguard(_) => Vec::new(),
        }
    }
}

/// An operator fact. Its identifiers need not have been seen yet.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Fact {
    /// The id. The caller chooses it, so that a repeated request states the same fact.
    pub id: FactId,
    /// The statement.
    pub statement: Statement,
    /// The author.
    pub author: String,
    /// The reason.
    pub reason: String,
    /// The time in milliseconds since the epoch. The later of two facts wins.
    pub at_ms: i64,
}

/// The withdrawal of a fact.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Undo {
    /// The author of the withdrawal.
    pub author: String,
    /// The reason.
    pub reason: String,
    /// The time in milliseconds since the epoch.
    pub at_ms: i64,
}

/// A stored fact.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct FactRow {
    /// The fact.
    pub fact: Fact,
    /// The withdrawal, if there was one.
    pub undone: Option<Undo>,
}

/// The refusal of a fact or of its withdrawal: an outcome, the same on every replica.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize, thiserror::Error)]
pub enum Refusal {
    /// No fact has the id.
    #[error("no fact has this id")]
    UnknownFact,
    /// A fact with another content has the id.
    #[error("another fact has this id")]
    FactIdTaken,
    /// Both identifiers are one vertex.
    #[error("both identifiers have the same matching key, so they are always one person")]
    SameVertex,
    /// An identifier has as many facts as it can have.
    #[error("an identifier exceeds the limit of {FACTS_PER_VERTEX_MAX} facts: undo some first")]
    TooManyFacts,
}
