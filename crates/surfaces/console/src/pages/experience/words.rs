//! The measures, their parts and their values in the words of a service lead.

use acquaint_api::experience::MeasureBody;
use jiff::civil::Date;
use serde_json::Number;

use self::Better::{Higher, Lower, Neither};
use crate::view::{counted, number, terms};

/// The code of amounts that were sent without a currency.
const NO_CURRENCY: &str = "XXX";

/// The classes of durations, shortest first.
pub(super) const DURATIONS: [(&str, &str); 14] = [
    ("30s", "up to 30 seconds"),
    ("1m", "30 to 60 seconds"),
    ("2m", "1 to 2 minutes"),
    ("5m", "2 to 5 minutes"),
    ("10m", "5 to 10 minutes"),
    ("30m", "10 to 30 minutes"),
    ("1h", "30 to 60 minutes"),
    ("2h", "1 to 2 hours"),
    ("4h", "2 to 4 hours"),
    ("8h", "4 to 8 hours"),
    ("1d", "8 to 24 hours"),
    ("2d", "1 to 2 days"),
    ("7d", "2 to 7 days"),
    ("longer", "over 7 days"),
];

/// The direction in which a measure improves.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Better {
    Higher,
    Lower,
    Neither,
}

/// The name of each measure, its title, the noun for its `n`, and its direction.
const MEASURES: &[(&str, &str, &str, Better)] = &[
    ("nps", "Net Promoter Score", "answer", Higher),
    ("csat", "Satisfaction", "answer", Higher),
    ("csat.mean", "Average satisfaction", "answer", Higher),
    ("ces", "Customer effort score", "answer", Higher),
    ("ces.easy", "Found it easy", "answer", Higher),
    ("ces.net", "Easy minus difficult", "answer", Higher),
    ("response_rate", "Surveys answered", "survey", Higher),
    ("review.mean", "Average review", "review", Higher),
    ("sentiment", "Sentiment", "message", Higher),
    ("peak_end", "Lasting impression", "case", Higher),
    ("orders", "Orders", "order", Higher),
    ("aov", "Order value", "order", Higher),
    ("clv.historic", "Revenue per buyer", "buyer", Higher),
    ("purchase_frequency", "Orders per buyer", "buyer", Higher),
    ("repeat_purchase_rate", "Repeat purchases", "buyer", Higher),
    ("purchase_rate", "Visitors who buy", "visitor", Higher),
    ("cart_abandoned", "Abandoned carts", "cart", Lower),
    ("retention", "Visitors who return", "earlier visitor", Higher),
    ("churn", "Visitors who stay away", "earlier visitor", Lower),
    ("churn.buyers", "Buyers lost within 180 days", "earlier buyer", Lower),
    ("cancelled", "Cancellations", "cancellation", Lower),
    ("first_response", "First response, median", "case", Lower),
    ("first_response.p90", "First response, 9 in 10", "case", Lower),
    ("first_response.mean", "First response, average", "case", Lower),
    ("next_response", "Later responses, median", "wait", Lower),
    ("within_2h", "Answered in two hours", "case", Higher),
    ("resolution", "Resolution, median", "case", Lower),
    ("resolution.p90", "Resolution, 9 in 10", "case", Lower),
    ("resolution.mean", "Resolution, average", "case", Lower),
    ("fcr", "Resolved at first contact", "case", Higher),
    ("reopen_rate", "Reopened cases", "case", Lower),
    ("handovers", "Handovers", "case", Lower),
    ("loop_closed", "Feedback addressed", "comment", Higher),
    ("loop_closed.days", "Time to address feedback", "comment", Lower),
    ("loop_closed.employees", "Staff feedback addressed", "comment", Higher),
    ("stages", "Customers in a stage", "customer", Neither),
    ("transitions", "Moves between stages", "move", Neither),
    ("stages.main", "Customers in a main stage", "customer", Neither),
    ("transitions.main", "Moves between main stages", "move", Neither),
    ("touches", "Interactions", "interaction", Neither),
    ("friction", "Problems per 1,000 interactions", "interaction", Lower),
    ("friction.events", "Problems", "problem", Lower),
    ("drop_offs", "Drop-offs", "drop-off", Lower),
    ("revenue", "Revenue", "order", Higher),
    ("revenue.net", "Revenue after refunds", "order", Higher),
    ("waiting", "Cases of the period without a reply", "unanswered case", Lower),
];

/// The words for one measure.
pub(super) struct Words<'a> {
    pub(super) title: &'a str,
    pub(super) noun: &'static str,
    pub(super) better: Better,
}

pub(super) fn of(measure: &MeasureBody) -> Words<'_> {
    let Some(&(_, title, noun, better)) = MEASURES.iter().find(|row| row.0 == measure.name) else {
        return Words { title: &measure.says, noun: "value", better: Neither };
    };
    let is_effort = measure.measured_in.as_ref().is_some_and(|scale| scale.ends_with("effort"));
    Words { title, noun, better: if is_effort { Lower } else { better } }
}

pub(super) fn meaning(measure: &MeasureBody) -> &str {
    match measure.name.as_str() {
        "nps" => "The share of promoters (9 or 10) minus the share of detractors (0 to 6)",
        "csat" => "The share of satisfied answers, such as 4 or 5 of 5",
        "ces" => "How easy customers found it, on average",
        "ces.net" => "The share of answers of 6 or 7 minus the share of those up to 3",
        "sentiment" => "The tone of messages, from -1 (negative) to +1 (positive)",
        "peak_end" => "The strongest and the last feeling in a case, from -1 to +1",
        "friction" | "friction.events" => "Errors, slow replies, refunds and other problems",
        "waiting" => "Cases that were opened in this period and wait now, also after 30 days",
        _ => &measure.says,
    }
}

