{{- if not .Values.existingSecret }}
{{- $name := include "acquaint.secret" . }}
{{- $present := (lookup "v1" "Secret" .Release.Namespace $name).data | default dict -}}
apiVersion: v1
kind: Secret
metadata:
  name: {{ $name }}
  {{- include "acquaint.metadata" . | nindent 2 }}
  annotations:
    # The volumes outlast the release, and their cluster accepts only these tokens.
    helm.sh/resource-policy: keep
data:
  {{- range list "operator-token" "membership-token" }}
  {{ . }}: {{ get $present . | default (randAlphaNum 40 | b64enc) | quote }}
  {{- end }}
{{- end }}
