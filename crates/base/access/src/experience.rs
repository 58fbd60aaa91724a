//! The segments and settings of a workspace, parsed, each with the data that it reads.

use std::collections::{BTreeMap, BTreeSet};

use acquaint_cx::{Condition, Data, Definitions, Fit, Settings};
use acquaint_profile::FactEvent;
use acquaint_profile::reading::Aliases;
use acquaint_storage::row::{ExperienceRow, SegmentRow};

use crate::Disclosure;

/// The definitions of a workspace.
#[derive(Default)]
pub struct Experience {
    /// The stored form.
    pub row: ExperienceRow,
    /// The settings, the forecast and the enabled segments.
    pub definitions: Definitions,
    /// The fitted forecast.
    pub fit: Option<Fit>,
    /// The data that the stage of a customer reveals.
    pub stage_reads: BTreeSet<Data>,
    reads: BTreeMap<String, BTreeSet<Data>>,
}

impl std::fmt::Debug for Experience {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        self.row.fmt(f)
    }
}

impl Experience {
    /// Parses a row. A segment that only another version of the program understands has no members.
    pub fn of(row: ExperienceRow, aliases: &Aliases) -> Self {
        let json = |text: &str| serde_json::from_str::<serde_json::Value>(text).ok();
        let settings = row.settings.as_deref().and_then(|text| Settings::parse(&json(text)?).ok());
        let fit: Option<Fit> =
            row.forecast.as_deref().and_then(|text| serde_json::from_str(text).ok());
        let parsed = row.segments.iter().filter_map(|(name, segment)| {
            Some((name.clone(), Condition::parse(&json(&segment.when)?).ok()?))
        });
        let conditions: Vec<_> = parsed.collect();
        let enabled = conditions.iter().filter(|(name, _)| row.segments[name].is_enabled);
        let definitions = Definitions::new(
            settings.unwrap_or_default(),
            fit.as_ref().map(|fit| fit.parameters),
            enabled.cloned().collect(),
        );
        let probing = row.segments.iter().filter(|(_, segment)| can_probe(&segment.when));
        let probing: BTreeSet<&str> = probing
            .flat_map(|(name, _)| definitions.users_of(name).into_iter().chain([name.as_str()]))
            .collect();
        let reads = conditions.iter().map(|(name, condition)| {
            let mut reads = with_sections(definitions.reads(condition), aliases);
            reads.retain(|data| *data != Data::Texts || probing.contains(name.as_str()));
            (name.clone(), reads)
        });
        let reads = reads.collect();
        let mut stage_reads = with_sections(definitions.stage_reads(), aliases);
        stage_reads
            .retain(|data| *data != Data::Texts || row.settings.as_deref().is_some_and(can_probe));
        Self { row, definitions, fit, stage_reads, reads }
    }

    /// The segments that are evaluated.
    pub fn enabled(&self) -> impl Iterator<Item = (&String, &SegmentRow)> {
        self.row.segments.iter().filter(|(_, segment)| segment.is_enabled)
    }

    /// Whether a caller may read all the data that a segment reads.
    pub fn shows(&self, segment: &str, disclosure: &Disclosure) -> bool {
        disclosure.restriction().is_none()
            || self.reads.get(segment).is_some_and(|reads| disclosure.shows_data(reads))
    }
}

/// Adds the sections to which the compared properties belong under the names of a workspace.
pub fn with_sections(mut reads: BTreeSet<Data>, aliases: &Aliases) -> BTreeSet<Data> {
    for data in reads.clone() {
        let Data::Property(event, property) = data else { continue };
        reads.extend((aliases.property(&property) == "sentiment").then_some(Data::Sentiment));
        // Only a purpose with all entries includes the name `*`.
        reads.extend(aliases.fact_event(&event).map(|fact| match fact {
            FactEvent::OrderCompleted | FactEvent::OrderRefunded => Data::Orders,
            FactEvent::SurveyAnswered => Data::Surveys,
            FactEvent::PreferenceStated | FactEvent::PreferenceInferred => {
                Data::Preference("*".into())
            }
            FactEvent::ConsentUpdated => Data::Consent("*".into()),
        }));
    }
    reads
}

/// Whether a stored condition can reveal a part of an identifier: it searches within texts, or has
/// something like an email address or a phone number. `"tier" is "gold"` cannot.
fn can_probe(when: &str) -> bool {
    let marks = ["\"contains\"", "\"starts_with\"", "\"ends_with\"", "@"];
    marks.iter().any(|mark| when.contains(mark))
        || when.split('"').any(|text| text.bytes().filter(u8::is_ascii_digit).count() >= 7)
}
