//! The values of `--format` and `--date-order`, with their aliases and help.

use clap::ValueEnum;

#[derive(Clone, Copy, Debug, ValueEnum)]
pub(super) enum Format {
    /// JSON objects in the format of the tracking API, one per line or in an array
    #[value(alias = "json")]
    Ndjson,
    /// A header and one row per message
    Csv,
    /// One mail, or an mbox
    #[value(aliases = ["eml", "mbox"])]
    Mail,
}

impl From<Format> for acquaint_import::Format {
    fn from(format: Format) -> Self {
        match format {
            Format::Ndjson => Self::Ndjson,
            Format::Csv => Self::Csv,
            Format::Mail => Self::Mail,
        }
    }
}

#[derive(Clone, Copy, Debug, ValueEnum)]
pub(super) enum DateOrder {
    /// 31/10/2025
    #[value(name = "dmy")]
    DayFirst,
    /// 10/31/2025
    #[value(name = "mdy")]
    MonthFirst,
}

impl From<DateOrder> for acquaint_import::DateOrder {
    fn from(order: DateOrder) -> Self {
        match order {
            DateOrder::DayFirst => Self::DayFirst,
            DateOrder::MonthFirst => Self::MonthFirst,
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn check<Choice: ValueEnum + Into<Setting>, Setting>(name: fn(Setting) -> &'static str) {
        for choice in Choice::value_variants() {
            let value = choice.to_possible_value().expect("no choice is skipped");
            assert_eq!(name(choice.clone().into()), value.get_name());
        }
    }

    #[test]
    fn a_proposal_names_each_choice_as_its_flag_does() {
        check::<Format, _>(acquaint_import::Format::name);
        check::<DateOrder, _>(acquaint_import::DateOrder::name);
    }
}
