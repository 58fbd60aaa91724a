//! The weights of agreements, and the probability that two records are one person.
//!
//! The weight of a field is `log2(m / u)`: the share of its level among duplicates against that
//! among strangers. Fields are not independent, which the model meets in three ways:
//!
//! - Neighbours share more than strangers, so `u` depends on the places that agree already.
//! - A move changes a whole address, so `m` depends on whether its previous part differs.
//! - Relatives share a name and an address, so they are hypotheses of their own.

use smallvec::SmallVec;

use crate::comparison::{Comparison, Shares};
use crate::field::FIELDS;
use crate::frequencies::Frequencies;
use crate::{Field, Level};

/// The fields whose agreement makes that of later fields more likely.
pub(crate) const PLACES: [Field; 3] = [Field::City, Field::PostalCode, Field::Street];
/// The assumed population that every workspace is added to. It decides in a small one.
pub(crate) const ASSUMED_PEOPLE: f64 = 1_000.0;
/// Its pairs of each [`Kinship`].
pub(crate) const ASSUMED_PAIRS: [f64; 4] = [20.0, 10.0, 0.2, 0.05];
/// The share of a value's frequency that its near values have at least.
const NEAR_SHARE: f64 = 0.25;

/// A reason for which two records agree, other than chance.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum Kinship {
    Same,
    Housemate,
    Twin,
    /// A parent and a child with one name.
    Namesake,
}

/// The level of one field of a pair.
#[derive(Clone, Copy)]
pub(crate) struct Observation {
    pub(crate) field: Field,
    pub(crate) level: Level,
    /// Whether the previous part of the address differs.
    pub(crate) has_moved: bool,
    /// The probability of this level between strangers.
    chance: f32,
}

pub(crate) type Observations = SmallVec<Observation, 10>;

/// The estimated parameters. They contain no value of any person.
#[derive(Clone, Debug, PartialEq)]
pub struct Model {
    /// `m` of each field, without and with a move.
    pub(crate) duplicates: [[Shares; 2]; FIELDS],
    /// `u` of each field.
    pub(crate) strangers: [Shares; FIELDS],
    /// `u` among those who share one of the [`PLACES`].
    pub(crate) neighbours: [[Shares; FIELDS]; PLACES.len()],
    /// The expected pairs of each [`Kinship`].
    pub(crate) pairs: [f64; 4],
    people: f64,
}

/// The probability that two records are one person, with its parts. Weights are in bits, and their
/// sum is the binary logarithm of the odds.
#[derive(Clone, Debug, PartialEq)]
pub struct Score {
    /// The weight before any field is compared.
    pub prior: f64,
    /// The fields that both records have.
    pub parts: Vec<Part>,
    /// The deduction for what two members of a household would share, too.
    pub household: f64,
}

/// The weight of one field.
#[derive(Clone, Debug, PartialEq)]
pub struct Part {
    /// The field.
    pub field: Field,
    /// The agreement.
    pub level: Level,
    /// The weight.
    pub weight: f64,
}

impl Score {
    /// The sum of the weights.
    pub fn weight(&self) -> f64 {
        self.prior + self.parts.iter().map(|part| part.weight).sum::<f64>() + self.household
    }

    /// The probability.
    pub fn probability(&self) -> f64 {
        probability(self.weight())
    }
}

/// The probability of a weight, which is never 1.
pub(crate) fn probability(weight: f64) -> f64 {
    1.0 / (1.0 + (-weight).exp2().max(1e-12))
}

impl Model {
    /// The defaults for a number of people.
    pub fn assumed(people: usize) -> Self {
        let people = people as f64 + ASSUMED_PEOPLE;
        let after_move = |field| match field {
            Field::Region => [0.55, 0.01, 0.02, 0.01, 0.0, 0.41],
            _ => [0.15, 0.01, 0.06, 0.02, 0.0, 0.76],
        };
        let near = |place, field| match (place, field) {
            (_, Field::Region) => [0.9, 0.02, 0.02, 0.01, 0.0, 0.0],
            (Field::City, Field::PostalCode) => [0.2, 0.01, 0.3, 0.2, 0.0, 0.0],
            (Field::PostalCode, Field::Street) => [0.02, 1e-3, 2e-3, 1e-3, 0.0, 0.0],
            (_, Field::BirthPlace) => [0.2, 0.01, 0.01, 0.01, 0.0, 0.0],
            _ => [0.0; 6],
        };
        Self {
            duplicates: Field::ALL.map(|field| [field.of_duplicates(), after_move(field)]),
            strangers: Field::ALL.map(Field::of_strangers),
            neighbours: PLACES.map(|place| Field::ALL.map(|field| near(place, field))),
            pairs: ASSUMED_PAIRS.map(|pairs| pairs * people / ASSUMED_PEOPLE),
            people,
        }
    }

