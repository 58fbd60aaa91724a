//! The measures that no other fact has, in one line: stage, risk, friction and expected value.
//! Each computed trait has a line of its own.

use acquaint_api::experience::{
    COMPUTED_FIELD, CustomerMeasuresBody, PointsBody, PointsReasonBody,
};
use acquaint_api::profiles::ProfileBody;

use super::line::Line;
use super::{Fact, counted, named_channel, value_text, words_of};
use crate::inferred_mark;
use crate::section::Section;
use crate::text::wording::is_risk_unknown;

/// The name in `truncated` if the measures lack older events.
const TRUNCATED: &str = "experience";
/// The default stage of whoever was seen. A customer of years has it too, if no order is known.
const STAGE_WITHOUT_EVIDENCE: &str = "awareness";
/// The points from which a risk says something. One slow reply, or a month without an order, has
/// fewer.
const RISK_MIN: u32 = 20;
/// The categories in a card.
const CATEGORIES_MAX: usize = 3;
/// The weight of a computed trait. An operator has chosen it, so it comes before sent traits.
const COMPUTED_WEIGHT: u64 = 400;

pub(super) fn fact(profile: &ProfileBody) -> Option<Fact> {
    let measures = profile.measures.as_ref()?;
    let stage = profile.stage.iter().filter(|one| one.name != STAGE_WITHOUT_EVIDENCE);
    let mut parts = Vec::from_iter(stage.map(|one| format!("journey stage {}", one.name)));
    let risk = measures.risk.as_ref().filter(|risk| risk.score >= RISK_MIN);
    parts.extend(risk.map(|risk| format!("risk of leaving {} of 100: {}", risk.score, why(risk))));
    parts.extend(measures.clv.iter().filter_map(|value| {
        let unit = if value.currency == "XXX" { "revenue" } else { &value.currency };
        Some(format!("{} {unit} expected in a year", value.predicted.as_ref()?))
    }));
    if parts.is_empty() {
        return None;
    }
    let is_partial = profile.truncated.iter().any(|part| part == TRUNCATED);
    let mut line = Line::new(parts.join("; "));
    line.add(" ", is_partial.then_some("(computed from the latest activity only)"));
    add_details(measures, &mut line);
    let weight = 60 + 2 * risk.map_or(0, |risk| risk.score);
    Some(line.fact(Section::Measures).weighing(weight.into()))
}

/// The computed traits that have a value.
pub(super) fn computed(profile: &ProfileBody) -> impl Iterator<Item = Fact> {
    let is_partial = profile.truncated.iter().any(|part| part == COMPUTED_FIELD);
    let origin = if is_partial { "computed from a part of the activity" } else { "computed" };
    profile.computed.iter().flatten().filter_map(move |(name, value)| {
        let text = format!("{}: {} ({origin})", words_of(name), value_text(value)?);
        Some(Fact::new(Section::Traits, text).weighing(COMPUTED_WEIGHT))
    })
}

fn add_details(measures: &CustomerMeasuresBody, line: &mut Line) {
    line.detail("; ", is_risk_unknown(measures).then_some("risk of leaving unknown"));
    line.detail("; trouble from ", measures.friction.as_ref().filter(|own| own.score > 0).map(why));
    let bad = measures.bad_experiences.as_ref().map_or(0, Vec::len) as u64;
    let mark = inferred_mark(measures.bad_experiences.iter().flatten().any(|one| one.inferred));
    line.detail("; ", (bad > 0).then(|| counted(bad, "bad experience") + " in 90 days" + mark));
    line.detail("; mostly on ", measures.preferred_channel.as_deref().and_then(named_channel));
    let repeated = measures.categories.iter().filter(|category| category.count > 1);
    let names = Vec::from_iter(repeated.take(CATEGORIES_MAX).map(|one| one.name.as_str()));
    line.detail("; often buys ", (!names.is_empty()).then(|| names.join(", ")));
}

fn why(points: &PointsBody) -> String {
    Vec::from_iter(points.reasons.iter().map(plain_reason)).join(", ")
}

/// A reason without the terms of an analyst.
fn plain_reason(reason: &PointsReasonBody) -> String {
    let says = reason.says.as_str();
    match says {
        "NPS detractor" => "would not recommend".to_owned(),
        _ if says.starts_with("friction ") => {
            "recent trouble".to_owned() + inferred_mark(reason.inferred)
        }
        _ => says.replace("CSAT", "satisfaction").replace("csat", "satisfaction"),
    }
}
