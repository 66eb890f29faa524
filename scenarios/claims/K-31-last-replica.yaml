# npx --no -- trial run only-former-replicas-eligible --seed 1
#
# A topic is reduced from three replicas to one. The remaining broker later crashes and restarts
# with all of its records, but no leader is elected. The removed brokers are still in the ELR, and
# the last known leader is elected only when the ELR is empty.
name: only-former-replicas-eligible
description: >-
  A topic reduced to one replica stays offline after its broker crashes and restarts (K-31).
kafka: 4.4
timeouts: fast
duration: 15s
converge: 30s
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
consumers:
  - count: 1
admin:
  - { at: 3s, reassign: orders-0, to: [ 1 ] }
faults:
  - { kill: b1, at: 6s, for: 2s }
expect:
  outside: [K-31]
