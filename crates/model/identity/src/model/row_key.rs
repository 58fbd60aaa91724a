//! The keys of the tables of the identity graph. A row is a part of a [`Vertex`](crate::Vertex), or
//! loose. Storage maps the [`RowKey`] of a loose row to bytes.
//!
//! - Every part of a key has a fixed size. The derived order of keys is the order of their bytes,
//!   if a key is written as the number of its table followed by its parts in big-endian order.

use serde::{Deserialize, Serialize};

use crate::model::{FactId, IdentifierId, KeyId, Rank, SourceId, Stage, StrandId, Trust, ValueId};

/// The kind of a trait.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub enum TraitKind {
    /// A first name, in lower case.
    FirstName,
    /// A birth date, `YYYY-MM-DD`.
    BirthDate,
    /// The days of a login: one row without a value.
    Seen,
}

/// The key of a row. The order of the variants is the order of the tables: new ones go to the end.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
#[allow(missing_docs, reason = "the fields are the ids that their types name")]
pub enum RowKey {
    /// The counted evidence of one (strand, source), under the vertex of its anchor.
    Evidence { anchor: KeyId, strand: StrandId, source: SourceId },
    /// The evidence of a revoked source. It is not counted, so it has no vertices.
    Withheld { source: SourceId, strand: StrandId },
    /// The index of the counted evidence that contains a vertex, the least trusted first.
    VertexEvidence {
        vertex: KeyId,
        trust: Trust,
        strand: StrandId,
        source: SourceId,
        anchor: KeyId,
    },
    /// A vertex: its counts, its class and its owner.
    Vertex { vertex: KeyId },
    /// A neighbour of a vertex, ordered by the rank of the neighbour.
    Link { vertex: KeyId, rank: Rank, neighbour: KeyId },
    /// A first name or birth date that was seen with a vertex.
    Trait { vertex: KeyId, kind: TraitKind, value: ValueId },
    /// An identifier of a vertex, with its plain value.
    Identifier { vertex: KeyId, id: IdentifierId },
    /// A profile, stored under its root.
    Profile { root: KeyId },
    /// An entry of the holder, a vertex that forms a profile. With a zero strand the entry is an
    /// identifier, otherwise it is one strand under an unowned identifier. An asset is stored under
    /// the vertex that owns it, so that a merge of profiles moves no asset.
    Member { holder: KeyId, vertex: KeyId, id: IdentifierId, strand: StrandId },
    /// A refused link. It is stored in both directions.
    Candidate { vertex: KeyId, other: KeyId },
    /// An operator fact.
    Fact { fact: FactId },
    /// A task that its command left to later steps.
    Pending { of: [u8; 16], stage: Stage },
    /// The rules of an epoch.
    Rules { epoch: u32 },
    /// The number of assets that two vertices of people were both seen with. It is stored in both
    /// directions.
    CoOccurrence { vertex: KeyId, other: KeyId },
    /// The holders of a strand that is attributed separately, because its anchor is unowned.
    Attribution { strand: StrandId },
    /// A revoked source.
    Revoked { source: SourceId },
    /// The epochs of the rules: the serving one, the one being built and the one being removed.
    Epochs,
    /// The members of a profile in one row, stored under the root.
    Extent { root: KeyId },
    /// The number of pending tasks.
    PendingCount,
    /// A neighbour of a vertex according to sources without authority over both. It is stored as a
    /// link is.
    Claim { vertex: KeyId, rank: Rank, neighbour: KeyId },
    /// A device in which a mail to the vertex was opened, or the receiver of such a mail. It is
    /// stored as a link is.
    Mail { vertex: KeyId, rank: Rank, neighbour: KeyId },
    /// The number of safeguards in force.
    SafeguardCount,
    /// The safeguards in force about a vertex, which need not exist.
    Safeguards { vertex: KeyId },
    /// The vertex of an identifier, if the two have different ids.
    Spelling { id: IdentifierId },
}

impl RowKey {
    /// The key of the days of a login.
    #[must_use]
    pub fn login(vertex: KeyId) -> Self {
        Self::Trait { vertex, kind: TraitKind::Seen, value: ValueId::of("") }
    }

    /// The key of the evidence that an entry in the index of a vertex names.
    pub(crate) fn indexed(&self) -> Option<Self> {
        let Self::VertexEvidence { anchor, strand, source, .. } = *self else { return None };
        Some(Self::Evidence { anchor, strand, source })
    }

