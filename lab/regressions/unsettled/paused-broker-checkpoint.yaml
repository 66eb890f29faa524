name: paused-broker-checkpoint
description: "Shrunk from swarm, seed 84294183, to a minimal case for HighWatermarkRemembered:
  broker 2 restarted with high watermark 0 of orders-0; it had known 1 since 7.087s and checkpoints
  every 5000 ms"
scaleTcp: true
kafka: "3.9"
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
