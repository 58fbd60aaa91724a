apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: {{ include "acquaint.name" . }}
  {{- include "acquaint.metadata" . | nindent 2 }}
spec:
  maxUnavailable: 1
  selector:
    matchLabels:
      {{- include "acquaint.selector" . | nindent 6 }}
