"""Seeded messages of a shop. Their times are within the first ten minutes of an hour, so a clock at
half past gives the same results for half an hour."""

import random
from datetime import datetime, timedelta

from node import Json

HOUR_S = 3_600
DAY_S = 24 * HOUR_S
STATUSES = [None] * 8 + ["paid", "pending", "pending", "unavailable"]
STOPS, ADVANCES = ["Cancelled", "Cancelled", "Pending", "Failed"], ["Paid", "Shipped", "Delivered"]
EMOTIONS = ["angry", "disappointed", "glad", "glad", None, None, None]
AGENTS = ["ann", "ann", "bob", "bob", "cy", "dee"]
SCALES = [("nps", 0, 10), ("nps", 0, 10), ("csat", 1, 5), ("csat", 1, 5), ("csat", 0, 10)]


class Stream:
    """The messages of servers, and those of browsers: copies of orders, and nameless visits."""

    def __init__(self, seed: int, customers: int, browsers: int, now: datetime) -> None:
        self.random, self.now = random.Random(seed), now
        self.pick = self.random.choice
        self.messages: list[Json] = []
        self.public: list[Json] = []
        episodes = [self.shop] * 3 + [self.chat, self.survey, self.other] * 2
        episodes += [self.ticket, self.matter, self.subscription]
        for number in range(customers + browsers):
            self.is_known = number < customers
            self.sender = {"userId" if self.is_known else "anonymousId": f"customer-{number}"}
            hours = range(self.pick([0, 0, 0, 20, 55]) * 24, self.pick([60, 130, 500]) * 24)
            count = self.random.randrange(1, self.pick([4, 24, 24, 24, 24]) if self.is_known else 4)
            for index, hour in enumerate(self.random.sample(hours, count)):
                ago = timedelta(hours=hour // self.pick([1, 1, 1, 30]))
                # The steps of different episodes never share a time.
                self.time = (
                    now.replace(minute=0) - ago + timedelta(milliseconds=24 * number + index)
                )
                self.channel = self.pick(["web", "web", "app", "store"])
                self.id = f"e{number}-{index}"
                episode = self.pick(episodes) if index else self.sign_up
                (episode if self.is_known else self.browse)()
        self.random.shuffle(self.messages)

    def add(self, kind: str, after_s: int = 1, **fields: Json) -> None:
        self.time += timedelta(seconds=after_s)
        message = {"type": kind, **self.sender, "channel": self.channel, **fields}
        number = len(self.messages) + len(self.public)
        message |= {"messageId": f"m{number}", "timestamp": self.time.isoformat()}
        if self.time < self.now:
            (self.messages if self.is_known else self.public).append(message)
            is_order = fields.get("event") == "Order Completed"
            if is_order and self.maybe(30) and fields["properties"]["revenue"] > 0:
                self.public.append({**message, "messageId": f"copy{len(self.public)}"})

    def track(self, event: str, after_s: int = 1, percent: int = 100, **properties: Json) -> bool:
        if happens := self.maybe(percent):
            given = {name: one for name, one in properties.items() if one is not None}
            self.add("track", after_s, event=event, properties=given)
        return happens

    def maybe(self, percent: int) -> bool:
        return self.random.randrange(100) < percent

    def wait_s(self) -> int:
        hours = [2 * HOUR_S, 2 * HOUR_S + 1, 24 * HOUR_S, 30 * HOUR_S, 200 * HOUR_S]
        return self.pick([5, 30, 31, 70, *hours])

    def near_day(self) -> str:
        return f"{(self.now + timedelta(days=self.random.randrange(-20, 50))).date()}T00:00:00Z"

    def sign_up(self) -> None:
        traits = {
            "tier": self.pick(["gold", "Gold", "silver", " ", None]),
            "age": self.pick([17, 30, 30.5, 64, "30", "30.5", "many"]),
            "birthday": self.pick(["1964", "1988"]) + self.near_day()[4:10],
            "tags": self.random.sample(["a", "b", "c"], self.random.randrange(3)),
            "address": {"city": self.pick(["Berlin", "Bern", "Dublin"])},
            "renews": self.near_day(),
        }
        self.add("identify", traits=traits)
        self.add("group", groupId=self.id, traits={"plan": self.pick(["pro", "free"])})
        self.track("Preference Stated", percent=70, topic="size", value=self.pick("SM"))
        consent = {"purpose": "email", "granted": self.maybe(70), "expires_at": self.near_day()}
        self.track("Consent Updated", percent=80, **consent)

    def browse(self) -> None:
        self.add("page", name="Home")
        self.track("Product Viewed", percent=50)

    def shop(self) -> None:
        for _ in range(self.random.randrange(4)):
            self.track("Product Viewed")
        self.track("Product Added", percent=70)
        self.track("Checkout Step Viewed", percent=40)
        cents, category = self.random.randrange(1, 40_000), self.pick(["camping", "hiking", "ski"])
        order = {"order_id": self.id, "currency": "EUR" if self.maybe(85) else "USD"}
        placed = {**order, "revenue": cents / 100, "products": [{"sku": "a", "category": category}]}
        if self.track("Order Completed", self.wait_s(), 70, status=self.pick(STATUSES), **placed):
            self.track("Order Updated", percent=10, revenue=(cents + 500) / 100, **order)
            self.track("Order Paid", percent=20, **order)
            if self.track(f"Order {self.pick(STOPS)}", self.wait_s(), 30, **order):
                after_s = 0 if self.maybe(30) else self.wait_s()
                self.track(f"Order {self.pick(ADVANCES)}", after_s, 70, **order)
        for _ in range(self.pick([0, 0, 0, 0, 0, 0, 1, 2])):
            self.refund((cents * self.pick([3, 6, 12]) // 10 + 1) / 100, order)

    def refund(self, total: float, order: Json) -> None:
        credit = {**order, "order_id": f"credit-{len(self.messages)}", "revenue": -total}
        if not self.track("Order Completed", self.wait_s(), 15, **credit):
            event = self.pick(["Order Refunded", "Order Refunded", "Credit Note Issued"])
            named = order if self.maybe(80) else {**order, "order_id": None}
            self.track(event, self.wait_s(), total=total, **named)

    def subscription(self) -> None:
        price = {"revenue": self.pick([9.9, 49]), "currency": "EUR"}
        order = {"order_id": self.id, "currency": "EUR"}
        event = self.pick(["Invoice Paid", "Subscription Renewed", "Order Completed"])
        self.track("Subscription Started", percent=50)
        if event != "Invoice Paid":
            self.track("Order Completed", **order | price)
            self.track("Invoice Paid", percent=30, **order | price)
        for period in range(self.pick([1, 2])):
            invoice = {"subscription_id": self.id, "invoice_id": f"{self.id}-{period}"}
            ids = invoice if event == "Invoice Paid" else order
            self.track(event, self.pick([1, 6, 30, 30]) * DAY_S, **ids | price)
            self.track("Order Refunded", percent=10, total=20, **ids | {"currency": "EUR"})
        self.track("Invoice Issued", self.wait_s(), 30)
        if self.track(self.pick(["Subscription Cancelled", "Account Deleted"]), percent=50):
            self.track("Subscription Resumed", self.wait_s(), 20)

    def subject(self) -> Json:
        return {"topic": self.pick(["size", "bill", None]), "order_id": self.pick(["A", None])}

    def chat(self) -> None:
        chat, subject, agent = {"conversation_id": self.id}, self.subject(), self.pick(AGENTS)
        for turn in range(self.random.randrange(1, 4)):
            felt = {"sentiment": self.random.randint(-10, 10) / 10, "emotion": self.pick(EMOTIONS)}
            self.track("Live Chat Message Sent", **felt, **subject, **chat)
            if not turn:
                self.track("Live Chat Message Received", percent=20, **chat | {"from": "bot"})
            agent = "senior" if turn and self.maybe(30) else agent
            self.track("Live Chat Message Received", self.wait_s(), 70, agent_id=agent, **chat)
        if self.track("Live Chat Conversation Ended", percent=85, **chat):
            for _ in range(self.pick([0, 0, 1, 1, 2])):
                score = self.random.randint(1, 5)
                self.track("Survey Answered", self.wait_s(), survey="csat", score=score, **chat)

    def ticket(self) -> None:
        ticket, kind = {"ticket_id": self.id}, self.pick(["complaint", "question", None])
        self.track("Ticket Opened", type=kind, **self.subject(), **ticket)
        self.track("Ticket Replied", percent=20, internal=True, **ticket)
        self.track("Ticket Replied", percent=20, **ticket | {"from": "customer"})
        self.track("Ticket Replied", self.wait_s(), 60, agent_id=self.pick(AGENTS), **ticket)
        for step, percent in [("Solved", 80), ("Reopened", 30), ("Solved", 70)]:
            if not self.track(f"Ticket {step}", self.wait_s(), percent, **ticket):
                break

    def survey(self) -> None:
        survey, low, high = self.pick([*SCALES, ("ces", 1, 7), ("ces", 1, 7)])
        self.track("Survey Sent", percent=80, survey=survey)
        answer = {
            "survey": survey,
            "scale": f"{low}-{high}",
            "touchpoint": self.pick(["till", None]),
            "response_id": self.pick([self.id, None, None]),
        }
        for index in range(self.pick([0, 1, 1, 1, 2, 2])):
            score = self.random.randint(self.pick([low, high - 2]), high + 1)
            self.track("Survey Answered", self.wait_s() if index else 1, score=score, **answer)

    def matter(self) -> None:
        if self.track("Promise Made", percent=40, promise_id=self.id, due_at=self.near_day()):
            self.track("Promise Kept", self.wait_s(), 50, promise_id=self.id)
        else:
            side = {"from": self.pick(["customer", "customer", "employee"])}
            self.track("Feedback Given", feedback_id=self.id, **side)
            self.track("Feedback Addressed", self.wait_s(), 60, feedback_id=self.id)

    def other(self) -> None:
        if self.track("Email Delivered", percent=30):
            return
        self.add("page", name="Home", properties={"load_ms": self.pick([200, 3_000, 3_001])})
        review = {"rating": self.random.randint(1, 5), "product_id": self.pick(["a", None])}
        self.track("Product Reviewed", percent=40, **review)
        self.track("Store Visited", percent=30, emotion=self.pick(EMOTIONS))
        self.track("Complaint Filed", percent=12)
        for event in ["Application Crashed", "Coupon Denied", "Invite Sent", "Trial Ended"]:
            self.track(event, percent=12)
