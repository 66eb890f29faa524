name: k-18
description: >-
  A broker with stale metadata is not fenced as long as its heartbeats arrive (K-18, K-20).
timeouts: fast
duration: 18s
cluster:
  controllers: 3
topics:
  - name: orders
    config:
      min.insync.replicas: 2
producers:
  - rate: 20
consumers:
  - count: 1
admin:
  - { at: 4s, configure: orders, set: { flush.messages: 100 } }
  - { at: 8s, configure: orders, set: { flush.messages: 200 } }
faults:
  - { delay-messages: b2, peers: controllers, type: FetchMetadata.response, by: 20s, at: 5s, for: 9s }
