"""Records the sample of 25b63bb, which lacks most of the routes that `record.py` calls.

Usage: record_first.py PROGRAM
"""

import json
import re
import shutil
import sys
import tempfile
from collections.abc import Iterator
from pathlib import Path

import history
from answers import CLOCK, ask, question
from messages import SIGNED, consent, fact, login, message, order, send, track
from node import HERE, Json, Node, until
from record import pack
from replay import FIRST_RELEASE, unpacked
from unapplied import hold_back_state

SERVER, WEB = "key-of-backend", "key-of-web"
RULES = "/v1/identity/rules"


def build_rules(node: Node, blocked: str) -> int:
    until("removed rules", lambda: not node.ok(f"GET {RULES}").get("leaving"))
    text = (node.folder / "identity.toml").read_text()
    text += f'kinds.mailbox.also_blocked = ["{blocked}@example.com"]\n'
    epoch = node.ok(f"POST {RULES}", {"rules": text, **SIGNED})["epoch"]
    until("built rules", lambda: node.ok(f"GET {RULES}")["building"]["ready"])
    return epoch


def applied(node: Node) -> Json:
    history.every_section(node)
    # Today, the first two would be one login, and the others would have another spelling or none.
    unusual = [
        message("page", "upper", 2, userId="Eve@example.com"),
        message("page", "lower", 2, userId="eve@example.com"),
        message("page", "placeholder", 2, userId="not_logged_in"),
        message("identify", "dot", 2, traits={"email": "dot@example.com."}, userId="dot"),
    ]
    size = track("size", 2, "cleo", "Preference Stated", topic="size", value=42, more=[{"a": None}])
    send(node, SERVER, *unusual, login("cleo"), size, consent("no", 3, "cleo", "ads", False))
    send(node, "key-of-retired", login("tom"))
    send(node, "token-of-outlet", login("ada"), order("outlet-1", 2, "ada"))
    send(node, WEB, login("uma"))
    node.ok(f"DELETE {RULES}/{build_rules(node, 'ada')}")
    node.ok(f"POST {RULES}/{build_rules(node, 'cleo')}/switch")
    public = fact(node, "revoke_message", key="user_id:uma", message="uma")
    return {**history.facts(node), "public": public}


def unapplied(node: Node, facts: Json) -> None:
    send(node, SERVER, *map(login, ["vera", "will", "xena", "zoe"]), order("ada-2", 20, "ada"))
    send(node, WEB, login("yuri"))
    # Duplicates, although their trust differs.
    node.ok("POST /v1/batch", {"batch": [login("cleo"), login("vera")]}, WEB)
    send(node, "token-of-market", login("ada"))
    fact(node, "revoke_message", key="user_id:yuri", message="yuri")
    node.ok(f"DELETE /v1/facts/{facts['split']}")
    node.ok(f"POST {RULES}/{build_rules(node, 'nobody')}/switch")
    build_rules(node, "zoe")


def questions(export: str, facts: Json, cursor: str) -> Iterator[Json]:
    reads = [
        "profiles/email:Ada@Example.com/identifiers",
        "profiles/crm_id:C-1/timeline",
        "profiles/user_id:Eve@example.com",
        "profiles/email:pia@example.com",
        "facts",
        "identity/rules",
        "identity/rules/2",
        f"identity/changes?cursor={cursor}",
        "identity/changes?cursor=now",
        "identity/changes?cursor=x",
        "identity/changes?limit=0",
    ]
    profiles = [json.loads(line).get("profile") for line in export.splitlines()]
    reads += [f"profiles/{profile['id']}/identifiers" for profile in profiles if profile]
    yield from (question(f"GET /v1/{read}") for read in reads)
    for name in ["outlet", "market"]:
        yield question("GET /v1/export", f"export of {name}", key=f"token-of-{name}")
    for key, again in [(WEB, "yuri"), ("key-of-backend-before", "cleo"), ("token-of-admin", "tom")]:
        batch = [login(again), message("page", key, len(key), userId="new")]
        yield question("POST /v1/batch", f"messages with {key}", key=key, body={"batch": batch})
    yield question("POST /v1/batch", "a removed key", key="key-of-retired", body={"batch": []})
    yield question("GET /v1/profiles/user_id:new/timeline")
    for kind, name in [("public", "uma"), ("revoke_message", "rosa"), ("revoke", "sam")]:
        yield question(f"DELETE /v1/facts/{facts[kind]}")
        yield question(f"GET /v1/profiles/email:{name}@example.com/identifiers")
    yield question(f"POST {RULES}/5/switch")
    yield question("GET /v1/profiles/email:zoe@example.com")


def record(program: Path, folder: Path, sample: Path) -> None:
    shutil.copytree(HERE / "first_config", folder)
    node, config = Node(program, folder), folder / "acquaint.toml"
    whole = config.read_text()
    config.write_text(whole.rpartition("[[workspace]]")[0])
    with node.running("2026-06-01T08:00:00Z"):
        facts = applied(node)
    config.write_text(re.sub(r".*retired.*\n", "", whole))
    with node.running("2026-06-02T08:00:00Z"):
        unapplied(node, facts)
        node.settle()
        export = node.command("export")
        cursor = node.ok("GET /v1/identity/changes?cursor=now")["cursor"]
    hold_back_state(folder / "data", is_behind=True)
    pack(folder, ["acquaint.toml", "identity.toml"], sample)
    with unpacked(program, sample) as node, node.running(CLOCK):
        until("the same export from the logs", lambda: node.command("export") == export)
        (sample / "export.ndjson").write_text(export)
        with (sample / "answers.ndjson").open("w") as answers:
            for one in questions(export, facts, cursor):
                answer = ask(node, one)
                if one["route"].endswith("/switch"):
                    # The earlier epoch may be removed before the answer.
                    answer["body"].pop("leaving", None)
                print(json.dumps({**one, "answer": answer}), file=answers)
    (sample / "corrections.ndjson").touch()


if __name__ == "__main__":
    if len(sys.argv) != 2:
        sys.exit(__doc__)
    with tempfile.TemporaryDirectory() as scratch:
        record(Path(sys.argv[1]), Path(scratch, "node"), Path(scratch, "sample"))
        shutil.copytree(Path(scratch, "sample"), HERE / FIRST_RELEASE)
