//! Links and refusals as they follow from the evidence and the facts alone.
//!
//! - The oracle counts neighbours and finds hubs and co-occurrences by itself, from the evidence
//!   rows. It only takes the classes of staff and mailboxes from the engine.
//! - *Every refusal is recorded*: two vertices that a link, a shared asset or an overruled fact
//!   connects, and that are in different profiles, have a candidate row in each direction. No other
//!   pair has one, and the reason holds for the two profiles.
//! - *Exclusivity*: a profile only has a second login with as many aliases, must-links or
//!   successions.

mod bonds;

use std::collections::{BTreeMap, BTreeSet};

use crate::model::Reach;
use crate::tests::graphs::browsers::guessed;
use crate::tests::{World, counted, vertex_of};
use crate::{
    Class, Day, Fact, FactId, KeyId, Placement, Rank, Reason, RowKey, RowValue, Rules, SortedMap,
    Statement, Trust, VertexRow,
};

type Pair = (KeyId, KeyId);
type Bonds = BTreeMap<KeyId, BTreeSet<KeyId>>;

fn pair(a: KeyId, b: KeyId) -> Pair {
    (a.min(b), a.max(b))
}

pub(crate) fn check(world: &World) -> Result<(), String> {
    let oracle = Oracle::of(world);
    oracle.every_claim_is_recorded()?;
    oracle.every_refusal_is_recorded()?;
    oracle.every_reason_is_true()?;
    oracle.second_logins_have_a_reason()
}

struct Oracle<'a> {
    rules: &'a Rules,
    vertices: BTreeMap<KeyId, &'a VertexRow>,
    facts: BTreeMap<FactId, &'a Fact>,
    names: BTreeMap<KeyId, BTreeSet<&'a str>>,
    profiles: BTreeMap<KeyId, &'a BTreeSet<KeyId>>,
    candidates: BTreeMap<Pair, &'a Reason>,
    /// The two were seen together; true if by an alias from a server key.
    links: BTreeMap<Pair, bool>,
    near: Bonds,
    claims: Bonds,
    /// Persons, and the devices in which mails to them were opened.
    mails: Bonds,
    days: BTreeMap<Pair, BTreeSet<Day>>,
    trust: BTreeMap<KeyId, Trust>,
    /// Claims about a login that proved itself.
    vouched: BTreeSet<Pair>,
}

impl<'a> Oracle<'a> {
    fn of(world: &'a World) -> Self {
        let mut oracle = Self {
            rules: &world.rules,
            vertices: BTreeMap::new(),
            facts: BTreeMap::new(),
            names: BTreeMap::new(),
            profiles: BTreeMap::new(),
            candidates: BTreeMap::new(),
            links: BTreeMap::new(),
            near: BTreeMap::new(),
            claims: BTreeMap::new(),
            mails: BTreeMap::new(),
            days: BTreeMap::new(),
            trust: BTreeMap::new(),
            vouched: BTreeSet::new(),
        };
        for (key, value) in world.memory.rows() {
            oracle.take(*key, value);
        }
        let counted = counted(world);
        for evidence in &counted {
            for vertex in evidence.identifiers.iter().map(vertex_of) {
                let trust = oracle.trust.entry(vertex).or_insert(Trust::Public);
                if guessed(evidence).iter().all(|(browser, _)| *browser != vertex) {
                    *trust = evidence.trust.max(*trust);
                }
            }
        }
        for evidence in counted {
            oracle.link(evidence);
        }
        oracle
    }

    /// The claims are stored with their counts.
    fn every_claim_is_recorded(&self) -> Result<(), String> {
        for (vertex, row) in &self.vertices {
            let count = |bonds: &Bonds| {
                let mut counts: SortedMap<Rank, u32> = SortedMap::new();
                for other in bonds.get(vertex).into_iter().flatten() {
                    *counts.get_or_default(self.rank(*other)) += 1;
                }
                counts
            };
            let (expected, mails) = (count(&self.claims), count(&self.mails));
            if expected != row.claims
                || mails != row.mails
                || self.trust.get(vertex).is_some_and(|t| *t != row.trust())
            {
                return Err(format!("{vertex:?} has the claims {expected:?}, not {row:?}"));
            }
        }
        Ok(())
    }