    /// The entry of the same evidence in the index of another vertex.
    pub(crate) fn indexed_under(&self, vertex: KeyId) -> Option<Self> {
        let Self::VertexEvidence { trust, strand, source, anchor, .. } = *self else { return None };
        Some(Self::VertexEvidence { vertex, trust, strand, source, anchor })
    }

    /// Whether the row is an input that all epochs of the rules share: facts, rules and withheld
    /// evidence. All other tables exist once per epoch.
    #[must_use]
    pub fn is_input(&self) -> bool {
        matches!(
            self,
            Self::Withheld { .. }
                | Self::Fact { .. }
                | Self::Rules { .. }
                | Self::Revoked { .. }
                | Self::Epochs
        )
    }
}

/// A range of keys with a common prefix.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum RowPrefix {
    /// All evidence that counts.
    Evidence,
    /// The evidence whose anchor is in a vertex.
    EvidenceUnder(KeyId),
    /// The evidence of one of these strands.
    EvidenceOf(KeyId, StrandId),
    /// The evidence of a revoked source.
    Withheld(SourceId),
    /// The evidence of all revoked sources.
    AllWithheld,
    /// The identifiers of a vertex.
    Identifiers(KeyId),
    /// The evidence that contains a vertex.
    VertexEvidence(KeyId),
    /// All vertices.
    Vertices,
    /// The links of a vertex.
    Links(KeyId),
    /// The links of a vertex to neighbours of one namespace.
    LinksTowards(KeyId, Rank),
    /// The first names and birth dates of a vertex.
    Traits(KeyId),
    /// All profiles, in order of root.
    Profiles,
    /// All entries of a holder.
    Members(KeyId),
    /// All entries of all holders.
    AllMembers,
    /// The refused links of a vertex.
    Candidates(KeyId),
    /// All refused links.
    AllCandidates,
    /// All facts.
    Facts,
    /// All pending tasks.
    Pending,
    /// The pending tasks on one id.
    PendingOf([u8; 16]),
    /// The vertices that were seen with the same assets as a vertex.
    CoOccurrences(KeyId),
    /// All strands that are attributed separately.
    Attributions,
    /// The evidence of one trust class that contains a vertex.
    VertexEvidenceOf(KeyId, Trust),
    /// The claims of a vertex.
    Claims(KeyId),
    /// The claims of a vertex to neighbours of one namespace.
    ClaimsTowards(KeyId, Rank),
    /// The devices of one namespace in which mails to the vertex were opened, or the receivers.
    MailsTowards(KeyId, Rank),
    /// The same for all namespaces.
    Mails(KeyId),
}

const ZERO: [u8; 16] = [0; 16];

impl RowPrefix {
    /// Whether its rows are inputs: see [`RowKey::is_input`].
    #[must_use]
    pub fn is_input(&self) -> bool {
        self.first().is_input()
    }

    /// Whether its keys begin with different ids, so that it covers the whole table.
    pub(crate) fn is_whole_table(&self) -> bool {
        match self {
            Self::Evidence
            | Self::AllWithheld
            | Self::Vertices
            | Self::Profiles
            | Self::Facts
            | Self::Pending
            | Self::AllMembers
            | Self::AllCandidates
            | Self::Attributions => true,
            Self::EvidenceUnder(_)
            | Self::EvidenceOf(..)
            | Self::Withheld(_)
            | Self::Identifiers(_)
            | Self::VertexEvidence(_)
            | Self::Links(_)
            | Self::LinksTowards(..)
            | Self::Traits(_)
            | Self::Members(_)
            | Self::Candidates(_)
            | Self::PendingOf(_)
            | Self::CoOccurrences(_)
            | Self::VertexEvidenceOf(..)
            | Self::Claims(_)
            | Self::ClaimsTowards(..)
            | Self::MailsTowards(..)
            | Self::Mails(_) => false,
        }
    }

