//! Finds all likely duplicates of a population, with a model that is estimated from it.

use acquaint_identity::NameRules;

use crate::comparison::Comparison;
use crate::frequencies::Frequencies;
use crate::model::{Observations, probability};
use crate::{GROUP_MAX, Model, Record, blocking, groups};

/// The lowest probability that is reported.
pub const PROBABILITY_MIN: f64 = 0.05;
/// The odds of any kinship under the defaults, below which a candidate is dropped.
const ODDS_MIN: f64 = 1e-4;

/// Two records that may be one person.
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct Pair {
    /// The indexes of the records, the smaller first.
    pub records: [u32; 2],
    /// The binary logarithm of the odds.
    pub weight: f64,
}

impl Pair {
    /// The probability that they are one person.
    pub fn probability(&self) -> f64 {
        probability(self.weight)
    }
}

/// The model of a population, and its duplicates.
#[derive(Clone, Debug, PartialEq)]
pub struct PopulationScan {
    /// The model.
    pub model: Model,
    /// The pairs from [`PROBABILITY_MIN`] on, the most likely first.
    pub pairs: Vec<Pair>,
    /// The number of candidate pairs that were compared.
    pub compared: usize,
}

/// Records with their frequencies.
pub(crate) struct Population<'a> {
    pub(crate) records: &'a [&'a Record],
    terms: Frequencies,
    names: &'a NameRules,
}

impl Population<'_> {
    pub(crate) fn observe(&self, model: &Model, pair: [u32; 2]) -> Observations {
        let [a, b] = pair.map(|index| self.records[index as usize]);
        model.observe(&Comparison::of(a, b, self.names), &self.terms, 2)
    }
}

impl PopulationScan {
    /// Estimates the model, and scores the candidate pairs.
    pub fn of(records: &[&Record], names: &NameRules) -> Self {
        let candidates = blocking::candidates(records);
        let mut terms = Frequencies::default();
        records.iter().for_each(|record| terms.count(record, 1));
        let people = Population { records, terms, names };
        let mut model = Model::assumed(records.len());
        model.sample(&people);
        let observed = candidates.iter().map(|pair| (*pair, people.observe(&model, *pair)));
        let mut observed: Vec<_> = observed
            .filter(|(_, levels)| model.odds(levels).iter().sum::<f64>() >= ODDS_MIN)
            .collect();
        model.maximize(&observed);

        let scored = |records, levels: &Observations| {
            Some(Pair { records, weight: model.weight(levels) })
                .filter(|pair| pair.probability() >= PROBABILITY_MIN)
        };
        let mut pairs: Vec<Pair> =
            observed.drain(..).filter_map(|(pair, levels)| scored(pair, &levels)).collect();
        // Two duplicates of a third record are candidates, too.
        for (members, known) in groups(&pairs).into_iter().filter(|(all, _)| all.len() <= GROUP_MAX)
        {
            for (at, a) in members.iter().enumerate() {
                let all = members[at + 1..].iter().map(|b| [*a, *b]);
                let new =
                    all.filter(|pair| known.binary_search_by_key(pair, |one| one.records).is_err());
                pairs.extend(new.filter_map(|pair| scored(pair, &people.observe(&model, pair))));
            }
        }
        pairs.sort_by(|a, b| b.weight.total_cmp(&a.weight).then(a.records.cmp(&b.records)));
        Self { model, pairs, compared: candidates.len() }
    }
}
