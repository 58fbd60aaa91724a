//! The members of a segment: their pages, their persona, and the reason for one of them.

mod preview;

use std::cmp::Reverse;
use std::collections::BTreeMap;
use std::sync::Arc;
use std::time::{Duration, Instant};

use acquaint_access::{Action, Caller, Disclosed};
use acquaint_api::ErrorCode;
use acquaint_api::experience::{
    ConditionBody, CountBody, EvaluationBound, MembersBody, MembersQuery, MembershipBody,
    PersonaBody, SegmentMemberBody,
};
use acquaint_api::limits::{MEMBERS_PAGE_DEFAULT, MEMBERS_PAGE_MAX};
use acquaint_api::profiles::Section;
use acquaint_customer_view::{Depth, ReadContext, page_size, profile_key};
use acquaint_error::Error;
use acquaint_experience_model::{Customer, Definitions, WORK_MAX};
use acquaint_experience_rows::HasExperience;
use acquaint_identity::{IdentifierId, ProfileView};
use acquaint_profile::{Profile, ProfileId};
use acquaint_query::{MEASURED_DATA, customer_name, recorded_past};
use serde_json::Value;

use crate::Segments;
use crate::definitions::{condition, readable};
use crate::masks::description;
use crate::population::Population;
use crate::profile_id::{standings_of, stored};

/// The members that a persona is taken from, and the entries of each of its lists.
const PERSONA_MEMBERS: u64 = 500;
const PERSONA_ENTRIES: usize = 10;
/// The interactions after which a preview or a persona reads no further customer.
const SAMPLE_INTERACTIONS: u64 = 200_000;
/// The same for the work of their conditions, and for their time.
const SAMPLE_WORK: usize = 4 * WORK_MAX;
const SAMPLE_TIME: Duration = Duration::from_secs(10);
/// The character in the token of a page before the size of an audience.
const TOTAL_MARK: char = '.';
/// The longest name in a list.
const NAME_CHARACTERS_MAX: usize = 200;

