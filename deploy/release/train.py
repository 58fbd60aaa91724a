#!/usr/bin/env python3
"""Runs the load from which an instrumented program collects its counts; tune.sh runs it.

One node and then a cluster with TLS receive a generated shop, the workloads of `acquaint bench`,
and the other frequent requests. The compiler optimizes code that never ran here for size, so a new
frequent request belongs here.
"""

import argparse
import contextlib
import http.client
import json
import os
import socket
import ssl
import subprocess
import sys
import tempfile
import time
from pathlib import Path
from urllib.parse import quote, urlsplit

ROOT = Path(__file__).resolve().parents[2]
# The keys of config/cluster.
TOKEN = "operator-0000-change-me"
WRITE_KEY = "server-0000-change-me"
# The benchmarks use seed 1, and should not measure the requests of the training.
SEED = 47
START_SECONDS_MAX = 120
STOP_SECONDS_MAX = 120
CUSTOMERS_READ = 200
VIEWS = ["", "/preferences", "/timeline", "/context?topic=order", "/graph"]


def free_address():
    with socket.create_server(("127.0.0.1", 0)) as listener:
        return f"127.0.0.1:{listener.getsockname()[1]}"


class Training:
    def __init__(self, program, counts, work, scale):
        self.program, self.counts, self.work, self.scale = program, counts, work, scale
        self.certificates = work / "certs"
        # A variable of the caller could name a real node.
        self.environment = {
            name: value for name, value in os.environ.items() if not name.startswith("ACQUAINT_")
        }

    def scaled(self, number):
        return max(1, round(number * self.scale))

    def run(self, *arguments):
        """Runs a command of the program as a client, whose counts are discarded."""
        environment = self.environment | {
            "ACQUAINT_TOKEN": TOKEN,
            "ACQUAINT_WRITE_KEY": WRITE_KEY,
            "ACQUAINT_CA_FILE": str(self.certificates / "ca.crt"),
            "LLVM_PROFILE_FILE": os.devnull,
        }
        words = [str(word) for word in arguments]
        done = subprocess.run(
            [self.program, *words], cwd=self.work, env=environment, capture_output=True, text=True
        )
        if done.returncode != 0:
            sys.exit(f"train: `{' '.join(words)}` failed:\n{done.stdout}{done.stderr}")
        return done.stdout

    @contextlib.contextmanager
    def node(self, name, is_member):
        """Runs a node, and yields its URL. It writes its counts when it exits."""
        address, peer = free_address(), free_address()
        url = f"{'https' if is_member else 'http'}://{address}"
        settings = {
            "listen": address,
            "tls.certificate_file": self.certificates / f"{name}.crt",
            "tls.key_file": self.certificates / f"{name}.key",
            "tls.ca_file": self.certificates / "ca.crt",
            "cluster.peer_listen": peer,
            "cluster.peer_address": peer,
            "cluster.http_address": url,
        }
        if is_member:
            self.run("cert", "create-node", name, "127.0.0.1", "--dir", self.certificates)
        else:
            settings = dict.fromkeys(settings, "") | {"listen": address}
        command = [self.program, "serve", "--config", ROOT / "config/cluster/node-1.toml"]
        command += ["--data-dir", self.work / name]
        command += [f"--set={key}={value}" for key, value in settings.items()]
        environment = self.environment | {"LLVM_PROFILE_FILE": f"{self.counts}/{name}.profraw"}
        log = self.work / f"{name}.log"
        with log.open("w") as output:
            process = subprocess.Popen(command, env=environment, stdout=output, stderr=output)
        try:
            self.wait(url, "/health/live")
            yield url
            process.terminate()
            if process.wait(STOP_SECONDS_MAX) != 0:
                sys.exit(f"train: {name} exited with code {process.returncode}")
            if "the store is still open" in log.read_text():
                sys.exit(f"train: cannot use {name}: it exited without writing its counts")
        except BaseException:
            process.kill()
            process.wait()
            print(f"the end of the log of {name}:\n{log.read_text()[-2000:]}", file=sys.stderr)
            raise

    def get(self, url, path):
        """The status of a request."""
        parts = urlsplit(url)
        if parts.scheme == "https":
            context = ssl.create_default_context(cafile=self.certificates / "ca.crt")
            connection = http.client.HTTPSConnection(parts.netloc, context=context)
        else:
            connection = http.client.HTTPConnection(parts.netloc)
        with contextlib.closing(connection):
            connection.request("GET", path, headers={"Authorization": f"Bearer {TOKEN}"})
            response = connection.getresponse()
            response.read()
            return response.status

    def wait(self, url, path):
        deadline = time.monotonic() + START_SECONDS_MAX
        while time.monotonic() < deadline:
            with contextlib.suppress(ConnectionError):
                if self.get(url, path) == 200:
                    return
            time.sleep(0.1)
        sys.exit(f"train: {url}{path} did not answer with 200 within {START_SECONDS_MAX} s")

    def shop(self, url):
        """Imports customers with texts, orders and shared devices, and reads them in each way."""
        sample = self.work / "shop.ndjson"
        self.run("generate", "--customers", self.scaled(2000), "--seed", SEED, "--out", sample)
        self.run("import", sample, "--url", url)
        self.wait(url, "/v1/search?q=order&consistency=strong")
        with sample.open() as lines:
            messages = (json.loads(line) for line in lines)
            people = {one["userId"]: one["traits"] for one in messages if is_introduction(one)}
        for login, traits in list(people.items())[:CUSTOMERS_READ]:
            key = quote(f"user_id:{login}", safe="")
            paths = [f"/v1/profiles/{key}{view}" for view in VIEWS]
            paths += [f"/v1/search?q={quote(text)}" for text in (traits["email"], "late delivery")]
            for path in paths:
                status = self.get(url, path)
                if status != 200:
                    sys.exit(f"train: {path} answered with {status}")
        self.run("export", "--url", url, "--output", self.work / "export.ndjson")

    def workloads(self, urls, profiles, workloads):
        common = ["--seed", SEED, *(f"--url={url}" for url in urls)]
        self.run("bench", "load", "--profiles", self.scaled(profiles), "--talkers", 64, *common)
        times = ["--duration", 3 * self.scale, "--warm-up", 0]
        for workload in workloads:
            self.run("bench", "run", *workload.split(), *times, *common)

    def one_node(self):
        names = [line.split()[0] for line in self.run("bench", "list").splitlines()]
        batches = [f"{name} --batch 100 --connections 4" for name in names if "ingest" in name]
        with self.node("alone", is_member=False) as url:
            self.wait(url, "/health/ready")
            self.shop(url)
            self.workloads([url], 30_000, [*names, *batches, "ingest-known --connections 1"])

    def three_nodes(self):
        with contextlib.ExitStack() as nodes:
            urls = [nodes.enter_context(self.node(f"node-{n}", is_member=True)) for n in (1, 2, 3)]
            self.run("cluster", "init", "--url", urls[0])
            for url in urls[1:]:
                self.run("cluster", "join", "--url", url, "--member", urls[0])
            for url in urls:
                self.wait(url, "/health/ready")
            names = ["ingest-known", "ingest-omnichannel", "mixed-50-50", "lookup-strong"]
            self.workloads(urls, 2_000, names * 3)


def is_introduction(message):
    return "userId" in message and "email" in message.get("traits", {})


def main():
    parser = argparse.ArgumentParser(description=__doc__.splitlines()[0])
    parser.add_argument("program", type=Path)
    parser.add_argument("counts", type=Path, help="the folder for the counts of the nodes")
    parser.add_argument("--scale", type=float, default=1, help="the factor of sizes and times")
    arguments = parser.parse_args()
    program, counts = arguments.program.resolve(), arguments.counts.resolve()
    with tempfile.TemporaryDirectory() as work:
        training = Training(program, counts, Path(work), arguments.scale)
        training.run("cert", "create-ca", "--dir", training.certificates)
        print("train: one node", flush=True)
        training.one_node()
        print("train: three nodes", flush=True)
        training.three_nodes()


if __name__ == "__main__":
    main()
