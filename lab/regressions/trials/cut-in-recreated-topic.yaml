name: cut-in-recreated-topic
description: A follower of a recreated topic truncates to a high watermark below its checkpoint for the deleted topic.
scaleTcp: true
kafka: "3.9"
duration: 39s
converge: 6m
checkRecovery: true
cluster:
  zookeeper: 1
  config:
    default.replication.factor: 3
    feature.truncation: hw
topics:
  - name: orders
    config:
      min.insync.replicas: 2
    replicas: [ [ 2, 3, 1 ] ]
producers:
  - sends:
      - { at: 6570ms, to: orders-0 }
      - { at: 19570ms, to: orders-0 }
      - { at: 21480ms, to: orders-0 }
faults:
  - { pause: b1, at: 21.2s, for: 20.4s }
admin:
  - { at: 20370ms, delete-topic: orders }
