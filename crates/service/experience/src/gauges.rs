//! Sets the metrics of segments, and computes those of measures in a worker.

use std::collections::BTreeMap;
use std::sync::{Arc, Weak};
use std::time::{Duration, Instant};

use acquaint_access::Workspace;
use acquaint_customer_view::ReadContext;
use acquaint_error::Error;
use acquaint_experience_model::Figure;
use acquaint_experience_rows::HasExperience;
use acquaint_experience_rows::customers::WorkspaceProgress;
use acquaint_priority::Priority;
use acquaint_profile::{Day, WorkspaceId};
use acquaint_replica::{Progress, Worker, signed};
use acquaint_storage::row::{ExperienceRow, TransitionsRow};
use prometheus::GaugeVec;

use crate::Segments;
use crate::measures::period::Period;
use crate::metrics::{GAUGED, by};
use crate::population::Population;
use crate::transitions::kind_and_cause;

/// The shortest pause between two computations. A long one pauses for a multiple of its time.
const INTERVAL: Duration = Duration::from_secs(5);
const PAUSE_FACTOR: u32 = 50;
/// Without a changed row, a figure changes only with the hour or the day of some time zone.
const QUARTER_HOUR_MS: i64 = 15 * 60_000;
/// The workspaces with gauges, and the most used touchpoints of each.
const WORKSPACES_MAX: usize = 100;
const TOUCHPOINTS_MAX: usize = 20;
const WINDOWS_DAYS: [u32; 2] = [7, 28];
/// The time that feedback may stay open.
const LOOP_DAYS: u32 = 7;

/// The place of a measure in [`GAUGED`], the labels, and the result.
type Sample = (usize, Vec<String>, Figure);

impl Segments {
    /// Sets the gauges of the segments.
    pub fn read_metrics(&self) {
        let evaluated = self.results.evaluated.borrow();
        self.gauges.lag.set(evaluated.caught_up.map_or(0.0, |time| time.elapsed().as_secs_f64()));
        self.gauges.members.reset();
        for workspace in self.local.workspaces().all().iter().take(WORKSPACES_MAX) {
            let Some(progress) = evaluated.workspaces.get(&workspace.id) else { continue };
            for (name, row) in workspace.experience().enabled() {
                // A rate misses the first events of a series that begins with them.
                self.gauges.transitions.with_label_values(&[
                    workspace.name.as_str(),
                    name,
                    "entered",
                ]);
                if progress.building(row.revision).is_none() {
                    let members = progress.members.get(&row.id).copied().unwrap_or(0);
                    self.gauges
                        .members
                        .with_label_values(&[&workspace.name, name])
                        .set(signed(members));
                }
            }
        }
    }

    pub(crate) fn count_transitions(&self, workspace: WorkspaceId, rows: &[TransitionsRow]) {
        let Some(workspace) = self.local.workspaces().get(workspace) else { return };
        let all = rows.iter().flat_map(|row| &row.customers).flat_map(|own| &own.transitions);
        for one in all.filter(|one| one.fired) {
            if let Some((name, _)) =
                workspace.experience().row.segments.iter().find(|(_, row)| row.id == one.segment)
            {
                let labels = [
                    workspace.name.as_str(),
                    ExperienceRow::name_in(name),
                    kind_and_cause(one).0.as_str(),
                ];
                self.gauges.transitions.with_label_values(&labels).inc();
            }
        }
    }

    /// Computes the gauges of the measures. It reads the results of all customers.
    fn compute_measure_metrics(&self) -> Result<(), Error> {
        let (config, mut samples) = (self.local.config(), Vec::new());
        for workspace in self.local.workspaces().all().iter().take(WORKSPACES_MAX) {
            let names = workspace.experience().enabled().map(|(name, _)| name);
            let names = names.filter(|name| config.experience.gauged_segments.contains(name));
            for segment in names.map(|name| Some(name.as_str())).chain([None]) {
                samples.extend(self.samples(workspace, segment)?);
            }
        }
        self.gauges.measures.iter().flatten().for_each(GaugeVec::reset);
        for (place, labels, figure) in samples {
            let [value, n] = &self.gauges.measures[place];
            n.with_label_values(&labels).set(figure.n as f64);
            if let Some(number) = figure.value {
                value.with_label_values(&labels).set(number.to_f64() / GAUGED[place].2);
            }
        }
        Ok(())
    }

