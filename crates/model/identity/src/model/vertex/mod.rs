//! The record of a vertex: all rows whose keys begin with its id.
//!
//! - A command reads the record once, changes it in place, and writes it once.
//! - A table that outgrows its limit *spills*: its rows are *loose* from then on, with a record
//!   each. So the record of a kiosk stays small.
//! - The record exists as long as one of these rows does, loose or not. Some of them outlive the
//!   [`VertexRow`] while tasks are pending.

mod limits;

use std::sync::Arc;

use serde::{Deserialize, Serialize};

use crate::model::{
    CoOccurrenceRow, Evidence, ExtentRow, IdentifierId, IdentifierRow, KeyId, LinkRow, LoginRow,
    MemberRow, ProfileRow, Rank, RowKey, RowPrefix, RowValue, SortedMap, SourceId, StrandId,
    TraitKind, TraitRow, Trust, ValueId, VertexRow,
};

/// A row with its key.
pub(crate) type Row = (RowKey, RowValue);

/// A vertex with its identifiers, links, names and members, with the evidence of the strands that
/// it anchors, and with the profile whose root it is.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Vertex {
    pub(crate) row: Option<Arc<VertexRow>>,
    pub(crate) profile: Option<Arc<ProfileRow>>,
    extent: Option<Arc<ExtentRow>>,
    members: SortedMap<(KeyId, IdentifierId, StrandId), Arc<MemberRow>>,
    identifiers: SortedMap<IdentifierId, Arc<IdentifierRow>>,
    evidence: SortedMap<(StrandId, SourceId), Arc<Evidence>>,
    /// All evidence that contains it, each with the vertex of its anchor.
    index: SortedMap<(Trust, StrandId, SourceId, KeyId), Counted>,
    links: Bonds,
    mails: Bonds,
    claims: Bonds,
    traits: SortedMap<(TraitKind, ValueId), Arc<TraitRow>>,
    /// The last row of the traits.
    login: Option<Arc<LoginRow>>,
    co_occurrences: SortedMap<KeyId, Arc<CoOccurrenceRow>>,
    spilled: Tables,
}

/// The first fields of a [`Vertex`]. They are all that most lookups need, so a store can decode
/// them alone.
#[derive(Deserialize)]
pub struct Outline(Option<Arc<VertexRow>>, Option<Arc<ProfileRow>>, Option<Arc<ExtentRow>>);

impl From<Outline> for Vertex {
    fn from(Outline(row, profile, extent): Outline) -> Self {
        Self { row, profile, extent, ..Self::default() }
    }
}

/// A table whose rows belong to a vertex.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Table {
    Members,
    Identifiers,
    Evidence,
    Index,
    Links,
    Mails,
    Claims,
    Traits,
    CoOccurrences,
    /// It spills with its first row, so that the review finds all candidates in one range.
    Candidates,
    Row,
    Profile,
    Extent,
}

/// A set of tables.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) struct Tables(u16);

/// The way in which evidence is counted for a vertex.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
enum Counted {
    WithAuthority,
    AsClaim,
}

type Bonds = SortedMap<(Rank, KeyId), Bond>;

/// One end of a link, a mail or a claim. Only one of the two ends has the days.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
enum Bond {
    Days(Arc<LinkRow>),
    Back,
    RecurringBack,
}

impl Table {
    const ALL: [Self; 13] = [
        Self::Members,
        Self::Identifiers,
        Self::Evidence,
        Self::Index,
        Self::Links,
        Self::Mails,
        Self::Claims,
        Self::Traits,
        Self::CoOccurrences,
        Self::Candidates,
        Self::Row,
        Self::Profile,
        Self::Extent,
    ];

    /// Whether the [`Outline`] of a vertex has it.
    pub(crate) fn is_in_outline(self) -> bool {
        matches!(self, Self::Row | Self::Profile | Self::Extent)
    }

    /// The range of the rows of a vertex, if the table can spill.
    pub(crate) fn range(self, vertex: KeyId) -> Option<RowPrefix> {
        match self {
            Self::Members => Some(RowPrefix::Members(vertex)),
            Self::Identifiers => Some(RowPrefix::Identifiers(vertex)),
            Self::Evidence => Some(RowPrefix::EvidenceUnder(vertex)),
            Self::Index => Some(RowPrefix::VertexEvidence(vertex)),
            Self::Links => Some(RowPrefix::Links(vertex)),
            Self::Mails => Some(RowPrefix::Mails(vertex)),
            Self::Claims => Some(RowPrefix::Claims(vertex)),
            Self::Traits => Some(RowPrefix::Traits(vertex)),
            Self::CoOccurrences => Some(RowPrefix::CoOccurrences(vertex)),
            Self::Candidates => Some(RowPrefix::Candidates(vertex)),
            Self::Row | Self::Profile | Self::Extent => None,
        }
    }
}

