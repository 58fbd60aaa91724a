{{- if .Values.networkPolicy.enabled -}}
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: {{ include "acquaint.name" . }}
  {{- include "acquaint.metadata" . | nindent 2 }}
spec:
  podSelector:
    matchLabels:
      {{- include "acquaint.selector" . | nindent 6 }}
  policyTypes: [Ingress]
  ingress:
    - ports: [{port: 7400}, {port: 8080}]
      from:
        - podSelector:
            matchLabels:
              {{- include "acquaint.selector" . | nindent 14 }}
    - ports: [{port: 8079}, {port: 8080}]
      {{- with .Values.networkPolicy.clients }}
      from:
        {{- toYaml . | nindent 8 }}
      {{- end }}
{{- end }}
