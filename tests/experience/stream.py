"""Seeded messages of a shop. Their times are within the first ten minutes of an hour, so a clock at
half past gives the same results for half an hour."""

import random
from datetime import datetime, timedelta

from node import Json

HOUR_S = 3_600
AGENTS = ["ann", "ann", "bob", "bob", "cy", "dee"]
SCALES = [("nps", 0, 10), ("nps", 0, 10), ("csat", 1, 5), ("csat", 1, 5), ("csat", 0, 10)]


class Stream:
    """The messages of servers, and the copies of orders that browsers send."""

    def __init__(self, seed: int, customers: int, now: datetime) -> None:
        self.random, self.now = random.Random(seed), now
        self.pick = self.random.choice
        self.messages: list[Json] = []
        self.copies: list[Json] = []
        episodes = [self.shop] * 3 + [self.chat, self.survey, self.other] * 2
        episodes += [self.ticket, self.matter]
        for number in range(customers):
            self.customer = f"customer-{number}"
            hours = range(self.pick([0, 0, 0, 20, 55]) * 24, self.pick([60, 130, 500]) * 24)
            count = self.random.randrange(1, 24)
            for index, hour in enumerate(self.random.sample(hours, count)):
                ago = timedelta(hours=hour // self.pick([1, 1, 1, 30]))
                # The steps of different episodes never share a time.
                self.time = (
                    now.replace(minute=0) - ago + timedelta(milliseconds=24 * number + index)
                )
                self.channel = self.pick(["web", "web", "app", "store"])
                self.id = f"e{number}-{index}"
                (self.pick(episodes) if index else self.sign_up)()
        self.random.shuffle(self.messages)

    def add(self, kind: str, after_s: int = 1, **fields: Json) -> None:
        self.time += timedelta(seconds=after_s)
        message = {"type": kind, "userId": self.customer, "channel": self.channel, **fields}
        message |= {"messageId": f"m{len(self.messages)}", "timestamp": self.time.isoformat()}
        if self.time < self.now:
            self.messages.append(message)
            if fields.get("event") == "Order Completed" and self.maybe(30):
                self.copies.append({**message, "messageId": f"copy{len(self.copies)}"})

    def track(self, event: str, after_s: int = 1, percent: int = 100, **properties: Json) -> bool:
        if happens := self.maybe(percent):
            self.add("track", after_s, event=event, properties=properties)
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
            "tier": self.pick(["gold", "Gold", "silver", None]),
            "age": self.pick([17, 30, 30.5, 64, "30"]),
            "tags": self.random.sample(["a", "b", "c"], self.random.randrange(3)),
            "address": {"city": self.pick(["Berlin", "Bern", "Dublin"])},
            "renews": self.near_day(),
        }
        self.add("identify", traits=traits)
        self.add("group", groupId=self.id, traits={"plan": self.pick(["pro", "free"])})
        self.track("Preference Stated", percent=70, topic="size", value=self.pick("SM"))
        consent = {"purpose": "email", "granted": self.maybe(70), "expires_at": self.near_day()}
        self.track("Consent Updated", percent=80, **consent)

    def shop(self) -> None:
        for _ in range(self.random.randrange(4)):
            self.track("Product Viewed")
        self.track("Product Added", percent=70)
        self.track("Checkout Step Viewed", percent=40)
        cents, category = self.random.randrange(1, 40_000), self.pick(["camping", "hiking", "ski"])
        order = {"order_id": self.id, "currency": "EUR" if self.maybe(85) else "USD"}
        placed = {**order, "revenue": cents / 100, "products": [{"sku": "a", "category": category}]}
        if self.track("Order Completed", self.wait_s(), 70, **placed):
            self.track("Order Refunded", self.wait_s(), 15, total=cents // 2 / 100, **order)
            self.track("Order Cancelled", self.wait_s(), 8, **order)

    def chat(self) -> None:
        chat = {"conversation_id": self.id, "topic": self.pick(["size", "parcel"])}
        agent = self.pick(AGENTS)
        for turn in range(self.random.randrange(1, 4)):
            sentiment, emotion = self.random.randint(-10, 10) / 10, self.pick(["angry", "glad"])
            self.track("Live Chat Message Sent", sentiment=sentiment, emotion=emotion, **chat)
            agent = "senior" if turn and self.maybe(30) else agent
            self.track("Live Chat Message Received", self.wait_s(), 85, agent_id=agent, **chat)
        if self.track("Live Chat Conversation Ended", percent=85, **chat):
            score = self.random.randint(1, 5)
            self.track("Survey Answered", percent=60, survey="csat", score=score, **chat)

    def ticket(self) -> None:
        ticket = {"ticket_id": self.id, "topic": self.pick(["size", "bill"])}
        self.track("Ticket Opened", **ticket)
        self.track("Ticket Replied", self.wait_s(), 80, agent_id=self.pick(AGENTS), **ticket)
        for step, percent in [("Solved", 85), ("Reopened", 30), ("Solved", 70)]:
            if not self.track(f"Ticket {step}", self.wait_s(), percent, **ticket):
                break

    def survey(self) -> None:
        survey, low, high = self.pick([*SCALES, ("ces", 1, 7), ("ces", 1, 7)])
        self.track("Survey Sent", survey=survey)
        answer = {
            "survey": survey,
            "scale": f"{low}-{high}",
            "touchpoint": self.pick(["till", None]),
        }
        self.track(
            "Survey Answered", percent=85, score=self.random.randint(low, high + 1), **answer
        )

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
        self.track("Product Reviewed", percent=30, rating=self.random.randint(1, 5))
        for event in ["Application Crashed", "Coupon Denied", "Invite Sent", "Trial Ended"]:
            self.track(event, percent=12)
