"""Raw mail: replies to another address and to the company's list, and a reopened thread."""

# The mails follow RFC 5322, and the headers of the list RFC 2919 and RFC 2369.

from email.utils import format_datetime

from life import Life, Webhook, moment, words

SUPPORT, AGENT, LIST = "support@shop.example", "mo@shop.example", "help@shop.example"
ON_LIST = ("List-Id: <help.shop.example>", f"List-Post: <mailto:{LIST}>", "Precedence: list")


def mail(hour: int, sender: str, receiver: str, text: str, *headers: str) -> Webhook:
    lines = [
        f"From: {sender}",
        f"To: {receiver}",
        f"Date: {format_datetime(moment(hour))}",
        f"Message-ID: <{hour}@mail.example>",
        *headers,
        "",
        text,
    ]
    return Webhook("\r\n".join(lines).encode(), {"Content-Type": "message/rfc822"})


def after(*hours: int) -> tuple[str, ...]:
    """The headers of a reply in the thread of the mails of these hours."""
    ids = [f"<{hour}@mail.example>" for hour in hours]
    return "Subject: Re: My order", f"In-Reply-To: {ids[-1]}", f"References: {' '.join(ids)}"


FIRST = "Subject: My order"


class Mail(Life):
    preset = "mail"
    settings = 'options = { company = ["shop.example"] }'
    webhooks = (
        mail(1, "ada@example.com", SUPPORT, "It leaks.", FIRST, "Reply-To: ada@work.example"),
        mail(2, SUPPORT, "ada@work.example", "We will send a seal.", *after(1)),
        mail(11, "ben@example.com", LIST, "Where is the parcel?", FIRST, *ON_LIST),
        mail(12, AGENT, LIST, "It comes on Friday.", *after(11), *ON_LIST),
        mail(21, "cleo@example.com", SUPPORT, "The lid is missing.", FIRST),
        mail(22, SUPPORT, "cleo@example.com", "We will send one.", *after(21)),
        mail(23, "cleo@example.com", SUPPORT, "It does not fit.", *after(21, 22)),
        # Neither a word to a colleague nor an automatic mail answers her.
        mail(24, AGENT, "lou@shop.example", "Can you take this?", *after(21, 22, 23)),
        mail(
            25,
            SUPPORT,
            "cleo@example.com",
            "We have your mail.",
            *after(21, 22, 23),
            "Auto-Submitted: auto-replied",
        ),
    )

    def test_a_thread_joins_no_addresses(self) -> None:
        names = "ada@example.com", "ada@work.example", "ben@example.com", "cleo@example.com"
        self.assert_customers(*([name] for name in names))

    def test_only_the_reopened_thread_waits(self) -> None:
        self.assertEqual(self.waiting, {"cleo@example.com": 1})

    def test_the_words_of_a_reply_reach_only_its_receiver(self) -> None:
        sender, receiver = self.customers["ada@example.com"], self.customers["ada@work.example"]
        self.assertEqual(words(sender["conversations"]), ["customer: It leaks."])
        self.assertEqual(words(receiver["conversations"]), ["agent: We will send a seal."])

    def test_a_reply_to_the_list_is_in_the_story(self) -> None:
        said = words(self.customers["ben@example.com"]["conversations"])
        self.assertEqual(said, ["customer: Where is the parcel?", "agent: It comes on Friday."])
