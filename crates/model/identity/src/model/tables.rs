//! The rows of the identity graph, one type per table.
//!
//! - Counts are exact. A row appears when its count leaves zero and disappears when it returns, so
//!   that retracted evidence leaves no trace.
//! - The days of a link are stored once, under the vertex of the weaker namespace (of two equal
//!   ones, the smaller vertex). Everything that decides who owns an asset is therefore stored
//!   together. The other direction is an empty [`RowValue::Mark`].
//! - Derived values (classes, placements, members, candidates) are a function of the other rows
//!   whenever no task is pending.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use serde::{Deserialize, Serialize};

use crate::model::{
    Class, Day, Description, EpochsRow, Evidence, EvidenceIdentifier, FactId, FactRow,
    GuessedLogin, IdentifierId, KeyId, Member, Placement, Rank, Reason, RowKey, RulesRow,
    SafeguardsRow, Scope, SortedMap, Source, Standing, StrandPart, Trust, ValueId,
};

/// A vertex of the graph.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct VertexRow {
    /// The rank of its namespace.
    pub rank: Rank,
    /// Its smallest identifier.
    pub canonical: IdentifierId,
    /// The number of references to its identifiers, from evidence and facts. At zero the vertex is
    /// removed.
    pub references: u32,
    /// Of a browser: the numbers of evidence rows whose anchor it is, from servers and from others.
    pub anchors: [u32; 2],
    /// The number of evidence rows from verified messages that contain it.
    pub verified: u32,
    /// The number of evidence rows from servers that contain it.
    pub stated: u32,
    /// The number of distinct neighbours per namespace. It is exact, even beyond the cap.
    pub neighbours: SortedMap<Rank, u32>,
    /// The number of these neighbours that it was seen with on several days.
    pub recurring: SortedMap<Rank, u32>,
    /// The number of distinct neighbours per namespace that it is only claimed to belong to.
    pub claims: SortedMap<Rank, u32>,
    /// The number of distinct devices per namespace in which mails to it were opened, or of the
    /// receivers of such mails.
    pub mails: SortedMap<Rank, u32>,
    /// Of a person: the numbers of its browsers with messages of their own, for its links, its
    /// mails and its claims. Each pair counts those with a message from a server, and the others.
    pub used_browsers: [[u32; 2]; 3],
    /// The number of distinct names and birth dates.
    pub traits: u32,
    /// The number of refused links.
    pub candidates: u32,
    /// Whether the rules block its matching key.
    pub blocked_by_rule: bool,
    /// Of a login: the aliases that only guess that it is one.
    pub guessed: GuessedLogin,
    /// The number of facts in force that block it.
    pub blocks: u32,
    /// The number of facts in force that split it off.
    pub splits: u32,
    /// The facts in force that link it or keep it apart.
    pub facts: BTreeSet<FactId>,
    /// Of an asset: the people who were seen with it, as counted in the co-occurrence rows.
    pub co_occurring: BTreeSet<KeyId>,
    /// Of a login: the number of kiosks that it was seen with.
    pub kiosks: u32,
    /// Of a mailbox: the number of its owner's logins that were used on one day and with no other
    /// mailbox, as by a guest of a shop.
    pub guests: u32,
    /// Of a mailbox: the logins that it does not link to, if they are few.
    pub sharers: BTreeSet<KeyId>,
    /// Of a login: the mailboxes that it gave on one day only, and replaced on that day.
    pub replaced: BTreeSet<KeyId>,
    /// Of a login: the assets with which it was used for another person, each with these days.
    pub lent_days: BTreeMap<KeyId, BTreeSet<Day>>,
    /// The person of its profile, by the most trusted evidence. A phone or card has its main user
    /// here if its owner has no name.
    pub person: Description,
    /// Of a mailbox or an asset: the names and birth dates of others than its owner.
    pub foreign: BTreeSet<ValueId>,
    /// The number of its strands that are attributed separately.
    pub attributed_strands: u32,
    /// The class: how its evidence lets it link.
    pub class: Class,
    /// The owner.
    pub placement: Placement,
    /// The vertices that hold its member rows, each with the interactions that belong to them.
    pub holders: SortedMap<KeyId, Scope>,
}

