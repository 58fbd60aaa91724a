//! Asks the questions, and measures how high the right customers are.

use std::collections::BTreeMap;

use acquaint_api::search::{SearchBody, SearchRequest};
use acquaint_identity::NameRules;
use acquaint_search::{Options, SearchIndex, Update, Visibility};

use super::population::{Customer, NOW, WORKSPACE};
use super::questions::{Kind, Question};

/// Documents in one commit.
const BATCH: usize = 10_000;

/// The ranks of the right customers for one kind of questions, or for all.
#[derive(Clone, Debug, Default)]
pub(crate) struct Scores {
    asked: usize,
    first: usize,
    first_five: usize,
    reciprocal_ranks: f64,
}

impl Scores {
    fn add(&mut self, rank: Option<usize>) {
        self.asked += 1;
        self.first += usize::from(rank == Some(1));
        self.first_five += usize::from(rank.is_some_and(|rank| rank <= 5));
        self.reciprocal_ranks += rank.map_or(0.0, |rank| 1.0 / rank as f64);
    }

    pub(crate) fn success_at_1(&self) -> f64 {
        self.first as f64 / self.asked as f64
    }

    pub(crate) fn success_at_5(&self) -> f64 {
        self.first_five as f64 / self.asked as f64
    }

    pub(crate) fn mrr(&self) -> f64 {
        self.reciprocal_ranks / self.asked as f64
    }
}

/// Builds an index of the customers.
pub(crate) fn build(customers: &[Customer], options: Options) -> SearchIndex {
    let index = SearchIndex::open(options).unwrap();
    index.begin_build(Vec::new()).unwrap();
    for customers in customers.chunks(BATCH) {
        let documents = customers.iter().map(Customer::document).collect();
        index.update_build(Update { documents, ..Update::default() }).unwrap();
    }
    index.finish_build(Update::default()).unwrap();
    index
}

/// Searches as a user who is still typing.
pub(crate) fn ask(index: &SearchIndex, query: &str, explain: bool) -> SearchBody {
    let names = NameRules::standard();
    let searcher = index.searcher(WORKSPACE, Visibility::everything(), names).unwrap();
    let request = SearchRequest { query: query.to_owned(), explain, ..SearchRequest::default() };
    searcher.search(&request, NOW).unwrap()
}

/// The scores of each kind, and the questions whose answer is not among the first five. `find`
/// gives the ids of the customers for a query, best first.
pub(crate) fn judge(
    questions: &[Question],
    mut find: impl FnMut(&str) -> Vec<String>,
) -> (BTreeMap<Option<Kind>, Scores>, Vec<&Question>) {
    let mut scores: BTreeMap<Option<Kind>, Scores> = BTreeMap::new();
    let mut missed = Vec::new();
    for question in questions {
        let answer = question.answer.to_string();
        let rank = find(&question.query).iter().position(|id| *id == answer);
        let rank = rank.map(|index| index + 1);
        scores.entry(None).or_default().add(rank);
        scores.entry(Some(question.kind)).or_default().add(rank);
        if rank.is_none_or(|rank| rank > 5) {
            missed.push(question);
        }
    }
    (scores, missed)
}

/// The scores as lines of a table.
pub(crate) fn table(scores: &BTreeMap<Option<Kind>, Scores>) -> String {
    let mut lines = String::from("questions       asked  success@1  success@5    MRR\n");
    for (kind, scores) in scores {
        let name = kind.map_or_else(|| "all".to_owned(), |kind| format!("{kind:?}"));
        lines.push_str(&format!(
            "{name:<14} {:>6} {:>10.3} {:>10.3} {:>6.3}\n",
            scores.asked,
            scores.success_at_1(),
            scores.success_at_5(),
            scores.mrr()
        ));
    }
    lines
}
