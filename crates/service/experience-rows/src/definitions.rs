//! The segments, computed traits and settings of a workspace, each with the data that it reads.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use acquaint_access::{Disclosure, Workspace};
use acquaint_experience_model::{ComputedTrait, Condition, Definitions, Fit, Settings};
use acquaint_profile::FactEvent;
use acquaint_profile::reading::{Aliases, Data};
use acquaint_storage::row::{ExperienceRow, SegmentRow};
use serde_json::{Map, Value};

/// The member of the stored settings that has the computed traits.
const COMPUTED: &str = "computed_traits";

/// The two parts of [`ExperienceRow::settings`], as operators have written them.
#[derive(Clone, Default)]
pub struct StoredSettings {
    /// The settings of the measures.
    pub measures: Map<String, Value>,
    /// The definitions of the computed traits by name.
    pub computed: Map<String, Value>,
}

impl StoredSettings {
    fn of(row: &ExperienceRow) -> Self {
        let document = row.settings.as_deref().and_then(|text| serde_json::from_str(text).ok());
        let mut measures: Map<String, Value> = document.unwrap_or_default();
        match measures.remove(COMPUTED) {
            Some(Value::Object(computed)) => Self { measures, computed },
            _ => Self { measures, computed: Map::new() },
        }
    }

    /// Stores both parts.
    pub fn write(self, row: &mut ExperienceRow) {
        let mut document = self.measures;
        if !self.computed.is_empty() {
            document.insert(COMPUTED.to_owned(), self.computed.into());
        }
        row.settings = Some(Value::Object(document).to_string());
    }

    fn parsed_computed(&self) -> BTreeMap<String, ComputedTrait> {
        let all = self.computed.iter();
        all.filter_map(|(name, one)| Some((name.clone(), ComputedTrait::parse(one).ok()?)))
            .collect()
    }

    /// The computed traits whose selection can reveal a part of an identifier.
    fn probing_computed(&self) -> BTreeSet<&str> {
        let probing =
            self.computed.iter().filter(|(_, one)| can_probe(&one["of"]["where"].to_string()));
        probing.map(|(name, _)| name.as_str()).collect()
    }
}

/// Gives a workspace its parsed definitions.
pub trait HasExperience {
    /// The definitions. They are parsed at their first use after a change.
    fn experience(&self) -> &Arc<Experience>;
}

impl HasExperience for Workspace {
    fn experience(&self) -> &Arc<Experience> {
        let stored = &self.stored_experience;
        let parse = || Arc::new(Experience::of(stored.row.clone(), &self.story.aliases));
        stored.parsed.get_or_init(parse)
    }
}

/// The definitions of a workspace.
#[derive(Default)]
pub struct Experience {
    /// The stored form.
    pub row: ExperienceRow,
    /// The settings of the row.
    pub stored: StoredSettings,
    /// The settings, the forecast, the computed traits and the enabled segments.
    pub definitions: Definitions,
    /// The same for a read of the computed traits alone.
    pub only_computed: Definitions,
    /// The fitted forecast.
    pub fit: Option<Fit>,
    /// The data that the stage of a customer reveals.
    pub stage_reads: BTreeSet<Data>,
    reads: BTreeMap<String, BTreeSet<Data>>,
    computed_reads: BTreeMap<String, BTreeSet<Data>>,
    /// The computed traits that each segment names, also a disabled one.
    computed_uses: BTreeMap<String, BTreeSet<String>>,
}

impl std::fmt::Debug for Experience {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        self.row.fmt(f)
    }
}

impl Experience {
    /// Parses a row. A segment that only another version of the program understands has no members.
    pub fn of(row: ExperienceRow, aliases: &Aliases) -> Self {
        let json = |text: &str| serde_json::from_str::<Value>(text).ok();
        let stored = StoredSettings::of(&row);
        let measures = Value::Object(stored.measures.clone());
        let fit: Option<Fit> =
            row.forecast.as_deref().and_then(|text| serde_json::from_str(text).ok());
        let parsed = row.segments.iter().filter_map(|(name, segment)| {
            Some((name.clone(), Condition::parse(&json(&segment.when)?).ok()?))
        });
        let conditions: Vec<_> = parsed.collect();
        let enabled = conditions.iter().filter(|(name, _)| row.segments[name].is_enabled);
        let definitions = Definitions::new(
            Settings::parse(&measures).unwrap_or_default(),
            // At a bound, the orders do not determine the model.
            fit.as_ref().map(|fit| fit.parameters).filter(|own| own.at_bounds().is_empty()),
            enabled.cloned().collect(),
        )
        .computing(stored.parsed_computed());
        let probing_computed = stored.probing_computed();
        let probing = conditions.iter().filter(|(name, condition)| {
            can_probe(&row.segments[name].when)
                || condition.computed().any(|used| probing_computed.contains(used))
        });
        let probing: BTreeSet<&str> = probing
            .flat_map(|(name, _)| definitions.users_of(name).into_iter().chain([name.as_str()]))
            .collect();
        let stages_probe = can_probe(&measures.to_string())
            || probing_computed.iter().any(|name| definitions.stages_using(name).next().is_some());
        let revealed = |reads, probes: bool| {
            let mut reads = with_sections(reads, aliases);
            reads.retain(|data| *data != Data::Texts || probes);
            reads
        };
        let reads = conditions.iter().map(|(name, condition)| {
            (name.clone(), revealed(definitions.reads(condition), probing.contains(name.as_str())))
        });
        let computed_reads = definitions.computed().iter().map(|(name, one)| {
            (name.clone(), revealed(one.reads(), probing_computed.contains(name.as_str())))
        });
        let computed_uses = conditions.iter().map(|(name, condition)| {
            (name.clone(), condition.computed().map(str::to_owned).collect())
        });
        Self {
            reads: reads.collect(),
            computed_reads: computed_reads.collect(),
            computed_uses: computed_uses.collect(),
            stage_reads: revealed(definitions.stage_reads(), stages_probe),
            only_computed: definitions.only_computed(),
            row,
            stored,
            definitions,
            fit,
        }
    }

    /// The segments that name a computed trait, also disabled ones.
    pub fn segments_using(&self, name: &str) -> impl Iterator<Item = &str> {
        let using = self.computed_uses.iter().filter(move |(_, used)| used.contains(name));
        using.map(|(segment, _)| segment.as_str())
    }

    /// Whether a caller may read all the data that a computed trait reads.
    pub fn shows_computed(&self, name: &str, disclosure: &Disclosure) -> bool {
        disclosure.restriction().is_none()
            || self.computed_reads.get(name).is_some_and(|reads| disclosure.shows_data(reads))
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
