"""Runs the commands and configurations of the chart, the compose file and the unit."""

import json
import os
import re
import shlex
import shutil
import signal
import socket
import ssl
import subprocess
import unittest
import urllib.request
from pathlib import Path

import yaml

from containers import COMMAND, ENTRYPOINT, GATEWAY, IMAGE, Container, Engine
from pods import Pod, Release
from support import (
    DEPLOY, MONITORING, PROGRAM, ROOT, UNIT, WAIT_SECONDS, compose_services, need, render, run,
    skip, until,
)

MESSAGE = '{"type": "identify", "userId": "ada", "traits": {"firstName": "Augusta"}}\n'
engine = None


def setUpModule():
    global engine
    if not os.environ.get("ACQUAINT_TEST_PRIVATE"):
        skip("deploy-namespaces", "running the nodes needs Linux and root")
    need("dpkg-query")
    engine = Engine()


def status(container):
    text = container.execute("acquaint", "cluster", "status", "--json", check=False)
    assert text, "no status"
    return json.loads(text)


def voters(container):
    return {node["node"]: node for node in status(container)["nodes"] if node["role"] == "voter"}


def send(container):
    command = "cat >/tmp/ada.ndjson && acquaint import /tmp/ada.ndjson"
    container.execute("sh", "-c", command, input=MESSAGE)


def until_found(container):
    lookup = ["acquaint", "lookup", "user_id:ada"]
    until("the customer is found", lambda: "Augusta" in container.execute(*lookup))


def until_logged(container, text):
    until(f"{container.log.name} has `{text}`", lambda: text in container.log.read_text())


def get(url):
    direct = urllib.request.build_opener(urllib.request.ProxyHandler({}))
    with direct.open(url, timeout=10) as response:
        return response.read()


class Running(unittest.TestCase):
    """A test with a folder of its own. After a failure it prints the logs in it."""

    def run(self, result):
        self.work, self.containers = Path("/run") / type(self).__name__, []
        self.work.mkdir()
        before = len(result.failures + result.errors)
        super().run(result)
        if len(result.failures + result.errors) > before:
            for log in sorted(self.work.glob("*.log")):
                print(f"\n-- {log.name}", *log.read_text().splitlines()[-15:], sep="\n")
        shutil.rmtree(self.work, ignore_errors=True)

    def tearDown(self):
        for container in self.containers:
            if container.process:
                container.stop(signal.SIGKILL)


