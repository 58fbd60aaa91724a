//! The flags that decide how a file is read.

use std::path::Path;

use acquaint_import::snapshot::{Missing, SnapshotName};
use acquaint_import::{Assignment, Dates, Decimal, Formats, Kind, OrderPart, Settings, time_zone};
use clap::Args;
use jiff::tz::TimeZone;

use super::choices::{DateOrder, Format};

/// The format and the mapping of a file.
#[derive(Debug, Args)]
pub(super) struct Reading {
    /// Apply the mapping that --dry-run proposes, and print it; other flags take precedence. A
    /// doubt about a person, a consent or money is a question, or without a terminal an error
    #[arg(long)]
    auto: bool,
    /// Kind of the table, which implies --auto: contacts, orders, items, payments, tickets,
    /// answers, subscriptions, conversations, mailings or events; by default its columns decide
    #[arg(long)]
    kind: Option<Kind>,
    /// Keep a repeated list of contacts in step: send what has changed since the last run of this
    /// name, and clear the traits of missing rows. Needs the scope profiles:read
    #[arg(long, value_name = "NAME")]
    snapshot: Option<SnapshotName>,
    /// Snapshot: clear or keep the traits of missing rows; by default clear, but stop if most
    /// rows are missing
    #[arg(long, value_name = "ACTION", requires = "snapshot")]
    missing: Option<Missing>,
    /// Format of the file; by default CSV for names with .csv or .tsv, mail for .eml or .mbox,
    /// otherwise NDJSON
    #[arg(long, value_enum)]
    format: Option<Format>,
    /// Mail: address or domain from which the company writes, for example shop.example; repeatable
    #[arg(long, value_name = "ADDRESS", value_delimiter = ',')]
    company: Vec<String>,
    /// Mail: sender who is one customer and no contact form, although their mails have different
    /// addresses in Reply-To; repeatable
    #[arg(long = "customer", value_name = "ADDRESS", value_delimiter = ',')]
    customers: Vec<String>,
    /// CSV: target of a column, for example "Customer No=userId", "Mail=traits.email",
    /// "Card=id.loyalty_id", "Total=properties.revenue:number", or "Notes=-" to leave the column
    /// out; repeatable
    #[arg(long = "map", value_name = "COLUMN=TARGET", allow_hyphen_values = true, value_parser = Assignment::of_column)]
    map: Vec<Assignment>,
    /// CSV: member with the same value in every row, for example type=track or
    /// "event=Order Completed"; repeatable
    #[arg(long = "constant", value_name = "TARGET=VALUE", value_parser = Assignment::of_constant)]
    constants: Vec<Assignment>,
    /// CSV: consent purpose that the workspace does not know yet, and that is no mistake;
    /// repeatable
    #[arg(long = "new-purpose", value_name = "PURPOSE")]
    new_purposes: Vec<String>,
    /// CSV: column whose ids keep their target, although stored customers have the same ids as
    /// another kind of identifier or as a trait; repeatable
    #[arg(long, value_name = "COLUMN", allow_hyphen_values = true)]
    new_ids: Vec<String>,
    /// CSV: part that the orders lack, which is no mistake: id, time, amount or currency;
    /// repeatable
    #[arg(long, value_name = "PART", value_delimiter = ',')]
    orders_lack: Vec<OrderPart>,
    /// CSV: value of a column that is read as another one, for example "Status:lost=cancelled";
    /// repeatable
    #[arg(long = "value", value_name = "COLUMN:VALUE=NEW", allow_hyphen_values = true, value_parser = Assignment::of_column)]
    values: Vec<Assignment>,
    /// CSV: value of a column whose rows are left out, for example Mode=Test; repeatable
    #[arg(long = "skip", value_name = "COLUMN=VALUE", allow_hyphen_values = true, value_parser = Assignment::of_constant)]
    skips: Vec<Assignment>,
    /// CSV: delimiter between cells, by default a comma; tab for a tab
    #[arg(long, value_name = "CHARACTER", value_parser = delimiter)]
    delimiter: Option<u8>,
    /// CSV: character before the fraction of numbers, . or ,; with it, numbers may have separators
    /// between thousands
    #[arg(long, value_name = "CHARACTER", value_parser = Decimal::parse)]
    decimal: Option<Decimal>,
    /// CSV: time zone of times without an offset, such as 31.10.2025 14:05; for example
    /// Europe/Berlin
    #[arg(long, value_name = "ZONE", value_parser = time_zone)]
    timezone: Option<TimeZone>,
    /// CSV: order of day and month in dates such as 05/10/2025
    #[arg(long, value_enum)]
    date_order: Option<DateOrder>,
    /// Sheet of a workbook, or CSV file of a ZIP archive; by default the first sheet with an
    /// identifier
    #[arg(long, value_name = "NAME")]
    sheet: Option<String>,
    /// Workbook: what happens to the zeros of a number format such as 00000; by default keep with
    /// --auto, otherwise an error
    #[arg(long, value_name = "ACTION", value_parser = ["keep", "drop"])]
    leading_zeros: Option<String>,
    /// CSV: number of the line with the names of the columns; by default it is found
    #[arg(long, value_name = "NUMBER")]
    header_line: Option<u64>,
    /// CSV: value that means an empty cell, for example NULL; repeatable
    #[arg(long, value_name = "VALUE")]
    empty: Vec<String>,
    /// CSV: what happens to the apostrophe in cells such as '00123; by default keep
    #[arg(long, value_name = "ACTION", value_parser = ["keep", "strip"])]
    apostrophes: Option<String>,
    /// CSV: whether a trait or property that lacks its type stays as text; by default its row is
    /// rejected
    #[arg(long, value_name = "ACTION", value_parser = ["reject", "keep"])]
    odd_cells: Option<String>,
    /// CSV: what happens to a row that lacks its last cells; by default reject
    #[arg(long, value_name = "ACTION", value_parser = ["reject", "keep"])]
    short_rows: Option<String>,
    /// Encoding of a file without a byte-order mark, such as windows-1250; by default UTF-8, and
    /// with --auto a guess
    #[arg(long, value_name = "LABEL", value_parser = acquaint_import::encoding_of)]
    encoding: Option<acquaint_import::Encoding>,
}

