//! The journey: the customers in each stage, and their moves between stages as flows.
//!
//! Customers also move back, so each stage appears twice: on the left as the origin of moves, and
//! on the right as their end. The height of a flow is in proportion to its moves.
//!
//! Support interrupts any stage for a while, so it is a mark on the others.

use std::cmp::Reverse;

use acquaint_api::experience::{JourneyBody, JourneyStepBody, MeasureBody};
use maud::{Markup, html};

use crate::request::Fields;
use crate::view::{Url, card, counted, empty, number, spaced};

/// The pixels of all flows together, and those between two stages, which hold a label.
const FLOWS_HEIGHT: f64 = 200.0;
const GAP: f64 = 24.0;
/// The moves that are listed before the list is opened.
const STEPS_SHOWN: usize = 10;
/// The colours of the style sheet.
const COLOURS: usize = 4;

/// The stage that is a mark.
const SUPPORT: &str = "support";

/// A stage on one side of the drawing.
struct Bar<'a> {
    name: &'a str,
    moves: u64,
    top: f64,
    height: f64,
}

/// One side of the drawing.
#[derive(Default)]
struct Side<'a> {
    bars: Vec<Bar<'a>>,
    /// The upper edge of each flow, and the index of its bar.
    ends: Vec<(f64, usize)>,
    height: f64,
}

impl<'a> Side<'a> {
    fn of(
        journey: &'a JourneyBody,
        steps: &[&JourneyStepBody],
        pixels: f64,
        stage_of: fn(&JourneyStepBody) -> &str,
    ) -> Self {
        let mut side = Self { ends: vec![(0.0, 0); steps.len()], ..Self::default() };
        for stage in &journey.stages {
            let mut bar = Bar { name: &stage.name, moves: 0, top: side.height + GAP, height: 0.0 };
            for (step, end) in steps.iter().zip(&mut side.ends) {
                if stage_of(step) == stage.name {
                    *end = (bar.top + bar.height, side.bars.len());
                    bar.moves += step.count;
                    bar.height += pixels * step.count as f64;
                }
            }
            if bar.moves > 0 {
                side.height = bar.top + bar.height;
                side.bars.push(bar);
            }
        }
        side
    }

    fn draw(&self, x: &str, word: &str) -> Markup {
        html! {
            g.(word) {
                @for bar in &self.bars {
                    line x1=(x) x2=(x) y1=(bar.top) y2=(bar.top + bar.height.max(1.0)) {}
                    text x=(x) y=(bar.top - 5.0) {
                        (bar.name.replace('_', " ")) " " tspan { (number(bar.moves)) }
                    }
                }
            }
        }
    }
}

/// The map of the main stages, in the order that the whole journey has.
pub(super) fn map(whole: &JourneyBody, main: &[MeasureBody; 2], fields: &Fields) -> Markup {
    let journey = &beneath_support(whole, main);
    let most = journey.stages.iter().map(|stage| stage.customers).max().unwrap_or(0).max(1);
    let in_support = |name: &str| {
        main[0].groups.iter().find(|one| one.key == name)?.classes.get(SUPPORT).copied()
    };
    let content = html! {
        h3.quiet { "Customers who had a stage on the last day" }
        ol.stages {
            @for stage in &journey.stages {
                @let url = url("stages.main", &stage.name, fields);
                li {
                    a.stage href=(url) {
                        (spaced(&stage.name)) " " strong { (number(stage.customers)) }
                        svg aria-hidden="true" {
                            rect width={ (100 * stage.customers / most) "%" } height="4" rx="2" {}
                        }
                    }
                    @if let Some(count) = in_support(&stage.name) {
                        a.badge href=(url.with("class", SUPPORT)) { (number(count)) " in support" }
                    }
                }
            }
        }
        @if journey.transitions.is_empty() {
            (empty("Nobody moved to another stage in this period."))
        } @else {
            .columns.moves { .wider { (flows(journey, fields)) } div { (list(journey, fields)) } }
        }
    };
    card("Journey map", content)
}

