//! The effect of a file on customers, money and consents.

use acquaint_import::snapshot::Changes;
use acquaint_import::upload::plain;
use acquaint_import::{Effect, Totals};
use maud::{Markup, html};

use super::frame::figures;
use crate::view::{amount, counted, day, number, sentence, spaced};

pub(super) fn view(effect: &Effect, changes: Option<&Changes>) -> Markup {
    let customers = match (changes, &effect.customers.stored) {
        (Some(changes), _) => vec![
            ("New rows", changes.new),
            ("Changed", changes.changed),
            ("Unchanged", changes.unchanged),
            ("Missing", changes.missing),
        ],
        (None, None) => vec![("Customers", effect.customers.total)],
        (None, Some(stored)) => vec![
            ("New customers", stored.new),
            ("Updated", stored.changed),
            ("Merged", stored.joined),
            ("Unchanged", stored.unchanged),
        ],
    };
    html! {
        (figures(&[&customers[..], &[("Rejected rows", effect.rejected)]].concat()))
        @if changes.is_some_and(|changes| changes.missing > 0) {
            p.quiet { "Missing rows lose the traits that this snapshot has set, unless you keep them." }
        }
        dl {
            @if let Some(stored) = &effect.customers.stored {
                dt { "Rows of stored customers" }
                dd { (number(stored.lines_found)) " of " (number(effect.lines)) }
            }
            @for (currency, totals) in &effect.orders {
                dt { "Orders" } dd { (orders(currency, totals)) }
            }
            @for (purpose, sum) in &effect.consents {
                dt { "Consent" }
                dd {
                    (spaced(purpose)) ": "
                    (number(sum.granted)) " yes, " (number(sum.refused)) " no"
                }
            }
            @if !effect.events.is_empty() {
                dt { "Events" }
                dd.facts {
                    @for (event, count) in &effect.events {
                        span { (spaced(event)) ": " (number(*count)) }
                    }
                }
            }
            @if let Some([first, last]) = &effect.times {
                dt { "Period" } dd { (day(first)) " to " (day(last)) }
            }
            @if effect.undated > 0 {
                dt { "Without a time" } dd { (counted(effect.undated, "row")) ", dated today" }
            }
            @if let Some(first) = &effect.first_reject {
                dt { "First rejected row" } dd { (sentence(&plain(first))) }
            }
        }
    }
}

fn orders(currency: &str, totals: &Totals) -> Markup {
    html! {
        (counted(totals.orders, "order")) " for " (amount(totals.revenue, currency))
        @if totals.refunds > 0 {
            "; " (counted(totals.refunds, "refund")) " of " (amount(totals.refunded, currency))
        }
        @if totals.uncounted > 0 { "; " (number(totals.uncounted)) " more cancelled or unpaid" }
    }
}
