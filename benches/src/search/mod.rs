//! The search for customers, beside PostgreSQL and beside a node without it.
//!
//! ```text
//! judged   900 questions of employees: success@1, success@5, MRR, latency; the same by PostgreSQL
//! node     changed profiles at a fixed rate: index lag, and the messages that the index costs
//! ```
//!
//! - `BENCH_PROFILES` is the number of customers of the judged part, `BENCH_SECONDS` the duration
//!   of each run of a node.
//! - `BENCH_ONLY=judged` or `node` selects a part.

#![allow(clippy::unwrap_used, reason = "the questions are shared with a test")]

mod lag;
#[path = "../../../crates/service/search/tests/judged/population.rs"]
mod population;
#[path = "../../../crates/service/search/tests/judged/questions.rs"]
mod questions;
#[path = "../../../crates/service/search/tests/judged/scores.rs"]
mod scores;

use std::collections::BTreeMap;
use std::time::Instant;

use acquaint_bench::Workload;
use acquaint_search::{Options, SearchIndex, Update};

use crate::peers::{PeerError, Postgres};
use crate::setting;
use population::Customer;
use questions::{Kind, Question};
use scores::Scores;

/// Questions of each kind.
const QUESTIONS_OF_A_KIND: usize = 100;
/// The memory of the index for documents that are not written yet, which is twice the default.
const MEMORY_BYTES: usize = 128 << 20;
/// The customers that get an amendment: the limit of a node with the default memory.
const AMENDED: usize = 131_072;

pub(crate) async fn run() {
    let only = std::env::var("BENCH_ONLY").unwrap_or_default();
    if only != "node" {
        let customers = population::population(setting("BENCH_PROFILES", 100_000), 1);
        let questions = questions::questions(&customers, QUESTIONS_OF_A_KIND, 2);
        judge(&customers, &questions);
        if let Err(error) = judge_postgres(&customers, &questions).await {
            println!("PostgreSQL is not compared: {error}");
        }
    }
    if only != "judged" {
        // Messages of known customers cost the index an amendment, those of new ones a document.
        lag::measure(Workload::IngestKnown).await;
        lag::measure(Workload::IngestNew).await;
    }
}

fn judge(customers: &[Customer], questions: &[Question]) {
    let directory = tempfile::tempdir().expect("a temporary directory can be made");
    let options = Options {
        directory: directory.path().to_owned(),
        memory_bytes_max: MEMORY_BYTES,
        threads: 1,
        search_threads: 2,
    };
    let began = Instant::now();
    let index = scores::build(customers, options);
    let (built, size) = (began.elapsed().as_secs_f64(), index.size());
    println!(
        "{} profiles: {:.0} built a second, {} bytes each, {} segments\n",
        size.profiles,
        customers.len() as f64 / built,
        size.bytes / size.profiles.max(1),
        size.segments
    );
    ask_all(&index, questions);

    let mut documents: Vec<_> = customers.iter().take(AMENDED).map(Customer::document).collect();
    documents.iter_mut().for_each(|document| document.interactions += 1);
    index.update(Update { documents, ..Update::default() }).expect("the index takes an update");
    println!("\nthe same with {} amendments\n", index.size().amendments);
    ask_all(&index, questions);
}

/// Prints the scores and the latency of all questions.
fn ask_all(index: &SearchIndex, questions: &[Question]) {
    let mut times = Vec::new();
    let (scores, missed) = scores::judge(questions, |query| {
        let began = Instant::now();
        let found = scores::ask(index, query, false);
        times.push(began.elapsed().as_micros());
        found.customers.into_iter().map(|customer| customer.id).collect()
    });
    print(&scores, times);
    for question in missed.iter().take(10) {
        eprintln!("missed: {:?} {}", question.kind, question.query);
    }
}

/// Asks PostgreSQL the same questions.
async fn judge_postgres(customers: &[Customer], questions: &[Question]) -> Result<(), PeerError> {
    let postgres = Postgres::start(&std::env::temp_dir()).await?;
    let rows = customers.iter().map(|customer| (customer.id.to_string(), text(customer)));
    let began = Instant::now();
    let mut search = postgres.search(rows.collect()).await?;
    println!(
        "\n{}, full text and trigrams: {:.0} built a second",
        postgres.version,
        customers.len() as f64 / began.elapsed().as_secs_f64()
    );
    let (mut times, mut answers) = (Vec::new(), BTreeMap::new());
    for question in questions {
        let began = Instant::now();
        answers.insert(&question.query, search.find(&question.query).await?);
        times.push(began.elapsed().as_micros());
    }
    let find = |query: &str| answers.get(&query.to_owned()).cloned().unwrap_or_default();
    let (scores, _) = scores::judge(questions, find);
    print(&scores, times);
    Ok(())
}

/// All searchable texts of a customer.
fn text(customer: &Customer) -> String {
    let document = customer.document();
    let named = [&document.identifiers, &document.traits, &document.texts];
    let named = named.into_iter().flatten().map(|named| named.value.as_str());
    let names = document.names.iter().map(String::as_str);
    names.chain(named).collect::<Vec<_>>().join(" ")
}

fn print(scores: &BTreeMap<Option<Kind>, Scores>, mut times: Vec<u128>) {
    times.sort_unstable();
    let at = |percent: usize| times[times.len() * percent / 100] as f64 / 1e3;
    println!("{}", scores::table(scores));
    println!("latency in ms: p50 {:.1}, p90 {:.1}, p99 {:.1}", at(50), at(90), at(99));
}
