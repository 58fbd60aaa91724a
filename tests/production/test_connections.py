"""Commands tell the faults of a connection apart, and wait only for a node that may be starting."""

import json
import ssl
import threading
import time
from http.server import BaseHTTPRequestHandler, HTTPServer
from socketserver import BaseRequestHandler, TCPServer

from shell import Shell, free_ports

TLS = "--set tls.certificate_file=certs/n.crt --set tls.key_file=certs/n.key"
CA = "--ca-file certs/ca.crt"


class Connections(Shell):
    def test_each_fault_has_its_advice(self) -> None:
        plain, secure, mutual = (f"127.0.0.1:{port}" for port in free_ports(3))
        self.sh(f"""acquaint cert create-ca; acquaint cert create-ca --dir other
            acquaint cert create-node n 127.0.0.1; acquaint cert create-client c
            acquaint serve --listen {plain} --data-dir plain &
            acquaint serve --listen {secure} --data-dir secure {TLS} &
            acquaint serve --listen {mutual} --data-dir mutual {TLS} \\
                --set tls.ca_file=certs/ca.crt --set tls.require_client_certificate=true &
            acquaint cluster status --url http://{plain}
            acquaint cluster status --url https://{secure} {CA}
            acquaint cluster status --url https://{mutual} {CA} \\
                --client-certificate-file certs/client.c.crt \\
                --client-key-file certs/client.c.key""")
        for flags, expected in [
            (f"http://{secure}", "this port uses TLS: begin the address with https://"),
            (f"https://{plain}", "this port does not use TLS: begin the address with http://"),
            (f"https://{secure}", "set ACQUAINT_CA_FILE"),
            (f"https://{secure} --ca-file other/ca.crt", "set ACQUAINT_CA_FILE"),
            (f"https://{secure.replace('127.0.0.1', 'localhost')} {CA}", "does not name this host"),
            (f"https://{mutual} {CA}", "set ACQUAINT_CLIENT_CERTIFICATE_FILE"),
        ]:
            for command in ("cluster init", "lookup user_id:u", "context user_id:u", "status"):
                with self.subTest(f"{command} --url {flags}"):
                    printed = self.sh(f"acquaint {command} --url {flags}", 1)
                    self.assertIn(expected, printed)
                    self.assertNotRegex(printed, "running|waiting")

    def test_a_refusal_without_its_alert_names_the_client_certificate(self) -> None:
        self.sh("acquaint cert create-ca; acquaint cert create-node n 127.0.0.1")
        tls = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
        tls.load_cert_chain(self.work / "certs/n.crt", self.work / "certs/n.key")

        class Node(BaseRequestHandler):
            def handle(self) -> None:
                tls.wrap_socket(self.request, server_side=True).close()

        node = self.enterContext(TCPServer(("127.0.0.1", 0), Node))
        threading.Thread(target=node.serve_forever).start()
        self.addCleanup(node.shutdown)
        url = f"https://127.0.0.1:{node.server_address[1]}"
        for command in ("lookup user_id:u", "status"):
            printed = self.sh(f"acquaint {command} --url {url} {CA}", 1)
            self.assertIn("the connection ended without a response", printed)
            self.assertIn("set ACQUAINT_CLIENT_CERTIFICATE_FILE", printed)

    def test_a_stopped_node_is_reported_after_the_stated_time(self) -> None:
        url = f"http://127.0.0.1:{free_ports(1)[0]}"
        for command, waits in [
            ("cluster status", True),
            ("cluster status --no-wait", False),
            ("lookup user_id:u", False),
            ("status", False),
        ]:
            began = time.monotonic()
            printed = self.sh(f"acquaint {command} --url {url}", 1)
            self.assertIn("no node is running at this address", printed)
            self.assertEqual(time.monotonic() - began >= 10, waits, command)
            self.assertEqual("waiting up to 10 s" in printed, waits, printed)

    def test_the_status_waits_for_each_step_of_a_start(self) -> None:
        opening = {"code": "unavailable", "message": "the node is starting: repeat", "docs": ""}
        ready = {"cluster": "c", "program": "1", "formed": True, "ready": True, "commands": 1}
        ready |= {"nodes": [], "groups": []}
        behind = ready | {"ready": False, "problems": ["the node is starting: it catches up"]}
        full = ready | {"ready": False, "problems": ["the disk is full"]}
        responses = [(503, {"error": opening}), (200, behind), (200, behind), (200, full)]

        class Node(BaseHTTPRequestHandler):
            def do_GET(self) -> None:
                status, body = responses.pop(0)
                self.send_response_only(status)
                self.end_headers()
                self.wfile.write(json.dumps(body).encode())

        node = self.enterContext(HTTPServer(("127.0.0.1", 0), Node))
        threading.Thread(target=node.serve_forever).start()
        self.addCleanup(node.shutdown)
        url = f"http://127.0.0.1:{node.server_port}"
        printed = self.sh(f"acquaint cluster status --json --url {url} 2>/dev/null", 1)
        self.assertEqual(json.loads(printed)["problems"], ["the disk is full"])