class Chart(Running):
    VALUES = {"monitoring": MONITORING, "stopDelaySeconds": 0, "config": {"anchors_groups": 2}}

    def test_the_pods_form_and_keep_one_cluster(self):
        self.release = Release(render(**self.VALUES))
        self.pods = [Pod(engine, self.release, index, self.work) for index in range(5)]
        self.containers = [container for pod in self.pods for container in pod.containers]
        first, second, third = self.pods[:3]
        self.form(first, second, third)
        cluster = status(first.node)["cluster"]

        # The node takes up to 15 seconds for the renewal, while the next steps run.
        self.release.issue(self.release.objects["Certificate", third.name]["spec"])
        third.update_volumes()
        self.restart(second, third)
        self.lose_disk(first, third)
        self.grow(first)
        renewed = ssl.PEM_cert_to_DER_cert(self.release.secrets[f"{third.name}-tls"]["tls.crt"])
        until("the new certificate is in use", lambda: self.scrape(third) == renewed)

        for pod in self.pods:
            until_found(pod.node)
            self.assertEqual(status(pod.node)["cluster"], cluster)
        self.assertEqual([node["draining"] for node in voters(first.node).values()].count(True), 1)

    def form(self, first, second, third):
        first.start()
        second.start()
        until_logged(first.sidecar, f"waiting for https://{third.host}")
        until("the node has started", lambda: first.probe("startup") and first.probe("liveness"))
        self.assertFalse(first.probe("readiness"))
        third.start()
        for pod in (first, second, third):
            until_logged(pod.sidecar, "has joined")
            until(f"{pod.name} is ready", lambda: pod.probe("readiness"))
        until("three voters", lambda: len(voters(first.node)) == 3)
        send(second.node)

    def restart(self, pod, other):
        """A restart ends the drain of the hook, but not that of an operator."""
        number = status(pod.node)["node"]

        def drained():
            pod.pre_stop()
            entry = voters(other.node)[number]
            return entry["draining"] and entry["leads"] == 0

        until("the hook drains the node", drained)
        pod.delete()
        pod.start()
        until("the drain ends", lambda: not voters(other.node)[number]["draining"])
        until("its file is deleted", lambda: not (pod.folder / "data/restarted").exists())

        until("a drain", lambda: pod.node.execute("acquaint", "cluster", "drain", number))
        until("it is applied", lambda: voters(pod.node)[number]["draining"])
        pod.delete()
        pod.start()
        until("the node is ready", lambda: pod.probe("readiness"))

    def lose_disk(self, pod, other):
        """The pod that formed the cluster forms no second one. It joins after the removal."""
        number = status(pod.node)["node"]
        pod.delete()
        shutil.rmtree(pod.folder)
        pod.start()
        until_logged(pod.sidecar, "remove that node first")
        self.assertFalse(status(pod.node)["formed"])

        def removed():
            other.node.execute("acquaint", "cluster", "remove", number, check=False)
            return all(node["node"] != number for node in status(other.node)["nodes"])

        until("the node is removed", removed)
        until_logged(pod.sidecar, "has joined")

    def grow(self, first):
        self.release.apply(render(**self.VALUES, replicas=5))
        for pod in self.pods[3:]:
            pod.start()
        until("five voters", lambda: len(voters(first.node)) == 5)

    def scrape(self, pod):
        """Reads the metrics as the ServiceMonitor describes. Returns the node's certificate."""
        [endpoint] = self.release.objects["ServiceMonitor", "acquaint"]["spec"]["endpoints"]
        name, secret = endpoint["tlsConfig"]["serverName"], endpoint["tlsConfig"]["ca"]["secret"]
        context = ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT)
        context.load_verify_locations(cadata=self.release.secrets[secret["name"]][secret["key"]])
        plain = socket.create_connection((pod.host, pod.ports[endpoint["port"]]), timeout=10)
        with context.wrap_socket(plain, server_hostname=name) as connection:
            certificate = connection.getpeercert(binary_form=True)
            connection.sendall(f"GET {endpoint['path']} HTTP/1.0\r\nHost: {name}\r\n\r\n".encode())
            with connection.makefile() as response:
                self.assertIn("acquaint_group_leader", response.read())
            return certificate


class Layout(Running):
    def test_the_pods_get_zones_roles_and_a_layout(self):
        values = {"readReplicas": [1], "layout": {"replicas": 1}, "zones": {"ofPods": ["given"]}}
        release = Release(render(**Chart.VALUES, **values))
        pods = [Pod(engine, release, index, self.work) for index in range(3)]
        self.containers = [container for pod in pods for container in pod.containers]
        for pod in pods:
            pod.start()
        until_logged(pods[0].sidecar, "layout 1 is in place")
        shown = json.loads(pods[2].node.execute("acquaint", "cluster", "layout", "show", "--json"))
        nodes = shown["current"]["nodes"]
        shares = [(node["zone"], node["readReplica"], node["anchorsGroups"]) for node in nodes]
        self.assertEqual(shares, [("given", False, 1), ("zone-1", True, 2), ("zone-2", False, 1)])