    fn take(&mut self, key: RowKey, value: &'a RowValue) {
        match (key, value) {
            (RowKey::Vertex { vertex }, RowValue::Vertex(row)) => {
                self.vertices.insert(vertex, row);
            }
            (RowKey::Fact { fact }, RowValue::Fact(row)) if row.undone.is_none() => {
                self.facts.insert(fact, &row.fact);
            }
            (RowKey::Trait { vertex, .. }, RowValue::Trait(row)) => {
                self.names.entry(vertex).or_default().insert(&row.value);
            }
            (RowKey::Profile { root }, RowValue::Profile(profile)) => {
                self.profiles.insert(root, &profile.vertices);
            }
            (RowKey::Candidate { vertex, other }, RowValue::Candidate(row)) => {
                self.candidates.insert((vertex, other), &row.reason);
            }
            _ => {}
        }
    }

    fn near(&self, vertex: KeyId) -> impl Iterator<Item = KeyId> {
        self.near.get(&vertex).into_iter().flatten().copied()
    }

    /// The receivers of mails that were opened on a device, unless there are too many.
    fn receivers(&self, device: KeyId) -> impl Iterator<Item = KeyId> {
        let all = self.mails.get(&device).into_iter().flatten().copied();
        let is_within = |a: KeyId, b: KeyId| {
            let of_rank = |one: &&KeyId| self.rank(**one) == self.rank(b);
            let count = self.mails[&a].iter().filter(of_rank).count();
            let cap = self.rules.neighbours_max(self.rank(a), self.rank(b)) as usize;
            self.keeps(&self.mails, a, b).unwrap_or(count <= cap)
        };
        all.filter(move |other| is_within(device, *other) && is_within(*other, device))
    }

    /// Whether a person keeps a browser. Other pairs have no answer.
    fn keeps(&self, bonds: &Bonds, person: KeyId, browser: KeyId) -> Option<bool> {
        let cap = self.rules.kept_max(self.rank(person), self.rank(browser))? as usize;
        let all = bonds[&person].iter().filter(|one| self.rank(**one) == self.rank(browser));
        Some(all.clone().count() <= 10 * cap && all.take(cap).any(|one| *one == browser))
    }

    fn rank(&self, vertex: KeyId) -> Rank {
        self.vertices[&vertex].rank
    }

    fn layer(&self, vertex: KeyId) -> u8 {
        self.rules.namespaces[usize::from(self.rank(vertex).0)].layer
    }

    /// Whether a fact links an asset, or separates it from another asset.
    fn is_spoken_of(&self, vertex: KeyId) -> bool {
        self.facts.values().any(|fact| match &fact.statement {
            Statement::NeverLink(a, b)
                if [a, b].map(|end| self.layer(vertex_of(end))).contains(&0) =>
            {
                false
            }
            Statement::MustLink(a, b) | Statement::NeverLink(a, b) => {
                vertex_of(a) == vertex || vertex_of(b) == vertex
            }
            _ => false,
        })
    }

    fn is_person(&self, vertex: KeyId) -> bool {
        self.layer(vertex) == 0 || self.is_spoken_of(vertex)
    }

    fn is_blocked(&self, vertex: KeyId) -> bool {
        let says =
            |fact: &&Fact| matches!(&fact.statement, Statement::Block(a) if vertex_of(a) == vertex);
        let row = self.vertices[&vertex];
        row.blocked_by_rule || row.guessed.is_session || self.facts.values().any(says)
    }

    fn is_isolated(&self, vertex: KeyId) -> bool {
        let says =
            |fact: &&Fact| matches!(&fact.statement, Statement::Split(a) if vertex_of(a) == vertex);
        self.is_blocked(vertex) || self.facts.values().any(says)
    }

