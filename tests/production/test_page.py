"""Runs every shell block of docs/operating/production.md, in order.

A host is a loopback address and a folder, to which the paths of the system are moved. Scripts stand
in for ssh, systemd and the commands that need root.
"""

import os
import re
import sys
import unittest

from shell import ROOT, Shell, free_ports

NODES = {"node-1": "127.0.0.1", "node-2": "127.0.0.2", "node-3": "127.0.0.3"}
STAND_INS = {
    "ssh": 'HOST="$HOME/$1" exec sh -c "$2"',
    "id": "echo 0",
    "chown": ":",
    "systemd-sysusers": ":",
    "runuser": 'shift 3; exec "$@"',
    # Unlike systemd, it returns before the node listens, so the next command has to wait.
    "systemctl": """[ "$1" = enable ] && [ ! -e "$HOST/pid" ] || exit 0
        unit="$HOST/etc/systemd/system/acquaint.service"
        export "$(sed -n 's/^Environment=//p' "$unit")"
        (sleep 1; exec $(sed -n 's/^ExecStart=//p' "$unit")) >>"$HOST/log" 2>&1 </dev/null &
        echo $! >"$HOST/pid"
    """,
}


@unittest.skipUnless(sys.platform == "linux", "only Linux has several loopback addresses")
class Page(Shell):
    def setUp(self) -> None:
        super().setUp()
        for name, script in STAND_INS.items():
            (self.work / "bin" / name).write_text(f"#!/bin/sh\n{script}\n")
            (self.work / "bin" / name).chmod(0o755)
        for host in NODES.values():
            self.sh(f"mkdir -p {host}/etc {host}/usr/local; ln -s $PWD/bin {host}/usr/local/bin")
        self.port, self.peer_port, self.drill_port = free_ports(3)

    def local(self, text: str) -> str:
        for name, host in NODES.items():
            text = text.replace(f"{name}.internal", host)
        text = text.replace(":8080", f":{self.port}").replace(":8090", f":{self.drill_port}")
        return text.replace("/mnt/backup", f"{self.work}/backup")

    def set_up(self, command: str) -> str:
        """Runs `cluster setup`, and moves the paths in the files of each node to its folder."""
        for name, host in NODES.items():
            command = command.replace(f"{name}.internal", host)
        printed = self.sh(f"{command} --port {self.port} --peer-port {self.peer_port}")
        for name, host in NODES.items():
            for file in (self.work / "cluster/nodes" / name).iterdir():
                system = r"(?<=[\s\"'=])/(?=etc/|var/lib/|usr/local/)"
                text = re.sub(system, f"{self.work}/{host}/", file.read_text())
                file.write_text(text.replace("/mnt/backup", f"{self.work}/backup"))
        return printed

    def admin(self, script: str, code: int = 0) -> str:
        return self.sh(f". cluster/env\n{self.local(script)}", code)

    def test_the_page_leads_to_a_restored_customer(self) -> None:
        page = (ROOT / "docs/operating/production.md").read_text()
        create, check, drain, drill, renew = re.findall(r"```sh\n(.*?)```", page, re.DOTALL)
        setup, *steps = create.splitlines()
        self.assertEqual(len(steps), 4, "the page promises five commands")
        hints = re.findall(r"^  (.*)", self.set_up(setup), re.MULTILINE)
        self.assertEqual(hints, [self.local(step) for step in steps])

        self.assertIn("mount the share", self.sh(steps[0], 1))
        (self.work / "backup").mkdir()
        created = self.sh(self.local("\n".join(steps)))
        self.assertRegex(created, r"node \d+ \(node-3\) at https://\S+ votes in every group")
        self.assertIn("the base is complete", created)
        for host in NODES.values():
            for secret in ("node.key", "backup.key", "token", "write-key"):
                mode = (self.work / host / "etc/acquaint" / secret).stat().st_mode
                self.assertEqual(mode & 0o777, 0o600, secret)
            checked = self.sh(f"acquaint config check --config {host}/etc/acquaint/acquaint.toml")
            self.assertNotIn("warning", checked)
        # Every step after the first can be repeated.
        self.sh(self.local("\n".join(steps)))

        voters = re.findall(r"^\d+ +(\S+) +voter", self.admin(check), re.MULTILINE)
        self.assertEqual(voters, list(NODES))
        self.assertRegex(self.admin(drain), r"node \d+ \(node-2\) leads no group")
        self.assertRegex(self.admin(drill), r"Traits +name +Ada")
        self.assertIn("wrote cluster/authority/node-1.crt", self.admin(renew))
        self.check_names()
        self.check_a_lost_first_node(steps[2])

    def check_names(self) -> None:
        moved = self.admin("acquaint cluster transfer-leader registry node-3")
        self.assertIn("(node-3) leads registry", moved)
        self.assertIn(
            "unknown node `node-4`: expected an id, or one of node-1, node-2, node-3",
            self.admin("acquaint cluster drain node-4", 3),
        )

    def check_a_lost_first_node(self, init: str) -> None:
        self.sh("kill -9 $(cat 127.0.0.1/pid); rm 127.0.0.1/pid; mv 127.0.0.1/var 127.0.0.1/lost")
        # The other nodes know the name of a stopped one.
        removed = self.admin("acquaint cluster remove node-1 --url https://node-2.internal:8080")
        self.assertIn("node 1 (node-1) is removed", removed)
        self.sh("sh cluster/install.sh")
        self.assertIn("already belongs to one", self.admin(init, 1))
        self.assertIn("--member https://<member>", self.admin("acquaint cluster status", 1))

    def test_no_other_user_of_a_host_can_read_the_unpacked_secrets(self) -> None:
        self.set_up(f"acquaint cluster setup --backup file:///mnt/backup {' '.join(NODES.values())}")
        report = 'cd "$(dirname "$0")"; stat -c "%a %u" "$TMPDIR"/* token'
        for name in NODES:
            folder = self.work / "cluster/nodes" / name
            (folder / "install.sh").write_text(report)
            folder.chmod(0o755)
            if os.geteuid() == 0:
                os.chown(folder / "token", 1000, 1000)
        printed = self.sh('mkdir unpacked; TMPDIR="$PWD/unpacked" sh cluster/install.sh')
        private = [f"700 {os.geteuid()}", f"600 {os.geteuid()}"]
        self.assertEqual(re.findall(r"^\d+ \d+$", printed, re.MULTILINE), private * len(NODES))
        self.assertEqual(self.sh("ls unpacked"), "")

    def test_the_installation_replaces_nothing(self) -> None:
        hosts = " ".join(NODES.values())
        self.set_up(f"acquaint cluster setup --backup file:///mnt/backup {hosts}")
        self.sh("mkdir -p backup 127.0.0.1/var/lib/acquaint/data")
        self.assertIn("needs an empty data directory", self.sh("sh cluster/install.sh", 1))
        self.sh("mkdir 127.0.0.1/etc/acquaint; echo mine >127.0.0.1/etc/acquaint/node.key")
        self.assertIn("does not have the key of this node", self.sh("sh cluster/install.sh", 1))
        self.assertEqual(self.sh("find 127.*/etc -type f -exec cat {} +"), "mine\n")