fn beneath_support(whole: &JourneyBody, [stages, moves]: &[MeasureBody; 2]) -> JourneyBody {
    let mut journey = JourneyBody { stages: whole.stages.clone(), ..JourneyBody::default() };
    journey.stages.retain(|stage| stage.name != SUPPORT);
    for stage in &mut journey.stages {
        let group = stages.groups.iter().find(|group| group.key == stage.name);
        stage.customers = group.map_or(0, |group| group.customers);
    }
    journey.transitions.extend(moves.groups.iter().filter_map(|group| {
        let (from, to) = group.key.split_once('>')?;
        Some(JourneyStepBody { from: from.to_owned(), to: to.to_owned(), count: group.n })
    }));
    journey
}

fn url(measure: &str, group: &str, fields: &Fields) -> Url {
    Url::measure(measure, fields).with("by", "stage").with("group", group)
}

fn step_url(step: &JourneyStepBody, fields: &Fields) -> Url {
    url("transitions.main", &format!("{}>{}", step.from, step.to), fields)
}

fn flows(journey: &JourneyBody, fields: &Fields) -> Markup {
    let place = |name: &str| journey.stages.iter().position(|stage| stage.name == name);
    let places = |step: &&JourneyStepBody| place(&step.from).zip(place(&step.to));
    let mut steps = Vec::from_iter(journey.transitions.iter().filter(|one| places(one).is_some()));
    steps.sort_by_key(places);
    let pixels = FLOWS_HEIGHT / steps.iter().map(|step| step.count).sum::<u64>().max(1) as f64;
    let left = Side::of(journey, &steps, pixels, |step| &step.from);
    let right = Side::of(journey, &steps, pixels, |step| &step.to);
    let height = left.height.max(right.height).ceil() + 1.0;
    html! {
        h3.quiet.outcome { span { "Moves in the period: from" } span { "to" } }
        svg.flows height=(height) role="group" aria-label="Moves between stages" {
            // Only the flows stretch with the page. The labels keep their size.
            svg viewBox={ "0 0 100 " (height) } preserveAspectRatio="none" {
                @for (index, step) in steps.iter().enumerate() {
                    @let ((from, origin), (to, _)) = (left.ends[index], right.ends[index]);
                    // The list has the same links for the keyboard.
                    a href=(step_url(step, fields)) tabindex="-1" {
                        title {
                            (step.from.replace('_', " ")) " → " (step.to.replace('_', " ")) ": "
                            (counted(step.count, "move"))
                        }
                        path class={ "flow-" (origin % COLOURS) }
                            d=(ribbon(from, to, pixels * step.count as f64)) {}
                    }
                }
            }
            (left.draw("0", "from")) (right.draw("100%", "to"))
        }
    }
}

/// The outline of a flow between two upper edges. The smallest one is still visible.
fn ribbon(from: f64, to: f64, height: f64) -> String {
    let [from_end, to_end] = [from, to].map(|top| top + height.max(1.0));
    format!(
        "M0 {from:.1}C50 {from:.1} 50 {to:.1} 100 {to:.1}\
         V{to_end:.1}C50 {to_end:.1} 50 {from_end:.1} 0 {from_end:.1}Z"
    )
}

fn list(journey: &JourneyBody, fields: &Fields) -> Markup {
    let mut steps = Vec::from_iter(&journey.transitions);
    steps.sort_by_key(|step| Reverse(step.count));
    let (frequent, rare) = steps.split_at(steps.len().min(STEPS_SHOWN));
    let link = |step: &JourneyStepBody| {
        html! {
            a.step.number href=(step_url(step, fields)) {
                span.quiet { (spaced(&step.from)) " → " (spaced(&step.to)) } " "
                (number(step.count))
            }
        }
    };
    html! {
        h3.quiet { "Most frequent moves" }
        @for step in frequent { (link(step)) }
        @if !rare.is_empty() {
            details { summary { (rare.len()) " more" } @for step in rare { (link(step)) } }
        }
    }
}