impl VertexRow {
    /// The row of a new vertex, alone in its profile.
    pub(crate) fn new(
        identifier: &EvidenceIdentifier,
        vertex: KeyId,
        blocked_by_rule: bool,
    ) -> Self {
        Self {
            rank: identifier.rank,
            canonical: identifier.id,
            references: 0,
            anchors: [0; 2],
            verified: 0,
            stated: 0,
            neighbours: SortedMap::new(),
            recurring: SortedMap::new(),
            claims: SortedMap::new(),
            mails: SortedMap::new(),
            used_browsers: [[0; 2]; 3],
            traits: 0,
            candidates: 0,
            blocked_by_rule,
            guessed: GuessedLogin::default(),
            blocks: 0,
            splits: 0,
            facts: BTreeSet::new(),
            co_occurring: BTreeSet::new(),
            kiosks: 0,
            guests: 0,
            sharers: BTreeSet::new(),
            replaced: BTreeSet::new(),
            lent_days: BTreeMap::new(),
            person: Description::default(),
            foreign: BTreeSet::new(),
            attributed_strands: 0,
            class: Class::Plain,
            placement: Placement::Profile { root: vertex },
            holders: SortedMap::new(),
        }
    }

    /// The highest trust class of the evidence that contains the vertex. Less trusted evidence only
    /// claims something about it.
    #[must_use]
    pub fn trust(&self) -> Trust {
        match (self.stated, self.verified) {
            (0, 0) => Trust::Public,
            (0, _) => Trust::Verified,
            _ => Trust::Server,
        }
    }

    /// Whether the vertex links no one: a rule or a fact blocks it, or it is only a session's id.
    #[must_use]
    pub fn is_blocked(&self) -> bool {
        self.blocked_by_rule || self.blocks > 0 || self.guessed.is_session
    }

    /// Whether this is a login that gave the other vertex for another person, or by mistake.
    #[must_use]
    pub(crate) fn is_foreign_to_login(&self, other: KeyId) -> bool {
        self.replaced.contains(&other)
            || match &self.class {
                Class::Staff { own } => !own.contains(&other),
                Class::Proxy { foreign, .. } => foreign.contains(&other),
                _ => false,
            }
    }

    /// Whether it is one person's on all days, and no other name was given with it.
    #[must_use]
    pub fn has_one_user(&self) -> bool {
        self.foreign.is_empty()
            && matches!(self.placement, Placement::Profile { .. } | Placement::Owned { .. })
    }

    /// Whether it is an asset that others than its owner have used. It then has a profile of
    /// its own, with those of their messages that nothing else gives to a customer.
    #[must_use]
    pub fn is_lent(&self) -> bool {
        !self.foreign.is_empty() && matches!(self.placement, Placement::Owned { .. })
    }

    /// Whether no evidence links the vertex: it is blocked, or an operator split it off.
    #[must_use]
    pub fn is_isolated(&self) -> bool {
        self.is_blocked() || self.splits > 0
    }
}

/// A link between two vertices.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct LinkRow {
    /// The number of evidence rows that contain both.
    pub references: u32,
    /// The number of these rows that are an alias from a server key.
    pub aliases: u32,
    /// The number of these rows in which one end is a login that proved itself.
    pub vouched: u32,
    /// The number of these rows per day.
    pub days: SortedMap<Day, u32>,
}

impl LinkRow {
    /// Whether the two were seen together on several days.
    #[must_use]
    pub fn recurs(&self) -> bool {
        self.days.len() > 1
    }
}

