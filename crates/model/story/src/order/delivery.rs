//! The way of an order to its customer, parcel by parcel.
//!
//! - A delivery means the parcels with its tracking numbers or its `fulfillment_id`. One that names
//!   none means the whole order.
//! - A parcel that has arrived stays delivered, since later messages often list all parcels again.

use acquaint_profile::Timestamp;
use acquaint_profile::reading::{OrderStep, Role};

use crate::{OrderState, Parcel, Report};

/// The parcels of one order that have a state.
const SHIPMENTS_MAX: usize = 256;
/// The detail that joins the parcels which are sent together. It outlasts a corrected number.
const FULFILMENT: &str = "fulfillment_id";

/// A parcel on its way.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Shipment {
    /// The tracking number.
    pub number: String,
    /// The carrier.
    pub carrier: Option<String>,
    /// The time at which it was sent, if a message reports it.
    pub shipped: Option<Timestamp>,
    /// The time from which it counts as delivered.
    pub delivered: Option<Timestamp>,
    fulfilment: Option<String>,
}

impl Shipment {
    /// `Shipped` or `Delivered`, or `Placed` while it has only its number.
    pub fn state(&self) -> OrderState {
        match (self.shipped, self.delivered) {
            (_, Some(_)) => OrderState::Delivered,
            (Some(_), None) => OrderState::Shipped,
            (None, None) => OrderState::Placed,
        }
    }

    fn is(&self, parcel: &Parcel) -> bool {
        self.number.eq_ignore_ascii_case(&parcel.number)
    }

    fn mark(&mut self, state: OrderState, time: Timestamp) {
        match state {
            OrderState::Delivered => self.delivered.get_or_insert(time),
            _ => self.shipped.get_or_insert(time),
        };
    }
}

/// The parcels of an order, and how far the whole of it is.
#[derive(Default)]
pub(crate) struct Delivery {
    pub(crate) parcels: Vec<Shipment>,
    /// The latest shipment or delivery.
    latest: Option<OrderState>,
    /// Whether this step has named a parcel.
    is_of_parcels: bool,
}

impl Delivery {
    /// Follows the sorted reports of an order.
    pub(crate) fn of(reports: &[&Report]) -> Self {
        let mut delivery = Self::default();
        reports.iter().for_each(|report| delivery.add(report));
        // The status in a table of orders is newer than the dates beside it. That of a later
        // message with parcels is only about these.
        let is_of_order =
            |one: &Report| one.parcels.is_empty() || one.role == Role::Order(OrderStep::Placed);
        let statuses = reports.iter().filter(|one| is_of_order(one));
        let stated = statuses.filter_map(|one| on_its_way(one.status.as_ref()?.step)).max();
        if let Some((state, last)) = stated.zip(reports.last())
            && stated > delivery.latest
        {
            delivery.parcels.iter_mut().for_each(|one| one.mark(state, last.time));
            delivery.latest = stated;
            delivery.is_of_parcels = false;
        }
        delivery
    }

    /// The state of the order by its way alone. None before anything is sent.
    pub(crate) fn state(&self) -> Option<OrderState> {
        let has = |state: OrderState| self.parcels.iter().any(|one| one.state() == state);
        if !has(OrderState::Delivered) {
            return self.latest;
        }
        let has_unnamed_parcel = self.latest == Some(OrderState::Shipped) && !self.is_of_parcels;
        match has(OrderState::Shipped) || has_unnamed_parcel {
            true => Some(OrderState::PartiallyDelivered),
            false => Some(OrderState::Delivered),
        }
    }

    fn add(&mut self, report: &Report) {
        let step = report.entry.as_ref().map(|entry| entry.step.plain());
        let fulfilment = report.details.get(FULFILMENT);
        let known = self.parcels.len();
        for parcel in &report.parcels {
            self.know(parcel, fulfilment);
        }
        let Some(state) = step.and_then(on_its_way) else {
            // An update can add the number of what was sent before.
            if let Some(state) = self.latest.filter(|_| step == Some(OrderStep::Updated)) {
                self.parcels[known..].iter_mut().for_each(|one| one.mark(state, report.time));
            }
            return;
        };
        self.latest = Some(state);
        self.is_of_parcels = !report.parcels.is_empty();
        let is_named = |one: &Shipment| {
            report.parcels.iter().any(|parcel| one.is(parcel))
                || fulfilment.is_some() && one.fulfilment.as_ref() == fulfilment
        };
        if self.is_of_parcels || fulfilment.is_some() {
            let named = self.parcels.iter_mut().filter(|one| is_named(one));
            named.for_each(|one| one.mark(state, report.time));
        } else {
            // `Parcel Delivered` is about one parcel, which is taken to be the oldest on its way.
            let is_single = state == OrderState::Delivered && !report.name.contains("order");
            let open = self.parcels.iter_mut().filter(|one| one.delivered.is_none());
            let meant = open.take(if is_single { 1 } else { SHIPMENTS_MAX });
            meant.for_each(|one| one.mark(state, report.time));
        }
    }

    fn know(&mut self, parcel: &Parcel, fulfilment: Option<&String>) {
        if self.parcels.len() < SHIPMENTS_MAX && !self.parcels.iter().any(|one| one.is(parcel)) {
            self.parcels.push(Shipment {
                number: parcel.number.clone(),
                carrier: parcel.carrier.clone(),
                shipped: None,
                delivered: None,
                fulfilment: fulfilment.cloned(),
            });
        }
    }
}

fn on_its_way(step: OrderStep) -> Option<OrderState> {
    match step {
        OrderStep::Shipped => Some(OrderState::Shipped),
        OrderStep::Delivered => Some(OrderState::Delivered),
        _ => None,
    }
}
