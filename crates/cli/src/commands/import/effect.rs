//! The effect of a file as text.

use acquaint_import::{Customers, Effect, Totals};

use crate::terminal::{counted, grouped, printable};

pub(super) fn text(effect: &Effect) -> String {
    let mut text = "\neffect of the import:\n".to_owned();
    let mut add = |subject: &str, line: String| {
        text.push_str(&format!("  {subject:<10} {}\n", printable(&line)));
    };
    let found = effect.customers.stored.as_ref().filter(|_| !effect.customers.truncated);
    let found = found
        .map(|stored| format!("; a stored customer is found for {}", grouped(stored.lines_found)));
    add("lines", grouped(effect.lines) + &found.unwrap_or_default());
    if let Some(first) = &effect.first_reject {
        add("rejected", format!("{} more; the first is {first}", grouped(effect.rejected)));
    }
    add("customers", customers(&effect.customers));
    for (currency, totals) in &effect.orders {
        add("orders", orders(currency, totals));
    }
    for (purpose, sum) in &effect.consents {
        let (grants, refusals) = (counted(sum.granted, "grant"), counted(sum.refused, "refusal"));
        add("consents", format!("{purpose}: {grants}, {refusals}"));
    }
    for (event, count) in &effect.events {
        add("events", format!("{event}: {}", grouped(*count)));
    }
    if let Some([first, last]) = &effect.times {
        add("times", format!("{first} to {last}"));
    }
    if effect.undated > 0 {
        add("times", format!("the time of the import for {}", counted(effect.undated, "line")));
    }
    text
}

fn customers(customers: &Customers) -> String {
    let part = if customers.truncated { "the first " } else { "" };
    let mut text = format!("{part}{}", grouped(customers.total));
    if let Some(stored) = &customers.stored {
        let [new, changed, joined, unchanged] =
            [stored.new, stored.changed, stored.joined, stored.unchanged].map(grouped);
        text.push_str(&format!(
            ": {new} new, {changed} changed, {joined} joined, {unchanged} unchanged"
        ));
    }
    text
}

fn orders(currency: &str, totals: &Totals) -> String {
    let currency = if currency == "XXX" { "without a currency" } else { currency };
    format!(
        "{} with a revenue of {} {currency}; {} of {}; {} more cancelled or unpaid",
        grouped(totals.orders),
        totals.revenue,
        counted(totals.refunds, "refund"),
        totals.refunded,
        grouped(totals.uncounted)
    )
}