impl Tables {
    pub(crate) fn contains(self, table: Table) -> bool {
        self.0 & 1 << table as u16 != 0
    }

    pub(crate) fn insert(&mut self, table: Table) {
        self.0 |= 1 << table as u16;
    }
}

impl RowKey {
    /// The vertex to which the row belongs, and its table there.
    pub(crate) fn owner(&self) -> Option<(KeyId, Table)> {
        match *self {
            Self::Vertex { vertex } => Some((vertex, Table::Row)),
            Self::Profile { root } => Some((root, Table::Profile)),
            Self::Extent { root } => Some((root, Table::Extent)),
            Self::Member { holder, .. } => Some((holder, Table::Members)),
            Self::Identifier { vertex, .. } => Some((vertex, Table::Identifiers)),
            Self::Evidence { anchor, .. } => Some((anchor, Table::Evidence)),
            Self::VertexEvidence { vertex, .. } => Some((vertex, Table::Index)),
            Self::Link { vertex, .. } => Some((vertex, Table::Links)),
            Self::Mail { vertex, .. } => Some((vertex, Table::Mails)),
            Self::Claim { vertex, .. } => Some((vertex, Table::Claims)),
            Self::Trait { vertex, .. } => Some((vertex, Table::Traits)),
            Self::CoOccurrence { vertex, .. } => Some((vertex, Table::CoOccurrences)),
            Self::Candidate { vertex, .. } => Some((vertex, Table::Candidates)),
            Self::Withheld { .. }
            | Self::Spelling { .. }
            | Self::Fact { .. }
            | Self::Pending { .. }
            | Self::Rules { .. }
            | Self::Attribution { .. }
            | Self::Revoked { .. }
            | Self::Epochs
            | Self::PendingCount
            | Self::SafeguardCount
            | Self::Safeguards { .. } => None,
        }
    }
}

impl Vertex {
    /// The counts, the class and the owner.
    #[must_use]
    pub fn row(&self) -> Option<&VertexRow> {
        self.row.as_deref()
    }

    /// The profile whose root it is.
    #[must_use]
    pub fn profile(&self) -> Option<&ProfileRow> {
        self.profile.as_deref()
    }

    /// The rows in the record of the vertex with this id.
    pub fn rows(&self, vertex: KeyId) -> impl Iterator<Item = (RowKey, RowValue)> {
        Table::ALL.into_iter().flat_map(move |table| self.rows_of(vertex, table, &|_| true))
    }

    /// The ranges of its loose rows.
    pub fn loose_ranges(&self, vertex: KeyId) -> impl Iterator<Item = RowPrefix> + use<> {
        let spilled = self.spilled;
        let tables = Table::ALL.into_iter().filter(move |table| spilled.contains(*table));
        tables.filter_map(move |table| table.range(vertex))
    }

    pub(crate) fn has_spilled(&self, table: Table) -> bool {
        self.spilled.contains(table)
    }

    /// Whether the record itself has a row.
    pub(crate) fn has_rows(&self) -> bool {
        self.row.is_some() || *self != Self { spilled: self.spilled, ..Self::default() }
    }

    /// A row of this vertex, unless it is loose.
    pub(crate) fn get(&self, key: &RowKey) -> Option<RowValue> {
        fn value(row: Option<&(impl Clone + Into<RowValue>)>) -> Option<RowValue> {
            row.cloned().map(Into::into)
        }
        match *key {
            RowKey::Vertex { .. } => value(self.row.as_ref()),
            RowKey::Profile { .. } => value(self.profile.as_ref()),
            RowKey::Extent { .. } => value(self.extent.as_ref()),
            RowKey::Member { vertex, id, strand, .. } => {
                value(self.members.get(&(vertex, id, strand)))
            }
            RowKey::Identifier { id, .. } => value(self.identifiers.get(&id)),
            RowKey::Evidence { strand, source, .. } => value(self.evidence.get(&(strand, source))),
            RowKey::VertexEvidence { trust, strand, source, anchor, .. } => {
                value(self.index.get(&(trust, strand, source, anchor)))
            }
            RowKey::Link { rank, neighbour, .. } => value(self.links.get(&(rank, neighbour))),
            RowKey::Mail { rank, neighbour, .. } => value(self.mails.get(&(rank, neighbour))),
            RowKey::Claim { rank, neighbour, .. } => value(self.claims.get(&(rank, neighbour))),
            RowKey::Trait { kind: TraitKind::Seen, .. } => value(self.login.as_ref()),
            RowKey::Trait { kind, value: id, .. } => value(self.traits.get(&(kind, id))),
            RowKey::CoOccurrence { other, .. } => value(self.co_occurrences.get(&other)),
            _ => None,
        }
    }

