{{- $name := include "acquaint.name" . -}}
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: {{ $name }}
  {{- include "acquaint.metadata" . | nindent 2 }}
spec:
  replicas: {{ .Values.replicas }}
  serviceName: {{ $name }}-nodes
  # No node is ready without a majority, so all start at once. Updates still replace one at a time.
  podManagementPolicy: Parallel
  minReadySeconds: {{ .Values.minReadySeconds }}
  selector:
    matchLabels:
      {{- include "acquaint.selector" . | nindent 6 }}
  template:
    metadata:
      labels:
        {{- include "acquaint.labels" . | nindent 8 }}
        {{- with .Values.podLabels }}{{ toYaml . | nindent 8 }}{{ end }}
      annotations:
        kubectl.kubernetes.io/default-container: node
        checksum/config: {{ print (include "acquaint.config" .) (toJson .Values.files) | sha256sum | quote }}
        {{- with .Values.serviceAccount.annotations }}
        checksum/service-account: {{ toJson . | sha256sum | quote }}
        {{- end }}
        {{- with .Values.podAnnotations }}{{ toYaml . | nindent 8 }}{{ end }}
    spec:
      serviceAccountName: {{ include "acquaint.serviceAccount" . | quote }}
      automountServiceAccountToken: false
      # A service named acquaint would set ACQUAINT_PORT, and a node refuses unknown variables.
      enableServiceLinks: false
      terminationGracePeriodSeconds: {{ .Values.terminationGracePeriodSeconds }}
      securityContext:
        {{- toYaml .Values.podSecurityContext | nindent 8 }}
      {{- with .Values.image.pullSecrets }}
      imagePullSecrets:
        {{- range . }}
        - name: {{ quote . }}
        {{- end }}
      {{- end }}
      {{- range $key, $value := pick .Values "nodeSelector" "tolerations" "priorityClassName" }}
      {{- if $value }}{{ toYaml (dict $key $value) | nindent 6 }}{{ end }}
      {{- end }}
      affinity:
        {{- with .Values.nodeAffinity }}
        nodeAffinity:
          {{- toYaml . | nindent 10 }}
        {{- end }}
        podAntiAffinity:
          {{- if eq .Values.antiAffinity "required" }}
          requiredDuringSchedulingIgnoredDuringExecution:
            - topologyKey: kubernetes.io/hostname
              labelSelector:
                matchLabels:
                  {{- include "acquaint.selector" . | nindent 18 }}
          {{- else }}
          preferredDuringSchedulingIgnoredDuringExecution:
            - weight: 100
              podAffinityTerm:
                topologyKey: kubernetes.io/hostname
                labelSelector:
                  matchLabels:
                    {{- include "acquaint.selector" . | nindent 20 }}
          {{- end }}
      topologySpreadConstraints:
        - topologyKey: topology.kubernetes.io/zone
          maxSkew: 1
          whenUnsatisfiable: {{ eq .Values.zones.spread "required" | ternary "DoNotSchedule" "ScheduleAnyway" }}
          labelSelector:
            matchLabels:
              {{- include "acquaint.selector" . | nindent 14 }}
      containers:
        - name: node
          command: [acquaint-member, {{ ternary "idle" "serve" .Values.maintenance }}]
          {{- include "acquaint.container" . | nindent 10 }}
            - {name: ACQUAINT_CONFIG, value: /etc/acquaint/config/acquaint.toml}
            - {name: ACQUAINT_CLUSTER__HTTP_ADDRESS, value: "$(ACQUAINT_URL)"}
            - name: ACQUAINT_CLUSTER__PEER_ADDRESS
              value: "$(POD_NAME).{{ include "acquaint.domain" . }}:7400"
            - name: POD_ZONE
              valueFrom: {fieldRef: {fieldPath: "metadata.labels['topology.kubernetes.io/zone']"}}
            # For `kubectl exec POD -- acquaint …`.
            - name: ACQUAINT_TOKEN
              valueFrom:
                secretKeyRef: {name: {{ include "acquaint.secret" . }}, key: operator-token}
            {{- with .Values.env }}{{ toYaml . | nindent 12 }}{{ end }}
          {{- with append (.Values.envSecrets | default list) .Values.backup.credentialsSecret | compact }}
          envFrom:
            {{- range . }}
            - secretRef: {name: {{ quote . }}}
            {{- end }}
          {{- end }}
          ports:
            - {name: https, containerPort: 8080}
            - {name: health, containerPort: 8079}
            - {name: peer, containerPort: 7400}
          {{- if not .Values.maintenance }}
          startupProbe:
            httpGet: {path: /health/startup, port: health}
            periodSeconds: 5
            timeoutSeconds: 5
            failureThreshold: {{ div .Values.startupSeconds 5 }}
          livenessProbe:
            httpGet: {path: /health/live, port: health}
            periodSeconds: 10
            timeoutSeconds: 5
            failureThreshold: 6
          {{- end }}
          # Three failures take longer than an election, during which no node is ready.
          readinessProbe:
            httpGet: {path: /health/ready, port: health}
            periodSeconds: 5
            timeoutSeconds: 5
            failureThreshold: 3
          lifecycle:
            preStop:
              exec:
                command: [acquaint-member, drain, {{ quote .Values.stopDelaySeconds }}]
          resources:
            {{- toYaml .Values.resources | nindent 12 }}
          volumeMounts:
            - {name: data, mountPath: /var/lib/acquaint}
            - {name: config, mountPath: /etc/acquaint/config, readOnly: true}
            - {name: secrets, mountPath: /etc/acquaint/secrets, readOnly: true}
            - {name: tls, mountPath: /etc/acquaint/tls, readOnly: true}
            - {name: tmp, mountPath: /tmp}
            {{- if .Values.backup.url }}
            - {name: backup-key, mountPath: /etc/acquaint/backup, readOnly: true}
            {{- end }}
            {{- if hasPrefix "file:" .Values.backup.url }}
            - {name: backup, mountPath: /backup}
            {{- end }}
        - name: membership
          command: [acquaint-member, sidecar]
          {{- include "acquaint.container" . | nindent 10 }}
          resources:
            {{- toYaml .Values.sidecarResources | nindent 12 }}
          volumeMounts:
            - {name: data, mountPath: /var/lib/acquaint}
            - {name: config, mountPath: /etc/acquaint/config, readOnly: true}
            - {name: secrets, mountPath: /etc/acquaint/secrets, readOnly: true}
            - {name: certificates, mountPath: /etc/acquaint/certificates, readOnly: true}
            - {name: tls, mountPath: /etc/acquaint/tls}
      volumes:
        - name: config
          configMap: {name: {{ $name }}}
        - name: secrets
          secret: {secretName: {{ include "acquaint.secret" . }}, defaultMode: 0440}
        - name: tls
          emptyDir: {medium: Memory, sizeLimit: 4Mi}
        - name: tmp
          emptyDir: {}
        {{- if .Values.backup.url }}
        - name: backup-key
          secret:
            secretName: {{ required "backup.url needs backup.keySecret" .Values.backup.keySecret | quote }}
            defaultMode: 0440
        {{- end }}
        {{- if hasPrefix "file:" .Values.backup.url }}
        - name: backup
          persistentVolumeClaim:
            claimName: {{ required "a directory as backup.url needs backup.claim" .Values.backup.claim | quote }}
        {{- end }}
        # Those of the largest cluster, so that a change of `replicas` restarts no pod.
        - name: certificates
          projected:
            defaultMode: 0440
            sources:
              {{- $isLarge := or (gt (int .Values.layout.replicas) 0) (gt (int .Values.replicas) 5) }}
              {{- range $index := until (ternary 32 5 $isLarge) }}
              - secret:
                  name: {{ $name }}-{{ $index }}-tls
                  optional: true
                  items:
                    {{- range list "ca.crt" "tls.crt" "tls.key" }}
                    - {key: {{ . }}, path: {{ $name }}-{{ $index }}/{{ . }}}
                    {{- end }}
              {{- end }}
  volumeClaimTemplates:
    - apiVersion: v1
      kind: PersistentVolumeClaim
      metadata:
        name: data
      spec:
        accessModes: [ReadWriteOnce]
        {{- with .Values.storage.className }}
        storageClassName: {{ quote . }}
        {{- end }}
        resources:
          requests: {storage: {{ quote .Values.storage.size }}}
