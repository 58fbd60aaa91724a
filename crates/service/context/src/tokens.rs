//! The number of tokens of a text.
//!
//! - The tokenizer is `o200k_base`. Others differ: `docs/guides/agents.md` has the difference.
//! - It never joins the end of a line with the start of the next one, if that is no space. The
//!   tokens of lines therefore add up, and the count of each line is kept.

use std::sync::LazyLock;

use quick_cache::sync::Cache;
use xxhash_rust::xxh3::xxh3_128;

/// The lines whose counts are kept: about 4 MB.
const LINES_MAX: usize = 65_536;

static COUNTS: LazyLock<Cache<u128, usize>> = LazyLock::new(|| Cache::new(LINES_MAX));

/// The number of tokens of a text.
pub fn count(text: &str) -> usize {
    tiktoken_rs::o200k_base_singleton().count_ordinary(text)
}

/// The same for a text of lines, with the known counts.
pub(crate) fn of_lines(text: &str) -> usize {
    text.lines().map(of_line).sum()
}

/// The number of tokens of a line with its end.
pub(crate) fn of_line(line: &str) -> usize {
    let key = xxh3_128(line.as_bytes());
    if let Some(tokens) = COUNTS.get(&key) {
        return tokens;
    }
    let tokens = count(&format!("{line}\n"));
    COUNTS.insert(key, tokens);
    tokens
}
