"""The orders and the forecast of the CDNOW sample: 2,357 customers, 39 + 39 weeks.

The expected parameters are those of Fader, Hardie and Lee (2005).
"""

import unittest
from datetime import date
from importlib.metadata import distribution

import duckdb
from node import Json
from shop import Shop, new_shop

LOG = distribution("lifetimes").locate_file("lifetimes/datasets/CDNOW_sample.txt")
PUBLISHED = {"r": 0.243, "alpha": 4.414, "a": 0.793, "b": 2.426}
END = date(1998, 6, 30)


def closed_form(days: list[date], r: float, alpha: float, a: float, b: float) -> float:
    """The expected orders of the next 365 days, by the hypergeometric formula of the model."""
    x, last, age, t = (
        len(days) - 1,
        (days[-1] - days[0]).days / 7,
        (END - days[0]).days / 7,
        365 / 7,
    )
    z, series, term = t / (alpha + age + t), 0.0, 1.0
    for n in range(500):
        series += term
        term *= (r + x + n) * (b + x + n) / (a + b + x - 1 + n) / (n + 1) * z
    odds = a / (b + x - 1) * ((alpha + age) / (alpha + last)) ** (r + x) if x else 0
    return (a + b + x - 1) / (a - 1) * (1 - (1 - z) ** (r + x) * series) / (1 + odds)


class Cdnow(unittest.TestCase):
    def test_orders_and_forecast(self) -> None:
        duckdb.execute(
            r"""CREATE TABLE log AS
            SELECT f[2] customer, strptime(f[3], '%Y%m%d')::DATE d, f[5]::DECIMAL(9, 2) amount
            FROM (SELECT regexp_extract_all(line, '\S+') f
                  FROM read_csv(?, header = false, columns = {line: 'TEXT'}))""",
            [str(LOG)],
        )
        messages = [
            {
                "type": "track",
                "event": "Order Completed",
                "userId": f"cdnow-{customer}",
                "timestamp": f"{day}T10:00:00Z",
                "properties": {"order_id": number, "revenue": float(amount), "currency": "USD"},
            }
            for number, (customer, day, amount) in enumerate(duckdb.sql("FROM log").fetchall())
        ]
        with new_shop() as shop, shop.running(f"{END}T12:00:00Z"):
            shop.send(messages)
            self.check_orders(shop)
            self.check_fit(shop.ok("POST /v1/experience/forecast", {})["holdout"])
            shop.built("/v1/measures/orders")
            shop.ok("POST /v1/experience/forecast", {"until": "1997-09-30"})
            self.check_customers(shop)

    def check_orders(self, shop: Shop) -> None:
        buyers = "(SELECT count(*) n, max(d) latest FROM log GROUP BY customer)"
        for name, within, sql in [
            ("aov", None, "sum(amount), count(*) FROM log"),
            ("clv.historic", None, "sum(amount), count(DISTINCT customer) FROM log"),
            ("repeat_purchase_rate", None, f"count_if(n > 1), count(*) FROM {buyers}"),
            ("retention", "39w", f"count_if(latest > '1997-09-30'), count(*) FROM {buyers}"),
        ]:
            body = shop.built(f"/v1/measures/{name}", within=within)
            num, n = duckdb.sql(f"SELECT {sql}").fetchall()[0]
            self.assertEqual((body["num"], body["n"]), (float(num), n), name)

    def check_fit(self, holdout: Json) -> None:
        print(f"CDNOW: {holdout}")
        self.assertEqual((holdout["days"], holdout["customers"]), (273, 2_357))
        found = {**holdout["parameters"], "mae": holdout["mae"]}
        for name, expected in {**PUBLISHED, "mae": 0.785}.items():
            self.assertAlmostEqual(found[name], expected, delta=expected / 100, msg=name)

    def check_customers(self, shop: Shop) -> None:
        rows = duckdb.sql("""SELECT customer, list(DISTINCT d), sum(amount), avg(amount) FROM log
            GROUP BY customer HAVING customer::INT % 25 = 1 OR count(*) > 30""")
        for customer, days, total, mean in rows.fetchall():
            body = shop.ok(f"GET /v1/profiles/user_id:cdnow-{customer}?fields=measures")["measures"]
            orders, value = closed_form(sorted(days), **PUBLISHED), body["clv"][0]
            # The node rounds to thousandths of an order, and to cents.
            delta = orders / 100 + 0.0005
            self.assertEqual(value["historic"], str(total))
            self.assertAlmostEqual(body["expectedOrders"], orders, delta=delta)
            predicted = float(value["predicted"])
            self.assertAlmostEqual(predicted, orders * mean, delta=delta * mean + 0.005)
