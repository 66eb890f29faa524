resources: [kafka.yaml]
helmCharts:
  - { name: kafka-ui, repo: "https://charts.example.com", version: 1.0.0 }
