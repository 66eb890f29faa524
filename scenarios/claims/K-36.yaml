# npx --no -- trial run follower-without-broker-epoch --seed 1
#
# b3 is partitioned from its leader b1 and leaves the ISR. It crashes and restarts immediately. The
# controller does not register it yet, so it fetches without a broker epoch, and b1 proposes it for
# the ISR without one. That request is delayed. b3 loses power, along with the records it had
# fetched. It registers again, and the delayed request is accepted. b1 shuts down gracefully, and b3
# is elected.
name: follower-without-broker-epoch
description: >-
  A follower that fetched before registering joins the ISR after losing its records (K-36).
duration: 34s
cluster:
  controllers: 1
  brokers: 3
  config:
    replica.lag.time.max.ms: 4000
topics:
  - name: orders
    replicas: [ [ 1, 3, 2 ] ]
    config:
      min.insync.replicas: 2
producers:
  - sends:
      - { at: 2s, to: orders-0 }
      - { at: 3s, to: orders-0 }
faults:
  - { partition: b3, peers: b1, at: 1s, for: 9s }
  - { kill: b3, at: 9500ms, for: 600ms }
  - { delay-messages: ctl1, type: AlterPartition.request, peers: b1, at: 10s, for: 5s, by: 15s, times: 1 }
  - { power-off: b3, unsynced: lost, at: 12s, for: 500ms }
  - { partition: b3, peers: b1, at: 12100ms, for: 16s }
  - { stop: b1, at: 26s, for: 5s }
expect:
  outside:
    - C-1c
