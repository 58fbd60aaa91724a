//! Properties of the resolver, in small graphs written as text and in random ones.
//!
//! Identifiers are written as `u1` (user id), `e1` (email), `s1` (social), `p1` (phone), `l1`
//! (card), `d1` (device), `g1` (advertising id), `a1` (anonymous id) and `v1` (vendor id). `U1` is
//! the anonymous id with the value of `u1`. The matching key ignores everything from a `+`.

mod cliffs;
mod evidence;
mod explain;
mod facts;
mod graphs;
mod hubs;
mod lookup;
mod merging;
mod namesakes;
mod pending;
mod people;
mod preview;
mod proxies;
mod reads;
mod shrinking;
mod spills;
mod subgraph;
mod vendor_ids;
mod worst_days;

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use crate::drain::drain;
use crate::intake::sources::Stored;
use crate::query::extent::extent;
use crate::store::graph::Graph;
use crate::worklist::Worklist;
use crate::{
    Cause, Day, Effects, Evidence, EvidenceIdentifier, Fact, FactId, IdentifierId, KeyId, Matching,
    MatchingFunction, MatchingKey, Memory, Moment, Placement, Rank, Reader, Resolver, RowKey,
    RowPrefix, RowValue, Rules, Source, Stage, Statement, StrandId, Trust, Undo, ValueId,
};

pub(crate) const NAMESPACES: [(&str, bool); 8] = [
    ("user_id", true),
    ("email", false),
    ("social", false),
    ("phone", false),
    ("loyalty_id", false),
    ("device_id", false),
    ("advertising_id", false),
    ("anonymous_id", false),
];

pub(crate) fn rules() -> Rules {
    Rules { matching: MatchingFunction::new(AsTexts), ..Rules::standard(&NAMESPACES) }
}

/// Another version of the matching keys: a text with a `+` is a vertex of its own, and two cards
/// are one.
pub(crate) fn other_keys() -> MatchingFunction {
    MatchingFunction::new(OtherKeys)
}

struct OtherKeys;

impl Matching for OtherKeys {
    fn key_of(&self, _: Rank, text: &str) -> MatchingKey {
        let text = if text == "l2" { "l1" } else { text };
        MatchingKey { vertex: KeyId(id(text)), value: text.to_owned() }
    }
}

/// The matching keys of identifiers that are written as texts.
struct AsTexts;

impl Matching for AsTexts {
    fn key_of(&self, _: Rank, text: &str) -> MatchingKey {
        MatchingKey { vertex: vertex(text), value: key(text.split('+').next().unwrap()) }
    }
}

fn id(text: &str) -> [u8; 16] {
    ValueId::of(text).0
}

pub(crate) fn vertex(text: &str) -> KeyId {
    KeyId(id(text.split('+').next().unwrap()))
}

pub(crate) fn vertex_of(identifier: &EvidenceIdentifier) -> KeyId {
    vertex(&identifier.canonical)
}

/// The matching key. Two mailboxes contain a name, and one is a typing error of the other. One is
/// that of an organisation.
fn key(text: &str) -> String {
    let key = match text {
        "e0" => "anna.marlow@mail.example",
        "e3" => "anna.marlov@mail.example",
        "e8" => "info@firm.example",
        text => text,
    };
    key.to_owned()
}

fn rank_of(text: &str) -> usize {
    "uespldgav".find(&text[..1].replace('U', "a")).unwrap()
}

pub(crate) fn identifier(text: &str) -> EvidenceIdentifier {
    let rank = rank_of(text);
    EvidenceIdentifier {
        id: IdentifierId(id(&format!("identifier {text}"))),
        rank: Rank(u8::try_from(rank).unwrap()),
        canonical: text.to_owned(),
    }
}

/// Evidence of a strand on some days. The identifiers are separated by spaces.
pub(crate) fn seen(identifiers: &str, days: &[u32]) -> Evidence {
    let mut identifiers: Vec<EvidenceIdentifier> =
        identifiers.split_whitespace().map(identifier).collect();
    identifiers.sort_by_key(|identifier| (identifier.rank, identifier.id));
    let text: Vec<&str> =
        identifiers.iter().map(|identifier| identifier.canonical.as_str()).collect();
    let text = text.join(" ");
    Evidence {
        strand: StrandId(id(&text)),
        source: Source("web".to_owned()),
        revision: 0,
        trust: Trust::Public,
        anchor: identifiers[0].id,
        identifiers,
        alias: false,
        from_mail: false,
        days: days.iter().map(|day| Day(*day)).collect(),
        first_names: BTreeMap::new(),
        birth_dates: BTreeMap::new(),
        identified_at: None,
    }
}

pub(crate) fn named(name: &str, mut evidence: Evidence) -> Evidence {
    evidence.first_names.insert(name.to_owned(), evidence.days.clone());
    evidence
}

/// The evidence of a message that gave a login its address at this minute of its last day.
pub(crate) fn identified(minute: u32, evidence: Evidence) -> Evidence {
    let at = evidence.days.last().map(|day| Moment(day.0.into(), minute.into()));
    Evidence { identified_at: at, ..evidence }
}

