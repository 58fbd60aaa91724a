//! Measures, journeys and segments as tables. An incomplete result ends with a note.

use acquaint_api::experience::{
    CommentsBody, EvaluationBound, ForecastBody, IntervalBody, JourneyBody, MeasureBody,
    MeasuresBody, MembersBody, MembershipBody, PersonaBody, SegmentBody, SegmentState,
    SegmentsBody, TransitionsBody,
};
use acquaint_context::{
    condition_text, coverage_text, inferred_mark, interval_text, measure_caveats, measure_text,
};

use crate::terminal::{counted, grouped, minute, printable, table};

fn building(thousandths: Option<u16>) -> String {
    let note =
        |done: u16| format!("note: incomplete; {} % of the customers are evaluated\n", done / 10);
    thousandths.map(note).unwrap_or_default()
}

pub(super) fn warnings(warnings: &[String]) -> String {
    warnings.iter().map(|warning| format!("warning: {}\n", printable(warning))).collect()
}

fn interval(measure: &MeasureBody, interval: Option<&IntervalBody>) -> String {
    cell(interval.map(|interval| interval_text(measure, interval)))
}

fn cell(value: Option<impl ToString>) -> String {
    value.map_or_else(|| "-".to_owned(), |value| printable(&value.to_string()))
}

/// The n of a measure, with its inferred part.
fn sample(n: u64, inferred: Option<u64>) -> String {
    grouped(n) + &inferred.map(|count| format!(", {} inferred", grouped(count))).unwrap_or_default()
}

fn counts<'a>(counts: impl IntoIterator<Item = (&'a String, &'a u64)>) -> String {
    let counts = counts.into_iter().map(|(name, count)| format!("{name} {}", grouped(*count)));
    printable(&Vec::from_iter(counts).join(", "))
}

pub(crate) fn measures(body: &MeasuresBody) -> String {
    let rows = body.measures.iter().map(|one| {
        let mark = if measure_caveats(one).is_empty() { "" } else { " (in part)" };
        [
            one.name.clone(),
            measure_text(one, one.value.as_ref()),
            cell(one.previous.as_ref().map(|before| measure_text(one, before.value.as_ref()))),
            sample(one.n, one.inferred),
            one.says.clone() + mark,
        ]
    });
    // All measures have the same notes on the request and on the node.
    let notes = body.measures.first().map(|one| warnings(&one.warnings) + &building(one.building));
    table(["measure", "value", "before", "n", "meaning"], rows) + &notes.unwrap_or_default()
}

pub(super) fn measure(one: &MeasureBody) -> String {
    let mut text = format!(
        "{}: {} (n = {}, {})\n{}, {}until {}{}\n",
        one.name,
        measure_text(one, one.value.as_ref()),
        sample(one.n, one.inferred),
        counted(one.customers, "customer"),
        one.says,
        one.from.as_ref().map(|day| format!("from {day} ")).unwrap_or_default(),
        one.to,
        one.time_zone.as_ref().map(|zone| format!(" ({zone})")).unwrap_or_default(),
    );
    if let Some(interval) = &one.interval {
        text += &format!("95 % interval: {}\n", interval_text(one, interval));
    }
    if let Some(before) = &one.previous {
        let (value, n) = (measure_text(one, before.value.as_ref()), grouped(before.n));
        text += &format!("before: {value} (n = {n}), from {} until {}\n", before.from, before.to);
    }
    text.extend((!one.classes.is_empty()).then(|| counts(&one.classes) + "\n"));
    if !one.groups.is_empty() {
        let rows = one.groups.iter().map(|group| {
            [
                printable(&group.key),
                measure_text(one, group.value.as_ref()),
                sample(group.n, group.inferred),
                counts(&group.classes),
                interval(one, group.interval.as_ref()),
            ]
        });
        text = text + "\n" + &table(["group", "value", "n", "classes", "95 % interval"], rows);
    }
    text.extend(measure_caveats(one).iter().map(|caveat| format!("note: {caveat}\n")));
    text + &warnings(&one.warnings) + &building(one.building)
}

