//! The preview of a file: its effect, its first messages, and the mapping of a table.

use serde_json::{Value, json};

use crate::effect::{Effect, Tally};
use crate::error::Error;
use crate::file::File;
use crate::mapping::Assignment;
use crate::proposal::Question;
use crate::settings::Flag;
use crate::values::numbers::Decimal;

/// The lines of a preview.
const LINES: usize = 5;

/// The content of a file as it would be sent.
pub struct Preview {
    /// The first messages and rejects, each with its line number.
    pub lines: Vec<Value>,
    /// The effect of all lines. An export has none.
    pub effect: Option<Effect>,
}

impl File {
    /// Takes the first lines, or for the effect all of them.
    pub fn preview(&mut self, has_effect: bool) -> Result<Preview, Error> {
        let (mut lines, mut tally) = (Vec::new(), has_effect.then(Tally::default));
        let mut rows = 0;
        while (tally.is_some() || rows < LINES)
            && let Some(item) = self.lines.next()
        {
            let item = item?;
            if let Some(tally) = &mut tally {
                tally.add(&item)?;
            }
            rows += usize::from(!item.as_ref().is_ok_and(|entry| entry.is_further));
            if rows > LINES {
                continue;
            }
            lines.push(match item {
                Ok(entry) => {
                    let message: Value =
                        serde_json::from_str(&entry.json).map_err(Error::Preview)?;
                    tally = tally.filter(|_| message.get("interaction").is_none());
                    json!({ "line": entry.line, "message": message })
                }
                Err(reject) => serde_json::to_value(reject).map_err(Error::Preview)?,
            });
        }
        Ok(Preview { lines, effect: tally.map(Tally::finish) })
    }

    /// The decisions that must be made before the file is sent.
    pub fn questions(&self) -> &[Question] {
        self.proposal.as_ref().map_or(self.lines.questions(), |proposal| &proposal.questions)
    }

    /// The proposed mapping as arguments.
    pub fn words(&self) -> Vec<String> {
        self.flags().into_iter().flat_map(|(name, value)| [name.to_owned(), value]).collect()
    }

    /// The flags that read the file with the proposed mapping; none without a proposal.
    pub fn flags(&self) -> Vec<Flag> {
        let Some(proposal) = &self.proposal else { return Vec::new() };
        let mut flags = Vec::new();
        let mut add = |name, value: Option<String>| flags.extend(value.map(|value| (name, value)));
        let dates = &proposal.formats.dates;
        add("--format", self.format.map(|format| format.name().to_owned()));
        add("--encoding", self.encoding.map(|given| given.name().to_lowercase()));
        add("--sheet", self.settings.sheet.clone());
        let has_zeros = self.shape.is_sheet && self.settings.has_zeros();
        add("--leading-zeros", has_zeros.then(|| "keep".to_owned()));
        add("--header-line", self.shape.header_line.map(|line| line.to_string()));
        let delimiter = match self.shape.delimiter.unwrap_or(b',') {
            b'\t' => "tab".to_owned(),
            other => char::from(other).to_string(),
        };
        add("--delimiter", Some(delimiter).filter(|delimiter| delimiter != ","));
        let decimal = proposal.formats.decimal.map(|decimal| match decimal {
            Decimal::Point => ".".to_owned(),
            Decimal::Comma => ",".to_owned(),
        });
        add("--decimal", decimal);
        add("--timezone", dates.zone_name().map(str::to_owned));
        add("--date-order", dates.order.map(|order| order.name().to_owned()));
        let formats = &proposal.formats;
        for (name, choice, words) in [
            ("--apostrophes", formats.strips_apostrophes, ["keep", "strip"]),
            ("--odd-cells", formats.keeps_odd_cells, ["reject", "keep"]),
            ("--short-rows", formats.keeps_short_rows, ["reject", "keep"]),
        ] {
            add(name, choice.map(|choice| words[usize::from(choice)].to_owned()));
        }
        add("--snapshot", self.settings.snapshot.as_ref().map(|name| name.as_str().to_owned()));
        add("--missing", self.settings.missing.map(|action| action.name().to_owned()));
        for mark in &formats.empty {
            add("--empty", Some(mark.clone()));
        }
        let text = |one: &Assignment| Some(format!("{}={}", one.column(), one.target()));
        for assignment in &proposal.map {
            add("--map", text(assignment));
        }
        for constant in &proposal.constants {
            add("--constant", text(constant));
        }
        for purpose in &self.settings.new_purposes {
            add("--new-purpose", Some(purpose.clone()));
        }
        for column in &self.settings.new_ids {
            add("--new-ids", Some(column.clone()));
        }
        for value in &formats.values {
            add("--value", text(value));
        }
        for skip in &formats.skips {
            add("--skip", text(skip));
        }
        flags
    }
}
