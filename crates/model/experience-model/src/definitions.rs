//! All definitions of a workspace, and the references between them.

use std::collections::{BTreeMap, BTreeSet};

use acquaint_profile::reading::Data;

use crate::condition::{Path, Source};
use crate::settings::Subjects;
use crate::{ComputedTrait, Condition, Invalid, Parameters, Settings};

/// The maximum number of segments of a workspace.
pub const SEGMENTS_MAX: usize = 200;
/// The maximum number of its computed traits.
const COMPUTED_MAX: usize = 100;
/// The maximum number of properties of events that they compare.
const PROPERTIES_MAX: usize = 256;
/// The longest chain of `in_segment`.
const REFERENCES_MAX: usize = 4;

/// The settings, forecast parameters, segments and computed traits of a workspace.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct Definitions {
    pub(crate) settings: Settings,
    pub(crate) forecast: Option<Parameters>,
    segments: BTreeMap<String, Condition>,
    computed: BTreeMap<String, ComputedTrait>,
    /// Whether a customer lacks what no computed trait reads: cases, signals, and the routine
    /// events that are not watched.
    pub(crate) is_narrow: bool,
    /// The properties that a history keeps, by the plain name of the event.
    pub(crate) watched: BTreeMap<String, BTreeSet<Path>>,
    /// The events of which it also keeps the names of all properties.
    pub(crate) previewed: BTreeSet<String>,
    /// The parts of a profile of which it keeps the replaced values.
    pub(crate) staged: Subjects,
}

impl Definitions {
    /// Joins definitions. A segment that is referred to but missing has no members.
    pub fn new(
        settings: Settings,
        forecast: Option<Parameters>,
        segments: BTreeMap<String, Condition>,
    ) -> Self {
        let mut watched = BTreeMap::<_, BTreeSet<_>>::new();
        let conditions = segments.values().chain(settings.stages.iter().map(|(_, when)| when));
        for leaf in conditions.flat_map(|condition| &condition.leaves) {
            if let Source::Events(events) = &leaf.source {
                watched.entry(events.name.plain.clone()).or_default().extend(events.paths());
            }
        }
        let (computed, previewed) = (BTreeMap::new(), BTreeSet::new());
        let staged = Subjects::of(settings.stages.iter().map(|(_, when)| when));
        Self {
            settings,
            forecast,
            segments,
            computed,
            is_narrow: false,
            watched,
            previewed,
            staged,
        }
    }

    /// The same with these computed traits instead of its own. A missing one has no value.
    #[must_use]
    pub fn computing(self, computed: BTreeMap<String, ComputedTrait>) -> Self {
        let mut own = Self::new(self.settings, self.forecast, self.segments);
        for (events, paths) in computed.values().flat_map(ComputedTrait::selections) {
            own.watched.entry(events.name.plain.clone()).or_default().extend(paths);
        }
        Self { computed, ..own }
    }

    /// The definitions for a smaller history, which serves nothing but the computed traits.
    #[must_use]
    pub fn only_computed(&self) -> Self {
        let mut settings = self.settings.clone();
        settings.stages.clear();
        let own = Self::new(settings, None, BTreeMap::new()).computing(self.computed.clone());
        Self { is_narrow: true, ..own }
    }

    /// The computed traits by name.
    pub fn computed(&self) -> &BTreeMap<String, ComputedTrait> {
        &self.computed
    }

    /// The stages whose conditions name a computed trait.
    pub fn stages_using(&self, name: &str) -> impl Iterator<Item = &str> {
        let stages = self.settings.stages.iter();
        let using = stages.filter(move |(_, when)| when.computed().any(|used| used == name));
        using.map(|(stage, _)| stage.as_str())
    }

    /// Checks a new or changed computed trait against the limits.
    pub fn check_computed(&self, name: &str, definition: &ComputedTrait) -> Result<(), Invalid> {
        let mut computed = self.computed.clone();
        computed.insert(name.to_owned(), definition.clone());
        if computed.len() > COMPUTED_MAX {
            let expected = format!("at most {COMPUTED_MAX} computed traits in a workspace");
            return Err(Invalid::new("", expected));
        }
        self.clone().computing(computed).check_properties("/of")
    }

    /// Checks that the stages name only existing computed traits.
    pub fn check_stages(&self) -> Result<(), Invalid> {
        self.settings.stages.iter().try_for_each(|(_, when)| self.check_computed_names(when))
    }

    fn check_computed_names(&self, condition: &Condition) -> Result<(), Invalid> {
        for leaf in &condition.leaves {
            if let Source::Computed(name) = &leaf.source
                && !self.computed.contains_key(name)
            {
                let known = Vec::from_iter(self.computed.keys().map(String::as_str));
                let pointer = format!("{}/computed", leaf.pointer);
                return Err(Invalid::unknown(&pointer, "an existing computed trait", name, &known));
            }
        }
        Ok(())
    }

    fn check_properties(&self, pointer: &str) -> Result<(), Invalid> {
        if self.watched.values().map(BTreeSet::len).sum::<usize>() > PROPERTIES_MAX {
            let expected = format!(
                "at most {PROPERTIES_MAX} properties of events in all segments and computed traits"
            );
            return Err(Invalid::new(pointer, expected));
        }
        Ok(())
    }

