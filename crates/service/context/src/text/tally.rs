//! The count and the sums of all matches in words.

use std::collections::BTreeMap;

use acquaint_api::story::{TallyBody, TallyKindBody};

use crate::clean;
use crate::facts::counted;

/// The kinds that a text names.
const KINDS_MAX: usize = 5;
/// The longest name of an event.
const NAME_CHARS_MAX: usize = 60;

/// The number of matches, such as `12 matches`.
pub(crate) fn matches_text(count: u64) -> String {
    match count {
        0 => "no match".to_owned(),
        1 => "1 match".to_owned(),
        _ => format!("{count} matches"),
    }
}

/// A tally, such as `12 matches, 360 EUR` or `3 matches (2 orders, 60 EUR; 1 ticket)`. It has names
/// of events, which a customer can choose.
pub fn tally_text(tally: &TallyBody) -> String {
    let matches = matches_text(tally.count);
    match &tally.kinds[..] {
        [] => matches,
        // A sum without a name reads as that of orders, so that of refunds must have one.
        [only] if only.count == tally.count && (only.event.is_none() || only.totals.is_empty()) => {
            matches + &sums(only)
        }
        kinds => {
            let named = &kinds[..kinds.len().min(KINDS_MAX)];
            let mut parts = Vec::from_iter(named.iter().map(|kind| name(kind) + &sums(kind)));
            let others = tally.count - named.iter().map(|kind| kind.count).sum::<u64>();
            parts.extend((others > 0).then(|| counted(others, "other")));
            format!("{matches} ({})", parts.join("; "))
        }
    }
}

/// The remark that a sum has the whole of each order that a search has found. Empty if it has none.
pub fn whole_orders_text(tally: &TallyBody) -> &'static str {
    let has_sum = tally.kinds.iter().any(|kind| kind.kind == "order" && !kind.totals.is_empty());
    if has_sum { "; whole orders are summed" } else { "" }
}

fn name(kind: &TallyKindBody) -> String {
    match &kind.event {
        Some(event) => format!("{} {}", kind.count, clean(event, NAME_CHARS_MAX)),
        None => counted(kind.count, &kind.kind),
    }
}

/// The sums of a kind after a comma, with all that they lack.
fn sums(kind: &TallyKindBody) -> String {
    let mut text = String::new();
    text.extend(money(&kind.totals).map(|totals| format!(", {totals}")));
    text.extend(money(&kind.refunded).map(|refunded| format!(" before refunds of {refunded}")));
    for (reason, count) in &kind.not_summed {
        text += &format!(", {count} {} and not summed", reason.replace('_', " "));
    }
    text
}

fn money(sums: &BTreeMap<String, String>) -> Option<String> {
    let parts = sums.iter().map(|(currency, sum)| {
        let sum = sum.strip_suffix(".00").unwrap_or(sum);
        if currency == "XXX" {
            format!("{sum} without a currency")
        } else {
            format!("{sum} {currency}")
        }
    });
    Some(Vec::from_iter(parts).join(" and ")).filter(|text| !text.is_empty())
}
