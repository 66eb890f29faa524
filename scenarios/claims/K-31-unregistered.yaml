# npx --no -- trial run scenarios/claims/K-31-unregistered.yaml --seed 1
#
# A broker dies while the ISR is below the minimum, and is unregistered. It stays in the ELR. When
# the last replica crashes and restarts with all of its records, no leader is elected until the
# healing phase restarts the dead broker too.
name: k-31-unregistered
description: >-
  An unregistered broker stays eligible, so the next crash leaves the partition leaderless (K-31).
kafka: 4.4
timeouts: fast
duration: 30s
cluster:
  controllers: 3
  brokers: 3
topics:
  - name: orders
    replicas: [ [ 1, 2, 3 ] ]
    config:
      min.insync.replicas: 2
producers:
  - rate: 20
admin:
  - { at: 12s, unregister: b2 }
faults:
  - { stop: b3, at: 3s }
  - { kill: b2, at: 6s }
  - { kill: b1, at: 15s, for: 1s }
expect:
  outside: [K-31]
