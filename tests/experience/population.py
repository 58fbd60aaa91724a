"""The measures of a population in SQL. Each is a sum of rows `p, t, place, num, den`."""

from functools import partial

from intervals import adjusted_wald, poisson, student, wilson

PERCENT = "ratio(100 * sum(num), sum(den), 10)"
COUNT = "count(*)"
SUM = "sum(num)"
MEDIAN, P90 = "quantile_cont(num, 0.5)", "quantile_cont(num, 0.9)"


def mean(steps: int) -> str:
    return f"ratio(sum(num), sum(den), {steps})"


def rows(source: str, num: str = "1", time: str = "t", den: str = "1") -> str:
    return f"SELECT p, {time} t, place, ({num})::DECIMAL(18, 6) num, ({den})::INT den FROM {source}"


def answers(survey: str, num: str, scale: str = "%") -> str:
    return rows(f"answers WHERE survey = '{survey}' AND scale LIKE '{scale}'", num)


def feedback(side: str, num: str) -> str:
    return rows(f"matters WHERE side = '{side}'", num, "opened")


WAITS = rows("cases", "waited / 1000", "opened")
LATER_WAITS = rows(
    """(SELECT p, any_value(place) place, min(asked) since,
            coalesce(answered, hrs(clock() // hrs(1) + 1)) - since waited
        FROM requests JOIN cases USING (p, id) WHERE asked > replied GROUP BY p, id, answered
        HAVING answered IS NOT NULL OR clock() - since > hrs(2))""",
    "waited / 1000",
    "since",
)
ANSWERED = "cases WHERE NOT waiting"
RESOLUTIONS = rows(ANSWERED, "(closed - opened) / 1000", "closed")
EUROS = "orders WHERE currency = 'EUR'"
NET = rows("money WHERE currency = 'EUR'", "net", den="is_order")
VISITS = rows("messages v LEFT JOIN events USING (p, t) WHERE v.visit", "0")
IS_KNOWN = "p IN (SELECT p FROM messages WHERE identifiers LIKE '%user_id:%')"
KNOWN_VISITS = f"{VISITS} AND {IS_KNOWN}"
CARTS = (
    """steps WHERE e = 'Product Added' AND least(again, clock()) > least(ordered, t + hrs(24))"""
)
ENDINGS = "events WHERE e IN ('Trial Ended', 'Subscription Cancelled', 'Account Deleted')"
DECIDED = "coalesce(ended, if(waiting OR NOT is_ticket, opened, NULL)) + days(7)"
IS_FIRST = "NOT waiting AND reopened IS NULL AND id NOT IN (SELECT earlier FROM repeats)"
LAST_VISITS = """events WHERE visit
    QUALIFY coalesce(date_of(lead(t) OVER (PARTITION BY p ORDER BY t)) - date_of(t) > 30, true)"""

MEASURES = {
    "nps": (answers("nps", "(score >= 9)::INT - (score <= 6)::INT"), PERCENT),
    "csat": (answers("csat", "score >= high - 1"), PERCENT),
    "csat.mean": (answers("csat", "score", "1-5"), mean(10)),
    "ces": (answers("ces", "score"), mean(10)),
    "ces.easy": (answers("ces", "score >= 5"), PERCENT),
    "ces.net": (answers("ces", "(score >= 6)::INT - (score <= 3)::INT"), PERCENT),
    "response_rate": (rows("surveys", "answered"), PERCENT),
    "review.mean": (answers("review", "score"), mean(10)),
    "sentiment": (rows("events", "s"), mean(1000)),
    "peak_end": (rows("cases", "peak_end", "updated"), mean(1000)),
    "orders": (rows("orders"), COUNT),
    "aov": (rows(EUROS, "amount"), mean(100)),
    "revenue": (rows(EUROS, "amount"), SUM),
    "revenue.net": (NET, SUM),
    "clv.historic": (NET, mean(100)),
    "purchase_frequency": (rows("orders"), mean(100)),
    "repeat_purchase_rate": (rows("orders"), PERCENT),
    "purchase_rate": (f"{rows('orders')} UNION ALL {VISITS}", PERCENT),
    "cart_abandoned": (rows(CARTS, "ordered > t + hrs(24)"), PERCENT),
    "retention": (KNOWN_VISITS, PERCENT),
    "churn": (KNOWN_VISITS, PERCENT),
    "churn.buyers": (f"{rows('orders')} WHERE {IS_KNOWN}", PERCENT),
    "cancelled": (rows(ENDINGS), COUNT),
    "first_response": (WAITS, MEDIAN),
    "first_response.p90": (WAITS, P90),
    "first_response.mean": (WAITS, mean(10)),
    "within_2h": (rows("cases", "waited <= hrs(2)", "opened"), PERCENT),
    "next_response": (LATER_WAITS, MEDIAN),
    "waiting": (rows("cases WHERE waiting", time="opened"), COUNT),
    "resolution": (RESOLUTIONS, MEDIAN),
    "resolution.p90": (RESOLUTIONS, P90),
    "resolution.mean": (RESOLUTIONS, mean(10)),
    "fcr": (rows("cases", IS_FIRST, DECIDED), PERCENT),
    "reopen_rate": (rows(ANSWERED, "reopened IS NOT NULL", "ended"), PERCENT),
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
    "drop_offs": (rows(LAST_VISITS, time="start_of(date_of(t) + 31)"), COUNT),
}
UNITS = {name: {"currency": "EUR"} for name in ["aov", "revenue", "revenue.net", "clv.historic"]}
UNITS["csat.mean"] = {"scale": "1-5"}
PERCENTILES = {name for name, (_, value) in MEASURES.items() if value in (MEDIAN, P90)}
INTERVALS = {name: wilson for name, (_, value) in MEASURES.items() if value == PERCENT} | {
    "nps": adjusted_wald,
    "ces.net": adjusted_wald,
    "csat.mean": partial(student, 1, 5),
    "review.mean": partial(student, 1, 5),
    "ces": partial(student, 1, 7),
    "sentiment": partial(student, -1, 1),
    "peak_end": partial(student, -1, 1),
    "friction": poisson,
}