    /// The samples of a population. An incomplete one has none.
    fn samples(&self, workspace: &Workspace, segment: Option<&str>) -> Result<Vec<Sample>, Error> {
        let own = segment.map_or(0, |name| workspace.experience().row.segments[name].revision);
        let progress = self.results.evaluated.borrow().workspaces.get(&workspace.id).cloned();
        if progress.is_none_or(|progress| progress.built < Some(own)) {
            return Ok(Vec::new());
        }
        let (store, context) =
            (self.result_store()?, ReadContext::for_derived_data(&self.local, workspace)?);
        let population = Population::new(&store, &context, segment, self.now())?;
        let asked = (0..GAUGED.len()).flat_map(|place| WINDOWS_DAYS.map(|days| (place, days)));
        let questions = asked.clone().map(|(place, days)| {
            let measure = GAUGED[place].0;
            let ago = if measure == "loop_closed" { LOOP_DAYS } else { 0 };
            let last = Day(population.zone().day(population.at).0.saturating_sub(ago));
            Period::until(last, days, population.at).named(measure, by(measure))
        });
        let outcomes = population.sum(&questions.collect::<Result<Vec<_>, _>>()?)?;
        let mut samples = Vec::new();
        for ((place, days), mut outcome) in asked.zip(outcomes) {
            let labels = vec![
                workspace.name.clone(),
                segment.unwrap_or_default().to_owned(),
                format!("{days}d"),
            ];
            outcome.groups.sort_by_key(|(_, figure)| std::cmp::Reverse(figure.n));
            for (touchpoint, figure) in outcome.groups.into_iter().take(TOUCHPOINTS_MAX) {
                samples.push((place, [&labels[..], &[touchpoint]].concat(), figure));
            }
            samples.extend(by(GAUGED[place].0).is_none().then_some((place, labels, outcome.total)));
        }
        Ok(samples)
    }
}

/// The worker that computes the gauges of the measures.
pub struct MeasureGauges {
    segments: Weak<Segments>,
    /// The time of the last computation.
    took: Duration,
    /// The inputs of the last computation.
    inputs: Option<Inputs>,
}

/// All that the gauges depend on.
#[derive(PartialEq)]
struct Inputs {
    workspaces: BTreeMap<WorkspaceId, Arc<WorkspaceProgress>>,
    evaluations: u64,
    gauged_segments: Vec<String>,
    quarter_hour: i64,
}

impl Inputs {
    fn of(segments: &Segments) -> Self {
        Self {
            workspaces: segments.results.evaluated.borrow().workspaces.clone(),
            evaluations: segments.gauges.evaluations.get(),
            gauged_segments: segments.local.config().experience.gauged_segments.clone(),
            quarter_hour: segments.now().0 / QUARTER_HOUR_MS,
        }
    }
}

impl MeasureGauges {
    /// Creates the worker.
    pub fn new(segments: &Arc<Segments>) -> Self {
        Self { segments: Arc::downgrade(segments), took: Duration::ZERO, inputs: None }
    }
}

impl Worker for MeasureGauges {
    fn name(&self) -> String {
        "measure-gauges".to_owned()
    }

    async fn work(&mut self) -> Result<Progress, Error> {
        let Some(segments) = self.segments.upgrade() else {
            return Ok(Progress::Finished);
        };
        let inputs = Some(Inputs::of(&segments));
        if inputs == self.inputs {
            self.took = Duration::ZERO;
            return Ok(Progress::Idle);
        }
        let began = Instant::now();
        let compute = |segments: &Arc<Segments>| segments.compute_measure_metrics();
        segments.local.run_at(Priority::Background, &segments, compute).await??;
        self.took = began.elapsed();
        self.inputs = inputs;
        Ok(Progress::Idle)
    }

    async fn wait(&mut self) {
        tokio::time::sleep(INTERVAL.max(self.took * PAUSE_FACTOR)).await;
    }
}
