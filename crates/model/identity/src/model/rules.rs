//! The rules of a workspace: every cap, tier, limit and list that the partition depends on.
//!
//! - Rules are data. They are replicated with the workspace, and the same rules applied to the same
//!   evidence give the same partition.
//! - There is at least one namespace.

use std::collections::{BTreeMap, BTreeSet};

use serde::{Deserialize, Serialize};

use crate::model::{
    Class, KeyPattern, LinkRow, MatchingFunction, Rank, SortedMap, Standing, Trust, VertexRow,
    vendor_ids,
};
use crate::names::{Agreement, NameRules, Slip};

/// The rules of one namespace.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct NamespaceRule {
    /// The name of the namespace.
    pub name: String,
    /// Whether a person has at most one value.
    pub exclusive: bool,
    /// The layer. In layer 0 a value names a person. In the others it names an asset: 1 phones and
    /// cards, 2 devices, 3 browsers. Layers are computed in this order.
    pub layer: u8,
    /// The treatment of an asset with several owners, none of whom is dominant.
    pub sharing: Sharing,
    /// Whether names and birth dates in the same message describe the owner of the value.
    pub describes: bool,
    /// The limit of values in one profile. It applies to people's namespaces only, since assets
    /// join no one.
    pub per_profile_max: u32,
    /// The cap of distinct neighbours, by rank of the neighbour. Beyond it those links stop.
    pub neighbours_max: Vec<u32>,
    /// The tier of a link, by rank of the neighbour. Smaller tiers are stronger.
    pub tiers: Vec<u8>,
    /// Matching keys that mean nothing.
    pub blocked: BTreeSet<String>,
    /// Patterns of matching keys that mean nothing.
    pub blocked_patterns: Vec<KeyPattern>,
    /// Patterns of the matching keys of organisations. Two names with one are two people.
    pub shared_patterns: Vec<KeyPattern>,
}

/// The limit of neighbours in a namespace beyond which a vertex is a hub in any case. It bounds the
/// search for those that recur.
const NEIGHBOURS_SEARCHED_MAX: u32 = 1_000;

/// The layer of browsers.
const BROWSER_LAYER: u8 = 3;

/// The multiple of its cap of browsers beyond which a value keeps none. No person has so many: a
/// sender gives the value to every visitor.
const BROWSER_HUB_FACTOR: u32 = 10;

/// The links of a vertex to neighbours of one namespace that count.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Reach {
    /// All of them: they are within the cap.
    All,
    /// Those that were seen on several days. The others exceed the cap and are refused.
    Recurring,
    /// None: no neighbour stands out, so the vertex belongs to everybody.
    None,
}

/// The treatment of an asset with several owners, none of whom is dominant.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum Sharing {
    /// The asset is unowned. A strand under it goes to the owner with the same first name.
    ByName,
    /// The asset belongs to an owner on the days on which no other owner was seen with it.
    ByDay,
}

/// The rules, compiled for the namespaces of a workspace.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct Rules {
    /// The rules per namespace, the strongest first.
    pub namespaces: Vec<NamespaceRule>,
    /// The function that gives the matching keys of identifiers.
    #[serde(skip)]
    pub matching: MatchingFunction,
    /// The rules of people's names.
    pub names: NameRules,
    /// The ratio of days between the first and the second login of a mailbox that makes the first
    /// one dominant.
    pub mailbox_dominance: u32,
    /// The ratio of days between the first owner of an asset and all others together that makes the
    /// first one dominant.
    pub owner_dominance: u32,
    /// The number of days on which each owner must have been seen with an asset, one after the
    /// other, for it to count as handed on.
    pub handed_on_days_min: u32,
    /// The number of days on which a second name must have been given to count against the first.
    pub name_days_min: u32,
    /// The number of customers' identifiers, seen on shared devices only, that makes a login one of
    /// staff.
    pub staff_foreign_min: u32,
    /// The number of phones or cards that makes a mailbox without a login a placeholder, if each of
    /// them was seen with it on one day.
    pub placeholder_assets_min: u32,
    /// The limit of days on which a mistyped mailbox was seen.
    pub typo_days_max: u32,
    /// The limit of edits (a letter added, omitted, changed, or two swapped) in a mistyped mailbox.
    pub typo_edits_max: u32,
    /// The limit of people's vertices in one profile.
    pub profile_vertices_max: u32,
    /// The limit of people's vertices that a repair reads in one command. A larger region becomes a
    /// pending task, and each further step may read twice as many.
    pub region_vertices_max: u32,
    /// The limit of rows that a command reads for derived work. The rest is left to steps.
    pub work_max: u32,
}

impl Rules {
    /// The rules of a namespace. The rank after the last one is that of vendor ids.
    #[must_use]
    pub fn namespace(&self, rank: Rank) -> &NamespaceRule {
        self.namespaces.get(usize::from(rank.0)).unwrap_or_else(|| &vendor_ids::RULE)
    }

