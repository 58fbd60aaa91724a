"""Calls the connectors of a node with signatures that Acquaint did not make.

Stripe's and Twilio's come from their own libraries, SendGrid's from `cryptography`, and the others
from Python's `hmac`.

    connectors.py BASE_URL
"""

import base64
import hmac
import json
import sys
import time
import urllib.error
import urllib.parse
import urllib.request

from cryptography.hazmat.primitives import hashes
from cryptography.hazmat.primitives.asymmetric import ec
from stripe import WebhookSignature
from twilio.request_validator import RequestValidator

SECRET = "signing-secret"
NOW = int(time.time())
BODY = json.dumps({"type": "unknown", "text": "Grüße"}, ensure_ascii=False)


def post(target, body, headers):
    request = urllib.request.Request(f"{sys.argv[1]}/{target}", body.encode(), headers)
    try:
        with urllib.request.urlopen(request) as response:
            return response.status, response.read().decode()
    except urllib.error.HTTPError as error:
        return error.code, error.read().decode()


def proves(target, body, headers):
    """Checks that the headers prove this body and no other, and returns the reply."""
    assert post(target, body + " ", headers)[0] == 401, target
    status, reply = post(target, body, headers)
    assert status == 200, (target, reply)
    return reply


def mac(text, algorithm="sha256"):
    return hmac.digest(SECRET.encode(), text.encode(), algorithm)


def encoded(signature):
    return base64.b64encode(signature).decode()


def stripe():
    def signed(secret, timestamp):
        return WebhookSignature.generate_signature_header(BODY, secret, timestamp=timestamp)

    header = signed(SECRET, NOW)
    proves("stripe", BODY, {"Stripe-Signature": header})
    both = signed("next-secret", NOW) + "," + header.split(",")[1]
    proves("stripe", BODY, {"Stripe-Signature": both})
    assert post("stripe", BODY, {"Stripe-Signature": signed(SECRET, NOW - 600)})[0] == 401


def twilio():
    fields = {"To": "+12015550101", "From": "+12015550100", "Body": "Grüße & 1+1", "FromZip": ""}
    fields |= {"MessageSid": "SM1", "SmsStatus": "received"}
    form, validator = urllib.parse.urlencode(fields), RequestValidator(SECRET)
    for port, query in [("", ""), (":443", "?line=a%20b")]:
        signature = validator.compute_signature(f"https://example.com{port}/sms{query}", fields)
        assert "<Response>" in proves("twilio" + query, form, {"X-Twilio-Signature": signature})
    assert post("twilio", form, {"X-Twilio-Signature": signature})[0] == 401
    signature = validator.compute_signature("https://example.com/sms", fields, "HMAC_SHA256")
    headers = {
        "X-Twilio-Signature": signature,
        "X-Twilio-Webhooks-Signature-Settings": "key=1,algorithm=HMAC_SHA256",
    }
    proves("twilio", form, headers)


def sendgrid():
    key, body = ec.derive_private_key(80, ec.SECP256R1()), "[]\r\n"
    signature = key.sign(f"{NOW}{body}".encode(), ec.ECDSA(hashes.SHA256()))
    name = "X-Twilio-Email-Event-Webhook-"
    proves("sendgrid", body, {name + "Signature": encoded(signature), name + "Timestamp": NOW})


def others():
    proves("shopify", BODY, {"X-Shopify-Hmac-SHA256": encoded(mac(BODY)), "X-Shopify-Topic": "a"})
    proves("intercom", BODY, {"X-Hub-Signature": "sha1=" + mac(BODY, "sha1").hex()})
    proves("whatsapp", BODY, {"X-Hub-Signature-256": "sha256=" + mac(BODY).hex()})
    proves("typeform", BODY, {"Typeform-Signature": "sha256=" + encoded(mac(BODY))})
    signature = "sha256=" + mac(f"{NOW}.{BODY}").hex()
    proves("chatwoot", BODY, {"X-Chatwoot-Signature": signature, "X-Chatwoot-Timestamp": NOW})
    name, sent = "X-Zendesk-Webhook-Signature", time.strftime("%FT%TZ", time.gmtime(NOW))
    proves("zendesk", BODY, {name: encoded(mac(sent + BODY)), name + "-Timestamp": sent})


stripe()
twilio()
sendgrid()
others()
