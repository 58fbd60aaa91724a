//! A profile as it is now: its values, its facts, and what the caller sees of it.

use std::collections::BTreeSet;

use acquaint_access::Disclosed;
use acquaint_api::profiles::Section;
use acquaint_api::review::duplicates::{
    ComparedProfileBody, DuplicateBody, MatchPartBody, MergeHoldBody,
};
use acquaint_customer_view::{ReadContext, is_complete};
use acquaint_error::Error;
use acquaint_identity::{
    EvidenceIdentifier, FACTS_PER_VERTEX_MAX, FactId, IdentifierId, Member, ProfileView, Reader,
    RowKey, RowValue, Scope, Statement,
};
use acquaint_indexer::person_document;
use acquaint_matcher::{Hold, Holds, Model, Record, Role, Score};
use acquaint_profile::{Profile, ProfileId, Value};
use acquaint_search::path_root;

use crate::table::Table;
use crate::values::{Compared, Conventions, joined};

/// The limit of the members of a profile that is merged in bulk.
const MEMBERS_MAX: usize = 256;

/// A customer.
pub(crate) struct Person {
    pub(crate) view: ProfileView,
    values: Vec<Compared>,
    /// The values that the caller sees unchanged.
    pub(crate) visible: Vec<Compared>,
    pub(crate) body: ComparedProfileBody,
    is_complete: bool,
}

impl Person {
    /// None if the profile has ended, or has not granted the consent of the caller's purpose.
    pub(crate) fn read(
        context: &ReadContext<'_>,
        conventions: &Conventions,
        id: ProfileId,
    ) -> Result<Option<Self>, Error> {
        let Some(view) = context.customer(IdentifierId(id.0.0))? else { return Ok(None) };
        let folded = context.fold(&view)?;
        let disclosed = context.disclosed_of(&view, &folded);
        if !disclosed.has_consent() {
            return Ok(None);
        }
        let values = values_of(context, conventions, &view, &folded.profile);
        // A claimed address counts in the comparison, but is not given as the customer's.
        let mut profile = folded.profile.clone();
        let listed = context.listed(&view, &mut profile)?;
        let given = values_of(context, conventions, &listed, &profile);
        let (mut shown, mut visible) = (Vec::new(), Vec::new());
        for value in &values {
            let Some(seen) = disclose(&disclosed, value) else { continue };
            visible.extend((seen.named == value.named).then(|| value.clone()));
            shown.extend(given.iter().any(|one| one.named == value.named).then_some(seen));
        }
        let key = listed.members.first().and_then(identifier).and_then(|first| {
            let namespace = context.namespace(first.rank.0);
            let is_shown = disclosed.names(Section::Identifiers)?.include(namespace);
            is_shown.then(|| {
                format!("{namespace}:{}", disclosed.identifier(namespace, &first.canonical))
            })
        });
        let body = ComparedProfileBody {
            id: id.to_string(),
            key: key.unwrap_or_else(|| id.to_string()),
            values: joined(&shown),
        };
        Ok(Some(Self { is_complete: is_complete(&view, &folded), view, values, visible, body }))
    }
}

fn values_of(
    context: &ReadContext<'_>,
    conventions: &Conventions,
    view: &ProfileView,
    profile: &Profile,
) -> Vec<Compared> {
    let is_needed = |path: &str| conventions.role(path) != Role::Ignored;
    conventions.values(&person_document(context, view, profile, is_needed))
}

fn disclose(disclosed: &Disclosed<'_>, value: &Compared) -> Option<Compared> {
    let (name, text) = (&value.named.name, &value.named.value);
    let section = if value.is_identifier { Section::Identifiers } else { Section::Traits };
    let mut seen = disclosed.names(section)?.include(&path_root(name)).then(|| value.clone())?;
    seen.named.value = match value.is_identifier {
        true => disclosed.identifier(name, text).into_owned(),
        false => serde_json::to_value(disclosed.value(name, &Value::String(text.clone())))
            .ok()?
            .as_str()?
            .to_owned(),
    };
    Some(seen)
}

fn identifier(member: &Member) -> Option<EvidenceIdentifier> {
    let first = member.identifiers.first()?;
    Some(EvidenceIdentifier { id: first.id, rank: member.rank, canonical: first.canonical.clone() })
}

/// A customer with all that decides on a merge.
pub(crate) struct Party {
    pub(crate) person: Person,
    record: Record,
    /// The record without the values of public keys.
    trusted: Record,
    /// Both, and the record under each identifier. A merge shows only the latest name, and the next
    /// one must not contradict the others.
    variants: BTreeSet<Record>,
    never_links: BTreeSet<FactId>,
    is_split: bool,
    /// The strongest identifier that a server has stated.
    pub(crate) end: Option<EvidenceIdentifier>,
}

