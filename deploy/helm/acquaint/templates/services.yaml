# The ready nodes, for clients.
apiVersion: v1
kind: Service
metadata:
  name: {{ include "acquaint.name" . }}
  {{- include "acquaint.metadata" . | nindent 2 }}
  {{- with .Values.service.annotations }}
  annotations:
    {{- toYaml . | nindent 4 }}
  {{- end }}
spec:
  type: {{ .Values.service.type }}
  selector:
    {{- include "acquaint.selector" . | nindent 4 }}
  ports:
    - {name: https, port: {{ .Values.service.port }}, targetPort: https, appProtocol: https}
---
# The names of all nodes. They need each other to become ready.
apiVersion: v1
kind: Service
metadata:
  name: {{ include "acquaint.name" . }}-nodes
  {{- include "acquaint.metadata" . | nindent 2 }}
    app.kubernetes.io/component: nodes
spec:
  clusterIP: None
  publishNotReadyAddresses: true
  selector:
    {{- include "acquaint.selector" . | nindent 4 }}
  ports:
    - {name: https, port: 8080, targetPort: https}
    - {name: peer, port: 7400, targetPort: peer}
