//! The segments and computed traits of a shop, which a node keeps current under live traffic.
//!
//! They read traits, events, properties, sequences, measures and each other. Their names begin with
//! `bench_`, so that they replace no definition of a user.

/// The path and the JSON of each definition. One that another reads comes first.
pub(super) const DEFINITIONS: [(&str, &str); 13] = [
    (
        "/v1/computed-traits/bench_top_category",
        r#"{"of": {"did": "Product Viewed", "within": "90d"}, "op": "most_frequent",
            "property": "category"}"#,
    ),
    (
        "/v1/computed-traits/bench_recent_products",
        r#"{"of": {"did": "Product Viewed", "within": "30d"}, "op": "recent", "property": "sku"}"#,
    ),
    (
        "/v1/computed-traits/bench_revenue",
        r#"{"of": {"did": "Order Completed", "within": "365d"}, "op": "sum",
            "property": "revenue"}"#,
    ),
    ("/v1/segments/bench_gold", r#"{"when": {"trait": "plan", "is": "gold"}}"#),
    ("/v1/segments/bench_active", r#"{"when": {"active_days": {"at_least": 4}, "within": "4w"}}"#),
    (
        "/v1/segments/bench_repeat_buyers",
        r#"{"when": {"did": "Order Completed", "times": {"at_least": 2}, "within": "365d"}}"#,
    ),
    (
        "/v1/segments/bench_big_spenders",
        r#"{"when": {"did": "Order Completed", "sum": "revenue", "at_least": 500}}"#,
    ),
    (
        "/v1/segments/bench_tent_viewers",
        r#"{"when": {"did": "Product Viewed", "where": {"category": {"is": "tents"}},
            "within": "7d"}}"#,
    ),
    (
        "/v1/segments/bench_boot_lovers",
        r#"{"when": {"computed": "bench_top_category", "is": "boots"}}"#,
    ),
    (
        "/v1/segments/bench_cart_left",
        r#"{"when": {"did": "Product Added", "then_not": "Order Completed", "within": "24h"}}"#,
    ),
    (
        "/v1/segments/bench_quiet_gold",
        r#"{"when": {"all": [{"in_segment": "bench_gold"},
            {"did_not": "Order Completed", "within": "45d"}]}}"#,
    ),
    ("/v1/segments/bench_asked", r#"{"when": {"did": "Chat Message", "within": "30d"}}"#),
    ("/v1/segments/bench_at_risk", r#"{"when": {"measure": "risk", "at_least": 40}}"#),
];