/// The evidence in another trust class, which is a strand of its own.
pub(crate) fn trusted(trust: Trust, evidence: Evidence) -> Evidence {
    of_strand(Evidence { trust, ..evidence })
}

/// The evidence of links in mails, which is a strand of its own.
pub(crate) fn mailed(evidence: Evidence) -> Evidence {
    of_strand(Evidence { from_mail: true, ..evidence })
}

/// The evidence with the id of its strand.
fn of_strand(mut evidence: Evidence) -> Evidence {
    let canonical = evidence.identifiers.iter().map(|one| one.canonical.as_str());
    let mut text = canonical.collect::<Vec<_>>().join(" ");
    if evidence.trust != Trust::Public {
        text += &format!(" {:?}", evidence.trust);
    }
    if evidence.from_mail {
        text += " mail";
    }
    evidence.strand = StrandId(id(&text));
    evidence
}

pub(crate) fn server_alias(mut evidence: Evidence) -> Evidence {
    evidence.alias = true;
    trusted(Trust::Server, evidence)
}

pub(crate) fn fact(number: u8, at_ms: i64, statement: Statement) -> Fact {
    Fact {
        id: FactId([number; 16]),
        statement,
        author: "operator".to_owned(),
        reason: "asked".to_owned(),
        at_ms,
    }
}

pub(crate) fn must(a: &str, b: &str) -> Statement {
    Statement::MustLink(identifier(a), identifier(b))
}

pub(crate) fn never(a: &str, b: &str) -> Statement {
    Statement::NeverLink(identifier(a), identifier(b))
}

pub(crate) fn block(a: &str) -> Statement {
    Statement::Block(identifier(a))
}

/// Removes every revision of a (strand, source).
pub(crate) fn retraction(evidence: &Evidence) -> Evidence {
    Evidence { revision: u32::MAX, ..evidence.retraction() }
}

/// A graph in memory with its rules.
pub(crate) struct World {
    pub(crate) rules: Rules,
    pub(crate) memory: Memory,
}

impl World {
    pub(crate) fn new(rules: Rules) -> Self {
        Self { rules, memory: Memory::default() }
    }

    pub(crate) fn resolver(&self) -> Resolver<'_, Memory> {
        Resolver::new(&self.memory, &self.rules)
    }

    fn apply(&mut self, effects: Effects) -> Effects {
        self.memory.apply(effects.clone());
        assert_eq!(effects.pending, !self.resolver().pending(1).unwrap().is_empty());
        effects
    }

    pub(crate) fn step(&mut self) -> Effects {
        let effects = self.resolver().step().unwrap();
        self.apply(effects)
    }

    pub(crate) fn observe(&mut self, evidence: &[Evidence]) -> Effects {
        let effects = self.resolver().observe(evidence).unwrap();
        self.apply(effects)
    }

    pub(crate) fn retract(&mut self, evidence: &Evidence) -> Effects {
        self.observe(&[retraction(evidence)])
    }

    pub(crate) fn fact(&mut self, fact: &Fact) -> Effects {
        let effects = self.resolver().fact(fact).unwrap().unwrap();
        self.apply(effects)
    }

    pub(crate) fn undo(&mut self, number: u8) -> Effects {
        let undo = Undo { author: "operator".to_owned(), reason: "mistaken".to_owned(), at_ms: 0 };
        let effects = self.resolver().undo(FactId([number; 16]), &undo).unwrap().unwrap();
        self.apply(effects)
    }

    /// The profiles as text: members separated by spaces, profiles by ` | `.
    pub(crate) fn profiles(&self) -> String {
        let mut profiles: Vec<String> = self
            .resolver()
            .profiles(None, usize::MAX)
            .unwrap()
            .into_iter()
            .map(|view| {
                let identifiers = view.members.into_iter().flat_map(|member| member.identifiers);
                let mut texts: Vec<(usize, String)> = identifiers
                    .map(|identifier| (rank_of(&identifier.canonical), identifier.canonical))
                    .collect();
                texts.sort();
                texts.into_iter().map(|(_, text)| text).collect::<Vec<_>>().join(" ")
            })
            .collect();
        profiles.sort();
        profiles.join(" | ")
    }

    /// All rows except facts.
    fn derived(&self) -> impl Iterator<Item = (&RowKey, &RowValue)> {
        let is_fact = |key: &RowKey| matches!(key, RowKey::Fact { .. });
        self.memory.rows().filter(move |(key, _)| !is_fact(key))
    }

    /// All rows except facts, as text.
    pub(crate) fn partition(&self) -> Vec<String> {
        let rows = self.derived();
        rows.map(|(key, value)| format!("{key:?} = {value:?}")).collect()
    }
}