impl Reading {
    pub(super) fn settings(&self, file: &Path) -> Settings {
        let dates = Dates { zone: self.timezone.clone(), order: self.date_order.map(Into::into) };
        let is = |flag: &Option<String>, word| flag.as_ref().map(|given| given == word);
        Settings {
            name: file.to_owned(),
            proposes: self.auto || self.kind.is_some(),
            kind: self.kind,
            format: self.format.map(Into::into),
            encoding: self.encoding,
            sheet: self.sheet.clone(),
            keeps_zeros: is(&self.leading_zeros, "keep"),
            header_line: self.header_line,
            delimiter: self.delimiter,
            company: self.company.clone(),
            customers: self.customers.clone(),
            snapshot: self.snapshot.clone(),
            missing: self.missing,
            is_upload: false,
            new_purposes: self.new_purposes.clone(),
            new_ids: self.new_ids.clone(),
            orders_lack: self.orders_lack.clone(),
            map: self.map.clone(),
            constants: self.constants.clone(),
            formats: Formats {
                decimal: self.decimal,
                dates,
                values: self.values.clone(),
                skips: self.skips.clone(),
                empty: self.empty.clone(),
                strips_apostrophes: is(&self.apostrophes, "strip"),
                keeps_odd_cells: is(&self.odd_cells, "keep"),
                keeps_short_rows: is(&self.short_rows, "keep"),
            },
        }
    }
}

fn delimiter(text: &str) -> Result<u8, String> {
    match text.as_bytes() {
        b"\\t" | b"tab" => Ok(b'\t'),
        [byte] if byte.is_ascii() && !byte.is_ascii_alphanumeric() && !b"\"\r\n".contains(byte) => {
            Ok(*byte)
        }
        _ => Err("expected one character, but no letter, digit or quote, for example ; or tab"
            .to_owned()),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn delimiters_are_single_characters() {
        assert_eq!(delimiter(";"), Ok(b';'));
        assert_eq!(delimiter("tab"), Ok(b'\t'));
        for wrong in ["", ";;", "a", "\"", "\n", "§"] {
            assert!(delimiter(wrong).is_err(), "{wrong:?}");
        }
    }
}
