//! The measures of a population, and the customers behind each number.

mod pass;
pub(crate) mod period;
mod ranking;

use std::sync::Arc;

use acquaint_access::{Action, Caller, Scope};
use acquaint_api::experience::{
    IntervalBody, MeasureBody, MeasureGroupBody, MeasureQuery, MeasuresBody, MembersBody,
    PopulationQuery, PreviousBody,
};
use acquaint_error::Error;
use acquaint_experience_model::{By, Figure, Interval, Measure, Outcome, Question, Selection, Sum};
use acquaint_experience_rows::{HasExperience, with_sections};
use acquaint_profile::Day;
use acquaint_profile::reading::Data;
use acquaint_query::json_number;

use crate::Segments;
use crate::masks::USUAL_CHANNELS;
use crate::measures::period::Period;
use crate::members::page_of;
use crate::population::Population;
use crate::segments::invalid;

/// The customers who must share the name of a group, so that it is no identifier of one of them.
pub(crate) const SHARERS_MIN: u64 = 5;

impl Segments {
    /// All measures that the caller may read.
    pub async fn measures(
        self: &Arc<Self>,
        caller: &Caller,
        query: &PopulationQuery,
    ) -> Result<MeasuresBody, Error> {
        let period = self.period(caller, query)?;
        let read = move |population: &Population<'_>| {
            let questions = population.shown_questions(&period);
            Ok(MeasuresBody { measures: population.bodies(&questions, &period.warnings)? })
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
        let (question, warnings) = self.question(caller, name, query)?;
        let read = move |population: &Population<'_>| {
            population.require(&question)?;
            Ok(population.bodies(&[question], &warnings)?.remove(0))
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
        let (question, warnings) = self.question(caller, name, query)?;
        let (after, limit) = page_of(query.page.as_deref(), query.limit)?;
        let (segment, query) = (query.segment.clone(), query.clone());
        let read = move |population: &Population<'_>| {
            let (mut ids, mut total) = (Vec::new(), 0);
            if let Some(selection) = population.select(&question, &query)? {
                population.for_each(None, |id, encoded| {
                    if selection.can_include(encoded.outline())
                        && selection.includes(&encoded.contribution()?)
                    {
                        total += 1;
                        ids.extend((Some(id) > after && ids.len() <= limit).then_some(id));
                    }
                    Ok(true)
                })?;
            }
            Ok(MembersBody { warnings, ..population.page(&ids, limit, total)? })
        };
        self.read_population(caller, Action::ReadMembers.on("measure bucket"), segment, read).await
    }

    /// The question of a query, and the warnings about its period.
    pub(crate) fn question(
        &self,
        caller: &Caller,
        name: &str,
        query: &MeasureQuery,
    ) -> Result<(Question, Vec<String>), Error> {
        let measure = Measure::parse(name)
            .map_err(|error| invalid(format!("unknown measure `{name}`: {error}")))?;
        let MeasureQuery { segment, from, to, within, by, basis, currency, scale, .. } =
            query.clone();
        let by = by.map(|by| By::parse(&by)).transpose().map_err(invalid)?;
        if query.group.is_some() && by.is_none() {
            return Err(invalid("`group` requires `by`"));
        }
        if by == Some(By::Agent) {
            caller.require(Scope::Admin)?;
        }
        let newest_only = match basis.as_deref() {
            None | Some("responses") => false,
            Some("customers") => true,
            Some(_) => return Err(invalid("unknown `basis`: expected responses or customers")),
        };
        let period = self.period(caller, &PopulationQuery { segment, from, to, within })?;
        let unit = currency.map(|code| code.to_uppercase()).or(scale);
        Ok((Question { by, newest_only, unit, ..period.question(measure) }, period.warnings))
    }
}