    fn reach(&self, vertex: KeyId, towards: Rank) -> Reach {
        let of_rank = |other: &KeyId| self.rank(*other) == towards;
        let mut count = self.near(vertex).filter(|other| of_rank(other)).count();
        let rule = &self.rules.namespaces[usize::from(self.rank(vertex).0)];
        let is_public = self.trust.get(&vertex).is_none_or(|trust| *trust == Trust::Public);
        if rule.layer > 0 && !rule.describes && is_public {
            let claims = self.claims.get(&vertex).into_iter().flatten();
            count = count.max(claims.filter(|other| of_rank(other)).count());
        }
        if self.rules.namespaces[usize::from(towards.0)].exclusive {
            count = count.saturating_sub(self.vertices[&vertex].guests as usize);
        }
        let cap = rule.neighbours_max[usize::from(towards.0)] as usize;
        if self.rules.kept_max(self.rank(vertex), towards).is_some() {
            return if count > 10 * cap { Reach::None } else { Reach::All };
        }
        // Of too many neighbours, those that recur still count, unless there are too many of them.
        let of_rank = self.near(vertex).filter(|other| self.rank(*other) == towards);
        let recurring = of_rank.filter(|other| self.recurs(vertex, *other)).count();
        let is_device = rule.layer > 0 && !rule.describes;
        match count > cap {
            true if (1..=cap).contains(&recurring) && !is_device => Reach::Recurring,
            true => Reach::None,
            false => Reach::All,
        }
    }

    fn recurs(&self, a: KeyId, b: KeyId) -> bool {
        self.days.get(&pair(a, b)).is_some_and(|days| days.len() > 1)
    }

    /// The assets that were seen with too many people.
    fn is_public(&self, vertex: KeyId) -> bool {
        let describing = (0..8).map(Rank).filter(|rank| self.describes(*rank));
        let is_over = |rank| self.reach(vertex, rank) == Reach::None;
        self.layer(vertex) > 0 && describing.into_iter().any(is_over)
    }

    fn describes(&self, rank: Rank) -> bool {
        self.rules.namespaces[usize::from(rank.0)].describes
    }

    fn stops(&self, vertex: KeyId, other: KeyId) -> bool {
        let towards = self.rank(other);
        match self.reach(vertex, towards) {
            Reach::None => true,
            _ if self.describes(towards) && self.is_public(vertex) => true,
            Reach::Recurring => !self.recurs(vertex, other),
            Reach::All => false,
        }
    }

    /// Whether the link between the two counts at both ends.
    fn is_linking(&self, a: KeyId, b: KeyId) -> bool {
        let counts = |a, b| !self.stops(a, b) && self.keeps(&self.near, a, b) != Some(false);
        !self.is_isolated(a) && !self.is_isolated(b) && counts(a, b) && counts(b, a)
    }

    /// Whether the claim of a vertex that no server mentions can join it to the other.
    fn admits(&self, new: KeyId, other: KeyId) -> bool {
        let trust = |vertex: KeyId| self.trust.get(&vertex).copied().unwrap_or(Trust::Public);
        let is_described = trust(other) > Trust::Public
            && self
                .near(other)
                .any(|n| self.rank(n) != self.rank(other) && self.describes(self.rank(n)));
        trust(new) < Trust::Server && (!is_described || self.vouched.contains(&pair(new, other)))
    }

    fn claims_too_many(&self, vertex: KeyId, towards: Rank) -> bool {
        let claims = self.claims.get(&vertex).into_iter().flatten();
        let count = claims.filter(|other| self.rank(**other) == towards).count();
        let rule = &self.rules.namespaces[usize::from(self.rank(vertex).0)];
        count > rule.neighbours_max[usize::from(towards.0)] as usize
    }

    fn is_foreign(&self, person: KeyId, asset: KeyId) -> bool {
        self.vertices[&person].is_foreign_to_login(asset)
    }

    fn root(&self, vertex: KeyId) -> Option<KeyId> {
        match &self.vertices.get(&vertex)?.placement {
            Placement::Profile { root } => Some(*root),
            _ => None,
        }
    }

