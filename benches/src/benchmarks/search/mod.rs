//! The search for customers, beside PostgreSQL and beside a node without it.
//!
//! ```text
//! judged   900 questions of employees: success@1, success@5, MRR, latency; the same by PostgreSQL
//! lag      changed profiles at a fixed rate: index lag, and the messages that the index costs
//! ```

#![allow(clippy::unwrap_used, reason = "the questions are shared with a test")]

mod lag;
#[path = "../../../../crates/service/search/tests/judged/population.rs"]
mod population;
#[path = "../../../../crates/service/search/tests/judged/questions.rs"]
mod questions;
#[allow(dead_code, reason = "only the test prints a table")]
#[path = "../../../../crates/service/search/tests/judged/scores.rs"]
mod scores;

use std::collections::BTreeMap;
use std::time::{Duration, Instant};

use acquaint_bench::{Latencies, Workload};
use acquaint_search::{Options, SearchIndex, Update};

use crate::harness::benchmark::{Bench, Benchmark, Task, names};
use crate::harness::contender::peer_reason;
use crate::peers::{PeerError, Postgres};
use crate::results::row::Row;
use crate::servers::peers::if_installed;
use population::Customer;
use questions::{Kind, Question};
use scores::Scores;

pub(super) const BENCHMARK: Benchmark = Benchmark {
    name: "search",
    heading: "Search",
    note: "The index answers 900 questions about generated customers, for example with a \
           nickname, a misspelt street or the last digits of a number. A score is the share of \
           the questions whose customer comes first. PostgreSQL answers them with full text and \
           trigrams. The rows of ingest are from a node with a fifth of the profiles.",
    parts: || names(["judged", "lag/known", "lag/new"]),
    task: Task::Alone(|bench| Box::pin(measure(bench))),
};

const POSTGRES: &str = "PostgreSQL";
/// Questions of each kind.
const QUESTIONS_OF_A_KIND: usize = 100;
/// The memory of the index for documents that are not written yet, which is twice the default.
const MEMORY_BYTES: usize = 128 << 20;
/// The customers that get an amendment: the limit of a node with the default memory.
const AMENDED: usize = 131_072;

/// The answers of one contender to all questions.
struct Judged {
    /// The scores of each kind of question, and of all.
    scores: BTreeMap<Option<Kind>, Scores>,
    latencies: Latencies,
}

async fn measure(bench: &Bench<'_>) -> Result<(), String> {
    if bench.wants("judged") {
        judge(bench).await?;
    }
    // Messages of known customers cost the index an amendment, those of new ones a document.
    for (id, workload) in [("lag/known", Workload::IngestKnown), ("lag/new", Workload::IngestNew)] {
        if bench.wants(id) {
            lag::measure(bench, id, workload).await;
        }
    }
    Ok(())
}

async fn judge(bench: &Bench<'_>) -> Result<(), String> {
    let customers = population::population(bench.options.profiles, 1);
    let questions = questions::questions(&customers, QUESTIONS_OF_A_KIND, 2);
    let per_second = |took: Duration| customers.len() as f64 / took.as_secs_f64();
    let directory = tempfile::tempdir_in(bench.dir).map_err(|error| error.to_string())?;
    let options = Options {
        directory: directory.path().to_owned(),
        memory_bytes_max: MEMORY_BYTES,
        threads: 1,
        search_threads: 2,
    };
    let began = Instant::now();
    let index = scores::build(&customers, options);
    let (took, size) = (began.elapsed(), index.size());
    let mut built =
        Row::new("judged/build", "the build of an index", "profiles/s", per_second(took)).details(
            [
                ("bytes for a profile", (size.bytes / size.profiles.max(1)) as f64),
                ("segments", size.segments as f64),
            ],
        );
    let fresh = ask_all(&index, &questions);

    let mut documents: Vec<_> = customers.iter().take(AMENDED).map(Customer::document).collect();
    documents.iter_mut().for_each(|document| document.interactions += 1);
    index.update(Update { documents, ..Update::default() }).expect("the index takes an update");
    let amended = ask_all(&index, &questions);

    let mut of_peer = None;
    let peer = if_installed(Postgres::start(bench.dir).await)?;
    bench.version(POSTGRES, peer.as_ref().map(|peer| peer.version.as_str()));
    if let Ok(postgres) = &peer {
        let answered = ask_postgres(postgres, &customers, &questions).await;
        let (took, judged) = answered.map_err(peer_reason)?;
        built = built.beside(POSTGRES, per_second(took));
        of_peer = Some(judged);
    }
    bench.record(built);
    for &kind in fresh.scores.keys() {
        let name = kind.map_or("all".to_owned(), |kind| format!("{kind:?}"));
        let id = format!("judged/{}", name.to_lowercase());
        bench.record(row(&id, &format!("questions: {name}"), kind, &fresh, of_peer.as_ref()));
    }
    let title = format!("all questions, with {} amendments", index.size().amendments);
    bench.record(row("judged/amended", &title, None, &amended, None));
    Ok(())
}

/// The scores of one kind of question. The row of all kinds has the latencies too.
fn row(id: &str, title: &str, kind: Option<Kind>, own: &Judged, peer: Option<&Judged>) -> Row {
    let details = |judged: &Judged| {
        let scores = &judged.scores[&kind];
        let mut details = vec![("among five", scores.success_at_5()), ("MRR", scores.mrr())];
        if kind.is_none() {
            let millis = |quantile| judged.latencies.at(quantile).as_secs_f64() * 1e3;
            details.extend([
                ("p50, ms", millis(0.5)),
                ("p90, ms", millis(0.9)),
                ("p99, ms", millis(0.99)),
            ]);
        }
        details
    };
    let row = Row::new(id, title, "", own.scores[&kind].success_at_1()).details(details(own));
    match peer {
        Some(peer) => {
            row.beside(POSTGRES, peer.scores[&kind].success_at_1()).details(details(peer))
        }
        None => row,
    }
}

fn ask_all(index: &SearchIndex, questions: &[Question]) -> Judged {
    let mut latencies = Latencies::default();
    let (scores, missed) = scores::judge(questions, |query| {
        let began = Instant::now();
        let found = scores::ask(index, query, false);
        latencies.record(began.elapsed());
        found.customers.into_iter().map(|customer| customer.id).collect()
    });
    for question in missed.iter().take(10) {
        eprintln!("missed: {:?} {}", question.kind, question.query);
    }
    Judged { scores, latencies }
}

/// Asks PostgreSQL the same questions. Also returns the time of its build.
async fn ask_postgres(
    postgres: &Postgres,
    customers: &[Customer],
    questions: &[Question],
) -> Result<(Duration, Judged), PeerError> {
    let rows = customers.iter().map(|customer| (customer.id.to_string(), text(customer)));
    let began = Instant::now();
    let mut search = postgres.search(rows.collect()).await?;
    let built = began.elapsed();
    let (mut latencies, mut answers) = (Latencies::default(), BTreeMap::new());
    for question in questions {
        let began = Instant::now();
        answers.insert(question.query.as_str(), search.find(&question.query).await?);
        latencies.record(began.elapsed());
    }
    let (scores, _) = scores::judge(questions, |query| answers[query].clone());
    Ok((built, Judged { scores, latencies }))
}

/// All searchable texts of a customer.
fn text(customer: &Customer) -> String {
    let document = customer.document();
    let named = [&document.identifiers, &document.traits, &document.texts];
    let named = named.into_iter().flatten().map(|named| named.value.as_str());
    let names = document.names.iter().map(String::as_str);
    names.chain(named).collect::<Vec<_>>().join(" ")
}