    /// The settings.
    pub fn settings(&self) -> &Settings {
        &self.settings
    }

    /// The segments by name.
    pub fn segments(&self) -> &BTreeMap<String, Condition> {
        &self.segments
    }

    /// The same with a new or changed segment.
    #[must_use]
    pub fn with(&self, name: &str, condition: Condition) -> Self {
        let mut segments = self.segments.clone();
        segments.insert(name.to_owned(), condition);
        Self::new(self.settings.clone(), self.forecast, segments).computing(self.computed.clone())
    }

    /// The same for a preview, whose [coverage](crate::Coverage) proposes names of properties.
    #[must_use]
    pub fn previewing(&self, name: &str, condition: &Condition) -> Self {
        let events = condition.leaves.iter().filter_map(|leaf| match &leaf.source {
            Source::Events(events) => events.paths().next().map(|_| events.name.plain.clone()),
            _ => None,
        });
        Self { previewed: events.collect(), ..self.with(name, condition.clone()) }
    }

    /// The same for a trial of one computed trait, which needs no other definition.
    #[must_use]
    pub fn trying(&self, definition: &ComputedTrait) -> Self {
        let previewed = definition.selections().map(|(events, _)| events.name.plain.clone());
        let alone = self.only_computed().computing([(String::new(), definition.clone())].into());
        Self { previewed: previewed.collect(), ..alone }
    }

    /// Checks a new or changed segment against the other definitions and the limits.
    pub fn check(&self, name: &str, condition: &Condition) -> Result<(), Invalid> {
        let all = self.with(name, condition.clone());
        if all.segments.len() > SEGMENTS_MAX {
            let expected = format!("at most {SEGMENTS_MAX} segments in a workspace");
            return Err(Invalid::new("", expected));
        }
        all.check_properties("/when")?;
        all.check_computed_names(condition)?;
        let stages = Vec::from_iter(self.settings.stages());
        for leaf in &condition.leaves {
            let place = |field| format!("{}/{field}", leaf.pointer);
            match &leaf.source {
                Source::Segment(other) => all.check_reference(name, other, &place("in_segment"))?,
                Source::Stage => leaf.test.check_names(&place("stage"), "a stage", &stages)?,
                _ => {}
            }
        }
        Ok(())
    }

    fn check_reference(&self, name: &str, other: &str, pointer: &str) -> Result<(), Invalid> {
        if !self.segments.contains_key(other) {
            let known = self.segments.keys().map(String::as_str).filter(|known| *known != name);
            let known = Vec::from_iter(known);
            let expected = "an existing segment that is enabled";
            return Err(Invalid::unknown(pointer, expected, other, &known));
        }
        let (above, below) = (self.levels(name, true), self.levels(other, false));
        if below.iter().any(|level| level.contains(name)) {
            let expected = format!("no cycle, but `{other}` depends on `{name}`");
            return Err(Invalid::new(pointer, expected));
        }
        if above.len() + 1 + below.len() > REFERENCES_MAX {
            let expected = format!("a chain of at most {REFERENCES_MAX} references, and no cycle");
            return Err(Invalid::new(pointer, expected));
        }
        Ok(())
    }

    /// The segments that depend on this one, directly or not.
    pub fn users_of(&self, name: &str) -> Vec<&str> {
        Vec::from_iter(BTreeSet::from_iter(self.levels(name, true).into_iter().flatten()))
    }

    /// The segments that use this one, or that it uses, by their distance.
    fn levels(&self, name: &str, of_users: bool) -> Vec<BTreeSet<&str>> {
        let mut levels: Vec<BTreeSet<&str>> = Vec::new();
        while levels.len() <= REFERENCES_MAX {
            let mut level = BTreeSet::new();
            for (user, condition) in &self.segments {
                for used in condition.segments() {
                    let (from, to) = if of_users { (used, &**user) } else { (&**user, used) };
                    if levels.last().map_or(from == name, |last| last.contains(from)) {
                        level.insert(to);
                    }
                }
            }
            if level.is_empty() {
                break;
            }
            levels.push(level);
        }
        levels
    }

    /// The data that decides a condition, also through segments, stages and computed traits.
    pub fn reads(&self, condition: &Condition) -> BTreeSet<Data> {
        let (mut data, mut seen, mut open) = (BTreeSet::new(), BTreeSet::new(), vec![condition]);
        while let Some(condition) = open.pop() {
            let unseen = condition.segments().filter(|name| seen.insert(*name));
            open.extend(unseen.filter_map(|name| self.segments.get(name)));
            let computed = condition.computed().filter_map(|name| self.computed.get(name));
            data.extend(computed.flat_map(ComputedTrait::reads));
            for leaf in &condition.leaves {
                match leaf.source {
                    Source::Stage => data.extend(self.stage_reads()),
                    _ => data.extend(leaf.reads()),
                }
            }
        }
        data
    }

    /// The data that decides the stage.
    pub fn stage_reads(&self) -> BTreeSet<Data> {
        self.settings.stages.iter().flat_map(|(_, when)| self.reads(when)).collect()
    }
}
