//! The measures of a population, and the customers behind each number.

use std::ops::RangeInclusive;
use std::sync::Arc;

use acquaint_access::{Action, Caller, Scope, with_sections};
use acquaint_api::experience::{
    MeasureBody, MeasureGroupBody, MeasureQuery, MeasuresBody, MembersBody, PopulationQuery,
};
use acquaint_cx::{By, Data, Figure, Measure, Outcome, Question, Sum};
use acquaint_error::Error;
use acquaint_profile::{Day, Timestamp};
use acquaint_query::json_number;

use crate::Segments;
use crate::masks::USUAL_CHANNELS;
use crate::members::page_of;
use crate::population::Population;
use crate::segments::{duration_ms, invalid};

const DAY_MS: i64 = 86_400_000;
/// The period of a measure that needs one.
const PERIOD_DAYS_DEFAULT: u32 = 30;
/// The customers who must share the name of a group, so that it is no identifier of one of them.
const SHARERS_MIN: u64 = 5;

impl Segments {
    /// All measures that the caller may read.
    pub async fn measures(
        self: &Arc<Self>,
        caller: &Caller,
        query: &PopulationQuery,
    ) -> Result<MeasuresBody, Error> {
        let days = self.period(query)?;
        let read = move |population: &Population<'_>| {
            let questions = Measure::all().map(|measure| question(measure, &days));
            let questions: Vec<_> = questions.filter(|one| population.shows(one)).collect();
            let outcomes = questions.iter().zip(population.sum(&questions)?);
            let measures = outcomes.map(|(question, outcome)| population.body(question, outcome));
            Ok(MeasuresBody { measures: measures.collect() })
        };
        self.read_population(caller, Action::ReadMeasures, query.segment.clone(), read).await
    }

    /// One measure, whole and by groups.
    pub async fn measure(
        self: &Arc<Self>,
        caller: &Caller,
        name: &str,
        query: &MeasureQuery,
    ) -> Result<MeasureBody, Error> {
        if query.group.is_some()
            || query.class.is_some()
            || query.page.is_some()
            || query.limit.is_some()
        {
            return Err(invalid(
                "`group`, `class`, `limit` and `page` belong to /v1/measures/{name}/customers",
            ));
        }
        let question = self.question(caller, name, query)?;
        let read = move |population: &Population<'_>| {
            Ok(population.body(&question, population.outcome(&question)?))
        };
        self.read_population(caller, Action::ReadMeasures, query.segment.clone(), read).await
    }

    /// A page of the customers that a measure, or one of its groups or classes, rests on.
    pub async fn measure_customers(
        self: &Arc<Self>,
        caller: &Caller,
        name: &str,
        query: &MeasureQuery,
    ) -> Result<MembersBody, Error> {
        let mut question = self.question(caller, name, query)?;
        let (after, limit) = page_of(query.page.as_deref(), query.limit)?;
        let MeasureQuery { segment, group, class, .. } = query.clone();
        if group.is_some() && question.by.is_none() {
            return Err(invalid("`group` requires `by`"));
        }
        let read = move |population: &Population<'_>| {
            // The sum decides on the currency or scale, and on the agents that are shown.
            let Outcome { unit, groups, .. } = population.outcome(&question)?;
            question.unit = unit;
            let (mut ids, mut total) = (Vec::new(), 0);
            if group.as_ref().is_none_or(|group| groups.iter().any(|(key, _)| key == group)) {
                population.for_each(None, |id, encoded| {
                    if question.includes(
                        &encoded.contribution()?,
                        group.as_deref(),
                        class.as_deref(),
                    ) {
                        total += 1;
                        ids.extend((Some(id) > after && ids.len() <= limit).then_some(id));
                    }
                    Ok(true)
                })?;
            }
            population.page(&ids, limit, total)
        };
        self.read_population(caller, Action::ReadMembers, segment, read).await
    }

    fn question(
        &self,
        caller: &Caller,
        name: &str,
        query: &MeasureQuery,
    ) -> Result<Question, Error> {
        let measure = Measure::parse(name)
            .map_err(|error| invalid(format!("unknown measure `{name}`: {error}")))?;
        let MeasureQuery { segment, from, to, within, by, basis, currency, scale, .. } =
            query.clone();
        let by = by.map(|by| By::parse(&by)).transpose().map_err(invalid)?;
        if by == Some(By::Agent) {
            caller.require(Scope::Admin)?;
        }
        let newest_only = match basis.as_deref() {
            None | Some("responses") => false,
            Some("customers") => true,
            Some(_) => return Err(invalid("unknown `basis`: expected responses or customers")),
        };
        let days = self.period(&PopulationQuery { segment, from, to, within })?;
        let unit = currency.map(|code| code.to_uppercase()).or(scale);
        Ok(Question { by, newest_only, unit, ..question(measure, &days) })
    }

    /// The days of a query. Without a start, they begin with day 0.
    pub(crate) fn period(&self, query: &PopulationQuery) -> Result<RangeInclusive<Day>, Error> {
        let to = day("to", query.to.as_deref())?.unwrap_or(self.now().day());
        let from = match (day("from", query.from.as_deref())?, &query.within) {
            (Some(_), Some(_)) => return Err(invalid("`within` contradicts `from`")),
            (from, None) => from.unwrap_or(Day(0)),
            (None, Some(within)) => {
                let ms = duration_ms(within).filter(|ms| *ms > 0 && ms % DAY_MS == 0);
                let ms =
                    ms.ok_or_else(|| invalid("`within`: expected whole days, such as `30d`"))?;
                first_day(to, u32::try_from(ms / DAY_MS).unwrap_or(u32::MAX))
            }
        };
        if from > to { Err(invalid("`from` is after `to`")) } else { Ok(from..=to) }
    }
}

