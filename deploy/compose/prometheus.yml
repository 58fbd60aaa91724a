# Prometheus in deploy/compose.yaml. Rules and dashboards select the job by its name.
global:
  scrape_interval: 5s
  evaluation_interval: 15s
rule_files: [alerts.yml]
scrape_configs:
  - job_name: acquaint
    scheme: https
    tls_config: {ca_file: /etc/acquaint/tls/ca.crt}
    static_configs:
      - targets: ["node-1:8080", "node-2:8080", "node-3:8080"]