    /// The standing of a vertex with this row.
    #[must_use]
    pub fn standing(&self, row: &VertexRow) -> Standing {
        let (claims, mails) = (!row.claims.is_empty(), !row.mails.is_empty());
        let login = row.neighbours.keys().any(|rank| self.namespace(*rank).exclusive);
        Standing::new(row.trust(), [claims, mails, !row.facts.is_empty(), login])
    }

    /// The number of distinct neighbours of rank `to` beyond which a vertex of rank `from` is a
    /// hub.
    pub(crate) fn cap(&self, from: Rank, to: Rank) -> u32 {
        match self.kept_max(from, to) {
            Some(kept) => kept.saturating_mul(BROWSER_HUB_FACTOR),
            None => self.neighbours_max(from, to),
        }
    }

    /// The number of browsers that a person keeps of too many. Other pairs of ranks have none.
    pub(crate) fn kept_max(&self, from: Rank, to: Rank) -> Option<u32> {
        (self.names_people(from) && self.is_browser(to)).then(|| self.neighbours_max(from, to))
    }

    /// Whether values of the namespace are browsers.
    pub(crate) fn is_browser(&self, rank: Rank) -> bool {
        self.is_device(rank) && self.namespace(rank).layer >= BROWSER_LAYER
    }

    /// Whether a profile says so if this cap is exceeded: that of a person's devices or browsers.
    pub(crate) fn reports_cap(&self, from: Rank, to: Rank) -> bool {
        self.names_people(from) && self.is_device(to)
    }

    /// Whether the vertex exceeds such a cap.
    pub(crate) fn is_capped(&self, vertex: &VertexRow) -> bool {
        let mut counts = vertex.neighbours.iter().chain(&vertex.claims).chain(&vertex.mails);
        counts.any(|(to, count)| {
            *count > self.neighbours_max(vertex.rank, *to) && self.reports_cap(vertex.rank, *to)
        })
    }

    /// The cap in the rules file, which has none for vendor ids.
    pub(crate) fn neighbours_max(&self, from: Rank, to: Rank) -> u32 {
        let caps = &self.namespace(from).neighbours_max;
        caps.get(usize::from(to.0)).copied().unwrap_or_else(|| self.vendor_cap(to))
    }

    /// The tier of a link. Smaller tiers are stronger; zero is reserved for aliases and operator
    /// facts.
    pub(crate) fn tier(&self, a: Rank, b: Rank) -> u8 {
        let tiers = &self.namespace(a).tiers;
        tiers.get(usize::from(b.0)).copied().unwrap_or(vendor_ids::TIER)
    }

    /// Whether values of the namespace name people.
    pub(crate) fn names_people(&self, rank: Rank) -> bool {
        self.namespace(rank).layer == 0
    }

    /// Whether values of the namespace name people and are no logins.
    pub(crate) fn is_mailbox(&self, rank: Rank) -> bool {
        self.names_people(rank) && !self.namespace(rank).exclusive
    }

    /// Whether values of the namespace are contacts: mailboxes, social accounts, phones or cards.
    pub(crate) fn is_contact(&self, rank: Rank) -> bool {
        self.namespace(rank).describes && !self.namespace(rank).exclusive
    }

    /// The number of logins that the vertex has a link to.
    pub(crate) fn logins(&self, vertex: &VertexRow) -> u32 {
        let logins = vertex.neighbours.iter().filter(|(rank, _)| self.namespace(**rank).exclusive);
        logins.map(|(_, count)| count).sum()
    }

    /// Whether the vertex takes part in the partition of people: it names a person, or a fact links
    /// it.
    pub(crate) fn is_person(&self, vertex: &VertexRow) -> bool {
        self.names_people(vertex.rank)
            || !vertex.facts.is_empty() && vertex.class != Class::Excluding
    }

    /// Whether a value of the namespace is a device or browser. It belongs to the login that it
    /// names, even if only a public key says so.
    pub(crate) fn is_device(&self, rank: Rank) -> bool {
        !self.names_people(rank) && !self.namespace(rank).describes && !self.is_vendor_id(rank)
    }

    /// Whether trusted evidence says to whom the vertex belongs. Then a claim adds nothing to it.
    pub(crate) fn is_described(&self, vertex: &VertexRow) -> bool {
        let describes = |rank: &Rank| *rank != vertex.rank && self.namespace(*rank).describes;
        vertex.trust() > Trust::Public && vertex.neighbours.keys().any(describes)
    }

