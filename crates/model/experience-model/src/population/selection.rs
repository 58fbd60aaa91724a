//! The customers behind a figure, and the condition that selects the same ones.

use acquaint_profile::Day;
use serde_json::{Value as Json, json};

use super::measure::{Basis, Term};
use super::question::Unit;
use crate::settings::{MeasuredSurvey, Tone};
use crate::{By, Condition, Contribution, Invalid, Outline, Question, Zone};

/// The customers of a question, or of one of its groups or classes.
#[derive(Debug, Clone)]
pub struct Selection {
    /// It has a grouping only together with a group. A group of time is its period.
    pub(super) question: Question,
    pub(super) unit: Option<Unit>,
    pub(super) group: Option<String>,
    pub(super) class: Option<String>,
}

impl Question {
    /// The customers of the answer, or of a group or a class.
    pub fn select(&self, group: Option<&str>, class: Option<&str>) -> Result<Selection, Invalid> {
        let (mut question, mut group, mut class) = (self.clone(), group, class);
        if let Some((from, to)) = group.and_then(|group| self.days_of(group)) {
            (question.from, question.to, group) = (from, to, None);
        }
        if matches!(self.by, Some(By::Class | By::Cause)) && class.is_none() {
            class = group.take();
        }
        question.by = group.and(self.by);
        let [group, class] = [group, class].map(|name| name.map(str::to_owned));
        Ok(Selection { question, unit: self.check()?, group, class })
    }
}

impl Selection {
    /// Whether a customer with this outline can be selected.
    pub fn can_include(&self, outline: &Outline) -> bool {
        outline.matters_to(&self.question)
    }

    /// Whether a customer is selected.
    pub fn includes(&self, own: &Contribution) -> bool {
        !self.terms(own).is_empty()
    }

    pub(super) fn terms(&self, own: &Contribution) -> Vec<Term> {
        let mut terms = Vec::new();
        self.question.terms(own, self.question.by, self.unit, &mut |_, key, term| {
            if (self.class.is_none() || self.class.as_deref() == term.class)
                && self.group.as_ref().is_none_or(|group| *group == key.to_string())
            {
                terms.push(term);
            }
        });
        terms
    }

    /// The conditions that together hold for exactly these customers, if the language has them.
    /// A period that `moves` ends today, on every later day too.
    pub fn conditions(&self, zone: &Zone, moves: bool) -> Option<Vec<Json>> {
        let Question { measure, by, to, now, newest_only, .. } = self.question;
        // The stage and the class of a past day are no condition.
        let is_present = to == zone.day(now);
        if measure.basis() == Basis::Standing {
            let is_stage = by == Some(By::Stage) && is_present && self.class.is_none();
            // No condition reads the stage beneath support.
            return (is_stage && !measure.reads_main_stage())
                .then(|| vec![json!({"stage": self.group})]);
        }
        let (mut events, kind) = self.events().filter(|_| !newest_only)?;
        self.add_period(&mut events, moves && is_present);
        if let Some(unit) = self.unit {
            let name = if measure.survey().is_some() { "scale" } else { "currency" };
            events["where"][format!("{kind}.{name}")] = json!(unit.to_string());
        }
        let mut of_customer = None;
        match by {
            None => {}
            Some(By::Channel) => events["channel"] = json!(self.group),
            Some(By::Touchpoint) => {
                events["where"][format!("{kind}.touchpoint")] = json!(self.group);
            }
            Some(By::Stage) if is_present => of_customer = Some(json!({"stage": self.group})),
            Some(By::NpsClass) if is_present => {
                of_customer = Some(json!({"measure": "nps.class", "is": self.group}));
            }
            Some(_) => return None,
        }
        let all = Vec::from_iter([events].into_iter().chain(of_customer));
        all.iter().all(|one| Condition::parse(one).is_ok()).then_some(all)
    }

    /// The leaf for the events of the measure and the class, and the prefix of their properties.
    fn events(&self) -> Option<(Json, &'static str)> {
        let (measure, class) = (self.question.measure, self.class.as_deref());
        // Reviews have no common name.
        if let Some(survey) = measure.survey().filter(|survey| *survey != MeasuredSurvey::Review) {
            let all = [Tone::Negative, Tone::Neutral, Tone::Positive].map(|one| survey.class(one));
            let mut leaf = json!({"did": "Survey Answered"});
            leaf["where"][format!("{}.class", survey.name())] =
                class.map_or_else(|| json!({"in": all}), Json::from);
            if let "ces.easy" | "ces.net" = measure.name() {
                leaf["where"]["ces.scale"] = json!("1-7");
                return self.unit.is_none().then_some((leaf, survey.name()));
            }
            return Some((leaf, survey.name()));
        }
        let mut leaf = json!({"did": "Order Completed"});
        match (measure.name(), class) {
            ("orders" | "revenue" | "aov" | "purchase_frequency", None) => {}
            ("repeat_purchase_rate", None) | ("purchase_rate", Some("yes")) => {}
            ("repeat_purchase_rate", Some("yes")) => leaf["times"] = json!({"at_least": 2}),
            ("repeat_purchase_rate", Some("no")) => leaf["times"] = json!({"is": 1}),
            _ => return None,
        }
        Some((leaf, "order"))
    }

    fn add_period(&self, leaf: &mut Json, moves: bool) {
        let Question { from, to, .. } = self.question;
        if !moves {
            leaf["before"] = json!(Day(to.0 + 1).to_string());
        }
        match from {
            Day(0) => {}
            _ if moves => leaf["within"] = json!(format!("{}d", to.0 - from.0 + 1)),
            _ => leaf["after"] = json!(from.to_string()),
        }
    }
}
