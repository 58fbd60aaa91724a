//! The judged test set: employees look for customers by what they remember.
//!
//! `make bench ONE=search` asks the same questions for more customers, and asks PostgreSQL as well.

#![allow(clippy::unwrap_used)]

mod population;
mod questions;
mod scores;

use acquaint_search::Options;

use questions::questions;
use scores::{ask, build, judge, table};

const CUSTOMERS: usize = 3_000;
/// 63 questions of nine kinds.
const QUESTIONS_OF_A_KIND: usize = 63;

#[test]
fn the_right_customer_is_among_the_first() {
    let directory = tempfile::tempdir().unwrap();
    let customers = population::population(CUSTOMERS, 1);
    let options = Options {
        directory: directory.path().to_owned(),
        memory_bytes_max: 64_000_000,
        threads: 1,
        search_threads: 1,
    };
    let index = build(&customers, options);
    let questions = questions(&customers, QUESTIONS_OF_A_KIND, 2);
    assert_eq!(questions.len(), 9 * QUESTIONS_OF_A_KIND);
    let (scores, missed) = judge(&questions, |query| {
        let found = ask(&index, query, false);
        found.customers.into_iter().map(|customer| customer.id).collect()
    });
    let table = table(&scores);
    println!("{table}");
    let all = &scores[&None];
    let missed = &missed[..missed.len().min(20)];
    assert!(all.success_at_5() >= 0.97, "{table}\n{missed:#?}");
    assert!(all.success_at_1() >= 0.90, "{table}\n{missed:#?}");
    assert!(all.mrr() >= 0.93, "{table}\n{missed:#?}");
    for (kind, scores) in &scores {
        assert!(scores.success_at_5() >= 0.90, "{kind:?}\n{table}\n{missed:#?}");
    }
}
