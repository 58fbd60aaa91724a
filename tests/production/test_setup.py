"""The files and the errors of `acquaint cluster setup`."""

import shlex
import shutil
import tomllib

from shell import ROOT, Shell

SETUP = "acquaint cluster setup"
HOSTS = "a.internal b.internal c.internal"
BACKUP = "--backup file:///mnt/backup"


class Setup(Shell):
    def text(self, path: str) -> str:
        return (self.work / path).read_text()

    def test_secrets_are_fresh_and_private(self) -> None:
        self.sh("echo AWS_SECRET_ACCESS_KEY=x >s3")
        for folder in ("one", "two"):
            flags = f"--backup s3://b/p --environment s3 --dir {folder}"
            self.sh(f"umask 0; {SETUP} {HOSTS} {flags}")
        names = ("token", "write-key", "backup.key", "authority/ca.key", "nodes/a/node.key")
        secrets = {self.text(f"{folder}/{name}") for folder in ("one", "two") for name in names}
        self.assertEqual(len(secrets), 10)
        secrets.add(self.text("s3"))
        self.assertEqual(self.text("one/nodes/c/environment"), self.text("s3"))
        self.assertEqual((self.work / "one").stat().st_mode & 0o777, 0o700)
        for file in filter(lambda path: path.is_file(), (self.work / "one").rglob("*")):
            text = file.read_text()
            if any(secret.strip() in text for secret in secrets) or "PRIVATE KEY" in text:
                self.assertEqual(file.stat().st_mode & 0o777, 0o600, file)
            self.assertEqual(self.text("one/authority/ca.key") in text, file.name == "ca.key")

    def test_variables_that_systemd_would_log_are_refused(self) -> None:
        command = f"{SETUP} {HOSTS} --backup s3://b/p --environment s3"
        for text, expected in [
            ("A=1\nexport KEY=hunter2\n", "line 2 of the file of --environment begins with `export`"),
            ("\ufeffKEY=hunter2\n", "line 1 of the file of --environment begins with a byte order"),
            ("set KEY=hunter2\n", "is not NAME=value"),
            ("$env:KEY=hunter2\n", "is not NAME=value"),
            ("1KEY=hunter2\n", "is not NAME=value"),
            ("=hunter2\n", "is not NAME=value"),
            ("KEY: hunter2\n", "is not NAME=value"),
        ]:
            with self.subTest(text):
                (self.work / "s3").write_text(text, "utf-8")
                printed = self.sh(command, 2)
                self.assertIn(expected, printed)
                self.assertNotIn("hunter2", printed)
                self.assertFalse((self.work / "cluster").exists())
        (self.work / "s3").write_bytes(b"# S3\r\n\r\n; keys\r\n  KEY_2 = 'a=b'\r\nexport=\r\n")
        self.sh(command)

    def test_an_existing_directory_stays_as_it_is(self) -> None:
        self.sh("mkdir cluster; echo mine >cluster/token")
        self.assertIn("cannot create cluster: it exists", self.sh(f"{SETUP} {HOSTS} {BACKUP}", 1))
        self.assertEqual(self.sh("cat cluster/*"), "mine\n")

    def test_each_kind_of_host_gets_its_name_and_addresses(self) -> None:
        self.sh(f"{SETUP} {BACKUP} DB1.example.com 10.0.0.2 west=fd00::3 ca.example.com")
        for name, listen, address in [
            ("db1", "0.0.0.0", "db1.example.com"),
            ("node-2", "0.0.0.0", "10.0.0.2"),
            ("west", "[::]", "[fd00::3]"),
            ("node-4", "0.0.0.0", "ca.example.com"),
        ]:
            config = tomllib.loads(self.text(f"cluster/nodes/{name}/acquaint.toml"))
            self.assertEqual(config["listen"], f"{listen}:8080")
            expected = {
                "peer_listen": f"{listen}:7400",
                "peer_address": f"{address}:7400",
                "http_address": f"https://{address}:8080",
            }
            self.assertEqual(config["cluster"], expected)
            self.assertIn(f'"{address}:8080"', self.text("cluster/prometheus/prometheus.yml"))
            self.sh(f"""cd cluster/nodes/{name}
                sed 's|/etc/acquaint/||' acquaint.toml >here.toml
                acquaint config check --config here.toml""")
        for copy, source in [
            ("nodes/west/acquaint.service", "systemd/acquaint.service"),
            ("prometheus/alerts.yml", "prometheus/alerts.yml"),
        ]:
            self.assertEqual(self.text(f"cluster/{copy}"), (ROOT / "deploy" / source).read_text())
        self.assertIn("\nu acquaint 10001 ", self.text("cluster/nodes/west/sysusers.conf"))
        # The long runs install it.
        if shutil.which("promtool"):
            self.sh("promtool check config cluster/prometheus/prometheus.yml")

    def test_paths_stay_text(self) -> None:
        odd = """a "b" 'c' \\ %h $(d) #é"""
        url = f"file:///mnt/{odd}"
        printed = self.sh(f"{SETUP} {HOSTS} --backup {shlex.quote(url)} --dir {shlex.quote(odd)}")
        config = tomllib.loads(self.text(f"{odd}/nodes/a/acquaint.toml"))
        self.assertEqual(config["backup"]["url"], url)
        self.assertIn(
            r'''ReadWritePaths="-/mnt/a \"b\" 'c' \\ %%h $(d) #é"''',
            self.text(f"{odd}/nodes/a/backup.conf").splitlines(),
        )
        [source] = [line for line in printed.splitlines() if line.startswith("  . ")]
        token = self.sh(f'{source}; cd /; cat "$ACQUAINT_TOKEN_FILE"')
        self.assertEqual(token, self.text(f"{odd}/token"))

    def test_bad_arguments_are_explained_and_write_nothing(self) -> None:
        for arguments, expected in [
            (f"{BACKUP} a b", "at least 3 hosts to tolerate the failure of one, and has 2"),
            (f"{BACKUP} a b A", "a is named twice"),
            (f"{BACKUP} a fd00::1 fd00:0::1", "fd00::1 is named twice"),
            (f"{BACKUP} a db.eu db.us", "db.eu and db.us would both be the node `db`"),
            (f"{BACKUP} a b localhost", "only one of a and localhost is on loopback"),
            (f"{BACKUP} a b c:8080", "without a scheme or a port"),
            (f"{BACKUP} a b 'c\"'", "expected a host name"),
            (f"{BACKUP} a b c=-oProxyCommand", "expected a host name"),
            (f"{BACKUP} a b 10.0.0.256", "expected a host name"),
            (f"{BACKUP} a b 0.0.0.0", "the address of one machine"),
            (f"{BACKUP} a b ..=c", "a lower-case letter"),
            (f"{BACKUP} a b 7=c", "a lower-case letter"),
            (f"{BACKUP} {HOSTS} --port 443", "from 1024 to 65535"),
            (f"{BACKUP} {HOSTS} --port 7400", "--port and --peer-port are the same"),
            (f"{BACKUP} {HOSTS} --workspace 'A\"'", "invalid name"),
            (f"{HOSTS} --backup /mnt/backup", "expected file:///absolute/directory"),
            (f"{HOSTS} --backup 'file:///mnt/a\nUser=root'", "without control characters"),
            (f"{HOSTS} --backup file:///mnt/../etc", "without `..`"),
            (f"{HOSTS} --backup file:///home/ada", "cannot keep a backup in /home"),
            (f"{HOSTS} --backup s3://bucket/prefix", "name it with --environment"),
        ]:
            with self.subTest(arguments):
                self.assertIn(expected, self.sh(f"{SETUP} {arguments}", 2))
                self.assertFalse((self.work / "cluster").exists())
