//! The resolver: it reads rows through a [`Reader`], decides, and returns [`Effects`].

use std::collections::BTreeSet;
use std::sync::Arc;

use crate::drain::{self, finish};
use crate::intake::sources::Stored;
use crate::intake::{facts, sessions};
use crate::model::{
    Candidate, Cause, Effects, Evidence, Explanation, Fact, FactId, FactRow, HubSide, IdentifierId,
    KeyId, Lookup, Merge, Origin, ProfileView, Reader, Refusal, Refused, RowKey, RowPrefix,
    RowValue, Rules, Step, Subgraph, Undo, VertexRow,
};
use crate::query::{claims, explain, lookup, merges, origin, profile_changes, subgraph};
use crate::store::decoded::Decoded;
use crate::store::graph::Graph;
use crate::worklist::Worklist;

/// The rows of one workspace under its rules.
///
/// Every method reads the rows as they are and writes nothing. Apply the effects of a method before
/// the next call. The only errors are those of the reader.
///
/// ```
/// use acquaint_identity::{
///     Contribution, Day, Evidence, EvidenceIdentifier, IdentifierId, Lookup, Memory, Rank,
///     Resolver, Rules, Source, StrandId, Trust,
/// };
///
/// // A real id is the keyed hash of a canonical form.
/// let identifier = |id: u8, rank: u8, value: &str| EvidenceIdentifier {
///     id: IdentifierId([id; 16]),
///     rank: Rank(rank),
///     canonical: value.to_owned(),
/// };
/// let login = identifier(1, 0, "u-1");
/// let mailbox = identifier(2, 1, "ada@example.com");
///
/// // One message on the web contained both.
/// let identifiers = vec![login.clone(), mailbox.clone()];
/// let source = Source("web".to_owned());
/// let mut evidence = Evidence::new(StrandId([3; 16]), source, login.id, identifiers);
/// evidence.add(&Contribution {
///     trust: Trust::Public,
///     alias: false,
///     from_mail: false,
///     day: Day(20_000),
///     first_name: Some("ada".to_owned()),
///     birth_date: None,
///     identified_at: None,
/// });
///
/// let rules = Rules::standard(&[("user_id", true), ("email", false)]);
/// let mut rows = Memory::default();
/// let effects = Resolver::new(&rows, &rules).observe(&[evidence])?;
/// rows.apply(effects);
///
/// let vertex = rules.matching.key_of(mailbox.rank, &mailbox.canonical).vertex;
/// let found = Resolver::new(&rows, &rules).lookup(vertex)?;
/// assert!(matches!(found, Lookup::Profile(profile) if profile.canonical == login.id));
/// # Ok::<(), std::convert::Infallible>(())
/// ```
pub struct Resolver<'a, R: Reader> {
    reader: &'a R,
    rules: &'a Rules,
}

impl<'a, R: Reader> Resolver<'a, R> {
    /// A resolver for these rows.
    #[must_use]
    pub fn new(reader: &'a R, rules: &'a Rules) -> Self {
        Self { reader, rules }
    }

