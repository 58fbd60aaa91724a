"""The proofs with which the vendors send their webhooks."""

import base64
import hashlib
import hmac
import secrets
import time
from datetime import UTC, datetime
from urllib.parse import parse_qsl

SECRET = "secret-of-the-lives-0123456789abcdef"
# Twilio signs the URL that it calls, which a node knows only from its configuration.
PUBLIC_URL = "https://acquaint.example/hook"

# The curve P-256 of FIPS 186-4. The standard library has no ECDSA, which SendGrid uses.
PRIME = 2**256 - 2**224 + 2**192 + 2**96 - 1
ORDER = 0xFFFFFFFF00000000FFFFFFFFFFFFFFFFBCE6FAADA7179E84F3B9CAC2FC632551
GENERATOR = (
    0x6B17D1F2E12C4247F8BCE6E563A440F277037D812DEB33A0F4A13945D898C296,
    0x4FE342E2FE1A7F9B8EE7EB4A7C0F9E162BCE33576B315ECECBB6406837BF51F5,
)
PRIVATE_KEY = int.from_bytes(hashlib.sha256(SECRET.encode()).digest()) % ORDER
# The DER of a public key on this curve, up to its two coordinates.
KEY_HEAD = bytes.fromhex("3059301306072a8648ce3d020106082a8648ce3d03010703420004")

Point = tuple[int, int]


def added(a: Point, b: Point) -> Point:
    rise, run = (3 * a[0] ** 2 - 3, 2 * a[1]) if a == b else (b[1] - a[1], b[0] - a[0])
    slope = rise * pow(run, -1, PRIME)
    x = (slope**2 - a[0] - b[0]) % PRIME
    return x, (slope * (a[0] - x) - a[1]) % PRIME


def multiple(factor: int) -> Point:
    """The generator times a factor below its order."""
    point = GENERATOR
    for bit in f"{factor:b}"[1:]:
        point = added(point, point)
        if bit == "1":
            point = added(point, GENERATOR)
    return point


def ecdsa(text: bytes) -> bytes:
    """The signature in DER."""
    nonce = 1 + secrets.randbelow(ORDER - 1)
    r = multiple(nonce)[0] % ORDER
    digest = int.from_bytes(hashlib.sha256(text).digest())
    s = (digest + r * PRIVATE_KEY) * pow(nonce, -1, ORDER) % ORDER
    numbers = [number.to_bytes(number.bit_length() // 8 + 1) for number in (r, s)]
    content = b"".join(bytes([2, len(number)]) + number for number in numbers)
    return bytes([0x30, len(content)]) + content


def in_base64(data: bytes) -> str:
    return base64.b64encode(data).decode()


def mac(text: bytes, algorithm: str = "sha256") -> bytes:
    return hmac.digest(SECRET.encode(), text, algorithm)


def keys(preset: str) -> str:
    """The keys of a connector's configuration with which it checks `proof`."""
    if preset == "sendgrid":
        x, y = multiple(PRIVATE_KEY)
        return f'secret = "{in_base64(KEY_HEAD + x.to_bytes(32) + y.to_bytes(32))}"\n'
    further = {"twilio": f'url = "{PUBLIC_URL}"\n', "whatsapp": f'verify_token = "{SECRET}"\n'}
    return f'secret = "{SECRET}"\n{further.get(preset, "")}'


def proof(preset: str, query: str, body: bytes) -> dict[str, str]:
    """The headers of a request. A retry is signed anew, at its own time."""
    now = str(int(time.time()))
    match preset:
        case "shopify":
            return {"X-Shopify-Hmac-SHA256": in_base64(mac(body))}
        case "stripe":
            return {"Stripe-Signature": f"t={now},v1={mac(f'{now}.'.encode() + body).hex()}"}
        case "zendesk":
            now = f"{datetime.now(UTC):%Y-%m-%dT%H:%M:%SZ}"
            name = "X-Zendesk-Webhook-Signature"
            return {name: in_base64(mac(now.encode() + body)), f"{name}-Timestamp": now}
        case "intercom":
            return {"X-Hub-Signature": f"sha1={mac(body, 'sha1').hex()}"}
        case "chatwoot":
            signature = mac(f"{now}.".encode() + body).hex()
            return {"X-Chatwoot-Signature": f"sha256={signature}", "X-Chatwoot-Timestamp": now}
        case "twilio":
            fields = "".join(map("".join, sorted(parse_qsl(body.decode(), True))))
            signed = f"{PUBLIC_URL}{query}{fields}".encode()
            return {"X-Twilio-Signature": in_base64(mac(signed, "sha1"))}
        case "whatsapp":
            return {"X-Hub-Signature-256": f"sha256={mac(body).hex()}"}
        case "sendgrid":
            name = "X-Twilio-Email-Event-Webhook"
            signature = in_base64(ecdsa(now.encode() + body))
            return {f"{name}-Signature": signature, f"{name}-Timestamp": now}
        case "typeform":
            return {"Typeform-Signature": f"sha256={in_base64(mac(body))}"}
        case "elevenlabs":
            return {"X-Acquaint-Token": SECRET}
        case _:
            return {"Authorization": f"Bearer {SECRET}"}
