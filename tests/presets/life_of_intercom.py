"""Intercom: a merged lead, a moved and a reopened conversation, a new address and opt-outs."""

# The items follow the schemas of intercom/Intercom-OpenAPI 2.15, which describes no webhooks.

from life import Json, Life, Webhook, as_json, seconds, words

ADA = {"type": "user", "id": "a1", "name": "Ada", "email": "ada@example.com"}
ADA_LATER = ADA | {"email": "ada@new.example"}
BEN = {"type": "user", "id": "b2", "name": "Ben", "email": "ben@example.com"}
LEAD = {"type": "lead", "id": "c3", "name": None, "email": ""}
AGENT = {"type": "admin", "id": "7", "name": "Mo", "email": "mo@shop.example"}
BOT = {"type": "bot", "id": "8", "name": "Fin", "email": "fin@shop.example"}


def notification(hour: float, topic: str, item: Json) -> Webhook:
    head = {"type": "notification_event", "id": f"notif_{topic}_{hour}", "topic": topic}
    return as_json(head | {"created_at": seconds(hour), "data": {"item": item}})


def chat(number: int, began: float, author: Json, text: str) -> Json:
    source = {"type": "conversation", "delivered_as": "customer_initiated", "author": author}
    conversation = {"type": "conversation", "id": str(number), "created_at": seconds(began)}
    return given_to(author, conversation | {"source": source | {"body": text}})


def given_to(contact: Json, conversation: Json) -> Json:
    contacts = [{"type": "contact", "id": contact["id"]}]
    return conversation | {"contacts": {"type": "contact.list", "contacts": contacts}}


def part(hour: float, topic: str, conversation: Json, author: Json, text: str | None) -> Webhook:
    kind = {"admin.noted": "note", "admin.closed": "close"}.get(topic, "comment")
    one = {"id": str(round(hour * 100)), "part_type": kind, "created_at": seconds(hour)}
    parts = {"conversation_parts": [one | {"author": author, "body": text}]}
    item = conversation | {"updated_at": seconds(hour), "conversation_parts": parts}
    return notification(hour, f"conversation.{topic}", item)


def record(person: Json, **members: Json) -> Json:
    return person | {"type": "contact", "role": person["type"], "phone": None} | members


QUESTION = chat(1, 1, ADA, "Do you ship to Norway?")
COMPLAINT = chat(2, 10, LEAD, "My kettle leaks.")
RATING = {"conversation_rating": {"rating": 4, "remark": "Quick", "created_at": seconds(5)}}
LOW_RATING = {"conversation_rating": {"rating": 1, "created_at": seconds(5)}}


class Intercom(Life):
    preset = "intercom"
    settings = "options = { verified = true }"
    webhooks = (
        notification(0, "contact.user.created", record(ADA)),
        notification(1, "conversation.user.created", QUESTION),
        part(1.1, "operator.replied", QUESTION, BOT, "One moment."),
        part(2, "admin.noted", QUESTION, AGENT, "Ask the carrier"),
        part(3, "admin.replied", QUESTION, AGENT, "We do."),
        part(4, "admin.closed", QUESTION, AGENT, None),
        notification(5, "conversation.rating.added", QUESTION | RATING),
        # The customer changes the rating, and returns to the first one.
        notification(5.1, "conversation.rating.added", QUESTION | LOW_RATING),
        notification(5.2, "conversation.rating.added", QUESTION | RATING),
        notification(6, "contact.unsubscribed", {"contact": record(ADA)}),
        notification(6, "contact.user.updated", record(ADA, unsubscribed_from_emails=True)),
        notification(7, "contact.subscribed", {"contact": record(ADA)}),
        notification(10, "contact.email.updated", record(ADA_LATER)),
        part(20, "user.replied", QUESTION, ADA_LATER, "And to Iceland?"),
        notification(30, "contact.deleted", {"type": "contact", "id": ADA["id"]}),
    )

    def test_a_new_address_joins_the_former_one(self) -> None:
        self.assert_customers(["ada@example.com", "ada@new.example"])
        self.assertEqual(self.customers["ada@example.com"]["traits"]["email"], "ada@new.example")

    def test_a_reopened_chat_waits(self) -> None:
        ada = self.customers["ada@example.com"]
        said = ["customer: Do you ship to Norway?", "bot: One moment.", "agent: We do."]
        self.assertEqual(words(ada["conversations"]), [*said, "customer: And to Iceland?"])
        self.assertEqual(self.waiting, {"ada@example.com": 1})

    def test_the_rating_counts_once(self) -> None:
        rated = self.customers["ada@example.com"]["surveys"]["csat"]
        self.assertEqual((rated["count"], rated["last"]), (1, 4))

    def test_a_return_lifts_the_opt_out(self) -> None:
        self.assertEqual(self.customers["ada@example.com"]["consents"], {"email_marketing": True})


class IntercomLead(Life):
    preset = "intercom"
    webhooks = (
        notification(0, "contact.user.created", record(ADA)),
        notification(9, "contact.lead.created", record(LEAD)),
        notification(10, "conversation.user.created", COMPLAINT),
        part(10.1, "user.replied", COMPLAINT, LEAD, "The floor is wet."),
        notification(11, "contact.merged", record(ADA)),
        part(12, "admin.replied", given_to(ADA, COMPLAINT), AGENT, "We will send a new one."),
        part(13, "admin.closed", given_to(ADA, COMPLAINT), AGENT, None),
    )

    def test_the_known_customer_has_complaint_and_reply(self) -> None:
        self.assert_customers(["ada@example.com"])
        said = words(self.customers["ada@example.com"]["conversations"])
        self.assertIn("customer: My kettle leaks.", said)
        self.assertEqual(said[-1], "agent: We will send a new one.")
        self.assertEqual(self.waiting, {})

    def test_the_anonymous_contact_keeps_no_message(self) -> None:
        self.assertEqual(self.empty, [])


class IntercomMove(Life):
    preset = "intercom"
    webhooks = (
        notification(1, "conversation.user.created", QUESTION),
        part(2, "user.replied", given_to(BEN, QUESTION), BEN, "It is for my flat in Oslo."),
        part(3, "admin.replied", given_to(BEN, QUESTION), AGENT, "It reaches Oslo on Friday."),
        part(4, "admin.closed", given_to(BEN, QUESTION), AGENT, None),
    )

    def test_both_people_stay_apart(self) -> None:
        self.assert_customers(["ada@example.com"], ["ben@example.com"])

    def test_the_reply_answers_both(self) -> None:
        self.assertEqual(self.waiting, {})

    def test_each_has_only_their_own_words(self) -> None:
        ada, ben = self.customers["ada@example.com"], self.customers["ben@example.com"]
        self.assertEqual(words(ada["conversations"]), ["customer: Do you ship to Norway?"])
        self.assertNotIn("Oslo", str(ada))
        said = ["customer: It is for my flat in Oslo.", "agent: It reaches Oslo on Friday."]
        self.assertEqual(words(ben["conversations"]), said)
