//! The selection of benchmarks and of their parts.
//!
//! A filter is a path of whole words: `ingest`, `ingest/known` or `ingest/known/100`. It selects
//! all parts that begin with it.

use super::benchmark::{Benchmark, Task};

/// A name that stands for several filters.
pub type Set = (&'static str, &'static [&'static str]);

/// A benchmark with its selected parts.
pub struct Selected {
    pub benchmark: Benchmark,
    pub parts: Vec<String>,
}

impl Selected {
    pub(crate) fn is_script(&self) -> bool {
        matches!(self.benchmark.task, Task::Script { .. })
    }
}

/// The selection of the filters, in the order of the benchmarks.
pub fn select(words: &[String], all: &[Benchmark], sets: &[Set]) -> Result<Vec<Selected>, String> {
    let mut filters = Vec::new();
    for word in words {
        match sets.iter().find(|(name, _)| name == word) {
            Some((_, members)) => filters.extend(*members),
            None => filters.push(word.as_str()),
        }
    }
    for filter in &filters {
        check(filter, all, sets)?;
    }
    let mut selected = Vec::new();
    for &benchmark in all {
        let is_selected = |part: &String| {
            filters.iter().any(|filter| selects(filter, &format!("{}/{part}", benchmark.name)))
        };
        let parts: Vec<String> = (benchmark.parts)().into_iter().filter(is_selected).collect();
        if !parts.is_empty() || filters.contains(&benchmark.name) {
            selected.push(Selected { benchmark, parts });
        }
    }
    Ok(selected)
}

fn selects(filter: &str, path: &str) -> bool {
    path.strip_prefix(filter).is_some_and(|rest| rest.is_empty() || rest.starts_with('/'))
}

/// Refuses a filter that selects nothing, with the names that were possible in its place.
fn check(filter: &str, all: &[Benchmark], sets: &[Set]) -> Result<(), String> {
    let unknown = |known: Vec<String>| {
        Err(format!("unknown filter `{filter}`: expected {}", known.join(", ")))
    };
    let Some(benchmark) = all.iter().find(|benchmark| selects(benchmark.name, filter)) else {
        let names = sets.iter().map(|set| set.0).chain(all.iter().map(|one| one.name));
        return unknown(names.map(str::to_owned).collect());
    };
    let mut paths = vec![benchmark.name.to_owned()];
    paths.extend((benchmark.parts)().iter().map(|part| format!("{}/{part}", benchmark.name)));
    match paths.iter().any(|path| selects(filter, path)) {
        true => Ok(()),
        false => unknown(paths),
    }
}