impl Segments {
    /// A page of the audience of a segment, or of all its members.
    pub async fn members(
        self: &Arc<Self>,
        caller: &Caller,
        name: &str,
        query: &MembersQuery,
    ) -> Result<MembersBody, Error> {
        let (page, counted) = split_total(query.page.as_deref())?;
        let (after, limit) = page_of(page, query.limit)?;
        let lists_all = query.all;
        let read = move |mut population: Population<'_>| {
            if !lists_all {
                population.narrow_to_audience();
            }
            let mut ids = Vec::new();
            population.for_each(after, |id, _| {
                ids.push(id);
                Ok(ids.len() <= limit)
            })?;
            let total = counted.map_or_else(|| population.total(), Ok)?;
            let mut page = population.page(&ids, limit, total)?;
            // Counting an audience reads all customers, so only its first page does.
            if population.is_audience {
                page.next = page.next.map(|next| format!("{next}{TOTAL_MARK}{total}"));
            }
            Ok(page)
        };
        self.read_population_with(caller, Action::ReadMembers, Some(name.to_owned()), read).await
    }

    /// The measured facts about the members of a segment.
    pub async fn persona(
        self: &Arc<Self>,
        caller: &Caller,
        name: &str,
    ) -> Result<PersonaBody, Error> {
        let segment = name.to_owned();
        let read = move |population: &Population<'_>| {
            let (context, disclosure) = (population.context, population.context.disclosure());
            disclosure.require_data(disclosure.shows_data(&MEASURED_DATA), "a persona")?;
            let [mut channels, mut categories, mut friction, mut answers] =
                [const { Vec::new() }; 4];
            let definitions = &context.workspace.experience().definitions;
            let (sample, _) =
                population.sample(definitions, PERSONA_MEMBERS, |_, customer, disclosed| {
                    let moment = customer.at(population.at);
                    let own = moment.measures();
                    channels.extend(
                        own.channels.first().map(|(name, _)| disclosed.text(name).into_owned()),
                    );
                    categories.extend(
                        own.categories.iter().map(|(name, _)| disclosed.text(name).into_owned()),
                    );
                    friction
                        .extend(own.friction.reasons.iter().map(|reason| reason.name.to_owned()));
                    for (survey, last) in [("nps", own.nps), ("csat", own.csat), ("ces", own.ces)] {
                        answers.extend(last.map(|last| format!("{survey} {}", last.class)));
                    }
                    moment.work()
                })?;
            let [channels, categories, friction, answers] =
                [channels, categories, friction, answers].map(most_frequent);
            let says =
                description(context, population.segment.as_ref().map_or("", |row| &row.says))?;
            let (total, building) = (population.total()?, population.building());
            Ok(PersonaBody {
                segment,
                says,
                total,
                sample,
                channels,
                categories,
                friction,
                answers,
                building,
            })
        };
        self.read_population(caller, Action::ReadMeasures, Some(name.to_owned()), read).await
    }

    /// The result of each condition of a segment for a customer. The segment can be disabled.
    pub async fn explain_membership(
        self: &Arc<Self>,
        caller: &Caller,
        key: &str,
        name: &str,
    ) -> Result<MembershipBody, Error> {
        let (key, segment, at) = (profile_key(key)?, name.to_owned(), self.now());
        self.usage.check_lookups(caller, 1)?;
        let read = self.reads.read(caller, Action::ExplainMembership, move |context| {
            let condition = condition(&readable(context, &segment)?)?;
            let definitions =
                context.workspace.experience().definitions.with(&segment, condition.clone());
            let view = context.profile(&key)?;
            let body = evaluated(context, &view, &definitions, &mut 0, |customer, _| {
                let moment = customer.at(at);
                let explained = moment.explain(&condition);
                let conditions = explained.leaves.into_iter().map(|leaf| ConditionBody {
                    pointer: leaf.pointer,
                    holds: leaf.holds,
                    decides: leaf.decides,
                    inferred: leaf.is_inferred,
                    value: shown(&leaf.condition, leaf.value, context),
                    condition: leaf.condition,
                    since: leaf.since.map(|time| time.to_string()),
                });
                // An explanation also evaluates the leaves that do not decide.
                let (is_over, is_truncated) = (moment.is_over_budget(), customer.is_truncated());
                let member =
                    if is_over { customer.at(at).is_member(&segment) } else { explained.holds };
                let bounds = [
                    is_truncated.then_some(EvaluationBound::CustomerInteractions),
                    is_over.then_some(EvaluationBound::CustomerWork),
                ];
                MembershipBody {
                    id: id_text(view.canonical),
                    segment,
                    member,
                    conditions: conditions.collect(),
                    next_change: moment.next_change().map(|time| time.to_string()),
                    truncated: is_truncated || is_over,
                    bounds: bounds.into_iter().flatten().collect(),
                }
            })?;
            let message = "the customer has not granted the consent that the purpose needs";
            body.ok_or_else(|| Error::refused(ErrorCode::Forbidden, message))
        });
        read.await
    }
}

