//! The share of one customer in a figure: a value, and the fact that stands for it.

use acquaint_profile::Day;

use super::contribution::{DatedFact, Fact};
use super::measure::{Basis, FEELING, MONEY, Shape, Term};
use super::{Selection, Witness};
use crate::{Contribution, Measure, Number};

/// The share of a customer.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Share {
    /// The value.
    pub value: Option<Number>,
    /// Its currency or scale.
    pub unit: Option<String>,
    /// The customer's part of `n`, or of the class.
    pub n: u64,
    /// The day of the latest fact, or of the longest duration.
    pub day: Day,
    /// The class of that fact, or its stage.
    pub result: Option<String>,
    /// That fact, if it can have a text.
    pub witness: Option<Witness>,
    /// Whether a model has inferred one of the terms.
    pub is_inferred: bool,
}

/// The way from the terms of a customer to their value.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Summary {
    Latest,
    Longest,
    Sum,
    Mean,
    Count,
    Orders,
    None,
}

impl Measure {
    /// The meaning and the unit of the values of its shares.
    pub fn shares(self) -> (&'static str, &'static str) {
        match self.summary() {
            Summary::Latest if self.survey().is_some() => ("latest", "score"),
            Summary::Latest => ("latest", self.unit()),
            Summary::Longest if self.unit() == "days" => ("longest", "days"),
            Summary::Longest => ("longest", "seconds"),
            Summary::Sum if self.unit() == "money" => ("sum", "money"),
            Summary::Sum => ("sum", "count"),
            Summary::Mean => ("mean", "money"),
            Summary::Count => ("count", "count"),
            Summary::Orders => ("orders", "count"),
            Summary::None => ("none", "count"),
        }
    }

    fn summary(self) -> Summary {
        match (self.basis(), self.shape()) {
            _ if self.survey().is_some() => Summary::Latest,
            _ if self.name() == "within_2h" => Summary::Longest,
            (Basis::Purchasers | Basis::Repeaters, _) => Summary::Orders,
            (Basis::Buyers, Shape::Mean("count", _)) => Summary::Orders,
            (Basis::Retained | Basis::Lost | Basis::Standing, _) => Summary::None,
            (Basis::Buyers, Shape::Count) => Summary::None,
            (_, FEELING) => Summary::Latest,
            (_, Shape::Quantile(_) | Shape::Mean("seconds" | "days", _)) => Summary::Longest,
            (Basis::Each, MONEY) => Summary::Mean,
            (_, Shape::Total | Shape::Mean(..) | Shape::PerThousand) => Summary::Sum,
            (_, Shape::Count | Shape::Percent | Shape::Score) => Summary::Count,
        }
    }
}

impl Selection {
    /// The share of a customer who is selected.
    pub fn share(&self, own: &Contribution) -> Option<Share> {
        let (terms, summary) = (self.terms(own), self.question.measure.summary());
        let size = |term: &Term| match own.mark(term.mark).fact.at(self.question.now) {
            Fact::Answer(_, _, score) => Number(i128::from(score) * 1_000),
            Fact::Response(ms) | Fact::NextResponse(ms) => Number(i128::from(ms) * 1_000),
            _ => Number(term.num),
        };
        let chosen = match summary {
            Summary::Longest => terms.iter().max_by_key(|term| (size(term), term.mark))?,
            // Among touches, the friction is the news.
            _ => terms.iter().max_by_key(|term| (term.class.is_some(), term.mark))?,
        };
        let n = match self.class {
            Some(_) => terms.len() as u64,
            None => terms.iter().map(|term| term.den).sum(),
        };
        let sum = Number(terms.iter().map(|term| term.num).sum());
        let value = match summary {
            Summary::Latest | Summary::Longest => Some(size(chosen)),
            Summary::Sum => Some(sum),
            Summary::Mean => sum.over(n, 2),
            Summary::Count => Some(Number::whole(n)),
            Summary::Orders => Some(Number::whole(self.orders(own) as u64)),
            Summary::None => None,
        };
        let mark = own.mark(chosen.mark);
        Some(Share {
            value,
            unit: self.unit_of(mark),
            n,
            day: mark.day,
            result: match mark.fact {
                Fact::Stage { to, .. } => own.name(to).map(str::to_owned),
                _ if self.question.measure.unit() == "seconds" => None,
                _ => chosen.class.map(str::to_owned),
            },
            witness: Witness::of(own, mark),
            is_inferred: terms.iter().any(|term| term.is_inferred),
        })
    }

    fn orders(&self, own: &Contribution) -> usize {
        let mut orders = Self { class: None, ..self.clone() };
        orders.question.measure = Measure::parse("orders").unwrap_or(self.question.measure);
        orders.terms(own).len()
    }

    fn unit_of(&self, mark: &DatedFact) -> Option<String> {
        match mark.fact {
            Fact::Answer(_, scale, _) => Some(scale.to_string()),
            Fact::Order { currency, .. } | Fact::Refund { currency, .. } => {
                (self.question.measure.unit() == "money").then(|| currency.to_string())
            }
            _ => None,
        }
    }
}
