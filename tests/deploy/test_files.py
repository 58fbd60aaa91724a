"""Validates the files of deploy/ with the tools that read them."""

import json
import re
import tomllib
import unittest
from pathlib import Path

import kubernetes_validate
import yaml

from support import (
    CHART, DEPLOY, MONITORING, PROGRAM, ROOT, TOOLS, UNIT, compose_services, render, run, skip,
    temporary,
)

# The oldest version of Chart.yaml, and the newest one with schemas.
KUBERNETES = ["1.27", "1.37"]
MODELS = {"cert-manager.io/v1": "cert-manager", "monitoring.coreos.com/v1": "prometheus-operator"}
VALIDATE_MODELS = """
import { readFileSync } from 'node:fs'
for (const [models, object] of JSON.parse(readFileSync(0))) {
  const module = await import(`@kubernetes-models/${models}/${object.apiVersion}/${object.kind}`)
  new module[object.kind](object).validate()
}
"""
OTHER_VALUES = yaml.safe_load(Path(__file__).with_name("values.yaml").read_text())
SMALLEST = {
    "maintenance": True,
    "replicas": 1,
    "tls": {"certManager": {"enabled": False}},
    "networkPolicy": {"enabled": False},
}


class Chart(unittest.TestCase):
    def test_lint_and_version(self):
        run("helm", "lint", "--strict", CHART, "--set", "image.repository=example.com/acquaint")
        chart = yaml.safe_load((CHART / "Chart.yaml").read_text())
        package = tomllib.loads((ROOT / "Cargo.toml").read_text())["workspace"]["package"]
        self.assertEqual({chart["version"], chart["appVersion"]}, {package["version"]})

    def test_objects_match_their_schemas(self):
        custom = []
        for values in ({}, OTHER_VALUES, SMALLEST):
            for found in render(**values).values():
                if found["apiVersion"] in MODELS:
                    custom.append([MODELS[found["apiVersion"]], found])
                    continue
                for version in KUBERNETES:
                    kubernetes_validate.validate(found, version, strict=True)
        if not (TOOLS / "npm/installed").exists():
            skip("deploy-tools", "the schemas of the operators are not installed")
        script = ["--input-type=module", "--eval", VALIDATE_MODELS]
        run("node", *script, input=json.dumps(custom), cwd=TOOLS / "npm")

    def test_invalid_values_are_refused(self):
        for values, message in [
            ({"replicas": 2}, "replicas"),
            ({"layout": {"replicas": 5}}, "exceeds the 3 pods"),
            ({"replicas": 4, "readReplicas": [4]}, "readReplicas has pod 4"),
            ({"backup": {"url": "s3://bucket"}}, "backup.keySecret"),
            ({"backup": {"url": "file:///backup", "keySecret": "key"}}, "backup.claim"),
            ({"serviceAccount": {"create": False, "annotations": {"a": "b"}}}, "needs service"),
            ({"replicaCount": 3}, "replicaCount"),
            ({"image": {}}, "image.repository is missing"),
            ({"config": {"workspace": []}}, "workspace"),
            ({"tls": {"clusterName": "Shop"}}, "clusterName"),
        ]:
            self.assertRaisesRegex(AssertionError, message, render, **values)

    def test_the_configuration_keeps_values_and_types(self):
        files = render(**OTHER_VALUES)["ConfigMap", "acquaint"]["data"]
        config, given = tomllib.loads(files["acquaint.toml"]), OTHER_VALUES["config"]
        self.assertEqual(repr(config["cache_bytes"]), repr(given["cache_bytes"]))
        self.assertEqual(config["http"], {**given["http"], "health_listen": "[::]:8079"})
        del config["workspace"][0]["token"][:2]
        self.assertEqual(config["workspace"], given["workspace"])

    def test_pods_restart_for_the_configuration_but_not_for_replicas(self):
        def template(**values):
            return render(**values)["StatefulSet", "acquaint"]["spec"]["template"]

        self.assertEqual(template(), template(replicas=5))
        self.assertNotEqual(template(), template(config={"cache_bytes": 1 << 30}))

    def test_the_pods_have_the_chosen_service_account(self):
        for values, name, is_created in [
            ({"create": True}, "acquaint", True),
            ({"create": True, "name": "stores"}, "stores", True),
            ({"create": False, "name": "stores"}, "stores", False),
            ({}, "default", False),
            (None, "default", False),
        ]:
            objects = render(serviceAccount=values)
            pod = objects["StatefulSet", "acquaint"]["spec"]["template"]["spec"]
            self.assertEqual(pod["serviceAccountName"], name)
            self.assertEqual(("ServiceAccount", name) in objects, is_created)

    def test_selectors_find_the_pods_also_before_they_are_ready(self):
        objects = render(monitoring=MONITORING)
        nodes = objects["StatefulSet", "acquaint"]["spec"]
        headless = objects["Service", nodes["serviceName"]]
        self.assertEqual(nodes["podManagementPolicy"], "Parallel")
        self.assertTrue(headless["spec"]["publishNotReadyAddresses"])
        for (kind, _), found in objects.items():
            if selector := found.get("spec", {}).get("selector"):
                target = headless if kind == "ServiceMonitor" else nodes["template"]
                labels = selector.get("matchLabels", selector)
                self.assertLessEqual(labels.items(), target["metadata"]["labels"].items())

    def test_rules_and_dashboards_are_those_of_the_repository(self):
        objects = render(monitoring=MONITORING)
        rules = yaml.safe_load((DEPLOY / "prometheus/alerts.yml").read_text())
        self.assertEqual(objects["PrometheusRule", "acquaint"]["spec"], rules)
        dashboards = {
            name.removeprefix("acquaint-"): json.loads(text)
            for found in objects.values()
            if "grafana_dashboard" in found["metadata"]["labels"]
            for name, text in found["data"].items()
        }
        files = DEPLOY.glob("grafana/*.json")
        self.assertEqual(dashboards, {file.name: json.loads(file.read_text()) for file in files})

    def test_the_values_in_the_documentation_are_valid(self):
        page = (ROOT / "docs/operating/deploy.md").read_text()
        for block in re.findall(r"```yaml\n(.*?)```", page, re.S):
            render(**yaml.safe_load(block))


