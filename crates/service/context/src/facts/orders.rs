//! Orders with their content and their state.

use acquaint_api::story::{OrderBody, OrderState, PAID_INVOICE_NOTE, ProductBody};

use super::line::Line;
use super::{Fact, Origin};
use crate::calendar::Calendar;
use crate::section::Section;

/// The products of an order that are essential.
pub(crate) const PRODUCTS_MAX: usize = 5;

pub(super) fn add(orders: &[OrderBody], calendar: &Calendar, facts: &mut Vec<Fact>) {
    // Orders that anybody can have sent rank behind all others.
    let mut orders = Vec::from_iter(orders.iter().enumerate());
    orders.sort_by_key(|(_, order)| order.claimed);
    for (rank, (place, order)) in (1..).zip(orders) {
        // The latest order matters at any age, and the tenth of a week hardly does.
        let weight = (calendar.recency(&order.updated_at) * 4 / (rank + 3)).max(60 / (rank * rank));
        let fact = line(order, false, calendar).fact(Section::Orders);
        let fact =
            Fact { origin: Origin::Order(place), ..fact.of(&order.updated_at, &order.source) };
        facts.push(fact.weighing(if order.claimed { weight / 2 } else { weight }));
    }
}

/// The fact of an order outside the section of orders, with the details that a search has found.
pub(crate) fn named(order: &OrderBody, found: &[String], calendar: &Calendar) -> Fact {
    let mut line = line(order, true, calendar);
    found.iter().for_each(|detail| line.stress(detail));
    line.fact(Section::Orders).of(&order.updated_at, &order.source)
}

/// The line of an order. One that stands alone says what it is, and when it was placed.
fn line(order: &OrderBody, is_alone: bool, calendar: &Calendar) -> Line {
    let is_invoice = order.note.as_ref().is_some_and(|note| note.starts_with(PAID_INVOICE_NOTE));
    let step_name = |state: OrderState| match state {
        OrderState::Placed if is_invoice || order.state == OrderState::Paid => "paid",
        state => state.as_str(),
    };
    let state = step_name(order.state).replace('_', " ");
    let noun = if is_invoice {
        "invoice "
    } else if is_alone {
        "order "
    } else {
        ""
    };
    let id = order.id.as_deref().unwrap_or("without id");
    let mut line = Line::new(format!("{noun}{id}: {state}"));
    line.add(", ", order.claimed.then_some("unconfirmed"));
    line.add(", ", order.unpaid.then_some("unpaid"));
    line.add(", ", order.amount.as_ref());
    line.add(" ", order.amount.as_ref().and(order.currency.as_ref()));
    line.add(", refund ", order.refunded.as_ref().filter(|_| order.refunded != order.amount));
    products(&mut line, "; ", &order.products, true);
    let is_on_its_way = matches!(order.state, OrderState::Shipped | OrderState::PartiallyDelivered);
    for parcel in &order.parcels {
        line.add("; parcel ", Some(&parcel.number));
        line.add(" ", parcel.carrier.as_ref());
        // Where all parcels are equally far, the state or the steps of the order say it.
        let differs = order.parcels.iter().any(|other| other.state != parcel.state)
            || order.state == OrderState::PartiallyDelivered;
        line.add(" ", differs.then_some(parcel.state.as_str()));
    }
    for (index, step) in order.steps.iter().enumerate().rev() {
        let is_latest = index + 1 == order.steps.len();
        let is_essential = is_latest
            || step.reason.is_some()
            || step.state == OrderState::Refunded
            || is_alone && step.state == OrderState::Placed
            || is_on_its_way && step.state != OrderState::Placed;
        let name = format!("{} {}", step_name(step.state), calendar.day(&step.time));
        match (is_latest, is_essential) {
            (true, _) => {
                let is_in_state =
                    state.ends_with(step_name(step.state)) && !(is_alone && index > 0);
                line.add("; ", (!is_in_state).then_some(name));
            }
            (false, true) => line.add("; ", Some(name)),
            (false, false) => line.detail("; ", Some(name)),
        }
        let some = format!("; {}: ", step.state.as_str());
        products(&mut line, if is_latest { &some } else { ": " }, &step.products, is_essential);
        line.text(", reason: ", step.reason.as_ref());
        let mut details = step.details.clone();
        details.retain(|_, value| Some(&*value) != order.id.as_ref());
        line.properties(&details, is_essential);
    }
    let note = order.note.as_ref().map(|note| note.trim_start_matches(PAID_INVOICE_NOTE));
    let note = note.map(|note| note.trim_start_matches("; ").to_owned());
    line.text("; ", note.as_ref().filter(|note| !note.is_empty()));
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
