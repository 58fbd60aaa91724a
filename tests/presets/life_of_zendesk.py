"""Zendesk: a moved and a reopened ticket, a new address, a merge of users, and a deletion."""

# The forms follow Zendesk's reference of webhooks, and a merge the types of a public Go client.

from life import Json, Life, Webhook, as_json, by_id, iso, words

ADA, BEN, ADA_AT_WORK, AGENT = "901", "902", "903", "55"


def event(hour: float, kind: str, detail: Json, change: Json = None) -> Webhook:
    head = {"type": f"zen:event-type:{kind}", "id": f"{kind}-{hour}", "time": iso(hour)}
    return as_json(head | {"detail": detail | {"updated_at": iso(hour)}, "event": change or {}})


def user(number: str, email: str) -> Json:
    return {"id": number, "email": email, "role": "end-user", "created_at": iso(0)}


def ticket(number: int, began: float, requester: str, text: str) -> Json:
    return {
        "id": str(number),
        "created_at": iso(began),
        "requester_id": requester,
        "submitter_id": requester,
        "subject": f"Request {number}",
        "description": text,
        "is_public": True,
        "status": "OPEN",
        "via": {"channel": "web_form"},
    }


def comment(hour: float, detail: Json, author: str, text: str, is_public: bool = True) -> Webhook:
    writer = {"id": author, "is_staff": author == AGENT, "name": f"User {author}"}
    added = {"id": str(round(hour * 100)), "body": text, "is_public": is_public, "author": writer}
    return event(hour, "ticket.comment_added", detail, {"comment": added})


def status(hour: float, detail: Json, previous: str, current: str) -> Webhook:
    change = {"previous": previous, "current": current}
    return event(hour, "ticket.status_changed", detail | {"status": current}, change)


LEAK = ticket(1, 1, ADA, "My kettle leaks.")
INVOICE = ticket(2, 12, ADA_AT_WORK, "Please send the invoice.")
MOVED = LEAK | {"requester_id": BEN}
NEW_ADDRESS = {"current": {"type": "email", "value": "ada@new.example", "primary": True}}


class Zendesk(Life):
    preset = "zendesk"
    webhooks = (
        event(0, "user.created", user(ADA, "ada@example.com")),
        event(1, "ticket.created", LEAK),
        comment(1, LEAK, ADA, "My kettle leaks."),
        comment(2, LEAK, AGENT, "Check the batch", is_public=False),
        comment(3, LEAK, AGENT, "We will send a seal."),
        status(3, LEAK, "OPEN", "SOLVED"),
        event(4, "ticket.csat_received", LEAK, {"satisfaction_score": {"score": "GOOD"}}),
        event(9, "user.created", user(ADA_AT_WORK, "ada@work.example")),
        event(10, "user.identity_changed", user(ADA, "ada@new.example"), NEW_ADDRESS),
        event(12, "ticket.created", INVOICE),
        status(13, INVOICE, "OPEN", "DELETED"),
        event(14, "user.merged", user(ADA_AT_WORK, "ada@work.example"), {"user": {"id": ADA}}),
        event(14, "user.deleted", user(ADA_AT_WORK, "ada@work.example")),
        comment(20, LEAK, ADA, "It leaks again."),
        status(20, LEAK, "SOLVED", "OPEN"),
    )

    def test_a_new_address_and_a_merge_give_one_customer(self) -> None:
        self.assert_customers(["ada@example.com", "ada@new.example", "ada@work.example"])
        self.assertEqual(self.customers["ada@example.com"]["traits"]["email"], "ada@new.example")

    def test_the_reopened_ticket_waits_and_the_deleted_one_does_not(self) -> None:
        tickets = by_id(self.customers["ada@example.com"]["matters"], "state", "reopened")
        self.assertEqual(tickets, {"1": ("open", 1), "2": ("closed", 0)})
        self.assertEqual(self.waiting, {"ada@example.com": 1})

    def test_the_note_is_not_among_the_words(self) -> None:
        self.assertNotIn("batch", str(words(self.customers["ada@example.com"]["matters"])))


class ZendeskMove(Life):
    preset = "zendesk"
    webhooks = (
        event(0, "user.created", user(ADA, "ada@example.com")),
        event(0.5, "user.created", user(BEN, "ben@example.com")),
        event(1, "ticket.created", LEAK),
        event(2, "ticket.requester_changed", MOVED, {"previous": ADA, "current": BEN}),
        comment(3, MOVED, AGENT, "We will send a seal to Oslo."),
        status(3, MOVED, "OPEN", "SOLVED"),
        comment(20, MOVED, BEN, "It leaks again."),
        status(20, MOVED, "SOLVED", "OPEN"),
    )

    def test_both_people_stay_apart(self) -> None:
        self.assert_customers(["ada@example.com"], ["ben@example.com"])

    def test_the_ticket_ends_for_the_former_requester(self) -> None:
        ada = self.customers["ada@example.com"]
        self.assertEqual(by_id(ada["matters"], "state", "reopened"), {"1": ("closed", 0)})
        self.assertEqual(words(ada["matters"]), ["customer: My kettle leaks."])

    def test_it_is_reopened_for_the_new_one(self) -> None:
        tickets = self.customers["ben@example.com"]["matters"]
        self.assertEqual(by_id(tickets, "state", "reopened"), {"1": ("open", 1)})
        self.assertEqual(words(tickets)[-1], "customer: It leaks again.")
        self.assertEqual(self.waiting, {"ben@example.com": 1})