class Compose(unittest.TestCase):
    def test_ports_are_on_loopback_and_mounted_files_exist(self):
        for service in compose_services().values():
            for port in service.get("ports", []):
                self.assertEqual(port["host_ip"], "127.0.0.1")
            for volume in service["volumes"]:
                self.assertTrue(volume["type"] != "bind" or Path(volume["source"]).exists(), volume)

    def test_grafana_is_provisioned_from_the_folder_of_the_dashboards(self):
        grafana = compose_services()["grafana"]
        mounted = {volume["target"]: Path(volume["source"]) for volume in grafana["volumes"]}
        providers = mounted["/etc/grafana/provisioning/dashboards/acquaint.yml"]
        [provider] = yaml.safe_load(providers.read_text())["providers"]
        self.assertEqual(mounted[provider["options"]["path"]], DEPLOY / "grafana")
        home = Path(grafana["environment"]["GF_DASHBOARDS_DEFAULT_HOME_DASHBOARD_PATH"])
        self.assertTrue((mounted[str(home.parent)] / home.name).exists())
        # Grafana refuses a folder with repeated ids or titles.
        dashboards = [json.loads(file.read_text()) for file in DEPLOY.glob("grafana/*.json")]
        for key in ("uid", "title"):
            self.assertEqual(len({dashboard[key] for dashboard in dashboards}), len(dashboards))


class Image(unittest.TestCase):
    def test_lint(self):
        self.assertEqual(run("dockerfile-utils", "lint", DEPLOY / "container/Containerfile"), "")

    def test_scripts(self):
        for scripts in ("deploy/*/*.sh", "tests/deploy/*.sh", "tests/containers/*.sh"):
            run("shellcheck", "--external-sources", *ROOT.glob(scripts), cwd=ROOT)

    def test_the_context_has_the_files_that_the_program_embeds(self):
        context = re.findall(r"^!(.*)", (ROOT / ".dockerignore").read_text(), re.M)
        embedded = re.compile(r'include_(?:str|bytes)!\(\s*(concat!\(\s*env!\S+\s*"/|")([^"]+)')
        for crate in (manifest.parent for manifest in ROOT.glob("crates/**/Cargo.toml")):
            for source in crate.glob("src/**/*.rs"):
                text = "" if "tests" in str(source.relative_to(crate)) else source.read_text()
                for start, path in embedded.findall(text.partition("#[cfg(test)]\nmod tests {")[0]):
                    file = ((source.parent if start == '"' else crate) / path).resolve()
                    self.assertTrue(any(file.is_relative_to(ROOT / part) for part in context), file)


class Workflows(unittest.TestCase):
    def test_workflows_pass_actionlint(self):
        run("actionlint", *ROOT.glob(".github/workflows/*.yml"), cwd=ROOT)

    def test_the_release_workflow_has_the_compiler_of_the_image(self):
        workflow = yaml.safe_load((ROOT / ".github/workflows/release.yml").read_text())
        job = workflow["jobs"]["archives"]
        base = re.search(r"^ARG BASE=(.*)", (DEPLOY / "container/Containerfile").read_text(), re.M)
        self.assertEqual(job["container"], base[1])
        self.assertIn(f":{job['env']['RUSTUP_TOOLCHAIN']}-", base[1])


class Unit(unittest.TestCase):
    def test_it_is_valid_and_hardened(self):
        unit = temporary(self) / UNIT.name
        unit.write_text(UNIT.read_text().replace("/usr/local/bin/acquaint", str(PROGRAM)))
        run("systemd-analyze", "verify", "--recursive-errors=no", unit)
        # An exposure of at most 1.6 of 10.
        run("systemd-analyze", "security", "--offline=true", "--threshold=16", unit)

    def test_its_user_is_created(self):
        run("systemd-sysusers", "--dry-run", f"--root={temporary(self)}", "-",
            input=UNIT.with_name("sysusers.conf").read_text())
