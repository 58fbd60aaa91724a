//! Measures and conditions in words, the same on a page and on a terminal.

use acquaint_api::experience::{
    ComputedTraitBody, CustomerMeasuresBody, EmotionBody, FieldCoverageBody, IntervalBody,
    MeasureBody, PointsBody,
};
use acquaint_api::profiles::ProfileBody;
use serde_json::{Map, Number, Value};

use crate::facts::{counted, value_text};
use crate::{Calendar, duration_text, inferred_mark};

/// The fields that name the kind of a single condition.
const KINDS: [&str; 16] = [
    "measure",
    "trait",
    "preference",
    "group",
    "identifier",
    "consent",
    "did",
    "did_not",
    "first_did",
    "last_did",
    "seen",
    "active_days",
    "stage",
    "emotion",
    "in_segment",
    "computed",
];

/// A value of a measure, or of one of its groups, with its unit.
pub fn measure_text(measure: &MeasureBody, value: Option<&Number>) -> String {
    let Some(value) = value.and_then(Number::as_f64) else {
        return "no data".to_owned();
    };
    let measured_in = measure.measured_in.as_deref().unwrap_or_default();
    match measure.unit.as_str() {
        "percent" => format!("{value:.1} %"),
        "points" => format!("{value:+.1}"),
        "money" => format!("{value:.2} {measured_in}"),
        "score" => format!("{value:.1} ({measured_in})"),
        "seconds" => duration_text(value.round() as u64),
        "days" => format!("{value} days"),
        "per_1000" => format!("{value:.1} ‰"),
        _ => value.to_string(),
    }
}

/// A confidence interval of a measure, such as `41.2 to 58.8 %`.
pub fn interval_text(measure: &MeasureBody, interval: &IntervalBody) -> String {
    let [low, high] = [&interval.low, &interval.high].map(|end| measure_text(measure, Some(end)));
    let without_unit = low.split(' ').next().unwrap_or_default();
    format!("{without_unit} to {high}")
}

/// The customers of a preview who have a field. The text is not cleaned.
pub fn coverage_text(field: &FieldCoverageBody) -> String {
    let FieldCoverageBody { kind, name, customers, evaluated, not_compared, .. } = field;
    let mut text = format!("{kind} `{name}`: present for {customers} of {evaluated} customers");
    text.extend((*not_compared > 0).then(|| format!("; values not compared: {not_compared}")));
    text
}

/// Whether a customer has no signal of risk. A caller who may not read it lacks the friction too.
pub(crate) fn is_risk_unknown(measures: &CustomerMeasuresBody) -> bool {
    measures.risk.is_none() && measures.friction.is_some()
}

/// The reasons why a measure does not cover all data.
pub fn measure_caveats(measure: &MeasureBody) -> Vec<String> {
    let MeasureBody { also_in, hidden_groups, left_out, truncated, .. } = measure;
    let caveats = [
        (!also_in.is_empty(), format!("not included: data in {}", also_in.join(", "))),
        (*hidden_groups > 0, format!("agents that are left out for an n below 5: {hidden_groups}")),
        (*left_out > 0, format!("scores outside their scale, which do not count: {left_out}")),
        (*truncated, "a limit on groups or on a customer's interactions is reached".to_owned()),
    ];
    caveats.into_iter().filter_map(|(holds, text)| holds.then_some(text)).collect()
}

/// A condition, such as `orders at least 2 and not (stage "support")`.
pub fn condition_text(condition: &Value) -> String {
    let nested = |part: &Value| match part.get("all").or(part.get("any")) {
        Some(_) => format!("({})", condition_text(part)),
        None => condition_text(part),
    };
    for (name, word) in [("all", " and "), ("any", " or ")] {
        if let Some(parts) = condition[name].as_array() {
            return Vec::from_iter(parts.iter().map(nested)).join(word);
        }
    }
    match (condition.get("not"), condition) {
        (Some(part), _) => format!("not ({})", condition_text(part)),
        (None, Value::Object(fields)) => fields_text(fields),
        (None, other) => other.to_string(),
    }
}

/// A computed trait, such as `most frequent category of "Product Viewed" within 90d`.
pub fn computed_trait_text(definition: &ComputedTraitBody) -> String {
    let mut words = vec![definition.op.replace('_', " ")];
    words.extend(definition.limit.map(|limit| limit.to_string()));
    words.extend(definition.property.clone());
    let events = |of: &Value| condition_text(of).trim_start_matches("did ").to_owned();
    let mut of = definition.of.clone();
    let unless = of.as_object_mut().and_then(|fields| fields.remove("unless"));
    let unless = unless.map(|other| format!(", unless in {}", events(&other)));
    format!("{} of {}{}", words.join(" "), events(&of), unless.unwrap_or_default())
}

/// The names and values of the computed traits of a customer, without those that have none.
pub fn computed_rows(profile: &ProfileBody) -> Vec<(&str, String)> {
    let all = profile.computed.iter().flatten();
    all.filter_map(|(name, value)| Some((name.as_str(), value_text(value)?))).collect()
}