impl Population<'_> {
    /// Whether the caller may read all the data of a question.
    pub(crate) fn shows(&self, question: &Question) -> bool {
        let workspace = self.context.workspace;
        let mut reads = with_sections(
            question.reads(&workspace.experience().definitions),
            &workspace.story.aliases,
        );
        reads.retain(|data| {
            *data != Data::Texts || workspace.experience().stage_reads.contains(data)
        });
        // A profile has sums. The days of single answers and orders are a part of the interactions.
        reads.extend(
            (question.by.is_some()
                || question.from > Day(0)
                || question.to < self.zone().day(self.at))
            .then_some(Data::Interactions),
        );
        self.context.disclosure().shows_data(&reads)
    }

    /// The questions for the totals that the caller may read.
    pub(crate) fn shown_questions(&self, period: &Period) -> Vec<Question> {
        let questions = Measure::all().map(|measure| period.question(measure));
        questions.filter(|one| self.shows(one)).collect()
    }

    pub(crate) fn require(&self, question: &Question) -> Result<(), Error> {
        let what = format!("the measure `{}`", question.measure.name());
        Ok(self.context.disclosure().require_data(self.shows(question), &what)?)
    }

    /// The customers that a query lists. None if its group is unknown or hidden.
    fn select(
        &self,
        question: &Question,
        query: &MeasureQuery,
    ) -> Result<Option<Selection>, Error> {
        self.require(question)?;
        let group = query.group.as_deref();
        let mut question = Question { by: group.and(question.by), ..question.clone() };
        // The sum decides on the currency or scale, and on the groups that are shown.
        if group.is_some() || matches!(question.measure.unit(), "money" | "score") {
            let Outcome { unit, groups, .. } = self.sum(std::slice::from_ref(&question))?.remove(0);
            if group.is_some_and(|group| groups.iter().all(|(key, _)| key != group)) {
                return Ok(None);
            }
            question.unit = unit;
        }
        question.select(group, query.class.as_deref()).map(Some).map_err(invalid)
    }

    /// Answers questions in one pass over the customers.
    pub(crate) fn sum(&self, questions: &[Question]) -> Result<Vec<Outcome>, Error> {
        let sums = questions.iter().zip(self.add_up(questions)?);
        Ok(sums.map(|(question, sum)| self.finish(question, sum)).collect())
    }

    /// The same as responses, each with the period before.
    fn bodies(
        &self,
        questions: &[Question],
        warnings: &[String],
    ) -> Result<Vec<MeasureBody>, Error> {
        let mut sums = self.add_up(&with_earlier(questions))?.into_iter();
        Ok(self.bodies_of(questions, &mut sums, warnings))
    }

    /// The same from the next sums, which are those of [`with_earlier`].
    pub(crate) fn bodies_of(
        &self,
        questions: &[Question],
        sums: &mut impl Iterator<Item = Sum>,
        warnings: &[String],
    ) -> Vec<MeasureBody> {
        let own = Vec::from_iter(sums.take(questions.len()));
        let bodies = questions.iter().zip(own).map(|(question, sum)| {
            let mut body = self.body(question, self.finish(question, sum));
            if let Some(Question { from, to, .. }) = question.previous()
                && let Some(sum) = sums.next()
            {
                let Outcome { total, unit, .. } = sum.finish_in(body.measured_in.as_deref());
                let MeasureGroupBody { value, n, interval, .. } = group((String::new(), total));
                let (from, to) = (from.to_string(), to.to_string());
                body.previous = Some(PreviousBody { from, to, value, n, interval });
                body.measured_in = body.measured_in.or(unit);
            }
            MeasureBody { warnings: warnings.to_vec(), ..body }
        });
        bodies.collect()
    }

    pub(crate) fn finish(&self, question: &Question, sum: Sum) -> Outcome {
        let mut outcome = sum.finish();
        if self.context.disclosure().hides_identifiers()
            && matches!(
                question.by,
                Some(By::Channel | By::Touchpoint | By::Survey | By::Agent | By::Topic)
            )
        {
            self.hide_identifiers(&mut outcome);
        }
        outcome
    }

    /// Leaves out the groups whose names, which senders choose, can contain an identifier.
    fn hide_identifiers(&self, outcome: &mut Outcome) {
        let workspace = self.context.workspace;
        let disclosed = self.context.disclosure().of_customer(workspace, [], true);
        let (settings, before) =
            (workspace.experience().definitions.settings().to_json(), outcome.groups.len());
        outcome.groups.retain(|(name, figure)| {
            let mut declared = settings["touchpoint"].as_array().into_iter().flatten();
            declared.any(|one| one["name"] == name.as_str())
                || USUAL_CHANNELS.contains(&name.as_str())
                || figure.customers >= SHARERS_MIN && disclosed.text(name) == name.as_str()
        });
        outcome.hidden_groups += (before - outcome.groups.len()) as u64;
    }

    fn body(&self, question: &Question, outcome: Outcome) -> MeasureBody {
        let MeasureGroupBody { value, n, customers, num, den, classes, interval, inferred, .. } =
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
            interval,
            inferred,
            time_zone: Some(self.zone().name().to_owned()),
            ..MeasureBody::default()
        }
    }
}

/// Questions, followed by those about their periods before.
pub(crate) fn with_earlier(questions: &[Question]) -> Vec<Question> {
    questions.iter().cloned().chain(questions.iter().filter_map(Question::previous)).collect()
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
        interval: figure.interval.and_then(interval),
        inferred: Some(figure.inferred).filter(|count| *count > 0),
    }
}

fn interval(Interval { low, high }: Interval) -> Option<IntervalBody> {
    Some(IntervalBody { low: json_number(low)?, high: json_number(high)? })
}
