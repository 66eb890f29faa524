releases:
  - name: exporter
    chart: prometheus-community/prometheus-kafka-exporter
