//! Orders.

use std::collections::BTreeMap;

use serde::{Deserialize, Serialize};
use utoipa::ToSchema;

/// The state of an order.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
#[serde(rename_all = "snake_case")]
pub enum OrderState {
    /// It is placed.
    Placed,
    /// It is a paid invoice or a renewal.
    Paid,
    /// It was changed afterwards.
    Updated,
    /// It is on its way.
    Shipped,
    /// Some of its parcels have arrived, and others are on their way.
    PartiallyDelivered,
    /// All of it has arrived.
    Delivered,
    /// A part is refunded. The steps show whether the rest has arrived.
    PartiallyRefunded,
    /// All of it is refunded.
    Refunded,
    /// It is cancelled, and is no revenue.
    Cancelled,
}

impl OrderState {
    /// The name in JSON.
    pub fn as_str(self) -> &'static str {
        match self {
            Self::Placed => "placed",
            Self::Paid => "paid",
            Self::Updated => "updated",
            Self::Shipped => "shipped",
            Self::PartiallyDelivered => "partially_delivered",
            Self::Delivered => "delivered",
            Self::PartiallyRefunded => "partially_refunded",
            Self::Refunded => "refunded",
            Self::Cancelled => "cancelled",
        }
    }
}

/// An order: all messages of a customer with one order id. Each renewal is an order of its own.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
#[serde(rename_all = "camelCase")]
pub struct OrderBody {
    /// The order id. An order or a refund without one stands alone.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub id: Option<String>,
    /// The state.
    pub state: OrderState,
    /// The amount, such as `129.90`.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub amount: Option<String>,
    /// The sum of its refunds in its currency.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub refunded: Option<String>,
    /// The currency.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub currency: Option<String>,
    /// Whether it is among the orders and the revenue of the profile.
    pub counted: bool,
    /// Whether only sources whose orders do not count have reported it.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub claimed: bool,
    /// The time at which it was placed, RFC 3339. Absent if no message reports this.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub placed_at: Option<String>,
    /// The time of the latest step, RFC 3339.
    pub updated_at: String,
    /// The channel on which it was placed.
    pub channel: String,
    /// The write key or import that reported this.
    pub source: String,
    /// The products.
    pub products: Vec<ProductBody>,
    /// The parcels.
    pub parcels: Vec<ParcelBody>,
    /// The latest steps, oldest first.
    pub steps: Vec<OrderStepBody>,
    /// Whether it is pending, failed or unavailable, and therefore no revenue.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub unpaid: bool,
    /// The way in which ambiguous messages were counted, in words.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub note: Option<String>,
}

/// A step of an order.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
#[serde(rename_all = "camelCase")]
pub struct OrderStepBody {
    /// The kind of step. Every refund is `refunded`.
    pub state: OrderState,
    /// The time, RFC 3339.
    pub time: String,
    /// The reason.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub reason: Option<String>,
    /// The products, if the step is about some of those in the order.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub products: Vec<ProductBody>,
    /// The other properties as texts, by their names in snake_case.
    #[serde(default, skip_serializing_if = "BTreeMap::is_empty")]
    pub details: BTreeMap<String, String>,
}

/// A product of an order. Numbers are texts, as they were sent.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
#[serde(rename_all = "camelCase")]
pub struct ProductBody {
    /// The SKU or product id.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub id: Option<String>,
    /// The name.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub name: Option<String>,
    /// The variant, colour or size.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub variant: Option<String>,
    /// The category.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub category: Option<String>,
    /// The quantity.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub quantity: Option<String>,
    /// The price of one.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub price: Option<String>,
}

/// A parcel.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
#[serde(rename_all = "camelCase")]
pub struct ParcelBody {
    /// The tracking number.
    pub number: String,
    /// The carrier.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub carrier: Option<String>,
    /// `shipped` or `delivered`, or `placed` while it has only its number.
    pub state: OrderState,
}
