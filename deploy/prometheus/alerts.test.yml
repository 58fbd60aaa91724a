# Each alert is silent before its fault, fires during it, and resolves after it.
rule_files: [alerts.yml]
evaluation_interval: 1m
tests:
  - name: AcquaintNodeDown
    interval: 1m
    input_series:
      - {series: "up{job=\"acquaint\",instance=\"n1\"}", values: "1x9 0x9 1x20"}
    promql_expr_test:
      - eval_time: 8m
        expr: 'count(ALERTS{alertname="AcquaintNodeDown", alertstate="firing"}) or vector(0)'
        exp_samples: [{labels: '{}', value: 0}]
      - eval_time: 14m
        expr: 'count(ALERTS{alertname="AcquaintNodeDown", alertstate="firing"}) or vector(0)'
        exp_samples: [{labels: '{}', value: 1}]
      - eval_time: 30m
        expr: 'count(ALERTS{alertname="AcquaintNodeDown", alertstate="firing"}) or vector(0)'
        exp_samples: [{labels: '{}', value: 0}]
  - name: AcquaintGroupWithoutLeader
    interval: 1m
    input_series:
      - {series: "acquaint_group_leader{group=\"identity-0\",instance=\"n1\"}", values: "1x9 0x9 1x20"}
      - {series: "acquaint_group_leader{group=\"identity-0\",instance=\"n2\"}", values: "0x40"}
    promql_expr_test:
      - eval_time: 8m
        expr: 'count(ALERTS{alertname="AcquaintGroupWithoutLeader", alertstate="firing"}) or vector(0)'
        exp_samples: [{labels: '{}', value: 0}]
      - eval_time: 14m
        expr: 'count(ALERTS{alertname="AcquaintGroupWithoutLeader", alertstate="firing"}) or vector(0)'
        exp_samples: [{labels: '{}', value: 1}]
      - eval_time: 30m
        expr: 'count(ALERTS{alertname="AcquaintGroupWithoutLeader", alertstate="firing"}) or vector(0)'
        exp_samples: [{labels: '{}', value: 0}]
  - name: AcquaintGroupWithoutLeader, for a leader without a majority
    interval: 1m
    input_series:
      - {series: "acquaint_group_leader{group=\"anchors-0\",instance=\"n1\"}", values: "1x40"}
      - {series: "acquaint_group_unconfirmed_seconds{group=\"anchors-0\",instance=\"n1\"}", values: "0x9 60+60x9 0x20"}
    promql_expr_test:
      - eval_time: 8m
        expr: 'count(ALERTS{alertname="AcquaintGroupWithoutLeader", alertstate="firing"}) or vector(0)'
        exp_samples: [{labels: '{}', value: 0}]
      - eval_time: 14m
        expr: 'count(ALERTS{alertname="AcquaintGroupWithoutLeader", alertstate="firing"}) or vector(0)'
        exp_samples: [{labels: '{}', value: 1}]
      - eval_time: 30m
        expr: 'count(ALERTS{alertname="AcquaintGroupWithoutLeader", alertstate="firing"}) or vector(0)'
        exp_samples: [{labels: '{}', value: 0}]
  - name: AcquaintLinkCut
    interval: 1m
    input_series:
      - {series: "acquaint_peer_reachable{node=\"2\",instance=\"n1\"}", values: "1x9 0x9 1x20"}
      - {series: "acquaint_node_info{node=\"2\",instance=\"n2\"}", values: "1x40"}
      - {series: "acquaint_peer_reachable{node=\"3\",instance=\"n1\"}", values: "0x40"}
    promql_expr_test:
      - eval_time: 8m
        expr: 'count(ALERTS{alertname="AcquaintLinkCut", alertstate="firing"}) or vector(0)'
        exp_samples: [{labels: '{}', value: 0}]
      - eval_time: 14m
        expr: 'count(ALERTS{alertname="AcquaintLinkCut", alertstate="firing"}) or vector(0)'
        exp_samples: [{labels: '{}', value: 1}]
      - eval_time: 30m
        expr: 'count(ALERTS{alertname="AcquaintLinkCut", alertstate="firing"}) or vector(0)'
        exp_samples: [{labels: '{}', value: 0}]
  - name: AcquaintReplicasDiffer
    interval: 1m
    input_series:
      - {series: "acquaint_digests_differed_total{instance=\"n1\"}", values: "0x9 1x35"}
    promql_expr_test:
      - eval_time: 8m
        expr: 'count(ALERTS{alertname="AcquaintReplicasDiffer", alertstate="firing"}) or vector(0)'
        exp_samples: [{labels: '{}', value: 0}]
      - eval_time: 12m
        expr: 'count(ALERTS{alertname="AcquaintReplicasDiffer", alertstate="firing"}) or vector(0)'
        exp_samples: [{labels: '{}', value: 1}]
      - eval_time: 35m
        expr: 'count(ALERTS{alertname="AcquaintReplicasDiffer", alertstate="firing"}) or vector(0)'
        exp_samples: [{labels: '{}', value: 0}]
  - name: AcquaintStoreDamaged
    interval: 1m
    input_series:
      - {series: "acquaint_store_damaged{instance=\"n1\"}", values: "0x9 1x4 stale _ 1x3 0x20"}
    promql_expr_test:
      - eval_time: 8m
        expr: 'count(ALERTS{alertname="AcquaintStoreDamaged", alertstate="firing"}) or vector(0)'
        exp_samples: [{labels: '{}', value: 0}]
      - eval_time: 11m
        expr: 'count(ALERTS{alertname="AcquaintStoreDamaged", alertstate="firing"}) or vector(0)'
        exp_samples: [{labels: '{}', value: 1}]
      - eval_time: 16m
        expr: 'count(ALERTS{alertname="AcquaintStoreDamaged", alertstate="firing"}) or vector(0)'
        exp_samples: [{labels: '{}', value: 1}]
      - eval_time: 30m
        expr: 'count(ALERTS{alertname="AcquaintStoreDamaged", alertstate="firing"}) or vector(0)'
        exp_samples: [{labels: '{}', value: 0}]
  - name: AcquaintDiskFull
    interval: 1m
    input_series:
      - {series: "acquaint_disk_refusals_total{instance=\"n1\"}", values: "0x9 0+1x5 5x30"}
    promql_expr_test:
      - eval_time: 8m
        expr: 'count(ALERTS{alertname="AcquaintDiskFull", alertstate="firing"}) or vector(0)'
        exp_samples: [{labels: '{}', value: 0}]
      - eval_time: 12m
        expr: 'count(ALERTS{alertname="AcquaintDiskFull", alertstate="firing"}) or vector(0)'
        exp_samples: [{labels: '{}', value: 1}]
      - eval_time: 35m
        expr: 'count(ALERTS{alertname="AcquaintDiskFull", alertstate="firing"}) or vector(0)'
        exp_samples: [{labels: '{}', value: 0}]
  - name: AcquaintDiskStalls
    interval: 1m
    input_series:
      - {series: "acquaint_disk_stall_seconds{instance=\"n1\"}", values: "0x9 30x9 0x20"}
    promql_expr_test:
      - eval_time: 8m
        expr: 'count(ALERTS{alertname="AcquaintDiskStalls", alertstate="firing"}) or vector(0)'
        exp_samples: [{labels: '{}', value: 0}]
      - eval_time: 14m
        expr: 'count(ALERTS{alertname="AcquaintDiskStalls", alertstate="firing"}) or vector(0)'
        exp_samples: [{labels: '{}', value: 1}]
      - eval_time: 30m
        expr: 'count(ALERTS{alertname="AcquaintDiskStalls", alertstate="firing"}) or vector(0)'
        exp_samples: [{labels: '{}', value: 0}]
  - name: AcquaintIdentityBehind
    interval: 1m
    input_series:
      - {series: "acquaint_outbox_waiting_rows{instance=\"n1\",group=\"anchors-0\"}", values: "0x9 200000x12 0x20"}
      - {series: "acquaint_outbox_limit_rows{instance=\"n1\"}", values: "1000000x45"}
    promql_expr_test:
      - eval_time: 8m
        expr: 'count(ALERTS{alertname="AcquaintIdentityBehind", alertstate="firing"}) or vector(0)'
        exp_samples: [{labels: '{}', value: 0}]
      - eval_time: 18m
        expr: 'count(ALERTS{alertname="AcquaintIdentityBehind", alertstate="firing"}) or vector(0)'
        exp_samples: [{labels: '{}', value: 1}]
      - eval_time: 35m
        expr: 'count(ALERTS{alertname="AcquaintIdentityBehind", alertstate="firing"}) or vector(0)'
        exp_samples: [{labels: '{}', value: 0}]
  - name: AcquaintStaleReplica
    interval: 1m
    input_series:
      - {series: "acquaint_staleness_seconds{instance=\"n1\"}", values: "0x9 60x9 0x20"}
    promql_expr_test:
      - eval_time: 8m
        expr: 'count(ALERTS{alertname="AcquaintStaleReplica", alertstate="firing"}) or vector(0)'
        exp_samples: [{labels: '{}', value: 0}]
      - eval_time: 14m
        expr: 'count(ALERTS{alertname="AcquaintStaleReplica", alertstate="firing"}) or vector(0)'
        exp_samples: [{labels: '{}', value: 1}]
      - eval_time: 30m
        expr: 'count(ALERTS{alertname="AcquaintStaleReplica", alertstate="firing"}) or vector(0)'
        exp_samples: [{labels: '{}', value: 0}]
  - name: AcquaintOutcomesUnknown
    interval: 1m
    input_series:
      - {series: "acquaint_ingest_undetermined_total{instance=\"n1\"}", values: "0x9 0+5x15 75x20"}
    promql_expr_test:
      - eval_time: 8m
        expr: 'count(ALERTS{alertname="AcquaintOutcomesUnknown", alertstate="firing"}) or vector(0)'
        exp_samples: [{labels: '{}', value: 0}]
      - eval_time: 20m
        expr: 'count(ALERTS{alertname="AcquaintOutcomesUnknown", alertstate="firing"}) or vector(0)'
        exp_samples: [{labels: '{}', value: 1}]
      - eval_time: 38m
        expr: 'count(ALERTS{alertname="AcquaintOutcomesUnknown", alertstate="firing"}) or vector(0)'
        exp_samples: [{labels: '{}', value: 0}]
  - name: AcquaintRequestsFail
    interval: 1m
    input_series:
      - {series: "acquaint_http_requests_total{instance=\"n1\",status=\"200\"}", values: "0+600x60"}
      - {series: "acquaint_http_requests_total{instance=\"n1\",status=\"503\"}", values: "0x9 0+60x15 900x30"}
    promql_expr_test:
      - eval_time: 8m
        expr: 'count(ALERTS{alertname="AcquaintRequestsFail", alertstate="firing"}) or vector(0)'
        exp_samples: [{labels: '{}', value: 0}]
      - eval_time: 20m
        expr: 'count(ALERTS{alertname="AcquaintRequestsFail", alertstate="firing"}) or vector(0)'
        exp_samples: [{labels: '{}', value: 1}]
      - eval_time: 45m
        expr: 'count(ALERTS{alertname="AcquaintRequestsFail", alertstate="firing"}) or vector(0)'
        exp_samples: [{labels: '{}', value: 0}]
  - name: AcquaintLookupsSlow
    interval: 1m
    input_series:
      - {series: "acquaint_http_request_seconds_bucket{instance=\"n1\",route=\"/v1/profiles/{key}\",le=\"0.01\"}", values: "0+600x9 5400x20 5400+600x25"}
      - {series: "acquaint_http_request_seconds_bucket{instance=\"n1\",route=\"/v1/profiles/{key}\",le=\"1\"}", values: "0+600x60"}
      - {series: "acquaint_http_request_seconds_bucket{instance=\"n1\",route=\"/v1/profiles/{key}\",le=\"+Inf\"}", values: "0+600x60"}
    promql_expr_test:
      - eval_time: 8m
        expr: 'count(ALERTS{alertname="AcquaintLookupsSlow", alertstate="firing"}) or vector(0)'
        exp_samples: [{labels: '{}', value: 0}]
      - eval_time: 27m
        expr: 'count(ALERTS{alertname="AcquaintLookupsSlow", alertstate="firing"}) or vector(0)'
        exp_samples: [{labels: '{}', value: 1}]
      - eval_time: 52m
        expr: 'count(ALERTS{alertname="AcquaintLookupsSlow", alertstate="firing"}) or vector(0)'
        exp_samples: [{labels: '{}', value: 0}]
  - name: AcquaintCertificateExpires
    interval: 1m
    input_series:
      - {series: "acquaint_http_certificate_expires_seconds{instance=\"n1\"}", values: "9999999999x9 1000000x9 9999999999x20"}
    promql_expr_test:
      - eval_time: 8m
        expr: 'count(ALERTS{alertname="AcquaintCertificateExpires", alertstate="firing"}) or vector(0)'
        exp_samples: [{labels: '{}', value: 0}]
      - eval_time: 14m
        expr: 'count(ALERTS{alertname="AcquaintCertificateExpires", alertstate="firing"}) or vector(0)'
        exp_samples: [{labels: '{}', value: 1}]
      - eval_time: 30m
        expr: 'count(ALERTS{alertname="AcquaintCertificateExpires", alertstate="firing"}) or vector(0)'
        exp_samples: [{labels: '{}', value: 0}]
  - name: AcquaintSearchBehind
    interval: 1m
    input_series:
      - {series: "acquaint_search_lag_entries{instance=\"n1\"}", values: "0x9 90000x15 0x20"}
    promql_expr_test:
      - eval_time: 8m
        expr: 'count(ALERTS{alertname="AcquaintSearchBehind", alertstate="firing"}) or vector(0)'
        exp_samples: [{labels: '{}', value: 0}]
      - eval_time: 22m
        expr: 'count(ALERTS{alertname="AcquaintSearchBehind", alertstate="firing"}) or vector(0)'
        exp_samples: [{labels: '{}', value: 1}]
      - eval_time: 38m
        expr: 'count(ALERTS{alertname="AcquaintSearchBehind", alertstate="firing"}) or vector(0)'
        exp_samples: [{labels: '{}', value: 0}]
  - name: AcquaintNpsFalls
    interval: 1m
    input_series:
      - {series: "acquaint_cx_nps{workspace=\"many\",window=\"7d\"}", values: "40x9 29x70 40x20"}
      - {series: "acquaint_cx_nps{workspace=\"many\",window=\"28d\"}", values: "40x100"}
      - {series: "acquaint_cx_nps_answers{workspace=\"many\",window=\"7d\"}", values: "30x100"}
      - {series: "acquaint_cx_nps{workspace=\"few\",window=\"7d\"}", values: "40x9 29x70 40x20"}
      - {series: "acquaint_cx_nps{workspace=\"few\",window=\"28d\"}", values: "40x100"}
      - {series: "acquaint_cx_nps_answers{workspace=\"few\",window=\"7d\"}", values: "29x100"}
    promql_expr_test:
      - eval_time: 60m
        expr: 'count(ALERTS{alertname="AcquaintNpsFalls", alertstate="firing"}) or vector(0)'
        exp_samples: [{labels: '{}', value: 0}]
      - eval_time: 75m
        expr: 'count(ALERTS{alertname="AcquaintNpsFalls", alertstate="firing"}) or vector(0)'
        exp_samples: [{labels: '{}', value: 1}]
      - eval_time: 90m
        expr: 'count(ALERTS{alertname="AcquaintNpsFalls", alertstate="firing"}) or vector(0)'
        exp_samples: [{labels: '{}', value: 0}]
  - name: AcquaintCsatFalls
    interval: 1m
    input_series:
      - {series: "acquaint_cx_csat_ratio{workspace=\"many\",window=\"7d\"}", values: "0.8x9 0.69x70 0.8x20"}
      - {series: "acquaint_cx_csat_ratio{workspace=\"many\",window=\"28d\"}", values: "0.8x100"}
      - {series: "acquaint_cx_csat_ratio_answers{workspace=\"many\",window=\"7d\"}", values: "30x100"}
      - {series: "acquaint_cx_csat_ratio{workspace=\"few\",window=\"7d\"}", values: "0.8x9 0.69x70 0.8x20"}
      - {series: "acquaint_cx_csat_ratio{workspace=\"few\",window=\"28d\"}", values: "0.8x100"}
      - {series: "acquaint_cx_csat_ratio_answers{workspace=\"few\",window=\"7d\"}", values: "29x100"}
    promql_expr_test:
      - eval_time: 60m
        expr: 'count(ALERTS{alertname="AcquaintCsatFalls", alertstate="firing"}) or vector(0)'
        exp_samples: [{labels: '{}', value: 0}]
      - eval_time: 75m
        expr: 'count(ALERTS{alertname="AcquaintCsatFalls", alertstate="firing"}) or vector(0)'
        exp_samples: [{labels: '{}', value: 1}]
      - eval_time: 90m
        expr: 'count(ALERTS{alertname="AcquaintCsatFalls", alertstate="firing"}) or vector(0)'
        exp_samples: [{labels: '{}', value: 0}]
  - name: AcquaintBadExperiencesRise
    interval: 1h
    input_series:
      - {series: "acquaint_cx_transitions_total{workspace=\"many\",segment=\"two_bad\",kind=\"entered\"}", values: "0+2x30 70+10x3 102+2x12"}
      - {series: "acquaint_cx_transitions_total{workspace=\"few\",segment=\"two_bad\",kind=\"entered\"}", values: "0x30 1+1x3 4x12"}
    promql_expr_test:
      - eval_time: 30h
        expr: 'count(ALERTS{alertname="AcquaintBadExperiencesRise", alertstate="firing"}) or vector(0)'
        exp_samples: [{labels: '{}', value: 0}]
      - eval_time: 35h
        expr: 'count(ALERTS{alertname="AcquaintBadExperiencesRise", alertstate="firing"}) or vector(0)'
        exp_samples: [{labels: '{}', value: 1}]
      - eval_time: 42h
        expr: 'count(ALERTS{alertname="AcquaintBadExperiencesRise", alertstate="firing"}) or vector(0)'
        exp_samples: [{labels: '{}', value: 0}]
  - name: AcquaintFeedbackOpen
    interval: 1m
    input_series:
      - {series: "acquaint_cx_loop_closed_ratio{workspace=\"w\",window=\"28d\"}", values: "1x9 0.9x70 1x20"}
    promql_expr_test:
      - eval_time: 60m
        expr: 'count(ALERTS{alertname="AcquaintFeedbackOpen", alertstate="firing"}) or vector(0)'
        exp_samples: [{labels: '{}', value: 0}]
      - eval_time: 75m
        expr: 'count(ALERTS{alertname="AcquaintFeedbackOpen", alertstate="firing"}) or vector(0)'
        exp_samples: [{labels: '{}', value: 1}]
      - eval_time: 90m
        expr: 'count(ALERTS{alertname="AcquaintFeedbackOpen", alertstate="firing"}) or vector(0)'
        exp_samples: [{labels: '{}', value: 0}]
  - name: AcquaintSegmentsBehind
    interval: 1m
    input_series:
      - {series: "acquaint_segments_oldest_unevaluated_seconds{instance=\"n1\"}", values: "0x9 60x15 0x20"}
      - {series: "acquaint_segments_members{instance=\"n1\"}", values: "1x45"}
    promql_expr_test:
      - eval_time: 8m
        expr: 'count(ALERTS{alertname="AcquaintSegmentsBehind", alertstate="firing"}) or vector(0)'
        exp_samples: [{labels: '{}', value: 0}]
      - eval_time: 22m
        expr: 'count(ALERTS{alertname="AcquaintSegmentsBehind", alertstate="firing"}) or vector(0)'
        exp_samples: [{labels: '{}', value: 1}]
      - eval_time: 38m
        expr: 'count(ALERTS{alertname="AcquaintSegmentsBehind", alertstate="firing"}) or vector(0)'
        exp_samples: [{labels: '{}', value: 0}]
  - name: AcquaintAnnotationBehind
    interval: 1m
    input_series:
      - {series: "acquaint_annotation_lag_seconds{instance=\"n1\",workspace=\"shop\"}", values: "0x9 600x15 0x20"}
    promql_expr_test:
      - eval_time: 8m
        expr: 'count(ALERTS{alertname="AcquaintAnnotationBehind", alertstate="firing"}) or vector(0)'
        exp_samples: [{labels: '{}', value: 0}]
      - eval_time: 22m
        expr: 'count(ALERTS{alertname="AcquaintAnnotationBehind", alertstate="firing"}) or vector(0)'
        exp_samples: [{labels: '{}', value: 1}]
      - eval_time: 38m
        expr: 'count(ALERTS{alertname="AcquaintAnnotationBehind", alertstate="firing"}) or vector(0)'
        exp_samples: [{labels: '{}', value: 0}]
  - name: AcquaintAnnotationsDropped
    interval: 1m
    input_series:
      - {series: "acquaint_annotation_attempts_total{instance=\"n1\",outcome=\"dropped\"}", values: "0x9 50x40"}
      - {series: "acquaint_annotation_attempts_total{instance=\"n1\",outcome=\"annotated\"}", values: "0+1x50"}
    promql_expr_test:
      - eval_time: 8m
        expr: 'count(ALERTS{alertname="AcquaintAnnotationsDropped", alertstate="firing"}) or vector(0)'
        exp_samples: [{labels: '{}', value: 0}]
      - eval_time: 22m
        expr: 'count(ALERTS{alertname="AcquaintAnnotationsDropped", alertstate="firing"}) or vector(0)'
        exp_samples: [{labels: '{}', value: 1}]
      - eval_time: 38m
        expr: 'count(ALERTS{alertname="AcquaintAnnotationsDropped", alertstate="firing"}) or vector(0)'
        exp_samples: [{labels: '{}', value: 0}]
  - name: AcquaintWebhooksGivenUp
    interval: 1m
    input_series:
      - {series: "acquaint_webhook_messages_total{instance=\"n1\",result=\"given_up\"}", values: "0x9 2x40"}
    promql_expr_test:
      - eval_time: 8m
        expr: 'count(ALERTS{alertname="AcquaintWebhooksGivenUp", alertstate="firing"}) or vector(0)'
        exp_samples: [{labels: '{}', value: 0}]
      - eval_time: 12m
        expr: 'count(ALERTS{alertname="AcquaintWebhooksGivenUp", alertstate="firing"}) or vector(0)'
        exp_samples: [{labels: '{}', value: 1}]
      - eval_time: 40m
        expr: 'count(ALERTS{alertname="AcquaintWebhooksGivenUp", alertstate="firing"}) or vector(0)'
        exp_samples: [{labels: '{}', value: 0}]
  - name: AcquaintConnectorFails
    interval: 1m
    input_series:
      - {series: "acquaint_connector_events_total{instance=\"n1\",connector=\"a\",outcome=\"failed\"}", values: "0x9 1x50"}
      - {series: "acquaint_connector_events_total{instance=\"n1\",connector=\"a\",outcome=\"unauthorized\"}", values: "0x9 9x50"}
      - {series: "acquaint_connector_events_total{instance=\"n1\",connector=\"a\",outcome=\"stored\"}", values: "0+1x60"}
      - {series: "acquaint_connector_events_total{instance=\"n1\",connector=\"b\",outcome=\"unauthorized\"}", values: "0x9 9x50"}
    promql_expr_test:
      - eval_time: 8m
        expr: 'count(ALERTS{alertname="AcquaintConnectorFails", alertstate="firing"}) or vector(0)'
        exp_samples: [{labels: '{}', value: 0}]
      - eval_time: 12m
        expr: 'count(ALERTS{alertname="AcquaintConnectorFails", alertstate="firing"}) or vector(0)'
        exp_samples: [{labels: '{}', value: 2}]
      - eval_time: 50m
        expr: 'count(ALERTS{alertname="AcquaintConnectorFails", alertstate="firing"}) or vector(0)'
        exp_samples: [{labels: '{}', value: 0}]
  - name: AcquaintAuditIncomplete
    interval: 1m
    input_series:
      - {series: "acquaint_audit_dropped_total{instance=\"n1\"}", values: "0x9 3x40"}
    promql_expr_test:
      - eval_time: 8m
        expr: 'count(ALERTS{alertname="AcquaintAuditIncomplete", alertstate="firing"}) or vector(0)'
        exp_samples: [{labels: '{}', value: 0}]
      - eval_time: 12m
        expr: 'count(ALERTS{alertname="AcquaintAuditIncomplete", alertstate="firing"}) or vector(0)'
        exp_samples: [{labels: '{}', value: 1}]
      - eval_time: 40m
        expr: 'count(ALERTS{alertname="AcquaintAuditIncomplete", alertstate="firing"}) or vector(0)'
        exp_samples: [{labels: '{}', value: 0}]
  - name: AcquaintWorkerFails
    interval: 1m
    input_series:
      - {series: "acquaint_worker_errors_total{instance=\"n1\"}", values: "0 20x8 20+5x12 80x20"}
    promql_expr_test:
      - eval_time: 8m
        expr: 'count(ALERTS{alertname="AcquaintWorkerFails", alertstate="firing"}) or vector(0)'
        exp_samples: [{labels: '{}', value: 0}]
      - eval_time: 20m
        expr: 'count(ALERTS{alertname="AcquaintWorkerFails", alertstate="firing"}) or vector(0)'
        exp_samples: [{labels: '{}', value: 1}]
      - eval_time: 35m
        expr: 'count(ALERTS{alertname="AcquaintWorkerFails", alertstate="firing"}) or vector(0)'
        exp_samples: [{labels: '{}', value: 0}]
  - name: AcquaintManyElections
    interval: 1m
    input_series:
      - {series: "acquaint_group_term{instance=\"n1\",group=\"registry\"}", values: "1x9 1+1x10 11x30"}
    promql_expr_test:
      - eval_time: 8m
        expr: 'count(ALERTS{alertname="AcquaintManyElections", alertstate="firing"}) or vector(0)'
        exp_samples: [{labels: '{}', value: 0}]
      - eval_time: 17m
        expr: 'count(ALERTS{alertname="AcquaintManyElections", alertstate="firing"}) or vector(0)'
        exp_samples: [{labels: '{}', value: 1}]
      - eval_time: 45m
        expr: 'count(ALERTS{alertname="AcquaintManyElections", alertstate="firing"}) or vector(0)'
        exp_samples: [{labels: '{}', value: 0}]
  - name: AcquaintDiskSlow
    interval: 1m
    input_series:
      - {series: "acquaint_store_sync_seconds_total{instance=\"n1\"}", values: "0x9 0+50x12 600x20"}
      - {series: "acquaint_store_syncs_total{instance=\"n1\"}", values: "0+100x45"}
    promql_expr_test:
      - eval_time: 8m
        expr: 'count(ALERTS{alertname="AcquaintDiskSlow", alertstate="firing"}) or vector(0)'
        exp_samples: [{labels: '{}', value: 0}]
      - eval_time: 20m
        expr: 'count(ALERTS{alertname="AcquaintDiskSlow", alertstate="firing"}) or vector(0)'
        exp_samples: [{labels: '{}', value: 1}]
      - eval_time: 35m
        expr: 'count(ALERTS{alertname="AcquaintDiskSlow", alertstate="firing"}) or vector(0)'
        exp_samples: [{labels: '{}', value: 0}]
  - name: AcquaintCompactionBehind
    interval: 1m
    input_series:
      - {series: "acquaint_store_stall_seconds_total{instance=\"n1\"}", values: "0x9 0+30x12 360x20"}
    promql_expr_test:
      - eval_time: 8m
        expr: 'count(ALERTS{alertname="AcquaintCompactionBehind", alertstate="firing"}) or vector(0)'
        exp_samples: [{labels: '{}', value: 0}]
      - eval_time: 20m
        expr: 'count(ALERTS{alertname="AcquaintCompactionBehind", alertstate="firing"}) or vector(0)'
        exp_samples: [{labels: '{}', value: 1}]
      - eval_time: 35m
        expr: 'count(ALERTS{alertname="AcquaintCompactionBehind", alertstate="firing"}) or vector(0)'
        exp_samples: [{labels: '{}', value: 0}]
  - name: AcquaintConfigurationInvalid
    interval: 1m
    input_series:
      - {series: "acquaint_config_reload_failed{instance=\"n1\"}", values: "0x9 1x12 0x20"}
    promql_expr_test:
      - eval_time: 8m
        expr: 'count(ALERTS{alertname="AcquaintConfigurationInvalid", alertstate="firing"}) or vector(0)'
        exp_samples: [{labels: '{}', value: 0}]
      - eval_time: 20m
        expr: 'count(ALERTS{alertname="AcquaintConfigurationInvalid", alertstate="firing"}) or vector(0)'
        exp_samples: [{labels: '{}', value: 1}]
      - eval_time: 35m
        expr: 'count(ALERTS{alertname="AcquaintConfigurationInvalid", alertstate="firing"}) or vector(0)'
        exp_samples: [{labels: '{}', value: 0}]
  - name: AcquaintBackupBehind
    interval: 1m
    input_series:
      - {series: "acquaint_backup_enabled{instance=\"n1\"}", values: "1x40"}
      - {series: "acquaint_backup_point_timestamp_seconds{instance=\"n1\"}", values: "0+60x9 540x14 1500+60x15"}
      - {series: "acquaint_backup_enabled{instance=\"off\"}", values: "0x40"}
      - {series: "acquaint_backup_point_timestamp_seconds{instance=\"off\"}", values: "0x40"}
    promql_expr_test:
      - eval_time: 13m
        expr: 'count(ALERTS{alertname="AcquaintBackupBehind", alertstate="firing"}) or vector(0)'
        exp_samples: [{labels: '{}', value: 0}]
      - eval_time: 22m
        expr: 'count(ALERTS{alertname="AcquaintBackupBehind", alertstate="firing"}) or vector(0)'
        exp_samples: [{labels: '{}', value: 1}]
      - eval_time: 35m
        expr: 'count(ALERTS{alertname="AcquaintBackupBehind", alertstate="firing"}) or vector(0)'
        exp_samples: [{labels: '{}', value: 0}]
  - name: AcquaintBackupProblem
    interval: 1m
    input_series:
      - {series: "acquaint_backup_problem{instance=\"n1\"}", values: "0x9 1x15 0x15"}
    promql_expr_test:
      - eval_time: 12m
        expr: 'count(ALERTS{alertname="AcquaintBackupProblem", alertstate="firing"}) or vector(0)'
        exp_samples: [{labels: '{}', value: 0}]
      - eval_time: 20m
        expr: 'count(ALERTS{alertname="AcquaintBackupProblem", alertstate="firing"}) or vector(0)'
        exp_samples: [{labels: '{}', value: 1}]
      - eval_time: 35m
        expr: 'count(ALERTS{alertname="AcquaintBackupProblem", alertstate="firing"}) or vector(0)'
        exp_samples: [{labels: '{}', value: 0}]
  - name: AcquaintBackupLoss
    interval: 1m
    input_series:
      - {series: "acquaint_backup_losses_total{instance=\"n1\"}", values: "0x9 1x30"}
      - {series: "acquaint_backup_losses_total{instance=\"new\"}", values: "_x10 1x30"}
    promql_expr_test:
      - eval_time: 8m
        expr: 'count(ALERTS{alertname="AcquaintBackupLoss", alertstate="firing"}) or vector(0)'
        exp_samples: [{labels: '{}', value: 0}]
      - eval_time: 20m
        expr: 'count(ALERTS{alertname="AcquaintBackupLoss", alertstate="firing"}) or vector(0)'
        exp_samples: [{labels: '{}', value: 2}]
      - eval_time: 35m
        expr: 'count(ALERTS{alertname="AcquaintBackupLoss", alertstate="firing"}) or vector(0)'
        exp_samples: [{labels: '{}', value: 0}]
  - name: AcquaintBackupGap
    interval: 1m
    input_series:
      - {series: "acquaint_backup_gaps_total{instance=\"n1\"}", values: "0x9 1x30"}
      - {series: "acquaint_backup_gaps_total{instance=\"new\"}", values: "_x10 1x30"}
    promql_expr_test:
      - eval_time: 8m
        expr: 'count(ALERTS{alertname="AcquaintBackupGap", alertstate="firing"}) or vector(0)'
        exp_samples: [{labels: '{}', value: 0}]
      - eval_time: 20m
        expr: 'count(ALERTS{alertname="AcquaintBackupGap", alertstate="firing"}) or vector(0)'
        exp_samples: [{labels: '{}', value: 2}]
      - eval_time: 35m
        expr: 'count(ALERTS{alertname="AcquaintBackupGap", alertstate="firing"}) or vector(0)'
        exp_samples: [{labels: '{}', value: 0}]
  - name: AcquaintErasureOverdue
    interval: 1m
    input_series:
      - {series: "acquaint_erasures_overdue{instance=\"n1\",step=\"files\"}", values: "0x9 1x15 0x15"}
    promql_expr_test:
      - eval_time: 12m
        expr: 'count(ALERTS{alertname="AcquaintErasureOverdue", alertstate="firing"}) or vector(0)'
        exp_samples: [{labels: '{}', value: 0}]
      - eval_time: 20m
        expr: 'count(ALERTS{alertname="AcquaintErasureOverdue", alertstate="firing"}) or vector(0)'
        exp_samples: [{labels: '{}', value: 1}]
      - eval_time: 35m
        expr: 'count(ALERTS{alertname="AcquaintErasureOverdue", alertstate="firing"}) or vector(0)'
        exp_samples: [{labels: '{}', value: 0}]
  - name: AcquaintRetentionPaused
    interval: 1m
    input_series:
      - {series: "acquaint_retention_paused{instance=\"n1\"}", values: "0x9 1x15 0x15"}
    promql_expr_test:
      - eval_time: 12m
        expr: 'count(ALERTS{alertname="AcquaintRetentionPaused", alertstate="firing"}) or vector(0)'
        exp_samples: [{labels: '{}', value: 0}]
      - eval_time: 20m
        expr: 'count(ALERTS{alertname="AcquaintRetentionPaused", alertstate="firing"}) or vector(0)'
        exp_samples: [{labels: '{}', value: 1}]
      - eval_time: 35m
        expr: 'count(ALERTS{alertname="AcquaintRetentionPaused", alertstate="firing"}) or vector(0)'
        exp_samples: [{labels: '{}', value: 0}]
  - name: AcquaintClockDiffers
    interval: 1m
    input_series:
      - {series: "acquaint_clock_differs{instance=\"n1\"}", values: "0x40"}
      - {series: "acquaint_clock_differs{instance=\"n2\"}", values: "0x9 1x9 0x20"}
      - {series: "acquaint_clock_jump_seconds{instance=\"n1\"}", values: "0x19 -7200x9 0x10"}
    promql_expr_test:
      - eval_time: 5m
        expr: 'count(ALERTS{alertname="AcquaintClockDiffers", alertstate="firing"}) or vector(0)'
        exp_samples: [{labels: '{}', value: 0}]
      - eval_time: 15m
        expr: 'count(ALERTS{alertname="AcquaintClockDiffers", alertstate="firing"}) or vector(0)'
        exp_samples: [{labels: '{}', value: 1}]
      - eval_time: 15m
        expr: 'count(ALERTS{alertname="AcquaintClockDiffers", alertstate="firing", instance="n2"}) or vector(0)'
        exp_samples: [{labels: '{}', value: 1}]
      - eval_time: 25m
        expr: 'count(ALERTS{alertname="AcquaintClockDiffers", alertstate="firing", instance="n1"}) or vector(0)'
        exp_samples: [{labels: '{}', value: 1}]
      - eval_time: 35m
        expr: 'count(ALERTS{alertname="AcquaintClockDiffers", alertstate="firing"}) or vector(0)'
        exp_samples: [{labels: '{}', value: 0}]
  - name: AcquaintMoveStalls
    interval: 1m
    input_series:
      - {series: "acquaint_layout_moves{instance=\"n1\"}", values: "2x79 0x10"}
      - {series: "acquaint_layout_copied_bytes{instance=\"n1\"}", values: "0+1000x39 0x50"}
    promql_expr_test:
      - eval_time: 38m
        expr: 'count(ALERTS{alertname="AcquaintMoveStalls", alertstate="firing"}) or vector(0)'
        exp_samples: [{labels: '{}', value: 0}]
      - eval_time: 75m
        expr: 'count(ALERTS{alertname="AcquaintMoveStalls", alertstate="firing"}) or vector(0)'
        exp_samples: [{labels: '{}', value: 1}]
      - eval_time: 85m
        expr: 'count(ALERTS{alertname="AcquaintMoveStalls", alertstate="firing"}) or vector(0)'
        exp_samples: [{labels: '{}', value: 0}]
