//! Numbers and rows as text, for the terminal and the report.

use super::row::{Figure, Row, Spread};

/// A row for the terminal: a line for each figure.
pub fn lines(row: &Row) -> String {
    let mut text = format!("{:<32} {}", row.id, node(row, ""));
    if let Some(latency) = &row.node().latency {
        let [p50, p99] = [latency.p50_us, latency.p99_us].map(duration);
        text.push_str(&format!("; p50 {p50}, p99 {p99}"));
    }
    if let Some(steal) = row.steal {
        text.push_str(&format!("; steal {}", percent(steal)));
    }
    for figure in row.others() {
        text.push_str(&format!("\n{:<32} {}", "", other(row, figure, "")));
    }
    text
}

/// The value of the node with its range, unit and details. `mark` encloses the value.
pub(super) fn node(row: &Row, mark: &str) -> String {
    let Some(spread) = row.node().spread() else {
        return format!("missing: {}", reason(row.node()));
    };
    let value = format!("{} {}", spread_text(spread, mark, number), row.unit);
    match details(row.node()).as_slice() {
        [] => value.trim_end().to_owned(),
        details => format!("{} ({})", value.trim_end(), details.join("; ")),
    }
}

/// The ratio of the node to another contender, with the value and the details of that one.
pub(super) fn other(row: &Row, figure: &Figure, mark: &str) -> String {
    let Some(value) = figure.median() else {
        return format!("{}: missing ({})", figure.name, reason(figure));
    };
    let ratio = row.ratio(&figure.name).map_or("–".into(), |one| spread_text(one, mark, digits));
    let numbers = [vec![number(value)], details(figure)].concat();
    format!("{ratio} × {} ({})", figure.name, numbers.join("; "))
}

fn reason(figure: &Figure) -> &str {
    figure.missing.as_deref().unwrap_or("nothing was measured")
}

fn details(figure: &Figure) -> Vec<String> {
    figure.details.iter().map(|(name, value)| format!("{name}: {}", number(*value))).collect()
}

/// A median, and its range unless that is one value.
pub(super) fn spread_text(spread: Spread, mark: &str, text: fn(f64) -> String) -> String {
    let [median, min, max] = [spread.median, spread.min, spread.max].map(text);
    match min == max {
        true => format!("{mark}{median}{mark}"),
        false => format!("{mark}{median}{mark} [{min}–{max}]"),
    }
}

/// A value of any size. A share keeps four places, because scores differ in the last of them.
pub fn number(value: f64) -> String {
    match value {
        _ if value < 0.0 => format!("−{}", number(-value)),
        _ if value >= 100.0 || value.fract() == 0.0 => grouped(value),
        _ if value >= 1.0 => digits(value),
        _ => format!("{value:.4}").trim_end_matches('0').trim_end_matches('.').to_owned(),
    }
}

/// Three significant digits.
pub fn digits(number: f64) -> String {
    match number {
        _ if number >= 100.0 => format!("{number:.0}"),
        _ if number >= 10.0 => format!("{number:.1}"),
        _ if number >= 1.0 => format!("{number:.2}"),
        _ if number >= 0.0995 => format!("{number:.3}"),
        _ => format!("{number:.4}"),
    }
}

/// `1234567.8` as `1,234,568`.
pub fn grouped(number: f64) -> String {
    let text = format!("{number:.0}");
    let mut grouped = String::new();
    for (index, digit) in text.chars().enumerate() {
        if index > 0 && (text.len() - index).is_multiple_of(3) {
            grouped.push(',');
        }
        grouped.push(digit);
    }
    grouped
}

pub fn duration(micros: f64) -> String {
    match micros {
        _ if micros <= 0.0 => "–".to_owned(),
        _ if micros < 10.0 => format!("{micros:.1} µs"),
        _ if micros < 1e3 => format!("{micros:.0} µs"),
        _ if micros < 1e6 => format!("{:.2} ms", micros / 1e3),
        _ => format!("{:.2} s", micros / 1e6),
    }
}

/// A share from 0 to 1.
fn percent(share: f64) -> String {
    format!("{:.0} %", share * 100.0)
}