fn fields_text(fields: &Map<String, Value>) -> String {
    let mut fields = Vec::from_iter(fields);
    fields.sort_by_key(|(name, _)| (!KINDS.contains(&name.as_str()), *name != "channel"));
    let parts = fields.into_iter().map(|(name, value)| match (name.replace('_', " "), value) {
        (name, Value::String(text)) if name == "measure" => text.clone(),
        (name, Value::String(text)) if name == "within" => format!("within {text}"),
        (name, Value::Object(inner)) if name == "times" => format!("{} times", fields_text(inner)),
        (name, Value::Object(inner)) => format!("{name} {}", fields_text(inner)),
        (name, other) => format!("{name} {other}"),
    });
    Vec::from_iter(parts).join(" ")
}

/// The stage, the measures and the emotion of a customer: each a label, a value and its details.
/// The texts are not cleaned.
pub fn experience_rows(profile: &ProfileBody) -> Vec<(&'static str, String, Vec<String>)> {
    let calendar = &Calendar::new(jiff::Timestamp::now(), profile.time_zone.as_deref());
    let mut rows = Rows(Vec::new());
    if let Some(stage) = &profile.stage {
        rows.add(
            "stage",
            Some(&stage.name),
            [Some(format!("since {}", calendar.day(&stage.since)))],
        );
    }
    if let Some(measures) = &profile.measures {
        rows.feelings(measures, calendar);
        rows.habits(measures, calendar);
    }
    if let Some(emotion) = &profile.emotion {
        let EmotionBody { n, last, trend, peak_end, label, inferred, inferred_labels, .. } =
            emotion;
        let details = [
            named("trend", trend),
            named("peak–end", peak_end),
            label.clone(),
            inferred.map(|count| format!("inferred scores: {count} of {n}")),
            inferred_labels.map(|count| format!("inferred labels: {count}")),
        ];
        let value = last.as_ref().map(|last| format!("{last} (-1 to 1)"));
        rows.add("emotion", value.or(label.as_ref().map(|_| "no score".into())), details);
    }
    rows.0
}

struct Rows(Vec<(&'static str, String, Vec<String>)>);

impl Rows {
    fn add(
        &mut self,
        label: &'static str,
        value: Option<impl ToString>,
        details: impl IntoIterator<Item = Option<String>>,
    ) {
        let details = details.into_iter().flatten().collect();
        self.0.extend(value.map(|value| (label, value.to_string(), details)));
    }

    fn feelings(&mut self, measures: &CustomerMeasuresBody, calendar: &Calendar) {
        let waiting = measures.counts.get("waiting_cases").filter(|count| **count > 0);
        self.add("unanswered", waiting.map(|count| counted(*count, "case")), []);
        self.add("risk", is_risk_unknown(measures).then_some("unknown"), []);
        for (label, points) in [("risk", &measures.risk), ("friction", &measures.friction)] {
            let Some(PointsBody { score, reasons }) = points else { continue };
            let reasons = reasons.iter().map(|one| Some(format!("+{} {}", one.points, one.says)));
            self.add(label, Some(format!("{score} of 100")), reasons);
        }
        let bad = measures.bad_experiences.as_deref().unwrap_or_default();
        let causes = bad.iter().map(|one| {
            format!("{} {}", calendar.day(&one.time), one.cause.replace('_', " "))
                + inferred_mark(one.inferred)
        });
        self.add(
            "bad experiences",
            (!bad.is_empty()).then(|| format!("{} in 90 days", bad.len())),
            causes.map(Some),
        );
        for (label, last) in
            [("NPS", &measures.nps), ("CSAT", &measures.csat), ("CES", &measures.ces)]
        {
            let Some(last) = last else { continue };
            let score = last.score.as_ref();
            self.add(
                label,
                score.map(|score| format!("{score} ({}), {}", last.scale, last.class)),
                [],
            );
        }
    }

    fn habits(&mut self, measures: &CustomerMeasuresBody, calendar: &Calendar) {
        for worth in &measures.clv {
            let details =
                [named("mean order", &worth.aov), named("expected in a year", &worth.predicted)];
            self.add(
                "lifetime value",
                Some(format!("{} {}", worth.historic, worth.currency)),
                details,
            );
        }
        self.add("RFM", measures.rfm.as_ref(), []);
        let next =
            measures.next_order_at.as_deref().map(|time| format!("due {}", calendar.day(time)));
        self.add("next order", next, []);
        self.add("channel", measures.preferred_channel.as_ref(), []);
        let categories = Vec::from_iter(measures.categories.iter().map(|one| one.name.as_str()));
        self.add("categories", (!categories.is_empty()).then(|| categories.join(", ")), []);
    }
}

fn named(name: &str, value: &Option<impl std::fmt::Display>) -> Option<String> {
    value.as_ref().map(|value| format!("{name} {value}"))
}
