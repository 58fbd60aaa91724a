//! The settings of a workspace: its journey, and the points and edges of its measures.

mod cause;
mod subjects;
mod survey;

use std::collections::{BTreeMap, BTreeSet};

use acquaint_profile::reading::{Scale, plain_name};
use serde_json::Value as Json;

pub(crate) use cause::Cause;
pub(crate) use subjects::Subjects;
pub(crate) use survey::{MeasuredSurvey, Tone};

use crate::condition::Source;
use crate::invalid::{Cursor, Invalid};
use crate::{Condition, Zone};

const DEFAULTS: &str = include_str!("defaults.json");
const STAGES_MAX: usize = 16;
/// The maximum number of touchpoints, and of the events of one.
const TOUCHPOINTS_MAX: usize = 64;

/// Four ascending numbers that separate five classes.
pub(crate) type Edges = [u32; 4];

/// The settings of a workspace.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Settings {
    pub(crate) stages: Vec<(String, Condition)>,
    /// Touchpoints by the plain names of events.
    pub(crate) touchpoints: BTreeMap<String, String>,
    moments_of_truth: BTreeSet<String>,
    /// In the order of [`Cause::ALL`].
    pub(crate) points: Vec<u32>,
    /// In the order of [`MeasuredSurvey::ALL`].
    pub(crate) scales: Vec<Scale>,
    pub(crate) risk_days: Edges,
    pub(crate) rfm: [Edges; 3],
    zone: Zone,
    json: Json,
}

impl Default for Settings {
    fn default() -> Self {
        Self::parse(&serde_json::json!({})).expect("the defaults are valid")
    }
}

impl Settings {
    /// Parses a document. A missing field has its default, and a list replaces the default list.
    pub fn parse(given: &Json) -> Result<Self, Invalid> {
        let mut json = serde_json::from_str(DEFAULTS).expect("the defaults are JSON");
        overlay(&mut json, &Cursor { json: given, pointer: String::new() })?;
        let root = Cursor { json: &json, pointer: String::new() };
        let field = |table, name| root.require(table)?.require(name);
        let points = Cause::ALL.iter().map(|cause| field("friction", cause.name())?.whole(100));
        let scales = MeasuredSurvey::ALL.iter().map(|survey| {
            let at = field("scales", survey.name())?;
            let scale = at.json.as_str().and_then(Scale::parse).filter(|one| survey.allows(*one));
            scale.ok_or_else(|| at.expected("a scale such as 1-5; that of nps ends at 10"))
        });
        let rfm = |name| edges(&field("rfm", name)?);
        let mut settings = Self {
            stages: Vec::new(),
            touchpoints: BTreeMap::new(),
            moments_of_truth: BTreeSet::new(),
            points: points.collect::<Result<_, _>>()?,
            scales: scales.collect::<Result<_, _>>()?,
            risk_days: edges(&field("risk", "recency_days")?)?,
            rfm: [rfm("recency_days")?, rfm("orders")?, rfm("value")?],
            zone: zone(&root.require("time_zone")?)?,
            json: json.clone(),
        };
        for stage in root.require("stage")?.items(0, STAGES_MAX)? {
            settings.add_stage(&stage)?;
        }
        for touchpoint in root.require("touchpoint")?.items(0, TOUCHPOINTS_MAX)? {
            settings.add_touchpoint(&touchpoint)?;
        }
        Ok(settings)
    }

    /// The document with all its fields.
    pub fn to_json(&self) -> Json {
        self.json.clone()
    }

    /// The time zone of all days.
    pub fn zone(&self) -> &Zone {
        &self.zone
    }

    /// The names of the stages, in their order.
    pub fn stages(&self) -> impl Iterator<Item = &str> {
        self.stages.iter().map(|(name, _)| name.as_str())
    }

    /// Whether a touchpoint is marked as decisive.
    pub fn is_moment_of_truth(&self, touchpoint: &str) -> bool {
        self.moments_of_truth.contains(touchpoint)
    }

    fn add_stage(&mut self, at: &Cursor<'_>) -> Result<(), Invalid> {
        at.only(&["name", "when"])?;
        let (place, when) = (at.require("name")?, Condition::read(&at.require("when")?)?);
        let name = place.name()?;
        if name.contains('>') || self.stages().any(|known| known == name) {
            return Err(place.expected("a name without `>` that no other stage has"));
        }
        for leaf in &when.leaves {
            if matches!(leaf.source, Source::Stage | Source::Segment(_)) {
                let expected = "a condition other than `stage` and `in_segment`";
                return Err(Invalid::new(&leaf.pointer, expected));
            }
        }
        self.stages.push((name, when));
        Ok(())
    }

    fn add_touchpoint(&mut self, at: &Cursor<'_>) -> Result<(), Invalid> {
        at.only(&["name", "events", "moment_of_truth"])?;
        let name = at.require("name")?.name()?;
        for event in at.require("events")?.items(0, TOUCHPOINTS_MAX)? {
            let event = plain_name(&event.name()?).into_owned();
            self.touchpoints.entry(event).or_insert_with(|| name.clone());
        }
        if at.optional("moment_of_truth", Cursor::boolean)? == Some(true) {
            self.moments_of_truth.insert(name);
        }
        Ok(())
    }
}

fn overlay(defaults: &mut Json, given: &Cursor<'_>) -> Result<(), Invalid> {
    let Json::Object(fields) = defaults else {
        defaults.clone_from(given.json);
        return Ok(());
    };
    given.only(&Vec::from_iter(fields.keys().map(String::as_str)))?;
    given.fields()?.iter().try_for_each(|(name, at)| overlay(&mut fields[*name], at))
}

fn zone(at: &Cursor<'_>) -> Result<Zone, Invalid> {
    let name = at.name()?;
    Zone::named(&name).ok_or_else(|| {
        let known = Vec::from_iter(acquaint_profile::readable::time_zones());
        Invalid::unknown(&at.pointer, "a time zone such as Europe/Berlin", &name, &known)
    })
}

fn edges(at: &Cursor<'_>) -> Result<Edges, Invalid> {
    let mut edges = [0; 4];
    for (edge, item) in edges.iter_mut().zip(at.items(4, 4)?) {
        *edge = item.whole(1_000_000_000)?;
    }
    edges.is_sorted().then_some(edges).ok_or_else(|| at.expected("ascending numbers"))
}