impl Party {
    pub(crate) fn read(
        context: &ReadContext<'_>,
        conventions: &Conventions,
        id: ProfileId,
    ) -> Result<Option<Self>, Error> {
        let Some(mut person) = Person::read(context, conventions, id)? else { return Ok(None) };
        let (mut variants, mut never_links) = (BTreeSet::new(), BTreeSet::new());
        let (rows, view, mut end, mut is_split) = (context.rows(), &person.view, None, false);
        let is_anchor = |member: &Member| member.identifiers.iter().any(|one| one.is_anchor);
        let has_several = view.members.iter().filter(|member| is_anchor(member)).count() > 1;
        person.is_complete &= view.members.len() <= MEMBERS_MAX;
        for member in view.members.iter().take(MEMBERS_MAX) {
            let Some(RowValue::Vertex(row)) =
                rows.get(&RowKey::Vertex { vertex: member.vertex })?
            else {
                continue;
            };
            is_split |= row.splits > 0;
            if row.stated == 0 {
                let has = |text: &str| {
                    member.key == text || member.identifiers.iter().any(|one| one.canonical == text)
                };
                person
                    .values
                    .iter_mut()
                    .for_each(|one| one.is_public |= one.is_identifier && has(&one.named.value));
            } else if end.is_none() && member.scope == Scope::All {
                end = identifier(member);
                person.is_complete &= row.facts.len() < FACTS_PER_VERTEX_MAX;
            }
            for &fact in &row.facts {
                if let Some(RowValue::Fact(row)) = rows.get(&RowKey::Fact { fact })?
                    && let Statement::NeverLink(..) = row.fact.statement
                {
                    never_links.insert(fact);
                }
            }
            if has_several && is_anchor(member) && row.stated > 0 {
                let mut alone = view.clone();
                (alone.members, alone.strands) = (vec![member.clone()], Vec::new());
                let values =
                    values_of(context, conventions, &alone, &context.fold(&alone)?.profile);
                variants.insert(conventions.record(&values));
            }
        }
        let record = conventions.record(&person.values);
        let trusted = conventions.trusted(&person.values).unwrap_or_else(|| record.clone());
        variants.extend([record.clone(), trusted.clone()]);
        variants.retain(Record::is_named);
        Ok(Some(Self { person, record, trusted, variants, never_links, is_split, end }))
    }

    /// Whether an operator has rejected the pair.
    pub(crate) fn is_kept_from(&self, other: &Self) -> bool {
        !self.never_links.is_disjoint(&other.never_links)
    }
}

/// Judges pairs of current profiles.
pub(crate) struct Judge<'a> {
    pub(crate) table: &'a Table,
    pub(crate) model: &'a Model,
}

impl Judge<'_> {
    fn score_of(&self, records: [&Record; 2]) -> Score {
        self.table.records.read().people.score(self.model, records, &self.table.conventions.names)
    }

    pub(crate) fn score(&self, pair: [&Party; 2]) -> Score {
        self.score_of(pair.map(|party| &party.record))
    }

    pub(crate) fn trusted_score(&self, pair: [&Party; 2]) -> Score {
        self.score_of(pair.map(|party| &party.trusted))
    }

    /// The reasons why the two must not end in one profile.
    pub(crate) fn conflicts(&self, [a, b]: [&Party; 2]) -> Holds {
        let is_separated = a.is_kept_from(b) || a.is_split || b.is_split;
        let pairs = a.variants.iter().flat_map(|a| b.variants.iter().map(move |b| (a, b)));
        let signs = pairs.flat_map(|(a, b)| Hold::conflicts(a, b, &self.table.conventions.names));
        signs.chain(is_separated.then_some(Hold::Separated)).collect()
    }

    /// The reasons why their own score does not merge them.
    pub(crate) fn doubts(&self, pair @ [a, b]: [&Party; 2], above: f64) -> Holds {
        let names = &self.table.conventions.names;
        let mut doubts = Holds::new();
        if !(a.person.is_complete && b.person.is_complete) {
            doubts.insert(Hold::TooLarge);
        }
        if Hold::lacks_evidence(&a.trusted, &b.trusted, names) {
            let all_lack = Hold::lacks_evidence(&a.record, &b.record, names);
            doubts.insert(if all_lack { Hold::LittleEvidence } else { Hold::PublicSource });
        }
        if self.trusted_score(pair).probability() < above {
            let is_low = self.score(pair).probability() < above;
            doubts.insert(if is_low { Hold::LowScore } else { Hold::PublicSource });
        }
        if a.end.is_none() || b.end.is_none() {
            doubts.insert(Hold::PublicSource);
        }
        doubts
    }
}

/// The response body of a pair. Its profiles enter the audit record.
pub(crate) fn pair_body(
    context: &ReadContext<'_>,
    pair: [&Party; 2],
    score: &Score,
    hold: Option<Hold>,
    reasons: &Holds,
) -> DuplicateBody {
    let profiles = pair.map(|Party { person, .. }| {
        context.noted(person.view.canonical);
        person.body.clone()
    });
    DuplicateBody {
        profiles,
        score: rounded(score),
        parts: parts(score),
        hold: hold.map(hold_body),
        reasons: reasons.iter().map(|reason| reason.as_str().to_owned()).collect(),
    }
}

/// The probability to six places, which never claims more than the model does.
pub(crate) fn rounded(score: &Score) -> f64 {
    (score.probability() * 1e6).floor() / 1e6
}

pub(crate) fn parts(score: &Score) -> Vec<MatchPartBody> {
    let part = |field: &str, level: Option<&str>, weight: f64| MatchPartBody {
        field: field.to_owned(),
        level: level.map(str::to_owned),
        weight: (weight * 100.0).round() / 100.0,
    };
    let fields = score
        .parts
        .iter()
        .map(|one| part(one.field.as_str(), Some(one.level.as_str()), one.weight));
    let household = Some(part("household", None, score.household)).filter(|part| part.weight < 0.0);
    fields.chain(household).chain([part("prior", None, score.prior)]).collect()
}

pub(crate) fn hold_body(hold: Hold) -> MergeHoldBody {
    let (reason, detail) = hold.describe();
    MergeHoldBody { reason: reason.to_owned(), detail: detail.to_owned() }
}