    /// Whether the claim that two vertices belong together can link them.
    ///
    /// - A device follows any claim. So does the vendor id of a chat, which no server vouches for.
    /// - A person, phone or card that no server mentions can join a person of whom no server says
    ///   more, or the login that proved itself.
    pub(crate) fn admits_claim(&self, a: &VertexRow, b: &VertexRow, claim: &LinkRow) -> bool {
        if self.claims_too_many(a, b.rank) || self.claims_too_many(b, a.rank) {
            return false;
        }
        let joins = |new: &VertexRow, other: &VertexRow| {
            new.trust() < Trust::Server
                && self.names_people(other.rank)
                && (claim.vouched > 0 || !self.is_described(other))
        };
        let follows = |one: &VertexRow, other: &VertexRow| {
            let is_of_chat = self.is_vendor_id(one.rank) && one.trust() == Trust::Public;
            self.is_device(one.rank) || is_of_chat && self.names_people(other.rank)
        };
        follows(a, b) || follows(b, a) || joins(a, b) || joins(b, a)
    }

    /// Whether the vertex has more claims to neighbours of the rank than can be true, so that none
    /// of them counts.
    pub(crate) fn claims_too_many(&self, vertex: &VertexRow, towards: Rank) -> bool {
        vertex.claims.get(&towards).is_some_and(|count| *count > self.cap(vertex.rank, towards))
    }

    /// The same for the receivers of mails, and the devices in which they were opened.
    pub(crate) fn mails_too_many(&self, vertex: &VertexRow, towards: Rank) -> bool {
        vertex.mails.get(&towards).is_some_and(|count| *count > self.cap(vertex.rank, towards))
    }

    /// Whether the vertex has no more neighbours of the rank than its cap, however they were seen.
    pub(crate) fn is_within_cap(&self, vertex: &VertexRow, towards: Rank) -> bool {
        let cap = self.cap(vertex.rank, towards);
        let counts = [&vertex.neighbours, &vertex.claims, &vertex.mails];
        counts.iter().all(|counts| counts.get(&towards).is_none_or(|count| *count <= cap))
    }

    /// Whether the vertex is no hub towards the rank, and remains none with further neighbours
    /// within the cap.
    pub(crate) fn is_calm(&self, vertex: &VertexRow, towards: Rank) -> bool {
        self.is_within_cap(vertex, towards) && self.exceeded_by_people(vertex).is_none()
    }

    /// The number of neighbours of the rank that counts towards caps. Of a device or browser
    /// without trusted evidence, claims can also exceed the cap.
    fn neighbours(&self, vertex: &VertexRow, towards: Rank) -> u32 {
        let count = |counts: &SortedMap<Rank, u32>| counts.get(&towards).copied().unwrap_or(0);
        let claims = self.is_device(vertex.rank) && vertex.trust() == Trust::Public;
        let links = count(&vertex.neighbours).max(if claims { count(&vertex.claims) } else { 0 });
        // A shop that numbers every guest anew gives one customer any number of logins.
        if self.namespace(towards).exclusive { links.saturating_sub(vertex.guests) } else { links }
    }

    /// Whether the vertex is an asset that was seen with more people than one household has.
    pub(crate) fn is_public(&self, vertex: &VertexRow) -> bool {
        !self.names_people(vertex.rank) && self.exceeded_by_people(vertex).is_some()
    }

    /// Whether the vertex is a public device or browser: a till, or a terminal for customers.
    pub(crate) fn is_kiosk(&self, vertex: &VertexRow) -> bool {
        self.namespace(vertex.rank).layer > 1 && self.is_public(vertex)
    }

    /// Whether the vertex is a login that was seen with more people than itself, as in a call
    /// centre.
    pub(crate) fn is_busy(&self, vertex: &VertexRow) -> bool {
        self.namespace(vertex.rank).exclusive && self.exceeded_by_people(vertex).is_some()
    }

    /// Whether the vertex names people, but was seen with too many logins to name one person.
    pub(crate) fn is_crowd(&self, vertex: &VertexRow) -> bool {
        self.is_mailbox(vertex.rank)
            && vertex.neighbours.keys().any(|rank| {
                self.namespace(*rank).exclusive && self.reach(vertex, *rank) == Reach::None
            })
    }

    /// Whether the vertex is a mailbox without an owner, such as that of a till. It was seen with
    /// too many phones or cards, or it has no login and none of them recurs.
    pub(crate) fn is_placeholder(&self, vertex: &VertexRow) -> bool {
        let is_login = |rank: &Rank| self.namespace(*rank).exclusive;
        let is_asset =
            |rank: &&Rank| !self.names_people(**rank) && self.namespace(**rank).describes;
        if !self.is_mailbox(vertex.rank) {
            return false;
        }
        let mut assets = vertex.neighbours.keys().filter(is_asset);
        if assets.clone().any(|rank| self.own_reach(vertex, *rank) == Reach::None) {
            return true;
        }
        let recurs = vertex.recurring.keys().any(|rank| self.namespace(*rank).describes);
        !recurs
            && !vertex.neighbours.keys().any(is_login)
            && assets.any(|rank| vertex.neighbours[rank] >= self.placeholder_assets_min)
    }