impl RowValue {
    /// The evidence, if it is that.
    #[must_use]
    pub fn into_evidence(self) -> Option<Arc<Evidence>> {
        if let Self::Evidence(evidence) = self { Some(evidence) } else { None }
    }

    /// Whether the entry belongs to a link of several days.
    pub(crate) fn recurs(&self) -> bool {
        match self {
            Self::Link(link) => link.recurs(),
            Self::Recurring => true,
            _ => false,
        }
    }
}

/// A first name or birth date of a vertex.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct TraitRow {
    /// The value.
    pub value: String,
    /// The number of evidence rows per day that have the value.
    pub days: SortedMap<Day, u32>,
}

/// The days of a login.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct LoginRow {
    /// The number of evidence rows per day that describe the login.
    pub days: SortedMap<Day, u32>,
    /// The mark that none of its mailboxes has another login, so that none depends on these days.
    /// A login with many mailboxes has no mark.
    pub shares_no_mailbox: bool,
}

/// The part of the days of a login that other rows depend on.
#[derive(Clone, Copy, Default, PartialEq, Eq)]
pub(crate) struct LoginUse {
    pub(crate) last_day: Option<Day>,
    pub(crate) is_single_day: bool,
}

impl LoginRow {
    /// The use of a login with these days.
    pub(crate) fn login_use(&self) -> LoginUse {
        let last_day = self.days.keys().next_back().copied();
        LoginUse { last_day, is_single_day: self.days.len() == 1 }
    }
}

/// An identifier.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct IdentifierRow {
    /// The canonical value.
    pub canonical: String,
    /// The value of the matching key, if it differs from the canonical value.
    pub key: Option<String>,
    /// The number of evidence rows and facts in force that name it.
    pub references: u32,
    /// The number of evidence rows whose anchor it is.
    pub anchors: u32,
}

impl IdentifierRow {
    /// The value of the matching key.
    #[must_use]
    pub fn key_value(&self) -> &str {
        self.key.as_ref().unwrap_or(&self.canonical)
    }
}

/// A profile, as far as it can be described without its members.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct ProfileRow {
    /// The profile id: the smallest identifier of the strongest namespace.
    pub canonical: IdentifierId,
    /// The vertices that form it: vertices of people, or unowned assets of one layer.
    pub vertices: BTreeSet<KeyId>,
    /// Whether the profile is stable: no link within it was refused, its traits agree, and no fact
    /// touches it. Further days on known links cannot change a stable profile, unless it is
    /// contested.
    pub stable: bool,
    /// The number of refused links of its vertices.
    pub contested: u32,
}

/// An identifier, or a strand under one, in the possession of a holder.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct MemberRow {
    /// The rank of its namespace.
    pub rank: Rank,
    /// The canonical value.
    pub canonical: String,
    /// The value of the matching key, if it differs from the canonical value.
    pub key: Option<String>,
    /// Whether interactions can be stored under it.
    pub is_anchor: bool,
    /// The interactions under it that belong to the holder. For the holder's own identifiers the
    /// vertex row has the scope instead.
    pub scope: Scope,
}

/// The assets that two vertices of people were both seen with.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct CoOccurrenceRow {
    /// The number of assets per layer.
    pub assets: BTreeMap<u8, u32>,
}

/// The holders of a strand that is attributed separately.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct AttributionRow {
    /// The identifier under which the interactions are stored.
    pub anchor: IdentifierId,
    /// The vertex of the anchor.
    pub anchor_vertex: KeyId,
    /// The vertices of the strand.
    pub vertices: BTreeSet<KeyId>,
    /// The holders, each with the days on which the strand is theirs.
    pub holders: SortedMap<KeyId, Scope>,
}

/// A revoked source.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct RevokedRow {
    /// The source.
    pub source: Source,
    /// The facts in force that revoke it.
    pub facts: BTreeSet<FactId>,
}

/// A refused link.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct CandidateRow {
    /// The predicate that refused it.
    pub reason: Reason,
}

