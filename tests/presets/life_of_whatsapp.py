"""WhatsApp: a chat, changes of the preference, a new number, and a deleted message."""

# The forms follow the fixtures of david-lev/pywa.

from life import Json, Life, Webhook, as_json, seconds, words

OLD, NEW, SHOP = "12025550101", "12025550151", "12025550100"


def change(field: str, number: str | None, **items: Json) -> Webhook:
    value = {"messaging_product": "whatsapp"} | {name: [one] for name, one in items.items()}
    if number:
        value["contacts"] = [{"wa_id": number, "profile": {"name": "Ada"}}]
    entry = {"id": "1", "changes": [{"field": field, "value": value}]}
    return as_json({"object": "whatsapp_business_account", "entry": [entry]})


def item(hour: float, kind: str, sender: str, content: Json) -> Json:
    head = {"id": f"wamid.{hour}", "timestamp": str(seconds(hour)), "from": sender}
    return head | {"type": kind, kind: content}


def text(hour: float, number: str, words: str) -> Webhook:
    return change("messages", number, messages=item(hour, "text", number, {"body": words}))


def echo(hour: float, number: str, words: str) -> Webhook:
    sent = item(hour, "text", SHOP, {"body": words}) | {"to": number}
    return change("smb_message_echoes", None, message_echoes=sent)


def preference(hour: float, number: str, value: str) -> Webhook:
    choice = {"wa_id": number, "category": "marketing_messages", "value": value}
    choice["timestamp"] = seconds(hour)
    return change("user_preferences", number, user_preferences=choice)


NEW_NUMBER = item(20, "system", OLD, {"type": "user_changed_number", "wa_id": NEW})
DELETION = item(32, "revoke", NEW, {"original_message_id": "wamid.30"})


class WhatsApp(Life):
    preset = "whatsapp"
    webhooks = (
        text(1, OLD, "Do you ship to Norway?"),
        echo(1.5, OLD, "We do."),
        preference(5, OLD, "stop"),
        preference(6, OLD, "resume"),
        text(10, OLD, "STOP"),
        change("messages", None, messages=NEW_NUMBER),
        text(30, NEW, "My kettle leaks."),
        change("messages", NEW, messages=DELETION),
    )

    def test_the_new_number_keeps_story_and_refusal(self) -> None:
        self.assert_customers([f"+{OLD}", f"+{NEW}"])
        ada = self.customers[f"+{OLD}"]
        self.assertEqual(ada["traits"]["phone"], f"+{NEW}")
        self.assertEqual(ada["consents"], {"whatsapp_marketing": False})
        said = ["customer: Do you ship to Norway?", "agent: We do.", "customer: My kettle leaks."]
        self.assertEqual(words(ada["conversations"]), said)

    def test_only_the_complaint_waits(self) -> None:
        self.assertEqual(self.waiting, {f"+{OLD}": 1})