impl Population<'_> {
    /// Whether the caller may read all the data of a question.
    pub(crate) fn shows(&self, question: &Question) -> bool {
        let workspace = self.context.workspace;
        let mut reads = with_sections(
            question.reads(&workspace.experience.definitions),
            &workspace.story.aliases,
        );
        reads
            .retain(|data| *data != Data::Texts || workspace.experience.stage_reads.contains(data));
        // A profile has sums. The days of single answers and orders are a part of the interactions.
        reads.extend(
            (question.by.is_some() || question.from > Day(0) || question.to < self.at.day())
                .then_some(Data::Interactions),
        );
        self.context.disclosure().shows_data(&reads)
    }

    fn outcome(&self, question: &Question) -> Result<Outcome, Error> {
        let what = format!("the measure `{}`", question.measure.name());
        self.context.disclosure().require_data(self.shows(question), &what)?;
        Ok(self.sum(std::slice::from_ref(question))?.remove(0))
    }

    /// Answers questions in one pass over the customers.
    pub(crate) fn sum(&self, questions: &[Question]) -> Result<Vec<Outcome>, Error> {
        let sums = questions.iter().cloned().map(Sum::new).collect::<Result<Vec<_>, _>>();
        let mut sums = sums.map_err(invalid)?;
        self.for_each(None, |_, encoded| {
            let contribution = encoded.contribution()?;
            sums.iter_mut().for_each(|sum| sum.add(&contribution));
            Ok(true)
        })?;
        let mut outcomes: Vec<_> = sums.into_iter().map(Sum::finish).collect();
        for (question, outcome) in questions.iter().zip(&mut outcomes) {
            if self.context.disclosure().hides_identifiers()
                && matches!(
                    question.by,
                    Some(By::Channel | By::Touchpoint | By::Survey | By::Agent)
                )
            {
                self.hide_identifiers(outcome);
            }
        }
        Ok(outcomes)
    }

    /// Leaves out the groups whose names, which senders choose, can contain an identifier.
    fn hide_identifiers(&self, outcome: &mut Outcome) {
        let workspace = self.context.workspace;
        let disclosed = self.context.disclosure().of_customer(workspace, [], true);
        let (settings, before) =
            (workspace.experience.definitions.settings().to_json(), outcome.groups.len());
        outcome.groups.retain(|(name, figure)| {
            let mut declared = settings["touchpoint"].as_array().into_iter().flatten();
            declared.any(|one| one["name"] == name.as_str())
                || USUAL_CHANNELS.contains(&name.as_str())
                || figure.customers >= SHARERS_MIN && disclosed.text(name) == name.as_str()
        });
        outcome.hidden_groups += (before - outcome.groups.len()) as u64;
    }

    fn body(&self, question: &Question, outcome: Outcome) -> MeasureBody {
        let MeasureGroupBody { value, n, customers, num, den, classes, .. } =
            group((String::new(), outcome.total));
        MeasureBody {
            name: question.measure.name().to_owned(),
            says: question.measure.says().to_owned(),
            unit: question.measure.unit().to_owned(),
            from: (question.from > Day(0)).then(|| question.from.to_string()),
            to: question.to.to_string(),
            value,
            n,
            customers,
            num,
            den,
            classes,
            groups: outcome.groups.into_iter().map(group).collect(),
            measured_in: outcome.unit,
            also_in: outcome.other_units,
            hidden_groups: outcome.hidden_groups,
            left_out: outcome.left_out,
            truncated: outcome.truncated,
            building: self.building(),
        }
    }
}

pub(crate) fn question(measure: Measure, days: &RangeInclusive<Day>) -> Question {
    let (from, to) = days.clone().into_inner();
    let lacks_period = from == Day(0) && measure.needs_period();
    Question::new(measure, if lacks_period { first_day(to, PERIOD_DAYS_DEFAULT) } else { from }, to)
}

/// The question for a measure that the program names.
pub(crate) fn named(
    name: &str,
    by: Option<By>,
    days: &RangeInclusive<Day>,
) -> Result<Question, Error> {
    let measure = Measure::parse(name).map_err(|error| Error::Inconsistent(error.to_string()))?;
    Ok(Question { by, ..question(measure, days) })
}

pub(crate) fn first_day(last: Day, days: u32) -> Day {
    Day(last.0.saturating_sub(days - 1))
}

pub(crate) fn group((key, figure): (String, Figure)) -> MeasureGroupBody {
    MeasureGroupBody {
        key,
        value: figure.value.and_then(json_number),
        n: figure.n,
        customers: figure.customers,
        num: json_number(figure.num),
        den: figure.den,
        classes: figure.classes.into_iter().collect(),
    }
}

/// Parses a day. A time stands for its UTC day.
pub(crate) fn day(name: &str, text: Option<&str>) -> Result<Option<Day>, Error> {
    let parse = |text| {
        Timestamp::parse_rfc3339(&format!("{text}T00:00:00Z"))
            .or_else(|_| Timestamp::parse_rfc3339(text))
    };
    let day = text.map(|text| parse(text).map(Timestamp::day)).transpose();
    day.map_err(|_| invalid(format!("`{name}`: expected a day such as 2026-01-31")))
}