    /// A namespace that describes people and in which the vertex has too many neighbours.
    fn exceeded_by_people(&self, vertex: &VertexRow) -> Option<Rank> {
        let exceeded = |rank: &&Rank| {
            self.namespace(**rank).describes && self.own_reach(vertex, **rank) == Reach::None
        };
        vertex.neighbours.keys().chain(vertex.claims.keys()).filter(exceeded).min().copied()
    }

    /// Whether one person can have both names, which are texts of a `PersonName`.
    pub(crate) fn same_name(&self, a: &str, b: &str) -> bool {
        a == b || self.names.compare_texts(a, b) != Agreement::Different
    }

    /// Whether one person can have both names, if one of them may be mistyped.
    pub(crate) fn near_name(&self, a: &str, b: &str) -> bool {
        self.same_name(a, b) || self.slip(a, b).is_some()
    }

    /// The typing error that makes one first name of the other.
    pub(crate) fn slip(&self, a: &str, b: &str) -> Option<Slip> {
        self.names.slip(a, b, self.typo_edits_max)
    }

    /// Whether both names are one, so that they corroborate each other.
    pub(crate) fn is_one_name(&self, a: &str, b: &str) -> bool {
        self.names.compare_texts(a, b) == Agreement::Same
    }

    /// Whether two names at one identifier are those of one person. In doubt they are.
    pub(crate) fn is_like(&self, a: &str, b: &str) -> bool {
        self.near_name(a, b) || self.names.is_misspelled(a, b, self.typo_edits_max)
    }

    /// Whether all links from the vertex to neighbours of the rank stop.
    pub(crate) fn is_hub(&self, vertex: &VertexRow, towards: Rank) -> bool {
        self.reach(vertex, towards) == Reach::None
    }

    /// Whether a link from the vertex to a neighbour of the rank stops.
    pub(crate) fn stops(&self, vertex: &VertexRow, towards: Rank, recurs: bool) -> bool {
        match self.reach(vertex, towards) {
            Reach::All => false,
            Reach::Recurring => !recurs,
            Reach::None => true,
        }
    }

    /// The ranks of neighbours towards which links of the vertex stop.
    pub(crate) fn hubs(&self, vertex: &VertexRow) -> BTreeMap<Rank, Reach> {
        let ranks = vertex.neighbours.keys().chain(vertex.claims.keys()).copied();
        let reaches = ranks.map(|rank| (rank, self.reach(vertex, rank)));
        reaches.filter(|(_, reach)| *reach != Reach::All).collect()
    }

    /// The links of the vertex to neighbours of the rank that count.
    ///
    /// An asset with too many people's addresses has no owner, even if only few of them logged in
    /// on it.
    pub(crate) fn reach(&self, vertex: &VertexRow, towards: Rank) -> Reach {
        let own = self.own_reach(vertex, towards);
        let is_asset = !self.names_people(vertex.rank) && self.namespace(towards).describes;
        if is_asset && own != Reach::None && self.exceeded_by_people(vertex).is_some() {
            return Reach::None;
        }
        own
    }

    /// The same, by the neighbours of this rank alone.
    fn own_reach(&self, vertex: &VertexRow, towards: Rank) -> Reach {
        let (count, cap) = (self.neighbours(vertex, towards), self.cap(vertex.rank, towards));
        if count <= cap {
            return Reach::All;
        }
        let recurring = vertex.recurring.get(&towards).copied().unwrap_or(0);
        let is_own = (1..=cap).contains(&recurring)
            && count <= NEIGHBOURS_SEARCHED_MAX
            && self.kept_max(vertex.rank, towards).is_none();
        // Staff recur on a kiosk, but do not own it.
        if is_own && !self.is_device(vertex.rank) { Reach::Recurring } else { Reach::None }
    }

    /// The namespace whose cap stops links from the vertex to neighbours of rank `towards`.
    pub(crate) fn hub_side(&self, vertex: &VertexRow, towards: Rank) -> Option<Rank> {
        if self.own_reach(vertex, towards) != Reach::All {
            return Some(towards);
        }
        if self.names_people(vertex.rank) || !self.namespace(towards).describes {
            return None;
        }
        self.exceeded_by_people(vertex)
    }

    /// Whether the rules block the matching key.
    pub fn is_blocked(&self, rank: Rank, key: &str) -> bool {
        let rule = self.namespace(rank);
        rule.blocked.contains(key)
            || rule.blocked_patterns.iter().any(|pattern| pattern.matches(key))
    }

    /// Whether a key is that of an organisation.
    pub(crate) fn is_organisation(&self, rank: Rank, key: &str) -> bool {
        self.namespace(rank).shared_patterns.iter().any(|pattern| pattern.matches(key))
    }
}
