//! Declares the metrics of segments and measures.

use acquaint_experience_model::By;
use prometheus::core::Collector;
use prometheus::{Gauge, GaugeVec, IntCounter, IntCounterVec, IntGaugeVec, Opts, Registry};

/// Each measure with its metric, the divisor of its value, and its description.
pub(crate) const GAUGED: [(&str, &str, f64, &str); 9] = [
    ("nps", "nps", 1.0, "Net promoter score, from -100 to 100."),
    ("csat", "csat_ratio", 100.0, "Share of satisfied answers."),
    ("ces", "ces_mean", 1.0, "Mean customer effort score."),
    (
        "churn",
        "churn_ratio",
        100.0,
        "Share of the customers of the previous window who were not seen again.",
    ),
    (
        "repeat_purchase_rate",
        "repeat_purchase_ratio",
        100.0,
        "Share of buyers with several orders.",
    ),
    (
        "within_2h",
        "first_response_within_2h_ratio",
        100.0,
        "Share of first responses within two hours.",
    ),
    ("friction", "friction_per_touch", 1_000.0, "Friction events per touch."),
    ("sentiment", "sentiment_mean", 1.0, "Mean sentiment, from -1 to 1."),
    (
        "loop_closed",
        "loop_closed_ratio",
        100.0,
        "Share of feedback that was addressed. The window ends 7 days ago.",
    ),
];

/// The metrics.
pub(crate) struct Gauges {
    /// The value and the n of each of [`GAUGED`].
    pub(crate) measures: Vec<[GaugeVec; 2]>,
    pub(crate) members: IntGaugeVec,
    pub(crate) transitions: IntCounterVec,
    pub(crate) lag: Gauge,
    pub(crate) evaluations: IntCounter,
    pub(crate) decisions: IntCounter,
    pub(crate) passes: IntCounter,
}

impl Gauges {
    pub(crate) fn new(registry: &Registry) -> Result<Self, prometheus::Error> {
        let mut measures = Vec::new();
        for (measure, name, _, help) in GAUGED {
            let labels = ["workspace", "segment", "window", "touchpoint"];
            let labels = &labels[..3 + usize::from(by(measure).is_some())];
            let value = Opts::new(format!("acquaint_cx_{name}"), help);
            let n = Opts::new(
                format!("acquaint_cx_{name}_answers"),
                format!("The n of acquaint_cx_{name}."),
            );
            measures.push([
                added(registry, GaugeVec::new(value, labels)?)?,
                added(registry, GaugeVec::new(n, labels)?)?,
            ]);
        }
        let members = Opts::new("acquaint_segments_members", "Members by segment.");
        let transitions = Opts::new(
            "acquaint_cx_transitions_total",
            "Entries and exits that this node has recorded and fired.",
        );
        let lag = Opts::new(
            "acquaint_segments_oldest_unevaluated_seconds",
            "Time since no change and no timer waited for its evaluation.",
        );
        let evaluations = Opts::new(
            "acquaint_segments_evaluations_total",
            "Customers that were read and evaluated for segments and measures.",
        );
        let decisions = Opts::new(
            "acquaint_segments_decisions_total",
            "Conditions of segments that were evaluated for a customer.",
        );
        let passes = Opts::new(
            "acquaint_segments_passes_total",
            "Passes of requests over the rows of a workspace's customers.",
        );
        Ok(Self {
            passes: added(registry, IntCounter::with_opts(passes)?)?,
            decisions: added(registry, IntCounter::with_opts(decisions)?)?,
            evaluations: added(registry, IntCounter::with_opts(evaluations)?)?,
            measures,
            members: added(registry, IntGaugeVec::new(members, &["workspace", "segment"])?)?,
            transitions: added(
                registry,
                IntCounterVec::new(transitions, &["workspace", "segment", "kind"])?,
            )?,
            lag: added(registry, Gauge::with_opts(lag)?)?,
        })
    }
}

fn added<C: Collector + Clone + 'static>(
    registry: &Registry,
    metric: C,
) -> Result<C, prometheus::Error> {
    registry.register(Box::new(metric.clone())).map(|()| metric)
}

pub(crate) fn by(measure: &str) -> Option<By> {
    (measure == "friction").then_some(By::Touchpoint)
}