pub(crate) fn journey(journey: &JourneyBody) -> String {
    let stages = journey.stages.iter().map(|stage| {
        let steps = journey.transitions.iter().filter(|step| step.from == stage.name);
        [
            printable(&stage.name),
            grouped(stage.customers),
            counts(steps.map(|step| (&step.to, &step.count))),
        ]
    });
    let columns =
        ["touchpoint", "friction", "touches", "drop_offs", "nps", "csat", "ces", "peak_end"];
    let touchpoints = journey.touchpoints.iter().map(|one| {
        columns.map(|name| match (name, one.measures.get(name)) {
            ("touchpoint", _) => printable(&one.name),
            (_, None) => "-".to_owned(),
            ("touches" | "drop_offs", Some(group)) => grouped(group.n),
            ("friction", Some(group)) => {
                cell(group.value.as_ref().map(|rate| format!("{rate} ‰")))
                    + inferred_mark(group.inferred.is_some())
            }
            (_, Some(group)) => {
                format!("{} (n = {})", cell(group.value.as_ref()), group.n)
                    + inferred_mark(group.inferred.is_some())
            }
        })
    });
    let stages = table(["stage", "customers", "steps to"], stages);
    let notes = warnings(&journey.warnings) + &building(journey.building);
    format!("{stages}\n{}{notes}", table(columns, touchpoints))
}

pub(super) fn comments(body: &CommentsBody) -> String {
    let comments = body.comments.iter().map(|one| {
        format!(
            "{}  {} {} at {}  {} {}\n  “{}”\n",
            minute(&one.time),
            one.survey,
            cell(one.score.as_ref()),
            printable(&one.touchpoint),
            one.customer.id,
            cell(one.customer.name.as_ref()),
            printable(&one.text)
        )
    });
    let none = body.comments.is_empty().then(|| "no comments\n".to_owned());
    comments.chain(none).collect::<String>() + &warnings(&body.warnings) + &building(body.building)
}

pub(crate) fn forecast(fit: &ForecastBody) -> String {
    let parameters = fit.parameters.iter().map(|(name, value)| {
        let mark = if fit.at_bounds.contains(name) { " (at its bound)" } else { "" };
        format!("{name} {value}{mark}")
    });
    let test = fit.holdout.as_ref().map_or_else(
        || "too few orders for a test".to_owned(),
        |test| {
            format!(
                "test on the last {} days: {} orders predicted, {} real, mean absolute error {}",
                test.days,
                cell(test.predicted.as_ref()),
                test.actual,
                cell(test.mae.as_ref())
            )
        },
    );
    let (buyers, parameters) = (counted(fit.customers, "buyer"), Vec::from_iter(parameters));
    format!("forecast from {buyers} until {}: {}\n{test}\n", fit.until, parameters.join(", "))
        + &warnings(&fit.warnings)
}

fn size(segment: &SegmentBody) -> String {
    match segment.building {
        _ if segment.state == SegmentState::Disabled => "disabled".to_owned(),
        Some(done) => format!("building, {} %", done / 10),
        None => counted(segment.total, "member"),
    }
}

pub(crate) fn segments(body: &SegmentsBody) -> String {
    let rows = body.segments.iter().map(|one| [one.name.clone(), size(one), printable(&one.says)]);
    table(["segment", "size", "description"], rows)
}

pub(super) fn segment(one: &SegmentBody) -> String {
    let lines = [
        (!one.says.is_empty()).then(|| format!("says: {}", one.says)),
        Some(format!("when: {}", one.when)),
        one.trigger.purpose.as_ref().map(|purpose| format!("fires with consent to: {purpose}")),
        one.trigger.cooldown.as_ref().map(|time| format!("cooldown: {time}")),
        one.trigger.once.then(|| "fires once for a customer".to_owned()),
        one.trigger.backfill.then(|| "fires for stored history".to_owned()),
    ];
    let lines = lines.iter().flatten().map(|line| format!("  {}\n", printable(line)));
    let notes = notes(&one.bounds);
    format!("{}: {}\n{}{notes}", one.name, size(one), lines.collect::<String>())
}

