//! The encoding of identity graph keys: one letter for the table, then parts of fixed size.
//!
//! The letters have the same order as the variants of [`RowKey`], so that encoded keys sort like
//! the enum. Frozen.

use acquaint_identity::{
    FactId, IdentifierId, KeyId, Rank, RowKey, RowPrefix, SourceId, Stage, StrandId, TraitKind,
    Trust, ValueId,
};

use super::key_bytes::{KeyReader, KeyWriter};

const EVIDENCE: u8 = b'a';
const WITHHELD: u8 = b'b';
const VERTEX_EVIDENCE: u8 = b'c';
const VERTEX: u8 = b'd';
const LINK: u8 = b'e';
const TRAIT: u8 = b'f';
const IDENTIFIER: u8 = b'g';
const PROFILE: u8 = b'h';
const MEMBER: u8 = b'i';
const CANDIDATE: u8 = b'j';
const FACT: u8 = b'k';
const PENDING: u8 = b'l';
const RULES: u8 = b'm';
const VIA: u8 = b'n';
const ATTRIBUTION: u8 = b'o';
const REVOKED: u8 = b'p';
const EPOCHS: u8 = b'r';
const EXTENT: u8 = b's';
const PENDING_COUNT: u8 = b't';
const CLAIM: u8 = b'u';
const MAIL: u8 = b'v';
const SAFEGUARD_COUNT: u8 = b'w';
const SAFEGUARDS: u8 = b'x';
/// The records of vertices.
pub(crate) const RECORD: u8 = b'y';
const SPELLING: u8 = b'z';

const FIRST_NAME: u8 = b'f';
const BIRTH_DATE: u8 = b'g';
const SEEN: u8 = b'h';

const PUBLIC: u8 = b'p';
const VERIFIED: u8 = b'q';
const SERVER: u8 = b's';

/// The tables whose keys begin with a vertex.
pub(crate) const OF_VERTEX: [u8; 14] = [
    RECORD,
    EVIDENCE,
    IDENTIFIER,
    VERTEX_EVIDENCE,
    LINK,
    TRAIT,
    PROFILE,
    MEMBER,
    CANDIDATE,
    VIA,
    EXTENT,
    CLAIM,
    MAIL,
    VERTEX,
];

/// Whether every command with evidence reads the table with this letter.
pub(crate) fn is_table_of_every_command(table: &u8) -> bool {
    [EPOCHS, PENDING_COUNT, REVOKED, SAFEGUARD_COUNT].contains(table)
}

/// Appends a graph key.
pub(crate) fn write(key: &RowKey, to: KeyWriter) -> KeyWriter {
    let join = |table: u8, parts: &[&[u8]]| {
        parts.iter().fold(to.bytes(&[table]), |to, part| to.bytes(part))
    };
    match key {
        RowKey::Evidence { anchor, strand, source } => {
            join(EVIDENCE, &[&anchor.0, &strand.0, &source.0])
        }
        RowKey::Withheld { source, strand } => join(WITHHELD, &[&source.0, &strand.0]),
        RowKey::VertexEvidence { vertex, trust, strand, source, anchor } => join(
            VERTEX_EVIDENCE,
            &[&vertex.0, &[of_trust(*trust)], &strand.0, &source.0, &anchor.0],
        ),
        RowKey::Vertex { vertex } => join(VERTEX, &[&vertex.0]),
        RowKey::Link { vertex, rank, neighbour } => {
            join(LINK, &[&vertex.0, &[rank.0], &neighbour.0])
        }
        RowKey::Trait { vertex, kind, value } => {
            let kind = match kind {
                TraitKind::FirstName => FIRST_NAME,
                TraitKind::BirthDate => BIRTH_DATE,
                TraitKind::Seen => SEEN,
            };
            join(TRAIT, &[&vertex.0, &[kind], &value.0])
        }
        RowKey::Identifier { vertex, id } => join(IDENTIFIER, &[&vertex.0, &id.0]),
        RowKey::Profile { root } => join(PROFILE, &[&root.0]),
        RowKey::Member { holder, vertex, id, strand } => {
            join(MEMBER, &[&holder.0, &vertex.0, &id.0, &strand.0])
        }
        RowKey::Candidate { vertex, other } => join(CANDIDATE, &[&vertex.0, &other.0]),
        RowKey::Fact { fact } => join(FACT, &[&fact.0]),
        RowKey::Pending { of, stage } => join(PENDING, &[of, &[stage.0]]),
        RowKey::Rules { epoch } => join(RULES, &[&epoch.to_be_bytes()]),
        RowKey::CoOccurrence { vertex, other } => join(VIA, &[&vertex.0, &other.0]),
        RowKey::Attribution { strand } => join(ATTRIBUTION, &[&strand.0]),
        RowKey::Revoked { source } => join(REVOKED, &[&source.0]),
        RowKey::Epochs => join(EPOCHS, &[]),
        RowKey::Extent { root } => join(EXTENT, &[&root.0]),
        RowKey::PendingCount => join(PENDING_COUNT, &[]),
        RowKey::Claim { vertex, rank, neighbour } => {
            join(CLAIM, &[&vertex.0, &[rank.0], &neighbour.0])
        }
        RowKey::Mail { vertex, rank, neighbour } => {
            join(MAIL, &[&vertex.0, &[rank.0], &neighbour.0])
        }
        RowKey::SafeguardCount => join(SAFEGUARD_COUNT, &[]),
        RowKey::Safeguards { vertex } => join(SAFEGUARDS, &[&vertex.0]),
        RowKey::Spelling { id } => join(SPELLING, &[&id.0]),
    }
}