/// The value of a row. The table of the key determines the variant. Rows are shared, not copied:
/// most are read far more often than they are changed.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub enum RowValue {
    /// Evidence, counted or of a revoked source.
    Evidence(Arc<Evidence>),
    /// The vertex of an identifier.
    Spelling(KeyId),
    /// An index entry without further content.
    Mark,
    /// The entry that points back to a link of several days.
    Recurring,
    /// An index entry of evidence that had no authority over the vertex when it was counted.
    Claimed,
    /// A vertex.
    Vertex(Arc<VertexRow>),
    /// A link.
    Link(Arc<LinkRow>),
    /// A first name or birth date.
    Trait(Arc<TraitRow>),
    /// An identifier.
    Identifier(Arc<IdentifierRow>),
    /// A profile.
    Profile(Arc<ProfileRow>),
    /// A member.
    Member(Arc<MemberRow>),
    /// A refused link.
    Candidate(Arc<CandidateRow>),
    /// A fact.
    Fact(Arc<FactRow>),
    /// The rules of an epoch.
    Rules(Arc<RulesRow>),
    /// The assets that two vertices of people share.
    CoOccurrence(Arc<CoOccurrenceRow>),
    /// The holders of a strand.
    Attribution(Arc<AttributionRow>),
    /// A revoked source.
    Revoked(Arc<RevokedRow>),
    /// A pending task.
    Pending(Arc<PendingRow>),
    /// The epochs of the rules.
    Epochs(Arc<EpochsRow>),
    /// The members of a profile.
    Extent(Arc<ExtentRow>),
    /// The number of pending tasks, at least one.
    PendingCount(u64),
    /// The days of a login.
    Login(Arc<LoginRow>),
    /// The number of safeguards, at least one.
    SafeguardCount(u64),
    /// The safeguards of a vertex.
    Safeguards(Arc<SafeguardsRow>),
}

/// Converts each kind of row into a value.
macro_rules! value {
    ($($kind:ident($row:ty)),* $(,)?) => {$(
        impl From<$row> for RowValue {
            fn from(row: $row) -> Self {
                Self::$kind(Arc::new(row))
            }
        }

        impl From<Arc<$row>> for RowValue {
            fn from(row: Arc<$row>) -> Self {
                Self::$kind(row)
            }
        }
    )*};
}

value! {
    Evidence(Evidence),
    Vertex(VertexRow),
    Link(LinkRow),
    Trait(TraitRow),
    Identifier(IdentifierRow),
    Profile(ProfileRow),
    Member(MemberRow),
    Candidate(CandidateRow),
    Fact(FactRow),
    Rules(RulesRow),
    CoOccurrence(CoOccurrenceRow),
    Attribution(AttributionRow),
    Revoked(RevokedRow),
    Pending(PendingRow),
    Epochs(EpochsRow),
    Extent(ExtentRow),
    Login(LoginRow),
    Safeguards(SafeguardsRow),
}

/// The members of a profile in one row, so that a lookup reads no range.
///
/// It is a copy of the profile row, of its member rows and of parts of its vertex rows. It is
/// absent if the profile has more than [`crate::EXTENT_ROWS_MAX`] member rows.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct ExtentRow {
    /// The profile id.
    pub canonical: IdentifierId,
    /// The vertices, the strongest first.
    pub members: Vec<Member>,
    /// The strands of the profile that are stored under unowned identifiers.
    pub strands: Vec<StrandPart>,
    /// The standing of each member, in their order. One whose row is gone has none.
    pub standings: Vec<Option<Standing>>,
}

/// The progress of a pending task.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct PendingRow {
    /// The key after which a scan continues.
    pub after: Option<RowKey>,
    /// The number of times that a region was too large. Each time doubles its limit.
    pub attempts: u8,
    /// Of a task on a strand: the vertex of its anchor.
    pub anchor: Option<KeyId>,
}
