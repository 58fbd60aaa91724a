//! The journey of a population, and the recent comments of its dissatisfied customers.

use std::cmp::Reverse;
use std::collections::{BTreeMap, BTreeSet};
use std::ops::RangeInclusive;
use std::sync::Arc;

use acquaint_access::{Action, Caller};
use acquaint_api::experience::{
    CommentBody, CommentsBody, JourneyBody, JourneyStageBody, JourneyStepBody, PopulationQuery,
    TouchpointBody,
};
use acquaint_error::Error;
use acquaint_experience_model::{By, Outline, Question, Sum};
use acquaint_experience_rows::HasExperience;
use acquaint_identity::IdentifierId;
use acquaint_profile::Day;
use acquaint_profile::reading::Data;
use acquaint_query::json_number;
use parking_lot::Mutex;

use crate::Segments;
use crate::measures::group;
use crate::measures::period::Period;
use crate::members::evaluated;
use crate::population::Population;

/// The measures of each touchpoint.
const OF_TOUCHPOINTS: [&str; 7] =
    ["touches", "friction", "drop_offs", "nps", "csat", "ces", "peak_end"];
/// The comments of a response, and the latest complainers that they are taken from.
const COMMENTS_MAX: usize = 20;
const COMPLAINERS_MAX: usize = 100;

/// The customers with the latest negative answers that have a text.
pub(crate) struct Complainers {
    days: RangeInclusive<Day>,
    /// Whether the last one is in the period, its day, and the customer.
    latest: Mutex<BTreeSet<(bool, Day, IdentifierId)>>,
}

impl Complainers {
    pub(crate) fn new(period: &Period) -> Self {
        Self { days: period.days.clone(), latest: Mutex::default() }
    }

    pub(crate) fn add(&self, id: IdentifierId, outline: &Outline) {
        let Some(day) = outline.last_complaint().filter(|day| day >= self.days.start()) else {
            return;
        };
        let mut latest = self.latest.lock();
        latest.insert((self.days.contains(&day), day, id));
        if latest.len() > COMPLAINERS_MAX {
            latest.pop_first();
        }
    }
}

/// The questions behind a journey.
pub(crate) fn journey_questions(period: &Period) -> Result<Vec<Question>, Error> {
    let of_stages = ["stages", "transitions"].map(|name| period.named(name, Some(By::Stage)));
    let of_touchpoints = OF_TOUCHPOINTS.map(|name| period.named(name, Some(By::Touchpoint)));
    of_stages.into_iter().chain(of_touchpoints).collect()
}

impl Segments {
    /// The stages, the steps between them, and the touchpoints.
    pub async fn journey(
        self: &Arc<Self>,
        caller: &Caller,
        query: &PopulationQuery,
    ) -> Result<JourneyBody, Error> {
        let period = self.period(caller, query)?;
        let questions = journey_questions(&period)?;
        let read = move |population: &Population<'_>| {
            population.require_journey(&questions)?;
            Ok(population.journey(&questions, population.add_up(&questions)?, &period))
        };
        self.read_population(caller, Action::ReadMeasures, query.segment.clone(), read).await
    }

    /// The texts of the latest negative answers.
    pub async fn comments(
        self: &Arc<Self>,
        caller: &Caller,
        query: &PopulationQuery,
    ) -> Result<CommentsBody, Error> {
        let period = self.period(caller, query)?;
        let read = move |population: &Population<'_>| {
            population.require_comments()?;
            let complainers = Complainers::new(&period);
            population.add_up_visiting(&[], &|id, outline| complainers.add(id, outline))?;
            population.comments(complainers, &period)
        };
        self.read_population(
            caller,
            Action::ReadMembers.on("journey comments"),
            query.segment.clone(),
            read,
        )
        .await
    }
}