# The measures in which each customer counts once, and what a customer adds.
OF_CUSTOMERS = {
    "clv.historic": "sum(num)",
    "purchase_frequency": "sum(num)",
    "repeat_purchase_rate": "(sum(num) >= 2)::INT",
    "purchase_rate": "max(num)",
    "retention": "(p IN (SELECT p FROM terms WHERE back = r.back - 1))::INT",
    "churn": "(p NOT IN (SELECT p FROM terms WHERE back = r.back - 1))::INT",
    "churn.buyers": "(p NOT IN (SELECT p FROM terms WHERE back = r.back - 1))::INT",
    "cancelled": "1",
}
KEYS = {
    "day": "date_of(t)::TEXT",
    "week": "date_trunc('week', date_of(t))::DATE::TEXT",
    "month": "strftime(date_of(t), '%Y-%m')",
    "channel": "place.channel",
    "touchpoint": "place.touchpoint",
    "agent": "place.agent",
    "nps_class": """(SELECT arg_max(class, t) FROM answers
        WHERE p = r.p AND survey = 'nps' AND ago(t) >= {near})""",
}


def figures(name: str, by: str, far: int, near: int, members: str) -> str:
    """The rows `key, value, n, customers, sum, squares` for the days from `far` to `near` ago.

    The key of the total is empty, and that of the period before is `previous`.
    """
    if name == "churn.buyers":
        # The period before has its own two spans, which overlap those of the period.
        total = _figures(name, by, near + 179, near, members)
        before = _figures(name, by, far + 180, far + 1, members)
        return f"""SELECT * FROM ({total}) WHERE k != 'previous' UNION ALL
            SELECT * REPLACE ('previous' AS k) FROM ({before}) WHERE k = ''"""
    return _figures(name, by, far, near, members)


def _figures(name: str, by: str, far: int, near: int, members: str) -> str:
    terms, value = MEASURES[name]
    back = int(name in ("retention", "churn", "churn.buyers"))
    keys = f"if(back = {back}, ['', {KEYS[by].format(near=near)}], ['previous'])"
    keyed = f"SELECT unnest({keys}) k, * FROM terms r WHERE back IN ({back}, {back + 1})"
    if name in OF_CUSTOMERS:
        keyed = f"""SELECT k, p, {OF_CUSTOMERS[name]} num, max(den) den FROM ({keyed}) r
            GROUP BY k, p, back"""
    return f"""
        WITH terms AS (SELECT *, floor((ago(t) - {near}) / {far - near + 1}) back FROM ({terms})
            WHERE num IS NOT NULL AND t <= clock() AND p IN ({members}))
        SELECT k, {value}, sum(den), count(DISTINCT p), sum(num), sum(num ** 2)
        FROM ({keyed}) WHERE k IS NOT NULL
        GROUP BY k HAVING k IN ('', 'previous') OR sum(den) >= {5 if by == "agent" else 0}"""
