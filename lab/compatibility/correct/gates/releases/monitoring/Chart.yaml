apiVersion: v2
name: monitoring
version: 1.0.0
dependencies:
  - { name: kafka-lag-exporter, repository: "https://charts.example.com", version: 0.8.2 }