/// A part of the `n` of a measure: `599 answers`.
pub(super) fn n(measure: &MeasureBody, count: u64) -> String {
    counted(count, of(measure).noun)
}

/// Whether the value is a count or a sum, which grows with the length of its period.
pub(super) fn is_total(measure: &MeasureBody) -> bool {
    match measure.name.as_str() {
        "revenue" | "revenue.net" => true,
        "purchase_frequency" | "handovers" | "stages" | "stages.main" => false,
        _ => measure.unit == "count",
    }
}

/// For a measure whose points in time each stand for a whole period, that of its single events.
pub(super) fn rolling_source(measure: &MeasureBody) -> Option<&'static str> {
    match measure.name.as_str() {
        "clv.historic" | "purchase_frequency" | "repeat_purchase_rate" | "churn.buyers" => {
            Some("orders")
        }
        "purchase_rate" | "retention" | "churn" | "stages" | "stages.main" => Some("touches"),
        _ => None,
    }
}

pub(super) fn class(measure: &str, class: &str) -> String {
    let (yes, no) = match measure {
        "repeat_purchase_rate" => ("bought again", "bought once"),
        "purchase_rate" => ("bought", "did not buy"),
        "cart_abandoned" => ("abandoned", "ordered"),
        "retention" => ("returned", "stayed away"),
        "churn" => ("stayed away", "returned"),
        "churn.buyers" => ("did not order again", "ordered again"),
        "within_2h" => ("in time", "late"),
        "fcr" => ("resolved at once", "not resolved at once"),
        "reopen_rate" => ("reopened", "stayed closed"),
        "handovers" => ("handed over", "not handed over"),
        "loop_closed" | "loop_closed.employees" => ("addressed", "not addressed"),
        _ => ("yes", "no"),
    };
    match (class, DURATIONS.iter().find(|(name, _)| *name == class)) {
        ("yes", _) => yes.to_owned(),
        ("no", _) => no.to_owned(),
        ("low_csat", _) => "low satisfaction".to_owned(),
        (_, Some(&(_, range))) => range.to_owned(),
        _ => class.replace('_', " "),
    }
}

pub(super) fn tone(class: &str) -> &'static str {
    match class {
        "promoter" | "satisfied" | "easy" => "good",
        "detractor" | "dissatisfied" | "difficult" => "bad",
        _ => "quiet",
    }
}

pub(super) fn grouping(by: &str) -> &str {
    match by {
        "nps_class" => "NPS answer",
        "class" => "result",
        _ => by,
    }
}

/// The name of a group. It can be a sender's text.
pub(super) fn group(measure: &str, by: &str, key: &str) -> String {
    let dated = |day: &str, format| {
        day.parse::<Date>().map_or_else(|_| key.to_owned(), |day| day.strftime(format).to_string())
    };
    match by {
        "day" => dated(key, "%-d %b %Y"),
        "week" => dated(key, "week of %-d %b %Y"),
        "month" => dated(&format!("{key}-01"), "%B %Y"),
        "class" | "cause" => class(measure, key),
        // Without a declared one, the touchpoint of an event can be its channel.
        "channel" | "touchpoint" => terms::channel(key),
        "stage" => key.replace('>', " → ").replace('_', " "),
        _ => key.replace('_', " "),
    }
}

pub(super) fn value(measure: &MeasureBody, value: Option<&Number>) -> String {
    match value.and_then(Number::as_f64) {
        Some(value) => quantity(value, &measure.unit, measure.measured_in.as_deref()),
        None => "no data".to_owned(),
    }
}

/// A number with its unit, and its currency or scale.
pub(super) fn quantity(value: f64, unit: &str, measured_in: Option<&str>) -> String {
    match (unit, measured_in) {
        ("percent", _) => format!("{value:.1} %"),
        ("points", _) => format!("{value:+.1}"),
        ("money", None | Some(NO_CURRENCY)) => fixed(value),
        ("money", Some(currency)) => format!("{} {currency}", fixed(value)),
        ("score", _) => match measured_in.and_then(scale) {
            Some((_, highest)) => format!("{} of {highest}", short(value)),
            None => short(value),
        },
        ("seconds", _) => wait(value),
        ("days", _) => wait(value * 86_400.0),
        _ => short(value),
    }
}

/// A duration with one decimal, so that those of two periods can be compared.
fn wait(seconds: f64) -> String {
    let units = [(86_400.0, "day"), (3_600.0, "hour"), (60.0, "minute")];
    let (length, unit) =
        units.into_iter().find(|(length, _)| seconds >= *length).unwrap_or((1.0, "second"));
    let count = short((10.0 * seconds / length).round() / 10.0);
    format!("{count} {unit}{}", if count == "1" { "" } else { "s" })
}

/// A currency or a scale as the object of a sentence.
pub(super) fn measured_in(code: &str) -> String {
    match scale(code) {
        Some(_) => format!("the scale {}", code.replace('-', " to ")),
        None if code == NO_CURRENCY => "amounts without a currency".to_owned(),
        None => code.to_owned(),
    }
}

/// The ends of a scale such as `1-5 effort`.
pub(super) fn scale(name: &str) -> Option<(f64, f64)> {
    let (lowest, highest) = name.split(' ').next()?.split_once('-')?;
    lowest.parse().ok().zip(highest.parse().ok())
}

/// A number with separators and at most two decimals.
pub(super) fn short(value: f64) -> String {
    fixed(value).trim_end_matches('0').trim_end_matches('.').to_owned()
}

fn fixed(value: f64) -> String {
    let hundredths = (value.abs() * 100.0).round() as u64;
    let sign = if value < 0.0 && hundredths > 0 { "-" } else { "" };
    format!("{sign}{}.{:02}", number(hundredths / 100), hundredths % 100)
}
