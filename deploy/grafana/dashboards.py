#!/usr/bin/env python3
"""Writes the Grafana dashboards of this folder. `--check` fails if one of them is out of date.

Each panel has a title, a unit and its queries. `tests/tests/observability` runs every query against
Prometheus and three live nodes, and fails if one has no data.
"""

import json
import re
import sys
from pathlib import Path

RATE = "[$__rate_interval]"


def rate(metric, by="instance", where=""):
    return f"sum by ({by}) (rate({metric}{{{where}}}{RATE}))"


def quantile(share, metric, by="instance", where=""):
    return f"histogram_quantile({share}, sum by ({by}, le) (rate({metric}_bucket{{{where}}}{RATE})))"


def mean(total, count):
    return f"sum by (instance) (rate({total}{RATE})) / (sum by (instance) (rate({count}{RATE})) > 0)"


def hits(cache):
    found, missed = rate(f"{cache}_hits_total"), rate(f"{cache}_misses_total")
    return f"{found} / ({found} + {missed})"


def measure(name: str, by: str = "workspace, segment, window") -> list[str]:
    return [f"max by ({by}) (acquaint_cx_{name}{{{WORKSPACE}}})"]


SEARCH = 'route="/v1/search"'
WORKSPACE = 'workspace=~"$workspace"'
LOOKUP = 'route="/v1/profiles/{key}"'
WITH_ZONE = "on (instance) group_left (zone) acquaint_node_info"
CAPACITY = "on (instance) acquaint_node_capacity_bytes"