class Vendors(Running):
    def test_a_webhook_reaches_the_model_and_the_operator_erases_its_customer(self):
        page = (ROOT / "docs/operating/deploy.md").read_text()
        values = yaml.safe_load(re.search(r"```yaml\n(envSecrets.*?)```", page, re.S)[1])
        model = self.enterContext(socket.create_server((GATEWAY, 0)))
        model.settimeout(WAIT_SECONDS)
        [workspace] = values["config"]["workspace"]
        workspace["annotation"]["url"] = f"http://{GATEWAY}:{model.getsockname()[1]}/v1"
        release = Release(render(**values, replicas=1))
        secret = "the-secret-of-the-chat"
        release.secrets["vendors"] = {"CHAT_SECRET": secret, "MODEL_KEY": "the-model-key"}
        pod = Pod(engine, release, 0, self.work)
        self.containers = pod.containers
        pod.start()
        until_logged(pod.sidecar, "has joined")
        until("the node is ready", lambda: pod.probe("readiness"))

        url = f"https://{pod.host}:8080/v1/connectors/shop/chat?token={secret}"
        body = json.dumps({"user": "ada", "comment": "The parcel came late and was broken."})
        post = ["curl", "--fail", "--noproxy", "*", "--cacert", pod.folder / "tls/ca.crt"]
        until("the event is stored", lambda: run(*post, "--json", body, url))
        request = self.enterContext(model.accept()[0])
        self.assertIn(b"Bearer the-model-key", request.recv(4096))
        pod.node.execute("acquaint", "erase", "user_id:ada", "--yes", "--wait")


SECRET_FILES = ["secrets/token", "secrets/write-key", "grafana-secrets/password"]


class Compose(Running):
    def test_the_services_form_one_cluster_that_prometheus_scrapes(self):
        self.services = compose_services()
        self.named = {name: self.container(name) for name in self.services if name != "grafana"}
        self.containers = list(self.named.values())
        nodes = [self.named[f"node-{number}"] for number in (1, 2, 3)]
        self.up(nodes)
        members = voters(nodes[2]).keys()
        send(nodes[0])
        self.start_prometheus()

        for node in nodes:
            node.stop(signal.SIGKILL)
        self.up(nodes)
        self.assertEqual(voters(nodes[0]).keys(), members)
        until_found(nodes[2])
        files = nodes[0].execute("ls", "/etc/acquaint/tls").split()
        self.assertEqual(files, ["backup.key", "ca.crt", "tls.crt", "tls.key"])
        secrets = [self.work / name for name in SECRET_FILES]
        for file in secrets:
            self.assertRegex(file.read_text(), r"^[0-9a-f]{64}$")
            self.assertEqual(file.stat().st_mode & 0o777, 0o600)
        self.assertEqual(len({file.read_text() for file in secrets}), len(secrets))
        # A cluster that was formed with another token starts, too.
        secrets[0].write_text("not-the-token-of-the-cluster")
        self.assertEqual(self.start("cluster").wait(), 0)

        provisioned = yaml.safe_load((DEPLOY / "compose/grafana-source.yml").read_text())
        [source] = provisioned["datasources"]

        def api(path):
            return json.loads(get(f"{source['url']}/api/v1/{path}"))["data"]

        query = "query?query=sum(up%7Bjob='acquaint'%7D)==3"
        until("three nodes are scraped", lambda: api(query)["result"])
        groups = yaml.safe_load((DEPLOY / "prometheus/alerts.yml").read_text())["groups"]
        self.assertEqual(len(api("rules")["groups"]), len(groups))

    def container(self, name):
        service, mounts = self.services[name], []
        engine.add_host(name)
        for volume in service["volumes"]:
            source, covered = self.work / volume["source"], engine.image / volume["target"][1:]
            if volume["type"] == "volume" and not source.exists():
                source.mkdir()
                # A new volume has the owner of its folder in the image.
                if covered.exists():
                    os.chown(source, covered.stat().st_uid, covered.stat().st_gid)
            mounts.append((source, volume["target"], volume.get("read_only")))
        for number, target in enumerate(service.get("tmpfs", [])):
            source = self.work / f"{name}-tmpfs-{number}"
            source.mkdir()
            source.chmod(0o1777)
            mounts.append((source, target, False))
        return Container(
            engine, name, self.work / f"{name}.log", service.get("environment", {}), mounts,
            service.get("user", IMAGE["USER"]), service.get("working_dir", IMAGE["WORKDIR"]),
            service.get("cap_add", []),
        )

    def start(self, name):
        service = self.services[name]
        command = (service.get("entrypoint") or ENTRYPOINT) + (service.get("command") or COMMAND)
        self.named[name].start(command)
        return self.named[name]

    def up(self, nodes):
        self.assertEqual(self.start("certificates").wait(), 0)
        for node in nodes:
            self.start(node.host)
        self.assertEqual(self.start("cluster").wait(), 0)
        for node in nodes:
            check = self.services[node.host]["healthcheck"]["test"][1:]
            until(f"{node.host} is healthy", lambda: node.execute(*check))
            until("three voters", lambda: len(voters(node)) == 3)

    def start_prometheus(self):
        """Starts the program of this system in place of that of the image, with its user."""
        container = self.named["prometheus"]
        container.user, container.directory = "65534:65534", "/prometheus"
        os.chown(self.work / "prometheus", 65534, 65534)
        container.mounts += [(need("prometheus"), "/bin/prometheus", True), ("/lib", "/lib", True)]
        container.start(["prometheus", *self.services["prometheus"]["command"]])


