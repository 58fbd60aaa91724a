{{- $values := .Values.tls.certManager }}
{{- if $values.enabled }}
{{- $name := include "acquaint.name" . }}
{{- $service := printf "%s.%s" $name .Release.Namespace }}
{{- $cluster := .Values.tls.clusterName | default $service }}
{{- if gt (len $cluster) 63 }}
{{- fail (printf "cluster name %s exceeds limit 63: set tls.clusterName" $cluster) }}
{{- end }}
{{- if not $values.issuerRef }}
---
apiVersion: cert-manager.io/v1
kind: Issuer
metadata:
  name: {{ $name }}-self-signed
  {{- include "acquaint.metadata" . | nindent 2 }}
spec:
  selfSigned: {}
---
apiVersion: cert-manager.io/v1
kind: Certificate
metadata:
  name: {{ $name }}-ca
  {{- include "acquaint.metadata" . | nindent 2 }}
spec:
  isCA: true
  commonName: {{ $name }} authority
  secretName: {{ $name }}-ca
  duration: 87600h
  # A renewal keeps the key, so that nodes with old and new certificates accept each other.
  privateKey: {algorithm: ECDSA, size: 256, rotationPolicy: Never}
  issuerRef: {kind: Issuer, name: {{ $name }}-self-signed}
---
apiVersion: cert-manager.io/v1
kind: Issuer
metadata:
  name: {{ $name }}-ca
  {{- include "acquaint.metadata" . | nindent 2 }}
spec:
  ca: {secretName: {{ $name }}-ca}
{{- end }}
{{- range until (int .Values.replicas) }}
{{- $pod := printf "%s-%d" $name . }}
---
apiVersion: cert-manager.io/v1
kind: Certificate
metadata:
  name: {{ $pod }}
  {{- include "acquaint.metadata" $ | nindent 2 }}
spec:
  secretName: {{ $pod }}-tls
  subject: {organizationalUnits: [{{ $pod }}]}
  # The cluster binds the id of the node to this name.
  uris: ["acquaint://{{ $cluster }}/node/{{ $pod }}"]
  dnsNames:
    - {{ $pod }}.{{ include "acquaint.domain" $ }}
    - {{ $name }}
    - {{ $service }}
    - {{ $service }}.svc
    - {{ $service }}.svc.{{ $.Values.clusterDomain }}
    {{- with $values.dnsNames }}{{ toYaml . | nindent 4 }}{{ end }}
  usages: [digital signature, server auth, client auth]
  duration: {{ $values.duration }}
  renewBefore: {{ $values.renewBefore }}
  privateKey: {algorithm: ECDSA, size: 256, encoding: PKCS8, rotationPolicy: Always}
  issuerRef:
    {{- $values.issuerRef | default (dict "kind" "Issuer" "name" (printf "%s-ca" $name)) | toYaml | nindent 4 }}
{{- end }}
{{- end }}
