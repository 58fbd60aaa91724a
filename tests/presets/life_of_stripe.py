"""Stripe: refunds that fail, a failed and a paused subscription, a new address and a deletion."""

# The forms follow the types of stripe/stripe-node for the API 2026-07-29.dahlia.

from life import Json, Life, Webhook, as_json, by_id, events, seconds

ADA = {"object": "customer", "id": "cus_ada", "email": "ada@example.com", "name": "Ada Lund"}
PLAN = {"data": [{"price": {"id": "price_tea", "nickname": "Tea club"}}]}


def event(hour: float, kind: str, item: Json, **before: Json) -> Webhook:
    data = {"object": item} | ({"previous_attributes": before} if before else {})
    head = {"id": f"evt_{kind}_{hour}", "type": kind, "created": seconds(hour), "livemode": True}
    return as_json(head | {"data": data})


def charge(name: str, hour: float, cents: int, **members: Json) -> Json:
    return {
        "id": f"ch_{name}",
        "created": seconds(hour),
        "customer": ADA["id"],
        "billing_details": {"email": ADA["email"]},
        "currency": "eur",
        "amount": cents,
        "amount_captured": cents,
        "amount_refunded": 0,
        "captured": True,
    } | members


def refunded(hour: float, paid: Json, cents: int, earlier: int = 0) -> Webhook:
    item = paid | {"amount_refunded": earlier + cents}
    return event(hour, "charge.refunded", item, amount_refunded=earlier)


def failed_refund(paid: Json, cents: int) -> Json:
    ids = {"id": f"re_of_{paid['id']}", "charge": paid["id"], "currency": "eur"}
    return ids | {"amount": cents, "status": "failed", "failure_reason": "lost_or_stolen_card"}


def failure(hour: float, refund: Json) -> list[Webhook]:
    """An endpoint can get one failure under three types."""
    return [
        event(hour, "refund.failed", refund),
        event(hour, "refund.updated", refund, status="succeeded"),
        event(hour, "charge.refund.updated", refund, status="succeeded"),
    ]


def invoice(number: int, hour: float, paid: int) -> Json:
    return {
        "id": f"in_{number}",
        "created": seconds(hour),
        "customer": ADA["id"],
        "customer_email": ADA["email"],
        "currency": "eur",
        "amount_due": 900,
        "amount_paid": paid,
        "parent": {"subscription_details": {"subscription": "sub_tea"}},
        "lines": {"data": [{"description": "Tea club", "quantity": 1}]},
    }


def subscription(status: str, **members: Json) -> Json:
    item = {"id": "sub_tea", "customer": ADA["id"], "status": status, "items": PLAN}
    return item | {"pause_collection": None, "cancel_at": None} | members


KETTLE, CUPS = charge("kettle", 1, 8000), charge("cups", 2, 3000)
DECLINED = {"captured": False, "amount_captured": 0, "failure_message": "The card has expired."}
PAUSE = {"behavior": "void"}
UPDATED = "customer.subscription.updated"
CREDIT = {"id": "cn_1", "invoice": "in_1", "customer": ADA["id"], "currency": "eur", "amount": 400}


class StripeCharges(Life):
    preset = "stripe"
    settings = 'options = { orders = "charges" }'
    webhooks = (
        event(0, "customer.created", ADA),
        event(0.5, "charge.failed", charge("declined", 0.5, 8000, **DECLINED)),
        event(1, "charge.succeeded", KETTLE),
        event(2, "charge.succeeded", CUPS),
        refunded(10, KETTLE, 2000),
        refunded(11, CUPS, 3000),
        *failure(20, failed_refund(KETTLE, 2000)),
        *failure(21, failed_refund(CUPS, 3000)),
        refunded(30, KETTLE, 2000),
        # An employee labels the failed refund after it is paid again.
        event(31, "refund.updated", failed_refund(KETTLE, 2000), metadata={"case": None}),
        event(40, "customer.updated", ADA | {"email": "ada@new.example"}, email=ADA["email"]),
        event(50, "customer.deleted", ADA | {"email": "ada@new.example"}),
    )

    def test_a_new_address_joins_the_former_one(self) -> None:
        self.assert_customers(["ada@example.com", "ada@new.example"])
        self.assertEqual(self.customers["ada@example.com"]["traits"]["email"], "ada@new.example")

    def test_only_the_refund_that_is_paid_again_counts_in_the_story(self) -> None:
        orders = by_id(self.customers["ada@example.com"]["orders"], "state", "refunded")
        expected = {"ch_kettle": ("partially_refunded", "20.00"), "ch_cups": ("placed", None)}
        self.assertEqual(orders, expected)

    def test_the_totals_have_no_failed_refund(self) -> None:
        ada = self.customers["ada@example.com"]
        totals = {"orders": 2, "revenue": "110.00", "refunds": 1, "refunded": "20.00"}
        self.assertEqual(ada["totals"], {"EUR": totals})
        notes = by_id(ada["orders"], "note")
        self.assertIn("a refund that has failed is left out", notes["ch_kettle"][0])
        self.assertIn("a refund that has failed is left out", notes["ch_cups"][0])

    def test_each_failure_is_told_once(self) -> None:
        expected = ["Payment Failed", "Refund Failed", "Refund Failed"]
        self.assertEqual(events(self.customers["ada@example.com"]), expected)


