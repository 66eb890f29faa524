# npx --no -- trial run missed-deposition --seed 1
#
# The KRaft version of C-1h, which needs no controller failover. Leader b1 cannot respond to b3, so
# only b2 replicates a record and it stays uncommitted. b1 then receives no metadata for a second.
# Leadership moves to b3, and b2 truncates the record. b3 shuts down gracefully, and leadership
# returns to b1. b1 applies both changes in one batch and sees only the final state, so it assumes
# that it was the leader throughout. It still counts b2's copy, acknowledges the record, and dies
# before b2 fetches again.
name: missed-deposition
description: >-
  A leader with stale metadata misses an election and commits a record that only it has (C-1h).
timeouts: fast
duration: 9s
cluster:
  controllers: 1
  brokers: 3
  config:
    # Kafka's default, which is long enough for a response delayed by one second.
    controller.quorum.request.timeout.ms: 2000
topics:
  - name: orders
    replicationFactor: 3
    replicas: [ [ 1, 2, 3 ] ]
    config:
      min.insync.replicas: 2
producers:
  - sends:
      - { at: 1s, to: orders-0 }
      - { at: 2020ms, to: orders-0 }
admin:
  - { at: 2050ms, reassign: orders-0, to: [ 3, 1, 2 ] }
  - { at: 2200ms, elect: preferred }
faults:
  - { partition: b1, at: 2s, for: 1s, peers: b3, direction: out }
  - { delay-messages: b1, type: FetchMetadata.response, peers: ctl1, at: 2040ms, for: 900ms, by: 1s }
  - { pause: b2, at: 2600ms, for: 1s }
  - { stop: b3, at: 2650ms, for: 2s }
  - { kill: b1, at: 3300ms, for: 2s }
expect:
  outside:
    - C-1h
