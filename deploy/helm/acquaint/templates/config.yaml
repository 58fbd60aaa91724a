{{- $name := include "acquaint.name" . -}}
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
  {{- with .Values.files }}
  {{- toYaml . | nindent 2 }}
  {{- end }}