    fn graph(&self) -> Graph<'a, R::Error> {
        Graph::new(self.reader, self.rules)
    }

    /// Adds evidence. After a [retraction](Evidence::retraction), the rows are as if its
    /// (strand, source) had never arrived.
    ///
    /// # Errors
    /// If the rows cannot be read.
    pub fn observe(&self, evidence: &[Evidence]) -> Result<Effects, R::Error> {
        let rows = Decoded::of(self.reader);
        let mut graph = Graph::new(&rows, self.rules);
        let mut work = Worklist::new(Cause::Step);
        graph.fetch_vertices(evidence.iter().flat_map(|new| &new.identifiers))?;
        for new in evidence {
            let cause = if new.is_empty() { Cause::Retracted } else { Cause::Strand };
            work.set_cause(cause(new.anchor, new.strand));
            let stored = Stored::of(&graph, new, &work)?;
            let union = match stored.state() {
                None => new.within_limits().into_owned().into(),
                Some(old) => {
                    let mut union = Arc::clone(old);
                    if !Arc::make_mut(&mut union).merge(new) {
                        continue;
                    }
                    union
                }
            };
            stored.replace(&mut graph, (!union.is_empty()).then_some(&union), &mut work)?;
        }
        finish(graph, work)
    }

    /// Runs pending tasks of earlier commands, within the budget of one command.
    ///
    /// # Errors
    /// If the rows cannot be read.
    pub fn step(&self) -> Result<Effects, R::Error> {
        let rows = Decoded::of(self.reader);
        let graph = Graph::new(&rows, self.rules);
        let mut work = Worklist::new(Cause::Step);
        drain::resume(&graph, &mut work)?;
        finish(graph, work)
    }

    /// Applies an operator fact. A refusal is an outcome and changes nothing. A repeated fact
    /// changes nothing either, even if it was withdrawn in the meantime.
    ///
    /// # Errors
    /// If the rows cannot be read.
    pub fn fact(&self, fact: &Fact) -> Result<Result<Effects, Refusal>, R::Error> {
        let rows = Decoded::of(self.reader);
        let mut graph = Graph::new(&rows, self.rules);
        let mut work = Worklist::new(Cause::Fact(fact.id));
        match facts::apply(&mut graph, fact, &mut work)? {
            Ok(()) => finish(graph, work).map(Ok),
            Err(refusal) => Ok(Err(refusal)),
        }
    }

    /// Withdraws a fact. The partition is then as if the fact had never been stated. A refusal is
    /// an outcome and changes nothing. A repeated withdrawal changes nothing either.
    ///
    /// # Errors
    /// If the rows cannot be read.
    pub fn undo(&self, fact: FactId, undo: &Undo) -> Result<Result<Effects, Refusal>, R::Error> {
        let rows = Decoded::of(self.reader);
        let mut graph = Graph::new(&rows, self.rules);
        let mut work = Worklist::new(Cause::Undo(fact));
        match facts::withdraw(&mut graph, fact, undo, &mut work)? {
            Ok(()) => finish(graph, work).map(Ok),
            Err(refusal) => Ok(Err(refusal)),
        }
    }

    /// The vertex of an identifier, and thus of a profile id.
    ///
    /// # Errors
    /// If the rows cannot be read.
    pub fn resolve(&self, id: IdentifierId) -> Result<Option<KeyId>, R::Error> {
        self.reader.vertex_of(id)
    }

    /// Finds the profile of a vertex.
    ///
    /// # Errors
    /// If the rows cannot be read.
    pub fn lookup(&self, vertex: KeyId) -> Result<Lookup, R::Error> {
        lookup::lookup(&mut Graph::of_lookup(self.reader, self.rules), vertex)
    }

    /// The only login of the aliases that have a vertex as their previous id, if nothing else says
    /// that the vertex is a login. A lookup finds such a vertex blocked.
    pub fn aliased_login(&self, vertex: KeyId) -> Result<Option<KeyId>, R::Error> {
        sessions::aliased_login(&mut self.graph(), vertex)
    }

    /// Whether a vertex was seen with more people than one person or household knows, so that it
    /// links none of them.
    #[must_use]
    pub fn is_hub(&self, row: &VertexRow) -> bool {
        !self.hub_sides(row).is_empty()
    }

    /// The namespaces in which a vertex has too many neighbours, the strongest first.
    #[must_use]
    pub fn hub_sides(&self, row: &VertexRow) -> Vec<HubSide> {
        lookup::hub_sides(row, self.rules)
    }

    /// Explains why two vertices are one customer, or why not.
    ///
    /// # Errors
    /// If the rows cannot be read.
    pub fn explain(&self, a: KeyId, b: KeyId) -> Result<Explanation, R::Error> {
        explain::explain(&mut self.graph(), a, b)
    }

    /// The links that formed a profile, the links to its assets, and the refused links; a bounded
    /// number of each.
    ///
    /// # Errors
    /// If the rows cannot be read.
    pub fn subgraph(&self, view: &ProfileView) -> Result<Subgraph, R::Error> {
        subgraph::subgraph(&mut self.graph(), view)
    }

    /// The merges of a profile: one for each vertex but the strongest, with the doubts about it.
    ///
    /// # Errors
    /// If the rows cannot be read.
    pub fn merges(&self, view: &ProfileView) -> Result<Vec<Merge>, R::Error> {
        merges::merges(&mut self.graph(), view)
    }

    /// The link of a merge, with its evidence.
    ///
    /// # Errors
    /// If the rows cannot be read.
    pub fn link_of(&self, merge: &Merge) -> Result<Step, R::Error> {
        merges::link(&mut self.graph(), merge)
    }

    /// A refused link as it would be accepted. There is none without evidence.
    ///
    /// # Errors
    /// If the rows cannot be read.
    pub fn if_accepted(&self, refused: &Refused) -> Result<Option<Step>, R::Error> {
        merges::if_accepted(&mut self.graph(), refused)
    }

    /// The earliest evidence that connects two vertices, directly or over an asset.
    ///
    /// # Errors
    /// If the rows cannot be read.
    pub fn origin(&self, a: KeyId, b: KeyId) -> Result<Origin, R::Error> {
        origin::origin(&mut self.graph(), a, b)
    }

    /// The refused links of a vertex, at most `limit`. Claims of public keys come last.
    ///
    /// # Errors
    /// If the rows cannot be read.
    pub fn candidates(&self, vertex: KeyId, limit: usize) -> Result<Vec<Candidate>, R::Error> {
        let rows = self.reader.scan(&RowPrefix::Candidates(vertex), None, limit)?;
        let candidates = rows.into_iter().filter_map(|(key, value)| match (key, value) {
            (RowKey::Candidate { vertex, other }, RowValue::Candidate(refused)) => {
                Some(Candidate { vertex, other, refused: Arc::unwrap_or_clone(refused) })
            }
            _ => None,
        });
        let mut candidates: Vec<Candidate> = candidates.collect();
        let left = limit.saturating_sub(candidates.len());
        candidates.extend(claims::outside(&mut self.graph(), vertex, left)?);
        Ok(candidates)
    }

    /// The facts in order of id, including withdrawn ones: at most `limit`, starting after the id
    /// `after`.
    ///
    /// # Errors
    /// If the rows cannot be read.
    pub fn facts(&self, after: Option<FactId>, limit: usize) -> Result<Vec<FactRow>, R::Error> {
        let after = after.map(|fact| RowKey::Fact { fact });
        let rows = self.reader.scan(&RowPrefix::Facts, after.as_ref(), limit)?;
        let facts = rows.into_iter().filter_map(|(_, value)| match value {
            RowValue::Fact(row) => Some(Arc::unwrap_or_clone(row)),
            _ => None,
        });
        Ok(facts.collect())
    }

    /// The profiles in order of root: at most `limit`, starting after the root `after`.
    ///
    /// # Errors
    /// If the rows cannot be read.
    pub fn profiles(
        &self,
        after: Option<KeyId>,
        limit: usize,
    ) -> Result<Vec<ProfileView>, R::Error> {
        let mut graph = Graph::of_lookup(self.reader, self.rules);
        let after = after.map(|root| RowKey::Profile { root });
        let mut views = Vec::new();
        for (key, value) in self.reader.scan(&RowPrefix::Profiles, after.as_ref(), limit)? {
            if let (RowKey::Profile { root }, RowValue::Profile(_)) = (key, value) {
                views.extend(lookup::view(&mut graph, root)?);
            }
        }
        Ok(views)
    }

    /// The ids of the profiles that contain these vertices. They are the successors of a profile
    /// that the vertices formed in another epoch.
    ///
    /// # Errors
    /// If the rows cannot be read.
    pub fn profiles_of(
        &self,
        vertices: &BTreeSet<KeyId>,
    ) -> Result<BTreeSet<IdentifierId>, R::Error> {
        let mut graph = self.graph();
        let mut ids = BTreeSet::new();
        for vertex in vertices {
            for root in profile_changes::roots(&mut graph, *vertex)? {
                ids.extend(graph.profile(root)?.map(|profile| profile.canonical));
            }
        }
        Ok(ids)
    }

    /// The ids of the vertices, strands and sources with pending tasks: one per task, at most
    /// `limit`.
    ///
    /// # Errors
    /// If the rows cannot be read.
    pub fn pending(&self, limit: usize) -> Result<Vec<[u8; 16]>, R::Error> {
        let rows = self.reader.scan(&RowPrefix::Pending, None, limit)?;
        let ids = rows.into_iter().filter_map(|(key, _)| match key {
            RowKey::Pending { of, .. } => Some(of),
            _ => None,
        });
        Ok(ids.collect())
    }
}
