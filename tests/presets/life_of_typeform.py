"""Typeform: a bad score and a later good one, another form, and responses that count for nobody."""

# The forms follow the example of a delivery in the documentation of Actionsflow's trigger.

from life import Json, Life, Webhook, as_json, events, iso

ADA = {"email": "ada@example.com"}
QUESTIONS = [{"id": "q1", "title": "Would you recommend us?"}, {"id": "q2", "title": "Why?"}]


def response(hour: float, hidden: Json, *answers: Json, kind: str = "form_response") -> Webhook:
    form = {"token": f"t{hour}", "submitted_at": iso(hour), "hidden": hidden, "answers": answers}
    form["definition"] = {"title": "After the delivery", "fields": QUESTIONS}
    return as_json({"event_id": f"e{hour}", "event_type": kind, "form_response": form})


def score(number: int) -> Json:
    return {"type": "number", "number": number, "field": {"id": "q1", "type": "nps"}}


def words(text: str) -> Json:
    return {"type": "text", "text": text, "field": {"id": "q2", "type": "long_text"}}


def address(email: str) -> Json:
    return {"type": "email", "email": email, "field": {"id": "q3", "type": "email"}}


class Typeform(Life):
    preset = "typeform"
    webhooks = (
        response(1, ADA, score(3), words("The kettle leaks.")),
        response(2, ADA, score(0), kind="form_response_partial"),
        response(3, {}, score(1)),
        response(100, ADA, score(9), address("friend@example.org")),
        response(120, {}, address("ada@example.com"), words("I would like a catalogue.")),
    )

    def test_the_address_of_a_friend_joins_nobody(self) -> None:
        self.assert_customers(["ada@example.com"])

    def test_each_complete_response_counts_once(self) -> None:
        ada = self.customers["ada@example.com"]
        self.assertEqual(events(ada), ["Survey Answered", "Survey Answered", "Form Submitted"])
        self.assertEqual([ada["surveys"]["nps"][name] for name in ("count", "last")], [2, 9])
