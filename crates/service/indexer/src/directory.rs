//! The place of the search index.

use acquaint_config::Config;
use acquaint_error::Error;
use acquaint_follower::with_niceness;
use acquaint_search::{Options, SearchIndex};

use crate::error::IndexFailure;

/// The folder of the index in the data directory.
const FOLDER: &str = "search";

/// The threads that search. With two, a search in a million customers takes half of the time.
const SEARCH_THREADS: usize = 2;
/// The increment of the `nice` value of searches, which is that of other reads with much work.
const SEARCH_NICENESS: i32 = 5;

/// Opens the search index of a node.
pub(crate) fn open(config: &Config) -> Result<SearchIndex, Error> {
    let options = Options {
        directory: config.data_dir.join(FOLDER),
        memory_bytes_max: usize::try_from(config.search.memory_bytes_max).unwrap_or(usize::MAX),
        threads: config.search.threads,
        search_threads: SEARCH_THREADS,
    };
    with_niceness(SEARCH_NICENESS, || SearchIndex::open(options))
        .map_err(|error| IndexFailure(error).into())
}
