//! Rows of a CSV file with a header. Errors name file, line and column.

use std::io::BufRead;

use crate::error::{EvaluationError, Malformed};

/// An open file.
pub(super) struct Table {
    file: String,
    records: csv::StringRecordsIntoIter<Box<dyn BufRead + Send>>,
    header: csv::StringRecord,
}

/// One row.
pub(super) struct Row<'a> {
    table: &'a Table,
    record: csv::StringRecord,
}

impl Table {
    /// Reads the header.
    pub(super) fn new(
        file: &str,
        reader: Box<dyn BufRead + Send>,
    ) -> Result<Self, EvaluationError> {
        let mut reader = csv::ReaderBuilder::new().trim(csv::Trim::All).from_reader(reader);
        let header = match reader.headers() {
            Ok(header) => header.clone(),
            Err(error) => return Err(wrong(file, &csv::StringRecord::new(), error)),
        };
        Ok(Self { file: file.to_owned(), records: reader.into_records(), header })
    }

    /// The index of an optional column.
    pub(super) fn find(&self, name: &str) -> Option<usize> {
        self.header.iter().position(|column| column == name)
    }

    /// The index of a required column.
    pub(super) fn column(&self, name: &str) -> Result<usize, Malformed> {
        self.find(name).ok_or_else(|| Malformed {
            file: self.file.clone(),
            line: 1,
            column: format!("`{name}`"),
            why: format!(
                "missing: the header has {}",
                self.header.iter().collect::<Vec<_>>().join(", ")
            ),
        })
    }

    /// The next row; `None` at the end.
    pub(super) fn row(&mut self) -> Result<Option<Row<'_>>, EvaluationError> {
        match self.records.next() {
            None => Ok(None),
            Some(Ok(record)) => Ok(Some(Row { table: self, record })),
            Some(Err(error)) => Err(wrong(&self.file, &self.header, error)),
        }
    }
}

impl Row<'_> {
    /// A cell.
    pub(super) fn cell(&self, column: usize) -> &str {
        self.record.get(column).unwrap_or_default()
    }

    /// A cell that must not be empty.
    pub(super) fn filled(&self, column: usize) -> Result<&str, Malformed> {
        match self.cell(column) {
            "" => Err(self.wrong(column, "empty cell")),
            cell => Ok(cell),
        }
    }

    /// The error of a cell.
    pub(super) fn wrong(&self, column: usize, why: impl Into<String>) -> Malformed {
        Malformed {
            file: self.table.file.clone(),
            line: self.record.position().map_or(0, csv::Position::line),
            column: column_name(&self.table.header, column),
            why: why.into(),
        }
    }
}

fn column_name(header: &csv::StringRecord, column: usize) -> String {
    match header.get(column) {
        Some(name) => format!("{} (`{name}`)", column + 1),
        None => (column + 1).to_string(),
    }
}

/// An error of the CSV reader; a read error of the file has no line.
fn wrong(file: &str, header: &csv::StringRecord, error: csv::Error) -> EvaluationError {
    let line = error.position().map_or(1, csv::Position::line);
    let text = error.to_string();
    let (column, why) = match error.into_kind() {
        csv::ErrorKind::Io(error) => {
            return EvaluationError::Read { file: file.to_owned(), source: error };
        }
        csv::ErrorKind::UnequalLengths { expected_len, len, .. } => (
            usize::try_from(len.min(expected_len)).unwrap_or(usize::MAX - 1),
            format!("the row has {len} columns, the header {expected_len}"),
        ),
        csv::ErrorKind::Utf8 { err, .. } => (err.field(), "invalid UTF-8".to_owned()),
        _ => (0, text),
    };
    Malformed { file: file.to_owned(), line, column: column_name(header, column), why }.into()
}

#[cfg(test)]
pub(super) mod tests {
    #![allow(clippy::unwrap_used)]

    use std::io::Cursor;

    use super::*;

    /// A table of a text.
    pub(crate) fn table(bytes: &[u8]) -> Table {
        Table::new("some.csv", Box::new(Cursor::new(bytes.to_vec()))).unwrap()
    }

    fn error_of_rows(bytes: &[u8]) -> String {
        let mut table = table(bytes);
        loop {
            match table.row() {
                Ok(Some(_)) => {}
                Ok(None) => return "none".to_owned(),
                Err(error) => return error.to_string(),
            }
        }
    }

    #[test]
    fn cells_are_found_by_name() {
        let mut table = table(b"b, a\n2,1\n");
        let (a, b) = (table.column("a").unwrap(), table.column("b").unwrap());
        let row = table.row().unwrap().unwrap();
        assert_eq!((row.cell(a), row.cell(b)), ("1", "2"));
    }

    #[test]
    fn errors_name_line_and_column() {
        let error = table(b"a,b\n").column("c").unwrap_err().to_string();
        assert_eq!(error, "some.csv, line 1, column `c`: missing: the header has a, b");
        assert_eq!(
            error_of_rows(b"a,b\n1,2\n1\n"),
            "some.csv, line 3, column 2 (`b`): the row has 1 columns, the header 2"
        );
        assert_eq!(
            error_of_rows(b"a,b\n1,2,3\n"),
            "some.csv, line 2, column 3: the row has 3 columns, the header 2"
        );
        assert_eq!(
            error_of_rows(b"a,b\n1,\xff\n"),
            "some.csv, line 2, column 2 (`b`): invalid UTF-8"
        );
        assert_eq!(error_of_rows(b"a,b\n\n1,2\n"), "none");
        let mut table = table(b"a,b\n1,2\n,4\n");
        table.row().unwrap();
        let row = table.row().unwrap().unwrap();
        assert_eq!(
            row.filled(0).unwrap_err().to_string(),
            "some.csv, line 3, column 1 (`a`): empty cell"
        );
    }
}
