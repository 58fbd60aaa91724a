{{- $name := include "acquaint.name" . -}}
{{- $voters := sub (int .Values.replicas) (len .Values.readReplicas) | int -}}
{{- $copies := int .Values.layout.replicas -}}
{{- if gt $copies $voters -}}
{{- fail (printf "layout.replicas exceeds the %d pods that can vote" $voters) -}}
{{- else if and (eq $copies 0) (not (has $voters (list 1 3 5))) -}}
{{- fail (printf "replicas gives %d voters: expected 1, 3 or 5, or set layout.replicas" $voters) -}}
{{- end -}}
apiVersion: v1
kind: ConfigMap
metadata:
  name: {{ $name }}
  {{- include "acquaint.metadata" . | nindent 2 }}
data:
  acquaint.toml: |
    {{- include "acquaint.config" . | trim | nindent 4 }}
  nodes: |
    {{- range until (int .Values.replicas) }}
    https://{{ $name }}-{{ . }}.{{ include "acquaint.domain" $ }}:8080
    {{- end }}
  {{- with $copies }}
  layout-replicas: {{ quote . }}
  {{- end }}
  {{- range .Values.readReplicas }}
  {{- if ge (int .) (int $.Values.replicas) }}
  {{- fail (printf "readReplicas has pod %d: expected a number below replicas" (int .)) }}
  {{- end }}
  {{ $name }}-{{ int . }}.read-replica: "true"
  {{- end }}
  {{- range $index, $zone := .Values.zones.ofPods }}
  {{ $name }}-{{ $index }}.zone: {{ quote $zone }}
  {{- end }}
  {{- with .Values.files }}
  {{- toYaml . | nindent 2 }}
  {{- end }}
