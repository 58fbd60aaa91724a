//! The report of a history that is not linearizable.

use std::collections::BTreeMap;
use std::fmt;

use crate::operation::{Operation, Outcome};

/// The width of the drawing, in columns.
const COLUMNS: usize = 48;
/// The limit of drawn operations; the last ones are drawn.
const DRAWN_MAX: usize = 60;

/// The reason why a check did not pass.
#[derive(Debug)]
pub enum CheckError {
    /// No order of the operations explains their results.
    NotLinearizable(Box<Violation>),
    /// The search reached its bound, so the result is unknown.
    Undecided {
        /// The limit of configurations.
        configurations_max: usize,
    },
}

/// The part of a history that is not linearizable, and the longest partial order.
#[derive(Debug)]
pub struct Violation {
    /// The number of operations in the whole history.
    pub operations: usize,
    /// The operations of the part, in order of begin.
    pub part: Vec<Line>,
    /// The state after the longest partial order.
    pub state: String,
}

/// An operation in the report.
#[derive(Debug)]
pub struct Line {
    /// The client.
    pub client: u64,
    /// The input and the outcome.
    pub text: String,
    /// The index in the longest partial order, if it is in it.
    pub index: Option<usize>,
    begin: u64,
    end: u64,
}

impl Violation {
    pub(crate) fn new<I: fmt::Debug, O: fmt::Debug>(
        operations: usize,
        part: &[Operation<I, O>],
        order: &[usize],
        state: String,
    ) -> Self {
        let mut lines: Vec<Line> = part
            .iter()
            .enumerate()
            .map(|(at, operation)| line(operation, order.iter().position(|placed| *placed == at)))
            .collect();
        lines.sort_by_key(|line| line.begin);
        Violation { operations, part: lines, state }
    }
}

fn line<I: fmt::Debug, O: fmt::Debug>(operation: &Operation<I, O>, index: Option<usize>) -> Line {
    let Operation { client, input, .. } = operation;
    let text = match &operation.outcome {
        Outcome::Done(output) => format!("{input:?} → {output:?}"),
        Outcome::Failed => format!("{input:?} failed"),
        Outcome::Unknown => format!("{input:?} → ?"),
    };
    Line { client: *client, text, index, begin: operation.begin, end: operation.deadline() }
}

impl fmt::Display for CheckError {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            CheckError::NotLinearizable(violation) => violation.fmt(f),
            CheckError::Undecided { configurations_max } => write!(
                f,
                "undecided: the search reached its limit of {configurations_max} configurations"
            ),
        }
    }
}

impl std::error::Error for CheckError {}

impl fmt::Display for Violation {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let (part, all) = (self.part.len(), self.operations);
        writeln!(f, "not linearizable: {part} of {all} operations have no valid order")?;
        let drawn = &self.part[part.saturating_sub(DRAWN_MAX)..];
        let columns = Columns::of(drawn);
        for line in drawn {
            let index = line.index.map_or(String::new(), |index| format!("#{}", index + 1));
            let bar = columns.bar(line);
            writeln!(f, "  client {:<3} {bar} {index:>5} {}", line.client, line.text)?;
        }
        let end = match self.part.iter().any(|line| line.index.is_some()) {
            true => "no operation can follow the numbered ones",
            false => "no operation can be the first",
        };
        write!(f, "{end}; the state there is {}", self.state)
    }
}

/// The columns of times. Only their order counts, not the distance.
struct Columns(BTreeMap<u64, usize>);

impl Columns {
    fn of(lines: &[Line]) -> Self {
        let moments = lines.iter().flat_map(|line| [line.begin, line.end]);
        let mut columns: BTreeMap<u64, usize> = moments.map(|moment| (moment, 0)).collect();
        let last = columns.len().saturating_sub(1).max(1);
        for (at, column) in columns.values_mut().enumerate() {
            *column = at * (COLUMNS - 1) / last;
        }
        Columns(columns)
    }

    fn bar(&self, line: &Line) -> String {
        let column = |moment| self.0.get(moment).copied().unwrap_or(0);
        let (begin, end) = (column(&line.begin), column(&line.end));
        let cell = |at| match at {
            _ if at == begin => '├',
            _ if at == end && line.end == u64::MAX => '…',
            _ if at == end => '┤',
            _ if at > begin && at < end => '─',
            _ => ' ',
        };
        (0..COLUMNS).map(cell).collect()
    }
}