/// Encodes the common prefix of a range of graph keys.
pub(crate) fn prefix(prefix: &RowPrefix) -> Vec<u8> {
    match prefix {
        RowPrefix::Evidence => vec![EVIDENCE],
        RowPrefix::EvidenceUnder(anchor) => join(EVIDENCE, &[&anchor.0]),
        RowPrefix::EvidenceOf(anchor, strand) => join(EVIDENCE, &[&anchor.0, &strand.0]),
        RowPrefix::Withheld(source) => join(WITHHELD, &[&source.0]),
        RowPrefix::AllWithheld => vec![WITHHELD],
        RowPrefix::Identifiers(vertex) => join(IDENTIFIER, &[&vertex.0]),
        RowPrefix::VertexEvidence(vertex) => join(VERTEX_EVIDENCE, &[&vertex.0]),
        RowPrefix::Vertices => vec![VERTEX],
        RowPrefix::Links(vertex) => join(LINK, &[&vertex.0]),
        RowPrefix::LinksTowards(vertex, rank) => join(LINK, &[&vertex.0, &[rank.0]]),
        RowPrefix::Traits(vertex) => join(TRAIT, &[&vertex.0]),
        RowPrefix::Profiles => vec![PROFILE],
        RowPrefix::AllMembers => vec![MEMBER],
        RowPrefix::Members(holder) => join(MEMBER, &[&holder.0]),
        RowPrefix::AllCandidates => vec![CANDIDATE],
        RowPrefix::Candidates(vertex) => join(CANDIDATE, &[&vertex.0]),
        RowPrefix::Facts => vec![FACT],
        RowPrefix::Pending => vec![PENDING],
        RowPrefix::PendingOf(of) => join(PENDING, &[of]),
        RowPrefix::CoOccurrences(vertex) => join(VIA, &[&vertex.0]),
        RowPrefix::Attributions => vec![ATTRIBUTION],
        RowPrefix::VertexEvidenceOf(vertex, trust) => {
            join(VERTEX_EVIDENCE, &[&vertex.0, &[of_trust(*trust)]])
        }
        RowPrefix::Claims(vertex) => join(CLAIM, &[&vertex.0]),
        RowPrefix::ClaimsTowards(vertex, rank) => join(CLAIM, &[&vertex.0, &[rank.0]]),
        RowPrefix::Mails(vertex) => join(MAIL, &[&vertex.0]),
        RowPrefix::MailsTowards(vertex, rank) => join(MAIL, &[&vertex.0, &[rank.0]]),
    }
}