impl Population<'_> {
    pub(crate) fn total(&self) -> Result<u64, Error> {
        match &self.segment {
            Some(segment) if !self.is_audience => Ok(self.totals(&[segment])?[0]),
            None if !self.context.disclosure().needs_consent() => Ok(self.progress.customers),
            _ => {
                let mut total = 0;
                self.for_each(None, |_, _| {
                    total += 1;
                    Ok(true)
                })?;
                Ok(total)
            }
        }
    }

    /// Evaluates the first customers: a fair sample, because ids are hashes. Returns their number,
    /// and whether they were all. `visit` returns its work.
    fn sample(
        &self,
        definitions: &Definitions,
        customers_max: u64,
        mut visit: impl FnMut(IdentifierId, &Customer<'_>, &Disclosed<'_>) -> usize,
    ) -> Result<(u64, bool), Error> {
        let (mut customers, mut interactions, mut is_all) = (0, 0, true);
        let (mut work, began) = (0, Instant::now());
        self.for_each(None, |id, _| {
            is_all = customers < customers_max
                && interactions < SAMPLE_INTERACTIONS
                && work < SAMPLE_WORK
                && (customers == 0 || began.elapsed() < SAMPLE_TIME);
            if is_all && let Some(view) = self.context.customer(id)? {
                customers += 1;
                evaluated(
                    self.context,
                    &view,
                    definitions,
                    &mut interactions,
                    |customer, disclosed| work += visit(id, customer, disclosed),
                )?;
            }
            Ok(is_all)
        })?;
        Ok((customers, is_all))
    }

    /// The page with the first of these customers.
    pub(crate) fn page(
        &self,
        ids: &[IdentifierId],
        limit: usize,
        total: u64,
    ) -> Result<MembersBody, Error> {
        let members = ids.iter().take(limit).filter_map(|id| self.member(*id).transpose());
        let bounds = self.progress.bounds(self.segment.as_ref());
        Ok(MembersBody {
            members: members.collect::<Result<_, _>>()?,
            total,
            next: (ids.len() > limit).then(|| id_text(ids[limit - 1])),
            building: self.building(),
            truncated: bounds.iter().any(|bound| *bound != EvaluationBound::WorkspaceTurn),
            bounds,
            position: self.position.clone(),
            ..MembersBody::default()
        })
    }

    /// A customer as the caller may see it. None if its consent has just been withdrawn.
    pub(crate) fn member(&self, id: IdentifierId) -> Result<Option<SegmentMemberBody>, Error> {
        let body = self.candidate(id)?;
        if body.is_some() {
            self.context.noted(id);
        }
        Ok(body)
    }

    /// The same for a customer whom the response may leave out. The audit record lacks her so far.
    pub(crate) fn candidate(&self, id: IdentifierId) -> Result<Option<SegmentMemberBody>, Error> {
        let context = self.context;
        context.view.refund(context.view.spent());
        let mut body = SegmentMemberBody { id: id_text(id), ..Default::default() };
        if let Some(segment) = &self.segment {
            let standings = standings_of(&context.view, context.workspace.id, id)?;
            body.since =
                standings.segments.get(&segment.id).and_then(|own| Some(own.since?.to_string()));
        }
        let Some(view) = context.customer(id)? else { return Ok(Some(body)) };
        let mut folded = context.fold(&view)?;
        let needed = self.segment.as_ref().and_then(|row| row.purpose.as_ref());
        // The rows can be behind, and an opt-out holds at once.
        if self.is_audience && needed.is_some_and(|one| !folded.profile.has_granted(one, self.at)) {
            return Ok(None);
        }
        let disclosed = context.disclosed_of(&view, &folded);
        let listed = context.listed(&view, &mut folded.profile)?;
        let shows =
            |section, name: &str| disclosed.names(section).is_some_and(|names| names.include(name));
        if shows(Section::Identifiers, "user_id") {
            let login = context.present_login(&listed)?;
            body.user_id = login.map(|login| disclosed.identifier("user_id", login).into_owned());
        }
        if shows(Section::Identifiers, "email") {
            let shows_trait =
                shows(Section::Traits, "email") && !context.disclosure().hides_identifiers();
            let address = present_address(context, &listed, &folded.profile, shows_trait);
            body.email = address.map(|address| disclosed.identifier("email", address).into_owned());
        }
        body.name = customer_name(&folded.profile, &disclosed);
        Ok(disclosed.has_consent().then_some(body))
    }
}

