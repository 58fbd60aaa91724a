"""Shopify: a late payment, a gift, a failed refund, a new address, a merge and a deletion."""

# The forms follow Shopify's test deliveries of the API 2024-10 in hookdeck/webhook-samples.

from life import Json, Life, Webhook, as_json, by_id, iso


def topic(hour: float, name: str, body: Json) -> Webhook:
    return as_json(body, {"X-Shopify-Topic": name, "X-Shopify-Triggered-At": iso(hour)})


def customer(hour: float, email: str) -> Json:
    name = {"first_name": "Ada", "last_name": "Lund"}
    return {"id": 71, "email": email, "phone": None, "updated_at": iso(hour)} | name


def consent(hour: float, email: str, state: str) -> Webhook:
    decision = {"state": state, "consent_updated_at": iso(hour)}
    body = {"customer_id": 71, "email_address": email, "email_marketing_consent": decision}
    return topic(hour, "customers_email_marketing_consent/update", body)


def order(number: int, hour: float, price: str) -> Json:
    return {
        "id": 5000 + number,
        "name": f"#{number}",
        "created_at": iso(hour),
        "email": "receiver@example.org",
        "customer": customer(0, "ada@example.com"),
        "currency": "EUR",
        "total_price": price,
        "financial_status": "paid",
        "line_items": [{"id": number, "title": "Kettle", "price": price, "quantity": 1}],
    }


def updated(hour: float, placed: Json, **members: Json) -> Webhook:
    return topic(hour, "orders/updated", placed | {"updated_at": iso(hour)} | members)


def parcel(placed: Json, shipped: float, hour: float, status: str | None) -> Json:
    return {
        "id": placed["id"] + 1000,
        "order_id": placed["id"],
        "name": f"{placed['name']}.1",
        "email": "receiver@example.org",
        "status": "success",
        "shipment_status": status,
        "created_at": iso(shipped),
        "updated_at": iso(hour),
        "tracking_company": "DHL",
        "tracking_numbers": [f"JD{placed['id']}"],
    }


def refund(number: int, hour: float, status: str) -> Json:
    money = {"kind": "refund", "status": status, "amount": "20.00", "currency": "EUR"}
    return {"id": number, "created_at": iso(hour), "transactions": [money]}


GIFT, RETURN, UNPAID = order(1001, 1, "80.00"), order(1002, 20, "50.00"), order(1003, 40, "30.00")
SENT = [parcel(RETURN, 21, 22, "delivered")]
MERGE = {
    "admin_graphql_api_customer_kept_id": "gid://shopify/Customer/71",
    "admin_graphql_api_customer_deleted_id": "gid://shopify/Customer/72",
    "status": "completed",
}


class Shopify(Life):
    preset = "shopify"
    webhooks = (
        topic(0, "customers/create", customer(0, "ada@example.com")),
        consent(0.5, "ada@example.com", "subscribed"),
        updated(1, GIFT, financial_status="pending"),
        updated(2, GIFT),
        updated(3, GIFT, fulfillments=[parcel(GIFT, 3, 3, None)]),
        topic(4, "fulfillments/update", parcel(GIFT, 3, 4, "in_transit")),
        topic(5, "fulfillments/update", parcel(GIFT, 3, 5, "delivered")),
        updated(20, RETURN),
        # The order reports this delivery too, and the story must have it once.
        topic(22, "fulfillments/update", SENT[0]),
        updated(23, RETURN, fulfillments=SENT, refunds=[refund(1, 23, "pending")]),
        updated(24, RETURN, fulfillments=SENT, refunds=[refund(1, 23, "failure")]),
        updated(25, RETURN, refunds=[refund(1, 23, "failure"), refund(2, 25, "success")]),
        updated(40, UNPAID, financial_status="authorized"),
        updated(41, UNPAID, financial_status="voided", cancelled_at=iso(41)),
        topic(50, "customers/update", customer(50, "ada@new.example")),
        consent(51, "ada@new.example", "unsubscribed"),
        # A merge names no address, and so stores nothing.
        topic(55, "customers/merge", MERGE),
        topic(60, "customers/delete", {"id": 71}),
        topic(70, "customers/redact", {"customer": {"id": 71, "email": "ada@new.example"}}),
    )

    def test_neither_a_gift_nor_a_new_address_makes_a_second_customer(self) -> None:
        self.assert_customers(["ada@example.com", "ada@new.example"])
        self.assertEqual(self.empty, [])

    def test_each_order_has_its_last_state(self) -> None:
        expected = {
            "#1001": ("delivered", None),
            "#1002": ("partially_refunded", "20.00"),
            "#1003": ("cancelled", None),
        }
        orders = self.customers["ada@example.com"]["orders"]
        self.assertEqual(by_id(orders, "state", "refunded"), expected)

    def test_the_totals_lack_the_failed_refund_and_the_cancelled_order(self) -> None:
        totals = self.customers["ada@example.com"]["totals"]["EUR"]
        found = [totals[name] for name in ("orders", "revenue", "refunded")]
        self.assertEqual(found, [2, "130.00", "20.00"])

    def test_a_delivery_that_is_reported_twice_is_one_step(self) -> None:
        (steps,) = by_id(self.customers["ada@example.com"]["orders"], "steps")["#1002"]
        self.assertEqual(str(steps).count("delivered"), 1, steps)

    def test_the_refusal_holds(self) -> None:
        self.assertEqual(self.customers["ada@example.com"]["consents"], {"email_marketing": False})

    def test_the_redaction_waits_for_an_employee(self) -> None:
        self.assertEqual(self.waiting, {"ada@example.com": 1})


BEN = {"id": 72, "email": "ben@example.com", "updated_at": iso(0)}


class ShopifyMove(Life):
    preset = "shopify"
    webhooks = (
        updated(1, GIFT),
        updated(2, GIFT, customer=BEN),
        updated(3, GIFT),
        updated(20, RETURN),
        updated(21, RETURN, customer=BEN),
    )

    def test_each_order_is_that_of_its_last_customer(self) -> None:
        found = {name: list(by_id(one["orders"])) for name, one in self.customers.items()}
        self.assertEqual(found, {"ada@example.com": ["#1001"], "ben@example.com": ["#1002"]})
