//! The input of the identity benchmarks: a generated stream, replicated to any size.
//!
//! - Each replica has its own identifiers, with the names, days and links of the original. Blocked
//!   values (`guest`, the zero UUID) are the same in all replicas, as in real streams.
//! - Messages of the replicas alternate, so that those of one customer are far apart, which is the
//!   worst order for caches.

use std::collections::BTreeSet;

use acquaint_identity::{
    Contribution, Day, Evidence, EvidenceIdentifier, IdentifierId, KeyPattern, Rules, Source,
    StrandId, ValueId,
};
use acquaint_testing::stream;

use super::sample::{self, REPLICA};

/// Customers of the generated stream.
const CUSTOMERS: u32 = 1_000;

/// The part of a message that identity needs.
pub struct Message {
    /// The state of its strand before any message.
    pub(super) silent: Evidence,
    pub(super) contribution: Contribution,
}

/// A stream that can be replicated to any size.
pub struct Stream {
    messages: Vec<Message>,
    /// Distinct identifiers of one replica.
    pub identifiers: usize,
}

impl Stream {
    /// The messages of a generated shop.
    pub fn load() -> Self {
        let values = stream::sample(CUSTOMERS, usize::MAX);
        let messages: Vec<Message> =
            values.iter().filter_map(sample::message).map(Message::of).collect();
        let mut ids: Vec<IdentifierId> = messages
            .iter()
            .flat_map(|message| message.silent.identifiers.iter().map(|one| one.id))
            .collect();
        ids.sort_unstable();
        ids.dedup();
        Self { messages, identifiers: ids.len() }
    }

    /// The standard rules for the namespaces of the stream.
    pub fn rules() -> Rules {
        sample::rules()
    }

    /// The number of messages of so many replicas.
    pub fn len(&self, replicas: usize) -> usize {
        self.messages.len() * replicas
    }

    /// A range of the messages of all replicas.
    pub fn messages(
        &self,
        replicas: usize,
        range: std::ops::Range<usize>,
        rules: &Rules,
    ) -> Vec<Message> {
        let end = range.end.min(self.len(replicas));
        (range.start..end)
            .map(|index| self.messages[index / replicas].of_replica(index % replicas, rules))
            .collect()
    }
}

impl Message {
    /// The canonical values of its identifiers.
    pub fn identifiers(&self) -> impl Iterator<Item = &str> {
        self.silent.identifiers.iter().map(|one| one.canonical.as_str())
    }

    fn of(evidence: Evidence) -> Self {
        let contribution = Contribution {
            trust: evidence.trust,
            alias: evidence.alias,
            from_mail: evidence.from_mail,
            day: *evidence.days.first().expect("a message has a day"),
            first_name: evidence.first_names.keys().next().cloned(),
            birth_date: evidence.birth_dates.keys().next().cloned(),
            identified_at: evidence.identified_at,
        };
        Self { silent: evidence.without_contributions(), contribution }
    }

    fn of_replica(&self, replica: usize, rules: &Rules) -> Self {
        let mut silent = self.silent.clone();
        let mut is_other = false;
        for identifier in &mut silent.identifiers {
            if is_blocked(identifier, rules) {
                continue;
            }
            is_other = true;
            if identifier.id == silent.anchor {
                silent.anchor = IdentifierId(in_replica(identifier.id.0, replica));
            }
            identifier.id = IdentifierId(in_replica(identifier.id.0, replica));
            if replica > 0 {
                identifier.canonical += &format!("{REPLICA}{replica}");
            }
        }
        if is_other {
            silent.strand = StrandId(in_replica(silent.strand.0, replica));
        }
        Self { silent, contribution: self.contribution.clone() }
    }
}

/// An identifier from its namespace and value, with the same ids as in the stream.
pub fn identifier(namespace: &str, value: &str) -> EvidenceIdentifier {
    sample::identifier(namespace, value).expect("a good value of a built-in namespace")
}

/// The evidence of a message with these identifiers, the strongest first.
pub fn evidence(pairs: &[(&str, &str)], day: u32) -> Evidence {
    let identifiers: Vec<EvidenceIdentifier> =
        pairs.iter().map(|(namespace, value)| identifier(namespace, value)).collect();
    let strand = ValueId::of(&format!("{pairs:?}"));
    Evidence {
        days: BTreeSet::from([Day(day)]),
        ..Evidence::new(
            StrandId(strand.0),
            Source("bench".to_owned()),
            identifiers[0].id,
            identifiers,
        )
    }
}

fn is_blocked(identifier: &EvidenceIdentifier, rules: &Rules) -> bool {
    let rule = &rules.namespaces[usize::from(identifier.rank.0)];
    let key = rules.matching.key_of(identifier.rank, &identifier.canonical).value;
    let matches = |pattern: &KeyPattern| pattern.matches(&key);
    rule.blocked.contains(&key) || rule.blocked_patterns.iter().any(matches)
}

/// The id in another replica: random like a hash, and different in each replica.
fn in_replica(id: [u8; 16], replica: usize) -> [u8; 16] {
    const ODD: u128 = 0x9e37_79b9_7f4a_7c15_f39c_c060_5ced_c835;
    let replica = u128::try_from(replica).expect("a number of replicas");
    (u128::from_be_bytes(id) ^ replica.wrapping_mul(ODD)).to_be_bytes()
}
