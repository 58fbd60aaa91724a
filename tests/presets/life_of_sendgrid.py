"""SendGrid: a mail that is read, a group that is left and joined again, and a report of spam."""

# The forms follow the receiver of SendGrid's events in anymail/django-anymail.

from life import Json, Life, as_json, seconds

ADA, BEN = "ada@example.com", "ben@example.com"


def event(hour: float, email: str, kind: str, **members: Json) -> Json:
    head = {"sg_event_id": f"{kind}-{hour}", "timestamp": seconds(hour)}
    return head | {"email": email, "event": kind} | members


OPEN = event(2, ADA, "open", sg_machine_open=False)


class SendGrid(Life):
    preset = "sendgrid"
    settings = """options = { lists = { "17" = "offers" } }
[workspace.opt_outs]
lists = { "17" = "offers" }"""
    webhooks = (
        as_json([event(1, ADA, "processed"), event(1.1, ADA, "delivered")]),
        as_json([event(1.2, ADA, "open", sg_machine_open=True), OPEN]),
        # A retry can put an event into another batch.
        as_json([OPEN, event(2.1, ADA, "click", url="https://shop.example/in/token")]),
        as_json([event(3, ADA, "group_unsubscribe", asm_group_id=17)]),
        as_json([event(4, ADA, "group_resubscribe", asm_group_id=17)]),
        as_json([event(5, BEN, "group_resubscribe", asm_group_id=17)]),
        as_json([event(6, BEN, "spamreport")]),
        as_json([event(7, BEN, "dropped", reason="Spam Reporting Address")]),
        as_json([event(8, ADA, "bounce", reason="The mailbox is full.")]),
    )

    def test_the_return_to_a_group_grants_only_its_purpose(self) -> None:
        self.assert_customers([ADA], [BEN])
        self.assertEqual(self.customers[ADA]["consents"], {"offers": True})

    def test_a_report_of_spam_refuses_all(self) -> None:
        expected = {"email_marketing": False, "offers": False}
        self.assertEqual(self.customers[BEN]["consents"], expected)

    def test_the_open_counts_once(self) -> None:
        self.assertEqual(list(self.customers[ADA]["messages"].values()).count("Email Opened"), 1)