/// A line for each reached bound.
fn notes(bounds: &[EvaluationBound]) -> String {
    bounds.iter().map(|bound| format!("note: {}\n", bound.says())).collect()
}

pub(super) fn members(page: &MembersBody) -> String {
    let rows = page.members.iter().map(|one| {
        [Some(&one.id), one.name.as_ref(), one.email.as_ref(), one.user_id.as_ref()].map(cell)
    });
    let rows = (!page.members.is_empty()).then(|| table(["id", "name", "email", "user id"], rows));
    let about = if page.sampled { "estimated from a sample: " } else { "" };
    let mut text =
        format!("{}{about}{}\n", rows.unwrap_or_default(), counted(page.total, "customer"));
    text.extend(page.next.as_ref().map(|next| format!("continue with --page {next}\n")));
    text.extend(page.fields.iter().map(|field| printable(&coverage_text(field)) + "\n"));
    text += &warnings(&page.warnings);
    text += &notes(&page.bounds);
    text + &building(page.building)
}

pub(super) fn persona(persona: &PersonaBody) -> String {
    let PersonaBody { channels, categories, friction, answers, .. } = persona;
    let facts = [
        ("channels", channels),
        ("categories", categories),
        ("friction", friction),
        ("answers", answers),
    ];
    let rows = facts.map(|(name, all)| {
        [name.to_owned(), counts(all.iter().map(|one| (&one.name, &one.count)))]
    });
    let among =
        format!("among {} of {}", grouped(persona.sample), counted(persona.total, "member"));
    table([&persona.segment, &among], rows) + &building(persona.building)
}

pub(super) fn membership(body: &MembershipBody) -> String {
    let rows = body.conditions.iter().map(|one| {
        let result = if one.holds { "holds" } else { "fails" };
        [
            printable(&condition_text(&one.condition)),
            format!("{result}{}", if one.decides { ", decides" } else { "" }),
            cell(Some(&one.value).filter(|value| !value.is_null())) + inferred_mark(one.inferred),
            cell(one.since.as_deref().map(minute)),
        ]
    });
    let article = if body.member { "a" } else { "no" };
    let mut text = format!("{} is {article} member of {}\n", body.id, body.segment);
    text.push_str(&table(["condition", "result", "value", "since"], rows));
    let until = body.next_change.as_deref().map(minute);
    text.extend(until.map(|time| format!("without a message, this holds at least until {time}\n")));
    text + &notes(&body.bounds)
}

pub(super) fn transitions(page: &TransitionsBody) -> String {
    let lines = page.changes.iter().map(|one| {
        let (time, kind, cause) = (minute(&one.since), one.kind.as_str(), one.cause.as_str());
        let fired = match one.reason {
            _ if one.fired => ", fired".to_owned(),
            Some(reason) => format!(", not fired: {}", reason.as_str().replace('_', " ")),
            None => String::new(),
        };
        format!("{time}  {} {kind} {} ({cause}{fired})\n", one.profile_id, one.segment)
    });
    lines.collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_forecast_at_its_bounds_says_so() {
        let text = forecast(&ForecastBody {
            parameters: [("a".into(), 1.into()), ("b".into(), 8_103.into())].into(),
            at_bounds: vec!["b".into()],
            warnings: vec!["nobody leaves".into()],
            ..ForecastBody::default()
        });
        assert!(text.contains("a 1, b 8103 (at its bound)\n"), "{text}");
        assert!(text.ends_with("warning: nobody leaves\n"), "{text}");
    }
}
