apiVersion: argoproj.io/v1alpha1
kind: Application
metadata: { name: kafka-ui }
spec:
  source: { repoURL: "https://charts.example", chart: kafka-ui, targetRevision: 1.4.0 }
  destination: { namespace: kafka }
---
apiVersion: chaos-mesh.org/v1alpha1
kind: PodChaos
metadata: { name: restart-kafka }
spec: { action: pod-kill, mode: one, selector: { namespaces: [kafka] } }
---
apiVersion: velero.io/v1
kind: Schedule
metadata: { name: topic-backup }
spec: { schedule: "0 3 * * *", template: { includedNamespaces: [kafka] } }
