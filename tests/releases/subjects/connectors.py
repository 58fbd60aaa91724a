"""The webhooks of a preset and of a mapping. One customer has only a vendor id at first."""

import base64
import hmac
import json
from collections.abc import Iterator

from answers import question
from node import Json, Node

EXPORTED = ['"source":"store"', '"source":"bookings"', "vendor_id:hotel:north-2"]
BOOKINGS = "/v1/connectors/shop/bookings"


def signature(secret: str, text: str) -> str:
    return base64.b64encode(hmac.digest(secret.encode(), text.encode(), "sha256")).decode()


def shop_order(name: str, secret: str = "secret-of-the-store-0001") -> Json:
    time = "2026-05-03T10:00:00Z"
    refusal = {"state": "unsubscribed", "consent_updated_at": time}
    buyer = {"id": f"{name}-1", "email": f"{name}-nora@example.com", "first_name": "Nora"}
    body = {
        "id": f"{name}-1001",
        "name": "#1001",
        "created_at": time,
        "updated_at": time,
        "financial_status": "paid",
        "total_price": "64.50",
        "currency": "EUR",
        "line_items": [{"sku": "L-1", "title": "Lantern", "price": "64.50", "quantity": 1}],
        "customer": {**buyer, "email_marketing_consent": refusal},
    }
    proof = signature(secret, json.dumps(body))
    headers = {"x-shopify-topic": "orders/updated", "x-shopify-hmac-sha256": proof}
    route, title = "POST /v1/connectors/shop/store", f"the order of {name} with {secret}"
    return question(route, title, body=body, headers=headers, mentions=["success"])


def booking(name: str, number: int, **guest: str) -> Json:
    body = {
        "id": f"{name}-booking-{number}",
        "created": 1_778_000_000 + number,
        "reference": f"R-{number}",
        "guest": {"id": f"{name}-2", **guest},
    }
    signed = f"https://acquaint.example.com{BOOKINGS}{json.dumps(body)}"
    headers = {"x-signature": f"sha256={signature('secret-of-the-bookings-0001', signed)}"}
    sent = {"body": body, "headers": headers, "mentions": ["success"]}
    return question(f"POST {BOOKINGS}", f"booking {number} of {name}", **sent)


def write(node: Node, name: str) -> None:
    for webhook in [shop_order(name), booking(name, 1)]:
        status, answer = node.request(webhook["route"], webhook["body"], headers=webhook["headers"])
        if status != 200:
            raise RuntimeError(f"{webhook['name']}: {status} {answer}")


def reads(name: str) -> Iterator[Json]:
    buyer = f"GET /v1/profiles/vendor_id:shopify:{name}-1"
    yield question(buyer, mentions=[f"{name}-nora@example.com", "email_marketing"])
    yield question(f"{buyer}/orders", mentions=["#1001", "Lantern"])
    guest = f"GET /v1/profiles/vendor_id:hotel:{name}-2/timeline"
    yield question(guest, mentions=["Room Booked", f"bookings:{name}-booking-1"])


def writes(name: str) -> Iterator[Json]:
    """A retry with the previous secret is a duplicate, and an address joins the vendor id."""
    yield shop_order(name, "secret-of-the-store-0000")
    yield booking(name, 2, email=f"{name}-nora@example.com")
    counts = ['"Order Completed": 1', '"Room Booked": 2']
    yield question(f"GET /v1/profiles/email:{name}-nora@example.com", mentions=counts)