DASHBOARDS = {
    "overview": ("Acquaint: overview", [
        ("Nodes", "short", ['sum(up{job="acquaint"})']),
        ("Groups without a leader", "short", ["count(sum by (group) (acquaint_group_leader) == 0) or vector(0)"]),
        ("Requests", "reqps", [rate("acquaint_http_requests_total", "status")]),
        ("Messages", "reqps", [rate("acquaint_ingest_messages_total", "verdict")]),
        ("Lookups, p99", "s", [quantile(0.99, "acquaint_http_request_seconds", where=LOOKUP)]),
        ("Free disk space", "bytes", ["acquaint_disk_free_bytes"]),
        ("Cores in use", "short", [rate("process_cpu_seconds_total", where='job="acquaint"')]),
        ("Memory", "bytes", ['process_resident_memory_bytes{job="acquaint"}']),
        ("Nodes by version", "short", ["sum by (version, commit) (acquaint_build_info)"]),
    ]),
    "lookups": ("Acquaint: lookups", [
        ("Lookups", "reqps", [rate("acquaint_http_requests_total", where=LOOKUP)]),
        ("Latency by route, p50", "s", [quantile(0.5, "acquaint_http_request_seconds", "route")]),
        ("Latency by route, p99", "s", [quantile(0.99, "acquaint_http_request_seconds", "route")]),
        ("Hits of the cache of responses", "percentunit", [hits("acquaint_answer_cache")]),
        ("Cache of responses", "bytes", ["acquaint_answer_cache_bytes"]),
        ("Requests in progress", "short", ["acquaint_http_requests_in_flight"]),
        ("Reads that wait for a thread", "short", ["acquaint_reads_waiting"]),
        ("Staleness of local reads", "s", ["acquaint_staleness_seconds"]),
    ]),
    "ingest": ("Acquaint: ingest and identity", [
        ("Messages by verdict", "reqps", [rate("acquaint_ingest_messages_total", "verdict")]),
        ("Time until durable, p99", "s", [quantile(0.99, "acquaint_ingest_durable_seconds")]),
        ("Wait for identity, p99", "s", [quantile(0.99, "acquaint_ingest_identity_wait_seconds")]),
        ("Evidence that waits for identity", "short", ["max by (group) (acquaint_outbox_waiting_rows)"]),
        ("Pending identity work", "short", ["acquaint_identity_pending"]),
        ("Unknown outcomes", "reqps", [rate("acquaint_ingest_undetermined_total")]),
    ]),
    "cluster": ("Acquaint: cluster and Raft", [
        ("Leaderships by node", "short", ["sum by (instance) (acquaint_group_leader)"]),
        ("Terms", "short", ["max by (group) (acquaint_group_term)"]),
        ("Lag of followers", "short", ["max by (group, node) (acquaint_group_replication_lag_entries)"]),
        ("Commit latency, mean", "s", [mean("acquaint_proposals_seconds_total", "acquaint_proposals_total")]),
        ("Apply latency, mean", "s", [mean("acquaint_apply_seconds_total", "acquaint_applied_entries_total")]),
        ("Traffic between nodes", "Bps", [rate("acquaint_peer_bytes_total", "instance, direction")]),
        ("Nodes by zone", "short", ["sum by (zone, role) (acquaint_node_info)"]),
        ("Groups by node", "short", ["sum by (instance) (acquaint_group_held)"]),
        ("Replicas by zone", "short", [f"sum by (group, zone) (acquaint_group_held * {WITH_ZONE})"]),
        ("Capacity in use", "percentunit", [f"sum by (instance) (acquaint_store_level_bytes) / {CAPACITY}"]),
        ("Version of the layout", "short", ["acquaint_layout_version"]),
        ("Moves that are left", "short", ["sum(acquaint_layout_moves)"]),
        ("Bytes of running moves", "bytes", ["acquaint_layout_copied_bytes"]),
        ("Reads from other nodes", "reqps", [rate("acquaint_remote_reads_total")]),
    ]),
    "storage": ("Acquaint: storage", [
        ("Free disk space", "bytes", ["acquaint_disk_free_bytes"]),
        ("Table files by level", "bytes", ["max by (level) (acquaint_store_level_bytes)"]),
        ("Sync latency, mean", "s", [mean("acquaint_store_sync_seconds_total", "acquaint_store_syncs_total")]),
        ("Stalls of the disk", "s", ["acquaint_disk_stall_seconds"]),
        ("Write buffers", "bytes", ["acquaint_store_memtable_bytes"]),
        ("Flushes", "Bps", [rate("acquaint_store_flushed_bytes_total")]),
        ("Compactions", "Bps", [rate("acquaint_store_compacted_bytes_total")]),
        ("Pending compactions", "bytes", ["acquaint_store_compaction_pending_bytes"]),
        ("Time that writes wait for compactions", "percentunit", [rate("acquaint_store_stall_seconds_total")]),
        ("Hits of the block cache", "percentunit", [hits("acquaint_store_cache")]),
        ("Cache of blocks and rollups", "bytes", ["acquaint_store_cache_bytes"]),
        ("Log entries", "short", ["sum by (instance) (acquaint_group_log_entries)"]),
    ]),
    "search": ("Acquaint: search and feed", [
        ("Searches", "reqps", [rate("acquaint_http_requests_total", where=SEARCH)]),
        ("Searches, p99", "s", [quantile(0.99, "acquaint_http_request_seconds", where=SEARCH)]),
        ("Lag of the search index", "short", ["acquaint_search_lag_entries"]),
        ("Lag of the readers of the feed", "short", ["max by (instance, reader) (acquaint_feed_lag_entries)"]),
        ("Profiles in the search index", "short", ["acquaint_search_profiles"]),
        ("Size of the search index", "bytes", ["acquaint_search_bytes"]),
        ("Messages to webhooks", "reqps", [rate("acquaint_webhook_messages_total", "result")]),
        ("Errors of workers", "ops", [rate("acquaint_worker_errors_total", "worker")]),
    ]),
    "experience": ("Acquaint: customer experience", [
        ("NPS", "none", measure("nps")),
        ("Answers to NPS", "short", measure("nps_answers")),
        ("CSAT", "percentunit", measure("csat_ratio")),
        ("Answers to CSAT", "short", measure("csat_ratio_answers")),
        ("CES", "short", measure("ces_mean")),
        ("Sentiment", "none", measure("sentiment_mean")),
        ("Churn", "percentunit", measure("churn_ratio")),
        ("Repeat purchases", "percentunit", measure("repeat_purchase_ratio")),
        ("First responses within two hours", "percentunit", measure("first_response_within_2h_ratio")),
        ("Closed feedback loops", "percentunit", measure("loop_closed_ratio")),
        ("Friction per touch", "short", measure("friction_per_touch", "workspace, segment, touchpoint, window")),
        ("Members", "short", [f"max by (workspace, segment) (acquaint_segments_members{{{WORKSPACE}}})"]),
        ("Triggers", "ops", [rate("acquaint_cx_transitions_total", "workspace, segment, kind", WORKSPACE)]),
        ("Lag of the evaluation", "s", ["acquaint_segments_oldest_unevaluated_seconds"]),
    ]),
    "workspaces": ("Acquaint: workspaces", [
        ("Stored bytes", "bytes", [f"max by (workspace) (acquaint_workspace_stored_bytes{{{WORKSPACE}}})"]),
        ("Quotas (0 is no limit)", "short", [f"max by (workspace, quota) (acquaint_workspace_quota{{{WORKSPACE}}})"]),
        ("Refusals by quota", "reqps", [rate("acquaint_quota_refusals_total", "workspace, quota", WORKSPACE)]),
        ("Refusals by rate", "reqps", [rate("acquaint_ingest_rate_refusals_total", "workspace, key", WORKSPACE)]),
        ("Messages by source, all workspaces", "reqps", [rate("acquaint_http_messages_total", "source")]),
    ]),
}


