"""Commands, waits and skips, and the files of deploy/ as their tools render them."""

import json
import os
import shutil
import subprocess
import tempfile
import time
import unittest
from pathlib import Path

import yaml

ROOT = Path(__file__).resolve().parents[2]
DEPLOY = ROOT / "deploy"
CHART = DEPLOY / "helm/acquaint"
UNIT = DEPLOY / "systemd/acquaint.service"
PROGRAM = Path(os.environ["ACQUAINT_TEST_BIN"])
TOOLS = Path(os.environ["ACQUAINT_TEST_SDK_DIR"]) / "deploy"
# Only a failing test waits this long.
WAIT_SECONDS = 120
MONITORING = {name: {"enabled": True} for name in ("serviceMonitor", "rules", "dashboards")}


def skip(name, reason):
    with open(os.environ.get("ACQUAINT_TEST_SKIPS_FILE", os.devnull), "a") as skips:
        print(f"{name}: {reason}", file=skips)
    raise unittest.SkipTest(f"SKIP {name}: {reason}")


def need(tool):
    return shutil.which(tool) or skip("deploy-tools", f"{tool} is not installed")


def run(tool, *arguments, check=True, **options):
    """The standard output of a command. A missing tool skips the test."""
    command = [need(tool), *map(str, arguments)]
    done = subprocess.run(command, capture_output=True, text=True, timeout=600, **options)
    assert not check or done.returncode == 0, f"{command}:\n{done.stdout}{done.stderr}"
    return done.stdout


def until(description, condition):
    """The first true result of a condition. Failed commands and connections are repeated."""
    deadline, failure = time.monotonic() + WAIT_SECONDS, None
    while time.monotonic() < deadline:
        try:
            if result := condition():
                return result
        except (AssertionError, OSError) as error:
            failure = error
        time.sleep(0.2)
    raise AssertionError(f"not within {WAIT_SECONDS} s: {description}") from failure


def temporary(test):
    return Path(test.enterContext(tempfile.TemporaryDirectory()))


def render(chart=CHART, **values):
    """The objects of the release `acquaint` in the namespace `shop`, by kind and name."""
    values = json.dumps({"image": {"repository": "example.com/acquaint"}, **values})
    text = run("helm", "template", "acquaint", chart, "-n", "shop", "-f", "-", input=values)
    objects = filter(None, yaml.safe_load_all(text))
    return {(found["kind"], found["metadata"]["name"]): found for found in objects}


def compose_services():
    command = ["docker-compose"]
    if not shutil.which("docker-compose") and run("docker", "compose", "version", check=False):
        command = ["docker", "compose"]
    text = run(*command, "--file", DEPLOY / "compose.yaml", "config", "--format=json")
    return json.loads(text)["services"]