    /// The first rows of a range after the key `after`, unless they are loose.
    pub(crate) fn scan(
        &self,
        (vertex, table): (KeyId, Table),
        prefix: &RowPrefix,
        after: Option<&RowKey>,
        limit: usize,
    ) -> Vec<Row> {
        let is_wanted = |key: &RowKey| prefix.contains(key) && Some(key) > after;
        let mut rows = self.rows_of(vertex, table, &is_wanted);
        rows.truncate(limit);
        rows
    }

    /// Writes a row of a table that has not spilled. If the table then exceeds its limit, it
    /// spills, and the result has the rows that are loose now.
    pub(crate) fn put(&mut self, key: RowKey, value: RowValue) -> Vec<Row> {
        let (owner, table) = key.owner().expect("the row belongs to a vertex");
        debug_assert!(!self.has_spilled(table), "a reader would not look for {key:?} here");
        match (key, value) {
            (RowKey::Profile { .. }, RowValue::Profile(row)) => self.profile = Some(row),
            (RowKey::Extent { .. }, RowValue::Extent(row)) => self.extent = Some(row),
            (RowKey::Member { vertex, id, strand, .. }, RowValue::Member(row)) => {
                self.members.insert((vertex, id, strand), row);
            }
            (RowKey::Identifier { id, .. }, RowValue::Identifier(row)) => {
                self.identifiers.insert(id, row);
            }
            (RowKey::Evidence { strand, source, .. }, RowValue::Evidence(row)) => {
                self.evidence.insert((strand, source), row);
            }
            (RowKey::VertexEvidence { trust, strand, source, anchor, .. }, value) => {
                self.index.insert((trust, strand, source, anchor), Counted::of(&value));
            }
            (RowKey::Link { rank, neighbour, .. }, value) => {
                self.links.insert((rank, neighbour), Bond::of(value));
            }
            (RowKey::Mail { rank, neighbour, .. }, value) => {
                self.mails.insert((rank, neighbour), Bond::of(value));
            }
            (RowKey::Claim { rank, neighbour, .. }, value) => {
                self.claims.insert((rank, neighbour), Bond::of(value));
            }
            (RowKey::Trait { .. }, RowValue::Login(row)) => self.login = Some(row),
            (RowKey::Trait { kind, value, .. }, RowValue::Trait(row)) => {
                self.traits.insert((kind, value), row);
            }
            (RowKey::CoOccurrence { other, .. }, RowValue::CoOccurrence(row)) => {
                self.co_occurrences.insert(other, row);
            }
            (RowKey::Candidate { .. }, value) => {
                self.spilled.insert(table);
                return vec![(key, value)];
            }
            (key, value) => unreachable!("{value:?} is no value of {key:?}"),
        }
        if self.is_too_large(table) { self.spill(owner, table) } else { Vec::new() }
    }

    /// Deletes a row of a table that has not spilled.
    pub(crate) fn delete(&mut self, key: &RowKey) {
        match *key {
            RowKey::Profile { .. } => self.profile = None,
            RowKey::Extent { .. } => self.extent = None,
            RowKey::Member { vertex, id, strand, .. } => self.members.remove(&(vertex, id, strand)),
            RowKey::Identifier { id, .. } => self.identifiers.remove(&id),
            RowKey::Evidence { strand, source, .. } => self.evidence.remove(&(strand, source)),
            RowKey::VertexEvidence { trust, strand, source, anchor, .. } => {
                self.index.remove(&(trust, strand, source, anchor));
            }
            RowKey::Link { rank, neighbour, .. } => self.links.remove(&(rank, neighbour)),
            RowKey::Mail { rank, neighbour, .. } => self.mails.remove(&(rank, neighbour)),
            RowKey::Claim { rank, neighbour, .. } => self.claims.remove(&(rank, neighbour)),
            RowKey::Trait { kind: TraitKind::Seen, .. } => self.login = None,
            RowKey::Trait { kind, value, .. } => self.traits.remove(&(kind, value)),
            RowKey::CoOccurrence { other, .. } => self.co_occurrences.remove(&other),
            _ => unreachable!("no record has {key:?} as a row to delete"),
        }
    }

