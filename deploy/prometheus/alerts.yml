# Rules for a cluster. `promtool test rules alerts.test.yml` shows that alerts fire and resolve.
# Every alert has a page in docs/runbooks/.
groups:
  - name: acquaint
    rules:
      - record: instance:acquaint_http_failures:ratio_rate5m
        expr: "sum by (instance) (rate(acquaint_http_requests_total{status=~\"5..\"}[5m])) / sum by (instance) (rate(acquaint_http_requests_total[5m]))"
      - record: instance:acquaint_lookup_seconds:p99_rate5m
        expr: "histogram_quantile(0.99, sum by (instance, le) (rate(acquaint_http_request_seconds_bucket{route=\"/v1/profiles/{key}\"}[5m])))"
      - record: instance:acquaint_store_sync_seconds:mean_rate5m
        expr: "sum by (instance) (rate(acquaint_store_sync_seconds_total[5m])) / sum by (instance) (rate(acquaint_store_syncs_total[5m]))"
      - record: instance:acquaint_outbox_fill:ratio
        expr: "max by (instance) (acquaint_outbox_waiting_rows) / max by (instance) (acquaint_outbox_limit_rows)"
      # Nodes with a fault that has an alert of its own. Alerts about its symptoms leave them out.
      - record: instance:acquaint_known_cause:recent5m
        expr: "group by (instance) (max_over_time(acquaint_disk_stall_seconds[5m]) > 0 or acquaint_store_damaged > 0 or min_over_time(instance:acquaint_outbox_fill:ratio[5m]) > 0.1 and max_over_time(instance:acquaint_outbox_fill:ratio[5m]) >= 1)"
      - alert: AcquaintNodeDown
        expr: "up{job=\"acquaint\"} == 0"
        for: 2m
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.instance }} does not answer Prometheus."
          runbook: docs/runbooks/node-down.md
      - alert: AcquaintGroupWithoutLeader
        expr: "sum by (group) (acquaint_group_leader) == 0 or min by (group) (acquaint_group_unconfirmed_seconds) > 15"
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.group }} has no leader with a majority, so its writes fail."
          runbook: docs/runbooks/group-without-leader.md
      # Only a node that answers Prometheus has acquaint_node_info.
      - alert: AcquaintLinkCut
        expr: "acquaint_peer_reachable == 0 and on (node) acquaint_node_info"
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} does not reach node {{ $labels.node }}, which is running."
          runbook: docs/runbooks/link-cut.md
      - alert: AcquaintReplicasDiffer
        expr: "increase(acquaint_digests_differed_total[10m]) > 0"
        for: 0m
        labels: {severity: critical}
        annotations:
          summary: "The replicas of a group differ."
          runbook: docs/runbooks/replicas-differ.md
      # The range keeps it firing while a node that stops at the damage is restarted.
      - alert: AcquaintStoreDamaged
        expr: "last_over_time(acquaint_store_damaged[5m]) > 0"
        for: 0m
        labels: {severity: critical}
        annotations:
          summary: "The data of {{ $labels.instance }} is damaged: replace the node."
          runbook: docs/runbooks/store-damaged.md
      - alert: AcquaintDiskFull
        expr: "increase(acquaint_disk_refusals_total[5m]) > 0"
        for: 0m
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.instance }} refuses writes, because its disk is almost full."
          runbook: docs/runbooks/disk-full.md
      # It does not wait, because the node stops after one minute.
      - alert: AcquaintDiskStalls
        expr: "acquaint_disk_stall_seconds > 0"
        for: 0m
        labels: {severity: warning}
        annotations:
          summary: "The disk of {{ $labels.instance }} does not complete writes."
          runbook: docs/runbooks/disk-stalls.md
      - alert: AcquaintIdentityBehind
        expr: "max(instance:acquaint_outbox_fill:ratio) > 0.1"
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "The backlog of identity is at {{ $value | humanizePercentage }} of its limit."
          runbook: docs/runbooks/identity-behind.md
      - alert: AcquaintStaleReplica
        expr: "acquaint_staleness_seconds > 30 unless on (instance) instance:acquaint_known_cause:recent5m"
        for: 2m
        labels: {severity: warning}
        annotations:
          summary: "Local reads of {{ $labels.instance }} are {{ $value }} seconds old."
          runbook: docs/runbooks/stale-replica.md
      - alert: AcquaintOutcomesUnknown
        expr: "rate(acquaint_ingest_undetermined_total[5m]) > 0 unless on (instance) instance:acquaint_known_cause:recent5m"
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "Senders get 503, because the outcome of their messages is unknown."
          runbook: docs/runbooks/outcomes-unknown.md
      - alert: AcquaintRequestsFail
        expr: "instance:acquaint_http_failures:ratio_rate5m > 0.01 unless on (instance) instance:acquaint_known_cause:recent5m"
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ $value | humanizePercentage }} of the requests to {{ $labels.instance }} fail."
          runbook: docs/runbooks/requests-fail.md
      - alert: AcquaintLookupsSlow
        expr: "instance:acquaint_lookup_seconds:p99_rate5m > 0.1 unless on (instance) instance:acquaint_known_cause:recent5m"
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "One in a hundred lookups on {{ $labels.instance }} takes {{ $value | humanizeDuration }}."
          runbook: docs/runbooks/lookups-slow.md
      - alert: AcquaintCertificateExpires
        expr: "(acquaint_http_certificate_expires_seconds > 0) - time() < 14 * 86400 or (acquaint_peer_certificate_expires_seconds > 0) - time() < 14 * 86400"
        for: 0m
        labels: {severity: warning}
        annotations:
          summary: "A certificate of {{ $labels.instance }} expires in {{ $value | humanizeDuration }}."
          runbook: docs/runbooks/certificate-expires.md
      - alert: AcquaintSearchBehind
        expr: "acquaint_search_lag_entries > 50000"
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "The search index of {{ $labels.instance }} lacks {{ $value }} log entries."
          runbook: docs/runbooks/search-behind.md
      - alert: AcquaintNpsFalls
        expr: "max by (workspace, segment) (acquaint_cx_nps{window=\"7d\"}) < max by (workspace, segment) (acquaint_cx_nps{window=\"28d\"}) - 10 and max by (workspace, segment) (acquaint_cx_nps_answers{window=\"7d\"}) >= 30"
        for: 1h
        labels: {severity: warning}
        annotations:
          summary: "The NPS of {{ $labels.workspace }} over 7 days is more than 10 points below that over 28."
          runbook: docs/runbooks/experience-declines.md
      - alert: AcquaintCsatFalls
        expr: "max by (workspace, segment) (acquaint_cx_csat_ratio{window=\"7d\"}) < max by (workspace, segment) (acquaint_cx_csat_ratio{window=\"28d\"}) - 0.1 and max by (workspace, segment) (acquaint_cx_csat_ratio_answers{window=\"7d\"}) >= 30"
        for: 1h
        labels: {severity: warning}
        annotations:
          summary: "The CSAT of {{ $labels.workspace }} over 7 days is more than 10 points below that over 28."
          runbook: docs/runbooks/experience-declines.md
      - alert: AcquaintBadExperiencesRise
        expr: "sum by (workspace) (increase(acquaint_cx_transitions_total{segment=\"two_bad\",kind=\"entered\"}[6h])) >= 10 and sum by (workspace) (increase(acquaint_cx_transitions_total{segment=\"two_bad\",kind=\"entered\"}[6h])) > 2 * sum by (workspace) (increase(acquaint_cx_transitions_total{segment=\"two_bad\",kind=\"entered\"}[6h] offset 1d))"
        for: 1h
        labels: {severity: warning}
        annotations:
          summary: "Twice as many customers of {{ $labels.workspace }} as yesterday have had a second bad experience."
          runbook: docs/runbooks/experience-declines.md
      - alert: AcquaintFeedbackOpen
        expr: "max by (workspace, segment) (acquaint_cx_loop_closed_ratio{window=\"28d\"}) < 1"
        for: 1h
        labels: {severity: warning}
        annotations:
          summary: "Feedback to {{ $labels.workspace }} has not been addressed within 7 days."
          runbook: docs/runbooks/experience-declines.md
      - alert: AcquaintSegmentsBehind
        expr: "acquaint_segments_oldest_unevaluated_seconds > 5 and on (instance) acquaint_segments_members"
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "The segments of {{ $labels.instance }} are {{ $value | humanizeDuration }} behind."
          runbook: docs/runbooks/segments-behind.md
      - alert: AcquaintAnnotationBehind
        expr: "min by (workspace) (acquaint_annotation_lag_seconds) > 300"
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "Texts of {{ $labels.workspace }} wait {{ $value | humanizeDuration }} for the language model."
          runbook: docs/runbooks/annotation-behind.md
      - alert: AcquaintAnnotationsDropped
        expr: >-
          increase(acquaint_annotation_attempts_total{outcome="dropped"}[15m]) > ignoring (outcome)
          (increase(acquaint_annotation_attempts_total{outcome="annotated"}[15m]) + 5)
        for: 0m
        labels: {severity: warning}
        annotations:
          summary: "Most texts of {{ $labels.workspace }} get no valid answer from the language model."
          runbook: docs/runbooks/annotations-dropped.md
      - alert: AcquaintWebhooksGivenUp
        expr: "increase(acquaint_webhook_messages_total{result=\"given_up\"}[15m]) > 0"
        for: 0m
        labels: {severity: warning}
        annotations:
          summary: "A webhook did not accept messages for 12 hours."
          runbook: docs/runbooks/webhooks-given-up.md
      # Anybody can send a wrong signature, so those count only while no event is taken.
      - alert: AcquaintConnectorFails
        expr: >-
          increase(acquaint_connector_events_total{outcome=~"failed|invalid"}[15m]) > 0
          or (increase(acquaint_connector_events_total{outcome="unauthorized"}[30m]) > 5
          unless ignoring (outcome)
          increase(acquaint_connector_events_total{outcome=~"stored|answered|ignored"}[30m]) > 0)
        for: 0m
        labels: {severity: warning}
        annotations:
          summary: "The connector {{ $labels.connector }} has {{ $labels.outcome }} events on {{ $labels.instance }}."
          runbook: docs/runbooks/connector-fails.md
      - alert: AcquaintAuditIncomplete
        expr: "increase(acquaint_audit_dropped_total[15m]) > 0"
        for: 0m
        labels: {severity: warning}
        annotations:
          summary: "The audit log of {{ $labels.instance }} lacks reads."
          runbook: docs/runbooks/audit-incomplete.md
      # Workers fail for a moment at each election, so only lasting errors count.
      - alert: AcquaintWorkerFails
        expr: "increase(acquaint_worker_errors_total[2m]) > 0 unless on (instance) instance:acquaint_known_cause:recent5m"
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.worker }} fails on {{ $labels.instance }}."
          runbook: docs/runbooks/worker-fails.md
      - alert: AcquaintManyElections
        expr: "changes(acquaint_group_term[10m]) > 5 unless acquaint_group_held == 0"
        for: 0m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.group }} has elected {{ $value }} leaders in ten minutes."
          runbook: docs/runbooks/many-elections.md
      - alert: AcquaintClockDiffers
        expr: "acquaint_clock_differs > 0 or acquaint_clock_jump_seconds != 0"
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: "The clock of {{ $labels.instance }} differs from the other nodes, or has jumped."
          runbook: docs/runbooks/clock-differs.md
      - alert: AcquaintMoveStalls
        expr: "sum(acquaint_layout_moves) > 0 and sum(changes(acquaint_layout_moves[10m]) + changes(acquaint_layout_copied_bytes[10m])) == 0"
        for: 20m
        labels: {severity: warning}
        annotations:
          summary: "{{ $value }} moves of the layout make no progress."
          runbook: docs/runbooks/move-stalls.md
      - alert: AcquaintDiskSlow
        expr: "instance:acquaint_store_sync_seconds:mean_rate5m > 0.1"
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "A sync on {{ $labels.instance }} takes {{ $value | humanizeDuration }}."
          runbook: docs/runbooks/disk-slow.md
      - alert: AcquaintCompactionBehind
        expr: "rate(acquaint_store_stall_seconds_total[5m]) > 0.05"
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "Writes on {{ $labels.instance }} wait for compactions."
          runbook: docs/runbooks/compaction-behind.md
      - alert: AcquaintConfigurationInvalid
        expr: "acquaint_config_reload_failed > 0"
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "The configuration file of {{ $labels.instance }} is invalid."
          runbook: docs/runbooks/configuration-invalid.md
      - alert: AcquaintBackupBehind
        expr: "time() - acquaint_backup_point_timestamp_seconds > 300 and acquaint_backup_enabled > 0"
        for: 5m
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.instance }} knows no restore point of the last five minutes."
          runbook: docs/runbooks/backup-behind.md
      - alert: AcquaintBackupProblem
        expr: "acquaint_backup_problem > 0"
        for: 5m
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.instance }} knows that a restore would fail, or be incomplete."
          runbook: docs/runbooks/backup-problem.md
      - alert: AcquaintBackupLoss
        expr: "increase(acquaint_backup_losses_total[15m]) > 0 or (acquaint_backup_losses_total > 0 unless acquaint_backup_losses_total offset 15m)"
        for: 0m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} has found objects of the backup missing or damaged."
          runbook: docs/runbooks/backup-loss.md
      # A gap can be found at a start, before the first scrape.
      - alert: AcquaintBackupGap
        expr: "increase(acquaint_backup_gaps_total[15m]) > 0 or (acquaint_backup_gaps_total > 0 unless acquaint_backup_gaps_total offset 15m)"
        for: 0m
        labels: {severity: warning}
        annotations:
          summary: "The backup has a gap, and {{ $labels.instance }} has begun a new base."
          runbook: docs/runbooks/backup-gap.md
      - alert: AcquaintErasureOverdue
        expr: "acquaint_erasures_overdue > 0"
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} knows an erasure whose step {{ $labels.step }} is overdue."
          runbook: docs/runbooks/erasure-overdue.md
      - alert: AcquaintRetentionPaused
        expr: "acquaint_retention_paused > 0"
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} knows a workspace whose retention waits for a confirmation."
          runbook: docs/runbooks/retention-paused.md
