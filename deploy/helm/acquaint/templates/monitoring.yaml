{{- $name := include "acquaint.name" . }}
{{- $values := .Values.monitoring }}
{{- if $values.serviceMonitor.enabled }}
---
apiVersion: monitoring.coreos.com/v1
kind: ServiceMonitor
metadata:
  name: {{ $name }}
  {{- include "acquaint.metadata" . | nindent 2 }}
    {{- with $values.serviceMonitor.labels }}{{ toYaml . | nindent 4 }}{{ end }}
spec:
  selector:
    matchLabels:
      {{- include "acquaint.selector" . | nindent 6 }}
      app.kubernetes.io/component: nodes
  endpoints:
    - port: https
      scheme: https
      path: /metrics
      interval: {{ $values.serviceMonitor.interval }}
      tlsConfig:
        {{- $ca := dict "secret" (dict "name" (printf "%s-0-tls" $name) "key" "ca.crt") }}
        {{- $tls := dict "ca" $ca "serverName" (printf "%s.%s.svc" $name .Release.Namespace) }}
        {{- range $key, $value := $values.serviceMonitor.tlsConfig }}
        {{- $_ := set $tls $key $value }}
        {{- end }}
        {{- toYaml $tls | nindent 8 }}
      relabelings:
        # Rules and dashboards select this job.
        - {action: replace, targetLabel: job, replacement: acquaint}
        # The address of a pod changes at each restart.
        - {action: replace, targetLabel: instance, sourceLabels: [__meta_kubernetes_pod_name]}
{{- end }}
{{- if $values.rules.enabled }}
{{- $rules := .Files.Get "files/alerts.yml" | fromYaml }}
---
apiVersion: monitoring.coreos.com/v1
kind: PrometheusRule
metadata:
  name: {{ $name }}
  {{- include "acquaint.metadata" . | nindent 2 }}
    {{- with $values.rules.labels }}{{ toYaml . | nindent 4 }}{{ end }}
spec:
  groups:
    {{- required "cannot read files/alerts.yml: use the packaged chart" $rules.groups | toYaml | nindent 4 }}
{{- end }}
{{- if $values.dashboards.enabled }}
{{- range $path, $_ := .Files.Glob "files/dashboards/*.json" }}
---
apiVersion: v1
kind: ConfigMap
metadata:
  name: {{ $name }}-dashboard-{{ base $path | trimSuffix ".json" | replace "_" "-" }}
  namespace: {{ $values.dashboards.namespace | default $.Release.Namespace | quote }}
  labels:
    {{- include "acquaint.labels" $ | nindent 4 }}
    {{- with $values.dashboards.labels }}{{ toYaml . | nindent 4 }}{{ end }}
  {{- with $values.dashboards.annotations }}
  annotations:
    {{- toYaml . | nindent 4 }}
  {{- end }}
data:
  # The sidecar can write the dashboards of all applications into one folder.
  acquaint-{{ base $path }}: |
    {{- $.Files.Get $path | trim | nindent 4 }}
{{- else }}
{{- fail "cannot read files/dashboards: use the packaged chart" }}
{{- end }}
{{- end }}
