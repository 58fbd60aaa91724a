//! One pass over the customers of a population, which adds up many questions.
//!
//! Profile ids are hashes, so their first byte divides the customers evenly. Threads take such
//! ranges in turn, and their sums are exact in any order.

use std::num::NonZero;
use std::sync::atomic::{AtomicUsize, Ordering};

use acquaint_error::Error;
use acquaint_experience_model::{Outline, Question, Sum, UsedMeasures};
use acquaint_identity::IdentifierId;

use crate::population::{Members, Population};
use crate::segments::invalid;

/// The threads of a pass, and the questions for which it gets more than one. A pass for a single
/// measure mostly reads, and leaves the other cores to further requests.
const THREADS_MAX: usize = 4;
const QUESTIONS_MIN: usize = 5;
/// The pairs of a question and a customer for which a thread is worth its start.
const WORK_MIN: u64 = 2_000;
/// The ranges of a pass with several threads.
const RANGES: usize = 64;

/// The result of a pass, or of a part of it.
#[derive(Clone)]
pub(crate) struct Sums {
    /// In the order of the questions.
    pub(crate) all: Vec<Sum>,
    pub(crate) used: UsedMeasures,
}

/// The part of a pass that its threads share.
struct Pass<'a> {
    members: Members<'a>,
    questions: &'a [Question],
    visit: &'a (dyn Fn(IdentifierId, &Outline) + Sync),
    ranges: usize,
    next_range: AtomicUsize,
}

impl Pass<'_> {
    /// Adds ranges until none is left, or until `check` fails for any thread.
    fn add_ranges(
        &self,
        mut sums: Sums,
        check: impl Fn() -> Result<(), Error>,
    ) -> Result<Sums, Error> {
        loop {
            let range = self.next_range.fetch_add(1, Ordering::Relaxed);
            if range >= self.ranges {
                return Ok(sums);
            }
            let added = self.add_range(range, &mut sums, &check);
            added.inspect_err(|_| self.next_range.store(self.ranges, Ordering::Relaxed))?;
        }
    }

    fn add_range(
        &self,
        range: usize,
        sums: &mut Sums,
        check: impl Fn() -> Result<(), Error>,
    ) -> Result<(), Error> {
        let [start, end] = [range, range + 1].map(|edge| edge * 256 / self.ranges);
        // The last id of the range before.
        let after = start.checked_sub(1).map(|first| {
            IdentifierId(std::array::from_fn(
                |place| if place == 0 { first as u8 } else { u8::MAX },
            ))
        });
        self.members.rows.customers(after, |id, encoded| {
            check()?;
            if usize::from(id.0[0]) >= end {
                return Ok(false);
            }
            if !self.members.includes(encoded)? {
                return Ok(true);
            }
            (self.visit)(id, encoded.outline());
            sums.used.add(encoded.outline());
            let all = self.questions.iter().zip(&mut sums.all);
            let mut affected = all.filter(|(one, _)| encoded.outline().matters_to(one)).peekable();
            if affected.peek().is_some() {
                let contribution = encoded.contribution()?;
                affected.for_each(|(_, sum)| sum.add(&contribution));
            }
            Ok(true)
        })
    }
}

impl Population<'_> {
    /// The sums of these questions.
    pub(crate) fn add_up(&self, questions: &[Question]) -> Result<Vec<Sum>, Error> {
        Ok(self.add_up_visiting(questions, &|_, _| ())?.all)
    }

    /// The same, with a visit of each customer in no order.
    pub(crate) fn add_up_visiting(
        &self,
        questions: &[Question],
        visit: &(dyn Fn(IdentifierId, &Outline) + Sync),
    ) -> Result<Sums, Error> {
        let all = questions.iter().cloned().map(Sum::new).collect::<Result<Vec<_>, _>>();
        let empty = Sums { all: all.map_err(invalid)?, used: UsedMeasures::default() };
        let threads = self.threads_for(questions.len());
        let ranges = if threads > 1 { RANGES } else { 1 };
        let pass = Pass {
            members: self.begin_pass(),
            questions,
            visit,
            ranges,
            next_range: AtomicUsize::new(0),
        };
        std::thread::scope(|scope| {
            // Without a further thread, the others take its ranges.
            let helpers = Vec::from_iter((1..threads).filter_map(|_| {
                let help = || pass.add_ranges(empty.clone(), || Ok(()));
                std::thread::Builder::new().spawn_scoped(scope, help).ok()
            }));
            let mut sums = pass.add_ranges(empty.clone(), || self.check_caller())?;
            for helper in helpers {
                let other =
                    helper.join().unwrap_or_else(|panic| std::panic::resume_unwind(panic))?;
                sums.all.iter_mut().zip(&other.all).for_each(|(own, other)| own.merge(other));
                sums.used.merge(other.used);
            }
            Ok(sums)
        })
    }

    fn threads_for(&self, questions: usize) -> usize {
        if questions < QUESTIONS_MIN || self.progress.customers * (questions as u64) < WORK_MIN {
            return 1;
        }
        std::thread::available_parallelism().map_or(1, NonZero::get).min(THREADS_MAX)
    }
}
