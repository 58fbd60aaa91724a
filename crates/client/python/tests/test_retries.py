"""Tests of retries and errors with a local server that answers as each test says.

    python3 -m unittest discover tests      in the directory of the package
"""

import json
import socket
import sys
import threading
import unittest
from http.server import BaseHTTPRequestHandler, HTTPServer
from pathlib import Path
from unittest import mock

sys.path.insert(0, str(Path(__file__).resolve().parent.parent))

from acquaint import AcquaintError, Client  # noqa: E402
from acquaint.client import PAUSE_MAX  # noqa: E402

UNAVAILABLE = {"error": {"code": "unavailable", "message": "the node is starting", "docs": ""}}
SENT = {"success": True, "verdicts": [], "position": "p-1"}


class Retries(unittest.TestCase):
    def setUp(self):
        """Starts the server. An answer is a status, headers and a body, or none to hang up."""
        test = self
        self.answers, self.requests = [], []

        class Handler(BaseHTTPRequestHandler):
            def answer(self):
                body = self.rfile.read(int(self.headers.get("Content-Length", 0)))
                test.requests.append((self.command, self.path, self.headers, body))
                answer = test.answers.pop(0)
                if answer is None:
                    return
                status, headers, body = answer
                text = json.dumps(body).encode()
                self.send_response(status)
                for name, value in {**headers, "Content-Length": len(text)}.items():
                    self.send_header(name, str(value))
                self.end_headers()
                self.wfile.write(text)

            do_GET = do_POST = do_PUT = do_DELETE = answer

            def log_message(self, *_):
                pass

        server = HTTPServer(("127.0.0.1", 0), Handler)
        threading.Thread(target=server.serve_forever, args=(0.01,), daemon=True).start()
        self.addCleanup(server.server_close)
        self.addCleanup(server.shutdown)
        self.url = f"http://127.0.0.1:{server.server_port}"
        self.client = Client(self.url, token="token", write_key="key", retries=2)
        sleep = mock.patch("acquaint.client.time.sleep")
        self.sleep = sleep.start()
        self.addCleanup(sleep.stop)

    def pauses(self):
        return [call.args[0] for call in self.sleep.call_args_list]

    def test_a_write_is_repeated_with_its_message_id_after_the_wanted_pause(self):
        self.answers = [(503, {"Retry-After": 3}, UNAVAILABLE), (200, {}, SENT)]
        self.assertEqual(self.client.track("ada", "Article Read"), SENT)
        first, second = self.requests
        self.assertEqual(first[3], second[3])
        self.assertTrue(json.loads(first[3])["batch"][0]["messageId"])
        self.assertEqual(first[2]["Authorization"], "Basic a2V5Og==")
        self.assertEqual(self.pauses(), [3])

    def test_all_attempts_of_a_grant_are_one_statement(self) -> None:
        self.answers = [None, (503, {}, UNAVAILABLE), (200, {}, {}), (200, {}, {})]
        for _ in range(2):
            self.client.set_consent("user_id:ada", "ads", True)
        keys = [request[2]["Idempotency-Key"] for request in self.requests]
        self.assertEqual([key == keys[0] for key in keys], [True, True, True, False])
        ages = [int(request[2].get("Acquaint-Retry-Ms", 0)) for request in self.requests]
        self.assertEqual([age > 0 for age in ages], [False, True, True, False])

    def test_an_unsent_grant_keeps_the_time_of_its_call(self) -> None:
        self.answers = [(507, {}, UNAVAILABLE)]
        event = {"type": "track", "userId": "ada", "event": "Consent Updated"}
        with self.assertRaises(AcquaintError) as raised:
            self.client.batch({**event, "properties": {"granted": one}} for one in (True, False))
        self.assertEqual(["timestamp" in one for one in raised.exception.unsent], [True, False])

    def test_a_long_pause_is_bounded(self):
        self.answers = [(429, {"Retry-After": 86400}, UNAVAILABLE), (200, {}, {"pending": False})]
        self.client.lookup("user_id:ada")
        self.assertEqual(self.pauses(), [PAUSE_MAX])

    def test_a_lost_connection_is_repeated(self):
        self.answers = [None, (200, {}, {"pending": False})]
        self.assertEqual(self.client.lookup("user_id:ada"), {"pending": False})

    def test_a_note_that_may_be_stored_is_not_repeated(self) -> None:
        self.answers = [(429, {}, UNAVAILABLE), None, (200, {}, {})]
        with self.assertRaises(AcquaintError) as raised:
            self.client.record("user_id:ada", "Promise Made")
        self.assertEqual((raised.exception.code, len(self.requests)), ("unreachable", 2))

    def test_the_last_error_is_raised(self):
        self.answers = [(503, {}, UNAVAILABLE)] * 3
        with self.assertRaises(AcquaintError) as raised:
            self.client.lookup("user_id:ada")
        self.assertEqual((raised.exception.status, raised.exception.code), (503, "unavailable"))
        self.assertEqual(len(self.requests), 3)

    def test_other_errors_are_raised_at_once(self):
        error = {"success": False, "code": "unauthorized", "message": "the write key is unknown"}
        self.answers = [(401, {}, error)]
        with self.assertRaises(AcquaintError) as raised:
            self.client.identify("ada", {"firstName": "Ada"})
        self.assertEqual((raised.exception.status, raised.exception.code), (401, "unauthorized"))
        self.assertEqual(self.pauses(), [])

    def test_a_redirect_is_not_followed(self):
        self.answers = [(302, {"Location": self.url}, {})]
        with self.assertRaises(AcquaintError) as raised:
            self.client.lookup("user_id:ada")
        self.assertEqual(raised.exception.status, 302)
        self.assertEqual(len(self.requests), 1)

    def test_without_a_server_the_code_is_unreachable(self):
        with socket.socket() as silent, self.assertRaises(AcquaintError) as raised:
            silent.bind(("127.0.0.1", 0))
            Client(f"http://127.0.0.1:{silent.getsockname()[1]}", retries=1).lookup("user_id:ada")
        self.assertEqual((raised.exception.status, raised.exception.code), (0, "unreachable"))
        self.assertEqual(len(self.pauses()), 1)

    def test_keys_are_encoded_and_never_lead_to_another_route(self):
        self.answers = [(200, {}, {})]
        self.client.set_preference("phone:+1 555/1", "size", None)
        method, path, headers, body = self.requests[0]
        self.assertEqual(path, "/v1/profiles/phone%3A%2B1%20555%2F1/preferences/size")
        self.assertEqual((method, json.loads(body)), ("PUT", {"value": None}))
        self.assertEqual(headers["Authorization"], "Bearer token")
        with self.assertRaises(ValueError):
            self.client.remove_preference("user_id:ada", "..")


if __name__ == "__main__":
    unittest.main()
