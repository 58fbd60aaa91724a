//! All figures of the overview page, from one pass over the customers.

use std::sync::Arc;

use acquaint_access::{Action, Caller};
use acquaint_api::experience::{MeasureBody, MeasureQuery, Overview, PopulationQuery};
use acquaint_error::Error;
use acquaint_experience_model::{Measure, Question, Sum};

use crate::Segments;
use crate::journey::{Complainers, journey_questions};
use crate::measures::period::Period;
use crate::measures::with_earlier;
use crate::population::Population;
use crate::segments::invalid;

/// A question with the warnings about its period.
type Asked = Result<(Question, Vec<String>), Error>;

/// The sums of one pass. Each part takes back those that it has added, in the same order.
#[derive(Default)]
struct Pass {
    questions: Vec<Question>,
    sums: std::vec::IntoIter<Sum>,
}

impl Pass {
    /// Adds a single measure, if the caller may read it.
    fn add(&mut self, population: &Population<'_>, asked: Asked) -> Asked {
        let (question, warnings) = asked?;
        population.require(&question)?;
        // An invalid question must not fail the other parts.
        Sum::new(question.clone()).map_err(invalid)?;
        self.questions.extend(with_earlier(std::slice::from_ref(&question)));
        Ok((question, warnings))
    }

    fn take(&mut self, population: &Population<'_>, asked: Asked) -> Result<MeasureBody, Error> {
        let (question, warnings) = asked?;
        Ok(population.bodies_of(&[question], &mut self.sums, &warnings).remove(0))
    }
}

impl Segments {
    /// The measures, the journey and the comments of a population, with some measures by groups.
    pub async fn overview(
        self: &Arc<Self>,
        caller: &Caller,
        query: &MeasureQuery,
        trends: &[&str],
    ) -> Result<Overview, Error> {
        let MeasureQuery { segment, from, to, within, .. } = query.clone();
        let period = self.period(caller, &PopulationQuery { segment, from, to, within })?;
        let trends = trends.iter().map(|name| self.question(caller, name, query)).collect();
        let by_topic = MeasureQuery { by: Some("topic".into()), ..query.clone() };
        let topics = self.question(caller, "nps", &by_topic);
        let by_stage = MeasureQuery { by: Some("stage".into()), ..query.clone() };
        let main = ["stages.main", "transitions.main"];
        let main = main.map(|name| self.question(caller, name, &by_stage));
        let read =
            move |population: &Population<'_>| population.overview(period, trends, topics, main);
        // Comments name customers.
        self.read_population(
            caller,
            Action::ReadMembers.on("measure overview"),
            query.segment.clone(),
            read,
        )
        .await
    }
}

impl Population<'_> {
    fn overview(
        &self,
        period: Period,
        trends: Vec<Asked>,
        topics: Asked,
        main_journey: [Asked; 2],
    ) -> Result<Overview, Error> {
        let shown = self.shown_questions(&period);
        let mut pass = Pass { questions: with_earlier(&shown), ..Pass::default() };
        let trends = Vec::from_iter(trends.into_iter().map(|asked| pass.add(self, asked)));
        let topics = pass.add(self, topics);
        let earlier = topics.as_ref().ok().and_then(|(now, _)| {
            Some(pass.add(self, Ok((Question { by: now.by, ..now.previous()? }, Vec::new()))))
        });
        let main_journey = main_journey.map(|asked| pass.add(self, asked));
        let of_journey = journey_questions(&period)?;
        let may_see_journey = self.require_journey(&of_journey);
        pass.questions.extend(of_journey.iter().filter(|_| may_see_journey.is_ok()).cloned());

        let complainers = Complainers::new(&period);
        let sums =
            self.add_up_visiting(&pass.questions, &|id, outline| complainers.add(id, outline))?;
        let used = sums.used;
        pass.sums = sums.all.into_iter();

        let measures = self.bodies_of(&shown, &mut pass.sums, &period.warnings);
        let trends = trends.into_iter().map(|asked| Ok(pass.take(self, asked)?)).collect();
        let topics = pass.take(self, topics).ok();
        let earlier_topics = earlier.and_then(|asked| pass.take(self, asked).ok());
        let [stages, moves] = main_journey.map(|asked| pass.take(self, asked).ok());
        let journey = may_see_journey.map(|()| self.journey(&of_journey, pass.sums, &period));
        let comments = self.require_comments().and_then(|()| self.comments(complainers, &period));
        let mut overview =
            Overview::new(measures, journey.map_err(Into::into), comments.map_err(Into::into));
        let unused = shown.iter().map(|one| one.measure).filter(|measure| !used.has(*measure));
        overview.unused = unused.map(Measure::name).map(str::to_owned).collect();
        (overview.trends, overview.topics, overview.earlier_topics) =
            (trends, topics, earlier_topics);
        overview.main_journey = stages.zip(moves).map(Into::into);
        Ok(overview)
    }
}
