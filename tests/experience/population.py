"""The measures of a population in SQL. Each is a sum of rows `p, t, place, num, den`."""

PERCENT = "ratio(100 * sum(num), sum(den), 10)"
COUNT = "count(*)"
EDGES = [30, 60, 120, 300, 600, 1_800, 3_600, 7_200, 14_400, 28_800, 86_400, 172_800, 604_800]


def mean(steps: int) -> str:
    return f"ratio(sum(num), sum(den), {steps})"


def quantile(share: float) -> str:
    edge = " ".join(f"WHEN quantile_disc(num, {share}) <= {one} THEN {one}" for one in EDGES)
    return f"CASE {edge} ELSE max(num) END"


def rows(source: str, num: str = "1", time: str = "t", den: str = "1") -> str:
    return f"SELECT p, {time} t, place, ({num})::DECIMAL(18, 6) num, ({den})::INT den FROM {source}"


def answers(survey: str, num: str, scale: str = "%") -> str:
    return rows(f"answers WHERE survey = '{survey}' AND scale LIKE '{scale}'", num)


def feedback(side: str, num: str) -> str:
    return rows(f"matters WHERE side = '{side}'", num, "opened")


WAITS = rows("cases", "waited / 1000", "opened")
RESOLUTIONS = rows("cases", "(closed - opened) / 1000", "closed")
EUROS = "orders WHERE currency = 'EUR'"
SURVEYS = rows("events WHERE e ~ 'Survey.*'", "e = 'Survey Answered'", den="e = 'Survey Sent'")
VISITS = rows("messages m LEFT JOIN events USING (p, t) WHERE m.visit", "0")
CARTS = (
    """steps WHERE e = 'Product Added' AND least(again, clock()) > least(ordered, t + hrs(24))"""
)
IS_FIRST = "reopened IS NULL AND id NOT IN (SELECT earlier FROM repeats)"
LAST_VISITS = """events WHERE visit
    QUALIFY coalesce(day_of(lead(t) OVER (PARTITION BY p ORDER BY t)) - day_of(t) > 30, true)"""

MEASURES = {
    "nps": (answers("nps", "(score >= 9)::INT - (score <= 6)::INT"), PERCENT),
    "csat": (answers("csat", "score >= high - 1"), PERCENT),
    "csat.mean": (answers("csat", "score", "1-5"), mean(10)),
    "ces": (answers("ces", "score"), mean(10)),
    "ces.easy": (answers("ces", "score >= 5"), PERCENT),
    "ces.net": (answers("ces", "(score >= 6)::INT - (score <= 3)::INT"), PERCENT),
    "response_rate": (SURVEYS, PERCENT),
    "review.mean": (answers("review", "score"), mean(10)),
    "sentiment": (rows("events", "s"), mean(1000)),
    "peak_end": (rows("cases", "peak_end", "updated"), mean(1000)),
    "orders": (rows("orders"), COUNT),
    "aov": (rows(EUROS, "amount"), mean(100)),
    "clv.historic": (rows(EUROS, "net"), mean(100)),
    "purchase_frequency": (rows("orders"), mean(100)),
    "repeat_purchase_rate": (rows("orders"), PERCENT),
    "purchase_rate": (f"{rows('orders')} UNION ALL {VISITS}", PERCENT),
    "cart_abandoned": (rows(CARTS, "ordered > t + hrs(24)"), PERCENT),
    "retention": (VISITS, PERCENT),
    "churn": (VISITS, PERCENT),
    "cancelled": (rows("events WHERE e = 'Trial Ended'"), COUNT),
    "first_response": (WAITS, quantile(0.5)),
    "first_response.p90": (WAITS, quantile(0.9)),
    "first_response.mean": (WAITS, mean(10)),
    "within_2h": (rows("cases", "waited <= hrs(2)", "opened"), PERCENT),
    "resolution": (RESOLUTIONS, quantile(0.5)),
    "resolution.p90": (RESOLUTIONS, quantile(0.9)),
    "resolution.mean": (RESOLUTIONS, mean(10)),
    "fcr": (rows("cases", IS_FIRST, "ended + hrs(7 * 24)"), PERCENT),
    "reopen_rate": (rows("cases", "reopened IS NOT NULL", "ended"), PERCENT),
    "handovers": (rows("cases", "handovers", "opened"), mean(100)),
    "loop_closed": (feedback("customer", "closed IS NOT NULL"), PERCENT),
    "loop_closed.days": (feedback("customer", "(closed - opened) / hrs(24)"), mean(10)),
    "loop_closed.employees": (feedback("employee", "closed IS NOT NULL"), PERCENT),
    "touches": (rows("events"), COUNT),
    "friction": (
        f"{rows('frictions', den='0')} UNION ALL {rows('events', '0')}",
        "ratio(1000 * sum(num), sum(den), 10)",
    ),
    "friction.events": (rows("frictions"), COUNT),
    "drop_offs": (rows(LAST_VISITS, time="(day_of(t) + 31) * hrs(24)"), COUNT),
}
UNITS = {"csat.mean": {"scale": "1-5"}, "aov": {"currency": "EUR"}}
UNITS["clv.historic"] = UNITS["aov"]

# The measures in which each customer counts once, and what a customer adds.
OF_CUSTOMERS = {
    "clv.historic": "sum(num)",
    "purchase_frequency": "sum(num)",
    "repeat_purchase_rate": "(sum(num) >= 2)::INT",
    "purchase_rate": "max(num)",
    "retention": "(p IN (SELECT p FROM present))::INT",
    "churn": "(p NOT IN (SELECT p FROM present))::INT",
    "cancelled": "1",
}
KEYS = {
    "day": "iso(t)[:10]",
    "week": "date_trunc('week', epoch_ms(t))::DATE::TEXT",
    "channel": "place.channel",
    "touchpoint": "place.touchpoint",
    "agent": "place.agent",
    "nps_class": """(SELECT arg_max(class, t) FROM answers
        WHERE p = r.p AND survey = 'nps' AND ago(t) >= {near})""",
}


def figures(name: str, by: str, far: int, near: int, members: str) -> str:
    """The rows `key, value, n, customers` for the days from `far` to `near` ago.

    The key of the total is empty.
    """
    terms, value = MEASURES[name]
    period = "earlier" if name in ("retention", "churn") else "present"
    keyed = f"SELECT unnest(['', {KEYS[by].format(near=near)}]) k, * FROM {period} r"
    if name in OF_CUSTOMERS:
        keyed = f"SELECT k, p, {OF_CUSTOMERS[name]} num, 1 den FROM ({keyed}) GROUP BY k, p"
    return f"""
        WITH terms AS (FROM ({terms}) WHERE num IS NOT NULL AND t <= clock() AND p IN ({members})),
            present AS (FROM terms WHERE ago(t) BETWEEN {near} AND {far}),
            earlier AS (FROM terms WHERE ago(t) BETWEEN {far + 1} AND {2 * far - near + 1})
        SELECT k, {value}, sum(den), count(DISTINCT p) FROM ({keyed}) WHERE k IS NOT NULL
        GROUP BY k HAVING k = '' OR sum(den) >= {5 if by == "agent" else 0}"""