/// The graph of a set of evidence and facts, computed at once: first all counts, then all tasks.
pub(crate) fn from_scratch(rules: &Rules, evidence: &[Evidence], facts: &[Fact]) -> World {
    let mut world = World::new(rules.clone());
    let mut graph = Graph::new(&world.memory, rules);
    let mut work = Worklist::new(Cause::Step);
    for evidence in evidence {
        let stored = Stored::of(&graph, evidence, &work).unwrap();
        let mut union =
            stored.state().cloned().unwrap_or_else(|| evidence.without_contributions().into());
        Arc::make_mut(&mut union).merge(evidence);
        stored.replace(&mut graph, (!union.is_empty()).then_some(&union), &mut work).unwrap();
    }
    drain(&mut graph, &mut work).unwrap();
    assert_eq!(graph.writes_of(&RowPrefix::Pending), []);
    crate::query::extent::refresh(&mut graph).unwrap();
    let effects = graph.finish().unwrap();
    world.memory.apply(effects);
    for fact in facts {
        world.fact(fact);
    }
    world
}

/// The evidence of all sources that are not revoked.
pub(crate) fn counted(world: &World) -> Vec<&Evidence> {
    let evidence = world.memory.rows().filter_map(|row| match row {
        (RowKey::Evidence { .. }, RowValue::Evidence(evidence)) => Some(&**evidence),
        _ => None,
    });
    evidence.collect()
}

/// A derived row that differs from the result of computing it again. Repeated tasks must not write
/// anything.
pub(crate) fn unsettled(world: &World) -> Option<String> {
    let mut graph = Graph::new(&world.memory, &world.rules);
    let mut work = Worklist::new(Cause::Step);
    for (key, value) in world.memory.rows() {
        if let (RowKey::Vertex { vertex }, RowValue::Vertex(row)) = (key, value) {
            for stage in [
                Stage::AUTHORITY,
                Stage::STAFF,
                Stage::MAILBOX,
                Stage::CO_OCCURRENCE,
                Stage::ALL_ASSETS,
                Stage::STRANDS,
            ] {
                work.add(stage, *vertex);
            }
            let layer = world.rules.namespace(row.rank).layer;
            work.add(Stage::ownership(layer), *vertex);
            if matches!(row.placement, Placement::Profile { .. }) {
                let is_person = world.rules.is_person(row);
                work.add(if is_person { Stage::PEOPLE } else { Stage::grouping(layer) }, *vertex);
            }
        }
    }
    drain(&mut graph, &mut work).unwrap();
    assert_eq!(graph.writes_of(&RowPrefix::Pending), []);
    let effects = graph.finish().unwrap();
    if let Some((vertex, new)) = effects.vertices.first() {
        let old = world.memory.vertex(*vertex).unwrap();
        return Some(format!("{vertex:?} is {old:?}, and should be {new:?}"));
    }
    let writes = effects.writes.into_iter();
    writes
        .map(|(key, new)| (key, world.memory.loose_row(&key).unwrap(), new))
        .find(|(_, old, new)| old != new)
        .map(|(key, old, new)| format!("{key:?} is {old:?}, and should be {new:?}"))
}

/// A copy that differs from its original: the extent of a profile, or the number of pending tasks.
pub(crate) fn outdated(world: &World) -> Option<String> {
    let mut graph = Graph::new(&world.memory, &world.rules);
    let mut extents = BTreeMap::new();
    let mut pending = 0;
    for (key, value) in world.memory.rows() {
        match (key, value) {
            (RowKey::Profile { root }, _) => {
                extents.extend(extent(&mut graph, *root, None).unwrap().map(|row| (*root, row)));
            }
            (RowKey::Pending { .. }, _) => pending += 1,
            _ => {}
        }
    }
    for (key, value) in world.memory.rows() {
        if let (RowKey::Extent { root }, RowValue::Extent(row)) = (key, value) {
            let expected = extents.remove(root);
            if expected.as_ref() != Some(row) {
                return Some(format!(
                    "the extent of {root:?} is {row:?}, and should be {expected:?}"
                ));
            }
        }
    }
    if let Some(root) = extents.keys().next() {
        return Some(format!("{root:?} has no extent"));
    }
    let counted = graph.pending_before().unwrap();
    (counted != pending)
        .then(|| format!("{counted} rows are counted as pending, and {pending} are"))
}

/// The rows that differ between two graphs.
pub(crate) fn difference(one: &World, other: &World) -> Option<String> {
    if one.derived().eq(other.derived()) {
        return None;
    }
    let (one, other) = (one.partition(), other.partition());
    let only = |a: &[String], b: &[String]| {
        let b: BTreeSet<&String> = b.iter().collect();
        let rows: Vec<String> = a.iter().filter(|row| !b.contains(row)).cloned().collect();
        rows.join("\n")
    };
    let (left, right) = (only(&one, &other), only(&other, &one));
    Some(format!("only in the one:\n{left}\nonly in the other:\n{right}"))
}

/// Checks the profiles of some evidence, in several orders.
pub(crate) fn check(evidence: &[Evidence], expected: &str) {
    let mut world = World::new(rules());
    world.observe(evidence);
    assert_eq!(world.profiles(), expected);
    let mut reversed = World::new(rules());
    for evidence in evidence.iter().rev() {
        reversed.observe(std::slice::from_ref(evidence));
    }
    assert_eq!(reversed.profiles(), expected, "in reverse order");
}
