"""Conditions of every kind, each with the same in SQL for a row `c` of `customers`."""

from computed import COMPUTED_CONDITIONS
from node import Json

ORDER, ADDED = "Order Completed", "Product Added"


def of(event: str, value: str, where: str = "true", table: str = "steps") -> str:
    return f"(SELECT {value} FROM {table} WHERE p = c.p AND e LIKE '{event}' AND {where})"


def orders(value: str, where: str = "true") -> str:
    return f"(SELECT {value} FROM orders WHERE p = c.p AND {where})"


def trait(path: str) -> str:
    """The latest value. Blank text states nothing, while null deletes."""
    is_stated = f"trim(traits->>'$.{path}') IS DISTINCT FROM ''"
    return of("identify", f"arg_max(traits, t)->>'$.{path}'", is_stated, table="messages")


def count(event: str, where: str) -> str:
    return of(event, "count(*)", where)


TIER, CITY, RENEWS = trait("tier"), trait("address.city"), f"ms({trait('renews')})"
AGE = f"try_cast({trait('age')} AS DOUBLE)"
BIRTHDAY = f"('2024' || ({trait('birthday')})[5:])::DATE"
IS_GRANTED = "arg_max((x->>'granted')::BOOL AND ms(x->>'expires_at') > clock(), t)"

CONDITIONS: list[tuple[Json, str]] = [
    ({"trait": "tier", "is": "GOLD", "fold": True}, f"lower({TIER}) = 'gold'"),
    ({"trait": "tier", "is_not": "gold"}, f"{TIER} IS DISTINCT FROM 'gold'"),
    ({"trait": "tier", "exists": False}, f"coalesce(trim({TIER}), '') = ''"),
    ({"trait": "age", "at_least": 30, "less_than": 64}, f"{AGE} >= 30 AND {AGE} < 64"),
    ({"trait": "age", "more_than": 30, "at_most": 64}, f"{AGE} > 30 AND {AGE} <= 64"),
    ({"trait": "tags", "not_in": ["a", "b"]}, f"NOT coalesce({trait('tags')} ~ '.*[ab].*', false)"),
    ({"trait": "address.city", "starts_with": "Ber", "contains": "li"}, f"{CITY} = 'Berlin'"),
    ({"trait": "birthday", "within_next": "2w"}, f"{BIRTHDAY} - today() BETWEEN 0 AND 13"),
    ({"trait": "renews", "within_next": "2w"}, f"ago({RENEWS}) BETWEEN -13 AND 0"),
    ({"trait": "renews", "within_last": "200h"}, f"clock() - {RENEWS} BETWEEN 0 AND hrs(200)"),
    (
        {"trait": "renews", "after": "2024-03-01", "before": "2024-03-20"},
        f"{RENEWS} >= ms('2024-03-01') AND {RENEWS} < ms('2024-03-20')",
    ),
    ({"preference": "size", "is": "M"}, of("Preference%", "arg_max(x->>'value', t) = 'M'")),
    (
        {"group": "plan", "is": "pro", "claims": True},
        of("group", "bool_or((traits->>'plan') = 'pro')", table="messages"),
    ),
    (
        {"identifier": "user_id", "ends_with": "3"},
        of("identify", "bool_or(identifiers LIKE '%user_id:%3\"%')", table="messages"),
    ),
    ({"consent": "email", "is": True}, of("Consent Updated", IS_GRANTED)),
    ({"did": ORDER, "times": {"is": 1}, "within": "30d"}, orders("count(*) = 1", "ago(t) < 30")),
    ({"did_not": ADDED, "within": "48h"}, count(ADDED, "clock() - t < hrs(48)") + " = 0"),
    (
        {"did": ORDER, "where": {"category": {"in": ["camping", "ski"]}}, "channel": "web"},
        orders("bool_or(category != 'hiking' AND place.channel = 'web')"),
    ),
    (
        {"did": ORDER, "sum": "revenue", "at_least": 250.5, "between": ["90d", "30d"]},
        orders(
            "sum(amount) >= 250.5",
            """ago(t) BETWEEN 30 AND 89 AND p || currency IN (
                SELECT p || currency FROM orders WHERE ago(t) BETWEEN 30 AND 89 GROUP BY p, currency
                QUALIFY row_number() OVER (PARTITION BY p ORDER BY count(*) DESC, currency) = 1)""",
        ),
    ),
    (
        {"did": "page", "where": {"name": "Home", "load_ms": {"more_than": 3_000}}},
        count("page", "(x->>'load_ms')::INT > 3000") + " > 0",
    ),
    ({"first_did": ORDER, "within": "60d"}, orders("ago(min(t)) < 60")),
    (
        {"last_did": ORDER, "before": "20d", "where": {"revenue": {"at_least": 150}}},
        orders("ago(max(t)) >= 20 AND arg_max(amount, t) >= 150"),
    ),
    ({"did": ADDED, "then": ORDER, "within": "1m"}, count(ADDED, "bought - t <= 60000") + " > 0"),
    (
        {"did": ADDED, "then_not": ORDER, "within": "24h"},
        of(ADDED, "arg_max(least(bought, clock()) - t, t) > hrs(24)"),
    ),
    (
        {"did": "Survey Answered", "times": {"at_least": 3}},
        of("Survey Answered", "count(*) >= 3", table="responses"),
    ),
    ({"seen": True, "within": "10d"}, "days_since_seen < 10"),
    (
        {"channel": "app", "at_least": 3, "within": "45d"},
        count("%", "visit AND channel = 'app' AND ago(t) < 45") + " >= 3",
    ),
    (
        {"active_days": {"at_least": 4}, "within": "8w"},
        of("%", "count(DISTINCT ago(t)) >= 4", "visit AND ago(t) < 56", "messages"),
    ),
    (
        {"emotion": "angry", "within": "45d"},
        count("%", "(x->>'emotion') = 'angry' AND ago(t) < 45") + " > 0",
    ),
    ({"emotion": "peak_end", "less_than": 0}, '"emotion.peak_end" < 0'),
    ({"measure": "days_since_order", "more_than": 45}, "days_since_order > 45"),
    ({"stage": "retention"}, "(SELECT arg_max(stage, t) FROM stages WHERE p = c.p) = 'retention'"),
    (
        {"any": [{"measure": "nps.last", "at_most": 6}, {"measure": "risk", "at_least": 40}]},
        '"nps.last" <= 6 OR risk >= 40',
    ),
    (
        {"all": [{"in_segment": "s0"}, {"not": {"measure": "csat.last", "at_least": 4}}]},
        f"lower({TIER}) = 'gold' AND NOT coalesce(\"csat.last\" >= 4, false)",
    ),
    *COMPUTED_CONDITIONS,
]

# The body of each definition and its SQL, by name.
SEGMENTS = {f"s{at}": ({"when": when}, sql) for at, (when, sql) in enumerate(CONDITIONS)} | {
    name: ({"enabled": True}, sql)
    for name, sql in {
        "two_bad": "bad_experiences >= 2",
        "promise_overdue": "overdue_promises > 0",
        "cart_left": "cart_abandoned AND " + of(ADDED, "clock() - max(t) < hrs(168)"),
        "valuable_at_risk": "clv >= 500 AND risk >= 40",
    }.items()
}


def members(name: str | None) -> str:
    return f"SELECT p FROM customers c WHERE {SEGMENTS[name][1] if name else 'true'}"
