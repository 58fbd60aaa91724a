"""Mailchimp: an opt-out and a return, new addresses, and a deletion."""

# The forms follow Mailchimp's examples as public receivers quote them.

from life import Life, Webhook, as_form, moment


def event(hour: float, kind: str, name: str | None = None, **data: str) -> Webhook:
    fields = {"type": kind, "fired_at": f"{moment(hour):%Y-%m-%d %H:%M:%S}", "data[list_id]": "l1"}
    fields |= {f"data[{key}]": value for key, value in data.items()}
    return as_form(fields | ({"data[merges][FNAME]": name} if name else {}))


class Mailchimp(Life):
    preset = "mailchimp"
    webhooks = (
        event(1, "subscribe", "Ada", email="ada@example.com"),
        event(2, "unsubscribe", "Ada", email="ada@example.com", action="unsub", reason="manual"),
        event(3, "subscribe", "Ada", email="ada@example.com"),
        event(4, "upemail", old_email="ada@example.com", new_email="ada@new.example"),
        event(4, "profile", "Ada", email="ada@new.example"),
        event(5, "unsubscribe", "Ada", email="ada@new.example", action="delete", reason="manual"),
        event(11, "subscribe", "Ben", email="ben@example.com"),
        event(12, "upemail", old_email="ben@example.com", new_email="ben@new.example"),
        event(13, "unsubscribe", "Ben", email="ben@new.example", action="unsub", reason="manual"),
    )

    def test_a_new_address_joins_the_former_one(self) -> None:
        self.assert_customers(
            ["ada@example.com", "ada@new.example"], ["ben@example.com", "ben@new.example"]
        )
        self.assertEqual(self.customers["ben@example.com"]["traits"]["email"], "ben@new.example")

    def test_a_return_grants_and_a_deletion_refuses_nothing(self) -> None:
        self.assertEqual(self.customers["ada@example.com"]["consents"], {"email_marketing": True})

    def test_a_refusal_under_the_new_address_ends_the_earlier_grant(self) -> None:
        self.assertEqual(self.customers["ben@example.com"]["consents"], {"email_marketing": False})