def unit_values(key):
    return re.findall(rf"^{key}=(.*)", UNIT.read_text(), re.M)


def system_calls(name):
    """The system calls of a set of systemd."""
    if not name.startswith("@"):
        return {name}
    members = re.findall(r"^ +([@\w-]+)$", run("systemd-analyze", "syscall-filter", name), re.M)
    return set().union(*map(system_calls, members))


class Unit(Running):
    def test_a_node_notifies_reloads_and_stays_within_the_filters(self):
        notifications = self.enterContext(socket.socket(socket.AF_UNIX, socket.SOCK_DGRAM))
        notifications.bind(str(self.work / "notify"))
        notifications.settimeout(WAIT_SECONDS)
        environment = {"ACQUAINT_CONFIG": str(ROOT / "config/acquaint.toml")}
        options = {"cwd": self.work, "env": environment}
        start, *reloads = (
            shlex.split(line.replace("/usr/local/bin/acquaint", shlex.quote(str(PROGRAM))))
            for line in unit_values("ExecStart") + unit_values("ExecReload")
        )
        trace, log = self.work / "trace", self.enterContext((self.work / "node.log").open("w"))
        strace = [need("strace"), "-f", "-o", trace, "-E", f"NOTIFY_SOCKET={self.work}/notify"]
        tracer = subprocess.Popen(strace + start, stdout=log, stderr=log, **options)
        self.addCleanup(tracer.kill)

        def receive(state):
            while state not in notifications.recv(4096).decode().split():
                pass

        receive("READY=1")
        environment["MAINPID"] = run("pgrep", "--parent", tracer.pid).strip()
        for command in reloads:
            run(*command, **options)
        until("the node is ready", lambda: get("http://127.0.0.1:8080/health/ready"))
        run(PROGRAM, "import", "-", input=MESSAGE, **options)
        until("a search", lambda: "Augusta" in run(PROGRAM, "search", "augusta", **options))
        get("http://127.0.0.1:8080/metrics")
        os.kill(int(environment["MAINPID"]), signal.SIGTERM)
        receive("STOPPING=1")
        self.assertEqual(tracer.wait(WAIT_SECONDS), 0)

        text = trace.read_text()
        allowed, denied = unit_values("SystemCallFilter")
        used = set(re.findall(r"^\d+ +(\w+)\(", text, re.M))
        self.assertIn("fdatasync", used)
        self.assertEqual(used - (system_calls(allowed) - system_calls(denied[1:])), set())
        families = set(re.findall(r" socket\((\w+)", text))
        self.assertLessEqual(families, set(unit_values("RestrictAddressFamilies")[0].split()))
        self.assertFalse("PROT_WRITE|PROT_EXEC" in text, "MemoryDenyWriteExecute")