FIRST = charge("first", 1, 900)
FAILED = failed_refund(FIRST, 400)
PAID_BACK = {"refund": FAILED["id"], "amount_refunded": 400}


class StripeFailedCredit(Life):
    preset = "stripe"
    settings = 'options = { orders = "invoices" }'
    webhooks = (
        event(1, "charge.succeeded", FIRST),
        event(1.1, "invoice.paid", invoice(1, 1, 900)),
        event(5, "credit_note.created", CREDIT | {"refunds": [PAID_BACK]}),
        *failure(20, FAILED),
    )

    def test_the_credit_note_of_a_failed_refund_counts_nowhere(self) -> None:
        totals = {"orders": 1, "revenue": "9.00", "refunds": 0, "refunded": "0.00"}
        self.assertEqual(self.customers["ada@example.com"]["totals"], {"EUR": totals})


class StripeInvoices(Life):
    preset = "stripe"
    settings = 'options = { orders = "invoices" }'
    webhooks = (
        event(0, "customer.created", ADA),
        event(1, "customer.subscription.created", subscription("incomplete")),
        event(1.1, "charge.succeeded", charge("first", 1.1, 900)),
        event(1.1, "invoice.paid", invoice(1, 1, 900)),
        event(1.2, UPDATED, subscription("active"), status="incomplete"),
        event(5, "credit_note.created", CREDIT | {"refunds": [{"amount_refunded": 400}]}),
        refunded(5, charge("first", 1.1, 900), 400),
        event(10, UPDATED, subscription("active", pause_collection=PAUSE), pause_collection=None),
        event(20, UPDATED, subscription("active"), pause_collection=PAUSE),
        event(30, "invoice.payment_failed", invoice(2, 30, 0)),
        event(
            30,
            "charge.failed",
            charge("second", 30, 900, description="Subscription update", **DECLINED),
        ),
        event(31, UPDATED, subscription("past_due"), status="active"),
        event(40, UPDATED, subscription("unpaid"), status="past_due"),
        event(50, "invoice.paid", invoice(2, 30, 900)),
        event(51, UPDATED, subscription("active"), status="unpaid"),
        event(60, UPDATED, subscription("active", cancel_at=seconds(70)), cancel_at=None),
        event(70, "customer.subscription.deleted", subscription("canceled")),
    )

    def test_invoices_and_credit_notes_count_once(self) -> None:
        self.assert_customers(["ada@example.com"])
        totals = {"orders": 2, "revenue": "18.00", "refunds": 1, "refunded": "4.00"}
        self.assertEqual(self.customers["ada@example.com"]["totals"], {"EUR": totals})

    def test_the_subscription_has_its_state(self) -> None:
        subscriptions = self.customers["ada@example.com"]["subscriptions"]
        expected = {"sub_tea": ("cancelled", "Tea club", "9.00")}
        self.assertEqual(by_id(subscriptions, "state", "plan", "amount"), expected)

    def test_the_story_has_each_turn_of_the_subscription(self) -> None:
        expected = [
            "Payment Charged",
            "Subscription Started",
            "Payment Refunded",
            "Subscription Paused",
            "Subscription Resumed",
            "Payment Failed",
            "Subscription Suspended",
            "Subscription Resumed",
            "Cancellation Requested",
            "Subscription Cancelled",
        ]
        self.assertEqual(events(self.customers["ada@example.com"]), expected)


class StripePayments(Life):
    preset = "stripe"
    webhooks = (
        event(1, "charge.succeeded", KETTLE),
        refunded(10, KETTLE, 2000),
        *failure(20, failed_refund(KETTLE, 2000)),
    )

    def test_a_failed_refund_finds_its_payer_without_an_order(self) -> None:
        self.assert_customers(["ada@example.com"])
        ada = self.customers["ada@example.com"]
        self.assertEqual(events(ada), ["Payment Charged", "Payment Refunded", "Refund Failed"])
        self.assertEqual(ada["totals"], {})
