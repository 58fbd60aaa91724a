//! The declaration of a benchmark, and the place for its results.

use std::cell::RefCell;
use std::path::Path;
use std::pin::Pin;

use super::contender::{Contender, Heading, measure};
use super::options::Options;
use crate::results::row::Row;
use crate::results::text;
use crate::servers::stage::Stage;

/// A running benchmark.
pub(crate) type Measuring<'a> = Pin<Box<dyn Future<Output = Result<(), String>> + 'a>>;

/// A set of rows with one method.
#[derive(Clone, Copy)]
pub struct Benchmark {
    /// The first word of its filters and of the ids of its rows.
    pub name: &'static str,
    pub heading: &'static str,
    /// The method, for the terminal and the report.
    pub note: &'static str,
    /// The parts that a filter can select. One without parts runs whole.
    pub parts: fn() -> Vec<String>,
    pub(crate) task: Task,
}

/// The work of a benchmark.
#[derive(Clone, Copy)]
pub(crate) enum Task {
    /// It uses the loaded servers that consecutive benchmarks share.
    Shared(for<'a> fn(&'a Bench<'a>, &'a Stage) -> Measuring<'a>),
    /// It starts its own servers, if any.
    Alone(for<'a> fn(&'a Bench<'a>) -> Measuring<'a>),
    /// A script that prints rows as lines of JSON. The measured program precedes its arguments.
    Script { path: &'static str, arguments: &'static [&'static str] },
}

/// The names of parts.
pub(crate) fn names<const N: usize>(parts: [&str; N]) -> Vec<String> {
    parts.map(str::to_owned).into()
}

/// One benchmark in a run: its size, its selected parts, and its results so far.
pub(crate) struct Bench<'a> {
    pub(crate) options: &'a Options,
    /// A directory for the files of peers and floors.
    pub(crate) dir: &'a Path,
    name: &'static str,
    parts: &'a [String],
    results: &'a RefCell<Results>,
}

/// The results of one benchmark.
#[derive(Default)]
pub(crate) struct Results {
    pub(crate) rows: Vec<Row>,
    /// The versions of the servers that it has started.
    pub(crate) versions: Vec<(String, String)>,
}

impl<'a> Bench<'a> {
    pub(crate) fn new(
        name: &'static str,
        parts: &'a [String],
        options: &'a Options,
        dir: &'a Path,
        results: &'a RefCell<Results>,
    ) -> Self {
        Self { options, dir, name, parts, results }
    }

    /// Whether the filters select this part.
    pub(crate) fn wants(&self, part: &str) -> bool {
        self.parts.iter().any(|selected| selected == part)
    }

    /// Prints a row, and adds it to the results.
    pub(crate) fn record(&self, mut row: Row) {
        row.id = format!("{}/{}", self.name, row.id);
        println!("{}", text::lines(&row));
        self.results.borrow_mut().rows.push(row);
    }

    /// Measures contenders in turn, and records their row.
    pub(crate) async fn measure(
        &self,
        heading: Heading<'_>,
        contenders: Vec<Contender<'_>>,
    ) -> Result<(), String> {
        self.record(measure(heading, contenders, self.options.rounds).await?);
        Ok(())
    }

    /// Records the version of a server, or the reason why it is missing.
    pub(crate) fn version(&self, name: &str, version: Result<&str, &String>) {
        let text = version.map_or_else(|reason| format!("missing: {reason}"), str::to_owned);
        self.results.borrow_mut().versions.push((name.to_owned(), text));
    }
}
