# npx --no -- trial run scenarios/claims/K-31-moved.yaml --seed 1
#
# A partition is being reassigned from b1 and b2 to b3 and b4. b3 has caught up, but b4 has not. b2
# dies, and the operator cancels. b3 deletes its log but stays in the ELR, because the ISR is below
# the minimum without it. The reassignment is started again, b1 is restarted gracefully, and b3 is
# elected with an empty log.
name: k-31-moved
description: >-
  An empty replica wins a clean election after a reassignment is canceled and restarted (K-31).
timeouts: fast
duration: 12s
cluster:
  controllers: 3
  brokers: 4
  config:
    eligible.leader.replicas.enable: true
topics:
  - name: orders
    replicas: [ [ 1, 2 ] ]
    config:
      min.insync.replicas: 2
producers:
  - rate: 20
consumers:
  - count: 1
admin:
  - { at: 2s, reassign: orders-0, to: [ 3, 4 ] }
  - { at: 6s, cancel-reassignment: orders-0 }
  - { at: 7s, reassign: orders-0, to: [ 3, 4 ] }
faults:
  - { partition: b4, peers: b1, at: 1s, for: 9s }
  - { kill: b2, at: 3s, for: 7s }
  - { partition: b3, peers: b1, at: 6500ms, for: 3s }
  - { stop: b1, at: 8s, for: 2s }
expect:
  outside: [K-31]
