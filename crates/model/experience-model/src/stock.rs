//! The segments that every workspace can enable.

use serde_json::{Value as Json, json};

/// A ready-made segment.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Stock {
    /// The name.
    pub name: &'static str,
    /// The description.
    pub says: &'static str,
    /// The condition.
    pub when: Json,
}

/// The ready-made segments.
pub fn stock() -> Vec<Stock> {
    vec![
        Stock {
            name: "two_bad",
            says: "Two bad experiences within 90 days",
            when: json!({"measure": "bad_experiences", "at_least": 2}),
        },
        Stock {
            name: "promise_overdue",
            says: "An open promise is past its due time",
            when: json!({"measure": "overdue_promises", "at_least": 1}),
        },
        Stock {
            name: "cart_left",
            says: "Added a product 1 to 7 days ago, and has not ordered since",
            when: json!({"all": [
                {"did": "Product Added", "within": "168h"},
                {"measure": "cart_abandoned", "is": true},
            ]}),
        },
        Stock {
            name: "valuable_at_risk",
            says: "In the two highest classes of value, with a risk of 40 or more",
            when: json!({"all": [
                {"measure": "rfm.monetary", "at_least": 4},
                {"measure": "risk", "at_least": 40},
            ]}),
        },
        Stock {
            name: "anniversary",
            says: "Today is an anniversary of the first order",
            when: json!({"measure": "days_since_anniversary", "is": 0}),
        },
    ]
}
