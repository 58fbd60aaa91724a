//! The stages of a customer. They are replayed from the history, so an import has them too.

use std::rc::Rc;

use acquaint_profile::Timestamp;

use crate::replay::Replay;
use crate::work::{WORK_MAX, Work};
use crate::{Moment, Settings};

/// The instants at which the stage of one customer is evaluated.
const STEPS_MAX: usize = 2_048;
/// The stage that interrupts the others for a while. The *main* stage is the one beneath it.
pub(crate) const SUPPORT: &str = "support";

/// The indexes of a stage and of the main stage in the settings.
type Stages = [Option<usize>; 2];

/// The stage of a customer.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Stage {
    /// The name.
    pub name: String,
    /// The time at which the customer entered it.
    pub since: Timestamp,
}

/// The changes of the stage, oldest first.
#[derive(Default)]
pub(crate) struct Journey<'a> {
    pub(crate) changes: Vec<(Timestamp, Option<&'a str>)>,
    /// The same for the main stage.
    pub(crate) main_changes: Vec<(Timestamp, Option<&'a str>)>,
    pub(crate) truncated: bool,
}

impl<'a> Journey<'a> {
    fn enter(&mut self, time: Timestamp, stages: Stages, settings: &'a Settings) {
        for (changes, stage) in [&mut self.changes, &mut self.main_changes].into_iter().zip(stages)
        {
            let stage = stage.map(|index| settings.stages[index].0.as_str());
            if changes.last().and_then(|last| last.1) != stage {
                changes.push((time, stage));
            }
        }
    }
}

impl<'a> Moment<'a> {
    /// The last stage of the settings whose condition holds.
    pub fn stage(&self) -> Option<Stage> {
        let (since, name) = *self.journey().changes.last()?;
        Some(Stage { name: name?.to_owned(), since })
    }

    pub(crate) fn stage_name(&self) -> Option<&'a str> {
        let mut stages = self.customer.definitions.settings.stages.iter();
        stages.rfind(|(_, when)| self.holds(when)).map(|(name, _)| name.as_str())
    }

    fn stages(&self) -> Stages {
        let all = &self.customer.definitions.settings.stages;
        let mut holding = (0..all.len()).rev().filter(|index| self.holds(&all[*index].1));
        let stage = holding.next();
        let is_support = stage.is_some_and(|index| all[index].0 == SUPPORT);
        [stage, if is_support { holding.next() } else { stage }]
    }

    pub(crate) fn journey(&self) -> &Journey<'a> {
        self.journey.get_or_init(|| {
            let (mut journey, seen) = (Journey::default(), self.customer.profile.rollup.seen);
            let (mut next, work) = (seen.first, Rc::new(Work::new()));
            let settings = &self.customer.definitions.settings;
            let mut replay = Replay::new(self.customer, STEPS_MAX);
            for step in 1..=STEPS_MAX {
                let Some(time) = next.filter(|time| self.has_passed(*time)) else { break };
                let mut past = replay.at(time);
                past.work = Rc::clone(&work);
                let Some(stage) = work.whole(|| past.stages()) else {
                    journey.truncated = true;
                    break;
                };
                journey.enter(time, stage, settings);
                (next, journey.truncated) = (past.next_change(), step == STEPS_MAX);
            }
            journey.truncated |= replay.is_truncated;
            // The present also knows what a truncated history lacks.
            let changed =
                journey.changes.last().max(journey.main_changes.last()).map(|last| last.0);
            if let Some(time) = changed.max(seen.last).max(seen.first) {
                // The stage does not depend on what segments have spent.
                self.work.allow(WORK_MAX / 4);
                match self.work.whole(|| self.stages()) {
                    Some(stage) => journey.enter(time, stage, settings),
                    None => journey.truncated = true,
                }
            }
            journey
        })
    }
}
