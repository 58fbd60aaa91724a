"""Twilio: missed and taken calls, a text, and an opt-out that no late START lifts."""

# The statuses are those of twilio/twilio-oai, which describes no webhooks.

from email.utils import format_datetime

from life import Life, Webhook, as_form, events, moment

ADA, BEN, SHOP, EMPLOYEE = "+12025550101", "+12025550102", "+12025550100", "+12025550199"


def text(sid: str, sender: str, words: str) -> Webhook:
    fields = {"MessageSid": sid, "SmsStatus": "received", "From": sender, "To": SHOP}
    return as_form(fields | {"Body": words})


def status(sid: str, receiver: str, name: str, **fields: str) -> Webhook:
    head = {"MessageSid": sid, "MessageStatus": name, "From": SHOP, "To": receiver}
    return as_form(head | fields)


def call(hour: float, caller: str, leg: str) -> list[Webhook]:
    """The end of the attempt to reach an employee, and that of the whole call."""
    sid = f"CA{round(hour * 100)}"
    first = {"CallSid": sid, "From": caller, "To": SHOP, "Direction": "inbound"}
    second = first | {"CallSid": f"{sid}b", "ParentCallSid": sid, "To": EMPLOYEE}
    second |= {"Direction": "outbound-dial", "CallStatus": leg}
    ended = {"CallStatus": "completed", "CallDuration": "40"}
    return [
        as_form(second | {"Timestamp": format_datetime(moment(hour))}, "?leg=employee"),
        as_form(first | ended | {"Timestamp": format_datetime(moment(hour + 0.01))}),
    ]


class Twilio(Life):
    preset = "twilio"
    # Texts have no time, so a story lists them as they arrive. Each list here has at most one.
    webhooks = (
        *call(1, ADA, "no-answer"),
        *call(5, ADA, "completed"),
        *call(6, BEN, "busy"),
        *call(7, "+266696687", "no-answer"),
        status("SM1", BEN, "sent"),
        status("SM1", BEN, "delivered"),
        text("SM2", ADA, "STOP"),
        status("SM3", ADA, "failed", ErrorCode="21610"),
        text("SM4", ADA, "START"),
        text("SM5", BEN, "Please call me back."),
    )

    def test_employees_and_withheld_numbers_are_no_customers(self) -> None:
        self.assert_customers([ADA], [BEN])

    def test_start_lifts_no_stop(self) -> None:
        self.assertEqual(self.customers[ADA]["consents"], {"sms_marketing": False})
        self.assertEqual(events(self.customers[ADA]), ["Opt-In Requested"])

    def test_a_missed_call_waits_until_one_is_taken(self) -> None:
        self.assertEqual(self.waiting, {BEN: 2})
