//! Estimates a model without labels: `u` from sampled pairs, `m` by expectation maximization.
//!
//! The defaults count as a few observations, so a small workspace stays near them.

use xxhash_rust::xxh3::xxh3_64_with_seed;

use crate::comparison::Shares;
use crate::field::FIELDS;
use crate::model::{ASSUMED_PAIRS, Kinship, Observations, PLACES};
use crate::record::term;
use crate::survey::Population;
use crate::{Field, Level, Model};

/// The limit of the pairs in a sample, and of those for each record.
const SAMPLE_MAX: usize = 50_000;
const SAMPLE_PER_RECORD: usize = 10;
/// The pairs that the defaults count as.
const DEFAULT_PAIRS: f64 = 30.0;
/// The rounds of expectation maximization.
const ROUNDS: usize = 20;
/// The limit of the pairs in a round.
const TRAINING_PAIRS_MAX: usize = 200_000;
/// The limit of twins, and of namesakes, for each pair of housemates.
const CLOSE_KIN_MAX: f64 = 0.25;
/// The limit of the duplicates with another name or birth date. Without it, a workspace without
/// duplicates could teach the model that some other resemblance makes one.
const CONTRADICTIONS_MAX: f64 = 0.2;

/// A repeatable random number below a limit.
fn draw(index: usize, seed: u64, limit: usize) -> usize {
    (xxh3_64_with_seed(&(index as u64).to_le_bytes(), seed) % limit as u64) as usize
}

impl Model {
    /// Estimates `u`.
    pub(crate) fn sample(&mut self, people: &Population<'_>) {
        let size = people.records.len();
        let count = (size * SAMPLE_PER_RECORD.min(size / 4)).min(SAMPLE_MAX);
        let pairs = (0..count).map(|index| [1, 2].map(|seed| draw(index, seed, size) as u32));
        let random = self.levels_of_strangers(people, pairs);
        let near = PLACES.map(|place| self.levels_of_strangers(people, neighbours(people, place)));
        for (field, counts) in Field::ALL.into_iter().zip(random) {
            let total = counts.iter().sum::<f64>();
            // An equal code is a placeholder, which says nothing of the other codes.
            let levels = self.strangers[field as usize].iter_mut().zip(counts);
            for (share, count) in levels.skip(usize::from(field.is_code())) {
                // The default of a rare level counts until the sample could have shown it.
                let assumed = DEFAULT_PAIRS.max(1.0 / *share);
                let seen = (count - 2.0) / (total + DEFAULT_PAIRS);
                *share = seen.max((count + assumed * *share) / (total + assumed));
            }
        }
        for (shares, counts) in self.neighbours.iter_mut().flatten().zip(near.iter().flatten()) {
            *shares = smoothed(counts, shares);
        }
    }

    /// Counts the levels of those pairs that are neither duplicates nor relatives.
    fn levels_of_strangers(
        &self,
        people: &Population<'_>,
        pairs: impl IntoIterator<Item = [u32; 2]>,
    ) -> [Shares; FIELDS] {
        let mut counts = [Shares::default(); FIELDS];
        for pair in pairs.into_iter().filter(|[a, b]| a != b) {
            let observations = people.observe(self, pair);
            let is_alike = observations.iter().any(|one| {
                one.level.agrees()
                    && matches!(one.field, Field::FirstName | Field::LastName | Field::BirthDate)
            });
            if !is_alike || self.odds(&observations).iter().sum::<f64>() < 1.0 {
                observations
                    .iter()
                    .for_each(|one| counts[one.field as usize][one.level as usize] += 1.0);
            }
        }
        counts
    }

    /// Estimates `m` and the numbers of duplicates and relatives. Other pairs are strangers.
    pub(crate) fn maximize(&mut self, pairs: &[([u32; 2], Observations)]) {
        let defaults = Self::assumed(0).duplicates;
        let step = pairs.len().div_ceil(TRAINING_PAIRS_MAX).max(1);
        for round in 0..ROUNDS {
            let (mut counts, mut found) = ([[Shares::default(); 2]; FIELDS], ASSUMED_PAIRS);
            for (_, observations) in pairs.iter().step_by(step) {
                let odds = self.odds(observations);
                let total = 1.0 + odds.iter().sum::<f64>();
                found
                    .iter_mut()
                    .zip(odds)
                    .for_each(|(sum, odds)| *sum += step as f64 * odds / total);
                for one in observations {
                    counts[one.field as usize][usize::from(one.has_moved)][one.level as usize] +=
                        odds[0] / total;
                }
            }
            for close in [Kinship::Twin, Kinship::Namesake].map(|kinship| kinship as usize) {
                found[close] = found[close].min(CLOSE_KIN_MAX * found[Kinship::Housemate as usize]);
            }
            self.pairs = found;
            // Relatives get the first chance to explain other first names and birth dates.
            if round < ROUNDS / 2 {
                for field in [Field::FirstName, Field::BirthDate, Field::Suffix, Field::Gender] {
                    counts[field as usize][0][Level::Different as usize] = 0.0;
                }
            }
            let estimates = counts.iter().flatten().zip(defaults.iter().flatten());
            for (shares, (counts, default)) in self.duplicates.iter_mut().flatten().zip(estimates) {
                *shares = smoothed(counts, default);
            }
            for field in [Field::FirstName, Field::LastName, Field::BirthDate] {
                let share = &mut self.duplicates[field as usize][0][Level::Different as usize];
                *share = share.min(CONTRADICTIONS_MAX);
            }
        }
    }
}

/// A sample of the pairs with an equal value.
fn neighbours(people: &Population<'_>, place: Field) -> Vec<[u32; 2]> {
    let placed = (0..).zip(people.records).filter(|(_, record)| record.has(place));
    let mut placed: Vec<(u64, usize, u32)> = placed
        .map(|(index, record)| {
            (term(place, record.get(place)), draw(index as usize, 3, usize::MAX), index)
        })
        .collect();
    placed.sort_unstable();
    let adjacent = placed.windows(2).step_by(placed.len().div_ceil(SAMPLE_MAX).max(1));
    adjacent.filter(|two| two[0].0 == two[1].0).map(|two| [two[0].2, two[1].2]).collect()
}

fn smoothed(counts: &Shares, default: &Shares) -> Shares {
    let total = counts.iter().sum::<f64>() + DEFAULT_PAIRS;
    std::array::from_fn(|level| (counts[level] + DEFAULT_PAIRS * default[level]) / total)
}
