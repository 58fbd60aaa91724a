"""Computed traits with every operator, each with the same in SQL for a row `c` of `customers`."""

VIEWS = {"did": "Product Viewed", "between": ["90d", "48h"], "channel": "web"}
VIEWS_SQL = """events WHERE p = c.p AND e = 'Product Viewed' AND channel = 'web'
    AND ago(t) < 90 AND clock() - t >= hrs(48)"""
ORDERS = {"did": "Order Completed", "within": "120d", "where": {"currency": "EUR"}}
ORDERS_SQL = "orders WHERE p = c.p AND ago(t) < 120 AND currency = 'EUR'"
CHATS = {"did": "Live Chat Message Received", "within": "150d"}
AGENTS_SQL = """(SELECT x->>'agent_id' v, count(*) n, min(t) earliest, max(t) latest FROM events
    WHERE p = c.p AND e = 'Live Chat Message Received' AND ago(t) < 150
        AND (x->>'agent_id') IS NOT NULL GROUP BY 1)"""

OF_REVENUE = {
    "sum": "coalesce(sum(amount), 0)",
    "mean": "ratio(sum(amount), count(amount), 1000000)",
    "min": "min(amount)",
    "max": "max(amount)",
}
OF_AGENTS = {
    "first": "arg_min(v, earliest)",
    "last": "arg_max(v, latest)",
    "most_frequent": "first(v ORDER BY n DESC, latest DESC)",
    "unique": "coalesce(list(v ORDER BY earliest), [])",
    "unique_count": "count(*)",
    "recent": "coalesce(list(v ORDER BY latest DESC), [])[:5]",
}

# The body of each definition and its SQL, by name.
COMPUTED = {
    "views": ({"of": VIEWS, "op": "count", "context": True}, f"(SELECT count(*) FROM {VIEWS_SQL})"),
    "last_view": ({"of": VIEWS, "op": "last"}, f"(SELECT iso(max(t)) FROM {VIEWS_SQL})"),
} | {
    f"{op}_{name}": ({"of": of, "op": op, "property": name}, f"(SELECT {value} FROM {rows})")
    for of, name, rows, values in [
        (ORDERS, "revenue", ORDERS_SQL, OF_REVENUE),
        (CHATS, "agent_id", AGENTS_SQL, OF_AGENTS),
    ]
    for op, value in values.items()
}
SQL = {name: sql for name, (_, sql) in COMPUTED.items()}

COMPUTED_CONDITIONS = [
    ({"computed": "mean_revenue", "at_least": 150}, f"{SQL['mean_revenue']} >= 150"),
    ({"computed": "unique_agent_id", "is": "ann"}, f"list_has({SQL['unique_agent_id']}, 'ann')"),
    ({"computed": "last_view", "within_last": "30d"}, f"ago(ms({SQL['last_view']})) < 30"),
]
