//! The score of reviews and answers, with its survey and its scale.

use super::Planner;
use super::question::{Question, constant};
use super::sample::{Column, number};
use crate::mapping::WORDS;

const SURVEY_EVENT: &str = "Survey Answered";
const REVIEW_EVENT: &str = "Product Reviewed";
const SCORE: &str = "properties.score:number";
/// The scales that a question offers.
const SCALES: [(u8, u8); 6] = [(1, 5), (0, 5), (1, 7), (1, 10), (0, 10), (0, 100)];

impl Planner<'_> {
    pub(super) fn map_answers(&mut self) {
        self.map_score();
        if let Some(score) = self.column("properties.score").or(self.column("properties.rating")) {
            self.choose_survey(score);
            self.check_scale(score);
        }
        self.constant("event", SURVEY_EVENT);
    }

    fn map_score(&mut self) {
        for (index, column) in self.named("score") {
            if column.has_numbers() && (self.has("properties.rating") || !self.assign(index, SCORE))
            {
                self.warnings.add(&format!(
                    "`{}` is in no measure, since an answer has one score; a second import can map \
                     it to {SCORE}",
                    column.name
                ));
            }
        }
        if !self.has(SCORE) && !self.has("properties.rating") {
            let mut numbers = self.unmapped();
            numbers.retain(|(_, column)| column.kind() == ":number");
            if numbers.is_empty() {
                return self.warnings.add("the answers have no score, and are in no measure");
            }
            // The smallest numbers are the most likely scores.
            numbers.sort_by_key(|(_, column)| column.values().map(str::len).max().max(Some(2)));
            let question = Question::new("no column is certain to be the score");
            self.questions.push(question.or_columns(&numbers, SCORE));
        }
    }

    fn value_of(&self, target: &str) -> Option<&str> {
        self.constants.iter().find(|one| one.column() == target).map(|one| one.target())
    }

    fn choose_survey(&mut self, score: &Column) {
        let is_survey = |value: &str| WORDS.surveys.contains_key(&value.to_lowercase());
        if let Some((index, column)) =
            self.unmapped().into_iter().find(|(_, one)| one.mostly(is_survey))
            && self.assign(index, "properties.survey")
        {
            for value in column.distinct().into_iter().filter(|value| is_survey(value)) {
                self.translate(column, value, &value.to_lowercase());
            }
        }
        if self.has("properties.survey") || self.value_of("event") == Some(REVIEW_EVENT) {
            return;
        }
        let named = WORDS.surveys.iter().find(|(_, names)| names.is_in(&score.name));
        if let Some((survey, _)) = named {
            self.constant("properties.survey", survey);
        } else if self.layouts.all().any(|layout| layout.name == "reviews") && !self.has("event") {
            self.constant("event", REVIEW_EVENT);
        } else {
            let survey = |name| [constant("properties.survey", name)];
            let mut question = Question::new(format!("`{}` does not name its survey", score.name))
                .or("the likelihood to recommend, 0 to 10", survey("nps"))
                .or("satisfaction", survey("csat"))
                .or("ease", survey("ces"));
            if !self.has("event") {
                question = question.or("a review", [constant("event", REVIEW_EVENT)]);
            }
            self.questions.push(question);
        }
    }

    fn check_scale(&mut self, score: &Column) {
        let usual = match (self.value_of("properties.survey"), self.value_of("event")) {
            _ if self.has("properties.scale") => return,
            (Some("nps"), _) => (0, 10),
            (Some("ces"), _) => (1, 7),
            (Some("csat"), _) | (_, Some(REVIEW_EVENT)) => (1, 5),
            _ => return,
        };
        let fits = |(low, high): (u8, u8)| {
            let scale = f64::from(low)..=f64::from(high);
            !score.several(|value| number(value).is_some_and(|one| !scale.contains(&one)))
        };
        let is_narrow = usual != SCALES[0] && fits(SCALES[0]) && score.values().count() >= 10;
        if fits(usual) && !is_narrow {
            return;
        }
        let (low, high) = usual;
        let mut question = Question::new(format!(
            "`{}` does not look like a scale from {low} to {high}",
            score.name
        ));
        for (low, high) in SCALES.into_iter().filter(|scale| *scale == usual || fits(*scale)) {
            let flag = constant("properties.scale", &format!("{low}-{high}"));
            question = question.or(format!("the scale is {low} to {high}"), [flag]);
        }
        self.questions.push(question.or_text("--constant", "properties.scale=", "LOW-HIGH"));
    }
}