    /// The smallest possible key of the range.
    #[must_use]
    pub fn first(&self) -> RowKey {
        let (strand, source) = (StrandId(ZERO), SourceId(ZERO));
        let none = KeyId(ZERO);
        let link = |vertex, rank| RowKey::Link { vertex, rank, neighbour: none };
        let member =
            |holder| RowKey::Member { holder, vertex: none, id: IdentifierId(ZERO), strand };
        let indexed =
            |vertex, trust| RowKey::VertexEvidence { vertex, trust, strand, source, anchor: none };
        let pending = |of| RowKey::Pending { of, stage: Stage(0) };
        match *self {
            Self::Evidence => RowKey::Evidence { anchor: none, strand, source },
            Self::EvidenceUnder(anchor) => RowKey::Evidence { anchor, strand, source },
            Self::EvidenceOf(anchor, strand) => RowKey::Evidence { anchor, strand, source },
            Self::Withheld(source) => RowKey::Withheld { source, strand },
            Self::AllWithheld => RowKey::Withheld { source, strand },
            Self::Identifiers(vertex) => RowKey::Identifier { vertex, id: IdentifierId(ZERO) },
            Self::VertexEvidence(vertex) => indexed(vertex, Trust::Public),
            Self::VertexEvidenceOf(vertex, trust) => indexed(vertex, trust),
            Self::Claims(vertex) => RowKey::Claim { vertex, rank: Rank(0), neighbour: none },
            Self::ClaimsTowards(vertex, rank) => RowKey::Claim { vertex, rank, neighbour: none },
            Self::Mails(vertex) => RowKey::Mail { vertex, rank: Rank(0), neighbour: none },
            Self::MailsTowards(vertex, rank) => RowKey::Mail { vertex, rank, neighbour: none },
            Self::Vertices => RowKey::Vertex { vertex: none },
            Self::Links(vertex) => link(vertex, Rank(0)),
            Self::LinksTowards(vertex, rank) => link(vertex, rank),
            Self::Traits(vertex) => {
                RowKey::Trait { vertex, kind: TraitKind::FirstName, value: ValueId(ZERO) }
            }
            Self::Profiles => RowKey::Profile { root: none },
            Self::AllMembers => member(none),
            Self::Members(holder) => member(holder),
            Self::Candidates(vertex) => RowKey::Candidate { vertex, other: none },
            Self::AllCandidates => RowKey::Candidate { vertex: none, other: none },
            Self::Facts => RowKey::Fact { fact: FactId(ZERO) },
            Self::Pending => pending(ZERO),
            Self::PendingOf(of) => pending(of),
            Self::CoOccurrences(vertex) => RowKey::CoOccurrence { vertex, other: none },
            Self::Attributions => RowKey::Attribution { strand },
        }
    }

    /// Whether the key is in the range.
    #[must_use]
    pub fn contains(&self, key: &RowKey) -> bool {
        match (self, key) {
            (Self::Evidence, RowKey::Evidence { .. })
            | (Self::AllWithheld, RowKey::Withheld { .. })
            | (Self::Vertices, RowKey::Vertex { .. })
            | (Self::Profiles, RowKey::Profile { .. })
            | (Self::Facts, RowKey::Fact { .. })
            | (Self::Pending, RowKey::Pending { .. })
            | (Self::AllMembers, RowKey::Member { .. })
            | (Self::AllCandidates, RowKey::Candidate { .. })
            | (Self::Attributions, RowKey::Attribution { .. }) => true,
            (Self::EvidenceOf(a, b), RowKey::Evidence { anchor, strand, .. }) => {
                a == anchor && b == strand
            }
            (Self::Withheld(a), RowKey::Withheld { source, .. }) => a == source,
            (Self::VertexEvidenceOf(a, b), RowKey::VertexEvidence { vertex, trust, .. }) => {
                a == vertex && b == trust
            }
            (Self::VertexEvidence(a), RowKey::VertexEvidence { vertex, .. })
            | (Self::EvidenceUnder(a), RowKey::Evidence { anchor: vertex, .. })
            | (Self::Identifiers(a), RowKey::Identifier { vertex, .. })
            | (Self::Links(a), RowKey::Link { vertex, .. })
            | (Self::Claims(a), RowKey::Claim { vertex, .. })
            | (Self::Mails(a), RowKey::Mail { vertex, .. })
            | (Self::Traits(a), RowKey::Trait { vertex, .. })
            | (Self::Candidates(a), RowKey::Candidate { vertex, .. })
            | (Self::CoOccurrences(a), RowKey::CoOccurrence { vertex, .. })
            | (Self::Members(a), RowKey::Member { holder: vertex, .. }) => a == vertex,
            (Self::LinksTowards(a, b), RowKey::Link { vertex, rank, .. })
            | (Self::ClaimsTowards(a, b), RowKey::Claim { vertex, rank, .. })
            | (Self::MailsTowards(a, b), RowKey::Mail { vertex, rank, .. }) => {
                a == vertex && b == rank
            }
            (Self::PendingOf(a), RowKey::Pending { of, .. }) => a == of,
            _ => false,
        }
    }
}
