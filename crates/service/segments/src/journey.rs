//! The journey of a population, and the recent comments of its dissatisfied customers.

use std::cmp::Reverse;
use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use acquaint_access::{Action, Caller};
use acquaint_api::experience::{
    CommentBody, CommentsBody, JourneyBody, JourneyStageBody, JourneyStepBody, PopulationQuery,
    TouchpointBody,
};
use acquaint_cx::{By, Data};
use acquaint_error::Error;
use acquaint_query::json_number;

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

impl Segments {
    /// The stages, the steps between them, and the touchpoints.
    pub async fn journey(
        self: &Arc<Self>,
        caller: &Caller,
        query: &PopulationQuery,
    ) -> Result<JourneyBody, Error> {
        let period = self.period(caller, query)?;
        let of_stages = ["stages", "transitions"].map(|name| period.named(name, Some(By::Stage)));
        let of_touchpoints = OF_TOUCHPOINTS.map(|name| period.named(name, Some(By::Touchpoint)));
        let questions =
            of_stages.into_iter().chain(of_touchpoints).collect::<Result<Vec<_>, _>>()?;
        let read = move |population: &Population<'_>| {
            let (context, is_visible) =
                (population.context, questions.iter().all(|one| population.shows(one)));
            context.disclosure().require_data(is_visible, "the journey")?;
            let settings = context.workspace.experience.definitions.settings();
            let mut groups = population.sum(&questions)?.into_iter().map(|outcome| outcome.groups);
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
            Ok(JourneyBody {
                stages,
                transitions,
                touchpoints,
                building: population.building(),
                warnings: period.warnings,
            })
        };
        self.read_population(caller, Action::ReadMeasures, query.segment.clone(), read).await
    }

    /// The texts of the latest negative answers.
    pub async fn comments(
        self: &Arc<Self>,
        caller: &Caller,
        query: &PopulationQuery,
    ) -> Result<CommentsBody, Error> {
        let Period { days, warnings, .. } = self.period(caller, query)?;
        let read = move |population: &Population<'_>| {
            let (context, disclosure) = (population.context, population.context.disclosure());
            disclosure.require_data(
                disclosure.shows_data(&[Data::Surveys, Data::Interactions]),
                "comments",
            )?;
            let mut latest = BTreeSet::new();
            population.for_each(None, |id, encoded| {
                let day = encoded.outline().last_complaint().filter(|day| day >= days.start());
                latest.extend(day.map(|day| (days.contains(&day), day, id)));
                if latest.len() > COMPLAINERS_MAX {
                    latest.pop_first();
                }
                Ok(true)
            })?;
            let (definitions, mut comments) =
                (&context.workspace.experience.definitions, Vec::<(_, _, _)>::new());
            for candidate @ (_, day, id) in latest.into_iter().rev() {
                // A customer whose last complaint is older than a full list adds nothing to it.
                if let Some(&(oldest, _, _)) = comments.get(COMMENTS_MAX - 1)
                    && day < population.zone().day(oldest)
                {
                    continue;
                }
                let Some((member, view)) = population.member(id)?.zip(context.customer(id)?) else {
                    continue;
                };
                evaluated(context, &view, definitions, &mut 0, |customer, disclosed| {
                    let own = customer.comments().into_iter().filter(|one| {
                        one.is_negative && days.contains(&population.zone().day(one.time))
                    });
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
            let comments = comments.into_iter().map(|(_, _, body)| body).collect();
            Ok(CommentsBody { comments, building: population.building(), warnings })
        };
        self.read_population(caller, Action::ReadMembers, query.segment.clone(), read).await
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
