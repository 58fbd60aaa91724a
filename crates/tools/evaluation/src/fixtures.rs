//! Evidence for tests.

use acquaint_api::profiles::PartitionBody;
use acquaint_identity::{
    Contribution, Day, Evidence, EvidenceIdentifier, IdentifierId, Rank, Rules, Source, StrandId,
    Trust, ValueId,
};

use crate::live_evidence::LiveEvidence;

/// An identifier whose matching key is its value.
pub(crate) fn identifier(rank: u8, value: &str) -> EvidenceIdentifier {
    let id = ValueId::of(&format!("{rank}:{value}")).0;
    EvidenceIdentifier { id: IdentifierId(id), rank: Rank(rank), canonical: value.to_owned() }
}

/// Identifiers seen together in one message on each day; the strongest first.
pub(crate) fn seen(
    identifiers: &[EvidenceIdentifier],
    days: impl IntoIterator<Item = u32>,
) -> Evidence {
    let strand = StrandId(ValueId::of(&format!("{identifiers:?}")).0);
    let source = Source("web".to_owned());
    let mut state = Evidence::new(strand, source, identifiers[0].id, identifiers.to_vec());
    for day in days {
        let contribution = Contribution {
            trust: Trust::Public,
            alias: false,
            from_mail: false,
            day: Day(day),
            first_name: None,
            birth_date: None,
            identified_at: None,
        };
        state.add(&contribution);
    }
    state
}

/// The evidence that a node would export, without the digest of its partition.
pub(crate) fn live(rules: Rules, evidence: Vec<Evidence>) -> LiveEvidence {
    LiveEvidence {
        rules,
        facts: Vec::new(),
        evidence,
        partition: PartitionBody { digest: String::new(), nodes: 0, profiles: 0, pending: false },
    }
}