    fn spill(&mut self, vertex: KeyId, table: Table) -> Vec<Row> {
        let rows = self.rows_of(vertex, table, &|_| true);
        rows.iter().for_each(|(key, _)| self.delete(key));
        self.spilled.insert(table);
        rows
    }

    /// The wanted rows of a table, in order of key.
    fn rows_of(&self, vertex: KeyId, table: Table, is_wanted: IsWanted<'_>) -> Vec<Row> {
        let of_bonds = |bonds: &Bonds, key: &dyn Fn(Rank, KeyId) -> RowKey| {
            pick(bonds.iter().map(|(&(rank, other), bond)| (key(rank, other), bond)), is_wanted)
        };
        match table {
            Table::Row => {
                pick(self.row.iter().map(|row| (RowKey::Vertex { vertex }, row)), is_wanted)
            }
            Table::Profile => {
                let key = RowKey::Profile { root: vertex };
                pick(self.profile.iter().map(|row| (key, row)), is_wanted)
            }
            Table::Extent => {
                let key = RowKey::Extent { root: vertex };
                pick(self.extent.iter().map(|row| (key, row)), is_wanted)
            }
            Table::Members => {
                let rows = self.members.iter().map(|(&(member, id, strand), row)| {
                    (RowKey::Member { holder: vertex, vertex: member, id, strand }, row)
                });
                pick(rows, is_wanted)
            }
            Table::Identifiers => {
                let rows = self.identifiers.iter();
                pick(rows.map(|(&id, row)| (RowKey::Identifier { vertex, id }, row)), is_wanted)
            }
            Table::Evidence => {
                let rows = self.evidence.iter().map(|(&(strand, source), row)| {
                    (RowKey::Evidence { anchor: vertex, strand, source }, row)
                });
                pick(rows, is_wanted)
            }
            Table::Index => {
                let rows = self.index.iter().map(|(&(trust, strand, source, anchor), counted)| {
                    (RowKey::VertexEvidence { vertex, trust, strand, source, anchor }, counted)
                });
                pick(rows, is_wanted)
            }
            Table::Links => {
                of_bonds(&self.links, &|rank, neighbour| RowKey::Link { vertex, rank, neighbour })
            }
            Table::Mails => {
                of_bonds(&self.mails, &|rank, neighbour| RowKey::Mail { vertex, rank, neighbour })
            }
            Table::Claims => {
                of_bonds(&self.claims, &|rank, neighbour| RowKey::Claim { vertex, rank, neighbour })
            }
            Table::Traits => {
                let traits = self.traits.iter();
                let traits = traits
                    .map(|(&(kind, value), row)| (RowKey::Trait { vertex, kind, value }, row));
                let mut rows = pick(traits, is_wanted);
                rows.extend(pick(
                    self.login.iter().map(|row| (RowKey::login(vertex), row)),
                    is_wanted,
                ));
                rows
            }
            Table::CoOccurrences => {
                let rows = self.co_occurrences.iter();
                pick(
                    rows.map(|(&other, row)| (RowKey::CoOccurrence { vertex, other }, row)),
                    is_wanted,
                )
            }
            Table::Candidates => Vec::new(),
        }
    }
}

type IsWanted<'f> = &'f dyn Fn(&RowKey) -> bool;

fn pick<'a, V: Clone + Into<RowValue> + 'a>(
    rows: impl Iterator<Item = (RowKey, &'a V)>,
    is_wanted: IsWanted<'_>,
) -> Vec<Row> {
    rows.filter(|(key, _)| is_wanted(key)).map(|(key, row)| (key, row.clone().into())).collect()
}

impl Counted {
    fn of(value: &RowValue) -> Self {
        match value {
            RowValue::Mark => Self::WithAuthority,
            RowValue::Claimed => Self::AsClaim,
            other => unreachable!("{other:?} is no entry in the index of evidence"),
        }
    }
}

impl From<Counted> for RowValue {
    fn from(counted: Counted) -> Self {
        match counted {
            Counted::WithAuthority => Self::Mark,
            Counted::AsClaim => Self::Claimed,
        }
    }
}

impl Bond {
    fn of(value: RowValue) -> Self {
        match value {
            RowValue::Link(link) => Self::Days(link),
            RowValue::Mark => Self::Back,
            RowValue::Recurring => Self::RecurringBack,
            other => unreachable!("{other:?} is no end of a link"),
        }
    }
}

impl From<Bond> for RowValue {
    fn from(bond: Bond) -> Self {
        match bond {
            Bond::Days(link) => Self::Link(link),
            Bond::Back => Self::Mark,
            Bond::RecurringBack => Self::Recurring,
        }
    }
}
