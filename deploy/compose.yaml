# A cluster of three nodes with TLS, Prometheus and Grafana on one machine
# (docs/operating/deploy.md):
#
#   docker compose -f deploy/compose.yaml up --detach --wait
#
# All ports are published on loopback only: the nodes on 8081 to 8083, Prometheus on 9090, and
# Grafana on 3000.
name: acquaint

x-restricted: &restricted
  cap_drop: [ALL]
  security_opt: ["no-new-privileges:true"]
  logging:
    driver: json-file
    options: {max-size: 20m, max-file: "5"}

x-acquaint: &acquaint
  <<: *restricted
  image: acquaint:local
  pull_policy: never
  read_only: true

x-node: &node
  <<: *acquaint
  restart: unless-stopped
  # A node first transfers its leaderships and then finishes its requests, each within
  # http.shutdown_ms_max.
  stop_grace_period: 30s
  ulimits:
    nofile: 65536
  tmpfs: [/tmp]
  healthcheck:
    test: [CMD, acquaint, status]
    interval: 5s
    timeout: 5s
    start_period: 2m
  depends_on:
    certificates: {condition: service_completed_successfully}

x-environment: &environment
  ACQUAINT_CONFIG: /etc/acquaint/acquaint.toml
  ACQUAINT_URL: https://127.0.0.1:8080
  ACQUAINT_CA_FILE: /etc/acquaint/tls/ca.crt
  ACQUAINT_TOKEN_FILE: /etc/acquaint/secrets/token
  ACQUAINT_BACKUP__URL: ${BACKUP_URL:-}

services:
  # Creates certificates and secrets. It is the only service with the key of the authority, and runs
  # as root, which owns new volumes.
  certificates:
    <<: *acquaint
    build:
      context: ..
      dockerfile: deploy/container/Containerfile
      args:
        ACQUAINT_COMMIT: ${ACQUAINT_COMMIT:-unknown}
    entrypoint: [sh, /certificates.sh]
    command: [node-1, node-2, node-3]
    user: "0:0"
    working_dir: /
    cap_add: [CHOWN]
    network_mode: none
    # A variable with a value takes the place of the generated secret.
    environment:
      TOKEN: ${ACQUAINT_TOKEN:-}
      WRITE_KEY: ${ACQUAINT_WRITE_KEY:-}
      GRAFANA_PASSWORD: ${GRAFANA_PASSWORD:-}
    healthcheck: {disable: true}
    volumes:
      - ./compose/certificates.sh:/certificates.sh:ro
      - authority:/authority
      - secrets:/secrets/acquaint
      - grafana-secrets:/secrets/grafana
      - tls-public:/tls/public
      - tls-1:/tls/node-1
      - tls-2:/tls/node-2
      - tls-3:/tls/node-3

  node-1:
    <<: *node
    environment:
      <<: *environment
      ACQUAINT_CLUSTER__PEER_ADDRESS: node-1:7400
      ACQUAINT_CLUSTER__HTTP_ADDRESS: https://node-1:8080
    volumes:
      - ./compose/acquaint.toml:/etc/acquaint/acquaint.toml:ro
      - tls-1:/etc/acquaint/tls:ro
      - secrets:/etc/acquaint/secrets:ro
      - data-1:/var/lib/acquaint
      - backup:/backup
    ports: ["127.0.0.1:8081:8080"]

  node-2:
    <<: *node
    environment:
      <<: *environment
      ACQUAINT_CLUSTER__PEER_ADDRESS: node-2:7400
      ACQUAINT_CLUSTER__HTTP_ADDRESS: https://node-2:8080
    volumes:
      - ./compose/acquaint.toml:/etc/acquaint/acquaint.toml:ro
      - tls-2:/etc/acquaint/tls:ro
      - secrets:/etc/acquaint/secrets:ro
      - data-2:/var/lib/acquaint
      - backup:/backup
    ports: ["127.0.0.1:8082:8080"]

  node-3:
    <<: *node
    environment:
      <<: *environment
      ACQUAINT_CLUSTER__PEER_ADDRESS: node-3:7400
      ACQUAINT_CLUSTER__HTTP_ADDRESS: https://node-3:8080
    volumes:
      - ./compose/acquaint.toml:/etc/acquaint/acquaint.toml:ro
      - tls-3:/etc/acquaint/tls:ro
      - secrets:/etc/acquaint/secrets:ro
      - data-3:/var/lib/acquaint
      - backup:/backup
    ports: ["127.0.0.1:8083:8080"]

  # Forms the cluster and exits. It changes nothing in a complete cluster.
  cluster:
    <<: *acquaint
    entrypoint: [timeout, "600", acquaint-member, form]
    command: ["https://node-1:8080", "https://node-2:8080", "https://node-3:8080"]
    environment:
      ACQUAINT_CA_FILE: /etc/acquaint/tls/ca.crt
      ACQUAINT_TOKEN_FILE: /etc/acquaint/secrets/token
    healthcheck: {disable: true}
    volumes:
      - secrets:/etc/acquaint/secrets:ro
      - tls-public:/etc/acquaint/tls:ro
    depends_on: [node-1, node-2, node-3]

  prometheus:
    <<: *restricted
    image: docker.io/prom/prometheus:v3.5.0
    command: [--config.file=/etc/prometheus/prometheus.yml, --storage.tsdb.path=/prometheus]
    restart: unless-stopped
    volumes:
      - ./compose/prometheus.yml:/etc/prometheus/prometheus.yml:ro
      - ./prometheus/alerts.yml:/etc/prometheus/alerts.yml:ro
      - tls-public:/etc/acquaint/tls:ro
      - prometheus:/prometheus
    ports: ["127.0.0.1:9090:9090"]
    depends_on:
      cluster: {condition: service_completed_successfully}

  grafana:
    <<: *restricted
    image: docker.io/grafana/grafana:12.1.0
    restart: unless-stopped
    environment:
      GF_SECURITY_ADMIN_PASSWORD__FILE: /etc/grafana/secrets/password
      GF_AUTH_ANONYMOUS_ENABLED: "true"
      GF_ANALYTICS_REPORTING_ENABLED: "false"
      GF_DASHBOARDS_DEFAULT_HOME_DASHBOARD_PATH: /etc/grafana/dashboards/overview.json
    volumes:
      - ./compose/grafana-source.yml:/etc/grafana/provisioning/datasources/acquaint.yml:ro
      - ./compose/grafana-dashboards.yml:/etc/grafana/provisioning/dashboards/acquaint.yml:ro
      - ./grafana:/etc/grafana/dashboards:ro
      - grafana-secrets:/etc/grafana/secrets:ro
      - grafana:/var/lib/grafana
    ports: ["127.0.0.1:3000:3000"]
    depends_on: [prometheus]

volumes:
  authority:
  secrets:
  grafana-secrets:
  tls-public:
  tls-1:
  tls-2:
  tls-3:
  data-1:
  data-2:
  data-3:
  backup:
  prometheus:
  grafana:
