//! A Parquet file is not read. It is named as such, with the command that converts it.

use std::path::Path;

use crate::error::Error;

const MAGIC: &[u8] = b"PAR1";
/// The name in the command, if the file has none that can stand there.
const PLACEHOLDER: &str = "FILE.parquet";

/// Refuses a file that starts like Parquet.
pub(crate) fn refuse_parquet(start: &[u8], name: &Path) -> Result<(), Error> {
    // The header of a text can start with these letters, but no control character follows them.
    let is_binary = |byte: &u8| byte.is_ascii_control() && !byte.is_ascii_whitespace();
    if !start.strip_prefix(MAGIC).is_some_and(|rest| rest.iter().take(16).any(is_binary)) {
        return Ok(());
    }
    let source = name.to_str().filter(|name| is_literal(name)).unwrap_or(PLACEHOLDER);
    Err(Error::Invalid(format!(
        "cannot read a Parquet file: convert it with \
         duckdb -c \"COPY (FROM read_parquet('{source}')) TO '{source}.csv'\""
    )))
}

/// Whether a name means its file to a shell, and then to DuckDB.
fn is_literal(name: &str) -> bool {
    !matches!(name, "" | "-")
        && name.chars().all(|one| one.is_alphanumeric() || " ./_-+=,()".contains(one))
}

#[cfg(test)]
mod tests {
    use super::*;

    fn refusal(start: &[u8], name: &str) -> String {
        refuse_parquet(start, Path::new(name))
            .map_or_else(|error| error.to_string(), |()| "".into())
    }

    #[test]
    fn parquet_is_known_by_its_content_and_the_command_is_safe_to_paste() {
        let start = b"PAR1\x15\x00\x15";
        assert!(refusal(start, "my/a b.csv").ends_with("('my/a b.csv')) TO 'my/a b.csv.csv'\""));
        for name in ["-", "it's.parquet", "$HOME.parquet", "*.parquet"] {
            assert!(refusal(start, name).contains("('FILE.parquet')"), "{name}");
        }
        assert_eq!(refusal(b"PAR1\tPAR2\r\n1\t2", "a.parquet"), "");
    }
}