def legend(query):
    """The labels by which a query groups, or else the node."""
    if query.startswith(("sum(", "count(")):
        return "cluster"
    grouped = re.search(r"by \((.*?)\)", query)
    labels = grouped[1].split(", ") if grouped else ["instance"]
    return " ".join("{{" + label + "}}" for label in labels if label != "le")


def panel(number, title, unit, queries):
    source = {"type": "prometheus", "uid": "${source}"}
    floor = {} if unit == "none" else {"min": 0}  # Scores can be negative.
    targets = [{"refId": chr(65 + index), "expr": query} for index, query in enumerate(queries)]
    return {
        "id": number + 1,
        "type": "timeseries",
        "title": title,
        "datasource": source,
        "gridPos": {"x": 12 * (number % 2), "y": 8 * (number // 2), "w": 12, "h": 8},
        "fieldConfig": {"defaults": {"unit": unit, **floor}, "overrides": []},
        "targets": [{**target, "legendFormat": legend(target["expr"]), "datasource": source} for target in targets],
    }


def dashboard(name, title, panels):
    source = {"name": "source", "type": "datasource", "query": "prometheus", "label": "Prometheus"}
    workspace = {
        "name": "workspace", "type": "query", "multi": True, "includeAll": True, "allValue": ".*",
        "refresh": 2, "datasource": {"type": "prometheus", "uid": "${source}"},
        "query": "label_values(acquaint_workspace_stored_bytes, workspace)",
    }
    return {
        "uid": f"acquaint-{name}",
        "title": title,
        "tags": ["acquaint"],
        "schemaVersion": 39,
        "refresh": "10s",
        "time": {"from": "now-1h", "to": "now"},
        "templating": {"list": [source, workspace] if name in ("workspaces", "experience") else [source]},
        "links": [{"type": "dashboards", "tags": ["acquaint"], "asDropdown": True, "title": "Acquaint"}],
        "panels": [panel(number, *one) for number, one in enumerate(panels)],
    }


def main():
    folder, outdated = Path(__file__).resolve().parent, []
    for name, (title, panels) in DASHBOARDS.items():
        path = folder / f"{name}.json"
        text = json.dumps(dashboard(name, title, panels), indent=1) + "\n"
        if "--check" not in sys.argv:
            path.write_text(text)
        elif not path.exists() or path.read_text() != text:
            outdated.append(path.name)
    if outdated:
        sys.exit(f"out of date: {', '.join(outdated)}; run deploy/grafana/dashboards.py")


main()
