//! The place of the search index.

use acquaint_config::Config;
use acquaint_error::Error;
use acquaint_priority::Priority;
use acquaint_search::{Options, SearchIndex};

use crate::error::IndexFailure;

/// The folder of the index in the data directory.
const FOLDER: &str = "search";

/// The threads that search. With two, a search in a million customers takes half of the time.
const SEARCH_THREADS: usize = 2;

/// Opens the search index of a node.
pub(crate) fn open(config: &Config) -> Result<SearchIndex, Error> {
    let options = Options {
        directory: config.data_dir.join(FOLDER),
        memory_bytes_max: usize::try_from(config.search.memory_bytes_max).unwrap_or(usize::MAX),
        threads: config.search.threads,
        search_threads: SEARCH_THREADS,
    };
    Priority::Read.run(|| SearchIndex::open(options)).map_err(|error| IndexFailure(error).into())
}
