"""Chatwoot: chats that move to another contact, a new address, a rating and a reopened chat."""

# The forms follow `webhook_data` of chatwoot/chatwoot, and its presenter of conversations.

from life import Json, Life, Webhook, as_json, iso, seconds, words

ADA = {"id": 11, "name": "Ada", "email": "ada@example.com", "phone_number": None}
ADA_LATER = ADA | {"email": "ada@new.example"}
BEN = {"id": 12, "name": "Ben", "email": "ben@example.com", "phone_number": None}
VISITOR = {"id": 13, "name": "misty-pond-41", "email": None, "phone_number": None}
NEWCOMER = VISITOR | {"id": 14, "email": "cleo@example.com"}
AGENT = {"id": 3, "name": "Mo", "email": "mo@shop.example", "type": "user"}


def chat(number: int, began: float, contact: Json) -> Json:
    return {
        "id": number,
        "channel": "Channel::WebWidget",
        "status": "open",
        "created_at": seconds(began),
        "meta": {"sender": contact | {"type": "contact"}},
    }


def message(hour: float, conversation: Json, text: str, **members: Json) -> Webhook:
    body = {
        "event": "message_created",
        "id": round(hour * 100),
        "created_at": iso(hour),
        "message_type": "incoming",
        "content_type": "text",
        "content": text,
        "content_attributes": {},
        "private": False,
        "sender": conversation["meta"]["sender"],
        "conversation": conversation,
    }
    return as_json(body | members)


def reply(hour: float, conversation: Json, text: str, **members: Json) -> Webhook:
    return message(hour, conversation, text, message_type="outgoing", sender=AGENT, **members)


def form(hour: float, conversation: Json, kind: str, answer: Json = None) -> Webhook:
    """A question of the widget. Its answer updates the message."""
    return message(
        hour,
        conversation,
        "Please tell us",
        event="message_updated" if answer else "message_created",
        message_type="template",
        sender=None,
        content_type=kind,
        content_attributes=answer or {},
    )


def rating(hour: float, conversation: Json, **answer: Json) -> Webhook:
    values = {"submitted_values": {"csat_survey_response": answer}}
    return form(hour, conversation, "input_csat", values)


def changed_rating(hour: float, conversation: Json, score: int) -> Webhook:
    """An answer to the question of the hour 2, which is the last message of its conversation."""
    question = {"id": 200, "updated_at": iso(hour)}
    return rating(2, conversation | {"messages": [question]}, rating=score)


def status(hour: float, conversation: Json, name: str) -> Webhook:
    change = {"event": "conversation_status_changed", "status": name}
    return as_json(conversation | change | {"updated_at": seconds(hour) + 0.25})


def new_address(hour: float, before: Json, after: Json) -> Webhook:
    changes = [
        {"email": {"previous_value": before["email"], "current_value": after["email"]}},
        {"updated_at": {"previous_value": iso(0), "current_value": iso(hour)}},
    ]
    return as_json(after | {"event": "contact_updated", "changed_attributes": changes})


class Chatwoot(Life):
    preset = "chatwoot"
    settings = "options = { verified = true }"
    webhooks = (
        message(1, chat(1, 1, ADA), "Do you ship to Norway?"),
        reply(2, chat(1, 1, ADA), "Ask the carrier", private=True),
        reply(3, chat(1, 1, ADA), "We do."),
        status(4, chat(1, 1, ADA), "resolved"),
        form(4.1, chat(1, 1, ADA), "input_csat"),
        rating(4.1, chat(1, 1, ADA), rating=4),
        rating(4.1, chat(1, 1, ADA), rating=4, feedback_message="Quick"),
        new_address(10, ADA, ADA_LATER),
        status(20, chat(1, 1, ADA_LATER), "open"),
        message(20, chat(1, 1, ADA_LATER), "And to Iceland?"),
    )

    def test_a_new_address_joins_the_former_one(self) -> None:
        self.assert_customers(["ada@example.com", "ada@new.example"])
        self.assertEqual(self.customers["ada@example.com"]["traits"]["email"], "ada@new.example")

    def test_a_reopened_chat_waits(self) -> None:
        ada = self.customers["ada@example.com"]
        said = ["customer: Do you ship to Norway?", "agent: We do."]
        self.assertEqual(words(ada["conversations"]), [*said, "customer: And to Iceland?"])
        self.assertEqual(self.waiting, {"ada@example.com": 1})

    def test_the_rating_counts_once(self) -> None:
        rated = self.customers["ada@example.com"]["surveys"]["csat"]
        self.assertEqual((rated["count"], rated["last"]), (1, 4))