    /// The pairs that must be in one profile or have a candidate row.
    fn judged(&self) -> BTreeSet<Pair> {
        let mut judged = BTreeSet::new();
        for (a, b) in self.links.keys().copied() {
            let people = (self.is_person(a), self.is_person(b));
            let is_one_world = match people {
                (true, true) => {
                    let staff =
                        |login, other| self.layer(other) > 0 && self.is_foreign(login, other);
                    !staff(a, b) && !staff(b, a)
                }
                (false, false) => {
                    let alone = |vertex| self.root(vertex).is_some();
                    self.layer(a) == self.layer(b) && alone(a) && alone(b)
                }
                _ => false,
            };
            if is_one_world && self.is_linking(a, b) {
                judged.insert((a, b));
            }
        }
        for (a, claimed) in &self.claims {
            let joins = |b: &&KeyId| {
                self.layer(*a) == 0
                    && self.layer(**b) == 0
                    && !self.is_isolated(*a)
                    && !self.is_isolated(**b)
                    && (self.admits(*a, **b) || self.admits(**b, *a))
                    && !self.claims_too_many(*a, self.rank(**b))
                    && !self.claims_too_many(**b, self.rank(*a))
            };
            judged.extend(claimed.iter().filter(joins).map(|b| pair(*a, *b)));
        }
        for asset in self.vertices.keys().copied() {
            if self.layer(asset) == 0 || self.is_isolated(asset) || self.is_public(asset) {
                continue;
            }
            let is_heard = |other: &KeyId| {
                let other = *other;
                self.layer(other) == 0
                    && self.is_linking(asset, other)
                    && !self.is_foreign(other, asset)
            };
            let mut heard: BTreeSet<KeyId> = self.near(asset).filter(is_heard).collect();
            heard.extend(self.receivers(asset).filter(|other| {
                !self.is_spoken_of(asset)
                    && self.layer(*other) == 0
                    && !self.is_isolated(*other)
                    && !self.stops(*other, asset)
                    && !self.is_foreign(*other, asset)
            }));
            for a in &heard {
                judged.extend(heard.iter().filter(|b| *b > a).map(|b| (*a, *b)));
            }
        }
        for fact in self.facts.values() {
            if let Statement::MustLink(a, b) = &fact.statement
                && !self.is_blocked(vertex_of(a))
                && !self.is_blocked(vertex_of(b))
            {
                judged.insert(pair(vertex_of(a), vertex_of(b)));
            }
        }
        judged
    }

    /// Whether an asset was seen with a person, or with a phone or card of theirs.
    fn leads(&self, asset: KeyId, person: KeyId) -> bool {
        self.near(asset).any(|one| self.vertices[&one].placement.holder(one) == Some(person))
    }

    fn every_refusal_is_recorded(&self) -> Result<(), String> {
        let mut expected: BTreeSet<Pair> = BTreeSet::new();
        for (a, b) in self.judged() {
            if self.root(a) != self.root(b) {
                expected.extend([(a, b), (b, a)]);
            }
        }
        let found: BTreeSet<Pair> = self.candidates.keys().copied().collect();
        // Refused owners depend on names. They need a link here, and a true reason below.
        let is_owner = |(a, b): &&Pair| self.is_person(*a) != self.is_person(*b);
        expected.extend(
            found.iter().filter(is_owner).filter(|(a, b)| self.leads(*a, *b) || self.leads(*b, *a)),
        );
        if expected == found {
            return Ok(());
        }
        let missing: Vec<_> = expected.difference(&found).collect();
        let extra: Vec<_> = found.difference(&expected).collect();
        Err(format!(
            "refusals that are not recorded: {missing:?}; recorded, but never to be judged: {extra:?}"
        ))
    }

    fn every_reason_is_true(&self) -> Result<(), String> {
        for ((a, b), reason) in &self.candidates {
            if self.candidates.get(&(*b, *a)) != Some(reason) {
                return Err(format!("{a:?} and {b:?} have different reasons"));
            }
            if !self.is_true(*a, *b, reason) {
                return Err(format!("{a:?} and {b:?} are not apart by {reason:?}"));
            }
        }
        Ok(())
    }

