//! Orders with their content and their state.

use acquaint_api::story::{OrderBody, OrderState, ProductBody};
use jiff::Timestamp;

use super::Fact;
use super::line::Line;
use crate::ages::{day, recency};
use crate::section::Section;

/// The products of an order that are essential.
const PRODUCTS_MAX: usize = 5;

pub(super) fn add(orders: &[OrderBody], now: Timestamp, facts: &mut Vec<Fact>) {
    // Orders that anybody can have sent rank behind all others.
    let mut orders = Vec::from_iter(orders);
    orders.sort_by_key(|order| order.claimed);
    for (rank, order) in (1..).zip(orders) {
        // The latest order matters at any age, and the tenth of a week hardly does.
        let weight = (recency(now, &order.updated_at) * 4 / (rank + 3)).max(60 / (rank * rank));
        let fact = line(order).fact(Section::Orders).of(&order.updated_at, &order.source);
        facts.push(fact.weighing(if order.claimed { weight / 2 } else { weight }));
    }
}

fn line(order: &OrderBody) -> Line {
    let state = order.state.as_str().replace('_', " ");
    let mut line = Line::new(format!("{}: {state}", order.id.as_deref().unwrap_or("without id")));
    line.add(", ", order.claimed.then_some("unconfirmed"));
    line.add(", ", order.unpaid.then_some("unpaid"));
    line.add(", ", order.amount.as_ref());
    line.add(" ", order.amount.as_ref().and(order.currency.as_ref()));
    line.add(", refund ", order.refunded.as_ref().filter(|_| order.refunded != order.amount));
    products(&mut line, "; ", &order.products, true);
    let is_on_its_way = order.state == OrderState::Shipped;
    for parcel in &order.parcels {
        line.add("; parcel ", Some(&parcel.number));
        line.add(" ", parcel.carrier.as_ref());
    }
    for (index, step) in order.steps.iter().enumerate().rev() {
        let is_latest = index + 1 == order.steps.len();
        let is_essential = is_latest
            || step.reason.is_some()
            || step.state == OrderState::Refunded
            || is_on_its_way && step.state != OrderState::Placed;
        let name = format!("{} {}", step.state.as_str(), day(&step.time));
        match (is_latest, is_essential) {
            (true, _) => line.add("; ", (!state.ends_with(step.state.as_str())).then_some(name)),
            (false, true) => line.add("; ", Some(name)),
            (false, false) => line.detail("; ", Some(name)),
        }
        let some = format!("; {}: ", step.state.as_str());
        products(&mut line, if is_latest { &some } else { ": " }, &step.products, is_essential);
        line.text(", reason: ", step.reason.as_ref());
        line.properties(&step.details, is_essential);
    }
    line.text("; ", order.note.as_ref());
    line
}

fn products(line: &mut Line, mut before: &str, products: &[ProductBody], is_essential: bool) {
    for (index, product) in products.iter().enumerate() {
        let quantity = product.quantity.as_ref().filter(|quantity| *quantity != "1");
        let quantity = quantity.map(|quantity| format!("{quantity} x"));
        let name = product.name.as_ref().or(product.id.as_ref());
        let parts = [quantity.as_ref(), name, product.variant.as_ref()].into_iter().flatten();
        let text = Vec::from_iter(parts.map(String::as_str)).join(" ");
        match is_essential && index < PRODUCTS_MAX {
            true => line.add(before, Some(text)),
            false => line.detail(before, Some(text)),
        }
        line.detail(" at ", product.price.as_ref().filter(|_| products.len() > 1));
        before = ", ";
    }
}
