# Every value of the chart with its default. docs/operating/deploy.md describes the installation.

# Number of nodes, at most 32. Without a layout, 1, 3 or 5 of them must be voters. Remove nodes from
# the cluster before you reduce it.
replicas: 3
# Numbers of the pods that hold everything and never vote, such as [3, 4]. Pod 0 is a voter.
readReplicas: []

layout:
  # Voters of each anchors group in the first layout. 0: every node holds everything. Change an
  # existing layout with `acquaint cluster layout`.
  replicas: 0

zones:
  # "required": a pod waits rather than make the zones uneven. "preferred": it does not.
  spread: preferred
  # The zones of the pods 0, 1, and so on, if they lack the label topology.kubernetes.io/zone. This
  # describes where their volumes are, and does not place them.
  ofPods: []

image:
  # Required: the repository to which you pushed the image of `make image`.
  repository: ""
  # Empty: the version of the chart.
  tag: ""
  # "sha256:…". It takes precedence over the tag.
  digest: ""
  pullPolicy: IfNotPresent
  # Names of secrets.
  pullSecrets: []

# The keys of config/acquaint.toml, as YAML. The chart sets the addresses, the data directory and
# the certificates. A change restarts one node after the other.
config:
  # Fixed when the cluster is created.
  anchors_groups: 4
  log:
    format: json
  # The chart adds the tokens `operator` and `membership` to the first workspace. These values are
  # in a ConfigMap, so write a secret as {file: /etc/acquaint/secrets/KEY} or {env: NAME}.
  workspace:
    - name: default

# Further files in /etc/acquaint/config, by name: identity rules, privacy policies, the mappings of
# connectors.
files: {}

# Names of secrets whose keys become variables of the node, for {env: NAME} in `config`: the secrets
# of connectors, the key of the model for annotation. After a change in one, restart the pods.
envSecrets: []

# The account to which a cloud binds the role for the backup. It gets no access to Kubernetes.
serviceAccount:
  # Without an account of their own, the pods have the role and the pull secrets of `default`.
  create: false
  # Empty: the name of the StatefulSet, or `default` without `create`.
  name: ""
  # Such as eks.amazonaws.com/role-arn. A change restarts the pods.
  annotations: {}

# Name of a secret with the keys `operator-token` and `membership-token`. All its keys are files in
# /etc/acquaint/secrets. Empty: the chart generates one. Set it if you deploy the output of
# `helm template`, as Argo CD does: each run would generate other tokens.
existingSecret: ""

tls:
  # Name of the cluster in the certificates; it can never change. Empty: NAME.NAMESPACE.
  clusterName: ""
  certManager:
    # Whether cert-manager issues the certificates. Otherwise create the secret POD-tls for each
    # pod, with tls.crt, tls.key and ca.crt.
    enabled: true
    # An issuer that signs URIs and sets ca.crt, such as {kind: ClusterIssuer, name: internal}.
    # Empty: the chart creates an authority for this cluster.
    issuerRef: {}
    duration: 2160h
    # More than the two weeks of the alert AcquaintCertificateExpires.
    renewBefore: 720h
    # Names in addition to those of the pod and the service. localhost is for port forwarding.
    dnsNames: [localhost]

# The volume of each node. Kubernetes refuses later changes of these values.
storage:
  size: 50Gi
  # Empty: the default class.
  className: ""

# The continuous backup. Its schedule is in `config.backup`.
backup:
  # "s3://bucket/prefix", or "file:///backup" with a claim. Empty: no backup.
  url: ""
  # Name of a secret with the key `backup.key`, a file of `acquaint backup key`.
  keySecret: ""
  # Name of a secret whose keys become variables, such as AWS_ACCESS_KEY_ID.
  credentialsSecret: ""
  # Name of a volume claim that all pods mount at /backup (ReadWriteMany).
  claim: ""

# Whether the pods run no node, for `acquaint restore`, `convert` and `cluster recover`.
maintenance: false

# No limit for the processor: throttling delays heartbeats.
resources:
  requests: {cpu: "1", memory: 2Gi}
  limits: {memory: 4Gi}
sidecarResources:
  requests: {cpu: 10m, memory: 32Mi}
  limits: {memory: 128Mi}

service:
  type: ClusterIP
  port: 8080
  annotations: {}
clusterDomain: cluster.local
# "[::]" for pods with IPv6 addresses.
bindAddress: 0.0.0.0

networkPolicy:
  # Whether only the nodes can reach the peer port.
  enabled: true
  # The sources that can reach the HTTP API, as in `from` of a NetworkPolicy. Include Prometheus.
  # Empty: all.
  clients: []

# "required": no two nodes share a machine. "preferred": they can, for a trial.
antiAffinity: required
nodeAffinity: {}
nodeSelector: {}
tolerations: []
priorityClassName: ""
podAnnotations: {}
podLabels: {}
# Further variables of the node, as in `env` of a container.
env: []

# On OpenShift, set the three ids to null.
podSecurityContext:
  runAsNonRoot: true
  runAsUser: 10001
  runAsGroup: 10001
  fsGroup: 10001
  fsGroupChangePolicy: OnRootMismatch
  seccompProfile: {type: RuntimeDefault}

# Maximum time for opening the store.
startupSeconds: 900
# Pause between a ready node, which has caught up, and the update of the next one. Kubernetes before
# 1.34 can ignore it.
minReadySeconds: 20
# Refuse `helm upgrade` while some pods are ready and others are not.
checkBeforeUpgrade: true
# Minimum time between the deletion of a pod and SIGTERM, for balancers to remove its address.
stopDelaySeconds: 5
# At least 25 seconds for the drain, and twice http.shutdown_ms_max.
terminationGracePeriodSeconds: 60

# Objects for the Prometheus operator and for the dashboard sidecar of Grafana. Both select objects
# by their labels.
monitoring:
  serviceMonitor:
    enabled: false
    labels: {}
    interval: 15s
    # Further keys of `tlsConfig`, such as a certificate for tls.require_client_certificate.
    tlsConfig: {}
  rules:
    enabled: false
    labels: {}
  dashboards:
    enabled: false
    labels: {grafana_dashboard: "1"}
    annotations: {grafana_folder: Acquaint}
    # Empty: the namespace of the release.
    namespace: ""