    fn is_true(&self, a: KeyId, b: KeyId, reason: &Reason) -> bool {
        let (Some(of_a), Some(of_b)) = (self.members(a), self.members(b)) else {
            return false;
        };
        let classes = [&self.vertices[&a].class, &self.vertices[&b].class];
        let count = |vertices: &BTreeSet<KeyId>, rank: Rank| {
            vertices.iter().filter(|vertex| self.rank(**vertex) == rank).count()
        };
        // A person without a name goes by that on their phone or card.
        let says = |vertices: &BTreeSet<KeyId>, value: &str| {
            self.names.iter().any(|(vertex, names)| {
                let holder = self.vertices[vertex].placement.holder(*vertex);
                names.contains(value) && holder.is_some_and(|holder| vertices.contains(&holder))
            })
        };
        match reason {
            Reason::Exclusive(rank) => count(of_a, *rank) > 0 && count(of_b, *rank) > 0,
            Reason::FirstNames(one, other)
            | Reason::LastNames(one, other)
            | Reason::BirthDates(one, other) => {
                one != other
                    && (says(of_a, one) && says(of_b, other)
                        || says(of_a, other) && says(of_b, one))
            }
            Reason::SharedMailbox => {
                classes.contains(&&Class::Shared)
                    || [a, b].iter().any(|end| self.rules.is_crowd(self.vertices[end]))
            }
            Reason::ForAnother => self.is_foreign(a, b) || self.is_foreign(b, a),
            Reason::Replaced => [(of_a, of_b), (of_b, of_a)].iter().any(|(logins, mailboxes)| {
                logins.iter().any(|login| !self.vertices[login].replaced.is_disjoint(mailboxes))
            }),
            Reason::Staff => classes.iter().any(|c| matches!(c, Class::Staff { .. })),
            Reason::Dominated(login) => classes.iter().any(|class| match class {
                Class::Dominated { by } => by == login,
                Class::Succession { logins } => logins.contains(login),
                _ => false,
            }),
            Reason::NeverLink(fact) | Reason::Overruled(fact) => {
                let fact = self.facts.get(fact);
                fact.is_some_and(|fact| matches!(fact.statement, Statement::NeverLink(..)))
            }
            Reason::NamespaceLimit(rank, max) => {
                count(of_a, *rank) + count(of_b, *rank) > *max as usize
            }
            Reason::Size(max) => of_a.len() + of_b.len() > *max as usize,
            Reason::PublicSource => {
                let is_stated = |vertex: &KeyId| self.trust.get(vertex) == Some(&Trust::Server);
                of_a.iter().any(is_stated) && of_b.iter().any(is_stated)
            }
            Reason::Uncorroborated => {
                let assets = |person: KeyId| {
                    let opened = self.mails.get(&person).into_iter().flatten().copied();
                    let near = self.near(person).chain(opened);
                    near.filter(|asset| self.layer(*asset) > 0).collect::<BTreeSet<_>>()
                };
                self.layer(a) > 0 || self.layer(b) > 0 || !assets(a).is_disjoint(&assets(b))
            }
        }
    }

    fn members(&self, vertex: KeyId) -> Option<&BTreeSet<KeyId>> {
        self.profiles.get(&self.root(vertex)?).copied()
    }

    fn second_logins_have_a_reason(&self) -> Result<(), String> {
        for (root, vertices) in &self.profiles {
            let login = |vertex: &&KeyId| {
                self.rules.namespaces[usize::from(self.rank(**vertex).0)].exclusive
            };
            let logins = vertices.iter().filter(login).count();
            if logins < 2 {
                continue;
            }
            let within = |(a, b): Pair| vertices.contains(&a) && vertices.contains(&b);
            let aliases = self.links.iter().filter(|(pair, alias)| **alias && within(**pair));
            let must = self.facts.values().filter(|fact| {
                matches!(&fact.statement, Statement::MustLink(a, b) if within((vertex_of(a), vertex_of(b))))
            });
            let succeeded = vertices.iter().map(|vertex| match &self.vertices[vertex].class {
                Class::Succession { logins } => logins.len() - 1,
                _ => 0,
            });
            let reasons = aliases.count() + must.count() + succeeded.sum::<usize>();
            if logins > reasons + 1 {
                return Err(format!("{root:?} has {logins} logins and {reasons} reasons"));
            }
        }
        Ok(())
    }
}