impl Population<'_> {
    pub(crate) fn require_journey(&self, questions: &[Question]) -> Result<(), Error> {
        let is_visible = questions.iter().all(|one| self.shows(one));
        Ok(self.context.disclosure().require_data(is_visible, "the journey")?)
    }

    pub(crate) fn require_comments(&self) -> Result<(), Error> {
        let disclosure = self.context.disclosure();
        let is_visible = disclosure.shows_data(&[Data::Surveys, Data::Interactions]);
        Ok(disclosure.require_data(is_visible, "comments")?)
    }

    /// The journey from the sums of its questions.
    pub(crate) fn journey(
        &self,
        questions: &[Question],
        sums: impl IntoIterator<Item = Sum>,
        period: &Period,
    ) -> JourneyBody {
        let settings = self.context.workspace.experience().definitions.settings();
        let mut groups = questions.iter().zip(sums).map(|(one, sum)| self.finish(one, sum).groups);
        let reached: BTreeMap<_, _> = groups.next().into_iter().flatten().collect();
        let stages = settings.stages().map(|name| JourneyStageBody {
            name: name.to_owned(),
            customers: reached.get(name).map_or(0, |figure| figure.customers),
        });
        let transitions = groups.next().into_iter().flatten().filter_map(|(key, figure)| {
            let (from, to) = key.split_once('>')?;
            Some(JourneyStepBody { from: from.to_owned(), to: to.to_owned(), count: figure.n })
        });
        let mut measured = BTreeMap::<String, BTreeMap<_, _>>::new();
        for (measure, groups) in OF_TOUCHPOINTS.into_iter().zip(groups) {
            for one in groups.into_iter().map(group) {
                measured.entry(one.key.clone()).or_default().insert(measure.to_owned(), one);
            }
        }
        let touchpoints = measured.into_iter().map(|(name, measures)| TouchpointBody {
            moment_of_truth: settings.is_moment_of_truth(&name),
            name,
            measures,
        });
        let mut touchpoints: Vec<_> = touchpoints.collect();
        touchpoints.sort_by(|a, b| trouble(b).total_cmp(&trouble(a)));
        let (stages, transitions) = (stages.collect(), transitions.collect());
        let (building, warnings) = (self.building(), period.warnings.clone());
        JourneyBody { stages, transitions, touchpoints, building, warnings }
    }

    /// Reads the comments of these customers.
    pub(crate) fn comments(
        &self,
        Complainers { days, latest }: Complainers,
        period: &Period,
    ) -> Result<CommentsBody, Error> {
        let context = self.context;
        let (definitions, mut comments) =
            (&context.workspace.experience().definitions, Vec::<(_, _, _)>::new());
        for candidate @ (_, day, id) in latest.into_inner().into_iter().rev() {
            // A customer whose last complaint is older than a full list adds nothing to it.
            if let Some(&(oldest, _, _)) = comments.get(COMMENTS_MAX - 1)
                && day < self.zone().day(oldest)
            {
                continue;
            }
            let Some((member, view)) = self.candidate(id)?.zip(context.customer(id)?) else {
                continue;
            };
            evaluated(context, &view, definitions, &mut 0, |customer, disclosed| {
                let own = customer
                    .comments()
                    .into_iter()
                    .filter(|one| one.is_negative && days.contains(&self.zone().day(one.time)));
                comments.extend(own.take(COMMENTS_MAX).map(|one| {
                    let body = CommentBody {
                        customer: member.clone(),
                        time: one.time.to_string(),
                        survey: one.survey.to_owned(),
                        score: json_number(one.score),
                        text: disclosed.text(&one.text).into_owned(),
                        touchpoint: disclosed.text(&one.touchpoint).into_owned(),
                    };
                    (one.time, candidate, body)
                }));
            })?;
            comments.sort_by_key(|(time, candidate, _)| (Reverse(*time), *candidate));
            comments.truncate(COMMENTS_MAX);
        }
        for (_, (_, _, id), _) in &comments {
            context.noted(*id);
        }
        let comments = comments.into_iter().map(|(_, _, body)| body).collect();
        Ok(CommentsBody { comments, building: self.building(), warnings: period.warnings.clone() })
    }
}

/// The friction events and the detractors of a touchpoint, for one touch.
fn trouble(touchpoint: &TouchpointBody) -> f64 {
    let measure = |name: &str| touchpoint.measures.get(name);
    let friction: u64 = measure("friction").iter().flat_map(|one| one.classes.values()).sum();
    let detractors = measure("nps").and_then(|one| one.classes.get("detractor")).unwrap_or(&0);
    let touches = measure("touches").map_or(1, |one| one.n);
    (friction + detractors) as f64 / touches as f64
}