    /// The same model for a person from outside, who is a customer as likely as not.
    pub(crate) fn for_query(&self) -> Self {
        let mut model = self.clone();
        // Relatives of customers ask, too.
        for (pairs, assumed) in model.pairs.iter_mut().zip(ASSUMED_PAIRS) {
            *pairs = pairs.max(self.people / 2.0 * assumed / ASSUMED_PAIRS[Kinship::Same as usize]);
        }
        model
    }

    /// The levels of a pair. `counted` of its records are among the frequencies.
    pub(crate) fn observe(
        &self,
        pair: &Comparison<'_>,
        terms: &Frequencies,
        counted: u32,
    ) -> Observations {
        let (mut all, mut has_moved) = (Observations::new(), false);
        for field in Field::ALL {
            let Some((level, [a, b])) = pair.get(field) else { continue };
            let usual = &self.strangers[field as usize];
            let share = |value| terms.share(field, value, usual[0], counted);
            let mut chance = match level {
                Level::Equal if a == b => share(a),
                Level::Equal => share(a).max(share(b)),
                Level::Partial | Level::Different => usual[level as usize],
                _ => usual[level as usize].max(NEAR_SHARE * share(a).max(share(b))),
            };
            for (place, near) in PLACES.into_iter().zip(&self.neighbours) {
                if place < field && level != Level::Different && pair.agrees(place) {
                    chance = chance.max(near[field as usize][level as usize]);
                }
            }
            has_moved &= field.is_address();
            all.push(Observation { field, level, has_moved, chance: chance as f32 });
            has_moved = field.is_address() && level == Level::Different;
        }
        all
    }

    /// `m / u`.
    fn ratio(&self, one: &Observation) -> f64 {
        let shares = &self.duplicates[one.field as usize][usize::from(one.has_moved)];
        shares[one.level as usize] / f64::from(one.chance)
    }

    fn prior_odds(&self) -> [f64; 4] {
        self.pairs.map(|pairs| 2.0 * pairs / (self.people * self.people))
    }

    /// The odds of each [`Kinship`] against strangers.
    pub(crate) fn odds(&self, observations: &[Observation]) -> [f64; 4] {
        let mut odds = self.prior_odds();
        for one in observations {
            let ratio = self.ratio(one);
            for kinship in [Kinship::Same, Kinship::Housemate, Kinship::Twin, Kinship::Namesake] {
                odds[kinship as usize] *= kinship.ratio(one, ratio);
            }
        }
        odds
    }

    /// The weight of a [`Score`].
    pub(crate) fn weight(&self, observations: &[Observation]) -> f64 {
        let [same, relatives @ ..] = self.odds(observations);
        (same / (1.0 + relatives.iter().sum::<f64>())).log2()
    }

    pub(crate) fn score(&self, observations: &[Observation]) -> Score {
        let [_, relatives @ ..] = self.odds(observations);
        let part = |one: &Observation| Part {
            field: one.field,
            level: one.level,
            weight: self.ratio(one).log2(),
        };
        Score {
            prior: self.prior_odds()[Kinship::Same as usize].log2(),
            parts: observations.iter().map(part).collect(),
            household: -(1.0 + relatives.iter().sum::<f64>()).log2(),
        }
    }
}

impl Kinship {
    /// The likelihood of a level against that among strangers. `same` is that of duplicates.
    fn ratio(self, one: &Observation, same: f64) -> f64 {
        let shared = |share: f64| share * same + (1.0 - share);
        match (self, one.field, one.level) {
            (Self::Same, ..)
            | (Self::Twin | Self::Namesake, Field::LastName, _)
            | (Self::Namesake, Field::FirstName | Field::Gender, _)
            | (Self::Twin, Field::BirthDate | Field::BirthPlace, _)
            // Twins get consecutive numbers.
            | (Self::Twin, Field::NationalId, Level::Typo | Level::Similar) => same,
            (_, field, _) if field.is_address() => same,
            // These are the marks of another kinship.
            (_, Field::FirstName | Field::BirthDate, Level::Equal) => 0.0,
            (Self::Twin, Field::FirstName, Level::Typo | Level::Similar) => 0.05 / f64::from(one.chance),
            (_, Field::LastName, _) => shared(0.7),
            (_, Field::Phone | Field::Number | Field::BirthPlace | Field::Company, _) => shared(0.5),
            (_, Field::Email, _) => shared(0.2),
            _ => 1.0,
        }
    }
}
