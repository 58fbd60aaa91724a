# Grafana in deploy/compose.yaml loads every JSON file of deploy/grafana.
apiVersion: 1
providers:
  - name: acquaint
    folder: Acquaint
    type: file
    options: {path: /etc/grafana/dashboards}
