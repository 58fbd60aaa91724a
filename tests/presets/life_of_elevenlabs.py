"""ElevenLabs: calls before and after a change of the number, which store nothing."""

# The forms follow public receivers of ElevenLabs' webhook for conversation initiation data.

import json
from dataclasses import replace

import life_of_whatsapp as whatsapp
from life import ARRIVALS, Json, Life, Webhook, as_json, connector

STRANGER = "12025550177"


def call(number: str) -> Webhook:
    ids = {"agent_id": "agent_1", "call_sid": "CA1"}
    return as_json(ids | {"caller_id": f"+{number}", "called_number": f"+{whatsapp.SHOP}"})


class ElevenLabs(Life):
    preset = "elevenlabs"
    settings = f'purpose = "calls"\n{connector("whatsapp")}'
    webhooks = (
        call(whatsapp.OLD),
        *(replace(one, preset="whatsapp") for one in whatsapp.WhatsApp.webhooks),
        call(whatsapp.NEW),
        call(STRANGER),
    )

    @classmethod
    def setUpClass(cls) -> None:
        policy = {"policy": '[purpose.calls]\nfields = ["traits", "interactions"]\n'}
        for arrival in ARRIVALS:
            cls.workspace(arrival).put("privacy", policy)
        super().setUpClass()

    def variables(self, arrival: str, number: str) -> Json:
        reply = self.workspace(arrival).deliver(self.preset, call(number))
        return json.loads(reply)["dynamic_variables"]

    def test_a_call_stores_nothing(self) -> None:
        self.assert_customers([f"+{whatsapp.OLD}", f"+{whatsapp.NEW}"])
        stored = self.customers[f"+{whatsapp.OLD}"]["messages"]
        self.assertEqual({name.split(":")[0] for name in stored}, {"whatsapp"})

    def test_the_new_number_has_the_earlier_story(self) -> None:
        for arrival in ARRIVALS:
            found = self.variables(arrival, whatsapp.NEW)
            self.assertTrue(found["customer_known"], arrival)
            self.assertIn("Norway", found["customer_context"], arrival)

    def test_a_stranger_is_unknown(self) -> None:
        expected = {"customer_known": False, "customer_context": ""}
        self.assertEqual(self.variables("natural", STRANGER), expected)
