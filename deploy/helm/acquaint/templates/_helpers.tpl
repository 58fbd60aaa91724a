{{/* The name of the StatefulSet and the prefix of all other names. */}}
{{- define "acquaint.name" -}}
{{- $name := ternary .Release.Name (printf "%s-acquaint" .Release.Name) (contains "acquaint" .Release.Name) -}}
{{- if not (regexMatch "^[a-z][a-z0-9-]{0,51}$" $name) -}}
{{- fail (printf "invalid name %s: expected a letter, then at most 51 letters, digits and hyphens" $name) -}}
{{- end -}}
{{- $name -}}
{{- end }}

{{/* The domain of the pods. */}}
{{- define "acquaint.domain" -}}
{{ include "acquaint.name" . }}-nodes.{{ .Release.Namespace }}.svc.{{ .Values.clusterDomain }}
{{- end }}

{{- define "acquaint.secret" -}}
{{ .Values.existingSecret | default (printf "%s-tokens" (include "acquaint.name" .)) }}
{{- end }}

{{- define "acquaint.serviceAccount" -}}
{{- $account := .Values.serviceAccount -}}
{{ $account.name | default (empty $account.create | ternary "default" (include "acquaint.name" .)) }}
{{- end }}

{{- define "acquaint.selector" -}}
app.kubernetes.io/name: acquaint
app.kubernetes.io/instance: {{ .Release.Name | quote }}
{{- end }}

{{- define "acquaint.labels" -}}
{{ include "acquaint.selector" . }}
app.kubernetes.io/version: {{ .Chart.AppVersion | quote }}
app.kubernetes.io/managed-by: {{ .Release.Service }}
{{- end }}

{{/* The namespace and the labels of an object. Further labels can follow. */}}
{{- define "acquaint.metadata" -}}
namespace: {{ .Release.Namespace | quote }}
labels:
  {{- include "acquaint.labels" . | nindent 2 }}
{{- end }}

{{/* The fields that both containers share. Further variables can follow. */}}
{{- define "acquaint.container" -}}
{{- $image := .Values.image -}}
{{- $repository := required "image.repository is missing: push the image of `make image`, and name its repository" $image.repository -}}
{{- if $image.digest -}}
image: "{{ $repository }}@{{ $image.digest }}"
{{- else -}}
image: "{{ $repository }}:{{ $image.tag | default .Chart.AppVersion }}"
{{- end }}
imagePullPolicy: {{ $image.pullPolicy }}
terminationMessagePolicy: FallbackToLogsOnError
securityContext:
  allowPrivilegeEscalation: false
  readOnlyRootFilesystem: true
  capabilities: {drop: [ALL]}
env:
  - name: POD_NAME
    valueFrom: {fieldRef: {fieldPath: metadata.name}}
  - {name: ACQUAINT_URL, value: "https://$(POD_NAME).{{ include "acquaint.domain" . }}:8080"}
  - {name: ACQUAINT_CA_FILE, value: /etc/acquaint/tls/ca.crt}
  - {name: ACQUAINT_CLIENT_CERTIFICATE_FILE, value: /etc/acquaint/tls/tls.crt}
  - {name: ACQUAINT_CLIENT_KEY_FILE, value: /etc/acquaint/tls/tls.key}
{{- end }}

{{/* A value as TOML. `toToml` writes the integers of a values file as floats. */}}
{{- define "acquaint.toml" -}}
{{- $parts := list -}}
{{- if kindIs "map" . -}}
  {{- range $key, $value := . -}}
    {{- $parts = append $parts (printf "%s = %s" (toJson $key) (include "acquaint.toml" $value)) -}}
  {{- end -}}
  {{- printf "{ %s }" (join ", " $parts) -}}
{{- else if kindIs "slice" . -}}
  {{- range . -}}
    {{- $parts = append $parts (include "acquaint.toml" .) -}}
  {{- end -}}
  {{- printf "[%s]" (join ", " $parts) -}}
{{- else -}}
  {{- toJson . -}}
{{- end -}}
{{- end }}

{{/* The keys of the configuration that the chart sets. */}}
{{- define "acquaint.fixedConfig" -}}
data_dir: /var/lib/acquaint/data
listen: "{{ .Values.bindAddress }}:8080"
http:
  health_listen: "{{ .Values.bindAddress }}:8079"
cluster:
  peer_listen: "{{ .Values.bindAddress }}:7400"
tls:
  certificate_file: /etc/acquaint/tls/tls.crt
  key_file: /etc/acquaint/tls/tls.key
  ca_file: /etc/acquaint/tls/ca.crt
{{- with .Values.backup.url }}
backup:
  url: {{ quote . }}
  key_file: /etc/acquaint/backup/backup.key
{{- end }}
{{- end }}

{{- define "acquaint.tokens" -}}
- name: operator
  token: {file: /etc/acquaint/secrets/operator-token}
  scopes: [ingest, "profiles:read", "facts:read", "facts:write", export, erase, admin, "audit:read",
    "keys:admin", "cluster:admin"]
- name: membership
  token: {file: /etc/acquaint/secrets/membership-token}
  scopes: ["cluster:admin"]
{{- end }}

{{/* The configuration file of all nodes. */}}
{{- define "acquaint.config" -}}
{{- $config := mergeOverwrite (deepCopy .Values.config) (include "acquaint.fixedConfig" . | fromYaml) -}}
{{- $first := first $config.workspace -}}
{{- $_ := set $first "token" (concat (include "acquaint.tokens" . | fromYamlArray) ($first.token | default list)) -}}
{{- range $key, $value := $config -}}
{{ $key }} = {{ include "acquaint.toml" $value }}
{{ end -}}
{{- end }}