/// Decodes a graph key.
pub(crate) fn decode(bytes: &[u8]) -> Result<RowKey, &'static str> {
    let mut reader = KeyReader::new(bytes);
    let table = reader.u8()?;
    let mut part = || reader.array::<16>();
    let key = match table {
        EVIDENCE => RowKey::Evidence {
            anchor: KeyId(part()?),
            strand: StrandId(part()?),
            source: SourceId(part()?),
        },
        WITHHELD => RowKey::Withheld { source: SourceId(part()?), strand: StrandId(part()?) },
        VERTEX_EVIDENCE => {
            let vertex = KeyId(reader.array()?);
            let trust = match reader.u8()? {
                PUBLIC => Trust::Public,
                VERIFIED => Trust::Verified,
                SERVER => Trust::Server,
                _ => return Err("unknown trust class"),
            };
            let (strand, source) = (StrandId(reader.array()?), SourceId(reader.array()?));
            RowKey::VertexEvidence { vertex, trust, strand, source, anchor: KeyId(reader.array()?) }
        }
        VERTEX => RowKey::Vertex { vertex: KeyId(part()?) },
        LINK => {
            let (vertex, rank) = (KeyId(reader.array()?), Rank(reader.u8()?));
            RowKey::Link { vertex, rank, neighbour: KeyId(reader.array()?) }
        }
        TRAIT => {
            let vertex = KeyId(reader.array()?);
            let kind = match reader.u8()? {
                FIRST_NAME => TraitKind::FirstName,
                BIRTH_DATE => TraitKind::BirthDate,
                SEEN => TraitKind::Seen,
                _ => return Err("unknown kind of trait"),
            };
            RowKey::Trait { vertex, kind, value: ValueId(reader.array()?) }
        }
        IDENTIFIER => RowKey::Identifier { vertex: KeyId(part()?), id: IdentifierId(part()?) },
        PROFILE => RowKey::Profile { root: KeyId(part()?) },
        MEMBER => RowKey::Member {
            holder: KeyId(part()?),
            vertex: KeyId(part()?),
            id: IdentifierId(part()?),
            strand: StrandId(part()?),
        },
        CANDIDATE => RowKey::Candidate { vertex: KeyId(part()?), other: KeyId(part()?) },
        FACT => RowKey::Fact { fact: FactId(part()?) },
        PENDING => RowKey::Pending { of: part()?, stage: Stage(reader.u8()?) },
        RULES => RowKey::Rules { epoch: reader.u32()? },
        VIA => RowKey::CoOccurrence { vertex: KeyId(part()?), other: KeyId(part()?) },
        ATTRIBUTION => RowKey::Attribution { strand: StrandId(part()?) },
        REVOKED => RowKey::Revoked { source: SourceId(part()?) },
        EPOCHS => RowKey::Epochs,
        EXTENT => RowKey::Extent { root: KeyId(part()?) },
        PENDING_COUNT => RowKey::PendingCount,
        CLAIM => {
            let (vertex, rank) = (KeyId(reader.array()?), Rank(reader.u8()?));
            RowKey::Claim { vertex, rank, neighbour: KeyId(reader.array()?) }
        }
        MAIL => {
            let (vertex, rank) = (KeyId(reader.array()?), Rank(reader.u8()?));
            RowKey::Mail { vertex, rank, neighbour: KeyId(reader.array()?) }
        }
        SAFEGUARD_COUNT => RowKey::SafeguardCount,
        SAFEGUARDS => RowKey::Safeguards { vertex: KeyId(part()?) },
        SPELLING => RowKey::Spelling { id: IdentifierId(part()?) },
        _ => return Err("unknown table of the identity graph"),
    };
    reader.end()?;
    Ok(key)
}

fn of_trust(trust: Trust) -> u8 {
    match trust {
        Trust::Public => PUBLIC,
        Trust::Verified => VERIFIED,
        Trust::Server => SERVER,
    }
}

fn join(table: u8, parts: &[&[u8]]) -> Vec<u8> {
    let mut bytes = vec![table];
    parts.iter().for_each(|part| bytes.extend_from_slice(part));
    bytes
}