class ChatwootRating(Life):
    preset = "chatwoot"
    webhooks = (
        message(1, chat(1, 1, ADA), "Do you ship to Norway?"),
        changed_rating(3, chat(1, 1, ADA), 2),
        changed_rating(4, chat(1, 1, ADA), 5),
        changed_rating(5, chat(1, 1, ADA), 2),
    )

    def test_a_return_to_the_first_score_holds(self) -> None:
        rated = self.customers["ada@example.com"]["surveys"]["csat"]
        self.assertEqual((rated["count"], rated["last"]), (1, 2))


class ChatwootVisitor(Life):
    preset = "chatwoot"
    webhooks = (
        message(1, chat(1, 1, ADA), "Do you ship to Norway?"),
        reply(2, chat(1, 1, ADA), "We do."),
        message(10, chat(2, 10, VISITOR), "My kettle leaks."),
        form(10.1, chat(2, 10, VISITOR), "input_email"),
        form(10.1, chat(2, 10, ADA), "input_email", {"submitted_email": ADA["email"]}),
        reply(11, chat(2, 10, ADA), "We will send a new one."),
        status(12, chat(2, 10, ADA), "resolved"),
    )

    def test_the_known_customer_has_complaint_and_reply(self) -> None:
        self.assert_customers(["ada@example.com"])
        said = words(self.customers["ada@example.com"]["conversations"])
        self.assertIn("customer: My kettle leaks.", said)
        self.assertEqual(said[-1], "agent: We will send a new one.")
        self.assertEqual(self.waiting, {})

    def test_the_anonymous_contact_leaves_no_profile(self) -> None:
        self.assertEqual(self.empty, [])

    def test_the_made_up_name_replaces_none(self) -> None:
        self.assertEqual(self.customers["ada@example.com"]["traits"]["nickname"], "Ada")


class ChatwootMove(Life):
    preset = "chatwoot"
    webhooks = (
        message(1, chat(1, 1, ADA), "Where is the parcel?"),
        message(2, chat(1, 1, BEN), "It is for my flat in Oslo."),
        reply(3, chat(1, 1, BEN), "It reaches Oslo on Friday."),
        status(4, chat(1, 1, BEN), "resolved"),
    )

    def test_both_people_stay_apart(self) -> None:
        self.assert_customers(["ada@example.com"], ["ben@example.com"])

    def test_the_reply_answers_both(self) -> None:
        self.assertEqual(self.waiting, {})

    def test_each_has_only_their_own_words(self) -> None:
        ada, ben = self.customers["ada@example.com"], self.customers["ben@example.com"]
        self.assertEqual(words(ada["conversations"]), ["customer: Where is the parcel?"])
        self.assertNotIn("Oslo", str(ada))
        said = ["customer: It is for my flat in Oslo.", "agent: It reaches Oslo on Friday."]
        self.assertEqual(words(ben["conversations"]), said)


class ChatwootUnanswered(Life):
    preset = "chatwoot"
    webhooks = (
        *ChatwootVisitor.webhooks[:5],
        message(20, chat(3, 20, NEWCOMER | {"email": None}), "Is the red one in stock?"),
        new_address(20.1, NEWCOMER | {"email": None}, NEWCOMER),
    )

    def test_visitors_wait_under_the_addresses_that_they_have_typed(self) -> None:
        self.assert_customers(["ada@example.com"], ["cleo@example.com"])
        self.assertEqual(self.waiting, {"ada@example.com": 1, "cleo@example.com": 1})
