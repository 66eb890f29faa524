name: paused-broker-checkpoint
description: >-
  A broker is paused when its checkpoint is due, and its disk hangs from the moment that it resumes until it
  is stopped.
scaleTcp: true
kafka: "3.9"
phase: 0
duration: 14.5s
converge: 6m
checkRecovery: true
cluster:
  zookeeper: 1
topics:
  - name: orders
    config:
      min.insync.replicas: 3
    replicas: [ [ 1, 2, 3 ] ]
producers:
  - sends:
      - { at: 5s, to: orders-0 }
faults:
  - { pause: b2, at: 9.5s, for: 2s }
  - { disk-hang: b2, at: 11.5s, for: 2s }
  - { stop: b2, at: 12.5s, for: 1s }