/// Calls `read` with a customer who has granted the consent of the purpose, and counts the
/// interactions.
pub(crate) fn evaluated<T>(
    context: &ReadContext<'_>,
    view: &ProfileView,
    definitions: &Definitions,
    interactions: &mut u64,
    read: impl FnOnce(&Customer<'_>, &Disclosed<'_>) -> T,
) -> Result<Option<T>, Error> {
    let folded = context.fold(view)?;
    let disclosed = context.disclosed_of(view, &folded);
    let past = recorded_past(context, view, &folded, definitions, Depth::Notable)?;
    *interactions += past.interactions;
    Ok(disclosed.has_consent().then(|| read(&past.customer(), &disclosed)))
}

/// A compared value, unless it is the customer's own and the caller does not see identifiers: it
/// can be one.
fn shown(condition: &Value, value: Value, context: &ReadContext<'_>) -> Value {
    let is_own = ["trait", "computed", "preference", "group"]
        .iter()
        .any(|leaf| condition.get(leaf).is_some());
    let is_computed = !is_own && (value.is_number() || value.is_boolean());
    if is_computed || !context.disclosure().hides_identifiers() { value } else { Value::Null }
}

/// The email address of a customer. The trait has the present one, and the identifiers also have
/// earlier ones. Unless the caller sees the trait, it only chooses among them.
fn present_address<'a>(
    context: &ReadContext<'_>,
    view: &'a ProfileView,
    profile: &'a Profile,
    shows_trait: bool,
) -> Option<&'a str> {
    let first = identifier(context, view, "email")?;
    let held = profile.rollup.traits.in_force().find(|held| held.subject == "email");
    let stated = match held.map(|held| &held.entry.value) {
        Some(acquaint_profile::Value::Null) => return None,
        Some(acquaint_profile::Value::String(text)) if text.contains('@') => text.trim(),
        _ => return Some(first),
    };
    if shows_trait && stated.len() <= NAME_CHARACTERS_MAX {
        return Some(stated);
    }
    let members = view.members.iter().filter(|one| context.namespace(one.rank.0) == "email");
    let mut own = members.flat_map(|one| &one.identifiers).map(|one| one.canonical.as_str());
    Some(own.find(|one| one.eq_ignore_ascii_case(stated)).unwrap_or(first))
}

/// The first identifier of a profile in a namespace.
pub(crate) fn identifier<'v>(
    context: &ReadContext<'_>,
    view: &'v ProfileView,
    namespace: &str,
) -> Option<&'v str> {
    let member =
        view.members.iter().find(|member| context.namespace(member.rank.0) == namespace)?;
    Some(&member.identifiers.first()?.canonical)
}

/// The token of a page without the size of the audience, and this size if it has one.
fn split_total(page: Option<&str>) -> Result<(Option<&str>, Option<u64>), Error> {
    match page.and_then(|page| page.split_once(TOTAL_MARK)) {
        Some((id, total)) => {
            Ok((Some(id), Some(total.parse().map_err(|_| Error::unknown_page())?)))
        }
        None => Ok((page, None)),
    }
}

/// The customer before a page, and the size of the page.
pub(crate) fn page_of(
    page: Option<&str>,
    limit: Option<usize>,
) -> Result<(Option<IdentifierId>, usize), Error> {
    let after = page.map(str::parse::<ProfileId>).transpose().map_err(|_| Error::unknown_page())?;
    Ok((
        after.map(|id| IdentifierId(id.0.0)),
        page_size(limit, MEMBERS_PAGE_DEFAULT, MEMBERS_PAGE_MAX)?,
    ))
}

fn id_text(id: IdentifierId) -> String {
    ProfileId(stored(id)).to_string()
}

fn most_frequent(names: Vec<String>) -> Vec<CountBody> {
    let mut counts = BTreeMap::new();
    names.into_iter().for_each(|name| *counts.entry(name).or_default() += 1);
    let mut counts: Vec<_> =
        counts.into_iter().map(|(name, count)| CountBody { name, count }).collect();
    counts.sort_by_key(|one| Reverse(one.count));
    counts.truncate(PERSONA_ENTRIES);
    counts
}
